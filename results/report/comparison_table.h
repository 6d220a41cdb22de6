// The table of a comparison, shared by its terminal, Markdown and HTML forms. Nothing is escaped.
#pragma once

#include "results/measure/comparison.h"

namespace assay::report {

struct ComparisonCell {
  std::string text;
  std::string spread;      // "(1.10 ms to 1.32 ms)"
  std::string difference;  // "2.10x [1.80, 2.45] (errors 1.20% vs 0)"
  std::string tone;        // a class of the style sheet
  std::string link;        // a percent-encoded URL
};

struct ComparisonRow {
  std::string label;
  std::vector<ComparisonCell> cells;  // by target
  bool prose = false;                 // too wide for a terminal's columns
  bool in_summary = false;
  std::string plain_name;  // of a metric, whose label is its name in --require

  bool is_shared() const;  // prose that is the same for all targets
};

// The few rows that open a comparison, without the ranges.
std::vector<ComparisonRow> comparison_summary_rows(const TargetComparison& comparison);
std::vector<ComparisonRow> comparison_detail_rows(const TargetComparison& comparison);
std::string comparison_summary_key(const TargetComparison& comparison);
std::string comparison_key(const TargetComparison& comparison);  // how to read the table
std::string run_report_url(const std::string& folder);           // empty without a folder

}  // namespace assay::report
