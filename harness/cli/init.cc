#include "harness/cli/init.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "checkers/history/formatting.h"
#include "harness/cli/verbs.h"
#include "nemesis/nemesis.h"
#include "targets/adapters/exec/placeholders.h"
#include "targets/adapters/image/image.h"
#include "targets/adapters/image/image_source.h"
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

std::string json_list(const std::vector<std::string>& texts) {
  std::vector<std::string> items;
  items.reserve(texts.size());
  for (const std::string& text : texts)
    items.push_back(Value(exec::without_placeholders(text)).to_json());
  return fmt::format("[{}]", fmt::join(items, ", "));
}

// What replaces "start" in the starter's description.
std::string image_members(const Image& image) {
  const ImageConfig& config = image.config;
  const auto source = image_source(image.reference);
  const std::string reference = source && !source->path.empty() ? source->path : image.reference;
  const bool can_start = !config.entry_point.empty() || !config.command.empty();
  return fmt::format(
      R"("options": {{"image": {{"default": {}}}}},
  "image": "{{option:image}}",
  {},
  "data": {},)",
      Value(reference).to_json(),
      can_start ? R"("args": )" + json_list(config.command) : R"("start": ["server"])",
      json_list(config.volumes));
}

void print_image_steps(const Image& image, const std::string& description,
                       const std::string& client) {
  const ImageConfig& config = image.config;
  fmt::print(
      "\nThe image's entry point is {}, its user {:?}, and its ports {}.\n"
      "In {},\n"
      "  make the server listen on {{address}}:{{client_port}} and find its {{peers:...}},\n"
      "  list every directory that holds data in \"data\", and correct \"claims\".\n"
      "Then adapt {}, or name a built-in protocol as \"client\", and run:\n"
      "  assay try {}\n",
      config.entry_point, config.user.empty() ? "root" : config.user, config.ports, description,
      client, description);
}

// Paths and texts; the description comes first, then the client.
std::vector<std::pair<std::string, std::string>> files_to_write(const std::string& name,
                                                                ClientLanguage language,
                                                                const std::optional<Image>& image) {
  std::string description = starter_text("starter.json");
  std::vector<std::pair<std::string, std::string>> files{
      {"client.py", starter_text("client.py")},
      {"assay_client.py", starter_text("assay_client.py")}};
  if (language == ClientLanguage::kGo) {
    replace_first(description, R"("python3", "{bin}/client.py")", R"("{bin}/client")");
    files = {{"client.go", starter_text("client.go")},
             {"assay/assay.go", starter_text("assay.go")},
             {"go.mod", "module client\n\ngo 1.19\n"}};
  }
  replace_first(description, "starter", name);
  if (image) {
    const size_t start = description.find(R"("start": )");
    description.replace(start, description.find('\n', start) - start, image_members(*image));
  } else {
    files.emplace_back("store.py", starter_text("store.py"));
  }
  files.emplace(files.begin(), name + ".json", description);
  return files;
}

}  // namespace

int init_verb(const std::string& folder, ClientLanguage language,
              const std::optional<std::string>& reference) {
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
  std::optional<Image> image;
  if (reference) {
    auto opened = open_image(*reference);
    if (!opened) return fail(opened.error());
    image = std::move(*opened);
  }
  std::error_code error;
  if (!std::filesystem::create_directories(path, error))
    return reject(error ? "a directory that can be created (" + error.message() + ")"
                        : "a directory that does not exist yet");

  const auto files = files_to_write(name, language, image);
  for (const auto& [file, text] : files) {
    const std::filesystem::path to = path / file;
    std::filesystem::create_directories(to.parent_path(), error);
    if (!(std::ofstream(to) << text << std::flush))
      return fail(environment_error("cannot write " + to.string()));
    fmt::print("wrote {}\n", to.string());
  }
  if (image) {
    print_image_steps(*image, path / files[0].first, files[1].first);
    return kExitValid;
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
