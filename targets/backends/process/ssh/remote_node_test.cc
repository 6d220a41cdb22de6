// Nodes over SSH, against a real sshd on 127.0.0.1, and over commands.
#include "targets/backends/process/ssh/remote_node.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <array>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <filesystem>
#include <map>
#include <optional>

#include "checkers/testing/testing_paths.h"
#include "targets/agent/process/send_signal.h"
#include "targets/testing/testing_loop.h"
#include "targets/agent/process/child.h"
#include "targets/backends/process/ssh/remote_shell.h"
#include "targets/testing/test_sshd.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay {
namespace {

namespace asio = boost::asio;
namespace fs = std::filesystem;
using agent::eventually;
using agent::process_runs;
using testing::AllOf;
using testing::HasSubstr;

const std::string kRemoteAgent = bin_dir() + "/assay-agent";

// Each in a network of its own, where permitted: one run at a time uses a host.
class RemoteNodes : public testing::Test {
 protected:
  static void SetUpTestSuite() { home_network_ = ::open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC); }
  static void TearDownTestSuite() {
    ::setns(home_network_, CLONE_NEWNET);
    ::close(home_network_);
  }
  void SetUp() override {
    ASSAY_SKIP_IF(prerequisites::missing_sshd());
    if (::unshare(CLONE_NEWNET) == 0) {
      ASSERT_TRUE(agent::run_tool({"ip", "link", "set", "lo", "up"}).ok());
    }
    sshd_.emplace();
    host_ = host_of(*sshd_);
  }

  static Host host_of(TestSshd& sshd) {
    return {.name = "n1",
            .address = "127.0.0.1",
            .ssh_address = "127.0.0.1",
            .ssh_name = "127.0.0.1",
            .port = sshd.port,
            .user = "root",
            .keys = {sshd.folder.path("id")},
            .known_hosts = {sshd.folder.path("known")},
            .cache = sshd.folder.path("cache")};
  }

  RemoteNodeOptions options(const Host& host) {
    return {.host = host,
            .run_id = "remote-test-" + std::to_string(getpid()),
            .programs = {kRemoteAgent},
            .agent_log = sshd_->folder.path("agent.log")};
  }

  template <typename T>
  Result<T> wait(const std::function<void(Node::Done<T>)>& operation) {
    std::optional<Result<T>> result;
    operation([&](Result<T> r) { result = std::move(r); });
    EXPECT_FALSE(result) << "done was called inside the call";
    if (!loop_.run_until([&] { return result.has_value(); }))
      return environment_error("an operation did not end");
    return std::move(*result);
  }
  Result<RemoteNode> start(const RemoteNodeOptions& options) {
    return wait<RemoteNode>(
        [&](auto done) { start_remote_node(loop_.context(), loop_, options, done); });
  }
  std::string error_of(const RemoteNodeOptions& options) {
    auto started = start(options);
    if (!started) return started.error().message;
    (void)wait<void>([&](auto done) { started->node->close(done); });
    return "";
  }
  std::string error_of(const Host& host) { return error_of(options(host)); }

  Result<std::string> clean(const Host& host) {
    return wait<std::string>([&](auto done) { clean_host(loop_.context(), loop_, host, done); });
  }

  // A daemon that runs until it is stopped.
  pid_t start_daemon(RemoteNode& remote) {
    const auto pid = wait<int>([&](auto done) {
      remote.node->start({.name = "d",
                          .argv = {"sh", "-c", "echo begun; while :; do sleep 0.01; done"},
                          .log_path = remote.folder + "/d.log"},
                         done);
    });
    EXPECT_TRUE(pid.ok());
    return pid ? *pid : -1;
  }

