// Reads the settings of a target, a workload or a fault into typed values. The first mistake is
// kept, as an input error that names the setting, what was expected and what was found.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/base/error.h"
#include "checkers/base/setting_info.h"
#include "checkers/base/time.h"

namespace assay {

// Absent unless all of the text is a decimal number within the bounds.
std::optional<int64_t> parse_integer(std::string_view text, int64_t min = INT64_MIN,
                                     int64_t max = INT64_MAX);

class SettingsReader {
 public:
  // `given` holds pairs of name and text; `declared` has the defaults of the others.
  SettingsReader(std::string_view owner, const auto& given,
                 const std::vector<SettingInfo>& declared = {})
      : owner_(owner) {
    for (const SettingInfo& setting : declared) texts_[setting.name] = setting.fallback;
    for (const auto& [name, text] : given) texts_[name] = text;
  }

  const std::map<std::string, std::string>& texts() const { return texts_; }
  std::string text(const std::string& name) const;  // empty if it is absent

  // Each gives some value of its type after a mistake. `what` replaces the usual expectation.
  int64_t number(const std::string& name, int64_t min, int64_t max, const std::string& what = "");
  bool flag(const std::string& name);
  Nanos duration(const std::string& name, Nanos max = kNever);
  std::string one_of(const std::string& name, const std::vector<std::string>& words);
  // Notes a mistake that the caller has found.
  void expected(const std::string& name, const std::string& what);

  const std::optional<Error>& mistake() const { return mistake_; }
  template <typename T>
  Result<T> unless_mistaken(T value) const {
    return mistake_ ? Result<T>(*mistake_) : Result<T>(std::move(value));
  }

 private:
  std::string owner_;
  std::map<std::string, std::string> texts_;
  std::optional<Error> mistake_;
};

// The value of an option that the seed picks. The first spelling is the released default.
inline constexpr const char* kDrawn = "drawn";
inline bool asks_for_random(std::string_view value) { return value == kDrawn || value == "random"; }

}  // namespace assay
