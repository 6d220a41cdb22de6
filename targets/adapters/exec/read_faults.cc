// Reads a description's custom faults, actions, moments and membership commands.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/action_names.h"
#include "checkers/history/history.h"
#include "targets/adapters/exec/daemon_faults.h"
#include "targets/adapters/exec/description_reader.h"
#include "targets/adapters/operator_action.h"
#include "targets/api/log_pattern.h"

namespace assay::exec {
namespace {

constexpr size_t kMomentBytesMax = 200;

// Another group may lack the files and daemons that its commands name.
bool strikes_this_group(const DescriptionReader& in, const OwnFault& own) {
  return in.groups.empty() ||
         own.reach.covers(*std::ranges::find(in.groups, in.group_kind, &NodeGroup::kind));
}

void read_fault_victims(DescriptionReader& in, const Value& fault, DescribedFault& own) {
  if (fault["victims"].is_array()) own.victims.clear();
  for (const Value& selector : json_items(fault["victims"]))
    own.victims.emplace_back(selector.as_text());
  if (fault["group"].is_null()) return;
  own.reach = {GroupType::kStateless, std::string(fault["group"].as_text())};
  if (own.reach.kind.empty() ||
      std::ranges::none_of(in.groups, [&](const auto& group) { return own.reach.covers(group); }))
    in.wrong({own.is_action() ? "actions" : "faults", own.kind, "group"},
             fmt::format(R"(expected a field of "groups" that is not external, found {:.60})",
                         fault["group"].to_json()));
}

void read_fault_commands(DescriptionReader& in, const Value& json, DescribedFault& own) {
  const Value& fault = json["faults"][own.kind];
  own.begin = in.command(json, {"faults", own.kind, "begin"});
  own.end = in.command(json, {"faults", own.kind, "end"});
  own.verify = in.command(json, {"faults", own.kind, "verify"});
  if (fault["daemon"].is_null() && fault["signal"].is_null()) return;
  if (!own.begin.empty() || !own.end.empty() || !own.verify.empty())
    in.wrong({"faults", own.kind}, R"(expected commands, or "daemon" and "signal", found both)");
  own.daemon = fault.text_or("daemon", "");
  if ((own.daemon == kStartDaemon) != json["daemons"][own.daemon].is_null())
    in.wrong({"faults", own.kind, "daemon"},
             fmt::format(R"(expected either "start" or a field of "daemons"{}, found {:.60})",
                         in.groups.empty() ? "" : " of the group " + in.group_kind,
                         fault["daemon"].to_json()));
  const auto made = daemon_fault_commands(
      own.daemon, fault["signal"] == Value("STOP") ? DaemonSignal::kStop : DaemonSignal::kKill);
  std::tie(own.begin, own.end, own.verify) = std::tie(made.begin, made.end, made.verify);
}

}  // namespace

void read_faults(DescriptionReader& in, const Value& json, Description& d) {
  for (const auto& [name, fault] : json_members(json["faults"])) {
    const std::string kind(name.text());
    in.word(kind, {"faults", kind}, true);
    if (is_reserved_fault_name(kind))
      in.wrong({"faults", kind}, "expected a name that no built-in fault uses", true);
    DescribedFault& own = d.faults.emplace_back();
    own.kind = kind;
    own.summary = fault.text_or("summary", "a custom fault");
    own.traits = traits_from_value(fault);
    // Only a stated "never" counts, and not against the exit that the fault is there to cause.
    own.may_exit = fault["may_stop"].is_null() || own.traits.may_stop != MayStop::kNever ||
                   own.traits.effect == FaultEffect::kCrash ||
                   own.traits.effect == FaultEffect::kPowerLoss;
    own.lasts = !fault["end"].is_null() || !fault["daemon"].is_null();
    read_fault_victims(in, fault, own);
    if (strikes_this_group(in, own)) read_fault_commands(in, json, own);
    own.within = in.command_time_limit(json, {"faults", kind, "within"}, own.within);
  }
}

static void read_restore(DescriptionReader& in, const Value& json, DescribedFault& own) {
  const Value& restore = json["actions"][own.kind]["restore"];
  if (restore.is_null()) return;
  const auto declared = [&](const char* name) {
    return restore[name].is_bool() ? std::optional(restore[name].as_bool()) : std::nullopt;
  };
  own.backup = {declared("point_in_time"), declared("fresh")};
  if (!strikes_this_group(in, own)) return;
  const JsonPath place{"actions", own.kind, "restore"};
  own.before_start = in.command(
      json, restore.is_array() ? place : JsonPath{"actions", own.kind, "restore", "command"});
  own.after_start = in.command(json, {"actions", own.kind, "restore", "after_start"});
  if (own.before_start.empty() && own.after_start.empty())
    in.wrong(place, R"(expected "command" or "after_start", found neither)");
  // Otherwise a later backup would be restored in its place.
  if (std::ranges::none_of(
          own.begin, [](const std::string& word) { return word.find("{backup}") != word.npos; }))
    in.wrong({"actions", own.kind, "command"}, R"(expected {backup} beside "restore", found none)");
}

DescribedFault read_action(DescriptionReader& in, const Value& json, const std::string& kind) {
  const Value& given = json["actions"][kind];
  const JsonPath place{"actions", kind};
  in.word(kind, place, true);
  if (is_reserved_action_name(kind) || !json["faults"][kind].is_null())
    in.wrong(
        place,
        fmt::format(
            R"(expected a name other than "all", "none" and those of built-in and custom faults, found {:?})",
            kind),
        true);
  DescribedFault own{operator_action(kind, std::string(given.text_or("summary", "an action")))};
  own.may_exit = false;
  read_fault_victims(in, given, own);
  own.traits.action = action_traits_from_value(given);
  in.has_backup = !given["restore"].is_null();
  for (const std::string& victims : own.victims)
    if (own.traits.rebuilds() &&
        (victims == "all" || victims == "majority" || victims == "followers"))
      in.wrong(
          {"actions", kind, "victims"},
          fmt::format(R"(expected at most a minority beside "rebuilds", found {:?})", victims));
  if (strikes_this_group(in, own)) {
    own.begin = in.command(json, given.is_array() ? place : JsonPath{"actions", kind, "command"});
    own.verify = in.command(json, {"actions", kind, "verify"});
  }
  read_restore(in, json, own);
  in.has_backup = false;
  own.within = in.command_time_limit(json, {"actions", kind, "within"}, own.within);
  return own;
}

void read_moments(DescriptionReader& in, const Value& json, Description& d) {
  for (const Value& moment : json_items(json["moments"])) {
    const JsonPath place{"moments", std::to_string(d.moments.size())};
    const std::string& text = d.moments.emplace_back(moment.as_text());
    if (text.size() > kMomentBytesMax)
      in.wrong(place,
               fmt::format("expected at most {} bytes, found {}", kMomentBytesMax, text.size()));
    if (std::ranges::none_of(masked_line(text),
                             [](unsigned char c) { return std::isalpha(c) != 0; }) ||
        text.find_first_of("\r\n") != std::string::npos)
      in.wrong(place,
               "expected part of one log line, with an ASCII word that has no digits, found " +
                   moment.to_json());
  }
}

MembershipCommands read_membership(DescriptionReader& in, const Value& json) {
  for (const auto& [name, fault] : json_members(json["faults"]))
    if (traits_of(HistoryHeader{}, name.text()).effect == FaultEffect::kMembership)
      in.wrong({"faults", std::string(name.text())}, "expected a name that no built-in fault uses",
               true);
  MembershipCommands made{.list = in.command(json, {"membership", "list"}),
                          .remove = in.command(json, {"membership", "remove"}),
                          .add = in.command(json, {"membership", "add"}),
                          .start = in.command(json, {"membership", "start"}),
                          .leave = in.command(json, {"membership", "leave"})};
  if (json["membership"]["remove"].is_null() && made.leave.empty())
    in.wrong({"membership"}, R"(expected "remove" or "leave", found neither)");
  if (!made.remove.empty() && std::ranges::none_of(made.remove, [](const auto& word) {
        return word.find("{member:") != word.npos;
      }))
    in.wrong({"membership", "remove"},
             "expected {member:FORMAT} to name the node to remove, found none");
  if (json["membership"]["order"] == Value("start-first")) made.order = JoinOrder::kStartFirst;
  made.out_max = static_cast<int>(json["membership"].normalized().int_or("out_max", made.out_max));
  made.within = in.command_time_limit(json, {"membership", "within"}, made.within);
  return made;
}

}  // namespace assay::exec
