// The addresses of a cluster that runs already.
#pragma once

#include <string>
#include <vector>

#include "targets/api/target.h"

namespace assay::exec {

enum class UrlScheme : uint8_t { kNone, kHttp, kHttps };

struct MemberUrl {
  NodeInfo node;  // with a numeric address
  std::string text;
  std::string host;
  UrlScheme scheme = UrlScheme::kNone;
};

// Reads "10.0.0.1:2379,https://db2:2379,[fd00::1]:2379". Blocks to resolve host names. An input
// error starts with `setting`.
Result<std::vector<MemberUrl>> parse_endpoints(const std::string& list, const std::string& setting,
                                               std::string_view example);

}  // namespace assay::exec
