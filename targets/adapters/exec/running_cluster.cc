#include "targets/adapters/exec/running_cluster.h"

#include <arpa/inet.h>

#include <charconv>
#include <random>
#include <sstream>

#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"

namespace assay::exec {
namespace {

bool is_numeric_address(const std::string& host) {
  in_addr v4;
  in6_addr v6;
  return ::inet_pton(AF_INET, host.c_str(), &v4) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), &v6) == 1;
}

// "10.0.0.1:2379" or "[fd00::1]:2379".
std::optional<NodeInfo> parse_endpoint(const std::string& text) {
  const size_t colon = text.rfind(':');
  if (colon == std::string::npos) return std::nullopt;
  NodeInfo node;
  node.address = text.substr(0, colon);
  const bool bracketed = node.address.starts_with('[') && node.address.ends_with(']');
  if (bracketed) node.address = node.address.substr(1, node.address.size() - 2);
  if (bracketed != (node.address.find(':') != std::string::npos)) return std::nullopt;
  if (!is_numeric_address(node.address)) return std::nullopt;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data() + colon + 1, end, node.client_port);
  if (error != std::errc() || stop != end) return std::nullopt;
  if (node.client_port < 1 || node.client_port > 65535) return std::nullopt;
  return node;
}

using RenameKey = std::function<Symbol(std::string_view)>;

// Renames a key, or the keys in one column of an array of rows.
Value renamed(const Value& value, size_t column, const RenameKey& rename) {
  if (value.is_string()) return rename(value.as_text());
  if (!value.is_array()) return value;
  Value::Array rows = value.as_array();
  for (Value& row : rows) {
    if (!row.is_array() || row.as_array().size() <= column) continue;
    Value::Array cells = row.as_array();
    if (cells[column].is_string()) cells[column] = rename(cells[column].as_text());
    row = Value::array(std::move(cells));
  }
  return Value::array(std::move(rows));
}

Op with_renamed_keys(Op op, const RenameKey& rename) {
  const auto in_member = [&rename](Value& object, std::string_view name, size_t column) {
    if (object[name].is_null()) return;
    Value::Object members = object.as_object();
    for (auto& member : members)
      if (member.first.text() == name) member.second = renamed(member.second, column, rename);
    object = Value::object(std::move(members));
  };
  if (!op.key.empty() || op.f == f::list) op.key = rename(op.key.text());
  if (op.f == f::list) op.value = renamed(op.value, 0, rename);
  if (op.f == f::txn) op.value = renamed(op.value, 1, rename);
  if (op.f == f::watch) {
    in_member(op.value, "prefix", 0);
    in_member(op.value, "events", 1);
  }
  in_member(op.extra, "guards", 0);
  in_member(op.extra, "revisions", 0);
  return op;
}

class KeyPrefixClient : public Client {
 public:
  KeyPrefixClient(std::unique_ptr<Client> inner, std::string prefix)
      : inner_(std::move(inner)), prefix_(std::move(prefix)) {}

  void invoke(const Op& op, std::function<void(Op)> done) override {
    const auto add = [this](std::string_view key) { return Symbol(prefix_ + std::string(key)); };
    inner_->invoke(with_renamed_keys(op, add),
                   [prefix = prefix_, done = std::move(done)](Op completion) {
                     done(with_renamed_keys(std::move(completion), [&prefix](std::string_view key) {
                       return Symbol(key.substr(key.starts_with(prefix) ? prefix.size() : 0));
                     }));
                   });
  }
  bool usable() const override { return inner_->usable(); }

 private:
  std::unique_ptr<Client> inner_;
  std::string prefix_;
};

}  // namespace

Result<std::vector<NodeInfo>> parse_endpoints(const std::string& list, const std::string& setting) {
  const auto wrong = [&setting](const std::string& what, const std::string& found) {
    return input_error(
        fmt::format("{}: expected {}, found {}", setting, what, Value(found).to_json()));
  };
  const std::string such_as = " addresses such as 10.0.0.1:2379,10.0.0.2:2379";
  std::vector<NodeInfo> nodes;
  std::stringstream stream(list);
  for (std::string text; std::getline(stream, text, ',');) {
    auto node = parse_endpoint(text);
    if (!node) return wrong("numeric" + such_as, text);
    for (const NodeInfo& other : nodes) {
      if (other.address == node->address && other.client_port == node->client_port)
        return wrong("each address once", text);
    }
    node->index = static_cast<int>(nodes.size());
    node->name = fmt::format("n{}", nodes.size() + 1);
    nodes.push_back(std::move(*node));
  }
  if (nodes.empty() || nodes.size() > 64) return wrong("1 to 64" + such_as, list);
  return nodes;
}

std::string fresh_prefix() {
  std::random_device random;
  return fmt::format("assay/{:08x}{:08x}/", random(), random());
}

std::unique_ptr<Client> with_key_prefix(std::unique_ptr<Client> client, std::string prefix) {
  return std::make_unique<KeyPrefixClient>(std::move(client), std::move(prefix));
}

}  // namespace assay::exec
