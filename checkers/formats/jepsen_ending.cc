#include "checkers/formats/jepsen_ending.h"

#include "checkers/base/formatting.h"

namespace assay {
namespace {

// An exception may go on to print the test's SSH login.
std::string first_sentence(std::string_view text) {
  text = text.substr(0, std::min(text.find(". "), text.find(":password")));
  return fmt::format("{:.200}", text.substr(0, text.find_last_not_of(".,: \r") + 1));
}

}  // namespace

void JepsenEnding::note(std::string_view line) {
  const auto has = [&](std::string_view text) { return line.find(text) != line.npos; };
  if (exception_ && exception_->empty()) {
    constexpr std::string_view kWrapper = "clojure.lang.ExceptionInfo: ";
    if (has(kWrapper)) line.remove_prefix(line.find(kWrapper) + kWrapper.size());
    exception_ = first_sentence(line);
    return;
  }
  if (has("\tERROR\t") && has(": ")) last_error_ = first_sentence(line.substr(line.find(": ") + 2));
  if (!has("jepsen.core")) return;
  has_begun_ = true;
  ran_to_its_end_ |= has("Run complete");
  was_signalled_ |= has("before JVM shutdown");
  if (!exception_ && has("Test crashed!")) exception_.emplace();
}

std::string JepsenEnding::cause() const {
  if (exception_) return "the test crashed" + (exception_->empty() ? "" : ": " + *exception_);
  return was_signalled_ && !ran_to_its_end_ ? "the test was stopped before its end" : "";
}

}  // namespace assay