  // What a node can do, whatever the way to it is.
  void work(const Host& host) {
    auto remote = start(options(host));
    ASSERT_TRUE(remote.ok()) << remote.error().message;
    Node& node = *remote->node;
    EXPECT_EQ(node.address(), "127.0.0.1");
    const pid_t pid = start_daemon(*remote);
    EXPECT_TRUE(process_runs(pid));
    const auto paused = wait<PauseReport>([&](auto done) { node.pause("d", done); });
    ASSERT_TRUE(paused.ok());
    EXPECT_GE(paused->threads, 1);
    EXPECT_TRUE(wait<ResumeReport>([&](auto done) { node.resume("d", done); })->held);
    const auto ran = wait<CommandOutput>([&](auto done) {
      node.run({.argv = {"sh", "-c", "cat; echo $X >&2; exit 3"}, .env = {{"X", "a 'b'"}}, .input = "in"}, done);
    });
    ASSERT_TRUE(ran.ok());
    EXPECT_EQ(ran->out + ran->err, "ina 'b'\n");
    EXPECT_EQ(ran->end.code, 3);
    std::vector<std::string> lines;
    node.tail(remote->folder + "/d.log", [&](const TailedLine& line) { lines.push_back(line.text); });
    EXPECT_TRUE(loop_.run_until([&] { return !lines.empty(); }));
    const std::string big(3 << 20, 'x');
    std::ofstream(remote->folder + "/big") << big;
    const auto fetched = wait<FileContent>(
        [&](auto done) { node.fetch(remote->folder + "/big", 0, 1 << 30, done); });
    ASSERT_TRUE(fetched.ok());
    EXPECT_EQ(fetched->bytes, big);
    EXPECT_EQ(wait<KillReport>([&](auto done) { node.kill("d", done); })->end.signal, SIGKILL);
    EXPECT_FALSE(process_runs(pid));
    EXPECT_TRUE(wait<void>([&](auto done) { node.remove_folder(remote->folder, done); }).ok());
    EXPECT_TRUE(wait<void>([&](auto done) { node.close(done); }).ok());
    EXPECT_FALSE(fs::exists(remote->folder));
  }

  static inline int home_network_ = -1;
  TestingLoop loop_;
  std::optional<TestSshd> sshd_;
  Host host_;
};

TEST_F(RemoteNodes, WorkOverSshAsHere) { work(host_); }

TEST_F(RemoteNodes, WorkOverACommandThatTakesWords) {
  host_.via = {"env"};
  work(host_);
}

TEST_F(RemoteNodes, WorkOverOpenSshWithAnRsaKey) {
  if (::access("/usr/bin/ssh", X_OK) != 0) GTEST_SKIP() << "ssh is missing (package openssh-client)";
  const std::string rsa = sshd_->key("rsa", "rsa");
  std::ofstream(sshd_->folder.path("id.pub"), std::ios::app) << agent::read_whole(rsa + ".pub");
  host_.via = {"ssh", "-F", "/dev/null", "-i", rsa, "-p", std::to_string(sshd_->port),
               "-o", "IdentitiesOnly=yes", "-o", "BatchMode=yes",
               "-o", "UserKnownHostsFile=" + host_.known_hosts[0], "root@127.0.0.1"};
  work(host_);
}

TEST_F(RemoteNodes, WorkOverOpenSshThroughAJumpHost) {
  if (::access("/usr/bin/ssh", X_OK) != 0) GTEST_SKIP() << "ssh is missing (package openssh-client)";
  const std::string common = "-F /dev/null -i " + sshd_->folder.path("id") + " -p " +
                             std::to_string(sshd_->port) + " -o IdentitiesOnly=yes -o BatchMode=yes" +
                             " -o UserKnownHostsFile=" + host_.known_hosts[0];
  host_.via = {"sh", "-c", "exec ssh -o ProxyCommand='ssh " + common + " -W %h:%p root@127.0.0.1' " + common +
                               " root@127.0.0.1 \"$@\"", "ssh"};
  work(host_);
}

TEST_F(RemoteNodes, GetTheirProgramsOnceAndWhole) {
  EXPECT_EQ(error_of(host_), "");
  std::vector<std::pair<std::string, struct stat>> first;
  const auto programs = [&] {
    std::vector<std::string> found;
    for (const auto& entry : fs::recursive_directory_iterator(host_.cache + "/assay-bin"))
      if (entry.is_regular_file()) found.push_back(entry.path());
    return found;
  };
  ASSERT_EQ(programs().size(), 1u);
  const std::string program = programs().front();
  EXPECT_EQ(agent::read_whole(program), agent::read_whole(kRemoteAgent));
  struct stat before {}, after {};
  ::stat(program.c_str(), &before);
  EXPECT_EQ(error_of(host_), "");
  ::stat(program.c_str(), &after);
  EXPECT_EQ(before.st_ino, after.st_ino);
  EXPECT_EQ(programs().size(), 1u);
  fs::remove(program);  // half gone: it comes again
  EXPECT_EQ(error_of(host_), "");
  EXPECT_EQ(programs(), std::vector<std::string>{program});
}

