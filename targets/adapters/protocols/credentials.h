// The options that say how a client gets into a store: its login, and TLS.
//
// Options are stored and printed, so none holds a secret, and no error quotes one that might.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/base/settings_reader.h"
#include "targets/adapters/kv/tls_client.h"

namespace assay {

struct Credentials {
  std::string user;
  std::string password;
  std::optional<TlsClient> tls;
  std::string server_name;  // that certificates must have; empty: each node's host
};

// user, password-file, tls, cacert, cert, key and server-name.
std::vector<SettingInfo> credential_options(const std::string& default_user);

// Checks the files too. Errors begin with `owner` and the option. `password_variable`, if it is not
// empty, names an environment variable that holds a user's password when there is no file.
Result<Credentials> read_credentials(
    const std::string& owner, const std::vector<std::pair<std::string, std::string>>& options,
    const std::string& password_variable = "");

}  // namespace assay
