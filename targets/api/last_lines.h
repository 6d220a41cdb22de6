// What a program printed last, as one line for an error message.
#pragma once

#include <deque>
#include <string>
#include <string_view>

namespace assay {

class LastLines {
 public:
  // The text may end in the middle of a line.
  void add(std::string_view text) {
    for (const char c : text) {
      if (c == '\n') {
        end_line();
      } else if (open_.size() < kLineBytesMax) {
        open_ += c;
      }
    }
  }

  std::string text() const {
    LastLines all = *this;
    all.end_line();
    std::string joined;
    for (const std::string& line : all.lines_) joined += (joined.empty() ? "" : " | ") + line;
    return joined;
  }

 private:
  static constexpr size_t kLinesMax = 3, kLineBytesMax = 300;

  // An indented line, such as a stack frame, says less than the one that it continues.
  void end_line() {
    const bool is_indented = open_.starts_with('\t') || open_.starts_with("  ");
    if (!open_.empty() && (!is_indented || lines_.empty())) lines_.push_back(open_);
    if (lines_.size() > kLinesMax) lines_.pop_front();
    open_.clear();
  }

  std::deque<std::string> lines_;
  std::string open_;
};

}  // namespace assay
