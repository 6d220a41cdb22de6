#pragma once

#include <string>
#include <string_view>

namespace assay {

// Every meaning of `topic` in the glossary and the registries; empty if it has none. Case,
// punctuation and a plural s are ignored. A path, other than checker/part, has no meaning.
std::string explain_term(std::string_view topic);

}  // namespace assay
