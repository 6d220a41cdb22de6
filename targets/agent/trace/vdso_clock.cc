#include "targets/agent/trace/vdso_clock.h"

#include <elf.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/futex.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cstring>
#include <ctime>

#include "targets/agent/files.h"

// It begins with a StubHeader. The three functions all use the kernel's clock_gettime.
asm(R"(
.pushsection .rodata
.balign 16
assay_clock_stubs:
)"
#ifdef __x86_64__
    R"(
.intel_syntax noprefix
.Lstubs:
  .quad 0, 0, 0, 0
  .short .Lclock - .Lstubs, .Lday - .Lstubs, .Ltime - .Lstubs, .Lprobe - .Lstubs, .Lend - .Lstubs
.Lclock:
  test edi, edi  # CLOCK_REALTIME
  jz 2f
  cmp edi, 5  # CLOCK_REALTIME_COARSE
  je 2f
  cmp edi, 11  # CLOCK_TAI
  je 2f
  jmp [rip + .Lstubs + 24]
2:push rsi
  call [rip + .Lstubs + 24]
  pop rsi
  test eax, eax
  jnz 3f
.Lprobe:
  nop
  imul rax, [rsi], 1000000000
  add rax, [rsi + 8]
  lea rcx, [rip + .Lstubs]
  mov edx, [rcx + 16]
  add rax, [rcx + rdx * 8]
  xor edx, edx
  mov ecx, 1000000000
  div rcx
  mov [rsi], rax
  mov [rsi + 8], rdx
  xor eax, eax
3:ret
.Lday:
  xor eax, eax
  test rsi, rsi
  jz 2f
  mov [rsi], rax  # the obsolete time zone
2:test rdi, rdi
  jz 3f
  push rdi
  mov rsi, rdi
  xor edi, edi
  call .Lclock
  pop rdi
  mov eax, [rdi + 8]
  xor edx, edx
  mov ecx, 1000
  div ecx
  mov [rdi + 8], rax
  xor eax, eax
3:ret
.Ltime:
  push rdi
  sub rsp, 16
  mov rsi, rsp
  mov edi, 5
  call .Lclock
  pop rax
  pop rdi
  pop rdi
  test rdi, rdi
  jz 3f
  mov [rdi], rax
3:ret
.Lend:
.att_syntax
)"
#else
    ".zero 48\n"
#endif
    ".popsection");
extern "C" __attribute__((visibility("hidden"))) const char assay_clock_stubs[];

