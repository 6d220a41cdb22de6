// Keeps credentials out of stored files. Settings hold a reference to an environment variable in
// their place, which child runs inherit. What a store prints is masked wherever it is stored.
//
// A credential is the value of a name such as `password`, or the part of a text that follows such a
// name or the user of a URL. Any thread may call these, except seal_secrets().
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "checkers/base/error.h"
#include "checkers/base/value.h"

namespace assay {

inline constexpr std::string_view kSecretReference = "$ASSAY_SECRET_";

bool names_secret(std::string_view name);

// With *** for each credential or reference.
std::string hide_secrets(std::string_view name, std::string_view value);
// The same for a word of a command line, such as "db.password=x".
std::string hide_secrets(std::string_view word);

// With a reference for each credential, which moves into this process's environment.
std::string seal_secrets(std::string_view setting, std::string_view value);
// The reverse. An input error if a variable is not set.
Result<std::string> unseal_secrets(std::string_view setting, std::string value);

// From now on, this process masks the credentials that `value` holds.
void note_secrets(std::string_view name, std::string_view value);
bool knows_secrets();
std::string mask_secrets(std::string text);
Value mask_secrets_in(const Value& value);

// Passes each string and whole number, with the name of its member, through `change`.
using TextChange = std::function<std::string(std::string_view name, std::string_view text)>;
Value with_changed_texts(const Value& value, const TextChange& change, std::string_view name = "");

}  // namespace assay
