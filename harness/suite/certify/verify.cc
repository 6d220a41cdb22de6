// `assay verify`: makes the certificate again from its stored runs, and compares the two. One of older
// rules cannot be made again, so its hashes are checked, and its runs get today's verdict beside its own.
#include <algorithm>
#include <filesystem>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/history/rules.h"
#include "checkers/witness/words.h"
#include "harness/plan/describe.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/certify/recheck.h"
#include "harness/suite/certify/store_programs.h"
#include "harness/suite/certify/unrecorded_runs.h"
#include "harness/suite/planning/allowed_gaps.h"
#include "harness/suite/recording/records.h"
#include "harness/suite/recording/seal.h"
#include "results/files/json_lists.h"
#include "results/report/certificate_lines.h"
#include "results/report/markup.h"
#include "results/stored/store.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

std::string differs(const std::string& what, std::string_view expected, std::string_view found) {
  return fmt::format("{}: expected {}, found {}", what, expected, found);
}

std::string shown_value(const Value& value) {
  if (value.is_null()) return "nothing";
  return report::shortened(value.is_string() ? std::string(value.as_text()) : value.to_json(), 200);
}

class Verification {
 public:
  Verification(const Value& document, const Certificate& certificate, const std::string& folder,
               const ModelCommands& models, Console& console)
      : document_(document), certificate_(certificate), folder_(folder), models_(models), console_(console),
        again_(certificate), today_(certificate) {}

  // An error if a check could not be made, which says nothing about the certificate.
  Result<ExitCode> run() {
    std::set<std::string> ids;
    for (size_t i = 0; i < again_.cells.size(); ++i) {
      CertificateCell &cell = again_.cells[i], &today = today_.cells[i];
      const Value& recorded = document_["cells"].as_array()[i];
      if (!ids.insert(cell.id).second) say(cell.id + ": duplicate test case");
      for (size_t n = 0; n < cell.earlier_attempts.size(); ++n)
        check_attempt(recorded["earlier_attempts"].as_array()[n], cell.earlier_attempts[n], today.earlier_attempts[n]);
      check_attempt(recorded, cell, today);
      if (error_) return *error_;
    }
    if (certificate_.is_older()) {
      check_older_request();
    } else {
      check_request();
      check_obligations();
      check_conclusion();
    }
    for (const std::string& line : broken_seals(document_, certificate_, folder_)) say(line);
    if (without_recovery_check_ > 0)
      console_.say("note: the recovery check was not recorded in " + counted(without_recovery_check_, "run", "runs"));
    console_.say(counted(same_, "history", "histories") + " checked again with the same verdict" +
                 (changed_ > 0 ? fmt::format(", {} with another one today", changed_) : "") +
                 (different_ > 0 ? fmt::format(", {} with a mismatch", different_) : "") +
                 (pruned_ > 0 ? fmt::format(", {} pruned and not checked again", pruned_) : "") +
                 (by_program_ > 0 ? fmt::format(", {} of a workload program, which verify runs only with --model", by_program_) : "") +
                 (limited_ > 0 ? fmt::format(", {} with a check that a limit cut short", limited_) : "") +
                 (without_ > 0 ? fmt::format(", {} without a history", without_) : ""));
    if (wrong_) {
      console_.say("NOT VERIFIED: the certificate differs from its stored runs or was edited");
      return kExitUnexpected;
    }
    for (const RequirementResult& result : certificate_.requirements)
      if (!result.met()) console_.say(result.line());
    console_.say(report::printable(fmt::format("verified{}: {}the verdict for {} is {}: {}", unchecked_text(),
                                               certificate_.is_older() ? "under its older rules, " : "", certificate_.target,
                                               report::status_word(certificate_.verdict()), certificate_.assessment.actual.reason)));
    if (certificate_.is_older()) say_todays_verdict();
    return kExitValid;
  }

  // After run(). Where a limit made the two checks of a history differ, the worse result counts.
  Conclusion conclusion(const ReleaseGate& gate) {
    const KnownFailures& known = gate.known;
    for (Certificate* one : {&again_, &today_}) one->untestable.allowed.merge(allowed_gaps(gate.options, one->inventory));
    assess_certificate(again_, known);
    if (limited_ == 0) return again_.assessment.apart_from_known;
    assess_certificate(today_, known);
    return std::ranges::max(again_.assessment.apart_from_known, today_.assessment.apart_from_known, {}, &Conclusion::verdict);
  }