namespace assay::agent {
namespace {

struct StubHeader {
  // Only a write of one byte is sure to be atomic, so a new offset goes into the unused slot.
  int64_t offsets[2];
  uint64_t slot;
  uint64_t real_clock;
  uint16_t clock_gettime, gettimeofday, time, probe, size;  // from the start of the header
};

constexpr char kNop = '\x90';

template <typename T>
std::string_view bytes_of_value(const T& value) {
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

template <typename T>
T value_in(const TracedProcess& process, uint64_t address) {
  T value{};
  process.read(address, sizeof value).copy(reinterpret_cast<char*>(&value), sizeof value);
  return value;
}

StubHeader stub_header() {
  StubHeader header;
  std::memcpy(&header, assay_clock_stubs, sizeof header);
  return header;
}

// The addresses of the vDSO's symbols, by their names without "__vdso_".
std::multimap<std::string, uint64_t> vdso_symbols(const TracedProcess& process, uint64_t base) {
  constexpr std::string_view kPrefix = "__vdso_";
  const auto header = value_in<Elf64_Ehdr>(process, base);
  const auto section = [&](size_t i) {
    return value_in<Elf64_Shdr>(process, base + header.e_shoff + i * sizeof(Elf64_Shdr));
  };
  std::multimap<std::string, uint64_t> symbols;
  for (size_t i = 0; i < header.e_shnum && symbols.empty(); ++i) {
    const Elf64_Shdr table = section(i);
    for (size_t at = 0; table.sh_type == SHT_DYNSYM && at < table.sh_size;
         at += sizeof(Elf64_Sym)) {
      const uint64_t symbol = base + table.sh_offset + at;
      std::string name = process.read(
          base + section(table.sh_link).sh_offset + value_in<Elf64_Sym>(process, symbol).st_name,
          32);
      name.resize(std::strlen(name.c_str()));
      symbols.emplace(name.substr(name.starts_with(kPrefix) ? kPrefix.size() : 0), symbol);
    }
  }
  return symbols;
}

bool is_wall_clock_timer(const TracedProcess& process, uint64_t call, uint32_t descriptor) {
  if (call == SYS_timer_settime) {
    const std::string timers = "\n" + text_in(process.proc_file("timers"));
    const size_t clock =
        timers.find("ClockID: ", timers.find("\nID: " + std::to_string(descriptor) + "\n"));
    return clock != std::string::npos && timers.substr(clock).starts_with("ClockID: 0\n");
  }
  const std::string info = text_in(process.proc_file("fdinfo/" + std::to_string(descriptor)));
  return info.find("\nclockid: 0\n") != std::string::npos;
}

}  // namespace

// Where the padding is too short, the stubs overwrite section headers, which no loader reads.
Result<uint64_t> install_clock_stubs(const TracedProcess& process) {
  const uint64_t base = process.image->aux_value(AT_SYSINFO_EHDR);
  const auto symbols = vdso_symbols(process, base);
  const auto real = symbols.find("clock_gettime");
  if (real == symbols.end()) return environment_error("the kernel provides no clock in a vDSO");
  const auto header = value_in<Elf64_Ehdr>(process, base);
  const StubHeader stubs = stub_header();
  const uint64_t end = (header.e_shoff + header.e_shnum * sizeof(Elf64_Shdr) + 4095) / 4096 * 4096;
  const uint64_t at = (end - stubs.size) / 16 * 16;
  if (at < header.e_shoff) return environment_error("the kernel's vDSO has no spare room");
  bool written =
      process.write(base + at, {assay_clock_stubs, stubs.size}) &&
      process.write(base + at + offsetof(StubHeader, real_clock),
                    bytes_of_value(base + value_in<Elf64_Sym>(process, real->second).st_value));
  const std::map<std::string, uint64_t> replaced{{"clock_gettime", stubs.clock_gettime},
                                                 {"gettimeofday", stubs.gettimeofday},
                                                 {"time", stubs.time}};
  for (const auto& [name, symbol] : symbols)
    if (const auto stub = replaced.find(name); written && stub != replaced.end())
      written =
          process.write(symbol + offsetof(Elf64_Sym, st_value), bytes_of_value(at + stub->second));
  if (!written) return errno_error("cannot write to the vDSO");
  return base + at;
}

bool trap_wall_clock_deadlines() {
  constexpr uint16_t kLoad = BPF_LD | BPF_W | BPF_ABS, kIs = BPF_JMP | BPF_JEQ,
                     kHas = BPF_JMP | BPF_JSET;
  constexpr uint32_t kArguments = offsetof(seccomp_data, args);
  // A jump skips so many instructions if its test holds, and so many if it does not.
  sock_filter filter[] = {
      BPF_STMT(kLoad, offsetof(seccomp_data, arch)),
      BPF_JUMP(kIs, AUDIT_ARCH_X86_64, 0, 14),
      BPF_STMT(kLoad, offsetof(seccomp_data, nr)),
      BPF_JUMP(kIs, SYS_futex, 0, 4),
      BPF_STMT(kLoad, kArguments + 8),
      BPF_JUMP(kHas, FUTEX_CLOCK_REALTIME, 0, 10),
      BPF_STMT(kLoad, kArguments + 24),
      BPF_JUMP(kIs, 0, 8, 7),  // no deadline
      BPF_JUMP(kIs, SYS_timer_settime, 4, 0),
      BPF_JUMP(kIs, SYS_timerfd_settime, 3, 0),
      BPF_JUMP(kIs, SYS_clock_nanosleep, 0, 5),
      BPF_STMT(kLoad, kArguments),
      BPF_JUMP(kIs, CLOCK_REALTIME, 0, 3),
      BPF_STMT(kLoad, kArguments + 8),
      BPF_JUMP(kHas, TIMER_ABSTIME, 0, 1),
      BPF_STMT(BPF_RET, SECCOMP_RET_TRACE),
      BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW),
  };
  const sock_fprog program{std::size(filter), filter};
  const auto install = [&] { return ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0; };
  return install() || (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && install());
}

void VdsoClock::set_offset(Nanos offset) {
  offset_ = offset;
  awaits_reader_ = true;
  for (const auto& [pid, process] : tracer_.processes()) publish(process);
}

void VdsoClock::publish(const TracedProcess& process) const {
  const uint64_t stubs = process.image->clock_stubs;
  if (stubs == 0) return;
  const uint8_t unused = value_in<StubHeader>(process, stubs).slot == 0 ? 1 : 0;
  if (process.write(stubs + unused * sizeof(int64_t), bytes_of_value(offset_.count)) &&
      process.write(stubs + offsetof(StubHeader, slot), bytes_of_value(unused)) && awaits_reader_)
    process.write(stubs + stub_header().probe, {&kBreakpoint, 1});
}

bool VdsoClock::executed(TracedProcess& process) {
  if (const auto stubs = install_clock_stubs(process)) process.image->clock_stubs = *stubs;
  publish(process);
  return true;
}

std::optional<Instrument::Hit> VdsoClock::trapped(TracedProcess& process, uint64_t address) {
  const uint64_t stubs = process.image->clock_stubs;
  if (stubs == 0 || address != stubs + stub_header().probe) return std::nullopt;
  // The thread is about to add what its own memory holds.
  const auto header = value_in<StubHeader>(process, stubs);
  if (header.size > 0 && std::exchange(awaits_reader_, false))
    seen_(Nanos{header.offsets[header.slot % 2]});
  return Hit{kNop};
}

bool VdsoClock::has_injected(const TracedProcess& process, uint64_t address) const {
  const uint64_t stubs = process.image->clock_stubs;
  return stubs != 0 && address - stubs < stub_header().size;
}

// The caller may reuse its deadline, so the kernel gets a copy, below the stack's red zone.
std::optional<Instrument::ChangedArgument> VdsoClock::calls(TracedProcess& process, pid_t thread) {
  constexpr uint64_t kBelowRedZone = 256;
  constexpr int64_t kSecond = seconds(1).count, kForever = 8'000'000'000;
  if (offset_ == Nanos{} || process.image->clock_stubs == 0) return std::nullopt;
  const auto get = [thread](Register which) { return read_register(thread, which).value_or(0); };
  const uint64_t call = get(Register::kSystemCall);
  const bool is_timer = call == SYS_timerfd_settime || call == SYS_timer_settime;
  if (is_timer ? !is_wall_clock_timer(process, call, get(Register::kArgument1))
               : call != SYS_futex && call != SYS_clock_nanosleep)
    return std::nullopt;
  const Register argument = call == SYS_futex ? Register::kArgument4 : Register::kArgument3;
  auto times = value_in<itimerspec>(process, get(argument));
  timespec& deadline = is_timer ? times.it_value : times.it_interval;
  if (deadline.tv_sec <= 0 || deadline.tv_sec > kForever || deadline.tv_nsec < 0 ||
      deadline.tv_nsec >= kSecond)
    return std::nullopt;
  const int64_t real =
      std::max<int64_t>(1, deadline.tv_sec * kSecond + deadline.tv_nsec - offset_.count);
  deadline = {real / kSecond, real % kSecond};
  const uint64_t copy = get(Register::kStack) - kBelowRedZone;
  if (!process.write(copy, bytes_of_value(times))) return std::nullopt;
  return ChangedArgument{argument, copy};
}

}  // namespace assay::agent
