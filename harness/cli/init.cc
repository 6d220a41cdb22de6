#include "harness/cli/init.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "checkers/history/formatting.h"
#include "harness/cli/verbs.h"
#include "nemesis/nemesis.h"
#include "workloads/workload.h"

namespace assay {

int init_verb(const std::string& folder) {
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

  constexpr std::string_view kTemplateName = "starter";
  const std::filesystem::path description = path / (name + ".json");
  for (const auto& [file, contents] : starter_files()) {
    std::string text(contents);
    const std::filesystem::path to = file.ends_with(".json") ? description : path / file;
    if (to == description) text.replace(text.find(kTemplateName), kTemplateName.size(), name);
    if (!(std::ofstream(to) << text << std::flush))
      return fail(environment_error("cannot write " + to.string()));
    fmt::print("wrote {}\n", to.string());
  }
  fmt::print(
      "\nThese work as they are (they need python3):\n"
      "  assay try {0}\n"
      "  assay run --target {0} --nodes 3 --nemesis none --time-limit 10s\n"
      "Then make \"start\" run your store instead of store.py, and adapt client.py.\n",
      description.string());
  return kExitValid;
}

}  // namespace assay
