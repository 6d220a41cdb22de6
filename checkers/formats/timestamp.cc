#include "checkers/formats/timestamp.h"

#include <ctime>
#include <string>

namespace assay {

std::optional<Nanos> parse_timestamp(std::string_view text) {
  std::string copy(text);
  constexpr size_t kDateSize = 10;
  if (copy.size() <= kDateSize || copy.find('\0') != std::string::npos) return std::nullopt;
  if (copy[kDateSize] == ' ') copy[kDateSize] = 'T';
  std::tm parts{}, zone{};
  const char* rest = ::strptime(copy.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (rest == nullptr) return std::nullopt;
  Nanos fraction;
  if (*rest == '.' || *rest == ',') {
    for (Nanos digit = milliseconds(100); *++rest >= '0' && *rest <= '9'; digit = digit / 10)
      fraction += digit * (*rest - '0');
  }
  if (*rest != '\0') rest = ::strptime(rest, " %z", &zone);
  // Go prints the zone's name after its offset.
  if (rest == nullptr || (*rest != '\0' && *rest != ' ')) return std::nullopt;
  const int64_t whole = ::timegm(&parts) - zone.tm_gmtoff;
  if (whole < 0 || whole >= kNever / seconds(1)) return std::nullopt;
  return seconds(whole) + fraction;
}

}  // namespace assay