  // After conclusion(). Entries that excuse nothing here.
  void note_idle_entries() const {
    for (const FailureGroup& group : again_.assessment.failures) {
      const KnownFailure& entry = group.entry;
      if (group.status == FailureStatus::kExpired)
        console_.say(report::printable(fmt::format("note: the entry for {} has expired; its last day was {}", entry.fingerprint, entry.expires)));
      if (group.status == FailureStatus::kNoLongerSeen && !entry.expired && !entry.triggers.empty())
        console_.say(report::printable(fmt::format("note: {} was not seen; once it is fixed, remove its entry, so that {} is tested again",
                                                   entry.fingerprint, triggers_text(entry.triggers))));
    }
  }

  // For the last line.
  std::string unchecked_text() const {
    const char* remedy = by_program_ > 0 ? " (--model names the workload program)" : "";
    if (same_ + changed_ + limited_ == 0) return fmt::format(", but nothing was checked again{}", remedy);
    if (by_program_ == 0) return "";
    return fmt::format(", but {} not checked again{}", counted(by_program_, "history was", "histories were"), remedy);
  }

 private:
  void say(const std::string& line) {
    wrong_ = true;
    console_.say(report::printable(line));
  }

  // Sentences may change between releases, so only members that hold data are compared.
  std::optional<std::string> difference(const std::string& where, const Value& recorded, const Value& derived,
                                        std::initializer_list<const char*> names) const {
    for (const char* name : names) {
      if (recorded[name].normalized() == derived[name].normalized()) continue;
      return differs(name == std::string_view("word") ? where : where + ": " + name, shown_value(recorded[name]), shown_value(derived[name]));
    }
    return std::nullopt;
  }

  void compare(const std::string& where, const Value& recorded, const Value& derived, std::initializer_list<const char*> names) {
    if (const auto line = difference(where, recorded, derived, names)) say(*line);
  }

  void check_attempt(const Value& recorded, CertificateCell& cell, CertificateCell& today) {
    const bool has_verdict = cell.status() != Status::kFailed && cell.status() != Status::kNotRun;
    if (cell.history_hash.empty()) ++without_;
    if (cell.history_hash.empty() && !has_verdict) return;
    const auto run = recheck_run(folder_, cell, models_);
    if (!run && !models_.empty() && run.error().fault != Fault::kInput) {
      error_ = environment_error(cell.id + ": " + run.error().message);
      return;
    }
    if (!run) say(cell.id + ": " + run.error().message);
    if (!run || (has_verdict && !belongs_to(*run, cell))) {
      different_ += !cell.history_hash.empty();
    } else if (has_verdict) {
      check_verdict(*run, recorded, cell, today);
    } else {
      ++same_;
    }
  }

  void check_verdict(const RecheckedRun& run, const Value& recorded, CertificateCell& cell, CertificateCell& today) {
    take_verdict(run.verdict, certificate_.obligations, today);
    if (run.history) take_history(*run.history, cell);
    if (certificate_.is_older()) return compare_older_run(run, recorded, cell, today);
    CertificateCell limited = cell;
    const auto mismatch = derive(run.verdict, recorded, cell);
    if (run.within_limits && !derive(*run.within_limits, recorded, limited) &&
        (mismatch || limited.evidence.completion != cell.evidence.completion)) {
      cell = std::move(limited);
      ++limited_;
      const std::string found = fingerprint(run.verdict);
      console_.say(report::printable(fmt::format("warning: {}: a limit cut a check short, then or now; this time the run is {}{}",
                                                 cell.id, to_string(today.status()), found.empty() ? "" : " (" + found + ")")));
    } else if (mismatch) {
      say(*mismatch);
      ++different_;
    } else {
      ++(run.lacks_program ? by_program_ : run.history ? same_ : pruned_);
    }
  }

  // Only what the history itself says must be as recorded.
  void compare_older_run(const RecheckedRun& run, const Value& recorded, const CertificateCell& cell, const CertificateCell& today) {
    if (const auto mismatch = difference(cell.id, recorded, cell_to_value(cell), {"operations"})) {
      say(*mismatch);
      ++different_;
    } else if (today.status() != cell.status()) {
      console_.say(report::printable(fmt::format("note: {} was {}, and is {} today: {}", cell.id, to_string(cell.status()),
                                                 to_string(today.status()), run.verdict.reason)));
      ++changed_;
    } else {
      ++(run.lacks_program ? by_program_ : run.history ? same_ : pruned_);
    }
  }

