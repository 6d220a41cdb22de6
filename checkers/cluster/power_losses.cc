#include "checkers/cluster/power_losses.h"

#include <algorithm>
#include <boost/algorithm/string.hpp>
#include <cctype>
#include <map>

#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

// These are stored in verdict.json.
constexpr const char* kModelledLossCount = "first_modelled_power_loss_ms";
constexpr const char* kPosixOnlyLossCount = "first_posix_only_loss_ms";
constexpr const char* kOutsideFileFact = "file outside the data directory";

void add_disk_loss(const Value& disk, Nanos time, PowerLosses& losses) {
  if (disk.bool_or("modelled", false))
    losses.first_modelled = std::min(losses.first_modelled, time);
  if (disk.int_or("posix_only", 0) > 0)
    losses.first_posix_only = std::min(losses.first_posix_only, time);
  if (!disk["outside"].is_array()) return;
  for (const Value& file : disk["outside"].as_array())
    if (file.is_string()) losses.outside.emplace(file.as_text());
}

// "wal/7-c9e1.log" becomes "wal/*-*.log", and "segment7" becomes "segment*".
std::string class_of_file(std::string_view name) {
  const auto is_alnum = [](unsigned char c) { return std::isalnum(c) != 0; };
  std::string pattern;
  for (const char* word = name.begin(); word != name.end();) {
    const char* end = is_alnum(*word) ? std::find_if_not(word, name.end(), is_alnum) : word + 1;
    const char* digit = std::find_if(word, end, boost::is_digit());
    const bool is_number = digit != end && std::all_of(word, end, boost::is_xdigit());
    pattern.append(word, is_number ? word : digit).append(digit == end ? "" : "*");
    word = end;
  }
  return pattern;
}

// Of "wal/1 lost 512 bytes (torn write), creation of tmp undone".
std::vector<HarmedFiles> files_in_changes(std::string_view changes) {
  std::vector<std::string> words;
  boost::split(words, changes, boost::is_any_of(" "));
  std::vector<HarmedFiles> files;
  for (size_t i = 1, at = words[0].size() + 1; i < words.size(); at += words[i++].size() + 1) {
    const bool lost_bytes = words[i] == "lost";
    if (!lost_bytes && !words[i].starts_with("undone")) continue;
    const std::string_view rest =
        changes.substr(std::min(changes.find(" bytes", at), changes.size()));
    const auto has_note = [&](const char* note) {
      return lost_bytes && rest.starts_with(std::string(" bytes") + note);
    };
    files.push_back({class_of_file(words[i - 1]), has_note(kZerosNote)  ? FileHarm::kZeros
                                                  : has_note(kTornNote) ? FileHarm::kTorn
                                                                        : FileHarm::kLost});
  }
  return files;
}

}  // namespace

std::vector<HarmedFiles> harmed_files(const History& history, std::string_view kind) {
  std::map<std::pair<std::string, FileHarm>, Nanos> firsts;
  for (const NemesisOp& op : history.nemesis()) {
    if (started_fault(op.invocation.f) != kind && stopped_fault(op.invocation.f) != kind) continue;
    const Value& disks = op.completion.value["disks"];
    if (!disks.is_array()) continue;
    for (const Value& disk : disks.as_array()) {
      if (!disk.bool_or("modelled", false))
        firsts.try_emplace({std::string(kAllFiles), FileHarm::kZeros}, op.invocation.time);
      for (const HarmedFiles& files : files_in_changes(disk.text_or("changes", "")))
        firsts.try_emplace({files.pattern, files.harm}, op.invocation.time);
    }
  }
  std::vector<HarmedFiles> all;
  all.reserve(firsts.size());
  for (const auto& [files, first] : firsts) all.push_back({files.first, files.second, first});
  return all;
}

PowerLosses power_losses(const History& history) {
  PowerLosses losses;
  for (const NemesisOp& op : history.nemesis()) {
    const Value& disks = op.completion.value["disks"];
    if (op.return_position == kOpen || !disks.is_array()) continue;
    for (const Value& disk : disks.as_array()) add_disk_loss(disk, op.invocation.time, losses);
  }
  return losses;
}

void note_power_losses(const History& history, Verdict& checker) {
  const PowerLosses losses = power_losses(history);
  const auto note = [&](const char* name, Nanos time) {
    if (time != kNever) checker.counts.emplace_back(name, to_ms(time));
  };
  note(kModelledLossCount, losses.first_modelled);
  note(kPosixOnlyLossCount, losses.first_posix_only);
  for (const std::string& file : losses.outside) checker.facts.emplace_back(kOutsideFileFact, file);
}

PowerLosses power_losses(const Verdict& run) {
  PowerLosses losses;
  for (const Verdict& checker : run.children) {
    for (const auto& [name, ms] : checker.counts) {
      if (name == kModelledLossCount) losses.first_modelled = milliseconds(ms);
      if (name == kPosixOnlyLossCount) losses.first_posix_only = milliseconds(ms);
    }
    for (const auto& [name, file] : checker.facts)
      if (name == kOutsideFileFact) losses.outside.insert(file);
  }
  return losses;
}

}  // namespace assay
