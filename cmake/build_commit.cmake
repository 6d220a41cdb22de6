# cmake -DOUTPUT=FILE -P: defines build_commit(). The file changes only when the commit does.
# --git-dir keeps a source archive from reporting the commit of a repository around it.
execute_process(COMMAND git --git-dir=.git rev-parse --short HEAD
                OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(NOT commit MATCHES "^[0-9a-f]+$")
  set(commit unknown)
endif()
file(CONFIGURE OUTPUT ${OUTPUT} CONTENT [[
#include "harness/build_commit.h"
std::string_view assay::build_commit() { return "@commit@"; }
]])