  // As a plan has it: a description by its whole path.
  static std::string asked_target(const std::string& target) {
    const bool is_path = target.find('/') != std::string::npos || target.ends_with(".json");
    return is_path ? fs::absolute(target).lexically_normal().string() : target;
  }

  bool belongs_to(const RecheckedRun& run, const CertificateCell& cell) {
    const bool was_wrong = std::exchange(wrong_, false);
    if (run.history) {
      const HistoryHeader& header = run.history->header();
      const std::string_view target = header.raw["spec"].text_or("target", "");
      // A relative path depends on where `certify` was started.
      const bool same_target = target == asked_target(cell.target) ||
                               (target.starts_with('/') && fs::path(target).filename() == fs::path(cell.target).filename());
      if (header.workload != cell.workload || header.seed != cell.seed || !same_target)
        say(differs(cell.id + ": the history belongs to a different run", fmt::format("{} {} {}", cell.target, cell.workload, cell.seed),
                    fmt::format("{} {} {}", target, header.workload, header.seed)));
      if (const bool simulated = header.raw["backend"] == Value("sim"); simulated != certificate_.simulated)
        say(differs(cell.id + ": backend", simulated ? "process" : "sim", simulated ? "sim" : "process"));
      // Rules 7 changed only runs, so their certificates have the number before.
      if (const int64_t rules = header.raw.int_or("rules", 0); certificate_.is_older() ? rules > certificate_.rules + 1 : rules != kRules)
        say(differs(cell.id + ": rules", std::to_string(certificate_.rules), std::to_string(rules)));
      without_recovery_check_ += !records_recovery_check(header);
      settings_[cell.id] = header.raw["spec"]["set"];
      if (!cell.control_for && cell.target == certificate_.target) headers_.push_back(header.raw);
    }
    if (!cell.control_for && cell.target == certificate_.target) check_programs(cell);
    const bool belongs = !wrong_;
    wrong_ |= was_wrong;
    return belongs;
  }

  void check_programs(const CertificateCell& cell) {
    const auto folder = RunFolder::open(folder_ + "/" + cell.run_folder, "");
    const auto spec = folder ? folder->read_spec() : folder.error();
    if (!spec) return say(cell.id + ": " + spec.error().message);
    // An upgrade runs further programs.
    const Value::Array& ran = items_in((*spec)["run"]["binaries"]);
    const auto has_run = [&, seen = programs_that_ran(certificate_)](const Value& program) {
      return std::ranges::count(ran, program) > 0 ||
             std::ranges::count(seen, program.text_or("hash", ""), &HashedFile::second) > 0;
    };
    const Value::Array& certified = items_in(document_["binaries"]);
    if ((certified.empty() && !ran.empty()) || !std::ranges::all_of(certified, has_run))
      say(differs(cell.id + ": programs", shown_value(document_["binaries"]), shown_value((*spec)["run"]["binaries"])));
  }

  // Makes `cell` say what the verdict says. Returns its first difference from the record.
  std::optional<std::string> derive(const Verdict& verdict, const Value& recorded, CertificateCell& cell) const {
    take_verdict(verdict, certificate_.obligations, cell);
    const Value derived = cell_to_value(cell);
    if (auto line = difference(cell.id + ": verdict", recorded, derived, {"word"})) return line;
    if (auto line = difference(cell.id, recorded, derived, {"operations", "bit", "healed"})) return line;
    for (const GuaranteeInfo& info : all_guarantees()) {
      const auto word_in = [&](const Value& record) {
        const Value::Array& said = items_in(record["clauses"][info.id]);
        return said.empty() ? "nothing" : shown_value(said.front());
      };
      if (word_in(recorded) == word_in(derived)) continue;
      return differs(fmt::format("{}: {}", cell.id, info.id), word_in(recorded), word_in(derived));
    }
    if (auto line = difference(cell.id, recorded, derived,
                               {"coverage", "spaces", "programs", "requirements"}))
      return line;
    return cell.evidence.completion >= Status::kUnknown ? std::nullopt : difference(cell.id, recorded, derived, {"fingerprints"});
  }

