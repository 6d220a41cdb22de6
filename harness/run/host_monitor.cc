#include "harness/run/host_monitor.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <fstream>
#include <mutex>
#include <sstream>
#include <thread>

#include "checkers/history/vocabulary.h"
#include "targets/agent/process/proc_fs.h"

namespace assay {
namespace {

constexpr Nanos kTick = milliseconds(20);
constexpr Nanos kReport = seconds(1);
constexpr Nanos kStallWorthALine = milliseconds(100);  // reported at once, so that its end is exact
constexpr int64_t kLoadWorthAScan = 600;  // percent; listing threads is costly
constexpr std::chrono::seconds kFsyncEvery{5};

HostMonitor::CpuTicks cpu_ticks() {
  std::ifstream stat("/proc/stat");
  std::string line;
  std::getline(stat, line);
  std::istringstream fields(line);
  std::string name;
  int64_t user = 0, nice = 0, system = 0, idle = 0, iowait = 0, irq = 0, softirq = 0, steal = 0;
  fields >> name >> user >> nice >> system >> idle >> iowait >> irq >> softirq >> steal;
  return {user + nice + system + idle + iowait + irq + softirq + steal, idle + iowait, steal};
}

// On the whole machine, besides the caller.
int64_t runnable_threads() {
  double average = 0;
  int64_t runnable = 1;
  std::ifstream("/proc/loadavg") >> average >> average >> average >> runnable;
  return std::max<int64_t>(0, runnable - 1);
}

// The part of `load` that is the nodes' own, by their share of the runnable threads now.
int64_t load_of_nodes(int64_t load, const std::vector<int>& agents) {
  int64_t own = 0;
  for (const int pid : agents)
    own += std::ranges::count(agent::threads_of(agent::family_of_group(pid)), 'R', &agent::ThreadState::state);
  return load * own / std::max({int64_t{1}, own, runnable_threads()});
}

}  // namespace

// Writes and syncs one small file every few seconds, in a thread of its own.
struct HostMonitor::Fsync {
  explicit Fsync(std::string folder) : path(std::move(folder) + "/.fsync-probe") {
    thread = std::thread([this] { run(); });
  }
  ~Fsync() {
    {
      std::lock_guard lock(mutex);
      ending = true;
    }
    wake.notify_all();
    thread.join();
    ::unlink(path.c_str());
  }

  void run() {
    std::unique_lock lock(mutex);
    while (!ending) {
      lock.unlock();
      measure();
      lock.lock();
      wake.wait_for(lock, kFsyncEvery, [this] { return ending; });
    }
  }

  void measure() {
    const int fd = ::open(path.c_str(), O_CREAT | O_WRONLY | O_CLOEXEC, 0644);
    if (fd < 0) return;
    const auto before = std::chrono::steady_clock::now();
    const bool done = ::pwrite(fd, "probe", 5, 0) == 5 && ::fsync(fd) == 0;
    const auto after = std::chrono::steady_clock::now();
    ::close(fd);
    if (done) last = std::chrono::duration_cast<std::chrono::nanoseconds>(after - before).count();
  }

  std::string path;
  std::atomic<int64_t> last{-1};
  std::mutex mutex;
  std::condition_variable wake;
  bool ending = false;
  std::thread thread;
};

HostMonitor::HostMonitor(Loop& loop, Recorder& recorder, std::string folder)
    : loop_(loop), recorder_(recorder), fsync_(std::make_unique<Fsync>(std::move(folder))) {}

HostMonitor::~HostMonitor() { *alive_ = false; }

void HostMonitor::start(std::vector<int> agents) {
  agents_ = std::move(agents);
  running_ = true;
  last_tick_ = last_report_ = loop_.now();
  cpu_ = cpu_ticks();
  tick();
}

void HostMonitor::stop() {
  if (!running_) return;
  running_ = false;
  report();
}

void HostMonitor::tick() {
  if (!running_) return;
  const Nanos now = loop_.now();
  const Nanos gap = std::max(Nanos{}, now - last_tick_ - kTick);
  last_tick_ = now;
  stall_ = std::max(stall_, gap);
  runnable_ += runnable_threads();
  ++ticks_;
  if (gap >= kStallWorthALine || now - last_report_ >= kReport) report();
  loop_.at(now + kTick, [this, alive = alive_] {
    if (*alive) tick();
  });
}

// A quota starves its group while the machine idles.
void HostMonitor::add_throttling(Value::Object& line) {
  const std::optional<CpuQuota> before = std::exchange(quota_, cpu_quota());
  std::map<int, int64_t> earlier = std::exchange(nodes_cpu_ms_, {});
  int64_t used_ms = 0;
  for (const int group : agents_)
    for (const int pid : agent::family_of_group(group))
      used_ms += std::max<int64_t>(0, (nodes_cpu_ms_[pid] = agent::usage_of(pid).cpu_ms) - earlier[pid]);
  if (!quota_ || quota_->periods <= before->periods) return;
  line.emplace_back(Symbol("throttled_percent"),
                    100 * (quota_->throttled_periods - before->throttled_periods) / (quota_->periods - before->periods));
  line.emplace_back(Symbol("nodes_cpu_percent"), 100 * used_ms / std::max<int64_t>(1, to_ms(loop_.now() - last_report_)));
}

void HostMonitor::report() {
  const CpuTicks cpu = cpu_ticks();
  const int64_t tick_ns = 1'000'000'000 / ::sysconf(_SC_CLK_TCK);
  Value::Object value;
  value.emplace_back(Symbol("stall"), Value(stall_.count));
  value.emplace_back(Symbol("steal"), Value((cpu.stolen - cpu_.stolen) * tick_ns));
  if (ticks_ > 0 && cpu.all > cpu_.all) {
    value.emplace_back(Symbol("idle_percent"), Value(100 * (cpu.idle - cpu_.idle) / (cpu.all - cpu_.all)));
    const int64_t load = 100 * runnable_ / ticks_ / ::sysconf(_SC_NPROCESSORS_ONLN);
    value.emplace_back(Symbol("load_percent"), Value(load));
    if (load >= kLoadWorthAScan) value.emplace_back(Symbol("nodes_load_percent"), load_of_nodes(load, agents_));
  }
  if (quota_) add_throttling(value);
  runnable_ = ticks_ = 0;
  if (fsync_->last >= 0) value.emplace_back(Symbol("fsync"), Value(fsync_->last.load()));
  recorder_.observe(f::host, Value::object(std::move(value)));
  cpu_ = cpu;
  stall_ = Nanos{};
  last_report_ = loop_.now();
}

}  // namespace assay