TEST_F(RemoteNodes, CleaningRemovesAllOfOursAndNothingElse) {
  EXPECT_EQ(error_of(host_), "");
  EXPECT_THAT(*clean(host_), HasSubstr("removed " + host_.cache));
  EXPECT_FALSE(fs::exists(host_.cache));
  EXPECT_THAT(*clean(host_), HasSubstr("no Assay files"));
  ::mkdir(host_.cache.c_str(), 0755);
  ::mkdir((host_.cache + "/bin").c_str(), 0755);  // of others
  EXPECT_EQ(error_of(host_), "");
  EXPECT_THAT(*clean(host_), HasSubstr("removed " + host_.cache));
  std::vector<std::string> left;
  for (const auto& entry : fs::directory_iterator(host_.cache)) left.push_back(entry.path().filename());
  EXPECT_EQ(left, std::vector<std::string>{"bin"});
}

TEST_F(RemoteNodes, TheAgentEndsEverythingWhenItsConnectionIsKilled) {
  auto remote = start(options(host_));
  ASSERT_TRUE(remote.ok()) << remote.error().message;
  std::string lost;
  remote->node->set_events({.on_lost = [&](const Error& why) { lost = why.message; }});
  const pid_t pid = start_daemon(*remote);
  ASSERT_EQ(sshd_->sessions().size(), 1u);
  send_signal(sshd_->sessions().front(), SIGKILL);
  EXPECT_TRUE(loop_.run_until([&] { return !lost.empty(); }));
  EXPECT_THAT(lost, HasSubstr("SSH connection"));
  EXPECT_TRUE(eventually([&] { return !process_runs(pid); }));
}

// Nothing comes and nothing goes: both sides give up by themselves.
TEST_F(RemoteNodes, BothSidesGiveUpWhenSshdStandsStill) {
  auto remote = start(options(host_));
  ASSERT_TRUE(remote.ok()) << remote.error().message;
  std::string lost;
  remote->node->set_events({.on_lost = [&](const Error& why) { lost = why.message; }});
  const pid_t pid = start_daemon(*remote);
  const pid_t session = sshd_->sessions().front();
  send_signal(session, SIGSTOP);
  EXPECT_TRUE(loop_.run_until([&] { return !lost.empty(); }));
  EXPECT_TRUE(eventually([&] { return !process_runs(pid); })) << "no beat reached the agent";
  send_signal(session, SIGKILL);
}

TEST_F(RemoteNodes, TheDriverLetsGoAndTheAgentHeals) {
  auto remote = start(options(host_));
  ASSERT_TRUE(remote.ok()) << remote.error().message;
  const pid_t pid = start_daemon(*remote);
  remote->node.reset();
  EXPECT_TRUE(eventually([&] { return !process_runs(pid); }));
}

TEST_F(RemoteNodes, OneRunAtATimeUsesAHost) {
  auto first = start(options(host_));
  ASSERT_TRUE(first.ok()) << first.error().message;
  Host same = host_;
  same.cache += "-of-another";
  EXPECT_THAT(error_of(same), HasSubstr("another run uses this host"));
  EXPECT_TRUE(wait<void>([&](auto done) { first->node->close(done); }).ok());
  EXPECT_EQ(error_of(host_), "");
}

