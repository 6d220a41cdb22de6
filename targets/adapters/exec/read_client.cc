// Reads a description's client, operations and workloads.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/history/api_call.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/vocabulary.h"
#include "targets/adapters/exec/description_reader.h"
#include "targets/adapters/exec/placeholders.h"

namespace assay::exec {
namespace {

void read_protocol(DescriptionReader& in, const Value& client, Description& d) {
  std::vector<std::string_view> names;
  for (const ClientProtocol& protocol : client_protocols()) {
    names.push_back(protocol.name);
    if (protocol.name == client["protocol"].as_text()) d.protocol = &protocol;
  }
  if (d.protocol == nullptr)
    return in.wrong({"client", "protocol"},
                    fmt::format("expected one of {}, found {}", fmt::join(names, ", "),
                                client["protocol"].to_json()));
  for (const SettingInfo& option : d.protocol->options) {
    const Value& given = client[option.name];
    d.protocol_options.emplace_back(
        option.name, given.is_null()     ? option.fallback
                     : given.is_string() ? in.text_with_placeholders(given, {"client", option.name})
                                         : given.to_json());
  }
}

// Held and routing clients share a history, so the value must leave the store's promises alone.
bool only_stops_routing(const Value& claims) {
  constexpr std::string_view kOfClients[] = {"routing", "leader_only", "replica_reads",
                                             "safe_retries"};
  return claims["routing"] == Value(false) &&
         std::ranges::all_of(claims.as_object(), [&](const auto& claim) {
           return std::ranges::count(kOfClients, claim.first.text()) > 0;
         });
}

// The command with such a value of an option that nothing else uses; else empty.
Command held_client(const Value& json, Command command) {
  for (const auto& [name, option] : json_members(json["options"])) {
    const std::string placeholder = fmt::format("{{option:{}}}", name.text());
    const auto is_misplaced = [&](const std::pair<Symbol, Value>& member) {
      return (member.first.text() == "client") !=
             (member.second.to_json().find(placeholder) != std::string::npos);
    };
    if (std::ranges::any_of(json.as_object(), is_misplaced)) continue;
    for (const auto& [value, claims] : json_members(option["claims"])) {
      if (!only_stops_routing(claims)) continue;
      const std::string text = without_placeholders(value.text());
      for (std::string& word : command)
        for (size_t at = word.find(placeholder); at != std::string::npos;
             at = word.find(placeholder, at + text.size()))
          word.replace(at, placeholder.size(), text);
      return command;
    }
  }
  return {};
}

}  // namespace

void read_client(DescriptionReader& in, const Value& json, Description& d) {
  const Value& client = json["client"];
  if (client.is_array()) {
    d.client = in.command(json, {"client"});
    d.held_client = held_client(json, d.client);
    return;
  }
  std::vector<std::string> known{"command", "concurrent"};
  if (client["protocol"].is_null()) {
    d.client = in.command(json, {"client", "command"});
    d.held_client = held_client(json, d.client);
    d.concurrent = client.bool_or("concurrent", false);
    if (d.client.empty())
      in.wrong({"client"}, R"(expected a "command" or a "protocol", found neither)");
  } else {
    read_protocol(in, client, d);
    known = {"protocol"};
    for (const auto& option : d.protocol_options) known.push_back(option.first);
  }
  for (const auto& [name, value] : json_members(client))
    if (std::ranges::count(known, name.text()) == 0)
      in.wrong({"client", std::string(name.text())},
               fmt::format("expected one of {}, found {:?}", fmt::join(known, ", "), name.text()),
               true);
}

// By default a protocol serves all that it can, except what would need a missing claim.
void read_operations(DescriptionReader& in, const Value& json, Description& d) {
  if (json["ops"].is_array()) {
    d.ops.clear();
  } else if (d.protocol != nullptr) {
    d.ops = d.protocol->ops;
    d.names_its_ops = false;
    if (json["views"].is_object())  // it is read with `list`, and filled with `load`
      for (const Symbol op : {f::list, f::load})
        if (d.protocol->serves(op) && std::ranges::count(d.ops, op) == 0) d.ops.push_back(op);
    std::erase_if(d.ops, [&claims = json["claims"]](Symbol op) {
      if (is_api_call(op)) return claims["api"].is_null();
      if (is_lease_call(op)) return true;  // only `ops` can say that a store has leases
      return is_multi_step(op)
                 ? claims["isolation"].is_null()
                 : (op == f::watch || op == f::compact) && !claims.bool_or("watch", false);
    });
  }
  for (const Value& op : json_items(json["ops"])) {
    if (d.protocol != nullptr && !d.protocol->serves(op.as_symbol()))
      in.wrong({"ops", std::to_string(d.ops.size())},
               fmt::format("expected an operation of the protocol {}, found {}", d.protocol->name,
                           op.to_json()));
    d.ops.push_back(op.as_symbol());
  }
  for (const auto& [key, view] : json_members(json["views"])) {
    const std::string name(key.text());
    in.word(name, {"views", name}, true);
    if (d.protocol != nullptr && name != d.protocol->view)
      in.wrong({"views", name},
               fmt::format("expected a view of the protocol {} ({}), found {:?}", d.protocol->name,
                           d.protocol->view.empty() ? "it has none" : d.protocol->view, name),
               true);
    d.views.push_back({name, view.bool_or("synchronous", false),
                       in.command_time_limit(json, {"views", name, "within"}, seconds(10)),
                       view.bool_or("by_value", false)});
    if (d.protocol != nullptr && d.views.back().by_value)
      in.wrong({"views", name, "by_value"},
               "expected a client program, found the protocol " + d.protocol->name, true);
  }
}

ListedWorkload read_listed_workload(DescriptionReader& in, const Value& json, Symbol key,
                                    const Description& d) {
  const std::string name(key.text());
  in.word(name, {"workloads", name}, true);
  if (name.size() > 40)
    in.wrong({"workloads", name}, "expected a name of up to 40 characters, found a longer one",
             true);
  ListedWorkload listed{name, in.command(json, {"workloads", name, "command"})};
  for (const auto& [call, effect] : json_members(json["workloads"][name]["ops"])) {
    const JsonPath place{"workloads", name, "ops", std::string(call.text())};
    in.word(call.text(), place, true);
    if (has_special_meaning(call))
      in.wrong(place, "expected a new name, found that of a built-in operation", true);
    if (d.protocol != nullptr && (std::ranges::count(d.protocol->ops, call) == 0 || call == f::add))
      in.wrong(place,
               "expected a client program that serves it, found the protocol " + d.protocol->name,
               true);
    listed.calls.push_back({call, effect == Value("changes")});
  }
  if (listed.command.empty() && !listed.calls.empty())
    in.wrong({"workloads", name}, R"(expected a "command" beside "ops", found none)");
  if (!listed.command.empty() && std::ranges::all_of(listed.calls, &OwnCall::changes))
    in.wrong({"workloads", name}, R"(expected "ops" with one that "observes", found none)");
  return listed;
}

// A time to live means nothing unless keys expire, so the operation claims its workload.
void list_implied_workloads(Description& d) {
  const auto serves = [&](Symbol op) { return std::ranges::count(d.ops, op) > 0; };
  const ListedWorkload expiry{"ttl"};
  if (serves(f::put_ttl) && serves(f::read) &&
      std::ranges::count(d.workloads, expiry.name, &ListedWorkload::name) == 0)
    d.workloads.push_back(expiry);
}

}  // namespace assay::exec
