#include "targets/adapters/exec/daemon_group.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <functional>

#include "targets/agent/process/send_signal.h"

namespace assay {
namespace {

using testing::HasSubstr;

namespace fs = std::filesystem;

// The daemon as it is started, with scripts in place of the two programs.
class DaemonGroup : public testing::Test {
 protected:
  DaemonGroup() {
    std::string pattern = testing::TempDir() + "redis-XXXXXX";
    folder_ = ::mkdtemp(pattern.data());
    ::prctl(PR_SET_CHILD_SUBREAPER, 1);  // what the daemon leaves is ours to wait for
  }
  ~DaemonGroup() override {
    send_signal(group_, SIGKILL, SignalScope::kGroup);
    group_is_gone();
    ::prctl(PR_SET_CHILD_SUBREAPER, 0);
    fs::remove_all(folder_);
  }

  void start(const std::string& server, const std::string& sentinel) {
    const std::vector<std::string> argv = exec::group_command(
        {"server", {script("server", server), "redis.conf"}},
        {{"sentinel", {script("sentinel", sentinel), "sentinel.conf"}}}, folder_ + "/lifeline");
    std::vector<char*> words;
    words.reserve(argv.size() + 1);
    for (const std::string& word : argv) words.push_back(const_cast<char*>(word.c_str()));
    words.push_back(nullptr);
    group_ = ::fork();
    if (group_ == 0) {
      ::setsid();
      if (::chdir(folder_.c_str()) == 0) ::execvp(words[0], words.data());
      ::_exit(127);
    }
  }
  // How the process that was started ended; -1: it did not.
  int end() {
    int status = -1;
    const bool ended = eventually([&] { return ::waitpid(group_, &status, WNOHANG) == group_; });
    return ended ? status : -1;
  }
  bool group_is_gone() {
    return eventually([&] {
      while (::waitpid(-group_, nullptr, WNOHANG) > 0) continue;
      return !send_signal(group_, 0, SignalScope::kGroup);
    });
  }
  bool exists(const std::string& file) {
    return eventually([&] { return fs::exists(folder_ + "/" + file); });
  }
  std::string words_of(const std::string& file) {
    std::ifstream in(folder_ + "/" + file);
    std::string line;
    std::getline(in, line);
    return line;
  }
  pid_t group() const { return group_; }

 private:
  static bool eventually(const std::function<bool()>& holds) {
    const auto limit = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    while (!holds()) {
      if (std::chrono::steady_clock::now() >= limit) return false;
      ::usleep(5'000);
    }
    return true;
  }
  std::string script(const std::string& name, const std::string& body) {
    const std::string path = folder_ + "/" + name;
    std::ofstream(path) << "#!/bin/sh\n" << body << "\n";
    ::chmod(path.c_str(), 0755);
    return path;
  }

  std::string folder_;
  pid_t group_ = -1;
};

constexpr const char* kStays = "echo $$ $* >$0.new; mv $0.new $0.pid; exec sleep 1000";

TEST_F(DaemonGroup, IsTheServerItselfWithTheSentinelInItsGroup) {
  start(kStays, kStays);
  ASSERT_TRUE(exists("server.pid"));
  ASSERT_TRUE(exists("sentinel.pid"));
  EXPECT_EQ(words_of("server.pid"), std::to_string(group()) + " redis.conf");
  EXPECT_THAT(words_of("sentinel.pid"), HasSubstr(" sentinel.conf"));
}

TEST_F(DaemonGroup, AServerThatEndsTakesTheSentinelAlong) {
  start("exit 3", kStays);
  const int status = end();
  ASSERT_TRUE(WIFEXITED(status)) << status;
  EXPECT_EQ(WEXITSTATUS(status), 3);
  EXPECT_TRUE(group_is_gone());
}

TEST_F(DaemonGroup, ASentinelThatEndsTakesTheServerAlong) {
  start(kStays, "exit 4");
  const int status = end();
  ASSERT_TRUE(WIFSIGNALED(status)) << status;
  EXPECT_EQ(WTERMSIG(status), SIGKILL);
  EXPECT_TRUE(group_is_gone());
}

}  // namespace
}  // namespace assay
