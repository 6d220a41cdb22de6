#include "harness/console.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <ctime>

#include "results/report/markup.h"
#include "targets/api/secrets.h"

namespace assay {

static size_t columns_of(int fd) {
  constexpr long kLeast = 40;
  winsize size{};
  const char* given = std::getenv("COLUMNS");
  long columns = given != nullptr ? std::strtol(given, nullptr, 10) : 0;
  if (columns <= 0 && ::ioctl(fd, TIOCGWINSZ, &size) == 0) columns = size.ws_col;
  return columns > 0 ? std::max(kLeast, columns) : TextOptions().width;
}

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
    std::fprintf(stderr, "%s\n", report::log_safe(mask_secrets(std::string(line))).c_str());
  }
  log(line);
}

void Console::error(std::string_view line) {
  if (options_.verbosity == kSilent) return;
  clear_progress();
  std::fprintf(stderr, "assay: %s\n", report::log_safe(mask_secrets(std::string(line))).c_str());
  log(line);
}

void Console::detail(std::string_view line) {
  if (options_.verbosity >= 1) {
    clear_progress();
    std::fprintf(stderr, "%s\n", report::log_safe(mask_secrets(std::string(line))).c_str());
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
    std::fprintf(stderr, "%s\n", report::log_safe(mask_secrets(std::string(line))).c_str());
    return;
  }
  // A line that wraps could not be overwritten.
  std::fprintf(stderr, "\r\x1b[K%s",
               report::shortened(report::printable(mask_secrets(std::string(line))), columns_of(STDERR_FILENO) - 1).c_str());
  std::fflush(stderr);
  progress_shown_ = true;
}

void Console::step(std::string_view line, std::string_view so_far) {
  if (!terminal_ || verbose()) return note(line);
  progress(std::string(so_far).append(line));
  log(line);
}

TextOptions Console::text_options() const {
  const int fd = options_.json ? STDERR_FILENO : STDOUT_FILENO;
  return {.color = color(), .width = columns_of(fd), .cuts = ::isatty(fd) != 0};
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
  std::fprintf(log_, "%s.%03ldZ %s\n", stamp, now.tv_nsec / 1'000'000,
               mask_secrets(std::string(line)).c_str());
}

}  // namespace assay