// The agent and what watches over it are killed at once: the next run does what they cannot.
TEST_F(RemoteNodes, WhatABrokenRunHasLeftIsGoneBeforeTheNextBegins) {
  auto first = start(options(host_));
  ASSERT_TRUE(first.ok()) << first.error().message;
  const std::string pids = sshd_->folder.path("pids");
  ASSERT_TRUE(wait<int>([&](auto done) {
                first->node->start({.name = "d",
                                    .argv = {"sh", "-c", "setsid sleep 1000 & echo $! $PPID >" + pids + "; wait"},
                                    .log_path = first->folder + "/d.log"},
                                   done);
              }).ok());
  int left = 0, agent = 0;
  ASSERT_TRUE(eventually([&] { return std::sscanf(agent::read_whole(pids).c_str(), "%d %d", &left, &agent) == 2; }));
  std::vector<pid_t> watching;
  for (const pid_t session : sshd_->sessions())
    for (const pid_t child : agent::children_of(session)) {
      watching.push_back(child);
      for (const pid_t below : agent::children_of(child)) watching.push_back(below);
    }
  // Any of them would tidy up on seeing another die, so all are stopped first. Children are killed
  // before their parents, because the kernel continues an orphaned group.
  std::erase(watching, agent);
  watching.push_back(agent);
  for (const pid_t pid : watching) send_signal(pid, SIGSTOP);
  for (auto pid = watching.rbegin(); pid != watching.rend(); ++pid) send_signal(*pid, SIGKILL);
  ASSERT_TRUE(process_runs(left)) << "nobody has tidied up";
  const std::string folder = first->folder;
  first->node.reset();
  RemoteNodeOptions next = options(host_);
  next.run_id += "-next";
  EXPECT_EQ(error_of(next), "");
  EXPECT_FALSE(process_runs(left));
  EXPECT_FALSE(fs::exists(folder));
}

TEST_F(RemoteNodes, WithoutAnyKeyNothingIsSent) {
  host_.keys = {sshd_->folder.path("absent")};
  host_.port = free_port();
  EXPECT_THAT(error_of(host_), HasSubstr("no SSH key for"));
}

TEST_F(RemoteNodes, AHostIsNotCleanedWhileARunUsesIt) {
  auto first = start(options(host_));
  ASSERT_TRUE(first.ok()) << first.error().message;
  const auto refused = clean(host_);
  ASSERT_FALSE(refused.ok());
  EXPECT_THAT(refused.error().message, HasSubstr("another run uses this host"));
  EXPECT_TRUE(fs::exists(first->folder));
  EXPECT_TRUE(wait<void>([&](auto done) { first->node->close(done); }).ok());
  EXPECT_TRUE(clean(host_).ok());
}

TEST_F(RemoteNodes, AForeignHostKeyIsRefused) {
  const std::string other = sshd_->key("other", "ed25519");
  host_.known_hosts = {sshd_->known("wrong", agent::read_whole(other + ".pub"))};
  EXPECT_THAT(error_of(host_), AllOf(HasSubstr("does not match the one in " + host_.known_hosts[0]), HasSubstr("ssh-keygen")));
}

TEST_F(RemoteNodes, AnUnknownHostIsRefused) {
  host_.known_hosts = {sshd_->folder.path("nowhere")};
  EXPECT_THAT(error_of(host_), AllOf(HasSubstr("is not in " + host_.known_hosts[0]), HasSubstr("ssh-keyscan")));
}

TEST_F(RemoteNodes, AHostKeyOfAnotherKindIsAskedForWhereItIsTheKnownOne) {
  TestSshd two("ed25519", "HostKey " + sshd_->host_key("ecdsa"));
  Host host = host_of(two);
  host.known_hosts = {two.known("ecdsa", agent::read_whole(sshd_->host_key("ecdsa") + ".pub"))};
  EXPECT_EQ(error_of(host), "");
}

TEST_F(RemoteNodes, AHostIsKnownByItsNameItsAliasOrItsAddress) {
  const std::string key = agent::read_whole(sshd_->host_key("ed25519") + ".pub"), port = std::to_string(sshd_->port);
  const std::string other = agent::read_whole(sshd_->key("other", "ed25519") + ".pub");
  host_.ssh_name = "db2";
  host_.known_hosts.insert(host_.known_hosts.begin(), sshd_->folder.path("more"));
  EXPECT_EQ(error_of(host_), "") << "the address, in the second file";
  host_.known_hosts.pop_back();
  sshd_->folder.write("more", "[db2]:" + port + " " + key);
  EXPECT_EQ(error_of(host_), "");
  sshd_->folder.write("more", "[db2]:" + port + " " + other + "[127.0.0.1]:" + port + " " + key);
  EXPECT_THAT(error_of(host_), AllOf(HasSubstr("does not match the one in"), HasSubstr("-R '[db2]:" + port)));
  host_.host_key_alias = "gate";
  sshd_->folder.write("more", "gate " + key + "[db2]:" + port + " " + other);
  EXPECT_EQ(error_of(host_), "");
}

