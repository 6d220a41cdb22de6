#include "targets/adapters/exec/placeholders.h"

#include <algorithm>

namespace assay::exec {
namespace {

Error expected(const std::string& what, std::string_view found) {
  return input_error("expected " + what + ", found \"" +
                     std::string(found.substr(0, found.find('\n'))) + "\"");
}

class Filler {
 public:
  Filler(std::string_view text, const Surroundings& here) : text_(text), here_(here) {}

  Result<std::string> whole() { return text(here_.node, false); }

 private:
  // Up to the end, or to the brace that closes the FORMAT in which it stands. There, }} is a literal
  // brace only if it matches a {{ of that FORMAT.
  Result<std::string> text(const NodeInfo& node, bool nested) {
    std::string out;
    int open = 0;
    const auto ends_format = [&] { return text_[at_] == '}' && !(open > 0 && text_.substr(at_, 2) == "}}"); };
    while (at_ < text_.size() && !(nested && ends_format())) {
      const char c = text_[at_++];
      if (c == '$' && at_variable()) {
        ++at_;
        auto inner = text(node, true);
        if (!inner) return inner;
        if (at_++ == text_.size()) return expected("a } after ${", line());
        out += "${" + *inner + "}";
      } else if (c != '{' && c != '}') {
        out += c;
      } else if (at_ < text_.size() && text_[at_] == c) {
        out += c;
        open += c == '{' ? 1 : -1;
        ++at_;
      } else if (c == '}') {
        return expected("}} for a brace", line());
      } else {
        auto filled = placeholder(node, nested);
        if (!filled) return filled;
        out += *filled;
      }
    }
    return out;
  }

  // From the start of the line that holds the last brace read.
  std::string_view line() const {
    return text_.substr(text_.rfind('\n', text_.find_last_of("{}", at_ - 1)) + 1);
  }

  // Every placeholder starts with a lower-case letter.
  bool at_variable() const {
    if (at_ + 1 >= text_.size() || text_[at_] != '{') return false;
    const char first = text_[at_ + 1];
    return first != '{' && (first < 'a' || first > 'z');
  }

  // After its opening brace.
  Result<std::string> placeholder(const NodeInfo& node, bool nested) {
    const size_t start = at_;
    at_ = std::min(text_.find_first_of(":{}", at_), text_.size());
    const std::string_view name = text_.substr(start, at_ - start);
    const std::string_view kind = name.substr(0, name.find_first_of("|@"));
    if (at_ == text_.size() || text_[at_] == '{') return expected("a placeholder in braces, or {{ for a brace", line());
    if (text_[at_] == ':') {
      ++at_;
      if (name == "option") return named("option", here_.options);
      if (name == "path") return named("path", here_.paths);
      if (name == "port") return named("port", ports_of(node));
      if (!nested && (kind == "peers" || kind == "others" || kind == "members")) return list(name);
      if (!nested && name == "member") return member();
      return unknown(name, nested);
    }
    ++at_;
    return plain(name, node, nested);
  }

  Result<std::string> plain(std::string_view name, const NodeInfo& node, bool nested) const {
    if (name == "node") return node.name;
    if (name == "index") return std::to_string(node.index + 1);
    if (name == "address") return route_between(here_.layout, here_.node, node).address;
    if (name == "client_port") return std::to_string(node.client_port);
    if (name == "peer_port")
      return std::to_string(route_between(here_.layout, here_.node, node).peer_port);
    if (name == "folder") return node.folder;
    if (name == "backup" && here_.layout.backup >= 0) return backup_folder(node, here_.layout.backup);
    if (name == "backup") return expected(R"({backup} only in an action with "restore")", line());
    if (name == "bin") return here_.bin;
    if (name == "bootstrap") {
      here_.layout.bootstrap->is_used = true;
      return here_.layout.bootstrap->text;
    }
    if (name == "joining") return std::string(here_.layout.joining ? "true" : "false");
    const NodeGroup group = group_of(node);
    if (name == "nodes") return std::to_string(group.size);
    if (here_.groups.empty()) return unknown(name, nested);
    if (name == "group") return group.name;
    if (name == "shard") return std::to_string(group.shard);
    if (name == "rank") return std::to_string(node.index - group.first + 1);
    return unknown(name, nested);
  }

