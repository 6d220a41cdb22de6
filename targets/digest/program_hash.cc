#include "targets/digest/program_hash.h"

#include <sys/stat.h>

#include <cstdlib>
#include <ctime>
#include <map>
#include <sstream>

#include "targets/digest/sha256.h"

namespace assay {
namespace {

constexpr const char* kKnownHashesVariable = "ASSAY_PROGRAM_HASHES";
constexpr size_t kKnownHashesBytesMax = 16'384;  // the environment's size is limited

using HashesByInode = std::map<std::string, std::string>;

HashesByInode inherited_hashes() {
  const char* text = std::getenv(kKnownHashesVariable);
  std::istringstream words(text != nullptr ? text : "");
  HashesByInode hashes;
  for (std::string inode, hash; words >> inode >> hash;) hashes[inode] = hash;
  return hashes;
}

HashesByInode& known_hashes() {
  thread_local HashesByInode hashes = inherited_hashes();
  return hashes;
}

}  // namespace

Result<std::string> hash_program(const std::string& path) {
  struct stat status {};
  // As in git's index, a fresh timestamp is not trusted: a second change could get the same one.
  if (::stat(path.c_str(), &status) != 0 || status.st_ctime + 2 >= std::time(nullptr))
    return hash_file(path);
  std::ostringstream inode;
  inode << status.st_dev << ':' << status.st_ino << ':' << status.st_size << ':' << status.st_ctime
        << '.' << status.st_ctim.tv_nsec;
  if (const auto known = known_hashes().find(inode.str()); known != known_hashes().end())
    return known->second;
  auto hash = hash_file(path);
  if (hash) known_hashes()[inode.str()] = *hash;
  return hash;
}

std::pair<std::string, std::string> known_program_hashes() {
  std::string text;
  for (const auto& [inode, hash] : known_hashes())
    if (text.size() < kKnownHashesBytesMax) text.append(inode).append(" ").append(hash).append(" ");
  return {kKnownHashesVariable, text};
}

}  // namespace assay
