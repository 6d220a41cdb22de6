#include "targets/adapters/exec/description.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <sstream>

#include "checkers/history/action_names.h"
#include "checkers/history/api_call.h"
#include "checkers/history/option_role.h"
#include "checkers/history/fault_traits.h"
#include "checkers/history/formatting.h"
#include "checkers/history/history.h"
#include "checkers/history/json_schema.h"
#include "checkers/history/json_text.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/vocabulary.h"
#include "targets/adapters/exec/daemon_faults.h"
#include "targets/adapters/exec/described_claims.h"
#include "targets/adapters/exec/described_groups.h"
#include "targets/adapters/exec/placeholders.h"
#include "targets/adapters/operator_action.h"
#include "targets/adapters/store_version.h"
#include "targets/api/api_features.h"
#include "targets/api/log_pattern.h"

namespace assay::exec {
namespace {

namespace fs = std::filesystem;
constexpr Nanos kFaultMax = seconds(300);  // for a command of a fault
constexpr size_t kLayoutsMax = 16;
constexpr size_t kMomentBytesMax = 200;
using Path = std::vector<std::string>;

bool is_word(std::string_view text) {
  return !text.empty() && std::all_of(text.begin(), text.end(), [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '-' || c == '_';
  });
}

std::optional<std::string> file_text(const std::string& file) {
  std::ifstream stream(file);
  std::ostringstream text;
  std::error_code ignored;
  if (!stream || fs::is_directory(file, ignored)) return std::nullopt;
  if (stream.peek() != EOF && !(text << stream.rdbuf())) return std::nullopt;
  return text.str();
}

// Reads a document that fits the schema; what a schema cannot say is judged here. Keeps the first
// error.
class Reader {
 public:
  Reader(std::string_view text, const std::string& file) : text_(text), file_(file) {}

  Result<Description> read_with_layouts(const Value& json) {
    if (json["layouts"].is_null()) return read_with_groups(json);
    if (const size_t count = members(json["layouts"]).size(); count == 0 || count > kLayoutsMax)
      wrong({"layouts"}, fmt::format("expected 1 to {} layouts, found {}", kLayoutsMax, count));
    if (!json["options"][kLayoutOption].is_null())
      wrong({"options", kLayoutOption}, R"(expected it or "layouts", found both)", true);
    if (error_) return *error_;
    std::vector<Description> layouts;
    for (const auto& [name, layout] : members(json["layouts"])) {
      Reader reader = *this;
      reader.layout_name_ = name.text();
      reader.layout_ = layout;
      const Path place{"layouts", reader.layout_name_};
      const Value whole = description_for_layout(json, reader.layout_name_);
      reader.word(name.text(), place, true);
      if (whole["start"].is_null() && whole["image"].is_null() && whole["groups"].is_null())
        reader.wrong(place, R"(expected "start", "image" or "groups", found none)");
      auto read = reader.read_with_groups(whole);
      if (!read) return read;
      layouts.push_back(std::move(*read));
    }
    Description usual = layouts.front();
    usual.layouts = std::move(layouts);
    return usual;
  }

 private:
  Result<Description> read_with_groups(const Value& json) {
    groups_ = described_groups(json, [this](const Path& path, const std::string& message) { wrong(path, message); });
    if (groups_.empty()) return read(json);
    std::vector<Description> parts;
    for (const auto& [kind, group] : json["groups"].as_object()) {
      Reader reader = *this;
      reader.group_kind_ = kind.text();
      reader.group_ = group;
      auto part = reader.read(description_for_group(json, reader.group_kind_));
      if (!part) return part;
      parts.push_back(std::move(*part));
    }
    Description whole = parts.front();
    whole.parts = std::move(parts);
    return whole;
  }