  // The first release's certificate may come without one.
  void check_older_request() {
    if (std::error_code ignored; !fs::exists(folder_ + "/certify.json", ignored) && certificate_.rules == 1) return;
    const auto request = read_request(folder_);
    if (!request) return say(request.error().message);
    const Certificate asked{.target = request->target, .settings = request->settings, .contract = request->contract, .seed = request->seed};
    compare("the certificate", document_, certificate_to_value(asked), {"target", "settings", "contract", "seed"});
  }

  void check_request() {
    const auto request = read_request(folder_);
    if (!request) return say(request.error().message);
    if (request->rules != kRules) return say(differs("certify.json: rules", std::to_string(kRules), std::to_string(request->rules)));
    if (!certificate_.planned) return say(differs("the certificate: planned", "its test cases", "nothing"));
    const Certificate asked = make_certificate(*request, stored_suite(*request), again_.cells);
    again_.requirements = asked.requirements;
    compare("the certificate", document_, certificate_to_value(asked),
            {"target", "settings", "profile", "contract", "seed", "shard", "label", "requirements", "untestable_faults", "allow_untested"});
    for (const PlannedCase& planned : *certificate_.planned) check_planned_case(planned);
  }

  // Only the request can accept a gap.
  Suite stored_suite(const CertifyRequest& request) const {
    Suite suite{.untestable = certificate_.untestable};
    const std::set<std::string> allowed = allowed_gaps(request, certificate_.inventory);
    std::erase_if(suite.untestable.allowed, [&](const std::string& name) { return !allowed.contains(name); });
    return suite;
  }

  // Of a run that is left out nothing can be wrong.
  void check_planned_case(const PlannedCase& asked) {
    const auto cell = std::ranges::find(certificate_.cells, asked.id, &CertificateCell::id);
    if (cell == certificate_.cells.end()) {
      if (asked.control_for || asked.required || std::ranges::count(certificate_.budget.left_out, asked.id) == 0)
        say(asked.id + ": test case is missing from the certificate");
      return;
    }
    if (cell->target != asked.target || cell->control_for != asked.control_for ||
        cell->evidence.purpose.repeats_failure || cell->evidence.purpose.tracer_crashes ||
        (asked.required && cell->evidence.purpose.source != RunSource::kChecklist) ||
        (cell->evidence.purpose.beyond_claims && !asked.beyond_claims))
      say(asked.id + ": test case differs from that of the profile");
    const auto ran = settings_.find(cell->id);
    if (ran == settings_.end()) return;
    for (const auto& [name, value] : asked.settings)
      if (ran->second[name] != Value(value) && (cell->evidence.purpose.avoided.empty() || find_nemesis(name.substr(0, name.find('.'))) == nullptr))
        say(differs(cell->id + ": " + name, value, shown_value(ran->second[name])));
  }

  // A test case's own settings may change the claims, so one history that agrees is enough.
  void check_obligations() {
    if (headers_.empty()) return;
    const auto agrees = [&](const Value& header) {
      const Obligations claimed = obligations_of(header, certificate_.obligations.token_kinds);
      return std::ranges::all_of(claimed.guarantees, [&](const Obligation& obligation) {
        const Obligation* recorded = certificate_.obligations.find(obligation.guarantee, obligation.level);
        if (!obligation.is_claimed()) return true;
        return recorded != nullptr && recorded->is_claimed() && recorded->level == obligation.level &&
               recorded->faults == obligation.faults;
      });
    };
    if (std::ranges::none_of(headers_, agrees)) say("the certificate's obligations differ from the claims in its histories");
  }

  void check_conclusion() {
    assess_certificate(again_, {});
    const Value derived = certificate_to_value(again_);
    const Value::Array &rows = items_in(document_["clauses"]), &derived_rows = items_in(derived["clauses"]);
    if (rows.size() != derived_rows.size())
      say(differs("guarantees", std::to_string(rows.size()), std::to_string(derived_rows.size())));
    for (size_t i = 0; i < std::min(rows.size(), derived_rows.size()); ++i) {
      const GuaranteeResult& row = certificate_.assessment.actual.guarantees[i];
      compare(fmt::format("guarantee {}", info_of(row.guarantee).id), rows[i], derived_rows[i],
              {"id", "word", "level", "accepted", "cells", "operations", "faults_bit", "recoveries", "threats"});
    }
    const std::vector<InventoryItem>& items = certificate_.inventory.items;
    for (size_t i = 0; i < items.size(); ++i)
      if (const ItemStatus status = again_.assessment.actual.inventory.items[i].status; status != items[i].status)
        say(differs(items[i].id.text(), to_string(items[i].status), to_string(status)));
    compare("the certificate", document_, derived, {"word", "coverage", "spaces"});
  }

