#include "results/index/scan.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <boost/crc.hpp>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <thread>
#include <tuple>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/cluster/count_names.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/fact_table.h"
#include "results/assessment/findings.h"
#include "results/files/files.h"
#include "results/files/schema.h"
#include "results/index/suites.h"
#include "results/stored/store.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

constexpr std::array<std::string_view, 9> kStateNames = {"valid",       "invalid",    "blocked",
                                                         "unknown",     "vacuous",    "failed",
                                                         "interrupted", "unfinished", "damaged"};

EntryState state_named(std::string_view name) {
  const auto found = std::find(kStateNames.begin(), kStateNames.end(), name);
  return found == kStateNames.end() ? EntryState::kUnknown
                                    : static_cast<EntryState>(found - kStateNames.begin());
}

bool has(const std::string& folder, const char* name) {
  std::error_code ignored;
  return fs::exists(folder + "/" + name, ignored);
}

// spec.json alone is not enough: users give that name to their own files.
bool is_run_folder(const fs::path& path) {
  return has(path, "verdict.json") ||
         (has(path, "spec.json") && (has(path, "nodes") || has(path, "assay.log"))) ||
         (path.parent_path().filename() == "runs" &&
          !time_in_name(path.filename().string()).empty());
}

// The hash of a single program, or one checksum of several in any order.
std::string version_of(std::vector<std::string_view> hashes) {
  if (hashes.size() == 1) return std::string(hashes.front());
  std::sort(hashes.begin(), hashes.end());
  boost::crc_32_type checksum;
  for (const std::string_view hash : hashes) checksum.process_bytes(hash.data(), hash.size());
  return fmt::format("{:08x}", checksum.checksum());
}

void take_identity(const Value& document, const Value& binaries, IndexEntry& entry) {
  // A description's directory differs between checkouts.
  entry.store = fs::path(document.text_or("target", "")).filename();
  if (document["seed"].is_int()) entry.seed = document["seed"].as_int();
  entry.simulated = document.text_or("backend", "") == "sim";
  std::vector<std::string_view> hashes;
  if (binaries.is_array()) {
    for (const Value& binary : binaries.as_array()) {
      const std::string_view hash = binary.text_or("hash", "");
      hashes.push_back(hash.starts_with("sha256:") ? hash.substr(7, 8) : hash);
    }
  }
  entry.version = hashes.empty() ? "not recorded" : version_of(std::move(hashes));
}

std::optional<int64_t> count_in(const Verdict& verdict, std::string_view checker,
                                std::string_view name) {
  constexpr int64_t kCountMax = int64_t{1} << 40;  // converts to nanoseconds without overflow
  if (const Verdict* part = verdict.find(checker))
    for (const auto& [known, count] : part->counts)
      if (known == name && count >= 0 && count < kCountMax) return count;
  return std::nullopt;
}

void take_run_verdict(const Verdict& verdict, IndexEntry& entry) {
  entry.state = state_named(to_string(verdict.word()));
  entry.reason = verdict.reason;
  entry.has_gaps = !unchecked_in(verdict).empty();
  const std::vector<RunFinding> findings = findings_of(verdict);
  if (!entry.negative_control) entry.fingerprints = fingerprints(findings);
  for (const RunFinding& one : findings) entry.witnesses.emplace(one.fingerprint, one.witness);
  const auto median = [&](Symbol op) {
    return count_in(verdict, "stats", count_name::median_us(op.text()));
  };
  entry.read_us = median(f::read);
  for (const Symbol op : {f::write, f::cas, f::txn})
    if (!entry.write_us) entry.write_us = median(op);
  if (const auto ms = count_in(verdict, "availability", count_name::kLongestGapMs))
    entry.recovery_us = *ms * 1000;
}

bool expects_violation(const Value& expect) {
  if (expect.is_string()) {  // VERDICT[:CHECKER]
    const EntryState state = state_named(expect.as_text().substr(0, expect.as_text().find(':')));
    return state == EntryState::kInvalid || state == EntryState::kBlocked;
  }
  return expect.is_object() &&
         std::any_of(expect.as_object().begin(), expect.as_object().end(),
                     [](const auto& member) { return expects_violation(member.second); });
}

