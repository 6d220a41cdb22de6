// The ways in which the value of a run option is written.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "results/spec/run_options.h"

namespace assay::option_syntax {

template <typename T>
struct Syntax {
  OptionForm form;
  // Adds to the value or replaces it. The caller puts the option's name before an error.
  std::function<Result<void>(const std::string& text, T& value)> read;
  std::function<Value(const T&)> write;

  Syntax in_schema(std::string members) && {
    form.schema = std::move(members);
    return std::move(*this);
  }
};

using Names = std::vector<std::string>;

Syntax<bool> flag();
Syntax<int64_t> count(int64_t min, int64_t max, const char* placeholder = "N");
Syntax<int64_t> choice(const std::vector<const char*>& words);  // the value is the word's position
Syntax<Nanos> duration(Nanos min = milliseconds(1), Nanos max = kNever);
Syntax<std::string> text(const char* placeholder);
Syntax<std::string> folder();
Syntax<std::string> file();                                      // made absolute
Syntax<Names> names(const char* placeholder, const char* what);  // with commas, or "none"

Syntax<int64_t> rate();
Syntax<int64_t> seed();
Syntax<TestSpec> clients();  // sets two members
Syntax<std::vector<FaultSpec>> faults();
Syntax<std::optional<Names>> sequences();
Syntax<std::vector<OptionRole>> tunings();
Syntax<TextsByName> settings();
Syntax<TextsByName> verdicts();
Syntax<Names> limits();

}  // namespace assay::option_syntax
