// Fields in the JSON of etcd's gateway, which leaves out those that have their default value.
#pragma once

#include <optional>
#include <string>

#include "checkers/base/settings_reader.h"
#include "targets/encoding/base64.h"
#include "targets/stores/kv/http/json_node.h"

namespace assay {

inline void append_bytes(std::string& out, std::string_view name, std::string_view bytes) {
  out.append("\"").append(name).append("\":\"");
  append_base64(out, bytes);
  out += '"';
}

// The first key after all those with that prefix; one zero byte if there is none.
inline std::string end_of(std::string prefix) {
  while (!prefix.empty() && prefix.back() == '\xff') prefix.pop_back();
  if (prefix.empty()) return std::string(1, '\0');
  ++prefix.back();
  return prefix;
}

// These two return nothing for a malformed field.
inline std::optional<int64_t> number_in(const kv::JsonNode& object, std::string_view name) {
  const kv::JsonNode* node = object.find(name);
  if (node == nullptr) return 0;
  if (node->kind == kv::JsonNode::Kind::kInteger) return node->integer;
  return node->kind == kv::JsonNode::Kind::kString ? parse_integer(node->text) : std::nullopt;
}

inline std::optional<std::string> bytes_in(const kv::JsonNode& object, std::string_view name) {
  const kv::JsonNode* node = object.find(name);
  if (node == nullptr) return "";
  return decode_base64(node->text);
}

}  // namespace assay