  Result<Description> read(const Value& json) {
    Description d{.groups = groups_, .group_kind = group_kind_};
    d.file = file_;
    d.folder = fs::absolute(file_).lexically_normal().parent_path();
    d.name = json["name"].as_text();
    word(d.name, {"name"}, false);
    d.summary = json.text_or("summary", "the store described in " + file_);
    options(json["options"], d);
    deployment(json, d);
    image(json, d);
    d.start = command(json, {"start"});
    for (const auto& [name, value] : members(json["env"])) {
      d.env[std::string(name.text())] = value.as_text();
      filled(value, {"env", std::string(name.text())});
    }
    d.nodes_max = static_cast<int>(std::min<int64_t>(json.normalized().int_or("nodes_max", d.nodes_max), d.nodes_max));
    d.install = command(json, {"install"});
    d.wipe = command(json, {"wipe"});
    d.stop = command(json, {"stop"});
    d.ready.tcp = json["ready"].bool_or("tcp", true);
    d.ready.command = command(json, {"ready", "command"});
    d.ready.within = duration(json, {"ready", "within"}, d.ready.within);
    if (!d.ready.tcp && d.ready.command.empty())
      wrong({"ready"}, "expected a \"command\" when \"tcp\" is false, found none");
    d.logs = command(json, {"logs"});
    d.binaries = command(json, {"binaries"});
    for (const auto& [text, meaning] : members(json["findings"]))
      d.findings.emplace_back(text.text(), meaning.as_text());
    client(json, d);
    d.client_status = json["status"] == Value("client") || (json["status"].is_null() && d.protocol != nullptr);
    d.status = command(json, {"status"});
    d.diagnose = command(json, {"diagnose"});
    operations(json, d);
    for (const auto& workload : members(json["workloads"])) d.workloads.push_back(listed_workload(json, workload.first, d));
    if (d.ops.empty() && d.workloads.empty()) wrong({"ops"}, R"(expected an operation or "workloads", found neither)");
    d.hashes = std::erase(d.ops, kHashOp) > 0;
    for (const auto& [code, meaning] : members(json["errors"])) {
      d.errors[std::string(code.text())] = {meaning["definite"].as_bool(),
                                            std::string(meaning.text_or("class", code.text()))};
    }
    claims(json, d);
    faults(json, d);
    for (const auto& named : members(json["actions"])) d.faults.push_back(action(json, std::string(named.first.text())));
    moments(json, d);
    if (json["membership"].is_object()) d.membership = membership(json);
    if (error_) return *error_;
    return d;
  }

  static const Value::Object& members(const Value& value) {
    static const Value::Object none;
    return value.is_object() ? value.as_object() : none;
  }
  static const Value::Array& items(const Value& value) {
    static const Value::Array none;
    return value.is_array() ? value.as_array() : none;
  }

  void wrong(Path path, const std::string& message, bool of_name = false) {
    if (error_) return;
    if (!group_[path[0]].is_null() && path[0] != "bootstrap") path.insert(path.begin(), {"groups", group_kind_});
    const Value& of_layout = path[0] == "claims" && path.size() > 1 ? layout_["claims"][path[1]] : layout_[path[0]];
    if (!of_layout.is_null()) path.insert(path.begin(), {"layouts", layout_name_});
    std::string dotted;
    for (const std::string& step : path) dotted += (dotted.empty() ? "" : ".") + step;
    error_ = input_error(file_ + ":" + locate_json(text_, path, of_name) + ": " + dotted + ": " +
                         message);
  }

  void word(std::string_view text, const Path& path, bool of_name) {
    if (is_word(text)) return;
    wrong(path, "expected letters, digits, - and _, found " + Value(text).to_json(), of_name);
  }

  // Placeholders are tried with nodes that do not matter.
  void filled(const Value& text, const Path& path) {
    static const Layout layout{
        .nodes = {{0, "n1", "10.0.0.1", 1, 2, "/n1"}, {1, "n2", "10.0.0.2", 1, 2, "/n2"}}};
    const bool changes_member =
        path.size() > 1 && path[0] == "membership" && (path[1] == "add" || path[1] == "remove");
    auto done = fill(text.as_text(), {layout, layout.nodes[0], file_, settings_, ports_, paths_,
                                      changes_member ? &layout.nodes[1] : nullptr, groups_});
    if (!done) wrong(path, done.error().message);
  }

  // An array of texts with placeholders.
  Command command(const Value& json, Path path) {
    const Value* value = &json;
    for (const std::string& step : path) value = &(*value)[step];
    Command command;
    for (const Value& word : items(*value)) {
      path.push_back(std::to_string(command.size()));
      filled(word, path);
      path.pop_back();
      command.emplace_back(word.as_text());
    }
    path.emplace_back("0");
    if (!command.empty() && command[0].empty()) wrong(path, "expected a program, found \"\"");
    return command;
  }

