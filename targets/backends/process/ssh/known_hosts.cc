#include "targets/backends/process/ssh/known_hosts.h"

#include <fnmatch.h>
#include <openssl/hmac.h>
#include <openssl/sha.h>
#include <unistd.h>

#include <cctype>
#include <fstream>
#include <sstream>

#include "checkers/base/formatting.h"
#include "targets/backends/process/ssh/shell_words.h"
#include "targets/encoding/base64.h"

namespace assay {
namespace {

const unsigned char* unsigned_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

// A key starts with the name of its type, after a 32-bit length.
std::string_view host_key_type(std::string_view key) {
  return key.size() < 4 ? "" : key.substr(4, unsigned_bytes(key)[3]);
}

std::string host_key_fingerprint(std::string_view key) {
  unsigned char hash[SHA256_DIGEST_LENGTH];
  SHA256(unsigned_bytes(key), key.size(), hash);
  const std::string text = encode_base64({reinterpret_cast<char*>(hash), sizeof hash});
  return "SHA256:" + text.substr(0, text.find('='));
}

// The field is |1|salt|HMAC-SHA1(salt, name).
bool matches_hashed_host(const std::string& field, const std::string& name) {
  const size_t bar = field.rfind('|');
  const auto salt = decode_base64(field.substr(3, bar - 3));
  unsigned char hash[SHA_DIGEST_LENGTH];
  return salt && salt->size() == sizeof hash &&
         HMAC(EVP_sha1(), salt->data(), sizeof hash, unsigned_bytes(name), name.size(), hash,
              nullptr) &&
         field.substr(bar + 1) == encode_base64({reinterpret_cast<char*>(hash), sizeof hash});
}

bool matches_host(const std::string& field, const std::string& name) {
  if (field.starts_with("|1|")) return matches_hashed_host(field, name);
  bool matched = false;
  std::istringstream patterns(field);
  for (std::string pattern; std::getline(patterns, pattern, ',');) {
    const bool negated = pattern.starts_with('!');
    std::string glob;  // only * and ? are special
    for (const char c : pattern.substr(negated ? 1 : 0)) {
      if (c == '[' || c == '\\') glob += '\\';
      glob += c;
    }
    if (::fnmatch(glob.c_str(), name.c_str(), FNM_CASEFOLD) != 0) continue;
    if (negated) return false;
    matched = true;
  }
  return matched;
}

}  // namespace

KnownHosts::KnownHosts(const Host& host) : host_(host) {
  if (!host.host_key_alias.empty()) {
    names_.push_back({host.host_key_alias});
  } else {
    std::vector<std::string> names{host.ssh_name};
    if (!host.openssh && host.ssh_address != host.ssh_name) names.push_back(host.ssh_address);
    if (host.port != 22)
      for (const std::string& name : names)
        names_.push_back({fmt::format("[{}]:{}", name, host.port)});
    for (const std::string& name : names)
      names_.push_back({.text = name, .other_port = host.port != 22});
  }
  for (Name& name : names_) {
    for (char& c : name.text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    for (const std::string& file : host.known_hosts) read(file, name);
  }
}

void KnownHosts::read(const std::string& file, Name& name) {
  std::ifstream lines(file);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    std::string hosts, type, encoded;
    fields >> hosts;
    Marker marker = Marker::kNone;
    if (hosts == "@revoked") marker = Marker::kRevoked;
    if (hosts == "@cert-authority") marker = Marker::kAuthority;
    if (marker != Marker::kNone) fields >> hosts;
    if (hosts.starts_with('#') || hosts.starts_with('@') || !(fields >> type >> encoded)) continue;
    if (!matches_host(hosts, name.text)) continue;
    const auto key = decode_base64(encoded);
    if (type.starts_with("rsa-sha2-")) type = "ssh-rsa";
    if (key && (marker == Marker::kRevoked || host_key_type(*key) == type))
      name.entries.push_back({marker, *key, file});
  }
}

Result<void> KnownHosts::verify(std::string_view key) const {
  const std::string subject =
      fmt::format("the host key of {}:{} ({} {})", host_.ssh_name, host_.port, host_key_type(key),
                  host_key_fingerprint(key));
  for (const Name& name : names_) {
    bool known = false;
    const Entry* other = nullptr;
    for (const Entry& entry : name.entries) {
      if (entry.marker == Marker::kRevoked && entry.key == key)
        return environment_error(
            fmt::format("{} is revoked in {}: give the host a new key", subject, entry.file));
      if (entry.marker != Marker::kNone) continue;
      known = known || entry.key == key;
      other = &entry;
    }
    if (known) return {};
    if (other && !name.other_port)
      return environment_error(fmt::format(
          "{} does not match the one in {}: if the host was reinstalled, run `{}`; otherwise "
          "another machine is answering at that address",
          subject, other->file, shell_line({"ssh-keygen", "-f", other->file, "-R", name.text})));
  }
  if (host_.known_hosts.empty())
    return environment_error(subject + " is not in any known_hosts file: none is configured");
  std::vector<std::string> files = host_.known_hosts;
  for (std::string& file : files)
    if (::access(file.c_str(), R_OK) != 0) file += " (which cannot be read)";
  const std::string& alias = host_.host_key_alias;
  return environment_error(fmt::format(
      "{} is not in {}: verify the fingerprint, then run `ssh-keyscan -p {} {}{} >> {}`{}", subject,
      fmt::join(files, " or "), host_.port, shell_word(host_.ssh_name),
      alias.empty() ? "" : " | sed " + shell_word("s/^[^ ]*/" + alias + "/"),
      shell_word(host_.known_hosts.front()),
      has_markers() ? "; host certificates require ssh (package openssh-client)" : ""));
}

bool KnownHosts::expects(std::string_view type) const {
  for (const Name& name : names_) {
    bool has_key = false;
    for (const Entry& entry : name.entries) {
      if (entry.marker != Marker::kNone) continue;
      if (host_key_type(entry.key) == type) return true;
      has_key = true;
    }
    if (has_key) break;
  }
  return false;
}

bool KnownHosts::has_markers() const {
  for (const Name& name : names_)
    for (const Entry& entry : name.entries)
      if (entry.marker != Marker::kNone) return true;
  return false;
}

}  // namespace assay
