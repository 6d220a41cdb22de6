#include "harness/plan/store_set_up.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "targets/adapters/store_version.h"
#include "targets/api/secrets.h"
#include "targets/backends/process/ssh/shell_words.h"

namespace assay {

std::string store_version(const Plan& plan) {
  const Installation& installation = plan.target->installation();
  const CommandSpec command = installation.version_command();
  const auto uploads = installation.uploads();
  const bool uploaded = installation.image_archive(0) ||
                        std::ranges::find_first_of(command.argv, uploads) != command.argv.end();
  if (command.argv.empty() || plan.is_simulated() || (!plan.hosts.empty() && !uploaded)) return "";
  const auto printed = printed_version(command);
  return printed ? *printed : "unknown: " + printed.error().message;
}

std::string set_up_text(const Plan& plan) {
  if (!plan.starts_nodes || plan.is_simulated()) return "";
  std::string text = mask_secrets(store_version(plan));
  if (!text.empty()) text = fmt::format("version: {}\n", text);
  for (const NodeInfo& node : plan.layout.nodes) {
    const auto daemon = plan.target->daemons()->daemon(plan.layout, node);
    if (!daemon) continue;
    std::vector<std::string> words;
    for (const std::string& given : daemon->server.empty() ? daemon->argv : daemon->server) {
      // First, because a private value is found only while it is whole.
      const std::string word = mask_secrets(given);
      words.push_back(!words.empty() && words.back().starts_with('-') &&
                              words.back().find('=') == std::string::npos
                          ? hide_secrets(words.back(), hide_secrets(word))
                          : hide_secrets(word));
    }
    text += fmt::format("{}: {}\n", node.name, shell_line(words));
  }
  return text;
}

}  // namespace assay
