#include <gmock/gmock.h>

#include "targets/adapters/exec/exec_target.h"

namespace assay::exec {
namespace {

class DescribedActions : public testing::Test {
 protected:
  static Result<Description> parse(const std::string& members) {
    return parse_description(
        R"({"name": "s", "client": ["true"], "claims": {"read": "stale"}, "start": ["s"],
)" + members +
            "}",
        "s.json");
  }
  void load(const std::string& members) {
    const auto description = parse(members);
    ASSERT_TRUE(description.ok()) << description.error().message;
    target_ = std::move(*exec_target(*description).make({}, 0));
  }
  FaultCommands commands_on_n2(const std::string& kind) const {
    const Layout layout{.nodes = {{.index = 0, .name = "n1"}, {.index = 1, .name = "n2"}},
                        .groups = target_->daemons()->groups()};
    return target_->custom_faults().fault_commands(kind, layout, layout.nodes[1]);
  }

  std::unique_ptr<Target> target_;
};

TEST_F(DescribedActions, OneCommandIsEnoughAndExcusesNoExit) {
  ASSERT_NO_FATAL_FAILURE(load(R"("user": "db", "actions": {"compact": ["ctl", "{node}"]},
    "faults": {"backup": {"begin": ["a"], "verify": ["b"]}})"));
  const OwnFault action = target_->custom_faults().faults().at(1);
  EXPECT_TRUE(action.is_action());
  EXPECT_FALSE(action.lasts);
  EXPECT_EQ(action.traits.may_stop, MayStop::kNever);
  EXPECT_THAT(action.victims, testing::ElementsAre("one"));
  const FaultCommands commands = commands_on_n2("compact");
  EXPECT_THAT(commands.begin.argv, testing::ElementsAre("ctl", "n2"));
  EXPECT_EQ(commands.begin.user, "db");
  EXPECT_TRUE(commands.verify.argv.empty());
  EXPECT_FALSE(commands.may_exit);

  EXPECT_FALSE(target_->custom_faults().faults().at(0).is_action());
  EXPECT_TRUE(commands_on_n2("backup").may_exit);
  EXPECT_EQ(commands_on_n2("backup").begin.user, "");
}

TEST_F(DescribedActions, WorkWithGroupsAsMomentsDo) {
  ASSERT_NO_FATAL_FAILURE(load(R"("moments": ["slot 7 {frozen}"],
    "groups": {"data": {"nodes": 1}, "router": {"nodes": 1, "type": "stateless", "clients": true, "requires": {"ctl": {"path": "/ctl"}}}},
    "actions": {"move": {"group": "router", "victims": ["all"], "within": "3s", "command": ["{path:ctl}", "{group}"], "verify": ["moved"]}})"));
  EXPECT_THAT(target_->custom_faults().moments(), testing::ElementsAre("slot 7 {frozen}"));
  EXPECT_EQ(target_->custom_faults().faults().at(0).reach.kind, "router");
  EXPECT_THAT(target_->custom_faults().faults().at(0).victims, testing::ElementsAre("all"));
  const FaultCommands commands = commands_on_n2("move");
  EXPECT_THAT(commands.begin.argv, testing::ElementsAre("/ctl", "router"));
  EXPECT_THAT(commands.verify.argv, testing::ElementsAre("moved"));
  EXPECT_EQ(commands.begin.deadline, seconds(3));
}

TEST_F(DescribedActions, AMistakeNamesItsPlace) {
  const std::pair<std::string, const char*> rows[] = {
      {R"("actions": {"freeze": ["a"]})", "actions.freeze: expected a name"},
      {R"("actions": {"restart": ["a"]})", "actions.restart: expected a name"},
      {R"("actions": {"all": ["a"]})", "actions.all: expected a name"},
      {R"("actions": {"a": ["a"]}, "faults": {"a": {"begin": ["a"], "verify": ["b"]}})",
       "actions.a: expected a name"},
      {R"("actions": {"a+b": ["a"]})", "expected letters"},
      {R"("actions": {"a": []})", "actions.a: expected"},
      {R"("actions": {"a": {}})", "command"},
      {R"("actions": {"a": ["{x}"]})", "actions.a.0: expected"},
      {R"("actions": {"a": {"command": ["a"], "group": "g"}})", "actions.a.group: expected"},
      {R"("layouts": {"l": {"actions": {"a": {"command": ["a"], "within": "301s"}}}})",
       "layouts.l.actions.a.within: expected at most"},
      {R"("moments": ["ok", "n1: 17"])", "moments.1: expected part of one log line"},
      {R"("moments": ["a\nb"])", "moments.0: expected part of one log line"},
      {R"("moments": [")" + std::string(201, 'x') + "\"]", "at most 200 bytes, found 201"}};
  for (const auto& [members, message] : rows) {
    const auto description = parse(members);
    ASSERT_FALSE(description.ok()) << members;
    EXPECT_THAT(description.error().message,
                testing::AllOf(testing::StartsWith("s.json:2:"), testing::HasSubstr(message)));
  }
}

}  // namespace
}  // namespace assay::exec
