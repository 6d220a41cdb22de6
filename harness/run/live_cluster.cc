#include "harness/run/live_cluster.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/unmatched_name.h"
#include "checkers/claims/claims.h"
#include "checkers/history/episode_lines.h"
#include "checkers/history/finding_kinds.h"
#include "checkers/history/stalls.h"
#include "checkers/history/vocabulary.h"
#include "harness/run/readiness.h"
#include "harness/run/set_up.h"
#include "targets/agent/code/function_name.h"

namespace assay {

LiveCluster::LiveCluster(ClusterPlan& plan, std::shared_ptr<ValueSizes> sizes,
                         const RunFolder& folder, Console& console, Events events)
    : plan_(plan),
      sizes_(std::move(sizes)),
      folder_(folder),
      console_(console),
      events_(std::move(events)) {}

Result<void> LiveCluster::open_beside(const std::string& path, const Value& header) {
  FurtherHistory& history = *beside_.emplace_back(std::make_unique<FurtherHistory>(*this));
  recorder_.share_with(history.recorder);
  return history.writer.open(path, header);
}

void LiveCluster::start(const Callback<void>& done) {
  if (plan_.in_process) {
    observe({});
    return done({});
  }
  if (!plan_.starts_nodes) {
    if (auto attached = attach_to_cluster(plan_, folder_); !attached) return done(attached);
    observe(plan_.layout);
    return start_daemons(done);
  }
  console_.detail("starting " + std::to_string(plan_.layout.nodes.size()) + " nodes");
  backend_->make_cluster(hooks(), [this, done](Result<std::unique_ptr<NodeCluster>> nodes) {
    if (!nodes) return done(nodes.error());
    nodes_ = std::move(*nodes);
    logs_ = std::make_unique<NodeLogs>(folder_, plan_.layout.nodes);
    observe(plan_.layout);
    if (!events_.is_abandoned()) start_daemons(done);
  });
}

void LiveCluster::observe(const Layout& layout) {
  observer_ = std::make_unique<Observer>(loop_, recorder_, *plan_.target, layout);
  const auto on_violation = [this] {
    events_.proven({"fill", {}, recorder_.lines() - 1, history_time()});
  };
  if (plan_.fill.keys > 0)
    fill_ = std::make_unique<Fill>(
        Fill::Site{loop_, plan_, recorder_, *observer_, nodes_.get(), sizes_.get(), on_violation});
}

void LiveCluster::start_daemons(Callback<void> done) {
  observer_->forget();
  // Sampling is half of what an idle cluster costs, so a store that elects slowly is asked less
  // often.
  const Nanos in_step = std::clamp(plan_.target->claims().election_timeout_min / 2, kStatusInterval,
                                   kStatusInterval * 2);
  observer_->start(plan_.spec.measure || !plan_.spec.require.empty() ? kStatusInterval : in_step);
  await_readiness({loop_, plan_, folder_, *observer_, nodes_.get(), events_.is_abandoned,
                   std::move(done), [this](const std::string& what) { console_.note(what); }});
}

void LiveCluster::begin_history(Nanos origin) {
  recorder_.restart(origin);
  record_held_lines();
  observer_->forget();
  if (nodes_) logs_ = std::make_unique<NodeLogs>(folder_, plan_.layout.nodes);
}

void LiveCluster::record_held_lines() {
  for (const Op& line : recorder_.release()) recorder_.observe(line.f, line.value, line.time);
}

void LiveCluster::end_history(const std::string& why) {
  monitors_->stop();
  if (!observer_)
    return recorder_.observe(f::phase, Value::object({{f::phase, "end"}, {Symbol("why"), why}}));
  observer_->note_phase("end", why);
  observer_->stop();
}

void LiveCluster::close(Hurry hurry, const std::function<void()>& done) {
  is_closing_ = true;
  if (!nodes_) return done();
  nodes_->close(std::move(hurry), [this, done] {
    note_sources();
    save_coverage();
    if (auto saved = backend_->save_results(); !saved) events_.failed(saved.error());
    done();
  });
}

Result<void> LiveCluster::close_history() {
  recorder_.close();
  if (logs_) logs_->flush();
  Result<void> closed = writer_.close();
  for (const auto& history : beside_) {
    history->recorder.close();
    if (auto also = history->writer.close(); closed) closed = also;
  }
  return closed;
}

void LiveCluster::note_sources() {
  if (!assertions_.empty())
    recorder_.observe(Symbol(kAssertionsLine),
                      Value::object({{Symbol("count"), std::ssize(assertions_)}}));
  for (const std::string& program : programs_)
    recorder_.observe(Symbol(kProgramLine), Value::object({{Symbol("file"), program}}));
  if (!code_files_ || code_files_->empty()) return;
  for (const Claims claims = plan_.target->claims(); const std::string& path : claims.code) {
    const std::string pattern = path.substr(path.rfind('/') + 1);
    if (std::ranges::none_of(*code_files_, [&](const std::string& file) {
          return agent::matches_any(pattern, file);
        }))
      observer_->note_unchecked(
          {FactKind::kSource,
           unmatched_name("claims.code", pattern, "file that a node started with",
                          {code_files_->begin(), code_files_->end()})});
  }
}

void LiveCluster::save_coverage() {
  if (coverage_.empty()) return;
  const auto written = write_code_coverage(folder_.path(), coverage_);
  console_.note(written ? fmt::format("code coverage: {} ({}/{})",
                                      coverage_summary(count_functions(coverage_)), folder_.path(),
                                      kCodeCoveragePage)
                        : "no code coverage: " + written.error().message);
}

void LiveCluster::note_connection(int node, ConnectionChange change) {
  const std::string& name = plan_.layout.nodes[node].name;
  if (change.state != ConnectionState::kSilent && observer_ && !events_.is_abandoned())
    recorder_.observe(f::host, Value::object({{Symbol("stall"), change.silence.count},
                                              {Symbol("silent"), name}}));
  events_.connection(name, change);
}

NodeClusterOptions::Hooks LiveCluster::hooks() {
  return {
      .started =
          [this](int node) {
            crashed_.erase(node);
            observer_->note_start(node);
          },
      .exited =
          [this](int node, int code, int signal, bool expected, std::string_view allowed_by) {
            observer_->note_exit(node, code, signal, expected, allowed_by);
            if (!expected) crashed_.insert(node);
            if (!expected)
              events_.proven({"node-exits", {}, recorder_.lines() - 1, history_time()});
          },
      .exited_as_planned = [this](int node, int code) { observer_->note_planned_exit(node, code); },
      .logged =
          [this](int node, std::string_view line) {
            logs_->write(node, history_time(), line);
            observer_->note_log(node, line);
          },
      .has_panicked = [this](int node) { return observer_->take_panic(node); },
      .awaited = [this](const std::string& what) { console_.note(what); },
      .diagnosed =
          [this](int node, const std::string& text) {
            NodeLogs::keep_diagnosis(folder_, plan_.layout.nodes[node], text);
          },
      .command_failed =
          [this](int node, const std::string& output) {
            NodeLogs::keep_failed_command(folder_, plan_.layout.nodes[node], history_time(),
                                          output);
          },
      .leader =
          [this, elects = plan_.target->claims().failover](int group) {
            return elects ? observer_->leader(group) : observer_->topology()[group].first;
          },
      .candidate = [this](int group) { return observer_->candidate(group); },
      .term = [this](int group) { return observer_->term(group); },
      .votes =
          [this](int node) { return observer_->view().votes(observer_->topology().nodes()[node]); },
      .reports_voters = [this](int node) { return observer_->status(node)["voters"].is_array(); },
      .listed = [this](int node,
                       const std::set<int>& voters) { observer_->note_voters(node, voters); },
      .unlisted =
          [this](int node, const Error& why) {
            console_.note(fmt::format(
                "cannot list the members on {}, so all count as voters until that works: {}",
                plan_.layout.nodes[node].name, why.message));
          },
      .clocked = [this](int node, Nanos offset) { observer_->note_clock(node, offset); },
      .stalled =
          [this](int node, const ThreadStall& stall) {
            logs_->write(node, history_time(), stall_line(stall));
            observer_->note_stall(node, stall);
          },
      .assertion_failed =
          [this](int node, const FailedAssertion& failed) {
            logs_->write(node, history_time(), failed.headline + " " + failed.details);
            observer_->note_failed_assertion(node, failed.headline);
          },
      .assertion_seen = [this](const std::string& message) { assertions_.insert(message); },
      .acted = events_.acted,
      .source_unread =
          [this](int node, const std::string& why) {
            observer_->note_unchecked(
                {FactKind::kSource, plan_.layout.nodes[node].name + ": " + why});
          },
      .ran_code =
          [this](const Result<std::set<std::string>>& files) {
            if (!files) code_files_.reset();
            if (files && code_files_) code_files_->insert(files->begin(), files->end());
          },
      .ran_program = [this](const std::string& name,
                            const std::string& hash) { programs_.insert(name + " " + hash); },
      .covered =
          [this](int node, const Result<CodeCoverage>& more) {
            if (more) return add_coverage(coverage_, *more);
            console_.note(fmt::format("no code coverage of {}: {}", plan_.layout.nodes[node].name,
                                      more.error().message));
          },
      .lost = events_.failed,
      .connection = [this](int node, ConnectionChange change) { note_connection(node, change); },
      .closed = [this](int node) { closed_nodes_.insert(node); },
  };
}

}  // namespace assay
