// A suite and its runs ask for the hashes of their programs again and again, and a program may have
// hundreds of megabytes. So a file is read again only if its inode has changed.
#pragma once

#include <string>
#include <utility>

#include "checkers/base/error.h"

namespace assay {

Result<std::string> hash_program(const std::string& path);

// The environment variable that hands this thread's hashes to a child process, and its value.
std::pair<std::string, std::string> known_program_hashes();

}  // namespace assay
