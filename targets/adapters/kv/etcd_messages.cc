// protobuf's own JSON support is not used: it rebuilds the description of each type for every
// message, which costs more than the rest of a request.
#include "targets/adapters/kv/etcd_messages.h"

#include <google/protobuf/compiler/parser.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <charconv>
#include <map>
#include <memory>

#include "checkers/base/error.h"
#include "checkers/base/formatting.h"
#include "checkers/base/value.h"
#include "targets/encoding/base64.h"
#include "targets/stores/kv/http/json_node.h"

namespace assay {
namespace {

namespace pb = google::protobuf;
using ProtoField = pb::FieldDescriptor;

constexpr std::pair<std::string_view, const char*> kGatewayPaths[] = {
    {"/v3/kv/range", "KV.Range"},
    {"/v3/kv/put", "KV.Put"},
    {"/v3/kv/deleterange", "KV.DeleteRange"},
    {"/v3/kv/txn", "KV.Txn"},
    {"/v3/kv/compaction", "KV.Compact"},
    {"/v3/watch", "Watch.Watch"},
    {"/v3/lease/grant", "Lease.LeaseGrant"},
    {"/v3/lease/keepalive", "Lease.LeaseKeepAlive"},
    {"/v3/lease/revoke", "Lease.LeaseRevoke"},
    {"/v3/cluster/member/add", "Cluster.MemberAdd"},
    {"/v3/cluster/member/remove", "Cluster.MemberRemove"},
    {"/v3/cluster/member/list", "Cluster.MemberList"},
    {"/v3/cluster/member/promote", "Cluster.MemberPromote"},
    {"/v3/maintenance/defragment", "Maintenance.Defragment"},
    {"/v3/maintenance/transfer-leadership", "Maintenance.MoveLeader"},
    {"/v3/maintenance/status", "Maintenance.Status"},
    {"/v3/maintenance/hash", "Maintenance.Hash"},
    {"/v3/auth/authenticate", "Auth.Authenticate"},
};

class EtcdApi {
 public:
  struct Method {
    std::string name;
    const pb::Message *request, *response;  // prototypes
  };

  static const Method& method(std::string_view path) {
    static const EtcdApi api;
    const auto found = api.methods_.find(path);
    ASSAY_CHECK(found != api.methods_.end(), "no method for %s", std::string(path).c_str());
    return found->second;
  }

 private:
  EtcdApi() {
    const auto& [name, text] = etcd_api_files().front();
    pb::io::ArrayInputStream bytes(text.data(), static_cast<int>(text.size()));
    pb::io::Tokenizer tokens(&bytes, nullptr);
    pb::FileDescriptorProto file;
    file.set_name(std::string(name));
    const bool built = pb::compiler::Parser().Parse(&tokens, &file) && pool_.BuildFile(file);
    ASSAY_CHECK(built, "%s is not valid", file.name().c_str());
    for (const auto& [path, short_name] : kGatewayPaths) {
      const auto* rpc = pool_.FindMethodByName(fmt::format("{}.{}", file.package(), short_name));
      methods_[path] = {fmt::format("/{}/{}", rpc->service()->full_name(), rpc->name()),
                        factory_.GetPrototype(rpc->input_type()),
                        factory_.GetPrototype(rpc->output_type())};
    }
  }

