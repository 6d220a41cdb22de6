#include "targets/agent/trace/code_sites.h"

#include <elf.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "targets/agent/code/uncalled.h"
#include "targets/agent/files.h"
#include "targets/agent/trace/lock_sites.h"

namespace assay::agent {
namespace {

constexpr uint64_t kPageBytes = 4096;
constexpr int kStallsOfCovered = 8;
// Reading more takes seconds on every node of every run.
constexpr size_t kUnaskedSymbolsMax = 150'000;

std::string file_name_of(const std::string& path) { return path.substr(path.rfind('/') + 1); }

std::string executable_of(const TracedProcess& process) {
  std::error_code ignored;
  return std::filesystem::read_symlink(process.proc_file("exe"), ignored);
}

// The lowest address of each mapped file, by its path.
std::map<std::string, uint64_t> mapped_files(const TracedProcess& process) {
  std::map<std::string, uint64_t> files;
  std::istringstream maps(text_in(process.proc_file("maps")));
  for (std::string line; std::getline(maps, line);)
    if (const size_t path = line.find('/'); path != std::string::npos)
      files.emplace(line.substr(path), std::strtoull(line.c_str(), nullptr, 16));
  return files;
}

// Many at once, which is safe only because the process does not run yet. False, with nothing
// written, if its memory does not hold the file's code.
bool set_first_breakpoints(const TracedProcess& process, const InstrumentedFile& file,
                           uint64_t bias) {
  std::map<uint64_t, std::string> pages;
  for (const auto& [address, site] : file.sites) {
    const uint64_t offset = address % kPageBytes;
    const auto [page, is_new] = pages.try_emplace(bias + address - offset);
    if (is_new) page->second = process.read(page->first, kPageBytes);
    if (page->second.size() != kPageBytes || page->second[offset] != file.code.bytes_at(address)[0])
      return false;
    if (site.is_set) page->second[offset] = kBreakpoint;
  }
  for (const auto& [address, bytes] : pages) process.write(address, bytes);
  return true;
}

}  // namespace

void CodeSites::enable_stalls(const std::string& patterns) {
  aim_ = patterns;
  policy_.emplace(!aim_.empty());
  tick();
}

void CodeSites::tick() {
  set_rested_breakpoints();
  loop_.after(milliseconds(20), [this] { tick(); });
}

void CodeSites::note_covered(const std::set<std::string>& functions) {
  covered_.insert(functions.begin(), functions.end());
}

bool CodeSites::is_aimed_at(const CodeFunction& function) const {
  return policy_ && (aim_.empty() || matches_any(aim_, function.name));
}

std::string CodeSites::describe() const {
  size_t all = 0, aimed = 0;
  for (const auto& [id, file] : files_) {
    if (!file || !file->has_run) continue;
    all += file->code.functions.size();
    aimed += std::ranges::count_if(file->code.functions,
                                   [this](const auto& one) { return is_aimed_at(one); });
  }
  if (all == 0)
    return obstacle_.empty()
               ? "the store runs no file that claims.code names (" + file_patterns_ + ")"
               : obstacle_;
  return (aim_.empty() ? "breakpoints in "
                       : "the pattern matches " + std::to_string(aimed) + " of ") +
         std::to_string(all) + " functions" +
         (aimed == 0 ? ", and must match a whole name, as *NAME* does" : "");
}

CodeCoverage CodeSites::coverage() const {
  CodeCoverage coverage;
  for (const auto& [id, file] : files_) {
    if (!file || !file->has_run) continue;
    const std::set<uint64_t> uncalled = uncalled_functions(file->code);
    for (const auto& [address, site] : file->sites) {
      FunctionReach& reach = coverage[site.function->package][site.function->name];
      if (!uncalled.contains(site.function->address))
        reach = std::max(reach, FunctionReach::kMissed);
      if (site.was_hit) reach = FunctionReach::kRan;
    }
  }
  return coverage;
}

InstrumentedFile* CodeSites::load(const std::string& path, const std::string& location) {
  struct stat info {};
  if (::stat(path.c_str(), &info) != 0) return nullptr;
  const auto [slot, is_new] = files_.try_emplace({info.st_dev, info.st_ino, info.st_mtime});
  if (!is_new) return slot->second.get();
  auto code = read_program_code(path, file_name_of(location),
                                policy_ || !file_patterns_.empty() ? SIZE_MAX : kUnaskedSymbolsMax,
                                location);
  if (!code) {
    obstacle_ = code.error().message;
    return nullptr;
  }
  InstrumentedFile& file =
      *(slot->second = std::make_unique<InstrumentedFile>(InstrumentedFile{std::move(*code)}));
  for (const CodeFunction& function : file.code.functions)
    if (file.code.bytes_at(function.address)[0] != kBreakpoint)
      file.sites[function.address] = {.function = &function, .is_set = true};
  return &file;
}

// A pattern may name a link to the program.
InstrumentedFile* CodeSites::program_of(const TracedProcess& process) {
  const std::string name = file_name_of(executable_of(process));
  const std::string command = text_in(process.proc_file("cmdline"));
  const std::string link = file_name_of(command.substr(0, command.find('\0')));
  file_names_.insert(link);
  const bool is_wanted = file_patterns_.empty() ? process.is_daemon
                                                : matches_any(file_patterns_, name) ||
                                                      matches_any(file_patterns_, link);
  return is_wanted
             ? load(process.proc_file("exe"), process.proc_file("root") + executable_of(process))
             : nullptr;
}

// At the entry point the libraries are loaded, and none of them will be unloaded.
bool CodeSites::executed(TracedProcess& process) {
  if (!policy_ && (process.is_daemon || !file_patterns_.empty()) &&
      checks_leaks(process.proc_file("exe"))) {
    obstacle_ = "the store is built with LeakSanitizer, which does not work in a traced process";
    saw_all_files_ = false;
    return false;
  }
  const InstrumentedFile* program = program_of(process);
  if (program == nullptr && file_patterns_.empty()) return process.is_daemon;
  const uint64_t entry = process.image->aux_value(AT_ENTRY);
  if (const std::string byte = process.read(entry, 1);
      !byte.empty() && process.write(entry, {&kBreakpoint, 1}))
    process.image->entry_byte = byte[0];
  return true;
}

void CodeSites::instrument(TracedProcess& process) {
  const std::string program = executable_of(process);
  for (const auto& [path, begin] : mapped_files(process)) {
    const std::string name = file_name_of(path);
    file_names_.insert(name);
    InstrumentedFile* file =
        path == program ? program_of(process)
        : matches_any(file_patterns_, name)
            ? load(process.proc_file("root") + path, process.proc_file("root") + path)
            : nullptr;
    if (file == nullptr) continue;
    const uint64_t bias = begin - file->code.segments.begin()->first / kPageBytes * kPageBytes;
    if (set_first_breakpoints(process, *file, bias)) {
      process.image->biases[file] = bias;
      file->has_run = true;
    } else {
      obstacle_ = "the code of " + name + " in memory differs from its file";
    }
  }
}

// In all processes, or each backend of a forking server would stop at every function.
void CodeSites::set_breakpoint(InstrumentedFile& file, uint64_t address, bool is_set) const {
  InstrumentedFile::Site& site = file.sites.at(address);
  site.is_set = is_set;
  if (is_set) site.history.set_at = loop_.now();
  const char byte = is_set ? kBreakpoint : file.code.bytes_at(address)[0];
  for (const auto& [pid, process] : tracer_.processes())
    if (const auto bias = process.image->biases.find(&file); bias != process.image->biases.end())
      process.write(bias->second + address, {&byte, 1});
}

void CodeSites::set_rested_breakpoints() {
  while (!rested_.empty() && policy_->may_set_breakpoint(tracer_.processes().size(), loop_.now())) {
    const auto [file, address] = rested_.extract(rested_.begin()).mapped();
    set_breakpoint(*file, address, true);
  }
}

Nanos CodeSites::hit(InstrumentedFile& file, uint64_t address) {
  InstrumentedFile::Site& site = file.sites.at(address);
  const CodeFunction& function = *site.function;
  if (!site.is_set) return {};
  set_breakpoint(file, address, false);
  if (!std::exchange(site.was_hit, true) && is_aimed_at(function)) {
    site.stalls = true;
    site.history.is_own = function.origin == CodeOrigin::kStore;
    if (address == function.address)
      for (const uint64_t lock : lock_sites(file.code, function))
        if (file.code.bytes_at(lock)[0] != kBreakpoint &&
            file.sites.try_emplace(lock, InstrumentedFile::Site{&function}).second)
          set_breakpoint(file, lock, true);
  }
  if (!site.stalls) return {};
  if (site.history.stalls == 0 && covered_.contains(function.name))
    site.history.stalls = kStallsOfCovered;
  const auto [stall, rest] = policy_->hit(site.history, loop_.now());
  loop_.after(rest, [this, &file, address, rank = site.history.runs + site.history.stalls] {
    rested_.insert({rank, {&file, address}});
  });
  if (stall > Nanos{})
    stalled_({function.name, static_cast<int64_t>(address - function.address), stall,
              site.history.is_rare});
  return stall;
}

std::optional<Instrument::Hit> CodeSites::trapped(TracedProcess& process, uint64_t address) {
  const LoadedImage& image = *process.image;
  if (image.entry_byte && address == image.aux_value(AT_ENTRY)) {
    process.write(address, {&*image.entry_byte, 1});
    instrument(process);
    return Hit{*image.entry_byte};
  }
  for (const auto& [file, bias] : image.biases)
    if (file->sites.contains(address - bias))
      return Hit{file->code.bytes_at(address - bias)[0], hit(*file, address - bias)};
  return std::nullopt;
}

}  // namespace assay::agent
