#include "results/files/schema.h"

#include <algorithm>
#include <cstdio>

#include "checkers/base/json_text.h"
#include "harness/build_commit.h"
#include "harness/cli/verbs.h"
#include "harness/suite/planning/profile.h"
#include "harness/suite/recording/night_state.h"
#include "harness/suite/recording/records.h"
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
  std::vector<Schema> schemas = all_schemas();
  schemas.insert(schemas.end(), {request_schema(), night_state_schema()});
  const auto schema = std::ranges::find(schemas, name, &Schema::name);
  if (schema == schemas.end()) {
    std::string known;
    for (const Schema& s : schemas) known += (known.empty() ? "" : ", ") + std::string(s.name);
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
