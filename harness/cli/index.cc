#include "checkers/base/formatting.h"
#include "harness/cli/verbs.h"
#include "results/files/files.h"
#include "results/index/page.h"

namespace assay {

int index_verb(const std::string& folder) {
  const std::string page = folder + (folder.ends_with('/') ? "index.html" : "/index.html");
  if (auto own = expect_replaceable(page, {"<title>Assay results</title>"}); !own)
    return fail(own.error());
  const auto index = scan_results(folder);
  if (!index) return fail(index.error());
  if (auto written = write_file(page, index_html(*index)); !written) return fail(written.error());
  Console console({});
  console.say(fmt::format("{}\n{}", index_summary(*index), page));
  return kExitValid;
}

}  // namespace assay
