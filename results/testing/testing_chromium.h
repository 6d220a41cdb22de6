// Loads a page in headless Chromium. For tests.
#pragma once

#include <unistd.h>

#include <cstdlib>
#include <string>

#include "results/files/files.h"
#include "results/testing/temp_folder.h"

namespace assay {

inline bool has_chromium() { return std::system("command -v chromium >/dev/null") == 0; }

// Returns the document after its scripts have run. Chromium logs to the test's standard error.
inline Result<std::string> load_in_chromium(const std::string& html) {
  const TempFolder folder;
  if (auto written = write_file(folder / "page.html", html); !written) return written.error();
  // The folder is passed in the environment, so that the shell does not interpret its name.
  ::setenv("ASSAY_PAGE_FOLDER", folder.path().c_str(), 1);
  std::string command =
      "cd \"$ASSAY_PAGE_FOLDER\" && HOME=\"$PWD\" chromium --headless --disable-gpu --disable-quic "
      "--no-first-run --disable-background-networking --disable-component-update --disable-sync "
      "--disable-dev-shm-usage --no-proxy-server --host-resolver-rules='MAP * ~NOTFOUND' "
      "--user-data-dir=\"$PWD/profile\" --dump-dom \"$PWD/page.html\" >dom.html";
  if (::geteuid() == 0) command += " --no-sandbox";
  if (const int status = std::system(command.c_str()); status != 0)
    return environment_error("chromium failed with wait status " + std::to_string(status));
  return read_file(folder / "dom.html");
}

}  // namespace assay
