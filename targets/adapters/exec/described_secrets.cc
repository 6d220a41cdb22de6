#include "targets/adapters/exec/described_secrets.h"

#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <set>

#include "checkers/base/formatting.h"
#include "targets/adapters/exec/described_claims.h"
#include "targets/api/plain_values.h"
#include "targets/api/secrets.h"

namespace assay::exec {
namespace described_secrets {
namespace {

// Assay itself parses an image's name and a list of endpoints, and neither can hold a login.
bool is_read_by_assay(const Description& d, const std::string& option) {
  const std::string placeholder = fmt::format("{{option:{}}}", option);
  const auto reads_it = [&](const Description& other) { return is_read_by_assay(other, option); };
  return d.image == placeholder || d.endpoints == placeholder ||
         std::ranges::any_of(d.parts, reads_it) || std::ranges::any_of(d.layouts, reads_it);
}

void add_names(std::string_view text, std::set<std::string, std::less<>>& names) {
  const auto is_in_name = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  for (auto begin = text.begin(); begin != text.end();) {
    const auto end = std::find_if_not(begin, text.end(), is_in_name);
    names.emplace(begin, end);
    begin = std::find_if(end, text.end(), is_in_name);
  }
}

}  // namespace
}  // namespace described_secrets

bool is_private_setting(const Description& description, const std::string& option,
                        const std::string& value) {
  const Value& declared = description.options_json[option];
  const bool is_choice = !declared["values"].is_null() || !declared["range"].is_null();
  if (!declared.is_object() || is_choice || !is_private(option, value)) return false;
  const bool is_listed = declared.to_json().find(Value(value).to_json()) != std::string::npos;
  if (!takes_any_text(declared)) return !is_listed && !is_plain_word(value);
  const bool is_known = is_listed || described_secrets::is_read_by_assay(description, option);
  return !is_known || hide_secrets(option, value) != value;
}

std::string real_setting(const Value& option, const std::string& name, std::string value) {
  const auto fallback = option["default"].as_text();
  if (takes_any_text(option) && value == hide_secrets(name, fallback)) {
    value = fallback;
    note_secrets(name, value);
  }
  const auto real = unseal_secrets(name, value);
  return real ? *real : value;
}

void note_secrets_of(const Description& d, std::vector<const Command*> commands) {
  commands.insert(commands.end(), {&d.client, &d.status, &d.ready.command, &d.store_version});
  if (d.args) commands.push_back(&*d.args);
  if (d.membership) commands.push_back(&d.membership->leave);
  for (const ListedWorkload& workload : d.workloads) commands.push_back(&workload.command);
  for (const DescribedFault& fault : d.faults)
    commands.insert(commands.end(), {&fault.begin, &fault.end, &fault.verify, &fault.before_start,
                                     &fault.after_start});
  std::set<std::string, std::less<>> names;
  for (const Command* command : commands) {
    note_secrets(*command);
    for (const std::string& word : *command) described_secrets::add_names(word, names);
  }
  for (const ConfigFile& file : d.files) {
    note_secrets("", file.text);
    described_secrets::add_names(file.text, names);
  }
  for (const auto& [name, text] : d.env) {
    note_secrets(name, text);
    described_secrets::add_names(text, names);
  }
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view text = *entry, name = text.substr(0, text.find('='));
    // The store also inherits the private settings of a suite's other test cases.
    if (name.starts_with(kSecretReference.substr(1)))
      (void)unseal_secrets(name, fmt::format("${}", name));
    else if (names.contains(name))
      note_private(name, text.substr(std::min(name.size() + 1, text.size())));
  }
}

}  // namespace assay::exec
