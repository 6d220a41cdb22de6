// A program for the tracer's tests. It runs one scene for ever, and prints what happens.
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <condition_variable>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <string_view>
#include <thread>

namespace scene {

std::mutex mutex;
int64_t ticks = 0;
std::atomic<int> signals = 0;

[[gnu::noinline]] void tick() {
  const std::lock_guard lock(mutex);
  ++ticks;
}

// It takes the lock twice, and nothing in between is a call.
[[gnu::noinline]] int64_t check_then_act() {
  std::unique_lock lock(mutex);
  const int64_t seen = ticks;
  lock.unlock();
  lock.lock();
  return ticks - seen;
}

[[gnu::noinline]] void race() {
  std::thread([] {
    for (;; ::usleep(1000)) tick();
  }).detach();
  for (;; ::usleep(5000)) std::puts(check_then_act() > 50 ? "raced" : "alive");
}

// Threads, forks, execs and signals, all of which must come out as they would untraced.
[[gnu::noinline]] void family() {
  std::signal(SIGUSR1, [](int) { ++signals; });
  for (int round = 1;; ++round) {
    std::thread(tick).join();
    const pid_t child = ::fork();
    if (child == 0) {
      tick();
      if (round % 2 == 0) std::thread([] { ::execlp("true", "true", nullptr); }).join();
      ::_exit(0);
    }
    int status = -1;
    ::waitpid(child, &status, 0);
    std::raise(SIGUSR1);
    std::puts(status == 0 && signals == round && std::system("true") == 0 ? "alive" : "wrong");
  }
}

// Prints the time by each of three functions, after each of four kinds of absolute wait.
[[gnu::noinline]] void clocks() {
  using Clock = std::chrono::system_clock;
  const int timer = ::timerfd_create(CLOCK_REALTIME, 0);
  timer_t alarm_timer{};
  ::timer_create(CLOCK_REALTIME, nullptr, &alarm_timer);
  sigset_t alarm;
  sigemptyset(&alarm);
  sigaddset(&alarm, SIGALRM);
  sigprocmask(SIG_BLOCK, &alarm, nullptr);
  for (int round = 0;; ++round) {
    const Clock::time_point due = Clock::now() + std::chrono::milliseconds(20);
    const int64_t ns = due.time_since_epoch().count();
    const itimerspec deadline{.it_value = {ns / 1'000'000'000, ns % 1'000'000'000}};
    std::unique_lock lock(mutex);
    uint64_t expired = 0;
    if (round % 4 == 0) std::condition_variable().wait_until(lock, due);
    if (round % 4 == 1)
      ::clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &deadline.it_value, nullptr);
    if (round % 4 == 2 && (::timerfd_settime(timer, TFD_TIMER_ABSTIME, &deadline, nullptr) != 0 ||
                           ::read(timer, &expired, sizeof expired) < 0))
      std::abort();
    if (int signal = 0;
        round % 4 == 3 && (::timer_settime(alarm_timer, TIMER_ABSTIME, &deadline, nullptr) != 0 ||
                           sigwait(&alarm, &signal) != 0))
      std::abort();
    timeval day{};
    ::gettimeofday(&day, nullptr);
    std::printf("%s %ld %ld %ld\n", Clock::now() < due || day.tv_usec > 999'999 ? "wrong" : "alive",
                Clock::to_time_t(Clock::now()), day.tv_sec, std::time(nullptr));
  }
}

}  // namespace scene

int main(int argc, char** argv) {
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  const std::string_view name = argc > 1 ? argv[1] : "";
  if (name == "race") scene::race();
  if (name == "family") scene::family();
  if (name == "clocks") scene::clocks();
#ifdef __x86_64__
  if (name == "trap") asm("int3");
#endif
  std::raise(SIGTRAP);
  return 1;
}
