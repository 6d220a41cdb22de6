// Results hold no credential, and a node's data stays as the store left it.
#include <regex>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "harness/e2e/sim/testing_simulation.h"
#include "harness/testing/testing_property.h"

namespace assay::e2e::credentials_test {
namespace {

using testing::HasSubstr;
using testing::Not;

class Credentials : public SimulationTest {
 protected:
  Ended expect_exit(int code, const std::string& line) const {
    Ended ended = command(line);
    EXPECT_EQ(ended.code, code) << line << "\n" << ended.out << ended.err;
    return ended;
  }
  // With `assay` in the PATH.
  Ended shell(const std::string& script) const {
    return run(
        {.argv = {"/bin/sh", "-ec", "PATH=$0:$PATH\n" + script, bin_dir()}, .folder = path("")});
  }
  // The rehearsal's store, started after `prelude`. `more` are members, each with a comma in front.
  void describe(const std::string& prelude, const std::string& more) const {
    write("s.json", fmt::format(R"({{"name": "s", "client": ["{0}/exec-rehearsal", "client"],
        "start": ["sh", "-c", "{1}; exec \"$0\" \"$@\"", "{0}/exec-rehearsal", "serve", "{{node}}",
                  "{{folder}}/data/state", "{{peers:{{node}}={{address}}:{{client_port}}}}"],
        "claims": {{"read": "linearizable", "durable": "process"}}{2}}})",
                                bin_dir(), prelude, more));
  }
  // The store starts only with the right values, and prints them.
  void describe_login() const {
    describe(
        "cat conf; env; echo given {option:token} {option:url} >&2; "
        "[ {option:token}{option:password} = canary-setcanary-default ] || exit",
        R"(, "env": {"STORE_KEY": "canary-env"},
        "files": {"conf": ["requirepass canary-file", "login {option:password}"]},
        "options": {"password": {"default": "canary-default"}, "token": {"default": ""},
                    "url": {"default": "db://u:canary-url@h"},
                    "auth": {"default": "scram", "values": ["scram", "md5"]}})");
  }
  std::string leaks() const { return shell("grep -rl canary- results || true").out; }
  // Of the files that the store has listed in the file `sums`.
  Ended check_hashes() const { return shell("sha256sum --check --strict sums"); }

  static constexpr const char* kRun =
      "run --target s.json --nodes 1 --nemesis none --time-limit 1s --seed 1 --fail-fast";
  // The end of a prelude. The store crashes once it has served a write, so the run is INVALID.
  static constexpr const char* kCrash =
      "(until [ -s data/state ]; do sleep 0.05; done; kill -USR1 $$) & :";
};

TEST_F(Credentials, ReachNoFileOfARunWhichCanStillBeRepeated) {
  describe_login();
  const Ended refused = expect_exit(255, std::string(kRun) + " --set s.token=canary-wrong");
  EXPECT_THAT(refused.err, HasSubstr("given *** db://u:***@h"));
  expect_exit(0, std::string(kRun) + " --set s.token=canary-set --set s.auth=md5");
  EXPECT_THAT(latest("summary.md"), HasSubstr("s.auth=md5"));
  EXPECT_THAT(expect_exit(254, "rerun latest").err, HasSubstr("ASSAY_SECRET_S_TOKEN"));
  expect_exit(0, "rerun latest --set s.token=canary-set");
  EXPECT_EQ(shell(R"(ASSAY_SECRET_S_TOKEN=canary-set "$0/assay" rerun latest)").code, 0);
  EXPECT_EQ(leaks(), "");
}

TEST_F(Credentials, ReachNoFileOfASuiteWhichCanStillBeResumed) {
  describe_login();
  write("p.json", R"({"defaults": {"nodes": 1, "time_limit": "1s", "nemesis": "none"},
      "cases": [{"name": "calm", "set": {"s.url": "db://u:canary-profile@h"}}]})");
  expect_exit(4,
              "certify --target s.json --profile p.json --case calm --control-time 0 "
              "--set s.token=canary-set");
  const std::string resume = "certify --resume latest --control-time 0";
  EXPECT_THAT(expect_exit(254, resume).err, HasSubstr("ASSAY_SECRET_S_TOKEN"));
  EXPECT_THAT(expect_exit(254, resume + " --set s.auth=md5").err, HasSubstr("s.auth"));
  const Ended resumed = shell("ASSAY_SECRET_S_URL=db://u:canary-profile@h \"$0/assay\" " + resume +
                              " --set s.token=canary-set");
  EXPECT_EQ(resumed.code, 4) << resumed.err;
  const std::string verify = "verify latest --profile p.json --set s.password=canary-default";
  EXPECT_THAT(command(verify).out, HasSubstr("--set s.token"));
  const std::string gate = command(verify + " --set s.token=canary-set").out;
  EXPECT_THAT(gate, testing::Not(HasSubstr("--set s.")));
  EXPECT_THAT(gate, testing::Not(HasSubstr("a different profile")));
  EXPECT_EQ(leaks(), "");
}