  Nanos duration(const Value& json, const Path& path, Nanos fallback) {
    const Value* value = &json;
    for (const std::string& step : path) value = &(*value)[step];
    if (!value->is_string()) return fallback;
    const auto parsed = parse_duration(std::string(value->as_text()));
    if (parsed && *parsed > Nanos{}) return *parsed;
    wrong(path, "expected a duration such as 10s or 500ms, found " + value->to_json());
    return fallback;
  }

  std::string text_with_placeholders(const Value& value, const Path& path) {
    if (!value.is_string()) return "";
    filled(value, path);
    return std::string(value.as_text());
  }

  void client(const Value& json, Description& d) {
    const Value& client = json["client"];
    if (client.is_array()) {
      d.client = command(json, {"client"});
      return;
    }
    std::vector<std::string> known{"command", "concurrent"};
    if (client["protocol"].is_null()) {
      d.client = command(json, {"client", "command"});
      d.concurrent = client.bool_or("concurrent", false);
      if (d.client.empty()) wrong({"client"}, R"(expected a "command" or a "protocol", found neither)");
    } else {
      protocol(client, d);
      known = {"protocol"};
      for (const auto& option : d.protocol_options) known.push_back(option.first);
    }
    for (const auto& [name, value] : members(client))
      if (std::ranges::count(known, name.text()) == 0)
        wrong({"client", std::string(name.text())},
              fmt::format("expected one of {}, found {:?}", fmt::join(known, ", "), name.text()), true);
  }

  void protocol(const Value& client, Description& d) {
    std::vector<std::string_view> names;
    for (const ClientProtocol& protocol : client_protocols()) {
      names.push_back(protocol.name);
      if (protocol.name == client["protocol"].as_text()) d.protocol = &protocol;
    }
    if (d.protocol == nullptr)
      return wrong({"client", "protocol"},
                   fmt::format("expected one of {}, found {}", fmt::join(names, ", "), client["protocol"].to_json()));
    for (const SettingInfo& option : d.protocol->options) {
      const Value& given = client[option.name];
      d.protocol_options.emplace_back(option.name, given.is_null()     ? option.fallback
                                                   : given.is_string() ? text_with_placeholders(given, {"client", option.name})
                                                                       : given.to_json());
    }
  }

  // By default a protocol serves all that it can, except what would need a missing claim.
  void operations(const Value& json, Description& d) {
    if (json["ops"].is_array()) {
      d.ops.clear();
    } else if (d.protocol != nullptr) {
      d.ops = d.protocol->ops;
      std::erase_if(d.ops, [&claims = json["claims"]](Symbol op) {
        if (is_api_call(op)) return claims["api"].is_null();
        if (is_lease_call(op)) return true;  // only `ops` can say that a store has leases
        return is_multi_step(op) ? claims["isolation"].is_null()
                                 : (op == f::watch || op == f::compact) && !claims.bool_or("watch", false);
      });
    }
    for (const Value& op : items(json["ops"])) {
      if (d.protocol != nullptr && std::ranges::count(d.protocol->ops, op.as_symbol()) == 0)
        wrong({"ops", std::to_string(d.ops.size())},
              fmt::format("expected an operation of the protocol {}, found {}", d.protocol->name, op.to_json()));
      d.ops.push_back(op.as_symbol());
    }
  }

  ListedWorkload listed_workload(const Value& json, Symbol key, const Description& d) {
    const std::string name(key.text());
    word(name, {"workloads", name}, true);
    if (name.size() > 40) wrong({"workloads", name}, "expected a name of up to 40 characters, found a longer one", true);
    ListedWorkload listed{name, command(json, {"workloads", name, "command"})};
    for (const auto& [call, effect] : members(json["workloads"][name]["ops"])) {
      const Path place{"workloads", name, "ops", std::string(call.text())};
      word(call.text(), place, true);
      if (has_special_meaning(call)) wrong(place, "expected a new name, found that of a built-in operation", true);
      if (d.protocol != nullptr && (std::ranges::count(d.protocol->ops, call) == 0 || call == f::add))
        wrong(place, "expected a client program that serves it, found the protocol " + d.protocol->name, true);
      listed.calls.push_back({call, effect == Value("changes")});
    }
    if (listed.command.empty() && !listed.calls.empty()) wrong({"workloads", name}, R"(expected a "command" beside "ops", found none)");
    if (!listed.command.empty() && std::ranges::all_of(listed.calls, &OwnCall::changes))
      wrong({"workloads", name}, R"(expected "ops" with one that "observes", found none)");
    return listed;
  }

