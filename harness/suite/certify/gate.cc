#include "harness/suite/certify/gate.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/witness/words.h"
#include "harness/plan/sealed_settings.h"
#include "harness/plan/spec.h"
#include "harness/suite/certify/store_programs.h"
#include "harness/suite/planning/allowed_gaps.h"
#include "harness/suite/recording/records.h"
#include "targets/adapters/image/image.h"
#include "targets/api/secrets.h"
#include "targets/backends/process/ssh/shell_words.h"
#include "targets/digest/sha256.h"

namespace assay {
namespace {

class GateCheck {
 public:
  GateCheck(const ReleaseGate& gate, const Certificate& certificate, const std::string& folder)
      : gate_(gate), certificate_(certificate), folder_(folder) {}

  Result<std::vector<std::string>> run() {
    if (auto named = check_gap_names(gate_.options.allow_untested, certificate_.inventory); !named)
      return named.error();
    // Its suite did not run or record all that is demanded now, whatever its histories show.
    if (certificate_.is_older())
      return std::vector<std::string>{
          "it was made under older rules; certify again, or check it with --genuine"};
    // Verification reports a request that cannot be read.
    if (const auto request = read_request(folder_)) {
      if (auto read = check_profile(*request); !read) return read.error();
      check_options(*request);
      check_length(*request);
    }
    for (const RequirementResult& result : certificate_.requirements)
      if (!result.met()) unmet_.push_back(result.line());
    if (auto read = check_programs(); !read) return read.error();
    return std::move(unmet_);
  }

 private:
  using Texts = std::map<std::string, std::string>;

  void demand(std::string_view option, std::string_view expected, std::string_view found) {
    if (expected != found)
      unmet_.push_back(fmt::format("{}: expected {}, found {}", option, expected, found));
  }

  void demand_each(const std::string& prefix, const Texts& expected, const Texts& found,
                   const Texts& defaults = {}) {
    const auto value = [&](const Texts& given, const std::string& name) {
      const Texts& source = given.contains(name) ? given : defaults;
      return source.contains(name) ? fmt::format("{:?}", source.at(name)) : "the default";
    };
    Texts either = expected;
    either.insert(found.begin(), found.end());
    for (const auto& [name, ignored] : either)
      demand(prefix + name, value(expected, name), value(found, name));
  }

  // A value that differs from the stored one is not shown if it is private.
  Texts as_stored(Texts settings) const {
    for (auto& [name, value] : settings) {
      const Texts& stored = certificate_.settings.contains(name) ? certificate_.settings
                                                                 : certificate_.default_settings;
      if (stored.contains(name) && stands_for(stored.at(name), name, value))
        value = stored.at(name);
      else if (is_private(name, value))
        value = "***";
    }
    return settings;
  }

  Result<void> check_profile(const CertifyRequest& request) {
    if (!gate_.profile) return {};
    const auto profile = load_profile(*gate_.profile);
    if (!profile) return profile.error();
    demand(
        "--profile", profile->name,
        certificate_.profile + (certificate_.shard.empty() ? "" : ", part " + certificate_.shard));
    if (profile->name == certificate_.profile &&
        !stands_for_profile(request.profile.text, profile->text))
      demand("--profile", *gate_.profile, "a different profile of that name");
    return {};
  }

  void check_options(const CertifyRequest& request) {
    const CertifyRequest& told = gate_.options;
    const auto nodes = [](const CertifyRequest& one) {
      return one.nodes ? std::to_string(*one.nodes) : "the default";
    };
    demand("--backend", name_of(told.backend),
           name_of(certificate_.simulated ? BackendKind::kSim : BackendKind::kProcess));
    demand("--contract", told.contract, certificate_.contract);
    demand_each("--set ", as_stored(told.settings), certificate_.settings,
                certificate_.default_settings);
    Texts timing = told.timing;
    for (const auto& [option, found] : request.timing)
      if (TestSpec then, now; timing.contains(option) && set_option(then, option, found) &&
                              set_option(now, option, timing[option]) &&
                              spec_to_value(then) == spec_to_value(now))
        timing[option] = found;
    demand_each("--", timing, request.timing);
    demand("--nodes", nodes(told), nodes(request));
    if (request.no_trace && !told.no_trace)
      demand("--no-trace", "a suite with tracing", "one without");
    for (const std::string& name : request.allow_untested)
      if (!told.allow_untested.contains(name) && !request.profile.allow_untested.contains(name) &&
          !was_tested(name))
        demand("--allow-untested", "a test of " + name, "none");
  }

  bool was_tested(const std::string& name) const {
    for (const CertificateCell& cell : certificate_.cells)
      if (std::ranges::count(cell.evidence.purpose.left_out, name, &ItemId::name) > 0) return false;
    if (const auto fault = parse_required_fault(name))
      return !certificate_.untestable.reasons.contains(*fault);
    return std::ranges::any_of(certificate_.inventory.items, [&](const InventoryItem& one) {
      return one.id.name == name && one.status == ItemStatus::kTested;
    });
  }

