// The registers of a stopped thread. All that the tracer knows about the processor is here, in
// lock_sites.cc and in vdso_clock.cc.
#pragma once

#include <sys/ptrace.h>
#include <sys/types.h>

#include <cerrno>
#include <cstdint>
#include <optional>

namespace assay::agent {

#ifdef __x86_64__
inline constexpr bool kHasBreakpoints = true;
#else
inline constexpr bool kHasBreakpoints = false;
#endif

inline constexpr char kBreakpoint = '\xcc';

// Indexes in x86-64's user_regs_struct. The arguments are those of a system call.
enum class Register : uint8_t {
  kArgument4 = 7,
  kArgument3 = 12,
  kArgument1 = 14,
  kSystemCall = 15,
  kInstruction = 16,
  kStack = 19,
};

// Nothing if the thread was killed.
inline std::optional<uint64_t> read_register(pid_t thread, Register which) {
  errno = 0;
  const uint64_t value = ::ptrace(PTRACE_PEEKUSER, thread, 8 * static_cast<size_t>(which), nullptr);
  return errno == 0 ? std::optional(value) : std::nullopt;
}

inline bool write_register(pid_t thread, Register which, uint64_t value) {
  return ::ptrace(PTRACE_POKEUSER, thread, 8 * static_cast<size_t>(which), value) == 0;
}

}  // namespace assay::agent
