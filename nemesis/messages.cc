// Single messages between nodes are dropped, delayed, duplicated or reordered.
#include "nemesis/messages.h"

#include <algorithm>
#include <sstream>

#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"
#include "nemesis/delay.h"
#include "nemesis/fault_site.h"
#include "nemesis/node_fault.h"
#include "nemesis/partition.h"
#include "nemesis/registry.h"
#include "nemesis/schedule.h"
#include "nemesis/victims.h"

namespace assay {
namespace {

constexpr std::pair<std::string_view, MessageAction> kMessageActions[] = {
    {"drop", MessageAction::kDrop},
    {"delay", MessageAction::kDelay},
    {"duplicate", MessageAction::kDuplicate},
    {"reorder", MessageAction::kReorder},
    {"mixed", MessageAction::kMixed}};

class MessagesRun : public NemesisRun {
 public:
  MessagesRun(Cluster& cluster, NemesisOptions options, MessageRule rule)
      : cluster_(cluster),
        options_(std::move(options)),
        rng_(options_.rng.stream("groups")),
        rule_(std::move(rule)) {}

  Gen schedule() override { return fault_schedule(kMessagesFault, options_.shapes, options_); }
  FaultPattern pattern() const override { return {options_.shapes, options_.duration}; }

  void invoke(const Op& op, std::function<void(Op)> done) override {
    if (op.f == stop_of(kMessagesFault))
      return cluster_.messages()->clear_rules(
          [op, done](const Result<Effect>& seen) { done(fault_stopped(op, seen, true)); });
    const std::string shape(op.value.text_or("shape", "all"));
    const std::vector<Cut> links =
        shape == "all" ? links_from_to(cluster_, -1, -1) : links_of_fault(op, cluster_, rng_);
    cluster_.messages()->add_rule(
        rule_, links, true,
        [this, op, shape, links, done, led = cluster_.leader() >= 0](const Result<Effect>& seen) {
          done(fault_started(op, cluster_, receivers_of(links), links, aimed(shape, led, seen),
                             "faulty"));
        });
  }

 private:
  Cluster& cluster_;
  const NemesisOptions options_;
  Rng rng_;
  const MessageRule rule_;
};

class MessagesNemesis : public Nemesis {
 public:
  std::string_view kind() const override { return kMessagesFault; }
  FaultTraits traits() const override { return {.effect = FaultEffect::kMessages}; }
  std::string_view summary() const override {
    return "drops, delays, duplicates or reorders single messages between nodes";
  }
  std::string_view needs() const override { return "--backend sim"; }
  std::vector<std::string_view> shapes() const override {
    std::vector<std::string_view> all = partition_nemesis().shapes();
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
    NemesisOptions used = options;
    const auto usual = deck();
    if (used.shapes.empty()) used.shapes = {usual.begin(), usual.end()};
    return std::make_unique<MessagesRun>(cluster, std::move(used),
                                         *read_message_rule(options.settings));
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
  std::map<std::string, std::string> used = settings;
  for (const SettingInfo& option : messages_nemesis().options())
    used.emplace(option.name, option.fallback);
  const auto wrong = [&](const char* name, std::string_view expected) {
    return wrong_option(kMessagesFault, name, expected, used[name]);
  };
  MessageRule rule;
  const auto* action = std::ranges::find(kMessageActions, used["action"],
                                         &std::pair<std::string_view, MessageAction>::first);
  if (action == std::end(kMessageActions))
    return wrong("action", "drop, delay, duplicate, reorder or mixed");
  rule.action = action->second;
  if (used["type"].empty()) return wrong("type", "all, or message types such as vote+vote-reply");
  std::istringstream types(used["type"] == "all" ? "" : used["type"]);
  for (std::string type; std::getline(types, type, '+');) rule.types.push_back(type);
  const auto percent = whole_number(used["percent"], 1, 100);
  if (!percent) return wrong("percent", "a whole number from 1 to 100");
  rule.percent = static_cast<int>(*percent);
  const auto count = whole_number(used["count"], 0, INT64_MAX);
  if (!count) return wrong("count", "a whole number, or 0 for no limit");
  rule.count = *count;
  for (const auto& [name, span] :
       {std::pair("by", &rule.delay), std::pair("jitter", &rule.jitter)}) {
    const auto given = parse_duration(used[name]);
    if (!given || *given < Nanos{} || *given > kDelayMax)
      return wrong(name, "a duration such as 300ms, at most " + format_duration(kDelayMax));
    *span = *given;
  }
  return rule;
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