  void check_length(const CertifyRequest& request) {
    const Nanos least = gate_.time_limit.value_or(request.profile.time());
    if (request.time_limit < least)
      demand("--time-limit", "at least " + format_duration(least),
             format_duration(request.time_limit));
    const SuiteStop stop = certificate_.budget.stop.value_or(SuiteStop{});
    const bool by_option = stop.cause == StopCause::kMaxTime || stop.cause == StopCause::kFailFast;
    if (stop.cause == StopCause::kNone || (by_option && gate_.allow_partial) ||
        (stop.cause == StopCause::kFailFast && is_violation(gate_.verdict)))
      return;
    const std::string share = share_that_ran(certificate_);
    unmet_.push_back(fmt::format("the suite was {}{}; `assay certify --resume` completes it{}",
                                 stop_text(stop), share.empty() ? "" : ", and " + share,
                                 by_option ? ", or --allow-partial accepts it" : ""));
  }

  std::string names_that_ran() const {
    std::set<std::string> names;
    for (const auto& [name, hash] : programs_that_ran(certificate_)) names.insert(name);
    return names.empty() ? "" : " (the nodes ran " + listed({names.begin(), names.end()}) + ")";
  }

  Result<void> check_programs() {
    std::vector<std::pair<std::string, std::string>> files;  // as named, and the file to hash
    for (const std::string& program : gate_.programs) {
      if (std::error_code ignored; !std::filesystem::is_regular_file(program, ignored))
        return input_error(fmt::format("--program: expected a file, found none at {:?}", program));
      files.emplace_back(program, program);
    }
    for (const std::string& reference : gate_.images) {
      const auto image = open_image(reference);
      if (!image) return image.error();
      files.emplace_back(reference, image->identity);
    }
    const size_t unmet_before = unmet_.size();
    bool names_store = gate_.programs.empty() || !gate_.images.empty();
    for (const auto& [name, file] : files) {
      const auto hash = hash_file(file);
      if (!hash) return hash.error();
      if (std::ranges::none_of(certificate_.binaries,
                               [&](const auto& one) { return one.second == *hash; }))
        unmet_.push_back(
            fmt::format("{}: expected one of the certified hashes, found {}", name, *hash));
      names_store |= identifies_store(certificate_, file, *hash);
    }
    if (!names_store && unmet_.size() == unmet_before)
      demand("--program", "a program that was the store throughout the suite" + names_that_ran(),
             "only " + listed(gate_.programs));
    return {};
  }

  const ReleaseGate& gate_;
  const Certificate& certificate_;
  const std::string& folder_;
  std::vector<std::string> unmet_;
};

}  // namespace

std::optional<std::string> unmet_verdict(const ReleaseGate& gate, const Conclusion& conclusion) {
  if (conclusion.verdict == gate.verdict) return std::nullopt;
  return fmt::format(
      "--expect: expected {}, found {}{}", to_string(gate.verdict), to_string(conclusion.verdict),
      gate.known.entries.empty() ? "" : " apart from the known failures: " + conclusion.reason);
}

std::string gate_command(const std::string& folder, const CertifyRequest& request,
                         const Certificate& certificate, const std::string& known_failures) {
  std::vector<std::string> words{"assay", "verify", folder};
  const auto add = [&](bool applies, std::initializer_list<std::string> more) {
    if (applies) words.insert(words.end(), more);
  };
  add(request.backend != CertifyRequest{}.backend,
      {"--backend", std::string(name_of(request.backend))});
  add(request.contract != CertifyRequest{}.contract, {"--contract", request.contract});
  for (const auto& [name, value] : certificate.settings)
    add(true, {"--set", fmt::format("{}={}", name, value)});
  for (const auto& [option, value] : request.timing) add(true, {"--" + option, value});
  add(request.nodes.has_value(), {"--nodes", std::to_string(request.nodes.value_or(0))});
  add(request.no_trace, {"--no-trace"});
  for (const std::string& name : request.allow_untested) add(true, {"--allow-untested", name});
  add(request.time_limit < request.profile.time(),
      {"--time-limit", fmt::format("{}ms", to_ms(request.time_limit))});
  add(certificate.budget.stop.value_or(SuiteStop{}).cause != StopCause::kNone, {"--allow-partial"});
  add(!known_failures.empty(), {"--known-failures", known_failures});
  return shell_line(words);
}

Result<std::vector<std::string>> unmet_demands(const ReleaseGate& gate,
                                               const Certificate& certificate,
                                               const std::string& folder) {
  return GateCheck(gate, certificate, folder).run();
}

}  // namespace assay
