// Differential tests: `ssh` and Assay log in to the same sshd with the same files. Each test has
// its own network, which has only loopback, and its own mounts.
#include <gmock/gmock.h>
#include <sys/prctl.h>

#include <optional>

#include "checkers/base/formatting.h"
#include "checkers/testing/testing_paths.h"
#include "targets/agent/process/child.h"
#include "targets/agent/process/send_signal.h"
#include "targets/backends/process/ssh/remote_node.h"
#include "targets/backends/process/ssh/remote_shell.h"
#include "targets/testing/test_sshd.h"
#include "targets/testing/testing_loop.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::openssh_test {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

// The first three are logins. kEitherClient depends on the version of libssh2.
enum LoginOutcome : uint8_t {
  kLibssh2,
  kFallback,
  kEitherClient,
  kRevoked,
  kChanged,
  kUnknown,
  kDenied
};

struct LoginCase {
  const char* name;
  LoginOutcome expected;
  const char* setup;  // a script; see kPrepare
  const char* destination = "n1";
};
std::ostream& operator<<(std::ostream& out, const LoginCase& test) { return out << test.name; }

// Before a case's setup, n1 is known by the key $K and accepts the user key `id`. $O is another
// key.
constexpr const char* kPrepare = R"sh(
key() { name=$1; shift; ssh-keygen -q -t ed25519 "$@" -N '' -f "$name"; }
known() { printf '%s\n' "$@" >known; }
client() { printf '%s\n' "$@" >>config; }
server() { printf '%s\n' "$@" >>server; }
host_cert() { ssh-keygen -q -s other -I test -h "$@" host.pub; server "HostCertificate $PWD/host-cert.pub"; }
user_cert() { ssh-keygen -q -s other -I test "$@" id.pub; echo "cert-authority $O" >authorized; }
to_agent() { ssh-add -q id; rm id; }
key host; key other; key id; cp id.pub authorized
K=$(cat host.pub) O=$(cat other.pub)
known "n1 $K"
eval "$1"
client 'Host *' 'HostName 127.0.0.1' "IdentityFile $PWD/id" "UserKnownHostsFile $PWD/known" "GlobalKnownHostsFile $PWD/global"
client 'Host n1' 'HostKeyAlias n1'
server 'Port 22' 'Port 2222' "HostKey $PWD/host" "AuthorizedKeysFile $PWD/authorized"
)sh";