TEST_F(RemoteNodes, TheKeyOfPort22WillDoForAnotherPortAndAnotherKeyThereSaysNothing) {
  const std::string key = agent::read_whole(sshd_->host_key("ed25519") + ".pub");
  const std::string other = agent::read_whole(sshd_->key("other", "ed25519") + ".pub");
  sshd_->folder.write("known", "127.0.0.1 " + key);
  EXPECT_EQ(error_of(host_), "");
  sshd_->folder.write("known", "127.0.0.1 " + other);
  EXPECT_THAT(error_of(host_), HasSubstr("is not in " + host_.known_hosts[0]));
  sshd_->known("known", other);
  std::ofstream(host_.known_hosts[0], std::ios::app) << "127.0.0.1 " << key;
  EXPECT_THAT(error_of(host_), HasSubstr("does not match the one in")) << "this port's own entry counts";
}

TEST_F(RemoteNodes, AHashedHostIsKnown) {
  run_or_fail("ssh-keygen -H -f " + host_.known_hosts[0]);
  EXPECT_EQ(error_of(host_), "");
}

TEST_F(RemoteNodes, AnEcdsaKeyIsTaken) {
  const std::string key = sshd_->key("ecdsa", "ecdsa");
  std::ofstream(sshd_->folder.path("id.pub"), std::ios::app) << agent::read_whole(key + ".pub");
  host_.keys = {key};
  EXPECT_EQ(error_of(host_), "");
}

TEST_F(RemoteNodes, AKeyOfTheSshAgentIsTaken) {
  if (::access("/usr/bin/ssh-agent", X_OK) != 0)
    GTEST_SKIP() << "ssh-agent is missing (package openssh-client)";
  const std::string socket = sshd_->folder.path("agent.sock"), key = host_.keys[0];
  FILE* started = ::popen(("ssh-agent -s -a " + socket).c_str(), "r");
  ASSERT_NE(started, nullptr);
  int pid = -1;
  char line[200];
  while (::fgets(line, sizeof line, started) != nullptr) std::sscanf(line, "SSH_AGENT_PID=%d", &pid);
  ::pclose(started);
  ASSERT_GT(pid, 0);
  ::setenv("SSH_AUTH_SOCK", socket.c_str(), 1);
  host_.keys = {};
  const std::string without = error_of(host_);
  run_or_fail("ssh-add " + key);
  const std::string with = error_of(host_);
  ::unsetenv("SSH_AUTH_SOCK");
  send_signal(pid, SIGTERM);
  EXPECT_THAT(without, HasSubstr("denied access to root"));
  EXPECT_EQ(with, "");
}

TEST_F(RemoteNodes, AnSshAgentThatHangsHoldsUpNobodyElse) {
  const std::string path = sshd_->folder.path("agent.sock");
  const int hangs = ::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  ASSERT_EQ(::bind(hangs, reinterpret_cast<const sockaddr*>(&address), sizeof address), 0);
  ASSERT_EQ(::listen(hangs, 4), 0);
  ::setenv("SSH_AUTH_SOCK", path.c_str(), 1);
  Host waits = host_;
  waits.keys = {};
  start_remote_node(loop_.context(), loop_, options(waits), [](const Result<RemoteNode>&) {});
  int taken = -1;
  EXPECT_TRUE(loop_.run_until([&] { return (taken = ::accept4(hangs, nullptr, nullptr, SOCK_CLOEXEC)) >= 0; }));
  EXPECT_EQ(error_of(host_), "");
  ::unsetenv("SSH_AUTH_SOCK");
  ::close(taken);
  ::close(hangs);
}

TEST_F(RemoteNodes, RefusedKeysAreNamed) {
  host_.keys = {sshd_->key("stranger", "ed25519"), sshd_->folder.path("absent")};
  EXPECT_THAT(error_of(host_), AllOf(HasSubstr("denied access to root"), HasSubstr("stranger"),
                                     HasSubstr("absent: No such file")));
}

TEST_F(RemoteNodes, WorkAfterFallingBackToOpenSsh) {
  ASSAY_SKIP_IF(prerequisites::missing_program("ssh"));
  TestSshd rsa("rsa");
  work(host_of(rsa));
}

