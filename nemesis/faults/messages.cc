// Single messages between nodes are dropped, delayed, duplicated or reordered.
#include "nemesis/faults/messages.h"

#include <algorithm>
#include <sstream>

#include "checkers/base/formatting.h"
#include "nemesis/fault_site.h"
#include "nemesis/faults/delay.h"
#include "nemesis/faults/link_run.h"
#include "nemesis/faults/partition.h"
#include "nemesis/registry.h"

namespace assay {
namespace {

constexpr std::pair<std::string_view, MessageAction> kMessageActions[] = {
    {"drop", MessageAction::kDrop},
    {"delay", MessageAction::kDelay},
    {"duplicate", MessageAction::kDuplicate},
    {"reorder", MessageAction::kReorder},
    {"mixed", MessageAction::kMixed}};

class MessagesNemesis : public Nemesis {
 public:
  std::string_view kind() const override { return kMessagesFault; }
  FaultTraits traits() const override { return {.effect = FaultEffect::kMessages}; }
  std::string_view summary() const override {
    return "drops, delays, duplicates or reorders single messages between nodes";
  }
  std::string_view needs() const override { return "--backend sim"; }
  std::vector<std::string_view> shapes() const override {
    std::vector<std::string_view> all = partition_nemesis().deck();
    all.emplace_back("all");
    return all;
  }
  std::vector<std::string_view> deck() const override { return {"all", "leader", "one"}; }
  std::vector<SettingInfo> options() const override {
    return {{"action", "mixed", "drop, delay, duplicate, reorder, or mixed for all four"},
            {"type", "all", "message types, such as vote+vote-reply"},
            {"percent", "30", "percentage of these messages affected"},
            {"count", "0", "the most messages that one fault affects; 0: no limit"},
            {"by", "0ms", "delay of a delayed message or of a duplicate"},
            {"jitter", "800ms", "maximum extra random delay"}};
  }
  Result<void> accepts(const std::map<std::string, std::string>& settings) const override {
    const auto rule = read_message_rule(settings);
    return rule ? Result<void>() : rule.error();
  }
  Result<void> fits(const FaultSite& site, const FaultSettings& settings) const override {
    const auto rule = read_message_rule(settings);
    return rule ? check_message_types(site, *rule) : rule.error();
  }
  // A store whose messages have no types gets the fault on all of them.
  void adapt(const FaultSite& site, FaultSettings& settings) const override {
    if (site.message_types && site.message_types->empty()) settings.erase("type");
  }
  bool available(const Powers& powers) const override { return powers.messages; }
  std::unique_ptr<NemesisRun> start(Cluster& cluster,
                                    const NemesisOptions& options) const override {
    const MessageRule rule = *read_message_rule(options.settings);
    return run_link_fault(
        cluster, options, deck(),
        {.kind = std::string(kind()),
         .links_name = "faulty",
         .strike =
             [&cluster, rule](const Op&, const auto& links, auto done) {
               cluster.messages()->add_rule(rule, links, true, std::move(done));
             },
         .restore = [&cluster](auto done) { cluster.messages()->clear_rules(std::move(done)); },
         .default_shape = "all"});
  }
};

}  // namespace

Result<void> check_message_types(const FaultSite& site, const MessageRule& rule) {
  if (!site.message_types) return {};
  const auto& known = *site.message_types;
  for (const std::string& type : rule.types) {
    if (std::ranges::count(known, type) > 0) continue;
    return input_error(fmt::format("messages.type: expected all{}{}, found {:?}",
                                   known.empty() ? "" : ", or some of ", fmt::join(known, ", "),
                                   type));
  }
  return {};
}

Result<MessageRule> read_message_rule(const std::map<std::string, std::string>& settings) {
  SettingsReader reader = messages_nemesis().read_settings(settings);
  MessageRule rule;
  std::vector<std::string> actions;
  for (const auto& [name, action] : kMessageActions) {
    actions.emplace_back(name);
    if (name == reader.text("action")) rule.action = action;
  }
  reader.one_of("action", actions);
  if (reader.text("type").empty())
    reader.expected("type", "all, or message types such as vote+vote-reply");
  std::istringstream types(reader.text("type") == "all" ? "" : reader.text("type"));
  for (std::string type; std::getline(types, type, '+');) rule.types.push_back(type);
  rule.percent = static_cast<int>(reader.number("percent", 1, 100));
  rule.count = reader.number("count", 0, INT64_MAX, "a whole number, or 0 for no limit");
  rule.delay = reader.duration("by", kDelayMax);
  rule.jitter = reader.duration("jitter", kDelayMax);
  return reader.unless_mistaken(rule);
}

Result<MessageRule> read_message_step(const Value& step) {
  std::map<std::string, std::string> settings{
      {"percent", "100"}, {"count", "1"}, {"jitter", "0ms"}};
  for (const auto& [name, value] : step.as_object())
    settings[std::string(name.text())] =
        value.is_string() ? std::string(value.as_text()) : value.to_json();
  return read_message_rule(settings);
}

const Nemesis& messages_nemesis() {
  static const MessagesNemesis nemesis;
  return nemesis;
}

}  // namespace assay
