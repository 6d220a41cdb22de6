#include "harness/suite/suite.h"

#include <array>

namespace assay {
namespace {

// Rows: N1 … N9. F must fail, p must pass, B is safe but blocked, - does not apply, ? depends.
struct ExpectedRow {
  const char* target;
  const char* marks;  // V1 V2 V3 V4 V5 watch H1 H2 H3 H4 H5
};
constexpr std::array kColumns = {"V1", "V2", "V3", "V4", "V5", "watch", "H1", "H2", "H3", "H4", "H5"};
constexpr ExpectedRow kExpected[] = {
    {"naive-broadcast-copies", "FFFF-FFFFFF"},
    {"naive-both-sides-accept", "FFFF-FF?FFF"},
    {"naive-timeout-failover", "FFFF-FF?FFF"},
    {"naive-reachable-group", "FFFF-FF?FFF"},
    {"naive-last-writer-wins", "ppFFFpppppp"},
    {"naive-lock-without-timeout", "pp-pBpppppp"},
    {"naive-lock-with-timeout", "pp-F-ppppFp"},
    {"naive-local-reads", "ppppp?p?pFp"},
    {"naive-unversioned", "pFFFFFppppp"},
};

}  // namespace

std::map<Guarantee, Status> expected_of(std::string_view target) {
  static const std::map<char, Status> marks = {{'F', Status::kInvalid}, {'p', Status::kValid}, {'B', Status::kBlocked}};
  std::map<Guarantee, Status> expected;
  for (const ExpectedRow& row : kExpected)
    for (size_t i = 0; i < kColumns.size(); ++i)
      if (row.target == target && marks.contains(row.marks[i]))
        expected[*parse_guarantee(kColumns[i])] = marks.at(row.marks[i]);
  return expected;
}

const std::vector<std::string>& naive_designs() {
  static const std::vector<std::string> designs = [] {
    std::vector<std::string> names;
    for (const ExpectedRow& row : kExpected) names.emplace_back(row.target);
    return names;
  }();
  return designs;
}

}  // namespace assay
