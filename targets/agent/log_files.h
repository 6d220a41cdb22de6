// Finds the files of a log that is named by a pattern, or is rotated.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace assay::agent {

// A part of the path that exists as it is written is no pattern. No pattern matches the logs that
// Assay itself writes into a node's folder, one of which is a copy of all the others.
std::vector<std::string> files_matching(const std::string& pattern);

// Where the file with this inode went, as from server.log to server.log.1; empty if it is still
// there, or gone.
std::string rotated_to(const std::string& path, uint64_t inode);

// Some names of other files in its folder.
std::vector<std::string> neighbors_of(const std::string& path);

}  // namespace assay::agent
