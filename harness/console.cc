#include "harness/console.h"

#include <unistd.h>

#include <algorithm>
#include <ctime>

#include "results/report/markup.h"

namespace assay {

Console::Console(ConsoleOptions options) : options_(options), terminal_(::isatty(STDERR_FILENO)) {}

Console::~Console() {
  clear_progress();
  if (log_) std::fclose(log_);
}

void Console::log_to(const std::string& path) {
  log_ = std::fopen(path.c_str(), "ae");
  if (log_) std::setvbuf(log_, nullptr, _IOLBF, 0);
}

void Console::say(std::string_view text) { say(text, text); }

void Console::say(std::string_view brief, std::string_view full) {
  if (options_.verbosity == kSilent) return;
  clear_progress();
  std::FILE* out = options_.json ? stderr : stdout;
  std::fprintf(out, "%s\n", report::log_safe(verbose() ? full : brief).c_str());
  std::fflush(out);
  log(full);
}

void Console::note(std::string_view line) {
  if (options_.verbosity >= 0) {
    clear_progress();
    std::fprintf(stderr, "%s\n", report::log_safe(line).c_str());
  }
  log(line);
}

void Console::error(std::string_view line) {
  if (options_.verbosity == kSilent) return;
  clear_progress();
  std::fprintf(stderr, "assay: %s\n", report::log_safe(line).c_str());
  log(line);
}

void Console::detail(std::string_view line) {
  if (options_.verbosity >= 1) {
    clear_progress();
    std::fprintf(stderr, "%s\n", report::log_safe(line).c_str());
  }
  log(line);
}

void Console::progress(std::string_view line) {
  if (options_.verbosity < 0) return;
  if (!terminal_) {
    const auto now = std::chrono::steady_clock::now();
    if (now - last_progress_ < options_.silence_max) return;
    last_progress_ = now;
    options_.silence_max = std::min(options_.silence_max * 2, std::chrono::seconds(60));
    std::fprintf(stderr, "%s\n", report::log_safe(line).c_str());
    return;
  }
  std::fprintf(stderr, "\r\x1b[K%.*s", static_cast<int>(line.size()), line.data());
  std::fflush(stderr);
  progress_shown_ = true;
}

bool Console::color() const { return options_.color && !options_.json && ::isatty(STDOUT_FILENO); }

void Console::clear_progress() {
  if (!progress_shown_) return;
  std::fputs("\r\x1b[K", stderr);
  progress_shown_ = false;
}

void Console::log(std::string_view line) {
  if (!log_) return;
  std::timespec now{};
  std::timespec_get(&now, TIME_UTC);
  std::tm parts{};
  ::gmtime_r(&now.tv_sec, &parts);
  char stamp[32];
  std::strftime(stamp, sizeof stamp, "%Y-%m-%dT%H:%M:%S", &parts);
  std::fprintf(log_, "%s.%03ldZ %.*s\n", stamp, now.tv_nsec / 1'000'000,
               static_cast<int>(line.size()), line.data());
}

}  // namespace assay
