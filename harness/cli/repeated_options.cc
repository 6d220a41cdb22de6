#include "harness/cli/repeated_options.h"

#include <algorithm>
#include <cstdio>

#include "checkers/base/formatting.h"
#include "results/report/markup.h"
#include "results/spec/run_options.h"
#include "targets/api/secrets.h"

namespace assay {

MergedOption merge_repeated(std::string_view name, const std::vector<std::string>& values) {
  const OptionForm& form = find_run_option(name)->form;
  MergedOption merged;
  std::vector<std::string> replaced;
  const auto rival_of = [&](const std::string& value) {
    return std::ranges::find_if(merged.values, [&](const std::string& other) {
      return form.subject == nullptr || form.subject(other) == form.subject(value);
    });
  };
  for (const std::string& value : values) {
    const auto earlier = rival_of(value);
    if (earlier == merged.values.end()) {
      merged.values.push_back(value);
    } else if (*earlier == value) {
      continue;
    } else if (form.is_list != nullptr && form.is_list(*earlier) && form.is_list(value)) {
      *earlier += (earlier->ends_with(',') ? "" : ",") + value;
    } else {
      replaced.push_back(*earlier);
      *earlier = value;
    }
  }
  const auto shown = [&](const std::string& value) {
    return name == "set" ? hide_private(value) : hide_secrets(value);
  };
  for (const std::string& value : replaced) {
    if (const std::string& used = *rival_of(value); used != value)
      merged.warnings.push_back(fmt::format("--{} is given more than once: using {:?}, not {:?}",
                                            name, shown(used), shown(value)));
  }
  return merged;
}

std::vector<std::string> merge_and_warn(std::string_view name,
                                        const std::vector<std::string>& values) {
  MergedOption merged = merge_repeated(name, values);
  for (const std::string& warning : merged.warnings)
    std::fprintf(stderr, "assay: warning: %s\n",
                 report::log_safe(report::printable(warning)).c_str());
  return std::move(merged.values);
}

Result<void> require_one_value(std::string_view flag, const std::vector<std::string>& values) {
  const auto first = std::ranges::adjacent_find(values, std::not_equal_to());
  if (first == values.end()) return {};
  return input_error(
      fmt::format("{}: expected one value, found {:?} and {:?}", flag, first[0], first[1]));
}

}  // namespace assay
