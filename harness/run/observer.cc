#include "harness/run/observer.h"

#include <algorithm>
#include <csignal>

#include "checkers/cluster/compared_replicas.h"
#include "checkers/claims/goals.h"
#include "checkers/history/episode_lines.h"
#include "checkers/history/finding_kinds.h"
#include "checkers/history/stalls.h"
#include "checkers/history/vocabulary.h"
#include "harness/run/replica_comparison.h"
#include "nemesis/schedule/episode.h"

namespace assay {

// A store that prints a finding per request must not drown the history.
static constexpr int kFindingsMax = 1000;
static constexpr Nanos kListedVotersAgeMax = milliseconds(500);

struct Observer::Watched {
  NodeInfo info;
  bool asked = false;
  Value status;
  Value listed_voters = {};
  Nanos listed_at = {};
  Nanos stalled_until = {};
  std::string last_line;  // of its log, apart from indented ones such as a stack's
  Nanos logged_at = {};
  bool has_panicked = false;
};

namespace {

constexpr size_t kLineBytesMax = 500;

Value object(std::initializer_list<std::pair<const char*, Value>> members) {
  Value::Object object;
  for (const auto& [name, value] : members) object.emplace_back(Symbol(name), value);
  return Value::object(std::move(object));
}

// The node's own words with its name in front.
Value with_node(const std::string& node, const Value& status) {
  Value::Object members{{Symbol("node"), Value(node)}};
  if (status.is_object()) {
    for (const auto& member : status.as_object()) {
      if (member.first != members.front().first) members.push_back(member);
    }
  }
  return Value::object(std::move(members));
}

}  // namespace

Observer::Observer(Loop& loop, Recorder& recorder, Target& target, const Layout& layout)
    : loop_(loop),
      recorder_(recorder),
      target_(target),
      topology_(layout.topology()) {
  for (const NodeInfo& node : layout.nodes) nodes_.push_back({node, false, Value()});
  comparison_ = std::make_shared<ReplicaComparison>(loop, target, layout, [this](const NodeInfo& node, const Value& hashes) {
    if (running_) recorder_.observe(f::chain, with_node(node.name, hashes));
  });
}

Observer::~Observer() { *alive_ = false; }

void Observer::start(Nanos interval) {
  interval_ = interval;
  if (running_) return;
  running_ = true;
  sample();
}

void Observer::stop() { running_ = false; }

void Observer::forget() {
  view_ = ClusterView(topology_);
  findings_.clear();
  unchecked_.clear();
}

void Observer::sample_now() {
  for (Watched& node : nodes_) ask(node);
}

void Observer::ask(Watched& node) {
  if (loop_.now() < node.stalled_until || std::exchange(node.asked, true)) return;
  target_.status(loop_, node.info,
                 [this, alive = alive_, index = node.info.index](Result<Value> status) {
                   if (*alive) sampled(index, std::move(status));
                 });
}

void Observer::note_voters(int node, const std::set<int>& voters) {
  Value::Array names;
  for (const int voter : voters) names.emplace_back(nodes_[voter].info.name);
  nodes_[node].listed_voters = Value::array(std::move(names));
  nodes_[node].listed_at = loop_.now();
  if (running_) ask(nodes_[node]);
}

void Observer::sample() {
  if (!running_) return;
  sample_now();
  loop_.at(loop_.now() + interval_, [this, alive = alive_] {
    if (*alive) sample();
  });
}

void Observer::sampled(int index, Result<Value> status) {
  Watched& node = nodes_[index];
  node.asked = false;
  if (!running_) return;
  node.status = status ? *status : Value();
  Value line = status ? *status : object({{"role", "down"}, {"why", status.error().message}});
  if (const Value voters = std::exchange(node.listed_voters, {});
      voters.is_array() && node.status.is_object() && line["voters"].is_null() &&
      loop_.now() - node.listed_at <= kListedVotersAgeMax) {
    Value::Object members = line.as_object();
    members.emplace_back(Symbol("voters"), voters);
    line = Value::object(std::move(members));
  }
  const Observation sample{
      {.time = loop_.now(), .f = f::status, .value = with_node(node.info.name, line)}};
  recorder_.observe(f::status, sample.op.value);
  view_.add(*status_sample(sample));
  // A watcher may add further ones: those start with the next sample.
  auto watchers = std::move(watchers_);
  watchers_.clear();
  for (auto& fn : watchers) {
    if (!fn()) watchers_.push_back(std::move(fn));
  }
}

void Observer::watch(std::function<bool()> fn) { watchers_.push_back(std::move(fn)); }

int Observer::leader(int group) const { return topology_.index_of(view_.leader_at(kNever, group)); }

bool Observer::has_leaders() const {
  for (int group = 0; group < topology_.group_count(); ++group)
    if (topology_[group].leads && leader(group) < 0) return false;
  return true;
}

int64_t Observer::term(int group) const {
  const int leader = this->leader(group);
  return leader < 0 ? -1 : nodes_[leader].status.int_or("term", -1);
}

int Observer::candidate(int group) const {
  int candidate = -1;
  int64_t highest = term(group);
  for (const int index : topology_[group].nodes()) {
    const Watched& node = nodes_[index];
    if (node.status["role"] != Value("candidate") || node.status.int_or("term", -1) <= highest)
      continue;
    candidate = node.info.index;
    highest = node.status.int_or("term", -1);
  }
  return candidate;
}

const Value& Observer::status(int node) const { return nodes_[node].status; }

bool Observer::converged() const {
  return has_leaders() && std::all_of(nodes_.begin(), nodes_.end(), [&](const Watched& node) {
           const int leader = this->leader(topology_.group_of(node.info.index));
           if (leader < 0 || !view_.replicates(Symbol(node.info.name))) return true;
           const Value& head = nodes_[leader].status;
           return node.status.is_object() && node.status["term"] == head["term"] &&
                  node.status["leader"] == Value(nodes_[leader].info.name) &&
                  node.status["applied"] == head["applied"] && node.status["at"] == head["at"];
         });
}

void Observer::note_start(int node) {
  recorder_.observe(f::start, object({{"node", nodes_[node].info.name}}));
}

void Observer::record_exit(int node, const Value& how) {
  nodes_[node].status = Value();
  nodes_[node].stalled_until = {};
  nodes_[node].last_line.clear();
  view_.add({.node = Symbol(nodes_[node].info.name), .role = "down", .time = loop_.now()});
  recorder_.observe(f::exit, with_node(nodes_[node].info.name, how));
}

void Observer::note_exit(int node, int code, int signal, bool expected, std::string_view allowed_by) {
  Value::Object line = object({{"code", code}, {"signal", signal}, {"expected", expected}}).as_object();
  if (!allowed_by.empty()) line.emplace_back(Symbol("allowed_by"), allowed_by);
  // A program that ends itself says why just before. A signal from the kernel comes unannounced.
  constexpr Nanos kLastWords = seconds(1);
  if (const Watched& watched = nodes_[node]; !expected && (signal == 0 || signal == SIGABRT) &&
                                             !watched.last_line.empty() && loop_.now() - watched.logged_at <= kLastWords)
    line.emplace_back(Symbol("last_line"), watched.last_line);
  record_exit(node, Value::object(std::move(line)));
}

void Observer::note_planned_exit(int node, int code) {
  record_exit(node, object({{"code", code}, {"signal", 0}, {"expected", true}, {"planned", true}}));
}

void Observer::note_clock(int node, Nanos offset) {
  recorder_.observe(f::clock,
                    object({{"node", nodes_[node].info.name}, {"offset", Value(offset.count)}}));
}

void Observer::note_log(int node, std::string_view line) {
  // The user names the node's folder, so a "corrupt" or "panic" in it is not the store's word.
  std::string words(line);
  const std::string& folder = nodes_[node].info.folder;
  for (size_t at; !folder.empty() && (at = words.find(folder)) != std::string::npos;)
    words.erase(at, folder.size());
  if (line.find_first_not_of(" \t") == 0) {
    nodes_[node].last_line = line.substr(0, kLineBytesMax);
    nodes_[node].logged_at = loop_.now();
  }
  record_finding(node, line, target_.log_finding(words));
}

void Observer::note_failed_assertion(int node, std::string_view line) { record_finding(node, line, "assertion"); }

bool Observer::take_panic(int node) { return std::exchange(nodes_[node].has_panicked, false); }

void Observer::note_stall(int node, const ThreadStall& stall) {
  nodes_[node].stalled_until = std::max(nodes_[node].stalled_until, loop_.now() + stall.span);
  recorder_.observe(Symbol(kStallLine), stall_to_value(Symbol(nodes_[node].info.name), stall));
}

void Observer::end_stalls() {
  for (Watched& node : nodes_) node.stalled_until = {};
}

void Observer::record_finding(int node, std::string_view line, std::string_view finding) {
  if (finding.empty()) return;
  nodes_[node].has_panicked |= std::ranges::count(kGraveFindings, finding) > 0;
  int& count = findings_[std::string(finding)];
  if (count == kFindingsMax) {
    if (finding != kNoteFinding)
      note_unchecked({FactKind::kSource, "the logs have more lines of the kind " + std::string(finding) + " than a history keeps"});
    return;
  }
  ++count;
  recorder_.observe(f::log, object({{"node", nodes_[node].info.name},
                                    {"line", Value(line.substr(0, kLineBytesMax))},
                                    {"finding", Value(finding)},
                                    {"pattern", Value(target_.log_pattern(line))}}));
}

void Observer::note_episode_begin(std::string_view name, const Value& script) {
  recorder_.observe(Symbol(kEpisodeBegin), object({{"name", Value(name)}, {"script", script}}));
}

void Observer::note_episode(std::string_view name, const EpisodeResult& result) {
  Value::Object line{{Symbol("name"), Value(name)}, {Symbol("reached"), Value(result.reached)}};
  if (!result.goals.empty()) line.emplace_back(Symbol(kGoals), Value::array({result.goals.begin(), result.goals.end()}));
  if (result.too_late) line.emplace_back(Symbol(kTooLate), true);
  if (!result.missed.empty()) line.emplace_back(Symbol("missed"), result.missed);
  if (result.failover) line.emplace_back(Symbol("failover"), Value(result.failover->count));
  if (result.recovered) line.emplace_back(Symbol("recovery"), Value(result.recovery.count));
  if (!result.new_moments.empty())
    line.emplace_back(Symbol("moments"), Value::array({result.new_moments.begin(), result.new_moments.end()}));
  recorder_.observe(Symbol("episode"), Value::object(std::move(line)));
}

void Observer::note_rate_limit(int64_t asked, int64_t served, int64_t limit) {
  recorder_.observe(Symbol(kRateLimitLine), object({{"asked", asked}, {"served", served}, {"limit", limit}}));
}

// A hash in the status is compared all the time.
ComparisonControl Observer::comparison() {
  const auto replicas = [this] {
    std::vector<int> indexes;
    for (const Watched& node : nodes_)
      if (node.status.is_object() && node.status["chain"].is_null() && view_.replicates(Symbol(node.info.name)))
        indexes.push_back(node.info.index);
    return indexes;
  };
  return {[this, replicas] { return comparison_->is_possible() && replicas().size() > 1; },
          [this, replicas] { comparison_->begin(replicas()); }, [this] { return comparison_->is_under_way(); }};
}

void Observer::note_proof(const ProvenAnomaly& proof) {
  recorder_.observe(f::proof, object({{"checker", Value(proof.checker)},
                                      {"key", Value(proof.key.text())},
                                      {"index", Value(proof.index)},
                                      {"at", Value(proof.time.count)}}));
}

void Observer::note_phase(std::string_view phase, std::string_view why) {
  if (why.empty()) return recorder_.observe(f::phase, object({{"phase", Value(phase)}}));
  recorder_.observe(f::phase, object({{"phase", Value(phase)}, {"why", Value(why)}}));
}

void Observer::note_unchecked(const Unchecked& facts) {
  if (unchecked_.insert(facts.text).second) recorder_.observe(Symbol(kUncheckedLine), unchecked_to_value(facts));
}

struct Observer::ChainRounds {
  int64_t count = 0;
  std::function<void()> done;
  Nanos limit;
  int left = 6;
  size_t open = 0;
  std::map<int, std::vector<ChainLine>> lines;  // by group
  std::map<int, std::string> errors;            // of the nodes that have given no hash
};

void Observer::record_chains(int64_t count, std::function<void()> done) {
  if (nodes_.empty()) return loop_.post(std::move(done));
  ask_for_chains(std::make_shared<ChainRounds>(ChainRounds{count, std::move(done), loop_.now() + seconds(3)}));
}

void Observer::ask_for_chains(const std::shared_ptr<ChainRounds>& rounds) {
  rounds->open = nodes_.size();
  for (const Watched& node : nodes_) {
    target_.chain(loop_, node.info, rounds->count, [this, alive = alive_, rounds, &node](Result<Value> hashes) {
      if (!*alive) return;
      const Symbol name(node.info.name);
      if (hashes && hashes->is_object()) recorder_.observe(f::chain, with_node(node.info.name, *hashes));
      // A hash in the status is compared anyway, and a node that is down is another checker's matter.
      if (node.status.is_object() && node.status["chain"].is_null() && view_.replicates(name)) {
        std::vector<ChainLine>& lines = rounds->lines[topology_.group_of(name)];
        if (hashes && (*hashes)["hashes"].is_array())
          lines.push_back({name, hashes->int_or("from", 0), std::vector<Symbol>((*hashes)["hashes"].as_array().size())});
        rounds->errors.erase(node.info.index);
        if (!hashes && std::ranges::count(lines, name, &ChainLine::node) == 0)
          rounds->errors[node.info.index] = hashes.error().message;
      }
      if (--rounds->open == 0) end_chain_round(rounds);
    });
  }
}

void Observer::end_chain_round(const std::shared_ptr<ChainRounds>& rounds) {
  const auto is_compared = [](const auto& group) { return uncompared_replicas(group.second).empty(); };
  if (rounds->count == 0 || !running_ || (rounds->errors.empty() && std::ranges::all_of(rounds->lines, is_compared)))
    return rounds->done();
  if (--rounds->left > 0 && loop_.now() < rounds->limit)
    return loop_.at(loop_.now() + milliseconds(100), [this, alive = alive_, rounds] {
      if (*alive) ask_for_chains(rounds);
    });
  for (const auto& [node, error] : rounds->errors)
    note_unchecked({FactKind::kHash, nodes_[node].info.name + " gave no hash: " + error.substr(0, 200)});
  rounds->done();
}

}  // namespace assay
