// Certificate: what a suite of runs says of a store, clause by clause of the two contracts: plain
// data, its file form (certificate.json, format "assay-certificate", version 1), and its pages.
//
// A clause is valid only where a check had something to judge, found nothing, and every threat that
// the clause names has bitten at least once, or the exclusion is stated first.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/error.h"
#include "checkers/history/value.h"
#include "results/failure_summary.h"
#include "results/requirement.h"

namespace assay {

// One run of the suite.
struct CertificateCell {
  std::string id;
  std::string key;     // hash of the target's programs, settings, Assay's version and the spec
  std::string target;  // of a canary another one than the certificate's
  std::string workload;
  std::string faults;
  uint64_t seed = 0;
  std::string canary_of;  // the clause that it must be convicted for; empty: a run of the target
  std::string token_kind;  // where the target has several; empty: it has one
  std::string word;       // "valid", …, "failed", "not played"
  std::string reason;
  std::string witness;
  std::string run_folder;    // relative to the certificate's folder
  std::string history_hash;  // sha256 of history.jsonl
  std::string rerun;         // the command
  int64_t ok = 0, fail = 0, info = 0;
  std::map<std::string, int64_t> bit;     // fault -> how often it was observed to bite
  std::map<std::string, int64_t> healed;  // … and was healed
  // clause -> what this run says of it, for those that it had something to say about.
  struct Said {
    std::string word;
    std::string check;   // that decides
    std::string reason;  // its witness, where the word is not valid
  };
  std::map<std::string, Said> clauses;
  std::map<std::string, int64_t> coverage;  // situation -> times reached
  int64_t nodes = 0;                        // 0: not recorded
  int64_t elapsed_ms = 0;                   // from the start of the suite to the end of this run
  bool rechecked = false;                   // with a larger budget
  std::vector<CertificateCell> earlier_attempts;  // of the same test case, oldest first
  std::vector<std::string> fingerprints;          // of a violation (results/fingerprint.h)
  bool fully_checked = true;                      // stored only with fingerprints
  RequirementResults requirements;

  std::vector<const CertificateCell*> attempts() const;  // the earlier ones, then this one
};

struct CertificateThreat {
  std::string fault;
  int64_t bit = 0;
  std::string excluded;  // why it is not asked for; empty: it is
};

struct CertificateClause {
  std::string id, title, passage;
  std::string word;      // valid, invalid, blocked, unknown, vacuous, "not claimed"
  std::string expected;  // of a design whose verdicts are known beforehand; empty: none is
  std::string check;     // that decides
  std::string reason;    // its witness, or what is missing
  std::string cell;      // where it was seen
  int64_t cells = 0;     // that had something to say
  int64_t operations = 0;
  int64_t faults_bit = 0;
  int64_t recoveries = 0;
  std::vector<std::string> checks;
  std::vector<CertificateThreat> threats;
  std::vector<std::string> not_exercised;
};

// Whether a canary was found out, for its clause: it may be invalid for another.
bool is_convicted(const CertificateCell& canary);

// Sums the coverage of all attempts against the target.
std::map<std::string, int64_t> total_coverage(const std::vector<CertificateCell>& cells);

// How a certificate's verdict follows from its runs. `assay verify` applies the recorded rules.
enum class CertificateRules {
  kClausesOnly = 1,    // blocked, unknown and vacuous runs count only through the clauses
  kWorstTestCase = 2,  // never better than the worst test case
};

struct Certificate {
  CertificateRules rules = CertificateRules::kWorstTestCase;
  std::string target;
  std::map<std::string, std::string> settings;
  std::string profile;   // quick, release, nightly, or the name of a file
  std::string contract;  // strong, weak
  bool simulated = false;
  std::string assay_version;
  std::string started;
  std::string host;
  std::vector<std::pair<std::string, std::string>> binaries;  // name, hash
  std::string store_version;                            // empty: unknown
  std::map<std::string, std::string> default_settings;  // of the options that are not in `settings`
  uint64_t seed = 0;
  std::string shard;  // "2/4"; empty: the whole
  std::string word;   // of the whole
  std::string sentence;
  std::vector<std::string> exclusions;     // said first
  std::vector<std::string> not_exercised;  // by any run
  std::vector<std::string> untested_claims;  // their faults were not possible
  std::string honest;                      // what the number of runs can say
  std::vector<CertificateClause> clauses;
  std::vector<CertificateCell> cells;
  RequirementResults requirements;  // the worst of all runs
  // These two depend on --known-failures, and are not read back from the file.
  FailureSummary failures;
  std::shared_ptr<const Certificate> without_known;  // as if they had passed; null: none occurred

  // What the exit code and junit.xml follow. It has the same clauses and test cases, in order.
  const Certificate& for_ci() const { return without_known ? *without_known : *this; }
  size_t runs() const;  // cells of the target itself that were decided
};

Value certificate_to_value(const Certificate& certificate);
Value cell_to_value(const CertificateCell& cell);
CertificateCell cell_from_value(const Value& value);
// `name` stands for the file in the error.
Result<Certificate> certificate_from_value(const Value& value, const std::string& name);

std::string certificate_html(const Certificate& certificate);
std::string certificate_junit(const Certificate& certificate);
std::string certificate_markdown(const Certificate& certificate);
// A table for a terminal.
std::string certificate_text(const Certificate& certificate);

}  // namespace assay
