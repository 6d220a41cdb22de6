// Which files a host needs, given the paths that a description's commands name below its folder.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "checkers/base/error.h"

namespace assay {

struct OwnFiles {
  std::set<std::string> paths;  // absolute
  std::string stamp;            // changes when any of them does
};

// A folder comes whole, without hidden files and Assay's results. A script brings the modules
// beside it. Nothing else is copied, because keys and passwords may lie there too.
Result<OwnFiles> gather_own_files(const std::vector<std::string>& named);

}  // namespace assay
