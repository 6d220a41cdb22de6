// The setting by which power losses leave out one outcome for some files.
#pragma once

#include "checkers/base/settings_reader.h"
#include "checkers/claims/disk_loss.h"

namespace assay {

inline constexpr const char* kSpareOption = "spare";

inline SettingInfo spare_option() {
  return {kSpareOption, "",
          "outcomes that the simulated disk leaves out, each as zeros:FILES, torn:FILES or "
          "lost:FILES, with spaces between them"};
}

inline void check_spared_files(SettingsReader& settings) {
  if (!parse_spared_files(settings.text(kSpareOption)))
    settings.expected(kSpareOption,
                      R"(outcomes with their files, such as "zeros:wal/* lost:meta")");
}

}  // namespace assay
