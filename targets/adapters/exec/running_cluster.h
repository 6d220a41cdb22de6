// Support for a cluster that runs already and may hold other people's data.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "targets/api/target.h"

namespace assay::exec {

// The nodes of "10.0.0.1:2379,[fd00::1]:2379". An input error starts with `setting`.
Result<std::vector<NodeInfo>> parse_endpoints(const std::string& list, const std::string& setting);

// Differs in every run, even with the same seed: leftover keys would look like anomalies.
std::string fresh_prefix();

// A client that puts `prefix` before every key that it sends, and removes it from responses.
std::unique_ptr<Client> with_key_prefix(std::unique_ptr<Client> client, std::string prefix);

}  // namespace assay::exec
