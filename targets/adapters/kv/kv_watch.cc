#include "targets/adapters/kv/kv_watch.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "checkers/history/history_io.h"
#include "targets/adapters/kv/gateway_fields.h"
#include "targets/adapters/kv/kv_api_calls.h"
#include "targets/stores/kv/http/json_node.h"

namespace assay {
namespace {

using kv::JsonNode;

bool is_true(const JsonNode& object, std::string_view name) {
  const JsonNode* node = object.find(name);
  return node != nullptr && node->truth;
}

// A long [integer, text], as --value-bytes writes it. parse_value() would take ten times as long.
std::optional<Value> padded_value(std::string_view bytes) {
  if (bytes.size() < 1024 || !bytes.ends_with("\"]")) return std::nullopt;
  const auto json = kv::parse_json(bytes);
  const auto* pair = std::get_if<JsonNode>(&json);
  if (pair == nullptr || pair->kind != JsonNode::Kind::kArray || pair->children.size() != 2) return std::nullopt;
  const JsonNode &number = pair->children[0], &text = pair->children[1];
  // Equal lengths rule out bytes after the pair, which parse_json() ignores.
  if (number.kind != JsonNode::Kind::kInteger || text.kind != JsonNode::Kind::kString ||
      std::to_string(number.integer).size() + text.text.size() + 5 != bytes.size())
    return std::nullopt;
  return Value::pair(number.integer, text.text);
}

// What others have stored there may be no JSON: then it is text.
std::optional<Value> stored_value(const JsonNode& kv, bool scoped) {
  const auto bytes = bytes_in(kv, "value");
  if (!bytes) return std::nullopt;
  if (scoped) return Value(text_of_bytes(*bytes));
  if (auto padded = padded_value(*bytes)) return padded;
  const auto value = parse_value(*bytes);
  return value ? *value : Value(*bytes);
}

std::optional<WatchedEvent> read_event(const JsonNode& node, const std::string& key_prefix,
                                       bool scoped) {
  const JsonNode* kv = node.find("kv");
  const JsonNode* type = node.find("type");
  if (kv == nullptr) return std::nullopt;
  const auto key = bytes_in(*kv, "key");
  const auto revision = number_in(*kv, "mod_revision");
  const auto created = number_in(*kv, "create_revision");
  if (!key || (!scoped && !key->starts_with(key_prefix)) || !revision || *revision < 1 || !created)
    return std::nullopt;
  WatchedEvent event{
      .revision = *revision,
      .key = scoped ? relative_api_key(*key, key_prefix) : Symbol(key->substr(key_prefix.size()))};
  event.deleted = type != nullptr && type->text == "DELETE";
  if (!event.deleted) {
    const auto value = stored_value(*kv, scoped);
    if (!value) return std::nullopt;
    event.value = *value;
    event.created = *created;
  }
  const JsonNode* before = node.find("prev_kv");
  if (before == nullptr) {
    // A compaction may have taken it; but what has just been created had none.
    if (!event.deleted && event.created == event.revision) event.before = WatchedEvent::Before{};
    return event;
  }
  const auto before_revision = number_in(*before, "mod_revision");
  const auto before_value = stored_value(*before, scoped);
  if (!before_revision || *before_revision < 1 || !before_value) return std::nullopt;
  event.before = {*before_revision, *before_value};
  return event;
}

}  // namespace

std::string kv_watch_body(const WatchWish& wish, const KvClientOptions& options,
                          const std::optional<WatchScope>& scope) {
  std::string out = R"({"create_request":{)";
  if (scope) {
    out += api_range_fields(scope->range, stored_api_prefix(wish.prefix, options));
    if (!scope->puts || !scope->deletes)
      out += scope->puts ? R"(,"filters":["NODELETE"])" : R"(,"filters":["NOPUT"])";
  } else {
    const std::string prefix = options.key_prefix + std::string(wish.prefix.text());
    append_bytes(out, "key", prefix.empty() ? std::string(1, '\0') : prefix);
    out += ',';
    append_bytes(out, "range_end", end_of(prefix));
  }
  if (wish.from > 0) out += R"(,"start_revision":")" + std::to_string(wish.from) + '"';
  out += R"(,"progress_notify":true,"prev_kv":true}})";
  // The gateway reads the body as a stream of messages.
  return options.requests_progress ? out + "\n" R"({"progress_request":{}})" : out;
}

// --- Taking it in --------------------------------------------------------------------------------

WatchCollector::WatchCollector(const WatchWish& wish, const KvClientOptions& options,
                               const std::optional<WatchScope>& scope)
    : wish_(wish),
      scoped_(scope.has_value()),
      key_prefix_(scope ? stored_api_prefix(wish.prefix, options) : options.key_prefix) {
  seen_.next = wish.from;
}

bool WatchCollector::add(std::string_view piece) {
  while (!over_) {
    const size_t end = piece.find('\n');
    line_.append(piece.substr(0, end));
    if (end == std::string_view::npos) break;
    piece.remove_prefix(end + 1);
    const std::string line = std::exchange(line_, {});
    if (!line.empty()) take(line);
  }
  return !over_;
}

