#include "results/spec/run_options.h"

#include <algorithm>
#include <type_traits>

#include "checkers/base/formatting.h"
#include "results/spec/option_syntax.h"

namespace assay {
namespace {

using option_syntax::Syntax;

enum class OptionStored : uint8_t { kAlways, kUnlessDefault, kUnlessOnHosts, kNever };

// In the order of the enums.
constexpr std::initializer_list<const char*> kNetNames = {"private", "host", "loopback"};
constexpr std::initializer_list<const char*> kBackendNames = {"process", "sim"};

template <typename T>
constexpr bool kIsOptional = false;
template <typename T>
constexpr bool kIsOptional<std::optional<T>> = true;

// The member may be optional, or of a narrower type than the syntax. An error leaves it unchanged.
template <typename Member, typename T>
Syntax<TestSpec> of_member(Member TestSpec::*member, const Syntax<T>& syntax) {
  static constexpr bool kWraps = kIsOptional<Member> && !kIsOptional<T>;
  return {syntax.form,
          [=](const std::string& text, TestSpec& spec) -> Result<void> {
            T value{};
            if constexpr (!kWraps) value = static_cast<T>(spec.*member);
            if (auto read = syntax.read(text, value); !read) return read;
            spec.*member = static_cast<Member>(value);
            return {};
          },
          [=](const TestSpec& spec) {
            const Member& value = spec.*member;
            if constexpr (kWraps) {
              return value ? syntax.write(static_cast<T>(*value)) : Value();
            } else {
              return syntax.write(static_cast<T>(value));
            }
          }};
}

template <typename Member>
Syntax<TestSpec> of_member(Member TestSpec::*, const Syntax<TestSpec>& syntax) {
  return syntax;
}

RunOption make_run_option(const std::string& names, const Syntax<TestSpec>& syntax,
                          OptionTopic topic, OptionStored when, const char* help) {
  const size_t comma = names.find(',');
  const std::string name = names.substr(0, comma);
  RunOption option{name, comma == std::string::npos ? "" : names.substr(comma + 1),
                   name, topic,
                   help, syntax.form};
  std::ranges::replace(option.key, '-', '_');
  option.set = [name, read = syntax.read](TestSpec& spec, const std::string& text) -> Result<void> {
    const auto done = read(text, spec);
    if (!done) return input_error(fmt::format("--{}: {}", name, done.error().message));
    return {};
  };
  option.stored = [when, write = syntax.write, fallback = syntax.write({})](const TestSpec& spec) {
    const Value value = write(spec);
    const bool is_left_out = when == OptionStored::kNever ||
                             (when == OptionStored::kUnlessDefault && value == fallback) ||
                             (when == OptionStored::kUnlessOnHosts && !spec.hosts.empty());
    return is_left_out ? Value() : value;
  };
  return option;
}

}  // namespace

const char* name_of(NetMode net) { return std::data(kNetNames)[static_cast<size_t>(net)]; }

const char* name_of(BackendKind backend) {
  return std::data(kBackendNames)[static_cast<size_t>(backend)];
}

Result<BackendKind> parse_backend(const std::string& text) {
  TestSpec spec;
  if (auto set = find_run_option("backend")->set(spec, text); !set) return set.error();
  return spec.backend;
}

const std::vector<RunOption>& run_options() {
  static const std::vector<RunOption> options = {
#define ASSAY_RUN_OPTION(name, type, member, fallback, syntax, topic, stored, help)              \
  make_run_option(name, of_member(&TestSpec::member, option_syntax::syntax), OptionTopic::topic, \
                  OptionStored::stored, help),
#include "results/spec/run_options.def"
#undef ASSAY_RUN_OPTION
  };
  return options;
}

const RunOption* find_run_option(std::string_view name) {
  const auto found = std::ranges::find(run_options(), name, &RunOption::name);
  return found == run_options().end() ? nullptr : &*found;
}

std::string run_option_schemas() {
  std::string lines;
  for (const RunOption& option : run_options())
    lines += fmt::format("    \"{}\": {{\"description\": {}, {}}},\n", option.key,
                         Value(option.help).to_json(), option.form.schema);
  return lines;
}

}  // namespace assay