  void deployment(const Value& json, Description& d) {
    for (const auto& [name, file] : members(json["requires"]))
      d.required.push_back(required_file(std::string(name.text()), file));
    for (const RequiredFile& file : d.required) paths_.emplace_back(file.name, file.path);
    for (const Value& port : items(json["ports"])) {
      const Path path{"ports", std::to_string(ports_.size())};
      word(port.as_text(), path, false);
      if (std::find(ports_.begin(), ports_.end(), port.as_text()) != ports_.end())
        wrong(path, "expected each name once, found a second " + port.to_json());
      ports_.emplace_back(port.as_text());
    }
    d.ports = ports_;
    for (const auto& daemon : members(json["daemons"])) {
      const std::string name(daemon.first.text());
      word(name, {"daemons", name}, true);
      d.daemons.push_back({name, command(json, {"daemons", name})});
    }
    for (const auto& [name, content] : members(json["files"]))
      d.files.push_back(config_file(std::string(name.text()), content, d.folder));
    d.endpoints = text_with_placeholders(json["endpoints"], {"endpoints"});
    d.user = text_with_placeholders(json["user"], {"user"});
    d.scratch = command(json, {"scratch"});
    d.declares_scratch = json["scratch"].is_array();
    d.bootstrap = command(json, {"bootstrap"});
    d.group_bootstrap = command(json, {"groups", group_kind_, "bootstrap"});
    d.store_version = command(json, {"store_version"});
    d.version_min = json.text_or("version_min", "");
    if (json["version_min"].is_null()) return;
    if (!version_in(d.version_min))
      wrong({"version_min"}, "expected a version such as \"3.5\", found " + json["version_min"].to_json());
    if (d.store_version.empty()) wrong({"version_min"}, R"(expected a "store_version" beside it, found none)");
  }

  void image(const Value& json, Description& d) {
    d.image = text_with_placeholders(json["image"], {"image"});
    for (const char* member : {"args", "data"})
      if (json["image"].is_null() && !json[member].is_null())
        wrong({member}, R"(expected an "image" beside it, found none)", true);
    if (json["args"].is_array()) d.args = command(json, {"args"});
    if (d.args && !json["start"].is_null()) wrong({"args"}, R"(expected it or "start", found both)", true);
    std::set<std::string> names;
    for (const Value& given : items(json["data"])) {
      const Path place{"data", std::to_string(d.data.size())};
      fs::path path = fs::path(given.as_text()).lexically_normal();
      if (!path.has_filename()) path = path.parent_path();
      if (!path.is_absolute() || !path.has_filename() || path.native().find_first_of("{\n") != std::string::npos)
        wrong(place, "expected an absolute directory of the image, without placeholders, found " + given.to_json());
      if (!names.insert(path.filename()).second)
        wrong(place, "expected directories with distinct names, found a second " + Value(path.filename().string()).to_json());
      d.data.push_back(path);
    }
  }

  RequiredFile required_file(const std::string& name, const Value& json) {
    word(name, {"requires", name}, true);
    RequiredFile file{name, text_with_placeholders(json["path"], {"requires", name, "path"}),
                      std::string(json.text_or("hint", ""))};
    if (json["where"] == Value("driver")) file.where = RequiredFile::Where::kDriver;
    if (json["where"] == Value("upload")) file.where = RequiredFile::Where::kUpload;
    return file;
  }