  // The obligations of today follow from the claims that the histories record.
  void say_todays_verdict() {
    if (headers_.empty()) return console_.say("today's rules give no verdict, because no history of the store is left");
    today_.obligations = obligations_of(headers_.front(), certificate_.obligations.token_kinds);
    assess_certificate(today_, {});
    console_.say(report::printable(fmt::format("under today's rules, the same runs are {}: {}", report::status_word(today_.verdict()),
                                               today_.assessment.actual.reason)));
  }

  const Value& document_;
  const Certificate& certificate_;
  const std::string& folder_;
  const ModelCommands& models_;
  Console& console_;
  Certificate again_, today_;   // as the stored runs say: within the limits of their first check, and now
  std::vector<Value> headers_;  // of the target's histories
  std::map<std::string, Value> settings_;  // in the history of each test case
  size_t same_ = 0, different_ = 0, without_ = 0, pruned_ = 0, by_program_ = 0, limited_ = 0, changed_ = 0;
  size_t without_recovery_check_ = 0;
  std::optional<Error> error_;
  bool wrong_ = false;
};

Result<void> check_model_names(const ModelCommands& models, const Certificate& certificate) {
  for (const auto& [name, command] : models)
    if (!name.empty() && std::ranges::count(certificate.cells, name, &CertificateCell::workload) == 0)
      return input_error(fmt::format("--model: expected a workload of the certificate, found {:?}", name));
  return {};
}

void add_unmet_verdict(const ReleaseGate& gate, Verification& verification, std::vector<std::string>& unmet) {
  const Conclusion conclusion = verification.conclusion(gate);
  verification.note_idle_entries();
  if (const auto line = unmet_verdict(gate, conclusion)) unmet.insert(unmet.begin(), *line);
  if (!gate.strict) return;
  for (const KnownFailure& entry : gate.known.entries)
    if (entry.reason == kNotTriaged)
      unmet.push_back(fmt::format("--strict: the known failure {} is {}; give it a reason", entry.fingerprint, kNotTriaged));
  for (const std::string& line : conclusion.gaps()) unmet.push_back("--strict: " + line);
  if (const std::string gap = verification.unchecked_text(); !gap.empty()) unmet.push_back("--strict: it was verified" + gap);
}

}  // namespace

Result<ExitCode> verify_certificate(const std::string& path, const ModelCommands& models,
                                    const std::optional<ReleaseGate>& gate, Console& console) {
  std::error_code ignored;
  const bool is_folder = fs::is_directory(path, ignored);
  const std::string file = is_folder ? path + "/certificate.json" : path;
  const std::string folder = is_folder ? path : fs::absolute(path).parent_path().string();
  const auto document = read_document(file, "certificate");
  const auto certificate = document ? certificate_from_value(*document, file) : document.error();
  if (!certificate) return certificate.error();
  if (auto named = check_model_names(models, *certificate); !named) return named.error();
  auto unmet = gate ? unmet_demands(*gate, *certificate, folder) : std::vector<std::string>();
  if (!unmet) return unmet.error();
  Verification verification(*document, *certificate, folder, models, console);
  const auto code = verification.run();
  if (!code || !gate) return code;
  if (!certificate->is_older()) {
    add_unmet_verdict(*gate, verification, *unmet);
    if (std::string line = unrecorded_runs_of(*certificate, folder, models); !line.empty())
      unmet->push_back(std::move(line));
  }
  if (const Triggers left_out = gate->known.triggers(); unmet->empty() && *code == kExitValid && certificate->verdict() != gate->verdict)
    console.say(fmt::format("accepted{}: {}{}, it is {}", verification.unchecked_text(),
                            gate->known.entries.empty() ? "checked again" : "apart from the known failures",
                            left_out.empty() ? "" : report::printable(", and untested under " + triggers_text(left_out)),
                            report::status_word(gate->verdict)));
  for (const std::string& line : *unmet) console.say("NOT ACCEPTED: " + report::printable(line));
  return unmet->empty() ? *code : kExitUnexpected;
}

}  // namespace assay
