#include "targets/stores/kv/http/json_node.h"

#include <algorithm>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>

namespace assay::kv {
namespace {

using Kind = JsonNode::Kind;

constexpr size_t kLongString = 512;

// The library reads strings one byte at a time, at about 50 MB/s. Long ones that need no decoding
// are therefore left out of the text that it gets.
struct Outline {
  std::string text;
  std::map<size_t, std::string_view> left_out;  // by position among all strings and names
};

// Looks at blocks of a fixed size without branching, which the compiler can vectorize.
bool needs_decoding(std::string_view text) {
  constexpr size_t kBlock = 64;
  const auto is_special = [](char c) { return (static_cast<signed char>(c) < ' ') | (c == '\\'); };
  for (; text.size() >= kBlock; text.remove_prefix(kBlock)) {
    uint8_t found = 0;
    for (size_t i = 0; i < kBlock; ++i) found |= is_special(text[i]);
    if (found != 0) return true;
  }
  return std::ranges::any_of(text, is_special);
}

Outline outline_of(std::string_view text) {
  Outline outline;
  size_t copied = 0;
  for (size_t strings = 0, at = text.find('"'); at < text.size(); ++strings) {
    const size_t begin = at + 1;
    const size_t quote = text.find('"', begin);
    at = begin;
    if (quote < text.size() && quote - begin >= kLongString &&
        !needs_decoding(text.substr(begin, quote - begin))) {
      outline.text += text.substr(copied, begin - copied);
      outline.left_out[strings] = text.substr(begin, quote - begin);
      copied = at = quote;
    }
    while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2 : 1;
    at = text.find('"', at + 1);
  }
  outline.text += text.substr(copied);
  return outline;
}

// The library's parser calls this for each thing that it meets; false ends the parsing.
class TreeBuilder {
 public:
  JsonNode root;
  std::string error;
  std::map<size_t, std::string_view> left_out;  // as in Outline

  bool null() { return place(Kind::kNull) != nullptr; }
  bool boolean(bool truth) {
    place(Kind::kBool)->truth = truth;
    return true;
  }
  bool number_integer(int64_t number) {
    place(Kind::kInteger)->integer = number;
    return true;
  }
  bool number_unsigned(uint64_t number) {
    if (number <= static_cast<uint64_t>(std::numeric_limits<int64_t>::max())) {
      return number_integer(static_cast<int64_t>(number));
    }
    place(Kind::kNumber)->text = std::to_string(number);
    return true;
  }
  bool number_float(double, const std::string& text) {
    place(Kind::kNumber)->text = text;
    return true;
  }
  bool string(std::string& text) {
    place(Kind::kString)->text = restored(text);
    return true;
  }
  bool binary(std::vector<uint8_t>&) { return false; }  // not in JSON
  bool key(std::string& name) {
    name_ = restored(name);
    return true;
  }
  bool start_object(size_t) { return open(Kind::kObject); }
  bool start_array(size_t) { return open(Kind::kArray); }
  bool end_object() { return close(); }
  bool end_array() { return close(); }
  bool parse_error(size_t position, const std::string&, const nlohmann::json::exception&) {
    error = "invalid JSON at byte " + std::to_string(position);
    return false;
  }

 private:
  std::string restored(std::string& text) {
    const auto found = left_out.find(strings_++);
    return found == left_out.end() ? std::move(text) : std::string(found->second);
  }
  // Pointers into the tree stay good: only the innermost open container gains children.
  JsonNode* place(Kind kind) {
    JsonNode* node = &root;
    if (!open_.empty()) {
      node = &open_.back()->children.emplace_back();
      if (open_.back()->kind == Kind::kObject) node->name = std::move(name_);
    }
    node->kind = kind;
    return node;
  }
  bool open(Kind kind) {
    if (open_.size() == kJsonDepthMax) {
      error = "JSON is nested more than " + std::to_string(kJsonDepthMax) + " levels deep";
      return false;
    }
    open_.push_back(place(kind));
    return true;
  }
  bool close() {
    open_.pop_back();
    return true;
  }

  std::vector<JsonNode*> open_;
  std::string name_;
  size_t strings_ = 0;
};

}  // namespace

const JsonNode* JsonNode::find(std::string_view member) const {
  for (auto child = children.rbegin(); child != children.rend(); ++child) {
    if (kind == Kind::kObject && child->name == member) return &*child;
  }
  return nullptr;
}

std::variant<JsonNode, BadJson> parse_json(std::string_view text) {
  if (text.find_first_not_of(" \t\r\n") == std::string_view::npos) return JsonNode{};
  const auto parse = [](std::string_view json, TreeBuilder& builder) {
    return nlohmann::json::sax_parse(json.begin(), json.end(), &builder,
                                     nlohmann::json::input_format_t::json, false);
  };
  if (text.size() > kLongString) {
    Outline outline = outline_of(text);
    TreeBuilder builder;
    builder.left_out = std::move(outline.left_out);
    if (parse(outline.text, builder)) return std::move(builder.root);
  }
  TreeBuilder builder;  // an error's position is that in the whole text
  if (!parse(text, builder)) return BadJson{std::move(builder.error)};
  return std::move(builder.root);
}

}  // namespace assay::kv
