#include "results/schema.h"

#include <cstdio>

#include "checkers/history/json_text.h"
#include "harness/build_commit.h"
#include "harness/cli/verbs.h"
#include "harness/suite/planning/profile.h"
#include "targets/adapters/exec/description_schema.h"
#include "targets/backends/process/ssh/hosts.h"

namespace assay {

int schema_verb(const std::string& name) {
  if (name == "target" || name == "description") {  // what a user writes, and the target reads
    std::fputs(pretty_json(*parse_json(exec::description_schema(), "schema")).c_str(), stdout);
    return kExitValid;
  }
  if (name == "hosts") {
    std::printf("%s\n", std::string(hosts_schema()).c_str());
    return kExitValid;
  }
  if (name == "profile") {
    std::printf("%s\n", std::string(profile_schema()).c_str());
    return kExitValid;
  }
  const Schema* schema = find_schema(name);
  if (!schema) {
    std::string known;
    for (const Schema& s : all_schemas())
      known += (known.empty() ? "" : ", ") + std::string(s.name);
    return fail(
        input_error("unknown schema \"" + name + "\": expected one of " + known + ", target, hosts, profile"));
  }
  std::printf("%s\n", std::string(schema->text).c_str());
  return kExitValid;
}

int version_verb() {
  std::printf("assay %s\ncommit %s\n", ASSAY_VERSION, std::string(build_commit()).c_str());
  return kExitValid;
}

}  // namespace assay