Result<void> read_run(IndexEntry& entry) {
  if (has(entry.folder, "report.html")) entry.page = "report.html";
  const auto run = RunFolder::open(entry.folder, "");
  if (!run) return run.error();
  const auto spec = run->read_spec();
  if (!spec) return spec.error();
  const Value& recorded = (*spec)["run"];
  take_identity(*spec, recorded["binaries"], entry);
  if (recorded["started"].is_string()) entry.started = recorded["started"].as_text();
  entry.test =
      fmt::format("{}, {}", spec->text_or("workload", ""), recorded.text_or("faults", "none"));
  entry.negative_control |= expects_violation((*spec)["expect"]);
  if (entry.page.empty() && !has(entry.folder, "verdict.json")) {
    entry.state = EntryState::kUnfinished;
    entry.reason = "no verdict: the run is in progress or was killed";
    return {};
  }
  const auto verdict = run->read_verdict();
  if (!verdict) return verdict.error();
  std::error_code missing;
  if (fs::file_size(run->history_path(), missing) == 0 || missing) {
    entry.pruned = verdict->word() == Word::kValid && run->pruned_hash();
    if (!entry.pruned)
      return input_error(fmt::format("the history is missing or empty; the verdict was {}",
                                     to_string(verdict->word())));
  }
  take_run_verdict(*verdict, entry);
  return {};
}

Result<void> read_suite(IndexEntry& entry, SuiteLinks& links) {
  if (has(entry.folder, "certificate.html")) entry.page = "certificate.html";
  const bool finished = !entry.page.empty() || has(entry.folder, "certificate.json");
  const char* form = finished ? "certificate" : "certify";
  const std::string path = fmt::format("{}/{}.json", entry.folder, form);
  const auto text = read_file(path);
  const auto document = text ? parse_json(*text, path) : text.error();
  if (!document) return document.error();
  if (auto valid = validate_form(*document, form, *text, path); !valid) return valid;
  take_identity(*document, (*document)["binaries"], entry);
  if (entry.started.empty()) entry.started = time_in_name(document->text_or("started", ""));
  entry.is_labelled = (*document)["label"].is_string();
  if (entry.is_labelled) entry.version = document->text_or("label", "");
  if (const Value& rest = (*document)["apart_from_known"]; rest.is_string())
    entry.apart_from_known = state_named(rest.as_text());
  if (const Value& nights = (*document)["nights"]; nights.is_object())
    for (const auto& [space, so_far] : nights.as_object())
      entry.covered.emplace(space.text(), so_far.int_or("covered", 0));
  entry.test = document->text_or("profile", "");
  const std::string_view shard = document->text_or("shard", "");
  entry.is_shard = !shard.empty();
  const Value& rows = (*document)["clauses"];  // earlier releases have only these
  entry.has_gaps = (*document)["reservations"].is_array() ||
                   (rows.is_array() && std::ranges::any_of(rows.as_array(), [](const Value& row) {
                      return row.bool_or("accepted", false);
                    }));
  if (entry.is_shard) entry.test += fmt::format(", part {}", shard);
  links = read_suite_links(*document, entry);
  entry.state = finished ? state_named(document->text_or("word", "")) : EntryState::kUnfinished;
  entry.reason =
      document->text_or("sentence", "no certificate: the suite is in progress or was stopped");
  return {};
}

class ResultScanner {
 public:
  explicit ResultScanner(fs::path root) : root_(std::move(root)) {}

  ResultIndex scan() {
    // The root may be a suite's runs folder, or one of its runs.
    find_controls(root_.parent_path());
    find_controls(root_.parent_path().parent_path());
    visit(root_);
    for (IndexEntry& run : index_.runs) run.negative_control = controls_.contains(run.folder);
    read_entries();
    consult_run_lists();
    link_suites(links_, index_);
    index_.runs.insert(index_.runs.end(), unreadable_.begin(), unreadable_.end());
    for (auto* entries : {&index_.runs, &index_.certificates}) {
      for (IndexEntry& entry : *entries) {
        entry.folder = fs::path(entry.folder).lexically_relative(root_);
        for (std::string& shard : entry.shards) shard = fs::path(shard).lexically_relative(root_);
      }
      std::sort(entries->begin(), entries->end(), [](const IndexEntry& a, const IndexEntry& b) {
        return std::tie(a.started, a.folder) < std::tie(b.started, b.folder);
      });
    }
    return std::move(index_);
  }