  ConfigFile config_file(const std::string& name, const Value& json, const std::string& folder) {
    const fs::path path = fs::path(name).lexically_normal();
    if (!path.has_filename() || path.is_absolute() || path == "." || *path.begin() == ".." ||
        name.find('{') != std::string::npos)
      wrong({"files", name},
            "expected a plain path relative to the node's folder, found " + Value(name).to_json(), true);
    ConfigFile file{.path = path};
    size_t index = 0;
    for (const Value& line : items(json))
      file.text += text_with_placeholders(line, {"files", name, std::to_string(index++)}) + "\n";
    if (json.is_array()) return file;
    file.source = fs::path(folder) / json["template"].as_text();
    const Path place{"files", name, "template"};
    const auto text = file_text(file.source);
    if (!text) wrong(place, "expected a readable template, found none at " + file.source);
    file.text = text_with_placeholders(Value(text.value_or("")), place);
    return file;
  }

  void options(const Value& json, Description& d) {
    for (const auto& [name, option] : members(json)) {
      const std::string text(name.text());
      word(text, {"options", text}, true);
      for (const Value& value : items(option["values"])) d.option_values[text].emplace_back(value.as_text());
      d.options.push_back({text, std::string(option["default"].as_text()),
                           std::string(option.text_or("summary", "")),
                           option.bool_or("canary", false)});
      for (const Value& value : items(option["stress"]))
        d.options.back().stress.emplace_back(value.as_text());
      roles(option, d.options.back());
      settings_.emplace_back(text, d.options.back().fallback);
    }
  }

  void roles(const Value& json, SettingInfo& option) {
    for (const auto& [key, values] : members(json["roles"])) {
      const std::string name(key.text());
      const auto role = parse_option_role(name);
      if (!role) {
        wrong({"options", option.name, "roles", name}, role.error().message);
        continue;
      }
      for (const Value& value : items(values)) {
        if (json["values"].is_array() && std::ranges::count(items(json["values"]), value) == 0)
          wrong({"options", option.name, "roles", name},
                "expected one of " + json["values"].to_json() + ", found " + value.to_json());
        option.roles[*role].emplace_back(value.as_text());
      }
    }
  }

  void check_damage(const DamageClaim& claim) {
    if (claim.files.empty() || !is_data_pattern(claim.files))
      wrong({"claims", "damage"}, "expected \"files\" to be a glob pattern of up to 255 bytes, relative to {folder}/data, found " +
                                      Value(claim.files).to_json());
    if (claim.kinds.empty()) wrong({"claims", "damage"}, "expected at least one of \"kinds\", found none");
  }

  void message_claims(const Value& json, Description& d) {
    const auto serves = [&](Symbol op) { return std::ranges::count(d.ops, op) > 0; };
    const bool has_queue = std::ranges::any_of(d.ops, is_queue_call);
    std::vector<Symbol> needed;
    if (std::ranges::any_of(d.ops, is_log_call)) needed = {f::log_append, f::log_poll};
    if (has_queue) needed.insert(needed.end(), {f::enqueue, f::dequeue});
    if (json["claims"]["delivery"] == Value(to_string(Delivery::kAtLeastOnce)) && has_queue) needed.push_back(f::ack);
    for (const Symbol op : needed)
      if (!serves(op)) wrong({"ops"}, fmt::format("expected {:?} beside the other operations, found none", op.text()));
    if (has_queue && json["claims"]["delivery"].is_null())
      wrong({"claims"}, R"(expected "delivery" because "ops" has a queue, found none)");
    for (const char* claim : {"delivery", "fifo", "redelivery_time"})
      if (!has_queue && !json["claims"][claim].is_null())
        wrong({"claims", claim}, R"(expected enqueue and dequeue in "ops", found neither)", true);
    const Nanos redelivery = d.claims.redelivery_time;
    if (redelivery > kFaultMax)
      wrong({"claims", "redelivery_time"},
            fmt::format("expected at most {}, found {}", format_duration(kFaultMax), format_duration(redelivery)));
  }

