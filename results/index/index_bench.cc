#include <benchmark/benchmark.h>

#include <cstdlib>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/testing/testing_paths.h"
#include "results/files/files.h"
#include "results/index/page.h"

namespace assay {
namespace {

// Scans copies of a real run's spec and verdict, and renders the page.
void index_runs(benchmark::State& state) {
  namespace fs = std::filesystem;
  std::string root = fs::temp_directory_path() / "assay-index-XXXXXX";
  ASSAY_CHECK(::mkdtemp(root.data()) != nullptr, "cannot create %s", root.c_str());
  for (int64_t i = 0; i < state.range(0); ++i)
    fs::copy(source_dir() + "/results/index/testdata/released_run", fmt::format("{}/{}", root, i));
  while (state.KeepRunning()) {
    const auto index = scan_results(root);
    ASSAY_CHECK(write_file(root + "/index.html", index_html(*index)).ok(), "cannot write the page");
    state.SetLabel(index_summary(*index));
  }
  fs::remove_all(root);
}
BENCHMARK(index_runs)->Arg(10'000)->Iterations(3)->UseRealTime()->Unit(benchmark::kSecond);

}  // namespace
}  // namespace assay
