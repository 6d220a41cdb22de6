// The tracer's process. It is apart from the agent, because a thread at a breakpoint must not wait
// while the agent runs nft or asks the FUSE helper, which in turn may wait for the tracer.
//
// The agent sends JSON lines on descriptor 0. Each gets one {"reply"}, in order.
//   {"do":"instrument","files"[,"at"]}       before the first process; with "at", also for stalls
//   {"do":"stall","min","max","seed","covered"}  -> what can stall
//   {"do":"unstall"}                             -> the number of stalls since
//   {"do":"coverage"}                            -> a CodeCoverage, or why there is none
//   {"do":"files"}                               -> the names of the files that ran, likewise
//   {"do":"clock","offset"}                  the first one comes before the first process
// Unasked, it sends {"stall"}, {"clock": the offset that a process has read} and {"broke": why}.
// Times are in nanoseconds.
//
// Descriptors 1 and 2 are packet sockets for ThreadRequest, from new daemons and the FUSE helper.
#pragma once

#include <sys/types.h>

#include "checkers/base/time.h"

namespace assay::agent {

// Only for descendants of the agent.
struct ThreadRequest {
  pid_t thread = 0;
  Nanos hold = {};  // as in Tracer::hold; zero: Tracer::follow
};

// Waits until it is done. False, with errno, if it was refused or the time is up.
bool ask_tracer(int socket, const ThreadRequest& request, Nanos timeout);

// Returns at the end of its input.
int run_tracer_program();

}  // namespace assay::agent
