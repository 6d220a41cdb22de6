// Support for a cluster that runs already and may hold other people's data.
#pragma once

#include <memory>
#include <string>

#include "targets/api/target.h"

namespace assay::exec {

// Differs in every run, even with the same seed: leftover keys would look like anomalies.
std::string fresh_prefix();

// A client that puts `prefix` before every key that it sends, and removes it from responses.
std::unique_ptr<Client> with_key_prefix(std::unique_ptr<Client> client, std::string prefix);

}  // namespace assay::exec
