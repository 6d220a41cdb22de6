#include "harness/cli/init.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "checkers/history/formatting.h"
#include "harness/cli/verbs.h"
#include "nemesis/nemesis.h"
#include "workloads/workload.h"

namespace assay {

namespace {

std::string starter_text(std::string_view file) {
  return std::string(std::ranges::find(starter_files(), file, [](const auto& entry) {
                       return entry.first;
                     })->second);
}

void replace_first(std::string& text, std::string_view from, std::string_view to) {
  text.replace(text.find(from), from.size(), to);
}

// Paths and texts; the description comes first.
std::vector<std::pair<std::string, std::string>> files_to_write(const std::string& name,
                                                                ClientLanguage language) {
  std::string description = starter_text("starter.json");
  replace_first(description, "starter", name);
  if (language == ClientLanguage::kPython)
    return {{name + ".json", description},
            {"client.py", starter_text("client.py")},
            {"assay_client.py", starter_text("assay_client.py")},
            {"store.py", starter_text("store.py")}};
  replace_first(description, R"("python3", "{bin}/client.py")", R"("{bin}/client")");
  return {{name + ".json", description},
          {"client.go", starter_text("client.go")},
          {"assay/assay.go", starter_text("assay.go")},
          {"go.mod", "module client\n\ngo 1.19\n"},
          {"store.py", starter_text("store.py")}};
}

}  // namespace

int init_verb(const std::string& folder, ClientLanguage language) {
  const std::filesystem::path path = folder.substr(0, folder.find_last_not_of('/') + 1);
  const std::string name = path.filename();
  const auto reject = [&](std::string_view expected) {
    return fail(
        input_error(fmt::format("init: expected {}, found {}", expected, Value(folder).to_json())));
  };
  const auto allowed = [](unsigned char c) { return std::isalnum(c) != 0 || c == '-' || c == '_'; };
  if (name.empty() || !std::all_of(name.begin(), name.end(), allowed))
    return reject("a name of letters, digits, - and _");
  // --set NAME.option would be ambiguous.
  if (find_workload(name) || find_nemesis(name))
    return reject("a name that no workload or nemesis has");
  std::error_code error;
  if (!std::filesystem::create_directories(path, error))
    return reject(error ? "a directory that can be created (" + error.message() + ")"
                        : "a directory that does not exist yet");

  const auto files = files_to_write(name, language);
  for (const auto& [file, text] : files) {
    const std::filesystem::path to = path / file;
    std::filesystem::create_directories(to.parent_path(), error);
    if (!(std::ofstream(to) << text << std::flush))
      return fail(environment_error("cannot write " + to.string()));
    fmt::print("wrote {}\n", to.string());
  }
  fmt::print(
      "\nThese work as they are (they need python3):\n{1}"
      "  assay try {0}\n"
      "  assay run --target {0} --nodes 3 --nemesis none --time-limit 10s\n"
      "Then make \"start\" run your store instead of store.py, and adapt {2}.\n",
      (path / files[0].first).string(),
      language == ClientLanguage::kGo ? fmt::format("  (cd {} && go build)\n", path.string()) : "",
      files[1].first);
  return kExitValid;
}

}  // namespace assay
