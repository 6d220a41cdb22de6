#include "harness/cli/tested_build.h"

#include <algorithm>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "harness/plan/describe.h"
#include "harness/plan/upgrade.h"
#include "results/report/markup.h"

namespace assay {
namespace {

// The longest end of the path that names a file here, unless that is the same file.
std::string counterpart_here(const std::string& path) {
  for (size_t slash = path.find('/'); slash != std::string::npos;
       slash = path.find('/', slash + 1)) {
    const std::string here = "." + path.substr(slash);
    if (std::error_code ignored; std::filesystem::is_regular_file(here, ignored))
      return std::filesystem::equivalent(here, path, ignored) ? "" : here;
  }
  return "";
}

}  // namespace

Result<void> print_build_under_test(const RunFolder& stored, const Plan& plan, Console& console) {
  const auto spec = stored.read_spec();
  if (!spec) return spec.error();
  RunInfo then;
  take_spec(*spec, then);
  const RunInfo now = describe(plan, stored, "", 0);
  const auto note = [&](const std::string& line) { console.note(report::printable(line)); };
  if (now.assay_version != then.assay_version)
    note(fmt::format("warning: this is Assay {}, but the original run used {}", now.assay_version,
                     then.assay_version));
  if (now.host.to_json() != then.host.to_json())
    note(fmt::format("warning: the host has changed: now {}, originally {}", now.host.to_json(),
                     then.host.to_json()));
  std::vector<std::string> changed;
  for (const Binary& file : now.binaries)
    if (std::ranges::count(then.binaries, file.hash, &Binary::hash) == 0)
      changed.push_back(fmt::format("{} ({:.19})", file.name, file.hash));
  note(fmt::format(
      "testing {}; changed since the original run: {}", plan.spec.target,
      changed.empty() ? "none of its files" : fmt::to_string(fmt::join(changed, ", "))));
  return {};
}

Result<void> expect_this_checkout(const Plan& plan) {
  const auto refuse = [](const std::string& path, const std::string& here, const char* options) {
    return input_error(
        fmt::format("the run used {}, but this directory has its own {}: expected {} to choose one",
                    path, here, options));
  };
  // Equal descriptions may still start different programs.
  if (const std::string here = counterpart_here(plan.spec.target); !here.empty())
    return refuse(plan.spec.target, here, "--target");
  if (plan.is_simulated()) return {};
  for (const std::string& path : binaries_of(plan)) {
    const std::string here = counterpart_here(path);
    if (here.empty()) continue;
    const auto used = hash_file(path), own = hash_file(here);
    if (used && own && *used != *own) return refuse(path, here, "--set or --bin-dir");
  }
  return {};
}

}  // namespace assay
