// Planning looks for a description's programs, and Redis is optional.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace assay {

// For a plan that never runs.
inline std::map<std::string, std::string> redis_stand_ins() {
  return {{"redis.program", "true"}, {"redis.sentinel", "true"}, {"redis.cli", "true"}};
}

inline std::vector<std::string> with_redis_stand_ins(std::vector<std::string> settings) {
  for (const auto& [name, program] : redis_stand_ins())
    settings.emplace_back(name).append("=").append(program);
  return settings;
}

}  // namespace assay
