#include "harness/suite/recording/seal.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/plan/describe.h"
#include "results/files/files.h"
#include "results/files/text_map.h"
#include "results/report/certificate_lines.h"

namespace assay {
namespace {

std::string digest_of(const Value& document) {
  Value::Object members = document.as_object();
  std::erase_if(members, [](const auto& member) { return member.first.text() == "digest"; });
  return hash_text(Value::object(std::move(members)).normalized().to_json());
}

// Each release has put the verdict in these places. This also covers pages without a hash.
bool html_states(const std::string& page, const Certificate& certificate) {
  return page.find(fmt::format(R"(<h1><span class="badge {}">{}<)",
                               report::headline_style(certificate),
                               report::headline_word(certificate))) != std::string::npos;
}

bool markdown_states(const std::string& page, const Certificate& certificate) {
  return page.starts_with(fmt::format("## {}: ", report::headline_word(certificate)));
}

// Known failures can turn a violation into any other outcome, but then the output names it.
bool junit_states(const std::string& page, const Certificate& certificate) {
  const Status verdict = certificate.verdict();
  const size_t start = page.rfind(R"(name="certificate")");
  if (start == std::string::npos) return false;
  const auto has = [&](const std::string& text) {
    return page.find(text, start) != std::string::npos;
  };
  if (has("<system-out>") &&
      !has(fmt::format("<system-out>{}: ", report::headline_word(certificate))))
    return false;
  if (verdict == Status::kValid) return !has("<failure") && !has("<error");
  return has(fmt::format(R"(type="{}")", to_string(verdict))) ||
         ((has("known: ") || has("no longer seen: ")) && (has("<skipped") || has(" type=")));
}

}  // namespace

Value sealed(const Value& document, const std::map<std::string, std::string>& pages) {
  std::map<std::string, std::string> hashes;
  for (const auto& [name, text] : pages) hashes[name] = hash_text(text);
  Value::Object members = document.as_object();
  members.emplace_back(Symbol("pages"), text_map_to_value(hashes));
  members.emplace_back(Symbol("digest"), digest_of(Value::object(members)));
  return Value::object(std::move(members));
}

std::vector<std::string> broken_seals(const Value& document, const Certificate& certificate,
                                      const std::string& folder) {
  constexpr int64_t kFirstSealedRules = 3;
  const bool is_sealed = certificate.rules >= kFirstSealedRules || !document["digest"].is_null();
  std::vector<std::string> broken;
  if (is_sealed && document.text_or("digest", "") != digest_of(document))
    broken.emplace_back("certificate.json: changed after it was written");
  for (const auto& [name, states] : {std::pair{"certificate.html", &html_states},
                                     {"summary.md", &markdown_states},
                                     {"junit.xml", &junit_states}}) {
    const auto page = read_file(folder + "/" + name);
    if (!page) {
      if (is_sealed) broken.push_back(page.error().message);
    } else if (!states(*page, certificate)) {
      broken.push_back(fmt::format("{}: expected the verdict {}, found another", name,
                                   to_string(certificate.verdict())));
    } else if (is_sealed && document["pages"].text_or(name, "") != hash_text(*page)) {
      broken.push_back(fmt::format("{}: changed after it was written", name));
    }
  }
  return broken;
}

}  // namespace assay