TEST_F(Credentials, OfTheDescriptionAreMaskedInEachForm) {
  describe(fmt::format("cat users.xml conf; echo --user root:canary-1 --secret-key /canary-2 "
                       "\\\"CREATE USER app PASSWORD 'canary-3'\\\" $STORE_LOGIN $SORT_KEY; {}",
                       kCrash),
           R"(, "files": {"users.xml": ["<app><password>canary-4</password></app>"],
               "conf": ["password = x9;canary-5", "password = \"canary- 6\"", "order by name"]})");
  const Ended ended =
      shell(fmt::format("STORE_LOGIN=x://h/canary-7 INDEX_KEY=name assay {} 2>&1", kRun));
  EXPECT_EQ(ended.code, 1) << ended.out;
  EXPECT_THAT(ended.out, Not(HasSubstr("canary-")));
  EXPECT_EQ(leaks(), "");
  EXPECT_THAT(latest("summary.md"), HasSubstr("--user root:***"));
  EXPECT_THAT(latest("nodes/n1/node.log"), HasSubstr("order by name"));
}

TEST_F(Credentials, ThatAFailingClientPrintsDoNotReachTheTerminal) {
  write("s.json", R"({"name": "s", "start": ["sleep", "60"], "options": {"x": {"default": ""}},
      "client": ["sh", "-c", "echo cannot reach {option:x} >&2"],
      "ready": {"tcp": false, "command": ["true"], "within": "2s"}, "claims": {"read": "linearizable"}})");
  for (const char* verb : {kRun, "try s.json --nodes 1"}) {
    const Ended ended = command(fmt::format("{} -v --set s.x=x://canary-1@h", verb));
    EXPECT_THAT(ended.out + ended.err,
                testing::AllOf(HasSubstr("cannot reach ***"), Not(HasSubstr("canary-"))));
  }
  EXPECT_EQ(leaks(), "");
}

TEST_F(Credentials, NeverChangeDataAndCostNoMemoryForIt) {
  describe(fmt::format("echo user $ADMIN_PASSWORD | tee data/users data/a.log beside.db a.log; "
                       "sha256sum $PWD/data/users $PWD/data/a.log $PWD/beside.db >{{bin}}/sums; "
                       "truncate -s 4G data/segment; {}",
                       kCrash),
           R"(, "logs": ["*.log", "data/a.log"])");
  const Ended ended = shell(fmt::format("ulimit -v 3000000; ADMIN_PASSWORD=admin assay {}", kRun));
  EXPECT_EQ(ended.code, 1) << ended.err;
  EXPECT_EQ(check_hashes().code, 0);
  EXPECT_EQ(latest("nodes/n1/data/users"), "user admin\n");
  EXPECT_EQ(latest("nodes/n1/a.log"), "user ***\n");
}

TEST_F(Credentials, AreMaskedInALongLogAndInTheFolderOfAWorkloadBeside) {
  describe("yes -- {option:x} | head -c 3000000 | tr -d '\\\\n' >long; echo {option:x}",
           R"(, "scratch": ["long"], "options": {"x": {"default": ""}})");
  const Ended ended = command(std::string(kRun) + " --beside counter --set s.x=x://canary-1");
  EXPECT_LE(ended.code, 4) << ended.err;
  EXPECT_EQ(shell("grep -rl canary-1 results || true").out, "");
  EXPECT_EQ(shell("find results -name s.log | wc -l").out, "2\n");
}

TEST_F(Credentials, LeaveWordsAndChoicesReadable) {
  describe(
      "echo {option:is} {option:mode}",
      R"(, "options": {"is": {"default": ""}, "mode": {"default": "a", "values": ["a", "b:c"]}})");
  const std::string plain = "--set s.is=stale-from=20+slow --set s.mode=b:c";
  expect_exit(0, fmt::format("{} {}", kRun, plain));
  EXPECT_THAT(latest("spec.json"), testing::AllOf(HasSubstr(plain), Not(HasSubstr("SECRET"))));
  EXPECT_THAT(latest("nodes/n1/node.log"), HasSubstr("stale-from=20+slow b:c"));
}

