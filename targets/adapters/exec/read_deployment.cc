// Reads a description's files, daemons, image and supervisor.
#include <algorithm>
#include <filesystem>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/base/unmatched_name.h"
#include "checkers/history/finding_kinds.h"
#include "targets/adapters/exec/description_reader.h"
#include "targets/adapters/store_version.h"

namespace assay::exec {
namespace {

namespace fs = std::filesystem;
constexpr Nanos kRestartDelayMax = seconds(5);

RequiredFile read_required_file(DescriptionReader& in, const std::string& name, const Value& json) {
  in.word(name, {"requires", name}, true);
  RequiredFile file{name, in.text_with_placeholders(json["path"], {"requires", name, "path"}),
                    std::string(json.text_or("hint", ""))};
  file.imports = json.text_or("imports", "");
  if (json["where"] == Value("driver")) file.where = RequiredFile::Where::kDriver;
  if (json["where"] == Value("upload")) file.where = RequiredFile::Where::kUpload;
  return file;
}

// A placeholder may span lines, so it is the line after the longest beginning that can be filled.
int64_t first_wrong_line(DescriptionReader in, std::string_view text, const JsonPath& place) {
  constexpr size_t kPlaceholderBytesMax = 4096;
  size_t right = 0;
  for (size_t end = text.find('\n'); end != std::string_view::npos;
       end = text.find('\n', end + 1)) {
    in.error.reset();
    in.filled(Value(text.substr(right, end - right)), place);
    if (!in.error) right = end + 1;
    if (end > right + kPlaceholderBytesMax) break;
  }
  return 1 + std::ranges::count(text.substr(0, right), '\n');
}

ConfigFile read_config_file(DescriptionReader& in, const std::string& name, const Value& json,
                            const std::string& folder) {
  const fs::path path = fs::path(name).lexically_normal();
  if (!path.has_filename() || path.is_absolute() || path == "." || *path.begin() == ".." ||
      name.find('{') != std::string::npos)
    in.wrong({"files", name},
             "expected a plain path relative to the node's folder, found " + Value(name).to_json(),
             true);
  ConfigFile file{.path = path};
  size_t index = 0;
  for (const Value& line : json_items(json))
    file.text += in.text_with_placeholders(line, {"files", name, std::to_string(index++)}) + "\n";
  if (json.is_array()) return file;
  file.source = fs::path(folder) / json["template"].as_text();
  const JsonPath place{"files", name, "template"};
  const auto text = file_text(file.source);
  if (!text) in.wrong(place, "expected a readable template, found none at " + file.source);
  const bool was_right = !in.error;
  file.text = in.text_with_placeholders(Value(text.value_or("")), place);
  if (was_right && in.error)
    in.error->message +=
        fmt::format(" (in {}:{})", file.source, first_wrong_line(in, file.text, place));
  return file;
}

}  // namespace

void read_deployment(DescriptionReader& in, const Value& json, Description& d) {
  for (const auto& [name, file] : json_members(json["requires"]))
    d.required.push_back(read_required_file(in, std::string(name.text()), file));
  for (const RequiredFile& file : d.required) in.paths.emplace_back(file.name, file.path);
  for (const Value& port : json_items(json["ports"])) {
    const JsonPath path{"ports", std::to_string(in.ports.size())};
    in.word(port.as_text(), path, false);
    if (std::find(in.ports.begin(), in.ports.end(), port.as_text()) != in.ports.end())
      in.wrong(path, "expected each name once, found a second " + port.to_json());
    in.ports.emplace_back(port.as_text());
  }
  d.ports = in.ports;
  d.shares_hosts = json.bool_or("shares_hosts", false);
  for (const auto& daemon : json_members(json["daemons"])) {
    const std::string name(daemon.first.text());
    in.word(name, {"daemons", name}, true);
    d.daemons.push_back({name, in.command(json, {"daemons", name})});
  }
  for (const auto& [name, content] : json_members(json["files"]))
    d.files.push_back(read_config_file(in, std::string(name.text()), content, d.folder));
  d.endpoints = in.text_with_placeholders(json["endpoints"], {"endpoints"});
  d.user = in.text_with_placeholders(json["user"], {"user"});
  d.scratch = in.command(json, {"scratch"});
  d.bootstrap = in.command(json, {"bootstrap"});
  d.group_bootstrap = in.command(json, {"groups", in.group_kind, "bootstrap"});
  d.store_version = in.command(json, {"store_version"});
  d.version_min = json.text_or("version_min", "");
  if (json["version_min"].is_null()) return;
  if (!version_in(d.version_min))
    in.wrong({"version_min"},
             "expected a version such as \"3.5\", found " + json["version_min"].to_json());
  if (d.store_version.empty())
    in.wrong({"version_min"}, R"(expected a "store_version" beside it, found none)");
}

void read_image(DescriptionReader& in, const Value& json, Description& d) {
  d.image = in.text_with_placeholders(json["image"], {"image"});
  for (const char* member : {"args", "data"})
    if (json["image"].is_null() && !json[member].is_null())
      in.wrong({member}, R"(expected an "image" beside it, found none)", true);
  if (json["args"].is_array()) d.args = in.command(json, {"args"});
  if (d.args && !json["start"].is_null())
    in.wrong({"args"}, R"(expected it or "start", found both)", true);
  std::set<std::string> names;
  for (const Value& given : json_items(json["data"])) {
    const JsonPath place{"data", std::to_string(d.data.size())};
    fs::path path = fs::path(given.as_text()).lexically_normal();
    if (!path.has_filename()) path = path.parent_path();
    if (!path.is_absolute() || !path.has_filename() ||
        path.native().find_first_of("{\n") != std::string::npos)
      in.wrong(place, "expected an absolute directory of the image, without placeholders, found " +
                          given.to_json());
    if (!names.insert(path.filename()).second)
      in.wrong(place, "expected directories with distinct names, found a second " +
                          Value(path.filename().string()).to_json());
    d.data.push_back(path);
  }
}

void read_shutdown(DescriptionReader& in, const Value& json, Description& d) {
  const std::map<std::string_view, int> signals = {{"TERM", SIGTERM}, {"INT", SIGINT},
                                                   {"QUIT", SIGQUIT}, {"HUP", SIGHUP},
                                                   {"USR1", SIGUSR1}, {"USR2", SIGUSR2}};
  const Value& given = json["shutdown"];
  d.shutdown_command = in.command(json, {"shutdown", "command"});
  if (!d.shutdown_command.empty() && !given["signal"].is_null())
    in.wrong({"shutdown", "signal"}, R"(expected it or "command", found both)", true);
  d.shutdown.signal = d.shutdown_command.empty() ? signals.at(given.text_or("signal", "TERM")) : 0;
  // The script that joins them kills the rest when one exits, unless SIGTERM has ended it too.
  if (!json_members(json["daemons"]).empty() && d.shutdown.signal != SIGTERM)
    in.wrong({"shutdown", d.shutdown_command.empty() ? "signal" : "command"},
             R"(expected only "within" beside "daemons", which only SIGTERM stops in order)", true);
  d.shutdown.within = in.command_time_limit(json, {"shutdown", "within"}, d.shutdown.within);
}

void read_supervisor(DescriptionReader& in, const Value& json, Description& d) {
  const Value given = json["supervisor"].normalized();
  for (const Value& code : json_items(given["restart_on"]))
    d.supervisor.restart_on.insert(static_cast<int>(code.as_int()));
  d.supervisor.delay = in.duration(json, {"supervisor", "delay"}, d.supervisor.delay);
  if (d.supervisor.delay > kRestartDelayMax)
    in.wrong({"supervisor", "delay"},
             fmt::format("expected at most {}, found {}", format_duration(kRestartDelayMax),
                         given["delay"].to_json()));
}

void read_findings(const Value& json, Description& d) {
  const std::vector<std::string> kinds = finding_kinds();
  for (const auto& [text, meaning] : json_members(json["findings"])) {
    const auto kind = std::ranges::find(kinds, name_stem(meaning.as_text()), name_stem);
    d.findings.emplace_back(text.text(), kind == kinds.end() ? meaning.as_text() : *kind);
    if (kind == kinds.end())
      d.warnings.push_back(unmatched_name("findings", meaning.as_text(), "kind of finding", kinds));
  }
}

void read_harmless_lines(DescriptionReader& in, const Value& json, Description& d) {
  for (const Value& text : json_items(json["harmless"])) {
    if (text.as_text().find_first_not_of(" \t") == std::string_view::npos ||
        text.as_text().find('\n') != std::string_view::npos)
      in.wrong({"harmless", std::to_string(d.harmless.size())},
               fmt::format("expected part of one log line, found {:.60}", text.to_json()));
    d.harmless.emplace_back(text.as_text());
  }
}

}  // namespace assay::exec