void WatchCollector::take(std::string_view line) {
  const auto json = kv::parse_json(line);
  const auto* node = std::get_if<JsonNode>(&json);
  const JsonNode* result = node == nullptr ? nullptr : node->find("result");
  if (result == nullptr) {
    // The gateway's own words for a stream that broke behind it.
    over_ = true;
    malformed_ = node == nullptr || (node->find("error") == nullptr && !parse_gateway_error(line));
    return;
  }
  const JsonNode* header = result->find("header");
  const auto revision =
      header == nullptr ? std::optional<int64_t>(0) : number_in(*header, "revision");
  const auto compacted = number_in(*result, "compact_revision");
  if (!revision || !compacted) {
    over_ = malformed_ = true;
    return;
  }
  if (is_true(*result, "created")) {
    created_ = true;
    if (wish_.from == 0) seen_.start = seen_.next = *revision + 1;
  }
  if (is_true(*result, "canceled")) {
    over_ = true;
    const JsonNode* reason = result->find("cancel_reason");
    if (*compacted != 0) {
      seen_.end = WatchEnd::kCompacted;
      seen_.compact_revision = *compacted;
    } else {
      refusal_ = reason == nullptr || reason->text.empty() ? "the store closed the watch" : reason->text;
    }
    return;
  }
  const JsonNode* events = result->find("events");
  if (events == nullptr || events->children.empty()) {
    // etcd can send a requested notification before the watch is created. It is addressed to the
    // watches that exist, and the events of this one are still held back.
    if (is_true(*result, "created") || !created_) return;
    seen_.progress.push_back({*revision, seen_.events.size()});
    seen_.next = std::max(seen_.next, *revision + 1);
    return;
  }
  const size_t before = seen_.events.size();
  for (const JsonNode& child : events->children) {
    auto event = read_event(child, key_prefix_, scoped_);
    if (!event) {
      over_ = malformed_ = true;
      return;
    }
    seen_.events.push_back(std::move(*event));
  }
  if (before > 0 && seen_.events[before].revision == seen_.events[before - 1].revision)
    seen_.split.push_back(seen_.events[before].revision);
  cut_to_bound();
  seen_.next = std::max(seen_.next, seen_.events.back().revision + 1);
}

// Whole revisions only: the next watch begins between two.
void WatchCollector::cut_to_bound() {
  auto& events = seen_.events;
  if (events.size() < wish_.events_max) return;
  over_ = full_ = true;
  const auto boundary = [&](size_t at) {
    return at == events.size() || events[at].revision != events[at - 1].revision;
  };
  size_t keep = wish_.events_max;
  while (keep > 0 && !boundary(keep)) --keep;
  if (keep == 0) {
    keep = wish_.events_max;
    while (!boundary(keep)) ++keep;
  }
  events.erase(events.begin() + static_cast<std::ptrdiff_t>(keep), events.end());
}

WatchSeen WatchCollector::seen(WatchEnd otherwise) const {
  WatchSeen seen = seen_;
  if (seen.end == WatchEnd::kDone && !full_) seen.end = otherwise;
  return seen;
}

// --- On the wire ---------------------------------------------------------------------------------

namespace {

class Watching : public std::enable_shared_from_this<Watching> {
 public:
  Watching(KvConnection& client, const Op& op, const WatchWish& wish, const KvClientOptions& options,
           std::function<Op(HttpReply)> explain, std::function<void(Op)> done)
      : client_(client),
        op_(op),
        wish_(wish),
        collector_(wish, options, watch_scope_in(op.value)),
        explain_(std::move(explain)),
        done_(std::move(done)) {}

  void start(Loop& loop, const KvClientOptions& options) {
    const auto self = shared_from_this();
    client_.request(
        "POST", "/v3/watch", kv_watch_body(wish_, options, watch_scope_in(op_.value)),
        [self](std::string_view piece) {
          if (!self->collector_.add(piece)) self->close(WatchEnd::kCut);
        },
        [self](HttpReply reply) { self->ended(std::move(reply)); });
    loop.at(loop.now() + wish_.span, [weak = weak_from_this()] {
      if (const auto watching = weak.lock()) watching->close(WatchEnd::kDone);
    });
  }

 private:
  void close(WatchEnd otherwise) {
    if (!done_) return;
    client_.abandon();
    finish(completion(otherwise));
  }
  void ended(HttpReply reply) {
    if (!done_) return;
    const bool refused = reply.fate == HttpReply::Fate::kNotSent ||
                         (reply.fate == HttpReply::Fate::kAnswered && reply.status != 200);
    finish(refused ? explain_(std::move(reply)) : completion(WatchEnd::kCut));
  }
  void finish(Op completed) { std::exchange(done_, nullptr)(std::move(completed)); }

  Op completion(WatchEnd otherwise) const {
    if (collector_.malformed())
      return complete(op_, OpType::kInfo,
                      {Symbol("malformed"), "malformed watch stream", {}, {}});
    if (!collector_.refusal().empty())
      return complete(op_, OpType::kFail, {Symbol("invalid"), collector_.refusal(), {}, {}});
    if (otherwise == WatchEnd::kDone && !collector_.created())
      return complete(op_, OpType::kInfo, {Symbol("timeout"), "the watch never started", {}, {}});
    Op done = complete(op_, OpType::kOk);
    done.value = to_value(collector_.seen(otherwise));
    return done;
  }

  KvConnection& client_;
  const Op op_;
  const WatchWish wish_;
  WatchCollector collector_;
  const std::function<Op(HttpReply)> explain_;
  std::function<void(Op)> done_;
};

}  // namespace

void start_kv_watch(Loop& loop, KvConnection& client, const Op& op, const KvClientOptions& options,
                    std::function<Op(HttpReply)> explain, std::function<void(Op)> done) {
  const auto wish = watch_wish(op.value);
  ASSAY_CHECK(wish, "a watch of %s", op.value.to_json().c_str());
  std::make_shared<Watching>(client, op, *wish, options, std::move(explain), std::move(done))
      ->start(loop, options);
}

}  // namespace assay
