#include "harness/cli/init.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "checkers/base/formatting.h"
#include "harness/cli/verbs.h"
#include "nemesis/nemesis.h"
#include "targets/adapters/exec/placeholders.h"
#include "targets/adapters/exec/program_connector.h"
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

// What replaces "options" and "start" in the starter's description.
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
                       const std::string& client, const std::string& build) {
  const ImageConfig& config = image.config;
  fmt::print(
      "\nThe image's entry point is {}, its user {:?}, and its ports {}.\n"
      "In {},\n"
      "  make the server listen on {{address}}:{{client_port}} and find its {{peers:...}},\n"
      "  list every directory that holds data in \"data\", and correct \"claims\" and \"status\".\n"
      "Then adapt {}, or name a built-in protocol as \"client\", and run:\n"
      "{}  assay try {}\n",
      config.entry_point, config.user.empty() ? "root" : config.user, config.ports, description,
      client, build, description);
}

// A client or a workload program.
struct StarterProgram {
  std::vector<std::string> files;  // the first is the one to adapt
  std::string command;             // as JSON
  std::string build;               // a shell command, or empty
};

StarterProgram client_program(ClientLanguage language) {
  if (language == ClientLanguage::kGo)
    return {{"client.go", "assay/assay.go"}, R"(["{bin}/client"])", "go build"};
  if (language == ClientLanguage::kJava) {
    // JVMs in different PID namespaces clash over /tmp/hsperfdata.
    return {{"Client.java", "assay/Assay.java"},
            R"(["java", "-XX:-UsePerfData", "-cp", "{bin}/client.jar", "Client"])",
            "javac -d classes Client.java assay/Assay.java && jar cf client.jar -C classes ."};
  }
  return {{"client.py", "assay_client.py"}, R"(["python3", "{bin}/client.py"])", ""};
}

StarterProgram workload_program(ClientLanguage language) {
  if (language == ClientLanguage::kGo) {
    return {{"workload/getset.go", "assay/workload.go", "assay/call.go", "assay/states.go",
             "assay/porcupine.go", "assay/search.go"},
            R"(["{bin}/getset"])",
            "go build -o getset ./workload"};
  }
  if (language == ClientLanguage::kJava) {
    return {{"GetSet.java", "assay/Workload.java", "assay/Call.java", "assay/States.java",
             "assay/Search.java"},
            R"(["java", "-XX:-UsePerfData", "-jar", "{bin}/getset.jar"])",
            "javac -d classes GetSet.java assay/*.java && jar cfe getset.jar GetSet -C classes ."};
  }
  return {{"getset.py", "assay_workload.py", "assay_states.py"},
          R"(["python3", "{bin}/getset.py"])",
          ""};
}

std::vector<StarterProgram> starter_programs(const InitOptions& options) {
  std::vector<StarterProgram> programs{client_program(options.language)};
  if (options.workload) programs.push_back(workload_program(options.language));
  return programs;
}

std::string starter_description(const std::string& name, const InitOptions& options,
                                const std::optional<Image>& image) {
  std::string text = starter_text("starter.json");
  replace_first(text, client_program(ClientLanguage::kPython).command,
                client_program(options.language).command);
  replace_first(text, "starter", name);
  if (options.workload) {
    constexpr std::string_view kWorkloads = R"("workloads": {{
    "getset": {{"command": {}, "ops": {{"getset": "changes", "read": "observes"}}}}
  }},
  )";
    text.insert(text.find(R"("claims": )"),
                fmt::format(kWorkloads, workload_program(options.language).command));
  }
  if (image) {
    const size_t begin = text.find(R"("options": )");
    const size_t end = text.find('\n', text.find(R"("start": )"));
    text.replace(begin, end - begin, image_members(*image));
  }
  return text;
}

// Paths and texts; the description comes first, then the client.
std::vector<std::pair<std::string, std::string>> files_to_write(const std::string& name,
                                                                const InitOptions& options,
                                                                const std::optional<Image>& image) {
  std::vector<std::pair<std::string, std::string>> files;
  files.emplace_back(name + ".json", starter_description(name, options, image));
  for (const StarterProgram& program : starter_programs(options)) {
    for (const std::string& file : program.files)
      files.emplace_back(file, starter_text(std::filesystem::path(file).filename().string()));
  }
  if (options.language == ClientLanguage::kGo)
    files.emplace_back("go.mod", "module client\n\ngo 1.19\n");
  if (!image) files.emplace_back("store.py", starter_text("store.py"));
  return files;
}

std::string build_steps(const std::string& folder, const InitOptions& options) {
  std::string steps;
  for (const StarterProgram& program : starter_programs(options)) {
    if (!program.build.empty()) steps += fmt::format("  (cd {} && {})\n", folder, program.build);
  }
  return steps;
}

void print_dependency(ClientLanguage language) {
  if (language == ClientLanguage::kPython)
    return fmt::print(
        "\nThe library here is a copy. If you delete assay_*.py, Assay supplies its own "
        "version.\n");
  const std::string libraries = exec::share_folder() + "/libraries";
  fmt::print("\nThe library here is a copy. To get its fixes, depend on the package instead:\n");
  if (language == ClientLanguage::kGo) {
    fmt::print(
        "  go mod edit -require {0}@v0.0.0 -replace {0}={1}\n"
        "Then delete assay/, and import \"{0}/go\" in place of \"client/assay\".\n",
        "assay.invalid/libraries", libraries);
  } else {
    fmt::print(
        "  cp -r {}/java assay-java && mvn -f assay-java install\n"
        "Then delete assay/, and add the dependency assay:assay-client:{}.\n",
        libraries, ASSAY_VERSION);
  }
}

}  // namespace

int init_verb(const std::string& folder, const InitOptions& options) {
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
  if (options.image) {
    auto opened = open_image(*options.image);
    if (!opened) return fail(opened.error());
    image = std::move(*opened);
  }
  std::error_code error;
  if (!std::filesystem::create_directories(path, error))
    return reject(error ? "a directory that can be created (" + error.message() + ")"
                        : "a directory that does not exist yet");

  const auto files = files_to_write(name, options, image);
  for (const auto& [file, text] : files) {
    const std::filesystem::path to = path / file;
    std::filesystem::create_directories(to.parent_path(), error);
    if (!(std::ofstream(to) << text << std::flush))
      return fail(environment_error("cannot write " + to.string()));
    fmt::print("wrote {}\n", to.string());
  }
  print_dependency(options.language);
  if (image) {
    print_image_steps(*image, path / files[0].first, files[1].first, build_steps(path, options));
    return kExitValid;
  }
  fmt::print(
      "\nThese work as they are (they need python3):\n{1}"
      "  assay try {0}\n"
      "  assay run --target {0}{3} --nodes 3 --nemesis none --time-limit 10s\n"
      "Then make \"start\" run your store instead of store.py, and adapt {2}{4}.\n",
      (path / files[0].first).string(), build_steps(path, options), files[1].first,
      options.workload ? " --workload getset" : "",
      options.workload ? " and " + workload_program(options.language).files[0] : "");
  return kExitValid;
}

}  // namespace assay