TEST_F(Credentials, DoNotKeepTheGateOrAResumedSuiteFromNoticingAnotherValue) {
  describe(":", R"(, "options": {"url": {"default": ""}, "flags": {"default": ""}})");
  write("p.json", R"({"cases": [{"name": "calm", "set": {"s.flags": "--sync on"}}],
      "defaults": {"nodes": 1, "time_limit": "1s", "nemesis": "none"}})");
  const std::string certify =
      "certify --target s.json --profile p.json --case calm --set s.url=db://u:canary-1@h/?sync=on";
  EXPECT_THAT(expect_exit(0, certify + " --plan -v --json").out, Not(HasSubstr("canary-")));
  expect_exit(4, certify + " --control-time 0");

  EXPECT_THAT(command("verify latest --set s.url=db://u:renewed@h/?sync=on").out,
              testing::AllOf(HasSubstr("verified"), Not(HasSubstr("--set s.url"))));
  EXPECT_THAT(command("verify latest --set s.url=db://u:canary-1@h/?sync=off").out,
              testing::AllOf(HasSubstr("--set s.url"), Not(HasSubstr("canary-"))));

  const auto resume = [&](const char* url) {
    return shell(
        fmt::format("ASSAY_SECRET_S_FLAGS='--sync on' ASSAY_SECRET_S_URL='{}' "
                    "assay certify --resume latest --control-time 0",
                    url));
  };
  EXPECT_THAT(resume("db://u:canary-1@h/?sync=off").err, HasSubstr("the value that it had"));
  EXPECT_EQ(resume("db://u:canary-2@h/?sync=on").code, 4);
  EXPECT_EQ(leaks(), "");
}

std::string random_text(Rng& rng, std::string_view alphabet, int64_t length) {
  std::string text;
  while (std::ssize(text) < length) text += alphabet[rng.below(alphabet.size())];
  return text;
}

// The command with which a CI template removes what it does not upload, for the folder `results`.
std::string removal_before_upload(const std::string& name) {
  const std::string text = text_of_file(source_dir() + "/targets/adapters/examples/ci/" + name);
  std::smatch found;
  if (!std::regex_search(text, found, std::regex(R"(find \S+ (\\\(.*)\n +(.*\{\} \+))")))
    return "false";
  return fmt::format("find results {} {}", found.str(1), found.str(2));
}

TEST_F(Credentials, UnderRandomNamesReachNoUploadedFileAndLeaveTheDataAlone) {
  constexpr std::string_view kSmall = "abcdefghijklmnopqrstuvwxyz";
  constexpr std::string_view kAny =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
  // Of a name and a secret.
  constexpr std::array kForms{"nats://{1}@h:4222",      "pg://{0}:{1}@h/db", "https://h/{0}/{1}",
                              "https://h/?{0}={1}&x=1", "{0}: Bearer {1}",   "X-{0}: {1}",
                              "host=h {0}=/{1} a=b",    "Server=h;{0}={1};", "host=db,{0}={1}",
                              "{0}:{1}@tcp(h)/db",      "--{0} {1}",         R"({{"{0}": "{1}"}})"};
  const std::array templates{"github-actions.yml", "github-release.yml", "gitlab-ci.yml"};
  for (auto [seed, last] = seeds_to_run(templates.size()); seed <= last; ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    Rng rng(seed);
    std::vector<std::string> secrets, options, lines, settings;
    for (const char* form : kForms) {
      const std::string name = random_text(rng, kSmall, rng.between(5, 10));
      secrets.push_back(random_text(rng, kAny, rng.between(16, 40)));
      options.push_back(fmt::format(R"("{}": {{"default": ""}})", name));
      lines.push_back(fmt::format(R"("{{option:{}}}")", name));
      settings.push_back(fmt::format(
          "--set 's.{}={}'", name,
          fmt::format(fmt::runtime(form), random_text(rng, kSmall, 6), secrets.back())));
    }
    // The store prints each value whole and in pieces, and keeps it in data and in other files.
    describe(fmt::format("cat conf; tr -c 'A-Za-z0-9' '\\\\n' <conf; cp conf data/node.log; "
                         "cp conf own.log; cp conf ../all; "
                         "sha256sum $PWD/data/node.log $PWD/own.log >{{bin}}/sums; {}",
                         kCrash),
             fmt::format(R"(, "files": {{"conf": [{}]}}, "options": {{{}}})", fmt::join(lines, ","),
                         fmt::join(options, ",")));
    const Ended ended = shell(
        fmt::format("rm -rf results; assay {} -v {} >screen 2>&1", kRun, fmt::join(settings, " ")));
    ASSERT_EQ(ended.code, 1) << text_of_file(path("screen"));
    EXPECT_EQ(check_hashes().code, 0);
    EXPECT_THAT(latest("nodes/n1/data/node.log"), HasSubstr(secrets[0]));

    ASSERT_EQ(shell(removal_before_upload(templates[seed % templates.size()])).code, 0);
    write("secrets", fmt::format("{}\n", fmt::join(secrets, "\n")));
    EXPECT_EQ(shell("grep -rFf secrets results screen || true").out, "");
    EXPECT_THAT(latest("nodes/n1/node.log"), HasSubstr("***"));
  }
}

}  // namespace
}  // namespace assay::e2e::credentials_test
