#include "harness/suite/certify/store_programs.h"

#include <algorithm>
#include <filesystem>
#include <vector>

#include "targets/agent/process/running_programs.h"

namespace assay {
namespace {

std::vector<std::set<HashedFile>> programs_by_run(const Certificate& certificate) {
  std::vector<std::set<HashedFile>> runs;
  for (const CertificateCell& cell : certificate.cells) {
    if (cell.control_for || cell.target != certificate.target) continue;
    std::set<HashedFile>& files = runs.emplace_back();
    for (const std::string& text : cell.programs)
      files.emplace(text.substr(0, text.rfind(' ')), text.substr(text.rfind(' ') + 1));
  }
  return runs;
}

}  // namespace

std::set<HashedFile> programs_that_ran(const Certificate& certificate) {
  std::set<HashedFile> all;
  for (std::set<HashedFile>& files : programs_by_run(certificate)) all.merge(files);
  return all;
}

void add_programs_that_ran(Certificate& certificate) {
  for (const HashedFile& file : programs_that_ran(certificate))
    if (std::ranges::count(certificate.binaries, file.second, &HashedFile::second) == 0)
      certificate.binaries.push_back(file);
}

bool identifies_store(const Certificate& certificate, const std::string& path,
                      const std::string& hash) {
  const std::set<HashedFile> ran = programs_that_ran(certificate);
  if (const auto file = std::ranges::find(ran, hash, &HashedFile::second); file != ran.end())
    return std::ranges::all_of(programs_by_run(certificate), [&](const auto& files) {
      return files.contains(*file) ||
             std::ranges::count(files, file->first, &HashedFile::first) == 0;
    });
  std::error_code ignored;
  return ran.empty() && !agent::runs_other_programs(std::filesystem::canonical(path, ignored));
}

}  // namespace assay