// These also run with ssh hidden from Assay.
constexpr LoginCase kHostKeyCases[] = {
    {"ShortName", kLibssh2, ""},
    {"NameList", kLibssh2, R"(known "a,N1,b $K")"},
    {"Wildcard", kLibssh2, R"(known "n? $K")"},
    {"Negated", kUnknown, R"(known "*,!n1 $K")"},
    {"BracketsAreLiteral", kUnknown, R"(known "n[12] $K")"},
    {"Hashed", kLibssh2, "ssh-keygen -Hf known"},
    {"HashOfAnotherName", kUnknown, R"(known "n2 $K"; ssh-keygen -Hf known)"},
    {"MalformedLines", kLibssh2,
     R"(known junk 'n1 ssh-ed25519 ?' "|1| $O" "@what n1 $O" " n1 $K")"},
    {"CommentedOut", kUnknown, R"(known "#old,n1 $K")"},
    {"NoFile", kUnknown, "rm known"},
    {"Changed", kChanged, R"(known "n1 $O")"},
    {"OldAndNewKey", kLibssh2, R"(known "n1 $O" "n1 $K")"},
    {"Revoked", kRevoked, R"(known "n1 $K" "@revoked n1 $K")"},
    {"RevokedAfterMalformedLine", kRevoked, R"(known "n1 $K" junk '|1|x y' "@revoked * $K")"},
    {"RevokedInAnotherFile", kRevoked, R"(echo "@revoked * $K" >global)"},
    {"RevokedByHash", kRevoked, R"(ssh-keygen -Hf known; sed 's/^/@revoked /' known >global)"},
    {"AnotherKeyRevoked", kFallback, R"(known "@revoked * $O" "n1 $K")"},
    {"AuthorityIsNoHostKey", kUnknown, R"(known "@cert-authority n1 $K")"},
    {"OwnPort", kLibssh2, R"(client 'Port 2222'; known "[127.0.0.*]:2222 $K")", "db1"},
    {"KeyOfPort22", kLibssh2, R"(client 'Port 2222'; known "127.0.0.1 $K")", "db1"},
    {"ChangedOnOwnPort", kChanged, R"(client 'Port 2222'; known "127.0.0.1 $K" "*:2222 $O")",
     "db1"},
};

constexpr LoginCase kConfigCases[] = {
    {"HostCertificate", kFallback, R"(host_cert -n n1; known "@cert-authority n* $O")"},
    {"CertificateOfAnotherHost", kUnknown, R"(host_cert -n n2; known "@cert-authority * $O")"},
    {"RevokedAuthority", kRevoked,
     R"(host_cert -n n1; known "n1 $K" "@cert-authority * $O" "@revoked * $O")"},
    {"RevokedHostKeys", kRevoked, R"(client "RevokedHostKeys $PWD/host.pub")"},
    {"RevokedInPathWithSpace", kRevoked,
     R"(echo "@revoked * $K" >'a b'; client "GlobalKnownHostsFile '$PWD/a b'")"},
    {"RsaHostKey", kFallback,
     R"(rm host; key host -t rsa -b 2048; sed 's/^/n1 /' host.pub >known)"},
    {"RsaUserKey", kEitherClient, "rm id; key id -t rsa -b 2048; cp id.pub authorized"},
    {"IdentityFileWithToken", kFallback, R"(mv id id_127.0.0.1; client "IdentityFile $PWD/id_%h")"},
    {"IdentityAgent", kLibssh2, R"(to_agent; mv agent moved; client "IdentityAgent $PWD/moved")"},
    {"IdentityAgentNone", kDenied, "to_agent; client 'IdentityAgent none'"},
    {"IdentitiesOnly", kDenied, "to_agent; rm id.pub; client 'IdentitiesOnly yes'"},
    {"IdentitiesOnlyWithAgentKey", kFallback, "to_agent; client 'IdentitiesOnly yes'"},
    {"UserCertificate", kFallback, "user_cert -n root"},
    {"UserCertificateInAgent", kEitherClient, "user_cert -n root; to_agent"},
    {"ExpiredUserCertificate", kDenied, "user_cert -n root -V 20200101:20200102"},
    {"WrongUserKey", kDenied, "cp other.pub authorized"},
    {"UserInDestination", kLibssh2, R"(client 'User nobody'; known "127.0.0.1 $K")", "root@db1"},
    {"ProxyJump", kFallback, R"(client 'Host n1' 'ProxyJump db1'; known "n1,127.0.0.1 $K")"},
};

// A lax configuration lets ssh accept these. RevokedHostKeys forces the fallback.
constexpr LoginCase kLaxCases[] = {
    {"Unknown", kUnknown, "known; client 'StrictHostKeyChecking no'"},
    {"UnknownInFallback", kUnknown,
     "known; client 'StrictHostKeyChecking accept-new' 'RevokedHostKeys /dev/null'"},
    {"ChangedInFallback", kChanged,
     R"(known "n1 $O"; client 'StrictHostKeyChecking no' 'RevokedHostKeys /dev/null')"},
    {"LocalhostInFallback", kUnknown,
     "client 'NoHostAuthenticationForLocalhost yes' 'RevokedHostKeys /dev/null'", "db1"},
};

// Matches the message of either client. Empty for a login.
std::string error_pattern(LoginOutcome outcome) {
  switch (outcome) {
    case kRevoked:
      return "(is|was) revoked|revoked by file";
    case kChanged:
      return "has changed|does not match";
    case kUnknown:
      return "host key is known for|is not in";
    case kDenied:
      return "Permission denied";
    default:
      return "";
  }
}

class OpenSsh : public testing::Test {
 protected:
  using Login = Result<std::shared_ptr<RemoteShell>>;

  void SetUp() override {
    ASSAY_SKIP_IF(prerequisites::missing_lab());
    network_ = ::open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
    ASSERT_EQ(::unshare(CLONE_NEWNET | CLONE_NEWNS), 0);
    ASSERT_EQ(::mount("none", "/", nullptr, MS_REC | MS_SLAVE, nullptr), 0);
    ASSERT_TRUE(agent::run_tool({"ip", "link", "set", "lo", "up"}).ok());
    const std::string socket = folder_.path("agent");
    ::setenv("SSH_AUTH_SOCK", socket.c_str(), 1);
    const auto started = agent::spawn({.argv = {"ssh-agent", "-D", "-a", socket}});
    ASSERT_TRUE(started.ok()) << started.error().message;
    key_agent_ = *started;
    ASSERT_TRUE(agent::eventually([] { return agent::run_tool({"ssh-add", "-D"}).ok(); }));
  }
  void TearDown() override {
    if (network_ < 0) return;
    for (const std::string& path : covered_) EXPECT_EQ(::umount2(path.c_str(), MNT_DETACH), 0);
    if (key_agent_ > 0 && send_signal(key_agent_, SIGKILL)) ::waitpid(key_agent_, nullptr, 0);
    ::unsetenv("SSH_AUTH_SOCK");
    EXPECT_EQ(::setns(network_, CLONE_NEWNET), 0);
    ::close(network_);
  }

  void cover(const std::string& path, const std::string& with) {
    ASSERT_EQ(::mount(with.c_str(), path.c_str(), nullptr, MS_BIND, nullptr), 0) << path;
    covered_.push_back(path);
  }
  void hide(const std::string& program) {
    for (std::string path; !(path = agent::find_tool(program)).empty();)
      ASSERT_NO_FATAL_FAILURE(cover(path, "/dev/null"));
  }

  void prepare(const std::string& setup, const std::string& destination) {
    const auto ran = agent::run_tool(
        {"env", "-C", folder_.path(), "sh", "-ec", kPrepare, "sh", setup}, "", kTimeoutMs);
    ASSERT_TRUE(ran.ok()) << ran.error().message;
    sshd_.emplace("ecdsa", folder_.read("server"));  // it also has a key that no client knows
    destination_ = destination;
    read_host(fmt::format(R"("ssh": "{}", "ssh_config": "config")", destination));
  }
  void read_host(const std::string& members) {
    folder_.write("hosts.json", R"({"hosts": [{)" + members + "}]}");
    const auto hosts = read_hosts(folder_.path("hosts.json"));
    ASSERT_TRUE(hosts.ok()) << hosts.error().message;
    host_ = hosts->front();
  }

  // Both of its output streams.
  std::string ssh(const std::string& options, const std::string& command = "id") {
    const auto ran =
        agent::run_tool({"sh", "-c",
                         fmt::format("ssh -F {} -oBatchMode=yes {} {} {} 2>&1; true",
                                     folder_.path("config"), options, destination_, command)},
                        "", kTimeoutMs);
    return ran ? ran->out : ran.error().message;
  }

  template <typename T>
  Result<T> await(const std::function<void(Node::Done<T>)>& operation) {
    std::optional<Result<T>> result;
    operation([&](Result<T> given) { result = std::move(given); });
    loop_.run_until([&] { return result.has_value(); });
    if (!result) return environment_error("timed out");
    return std::move(*result);
  }

  void expect_of_ssh(LoginOutcome expected) {
    const std::string output = ssh("-oStrictHostKeyChecking=yes -oUpdateHostKeys=no"),
                      error = error_pattern(expected);
    EXPECT_EQ(output.find("uid=0") != std::string::npos, error.empty()) << output;
    EXPECT_THAT(output, ContainsRegex(error.empty() ? "uid=0" : error));
  }
  void expect_of_assay(LoginOutcome expected) {
    const std::string known = folder_.read("known"), error = error_pattern(expected);
    const Login shell = await<std::shared_ptr<RemoteShell>>(
        [&](const auto& done) { open_shell(loop_.context(), loop_, host_, done); });
    EXPECT_EQ(folder_.read("known"), known);
    ASSERT_EQ(shell.ok(), error.empty()) << (shell ? "logged in" : shell.error().message);
    if (!shell) {
      EXPECT_THAT(shell.error().message, ContainsRegex(error));
      EXPECT_EQ(shell.error().message.find_first_of("\r\n"), std::string::npos);
      return;
    }
    const std::string& reason = (*shell)->fallback_reason;
    EXPECT_NE(expected, reason.empty() ? kFallback : kLibssh2) << reason;
    const auto ran = await<RemoteShell::Output>(
        [&](const auto& done) { (*shell)->run("id", nullptr, seconds(10), done); });
    EXPECT_THAT(ran ? ran->text : ran.error().message, HasSubstr("uid=0"));
  }

  static constexpr int kTimeoutMs = 30'000;
  agent::ScratchFolder folder_;
  std::optional<TestSshd> sshd_;
  TestingLoop loop_;
  Host host_;
  std::string destination_;
  std::vector<std::string> covered_;
  int network_ = -1;
  pid_t key_agent_ = -1;
};

class OpenSshCase : public OpenSsh, public testing::WithParamInterface<LoginCase> {
 protected:
  void SetUp() override {
    OpenSsh::SetUp();
    if (!IsSkipped() && !HasFatalFailure()) prepare(GetParam().setup, GetParam().destination);
  }
};
class OpenSshHostKeys : public OpenSshCase {};
class OpenSshConfig : public OpenSshCase {};
class OpenSshLaxConfig : public OpenSshCase {};

TEST_P(OpenSshHostKeys, AgreeWithAndWithoutOpenSshInstalled) {
  const LoginOutcome expected = GetParam().expected;
  expect_of_ssh(expected);
  expect_of_assay(expected);
  hide("ssh");
  expect_of_assay(expected == kFallback ? kLibssh2 : expected);
}
INSTANTIATE_TEST_SUITE_P(Cases, OpenSshHostKeys, testing::ValuesIn(kHostKeyCases),
                         testing::PrintToStringParamName());

TEST_P(OpenSshConfig, Agrees) {
  expect_of_ssh(GetParam().expected);
  expect_of_assay(GetParam().expected);
}
INSTANTIATE_TEST_SUITE_P(Cases, OpenSshConfig, testing::ValuesIn(kConfigCases),
                         testing::PrintToStringParamName());

// No release of libssh2 has UMAC.
TEST_F(OpenSsh, AnAlgorithmThatLibssh2LacksIsNotBlamedOnTheHostKey) {
  prepare("server 'Ciphers aes128-ctr' 'MACs umac-128@openssh.com'", "n1");
  const Login shell = await<std::shared_ptr<RemoteShell>>(
      [&](const auto& done) { open_shell(loop_.context(), loop_, host_, done); });
  ASSERT_TRUE(shell.ok()) << shell.error().message;
  EXPECT_THAT((*shell)->fallback_reason, HasSubstr("expected a key exchange, cipher, MAC"));
  EXPECT_THAT((*shell)->fallback_reason, testing::Not(HasSubstr("ed25519")));
}

TEST_P(OpenSshLaxConfig, DoesNotWeakenHostChecking) {
  expect_of_assay(GetParam().expected);
  EXPECT_THAT(ssh(""), HasSubstr("uid=0"));
}
INSTANTIATE_TEST_SUITE_P(Cases, OpenSshLaxConfig, testing::ValuesIn(kLaxCases),
                         testing::PrintToStringParamName());

TEST_F(OpenSsh, FallbackIsAnnouncedAndUsesThePathsOfTheHostsFile) {
  ASSERT_NO_FATAL_FAILURE(prepare(
      R"(cp id 'i %h'; known "* $K" "@revoked * $O"; cp known 'k %h'; echo "@revoked * $O" >few)",
      "n1"));
  read_host(R"("name": "odd", "address": "127.0.0.1", "key": "i %h", "known_hosts": "k %h")");
  testing::internal::CaptureStderr();
  expect_of_assay(kFallback);
  EXPECT_THAT(testing::internal::GetCapturedStderr(), HasSubstr("node odd: using the ssh program"));
  read_host(R"("ssh": "n1", "ssh_config": "config", "known_hosts": "few")");
  expect_of_assay(kUnknown);
}

// Replaces /etc. The defaults are Debian's, without what would write outside the test's folder.
constexpr const char* kSudoSetup = R"sh(
umask 022; chmod 755 .; chmod 644 authorized; mkdir -p etc/pam.d home; chown 4242 home
cp /etc/ld.so.cache etc
grep -E '^(root|sshd):' /etc/passwd >etc/passwd
echo "tester:*:4242:4242::$PWD/home:/bin/sh" >>etc/passwd
printf '%s\n' root:x:0: tester:x:4242: >etc/group
printf '%s: files\n' passwd group shadow hosts >etc/nsswitch.conf
echo "127.0.0.1 localhost $(uname -n)" >etc/hosts
printf '%s required pam_%s.so\n' auth unix account permit session permit >etc/pam.d/sudo
printf '%s\n' 'Defaults env_reset,use_pty,secure_path="/usr/sbin:/usr/bin:/sbin:/bin"' \
  'Defaults !syslog,!lecture,timestamp_timeout=0' 'tester ALL=(ALL) ALL' >etc/sudoers
)sh";

