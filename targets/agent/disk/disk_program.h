// The disk program: a file system (FUSE) over a folder, which passes everything through, and which can
// lose what was not synced, fail calls, delay syncs, damage files, be full, and stop at a crash point.
// It runs in a child of the agent.
//
// Commands come on one descriptor, a line each; each is answered by a line on the other:
//   lose [SEED [SPARE...]]
//                    what was not synced is gone, but for what the seed draws
//                   -> ok files=… bytes=… torn=… entries=… posix_only=… unheld=… age=…[: changes]
//   fail OP N        the N-th call of fsync, write or read from now on fails with EIO, once -> ok
//   fail read N AGENT STORE...   the same, but only the store's reads count (callers.h)       -> ok
//   full BYTES       so many more bytes can be written, then ENOSPC                          -> ok
//   slow MS          every sync takes so much longer                                         -> ok
//   heal fail|full|slow|damage   ends that fault   -> as look
//   look             -> ok failed=… refused=… delayed=… (since fail, full, slow)
//   names WHEN       from now on an entry is durable: journal (the default) or posix (unsynced.h) -> ok
//   overlap MS       until `lose`, a sync returns so long after its effect  -> ok
//   hang             the next sync blocks the file system until `abort`, for at most a second -> ok
//   abort            a blocked call fails and does nothing more: kill its caller first        -> ok
// After `track damage` (file_damage.h):
//   damageable [older] KIND log|whole SEED GLOB   -> ok yes, or ok
//   damage [older] KIND log|whole SEED GLOB       -> ok WHAT WAS DONE, or ok if no file qualifies
//   logs             -> ok [: the files that qualify as logs]
//   noticed          -> ok yes (the store has read the damage), or ok
// After `track points` (crash_points.h):
//   arm JSON         {"delays": {POINT: ms, or -1 for never}, "unlisted": bool, "listen": ms}: a call at a
//                    due point blocks as after `hang`                                        -> ok
//   disarm, restarted                                                                        -> ok
//   reached          -> ok POINT at which a call is blocked, or ok
//   passed           -> ok {POINT: times}
// After `track calls` (failed_calls.h):
//   calls arm JSON, calls reached, calls passed   as above, but the call fails and does not block
//   calls heal       -> as calls reached
// The first line that it writes is "ok mounted", or "no WHY". At the end of its input it unmounts and
// ends; it outlives the agent by no more than that.
#pragma once

#include <string>

namespace assay::agent {

inline constexpr const char* kDiskProgramName = "assay-disk";  // in /proc/PID/comm

// The name of its mounts in /proc/self/mounts.
std::string disk_mount_name(const std::string& run, const std::string& node);

// Mounts itself over `folder`, which must be absolute. Returns the exit code.
// `tracer` is a TracerLink::hold_socket().
int run_disk_program(const std::string& folder, const std::string& mount_name, int in, int out, int tracer);

}  // namespace assay::agent