  void claims(const Value& json, Description& d) {
    const Value& claims = json["claims"];
    d.claims = described_claims(claims);
    for (const ClaimInfo& claim : all_claims())
      if (claim.syntax.is_duration) duration(json, {"claims", std::string(claim.name)}, {});
    if (std::ranges::any_of(d.ops, is_multi_step) == d.claims.isolation.empty()) {
      wrong({"claims"}, d.claims.isolation.empty()
                            ? R"(expected "isolation" because "ops" has list-txn or register-txn, found none)"
                            : R"(expected list-txn or register-txn in "ops" because "isolation" is claimed, found neither)");
    }
    for (const ApiFeature feature : d.claims.api) {
      if (api_features_of(d.claims).contains(feature)) continue;
      const char* needed = !d.claims.orderable                             ? R"(the claim "orderable")"
                           : d.claims.api.contains(ApiFeature::kRevisions) ? R"(the claim "watch")"
                                                                           : R"(the feature "revisions")";
      wrong({"claims", "api"}, fmt::format(R"(expected {} because of "{}", found none)", needed, to_string(feature)));
    }
    message_claims(json, d);
    d.options_json = json["options"];
    if (d.claims.recovery_time > seconds(86'400))
      wrong({"claims", "recovery_time"}, "expected at most 24h, found " + claims["recovery_time"].to_json());
    for (const DamageClaim& claim : d.claims.damage) check_damage(claim);
    const bool has_status = d.client_status || !d.status.empty() || std::ranges::any_of(groups_, &NodeGroup::leads);
    if (d.claims.election_timeout_min > Nanos{} && !has_status) {
      wrong({"claims", "election_timeout_min"},
            "expected a \"status\" that reports the leader, found none");
    }
  }

  void faults(const Value& json, Description& d) {
    for (const auto& [name, fault] : members(json["faults"])) {
      const std::string kind(name.text());
      word(kind, {"faults", kind}, true);
      if (is_reserved_fault_name(kind))
        wrong({"faults", kind}, "expected a name that no built-in fault uses", true);
      DescribedFault& own = d.faults.emplace_back();
      own.kind = kind;
      own.summary = fault.text_or("summary", "a custom fault");
      own.traits = traits_from_value(fault);
      // Only a stated "never" counts, and not against the exit that the fault is there to cause.
      own.may_exit = fault["may_stop"].is_null() || own.traits.may_stop != MayStop::kNever ||
                     own.traits.effect == FaultEffect::kCrash || own.traits.effect == FaultEffect::kPowerLoss;
      own.lasts = !fault["end"].is_null() || !fault["daemon"].is_null();
      fault_victims(fault, own);
      if (strikes_this_group(own)) fault_commands(json, own);
      own.within = command_time_limit(json, {"faults", kind, "within"}, own.within);
    }
  }

  DescribedFault action(const Value& json, const std::string& kind) {
    const Value& given = json["actions"][kind];
    const Path place{"actions", kind};
    word(kind, place, true);
    if (is_reserved_action_name(kind) || !json["faults"][kind].is_null())
      wrong(place, fmt::format(R"(expected a name other than "all", "none" and those of built-in and custom faults, found {:?})", kind), true);
    DescribedFault own{operator_action(kind, std::string(given.text_or("summary", "an action")))};
    own.may_exit = false;
    fault_victims(given, own);
    if (strikes_this_group(own)) {
      own.begin = command(json, given.is_array() ? place : Path{"actions", kind, "command"});
      own.verify = command(json, {"actions", kind, "verify"});
    }
    own.within = command_time_limit(json, {"actions", kind, "within"}, own.within);
    return own;
  }

  void moments(const Value& json, Description& d) {
    for (const Value& moment : items(json["moments"])) {
      const Path place{"moments", std::to_string(d.moments.size())};
      const std::string& text = d.moments.emplace_back(moment.as_text());
      if (text.size() > kMomentBytesMax)
        wrong(place, fmt::format("expected at most {} bytes, found {}", kMomentBytesMax, text.size()));
      if (std::ranges::none_of(masked_line(text), [](unsigned char c) { return std::isalpha(c) != 0; }) ||
          text.find_first_of("\r\n") != std::string::npos)
        wrong(place, "expected part of one log line, with an ASCII word that has no digits, found " + moment.to_json());
    }
  }

  // Another group may lack the files and daemons that its commands name.
  bool strikes_this_group(const OwnFault& own) const {
    return groups_.empty() || own.reach.covers(*std::ranges::find(groups_, group_kind_, &NodeGroup::kind));
  }

  Nanos command_time_limit(const Value& json, const Path& path, Nanos fallback) {
    const Nanos limit = duration(json, path, fallback);
    if (limit > kFaultMax)
      wrong(path, "expected at most " + format_duration(kFaultMax) + ", found " + format_duration(limit));
    return limit;
  }

  void fault_victims(const Value& fault, DescribedFault& own) {
    if (fault["victims"].is_array()) own.victims.clear();
    for (const Value& selector : items(fault["victims"])) own.victims.emplace_back(selector.as_text());
    if (fault["group"].is_null()) return;
    own.reach = {GroupType::kStateless, std::string(fault["group"].as_text())};
    if (own.reach.kind.empty() || std::ranges::none_of(groups_, [&](const auto& group) { return own.reach.covers(group); }))
      wrong({own.is_action ? "actions" : "faults", own.kind, "group"},
            fmt::format(R"(expected a member of "groups" that is not external, found {:.60})", fault["group"].to_json()));
  }

  void fault_commands(const Value& json, DescribedFault& own) {
    const Value& fault = json["faults"][own.kind];
    own.begin = command(json, {"faults", own.kind, "begin"});
    own.end = command(json, {"faults", own.kind, "end"});
    own.verify = command(json, {"faults", own.kind, "verify"});
    if (fault["daemon"].is_null() && fault["signal"].is_null()) return;
    if (!own.begin.empty() || !own.end.empty() || !own.verify.empty())
      wrong({"faults", own.kind}, R"(expected commands, or "daemon" and "signal", found both)");
    own.daemon = fault.text_or("daemon", "");
    if ((own.daemon == kStartDaemon) != json["daemons"][own.daemon].is_null())
      wrong({"faults", own.kind, "daemon"},
            fmt::format(R"(expected either "start" or a member of "daemons"{}, found {:.60})",
                        groups_.empty() ? "" : " of the group " + group_kind_, fault["daemon"].to_json()));
    const auto made =
        daemon_fault_commands(own.daemon, fault["signal"] == Value("STOP") ? DaemonSignal::kStop : DaemonSignal::kKill);
    std::tie(own.begin, own.end, own.verify) = std::tie(made.begin, made.end, made.verify);
  }

  MembershipCommands membership(const Value& json) {
    for (const auto& [name, fault] : members(json["faults"]))
      if (traits_of(HistoryHeader{}, name.text()).effect == FaultEffect::kMembership)
        wrong({"faults", std::string(name.text())}, "expected a name that no built-in fault uses", true);
    MembershipCommands made{.list = command(json, {"membership", "list"}),
                            .remove = command(json, {"membership", "remove"}),
                            .add = command(json, {"membership", "add"}),
                            .start = command(json, {"membership", "start"})};
    if (std::ranges::none_of(made.remove, [](const auto& word) { return word.find("{member:") != word.npos; }))
      wrong({"membership", "remove"}, "expected {member:FORMAT} to name the node to remove, found none");
    if (json["membership"]["order"] == Value("start-first")) made.order = JoinOrder::kStartFirst;
    made.out_max = static_cast<int>(json["membership"].normalized().int_or("out_max", made.out_max));
    made.within = command_time_limit(json, {"membership", "within"}, made.within);
    return made;
  }

  std::string_view text_;
  const std::string& file_;
  TargetInfo::Settings settings_, paths_;
  std::vector<std::string> ports_;
  std::vector<NodeGroup> groups_;
  std::string group_kind_;  // whose part is being read
  Value group_;
  std::string layout_name_;  // likewise
  Value layout_;
  std::optional<Error> error_;
};

}  // namespace

Result<Description> parse_description(std::string_view text, const std::string& file) {
  const auto json = parse_config(text, file);
  if (!json) return json.error();
  if (auto valid = validate(*json, description_schema(), text, file); !valid) return valid.error();
  return Reader(text, file).read_with_layouts(*json);
}

Result<Description> read_description(const std::string& file) {
  const auto text = file_text(file);
  if (!text) return input_error(file + ": expected a target description, found no readable file");
  if (text->empty()) return input_error(file + ": expected a target description, found an empty file");
  return parse_description(*text, file);
}

}  // namespace assay::exec