  pb::DescriptorPool pool_;
  pb::DynamicMessageFactory factory_;
  std::map<std::string_view, Method> methods_;
};

template <typename T>
T quoted_number(const kv::JsonNode& json) {
  T number = 0;
  const char* end = json.text.data() + json.text.size();
  const auto [stop, error] = std::from_chars(json.text.data(), end, number);
  ASSAY_CHECK(error == std::errc() && stop == end, "number %s", json.text.c_str());
  return number;
}

void set_fields(const kv::JsonNode& object, pb::Message& message) {
  const pb::Reflection& set = *message.GetReflection();
  for (const kv::JsonNode& json : object.children) {
    const ProtoField* field = message.GetDescriptor()->FindFieldByName(json.name);
    ASSAY_CHECK(field != nullptr, "no field %s", json.name.c_str());
    const bool is_message = field->type() == ProtoField::TYPE_MESSAGE;
    if (field->is_repeated()) {
      for (const kv::JsonNode& item : json.children)
        if (is_message) {
          set_fields(item, *set.AddMessage(&message, field));
        } else if (field->type() == ProtoField::TYPE_ENUM) {
          set.AddEnum(&message, field, field->enum_type()->FindValueByName(item.text));
        } else {
          set.AddString(&message, field, item.text);
        }
      continue;
    }
    switch (field->type()) {
      case ProtoField::TYPE_MESSAGE:
        set_fields(json, *set.MutableMessage(&message, field));
        break;
      case ProtoField::TYPE_BYTES:
        set.SetString(&message, field, decode_base64(json.text).value());
        break;
      case ProtoField::TYPE_INT64:
        set.SetInt64(&message, field, quoted_number<int64_t>(json));
        break;
      case ProtoField::TYPE_UINT64:
        set.SetUInt64(&message, field, quoted_number<uint64_t>(json));
        break;
      case ProtoField::TYPE_BOOL:
        set.SetBool(&message, field, json.truth);
        break;
      case ProtoField::TYPE_ENUM:
        set.SetEnum(&message, field, field->enum_type()->FindValueByName(json.text));
        break;
      default:
        set.SetString(&message, field, json.text);
    }
  }
}

void append_message(const pb::Message& message, std::string& out);

void append_field(const pb::Message& message, const ProtoField* field, std::string& out) {
  const pb::Reflection& get = *message.GetReflection();
  if (field->is_repeated()) {
    for (int i = 0; i < get.FieldSize(message, field); ++i) {
      out += i == 0 ? '[' : ',';
      field->type() == ProtoField::TYPE_MESSAGE
          ? append_message(get.GetRepeatedMessage(message, field, i), out)
          : append_json_string(out, get.GetRepeatedString(message, field, i));
    }
    out += ']';
    return;
  }
  switch (field->type()) {
    case ProtoField::TYPE_MESSAGE:
      return append_message(get.GetMessage(message, field), out);
    case ProtoField::TYPE_BYTES:
      out += '"';
      append_base64(out, get.GetString(message, field));
      out += '"';
      return;
    case ProtoField::TYPE_INT64:
      return append_json_string(out, std::to_string(get.GetInt64(message, field)));
    case ProtoField::TYPE_UINT64:
      return append_json_string(out, std::to_string(get.GetUInt64(message, field)));
    case ProtoField::TYPE_UINT32:
      out += std::to_string(get.GetUInt32(message, field));
      return;
    case ProtoField::TYPE_BOOL:
      out += "true";
      return;
    case ProtoField::TYPE_ENUM:
      return append_json_string(out, get.GetEnum(message, field)->name());
    default:
      return append_json_string(out, get.GetString(message, field));
  }
}

// Like the gateway, it leaves out fields that have their default value.
void append_message(const pb::Message& message, std::string& out) {
  std::vector<const ProtoField*> present;
  message.GetReflection()->ListFields(message, &present);
  out += '{';
  for (const ProtoField* field : present) {
    out.append(field == present.front() ? "\"" : ",\"").append(field->name()).append("\":");
    append_field(message, field, out);
  }
  out += '}';
}

}  // namespace

std::string etcd_grpc_method(std::string_view path) { return EtcdApi::method(path).name; }

std::string encode_etcd_request(std::string_view path, std::string_view json) {
  const std::unique_ptr<pb::Message> message(EtcdApi::method(path).request->New());
  set_fields(std::get<kv::JsonNode>(kv::parse_json(json)), *message);
  return message->SerializeAsString();
}

std::optional<std::string> decode_etcd_response(std::string_view path, std::string_view bytes) {
  const std::unique_ptr<pb::Message> message(EtcdApi::method(path).response->New());
  if (!message->ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return std::nullopt;
  std::string json;
  append_message(*message, json);
  return json;
}

}  // namespace assay
