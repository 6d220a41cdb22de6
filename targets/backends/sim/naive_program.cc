// assay-naive on a simulated machine.
#include "checkers/base/formatting.h"
#include "targets/backends/sim/machine.h"
#include "targets/backends/sim/program.h"
#include "targets/stores/naive/server/naive_daemon.h"
#include "targets/stores/raft/server/frame.h"
#include "targets/stores/raft/server/server.h"

namespace assay::sim {
namespace {

constexpr const char* kJournal = "journal";

class NaiveProcess final : public Process, naive::DaemonEnv {
 public:
  NaiveProcess(naive::ServerOptions options, Machine& machine)
      : options_(std::move(options)),
        machine_(machine),
        peers_(machine.peers_of(options_.common)),
        daemon_(naive::make_daemon(options_, *this, machine.services(), recover())) {}

  raft::Daemon& daemon() override { return *daemon_; }

 private:
  raft::SimDisk::File& journal() { return machine_.disk().files().files()[kJournal]; }

  // As Journal::open: an incomplete record ends the file.
  std::vector<std::string> recover() {
    std::vector<std::string> records;
    raft::SimDisk::File& file = journal();
    size_t whole = 0;
    while (true) {
      const raft::Frame frame =
          raft::first_frame(std::string_view(file.bytes).substr(whole), file.bytes.size());
      if (frame.state != raft::Frame::State::kWhole) break;
      records.emplace_back(frame.payload);
      whole += frame.bytes;
    }
    file.bytes.resize(whole);
    file.synced = std::min(file.synced, whole);
    file.synced_earlier = 0;
    file.name_durable = true;
    return records;
  }

  void exit_on_error(DiskCall call, size_t bytes) {
    if (const char* error = machine_.disk().error_of(call, bytes))
      throw ProcessExit({static_cast<int>(raft::ServerExit::kDiskFailed)},
                        fmt::format("fatal: cannot write the journal: {}", error));
  }

  int64_t now_ms() override { return to_ms(machine_.steady_now()); }
  void send(raft::NodeId to, std::string message) override {
    machine_.send(peers_.at(to.value - 1), std::move(message));
  }
  void append(std::string_view record) override {
    exit_on_error(DiskCall::kWrite, record.size());
    raft::append_frame(journal().bytes, record);
  }
  void sync() override {
    if (journal().synced == journal().bytes.size()) return;
    exit_on_error(DiskCall::kSync, 0);
    machine_.disk().files().sync(kJournal);
  }

  const naive::ServerOptions options_;
  Machine& machine_;
  const std::vector<int> peers_;
  const std::unique_ptr<raft::Daemon> daemon_;
};

class NaiveProgram final : public Program {
 public:
  std::unique_ptr<Process> boot(const std::vector<std::string>& arguments,
                                Machine& machine) const override {
    return std::make_unique<NaiveProcess>(
        parsed_or_exit<naive::ServerOptions>(naive::parse_options(arguments)), machine);
  }
};

}  // namespace

const Program& naive_program() {
  static const NaiveProgram program;
  return program;
}

}  // namespace assay::sim
