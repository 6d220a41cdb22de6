#include "targets/adapters/kv/kv_api_calls.h"

#include <utility>
#include <vector>

#include "checkers/base/formatting.h"
#include "targets/adapters/kv/gateway_fields.h"

namespace assay {
namespace {

struct GatewayNames {
  const char *path, *request, *response;
};
// In the order of ApiCall::body.
constexpr GatewayNames kGatewayCalls[] = {
    {"/v3/kv/range", "request_range", "response_range"},
    {"/v3/kv/put", "request_put", "response_put"},
    {"/v3/kv/deleterange", "request_delete_range", "response_delete_range"},
    {"/v3/kv/txn", "request_txn", "response_txn"}};
// In the order of ApiField and ApiRelation.
constexpr const char* kGatewayTargets[] = {"KEY", "VALUE", "CREATE", "MOD", "VERSION"};
constexpr const char* kGatewayOperands[] = {"", "value", "create_revision", "mod_revision",
                                            "version"};
constexpr const char* kGatewayResults[] = {"EQUAL", "NOT_EQUAL", "LESS", "GREATER"};

constexpr std::pair<std::string_view, std::string_view> kApiRefusals[] = {
    {"etcdserver: mvcc: required revision has been compacted", api_error::kCompacted},
    {"etcdserver: mvcc: required revision is a future revision", api_error::kFutureRevision},
    {"etcdserver: requested lease not found", api_error::kNoLease}};

std::string number_field(std::string_view name, int64_t number) {
  return number == 0 ? "" : fmt::format(R"(,"{}":"{}")", name, number);
}
std::string flag_field(std::string_view name, bool set) {
  return set ? fmt::format(R"(,"{}":true)", name) : "";
}
std::string value_field(Symbol text) {
  std::string out = ",";
  append_bytes(out, "value", bytes_of_text(text.text()));
  return out;
}
// Text that is no lease's ID becomes one that no store grants.
int64_t lease_number(std::string_view id) { return parse_integer(id).value_or(-1); }

class ApiRequestWriter {
 public:
  ApiRequestWriter(std::string prefix, bool serializable)
      : prefix_(std::move(prefix)), serializable_(serializable) {}

  std::string body(const ApiCall& call) const {
    return '{' + std::visit([this](const auto& one) { return fields(one); }, call.body) + '}';
  }

 private:
  std::string fields(const ApiGet& get) const {
    std::string out = api_range_fields(get.range, prefix_);
    out += number_field("limit", get.limit) + number_field("revision", get.revision);
    out += flag_field("keys_only", get.keys_only) + flag_field("count_only", get.count_only);
    out += flag_field("serializable", serializable_);
    if (get.sort != ApiField::kKey || get.descending)
      out += fmt::format(R"(,"sort_target":"{}","sort_order":"{}")",
                         kGatewayTargets[static_cast<int>(get.sort)],
                         get.descending ? "DESCEND" : "ASCEND");
    return out + number_field("min_create_revision", get.created.min) +
           number_field("max_create_revision", get.created.max) +
           number_field("min_mod_revision", get.modified.min) +
           number_field("max_mod_revision", get.modified.max);
  }
  std::string fields(const ApiPut& put) const {
    return api_range_fields({put.key}, prefix_) + value_field(put.value) +
           flag_field("prev_kv", put.previous) +
           number_field("lease", put.lease.empty() ? 0 : lease_number(put.lease.text()));
  }
  std::string fields(const ApiDelete& del) const {
    return api_range_fields(del.range, prefix_) + flag_field("prev_kv", del.previous);
  }
  std::string fields(const ApiTxn& txn) const {
    std::vector<std::string> comparisons;
    comparisons.reserve(txn.comparisons.size());
    for (const ApiComparison& one : txn.comparisons) comparisons.push_back(comparison(one));
    return fmt::format(R"("compare":[{}],"success":[{}],"failure":[{}])",
                       fmt::join(comparisons, ","), branch(txn.success), branch(txn.failure));
  }
  std::string comparison(const ApiComparison& one) const {
    const auto field = static_cast<int>(one.field);
    return fmt::format(R"({{{},"target":"{}","result":"{}"{}}})",
                       api_range_fields(one.range, prefix_), kGatewayTargets[field],
                       kGatewayResults[static_cast<int>(one.relation)],
                       one.field == ApiField::kValue
                           ? value_field(one.value)
                           : fmt::format(R"(,"{}":"{}")", kGatewayOperands[field], one.number));
  }
  std::string branch(const std::vector<ApiCall>& calls) const {
    std::string out;
    for (const ApiCall& call : calls)
      out += fmt::format(R"({}{{"{}":{}}})", out.empty() ? "" : ",",
                         kGatewayCalls[call.body.index()].request, body(call));
    return out;
  }

  const std::string prefix_;
  const bool serializable_;
};

class ApiResponseReader {
 public:
  explicit ApiResponseReader(std::string prefix) : prefix_(std::move(prefix)) {}

  bool malformed() const { return malformed_; }
  int64_t number(const kv::JsonNode& object, std::string_view name) {
    const auto found = number_in(object, name);
    malformed_ |= !found;
    return found.value_or(0);
  }