TEST_F(RemoteNodes, MissingSudoIsSaid) {
  ::mkdir(sshd_->folder.path("bin").c_str(), 0755);
  for (const char* tool : {"sh", "uname", "mkdir", "touch"})
    fs::create_symlink("/bin/" + std::string(tool), sshd_->folder.path("bin/") + tool);
  TestSshd bare("ed25519", "SetEnv PATH=" + sshd_->folder.path("bin") + " SHLVL=1");
  Host host = host_of(bare);
  host.sudo = true;
  EXPECT_THAT(error_of(host), AllOf(HasSubstr("sudo"), HasSubstr("NOPASSWD")));
}

TEST_F(RemoteNodes, AFullDiskLeavesNoHalfProgram) {
  ::mkdir(host_.cache.c_str(), 0755);
  ASSAY_SKIP_IF(prerequisites::missing_mounts());
  ASSERT_EQ(::mount("none", host_.cache.c_str(), "tmpfs", 0, "size=256k"), 0);
  EXPECT_THAT(error_of(host_), AllOf(HasSubstr("cannot upload assay-agent"), HasSubstr("No space left")));
  for (const auto& entry : fs::recursive_directory_iterator(host_.cache))
    EXPECT_TRUE(entry.is_directory() || entry.file_size() == 0) << entry.path();
  EXPECT_EQ(::umount(host_.cache.c_str()), 0);
}

TEST_F(RemoteNodes, AnotherMachineIsRefusedBeforeAnythingIsSent) {
  std::string program = agent::read_whole(kRemoteAgent);
  program[18] = static_cast<char>(183);  // e_machine: aarch64
  program[19] = 0;
  sshd_->folder.write("assay-agent", program);
  RemoteNodeOptions wrong = options(host_);
  wrong.programs = {sshd_->folder.path("assay-agent")};
  EXPECT_THAT(error_of(wrong), AllOf(HasSubstr("built for Linux aarch64"), HasSubstr("--bin-dir")));
}

TEST_F(RemoteNodes, AFolderThatCannotBeWrittenIsSaid) {
  host_.cache = "/proc/assay";
  EXPECT_THAT(error_of(host_), HasSubstr("its cache folder cannot be written"));
}

TEST_F(RemoteNodes, AClosedPortIsSaid) {
  host_.port = free_port();
  EXPECT_THAT(error_of(host_), HasSubstr("Connection refused"));
}

// Ends the first connection at once, as an sshd with too many does, and leads the next one to `port`.
class BusyDoor {
 public:
  explicit BusyDoor(int port) : acceptor_(io_, {asio::ip::address_v4::loopback(), 0}), first_(io_), here_(io_), there_(io_) {
    this->port = acceptor_.local_endpoint().port();
    acceptor_.async_accept(first_, [this, port](const error_code&) {
      first_.close();
      acceptor_.async_accept(here_, [this, port](const error_code& error) {
        if (error) return;
        there_.connect({asio::ip::address_v4::loopback(), static_cast<uint16_t>(port)});
        pass(here_, there_, to_there_);
        pass(there_, here_, to_here_);
      });
    });
    thread_ = std::thread([this] { io_.run(); });
  }
  ~BusyDoor() {
    io_.stop();
    thread_.join();
  }
  int port = 0;

 private:
  using Socket = asio::ip::tcp::socket;
  using error_code = boost::system::error_code;
  using Block = std::array<char, 65'536>;
  void pass(Socket& from, Socket& to, Block& block) {
    from.async_read_some(asio::buffer(block), [this, &from, &to, &block](error_code error, size_t bytes) {
      if (!error) asio::write(to, asio::buffer(block, bytes), error);
      if (!error) return pass(from, to, block);
      to.shutdown(Socket::shutdown_send, error);
    });
  }

  asio::io_context io_;
  asio::ip::tcp::acceptor acceptor_;
  Socket first_, here_, there_;
  Block to_there_, to_here_;
  std::thread thread_;
};

TEST_F(RemoteNodes, AnSshdThatTurnsOneConnectionAwayIsAskedAgain) {
  BusyDoor door(sshd_->port);
  host_.port = door.port;
  host_.host_key_alias = "[127.0.0.1]:" + std::to_string(sshd_->port);
  EXPECT_EQ(error_of(host_), "");
}