 private:
  void visit(const fs::path& folder) {
    const IndexEntry entry{.folder = folder, .started = time_in_name(folder.filename().string())};
    if (is_run_folder(folder)) return index_.runs.push_back(entry);
    // A calibration has certify.json too, but never gets a certificate.
    if (has(folder, "certificate.json") || (has(folder, "certify.json") && !has(folder, "bugs")))
      index_.certificates.push_back(entry);
    find_controls(folder);
    std::error_code error, ignored;
    for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error))
      if (!it->is_symlink(ignored) && it->is_directory(ignored)) visit(it->path());
    if (error) unreadable_.push_back({.folder = folder, .reason = error.message()});
  }

  // Only a suite's records tell its negative controls from the runs of the store.
  void find_controls(const fs::path& suite) {
    std::ifstream records(suite / "cells.jsonl");
    for (std::string line; std::getline(records, line);) {
      if (line.find(R"("canary_of":"")") != std::string::npos) continue;  // saves most parsing
      const auto record = parse_json(line, "");
      if (record && !record->text_or("canary_of", "").empty())
        controls_.insert((suite / record->text_or("run_folder", "")).lexically_normal());
    }
  }

  void read_entries() {
    const size_t suites = index_.certificates.size();
    links_.resize(suites);
    std::atomic<size_t> next = 0;
    const auto work = [&] {
      for (size_t i = next++; i < suites + index_.runs.size(); i = next++) {
        IndexEntry& entry = i < suites ? index_.certificates[i] : index_.runs[i - suites];
        const auto read = i < suites ? read_suite(entry, links_[i]) : read_run(entry);
        if (read) continue;
        entry.state = EntryState::kDamaged;
        entry.reason = read.error().message;
        if (const size_t at = entry.reason.find(entry.folder); at != std::string::npos)
          entry.reason.replace(at, entry.folder.size(), ".");
      }
    };
    std::vector<std::jthread> threads(std::max(1U, std::thread::hardware_concurrency()));
    for (std::jthread& thread : threads) thread = std::jthread(work);
  }

  // A failed or interrupted run stores the verdict unknown; the list beside it says which it was.
  // That list also says which failures of a single run were known.
  void consult_run_lists() {
    std::map<fs::path, std::map<std::string, IndexEntry*>> by_parent;
    for (IndexEntry& run : index_.runs) {
      if (run.state != EntryState::kUnknown && run.fingerprints.empty()) continue;
      const fs::path path = run.folder;
      by_parent[path.parent_path()][path.filename()] = &run;
    }
    for (const auto& [parent, runs] : by_parent) {
      const auto list = read_index(parent);
      if (!list) continue;
      for (const IndexLine& line : list->lines) {
        if (!runs.contains(line.folder)) continue;
        IndexEntry& run = *runs.at(line.folder);
        const EntryState state = state_named(line.verdict);
        if (run.state == EntryState::kUnknown &&
            (state == EntryState::kFailed || state == EntryState::kInterrupted))
          run.state = state;
        FailureStatuses statuses;
        for (const auto& [name, status] : line.failures) add_failure_status(statuses, name, status);
        take_failure_statuses(statuses, run);
      }
    }
  }

  const fs::path root_;
  ResultIndex index_;              // with absolute folders until the end
  std::vector<SuiteLinks> links_;  // by certificate, as they were found
  std::vector<IndexEntry> unreadable_;
  std::set<std::string> controls_;
};

}  // namespace

std::string_view state_name(EntryState state) { return kStateNames.at(static_cast<size_t>(state)); }

Result<ResultIndex> scan_results(const std::string& root) {
  std::error_code error;
  fs::path path = fs::canonical(root, error);
  if (error || !fs::is_directory(path, error))
    return input_error(fmt::format("{}: expected a folder of runs or certificates, found {}", root,
                                   error ? "none" : "a file"));
  return ResultScanner(std::move(path)).scan();
}

}  // namespace assay