  // Each kind of response has only some of these members.
  ApiAnswer answer(const kv::JsonNode& response) {
    ApiAnswer answer{.count = number(response, response.find("deleted") ? "deleted" : "count")};
    for (const kv::JsonNode& member : response.children) {
      if (member.name == "more") answer.more = member.truth;
      if (member.name == "succeeded") answer.succeeded = member.truth;
      if (member.name == "prev_kv" && member.kind == kv::JsonNode::Kind::kObject)
        answer.entries.push_back(entry(member));
      if (member.name == "kvs" || member.name == "prev_kvs")
        for (const kv::JsonNode& kv : member.children) answer.entries.push_back(entry(kv));
      if (member.name == "responses")
        for (const kv::JsonNode& one : member.children) answer.steps.push_back(step(one));
    }
    return answer;
  }

 private:
  ApiAnswer step(const kv::JsonNode& wrapper) {
    for (const GatewayNames& names : kGatewayCalls)
      if (const kv::JsonNode* response = wrapper.find(names.response)) return answer(*response);
    malformed_ = true;
    return {};
  }
  ApiEntry entry(const kv::JsonNode& kv) {
    const auto key = bytes_in(kv, "key"), value = bytes_in(kv, "value");
    malformed_ |= !key || !value;
    return {relative_api_key(key.value_or(""), prefix_), Symbol(text_of_bytes(value.value_or(""))),
            number(kv, "create_revision"), number(kv, "mod_revision"), number(kv, "version")};
  }

  const std::string prefix_;
  bool malformed_ = false;
};

Op malformed_api_response(const Op& op) {
  return complete(op, OpType::kInfo, {Symbol("malformed"), "malformed response", {}, {}});
}

Op lease_completion_of(const Op& op, const kv::JsonNode& response) {
  // Renewal is a stream, whose messages and errors the gateway wraps.
  if (const kv::JsonNode* error = response.find("error");
      error && response.find("header") == nullptr) {
    const kv::JsonNode* message = error->find("message");
    return complete(op, OpType::kInfo,
                    {Symbol("unknown"), (message != nullptr ? message : error)->text, {}, {}});
  }
  const kv::JsonNode* wrapped = response.find("result");
  const kv::JsonNode& result = wrapped != nullptr ? *wrapped : response;
  const auto id = number_in(result, "ID"), ttl = number_in(result, "TTL");
  if (result.find("header") == nullptr || !id || !ttl || *ttl > INT32_MAX)
    return malformed_api_response(op);
  Op done = complete(op, OpType::kOk);
  if (op.f == f::lease_revoke) return done;
  if (*id == 0 || (*ttl <= 0 && op.f == f::lease_grant)) return malformed_api_response(op);
  if (*ttl <= 0)
    return complete(op, OpType::kFail,
                    {Symbol(api_error::kNoLease), "the lease has ended", {}, {}});
  done.value =
      Value::object({{Symbol("id"), std::to_string(*id)}, {Symbol("ttl_ms"), *ttl * 1000}});
  return done;
}

}  // namespace

std::string stored_api_prefix(Symbol prefix, const KvClientOptions& options) {
  return options.key_prefix + bytes_of_text(prefix.text());
}

std::string api_range_fields(const KeyRange& range, const std::string& stored_prefix) {
  std::string out;
  append_bytes(out, "key", stored_prefix + bytes_of_text(range.key.text()));
  if (range.kind == KeyRange::Kind::kOneKey) return out;
  out += ',';
  append_bytes(out, "range_end",
               range.kind == KeyRange::Kind::kOpen
                   ? end_of(stored_prefix)
                   : stored_prefix + bytes_of_text(range.end.text()));
  return out;
}

Symbol relative_api_key(std::string_view stored_key, std::string_view stored_prefix) {
  if (!stored_key.starts_with(stored_prefix))
    return Symbol("(outside the prefix) " + text_of_bytes(stored_key));
  return Symbol(text_of_bytes(stored_key.substr(stored_prefix.size())));
}

KvCall kv_api_call_of(const Op& op, const KvClientOptions& options) {
  if (op.f == f::lease_grant)  // in whole seconds
    return {"/v3/lease/grant",
            fmt::format(R"({{"TTL":"{}"}})", (op.value.int_or("ttl_ms", 0) + 999) / 1000)};
  if (is_lease_call(op.f))
    return {op.f == f::lease_renew ? "/v3/lease/keepalive" : "/v3/lease/revoke",
            fmt::format(R"({{"ID":"{}"}})", lease_number(op.value.text_or("id", "")))};
  const auto call = api_call_in(op.value);
  ASSAY_CHECK(call, "call %s", op.value.to_json().c_str());
  const bool stale =
      op.f == f::api_read && (options.serializable_reads || op.extra.bool_or("stale", false));
  return {kGatewayCalls[call->body.index()].path,
          ApiRequestWriter(stored_api_prefix(op.key, options), stale).body(*call)};
}

Op kv_api_completion_of(const Op& op, const kv::JsonNode& response,
                        const KvClientOptions& options) {
  if (is_lease_call(op.f)) return lease_completion_of(op, response);
  const kv::JsonNode* header = response.find("header");
  if (header == nullptr) return malformed_api_response(op);
  ApiResponseReader reader(stored_api_prefix(op.key, options));
  Op done = complete(op, OpType::kOk);
  done.value = to_value(reader.answer(response));
  done.at = Token(reader.number(*header, "revision"));
  return reader.malformed() ? malformed_api_response(op) : done;
}

std::optional<std::string_view> kv_api_refusal_class(Symbol what, const GatewayError& error) {
  if (!is_api_or_lease_call(what)) return std::nullopt;
  for (const auto& [message, cls] : kApiRefusals)
    if (error.message == message) return cls;
  return std::nullopt;
}

}  // namespace assay
