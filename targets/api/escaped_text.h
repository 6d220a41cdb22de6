// Finds a text again after a program has escaped it for a string, a URL, XML or a shell.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace assay {

class EscapedText {
 public:
  explicit EscapedText(std::string plain);

  // Its first occurrence from `from` on, as a part of `text`. Empty if there is none.
  std::string_view find_in(std::string_view text, size_t from) const;

 private:
  std::string plain_;
  std::string word_;  // its longest run of letters and digits, which nothing escapes
};

}  // namespace assay