TEST_F(OpenSsh, RealSudoRunsTheAgentAsRootUnlessItWantsAPassword) {
  ASSAY_SKIP_IF(prerequisites::missing_program("sudo"));
  ASSAY_SKIP_IF(::prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0) == 1 ? "requires setuid programs" : "");
  ASSERT_NO_FATAL_FAILURE(prepare(kSudoSetup, "tester@n1"));
  ASSERT_NO_FATAL_FAILURE(cover("/etc", folder_.path("etc")));
  host_.sudo = true;
  host_.env = {{"KEPT", "a b"}};
  const RemoteNodeOptions options{.host = host_,
                                  .run_id = fmt::format("sudo-test-{}", ::getpid()),
                                  .programs = {bin_dir() + "/assay-agent"}};
  const auto start = [&](const auto& done) {
    start_remote_node(loop_.context(), loop_, options, done);
  };

  EXPECT_THAT(ssh("", "sudo -n id"), HasSubstr("a password is required"));
  const auto refused = await<RemoteNode>(start);
  ASSERT_FALSE(refused.ok());
  EXPECT_THAT(refused.error().message,
              ContainsRegex("a password is required.*grant tester NOPASSWD"));

  folder_.write("etc/sudoers", folder_.read("etc/sudoers") + "tester ALL=(ALL) NOPASSWD: ALL\n");
  EXPECT_THAT(ssh("", "sudo -n id"), HasSubstr("uid=0"));
  const auto remote = await<RemoteNode>(start);
  ASSERT_TRUE(remote.ok()) << remote.error().message;
  const auto ran = await<CommandOutput>([&](const auto& done) {
    remote->node->run(
        {.argv = {"sh", "-c", "mkdir -p \"$0/of/root\" && echo $(id -u) $SUDO_USER $KEPT",
                  remote->folder}},
        done);
  });
  EXPECT_EQ(ran ? ran->out : ran.error().message, "0 tester a b\n");
  EXPECT_TRUE(await<void>([&](const auto& done) { remote->node->close(done); }).ok());
  EXPECT_TRUE(await<std::string>([&](const auto& done) {
                clean_host(loop_.context(), loop_, host_, done);
              }).ok());
  EXPECT_FALSE(std::filesystem::exists(folder_.path("home/.cache/assay")));
}

}  // namespace
}  // namespace assay::openssh_test
