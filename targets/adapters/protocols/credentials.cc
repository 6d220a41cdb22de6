#include "targets/adapters/protocols/credentials.h"

#include <array>
#include <cstdlib>
#include <fstream>

#include "checkers/base/formatting.h"
#include "targets/api/secrets.h"

namespace assay {

std::vector<SettingInfo> credential_options(const std::string& default_user) {
  return {{"user", default_user, "the user to log in as"},
          {"password-file", "", "file whose first line is the password"},
          {"tls", "false", "use TLS; the options below imply it"},
          {"cacert", "", "PEM file of the CAs that sign the servers' certificates"},
          {"cert", "", "PEM file of the client certificate"},
          {"key", "", "PEM file of the client certificate's key"},
          {"server-name", "", "the name in the servers' certificates, if not each node's address"}};
}

Result<Credentials> read_credentials(
    const std::string& owner, const std::vector<std::pair<std::string, std::string>>& options,
    const std::string& password_variable) {
  const auto wrong = [&](std::string_view option, std::string_view wanted, std::string_view found) {
    return input_error(fmt::format("{}.{}: expected {}, found {}", owner, option, wanted, found));
  };
  for (const auto& [option, text] : options)
    if (text.find("-----BEGIN") != std::string::npos) return wrong(option, "a path", "PEM text");
  SettingsReader reader(owner, options, credential_options(""));
  Credentials made{.user = reader.text("user"), .server_name = reader.text("server-name")};
  if (made.user.find(':') != std::string::npos)
    return wrong("user", "a name alone, with the password in password-file", "NAME:PASSWORD");

  if (const std::string path = reader.text("password-file"); !path.empty()) {
    std::ifstream file(path);
    std::array<char, 4096> line{};
    file.getline(line.data(), line.size());
    made.password = line.data();
    if (made.password.ends_with('\r')) made.password.pop_back();
    if (!file || made.password.empty())
      return wrong("password-file", "a file whose first line is the password",
                   file.is_open() ? "an empty or overlong line" : "no readable file");
  } else if (!made.user.empty() && !password_variable.empty()) {
    const char* password = std::getenv(password_variable.c_str());
    if (password == nullptr || *password == '\0')
      return wrong("user", "its password in password-file or $" + password_variable, "neither");
    made.password = password;
  }
  note_secrets("password", made.password);

  const TlsFiles files{reader.text("cacert"), reader.text("cert"), reader.text("key")};
  if (reader.flag("tls") || !(files.cacert + files.cert + files.key + made.server_name).empty()) {
    auto loaded = tls_client(files);
    if (!loaded) return Error{owner + "." + loaded.error().message, loaded.error().fault};
    made.tls = std::move(*loaded);
  }
  return reader.unless_mistaken(std::move(made));
}

}  // namespace assay