// A server that takes connections, says `greeting`, and then nothing.
class Mute {
 public:
  explicit Mute(const std::string& greeting) : fd_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    socklen_t size = sizeof address;
    ::bind(fd_, reinterpret_cast<sockaddr*>(&address), size);
    ::listen(fd_, 4);
    ::getsockname(fd_, reinterpret_cast<sockaddr*>(&address), &size);
    port = ntohs(address.sin_port);
    thread_ = std::thread([this, greeting] {
      taken_ = ::accept4(fd_, nullptr, nullptr, SOCK_CLOEXEC);
      if (taken_ >= 0) (void)!::write(taken_, greeting.data(), greeting.size());
    });
  }
  ~Mute() {
    ::shutdown(fd_, SHUT_RDWR);
    thread_.join();
    ::close(taken_);
    ::close(fd_);
  }
  int port = 0;

 private:
  int fd_, taken_ = -1;
  std::thread thread_;
};

TEST_F(RemoteNodes, AHostThatHangsAfterConnectingIsGivenUp) {
  for (const char* greeting : {"", "SSH-2.0-Mute\r\n"}) {
    Mute mute(greeting);
    host_.port = mute.port;
    EXPECT_THAT(error_of(host_), HasSubstr("but sent nothing")) << greeting;
  }
}

TEST_F(RemoteNodes, WhatIsNoSshServerIsSaid) {
  Mute mute("HTTP/1.1 400 Bad Request\r\n\r\n");
  host_.port = mute.port;
  EXPECT_NE(error_of(host_), "");
}

// Of the connection's descriptor the number is not free before the last word was said to it.
TEST_F(RemoteNodes, ACommandThatIsGivenUpWritesToNothingElse) {
  auto shell = wait<std::shared_ptr<RemoteShell>>(
      [&](auto done) { open_shell(loop_.context(), loop_, host_, done); });
  ASSERT_TRUE(shell.ok()) << shell.error().message;
  int others[2] = {-1, -1};
  const auto late = wait<RemoteShell::Output>([&](auto done) {
    (*shell)->run("exec sleep 1", nullptr, milliseconds(200), [&, done](const Result<RemoteShell::Output>& ran) {
      ASSERT_EQ(::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0, others), 0);
      done(ran);
    });
  });
  ASSERT_FALSE(late.ok());
  *shell = nullptr;
  EXPECT_TRUE(loop_.run_until([&] { return sshd_->sessions().empty(); }));
  char byte;
  for (const int fd : others) EXPECT_EQ(::read(fd, &byte, 1), -1);
  for (const int fd : others) ::close(fd);
}

TEST_F(RemoteNodes, AShellThatTalksAtItsStartIsUnderstood) {
  ::mkdir(sshd_->folder.path("home").c_str(), 0755);
  sshd_->folder.write("home/.bashrc", "echo welcome to this host; echo and more >&2\n");
  TestSshd talks("ed25519", "SetEnv HOME=" + sshd_->folder.path("home") + " SHLVL=0");
  EXPECT_EQ(error_of(host_of(talks)), "");
}

TEST_F(RemoteNodes, AnUploadByACommandMayLastAsLongAsItMoves) {
  host_.via = {"env"};
  const auto shell = wait<std::shared_ptr<RemoteShell>>(
      [&](auto done) { open_shell(loop_.context(), loop_, host_, done); });
  ASSERT_TRUE(shell.ok()) << shell.error().message;
  const auto input = std::make_shared<const std::string>(20 * 65'536, 'x');
  const auto ran = wait<RemoteShell::Output>([&](auto done) {
    (*shell)->run("for i in 1 2 3 4 5 6 7 8 9 10 11 12; do head -c 65536 >/dev/null; sleep 0.1; done; wc -c",
                  input, seconds(1), done);
  });
  ASSERT_TRUE(ran.ok()) << ran.error().message;
  EXPECT_EQ(ran->text, std::to_string(8 * 65'536) + "\n");
}

TEST_F(RemoteNodes, ACommandThatLeadsNowhereIsSaid) {
  host_.via = {"no-such-program-anywhere"};
  EXPECT_THAT(error_of(host_), HasSubstr("not found in PATH"));
  host_.via = {"false"};
  EXPECT_THAT(error_of(host_), HasSubstr("`false echo …` did not run echo there"));
  host_.via = {"sh", "-c", "echo no such pod >&2; exit 1"};
  EXPECT_THAT(error_of(host_), HasSubstr("(exited with 1): no such pod"));
}

}  // namespace
}  // namespace assay
