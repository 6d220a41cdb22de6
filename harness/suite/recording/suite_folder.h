// The folder of a suite, for certificates and calibrations:
//
//   certify.json        the request (format "assay-certify", version 1)
//   profile.json        a copy of the profile
//   begun.jsonl         one line per test case that was started
//   cells.jsonl         one line per run that has ended: a cell of the certificate
//   runs/ specs/        the run folders, and the specs that they ran
//   certificate.json certificate.html junit.xml summary.md
//
// A run belongs to the suite by its key: a hash of the target's programs, its settings, Assay's
// version and the spec. A folder is continued only with the same keys.
#pragma once

#include <optional>
#include <string>

#include "harness/console.h"
#include "harness/suite/executing/slurm_queue.h"
#include "harness/suite/recording/retention.h"
#include "harness/suite/suite.h"
#include "results/files/files.h"
#include "results/files/known_failures.h"

namespace assay {

struct CertifyOptions {
  CertifyRequest request;
  std::string out = "results/certificates";
  std::string resume;  // a folder; empty: a new one
  int jobs = 0;        // 0: as the profile says
  KnownFailures known_failures;
  bool fail_fast = false;
  StorageOptions storage;
  std::optional<SlurmSite> slurm;  // unset: run on this machine
  Nanos max_time = kNever;
  Nanos control_time = seconds(180);
  std::optional<Nanos> new_time_limit;          // for the suite that is resumed
  std::string state;                            // the file of earlier nights; empty: none
  std::vector<std::string> unstored_arguments;  // which --resume needs again, but for --max-time
};

struct SuiteFolder {
  std::string path;  // absolute
  CertifyRequest request;
  FolderLock lock;
};

Result<void> set_time_limit(CertifyRequest& request, Nanos limit);

// As seal_settings(), for the settings and the profile.
Result<void> seal_request(CertifyRequest& request);

// Opens the folder to resume, or probes the machines and creates a folder that holds the request.
Result<SuiteFolder> open_suite_folder(const CertifyOptions& options, Console& console);

}  // namespace assay
