// Keeps credentials out of stored files.
//
// A value from outside the description, such as a setting or a variable, is private as a whole or
// not at all. A private setting is stored as a reference to an environment variable, which child
// runs inherit. In the description's own text, only the parts that secret_parts.h finds are hidden.
// Both are masked in what a store prints. Any thread may call these, except seal_secret().
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/base/error.h"
#include "checkers/base/value.h"

namespace assay {

// --- Values from outside the description

// A reference is this, the rest of a variable's name, and perhaps kDigestMark with a digest.
inline constexpr std::string_view kSecretReference = "$ASSAY_SECRET_";
inline constexpr char kDigestMark = '#';

// Anything but a word or a path is private, and so is a word under a name such as `password`. A
// text in which references already stand for the credentials is not.
bool is_private(std::string_view name, std::string_view value);

// With *** for the value of "NAME=VALUE", if that is private.
std::string hide_private(std::string_view setting);

// Moves the value into this process's environment, and returns the reference.
std::string seal_secret(std::string_view setting, const std::string& value);
// The reverse, for each reference in the value. An input error if a variable is not set.
Result<std::string> unseal_secrets(std::string_view setting, std::string value);
// Empty unless the value is a reference that has one.
std::string_view digest_in(std::string_view value);

// From now on, this process masks the value if it is private.
void note_private(std::string_view name, std::string_view value);

// --- The description's own text

// With *** for each credential or reference.
std::string hide_secrets(std::string_view name, std::string_view text);
// The same for a word of a command line, such as "db.password=x".
std::string hide_secrets(std::string_view word);
// The same, and for paths in their place too, so that it is equal on every machine.
std::string outline_of(std::string_view text);

// From now on, this process masks the credentials in the text or the command.
void note_secrets(std::string_view name, std::string_view text);
void note_secrets(const std::vector<std::string>& command);

// --- Masking

bool knows_secrets();
std::string mask_secrets(std::string text);
Value mask_secrets_in(const Value& value);

// Passes each string and whole number, with the name of its member, through `change`.
using TextChange = std::function<std::string(std::string_view name, std::string_view text)>;
Value with_changed_texts(const Value& value, const TextChange& change, std::string_view name = "");

}  // namespace assay
