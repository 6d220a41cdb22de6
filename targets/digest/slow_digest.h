// Tells texts apart that must not be stored, and that somebody might try to guess.
#pragma once

#include <string>
#include <string_view>

namespace assay {

// Eight hex digits of PBKDF2, which take tens of milliseconds. They are equal on every machine.
std::string slow_digest(std::string_view text);

}  // namespace assay
