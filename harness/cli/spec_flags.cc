#include "harness/cli/spec_flags.h"

#include "harness/cli/repeated_options.h"
#include "results/spec/run_options.h"

namespace assay {

void add_spec_flags(CLI::App& app, GivenFlags& given) {
  for (const RunOption& option : run_options()) {
    if (option.form.differs_in_series) continue;
    const std::string names =
        "--" + option.name + (option.alias.empty() ? "" : ",--" + option.alias);
    if (option.form.placeholder.empty()) {
      app.add_flag(names, given[option.name].is_on, option.help);
      continue;
    }
    app.add_option(names, given[option.name].values, option.help)
        ->type_name(option.form.placeholder)
        ->expected(1)
        // Otherwise it would take a spec file that follows it for a second value.
        ->allow_extra_args(option.form.subject != nullptr)
        ->take_all();
  }
}

Result<void> take_spec_flags(const GivenFlags& given, TestSpec& spec,
                             std::vector<std::string>& forwarded) {
  for (const auto& [name, flag] : given) {
    auto [values, is_on] = flag;
    if (is_on) values = {"true"};
    if (name == "time-limit")  // as in Jepsen, a bare number is seconds
      for (std::string& value : values)
        if (!value.empty() && value.find_first_not_of("0123456789") == std::string::npos)
          value += "s";
    TestSpec unused;  // a value that is replaced must be right too
    for (const std::string& value : values)
      if (auto set = set_option(unused, name, value); !set) return set;
    for (const std::string& value : merge_and_warn(name, values)) {
      if (auto set = set_option(spec, name, value); !set) return set;
      forwarded.push_back("--" + name + (is_on ? "" : "=" + value));
    }
  }
  return {};
}

}  // namespace assay