  NodeGroup group_of(const NodeInfo& node) const {
    for (const NodeGroup& group : here_.groups)
      if (group.contains(node.index)) return group;
    return {.size = static_cast<int>(here_.layout.nodes.size())};
  }

  // The group of a list such as "peers@config".
  Result<std::string> listed_group(std::string_view list) const {
    const size_t at = list.find('@');
    if (at == list.npos) return group_of(here_.node).name;
    const std::string wanted(list.substr(at + 1));
    if (wanted == "all") return wanted;
    std::string known = "all";
    for (const NodeGroup& group : here_.groups) {
      if (group.is_called(wanted)) return wanted;
      known += (group.shard == 1 ? ", " + group.kind : "") + ", " + group.name;
    }
    return expected("a group after @ (" + known + ")", wanted);
  }

  TargetSettings ports_of(const NodeInfo& node) const {
    TargetSettings ports;
    int port = node.peer_port;
    for (const std::string& name : here_.ports) ports.emplace_back(name, std::to_string(++port));
    return ports;
  }

  Result<std::string> named(const std::string& kind, const TargetSettings& values) {
    const size_t end = std::min(text_.find_first_of("{}", at_), text_.size());
    const std::string_view name = text_.substr(at_, end - at_);
    if (end == text_.size() || text_[end] == '{')
      return expected((kind == "option" ? "an " : "a ") + kind + "'s name and }", line());
    at_ = end + 1;
    std::string known;
    for (const auto& [option, value] : values) {
      if (option == name) return value;
      known += (known.empty() ? "" : ", ") + option;
    }
    return expected(
        known.empty() ? "no {" + kind + ":…}, since there are no " + kind + "s" : "one of " + known,
        "{" + kind + ":" + std::string(name) + "}");
  }

  Result<std::string> list(std::string_view name) {
    const size_t bar = name.find('|');
    const std::string_view separator = bar == name.npos ? "," : name.substr(bar + 1);
    const bool all = !name.starts_with("others");
    const auto group = listed_group(name.substr(0, bar));
    if (!group) return group;
    const size_t format = at_;
    std::string out;
    bool first = true;
    // An unused one of this node finds the end of FORMAT, and its mistakes, also without others.
    if (auto tried = text(here_.node, true); !tried) return tried;
    const size_t end = at_;
    if (end == text_.size()) return expected("a } after the format of {peers:…}", line());
    for (const NodeInfo& node : here_.layout.nodes) {
      if (!all && node.index == here_.node.index) continue;
      if (name.starts_with("members") && here_.layout.removed.contains(node.index)) continue;
      if (*group != "all" && !group_of(node).is_called(*group)) continue;
      at_ = format;
      if (!first) out += separator;
      first = false;
      out += *text(node, true);
    }
    at_ = end + 1;
    return out;
  }

  Result<std::string> member() {
    if (here_.member == nullptr)
      return expected("{member:FORMAT} only in membership.add and membership.remove", line());
    auto filled = text(*here_.member, true);
    if (filled && at_++ == text_.size()) return expected("a } after the format of {member:…}", line());
    return filled;
  }

  Error unknown(std::string_view name, bool nested) const {
    return expected(
        std::string("one of {node}, {index}, {address}, {client_port}, {peer_port}, {folder}, "
                    "{bin}, {nodes}, {option:NAME}, {port:NAME}, {path:NAME}") +
            (here_.groups.empty() ? "" : ", {group}, {shard}, {rank}, {peers@GROUP:FORMAT}") +
            (nested ? "" : ", {peers:FORMAT}, {others:FORMAT}") +
            (!nested && here_.member != nullptr ? ", {member:FORMAT}" : "") + " or {{ for a brace",
        "{" + std::string(name) + "}");
  }

  std::string_view text_;
  const Surroundings& here_;
  size_t at_ = 0;
};

}  // namespace

Result<std::string> fill(std::string_view text, const Surroundings& surroundings) {
  return Filler(text, surroundings).whole();
}

std::string without_placeholders(std::string_view text) {
  std::string escaped;
  for (const char c : text) escaped.append(c == '{' || c == '}' ? 2 : 1, c);
  return escaped;
}

}  // namespace assay::exec
