// The disk program: a file system (FUSE) over a folder, which passes everything through, and which can
// lose what was not synced, fail calls, delay syncs, flip a bit, and be full. It runs in a child of
// the agent.
//
// Commands come on one descriptor, a line each; each is answered by a line on the other:
//   lose [SEED]      what was not synced is gone, but for what the seed draws
//                                                -> ok files=… bytes=… torn=… entries=…[: changes]
//   fail OP N        the N-th call of fsync, write or read from now on fails with EIO, once -> ok
//   full BYTES       so many more bytes can be written, then ENOSPC                          -> ok
//   slow MS          every sync takes so much longer                                         -> ok
//   flip SEED GLOB   a bit of a matching file reads back wrong (flipped_bit.h)
//                                                -> ok byte … of FILE, or ok if none qualifies
//   flippable        -> ok [: the files that qualify]
//   flipped          -> ok reads=… (of that bit)
//   heal fail|full|slow|flip   ends that fault     -> as look
//   names WHEN       from now on an entry is durable: journal (the default; with any later sync) or
//                    posix (once its folder was synced)                                    -> ok
//   hang             the next sync blocks the file system until `abort`, for at most a second -> ok
//   abort            a hanging sync fails and has synced nothing: kill its caller first       -> ok
//   look             -> ok failed=… refused=… delayed=… (since fail, full, slow)
// The first line that it writes is "ok mounted", or "no WHY". At the end of its input it unmounts and
// ends; it outlives the agent by no more than that.
#pragma once

#include <string>

namespace assay::agent {

// The name of its mounts in /proc/self/mounts.
std::string disk_mount_name(const std::string& run, const std::string& node);

// Mounts itself over `folder`, which must be absolute. Returns the exit code.
int run_disk_program(const std::string& folder, const std::string& mount_name, int in, int out);

}  // namespace assay::agent
