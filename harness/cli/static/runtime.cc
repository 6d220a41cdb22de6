// What the static `assay` of the packages needs in place of shared libraries.
#include <nss.h>

namespace {

// The machine's name service modules belong to another C library, and would crash in this one.
[[gnu::constructor]] void use_built_in_name_services() {
  __nss_configure_lookup("hosts", "files dns");
  __nss_configure_lookup("passwd", "files");
}

}  // namespace
