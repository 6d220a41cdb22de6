// The fill as the store sees it: the names and values of its keys, and the requests that change and
// read them. It keeps the ledger up to date. On the Loop's thread.
#pragma once

#include "checkers/cluster/requests.h"
#include "checkers/history/fill_records.h"
#include "checkers/invariants/fill_ledger.h"
#include "checkers/witness/findings.h"
#include "harness/run/fill/fill_clients.h"
#include "harness/run/value_padding.h"

namespace assay {

inline constexpr FillKey kFillBlock = 64;  // keys under one prefix
// The places before kFirstFillKey are for keys that a workload has written (workload_keys.h): first
// a sample of each segment, and then all other keys of the last one.
inline constexpr FillKey kSampledPlaces = 8 * kFillBlock, kFirstFillKey = 1024 * kFillBlock;
inline constexpr Nanos kFillRetryPause = milliseconds(100);

struct FillRange {
  FillKey first = 0, count = 1;  // within one block

  FillKey end() const { return first + count; }
  friend bool operator==(const FillRange&, const FillRange&) = default;
};

// A way to read the fill.
struct FillSource {
  int node = 0;        // indexes Plan::client_nodes
  bool lists = false;  // whole blocks, instead of single keys
  const StoreView* view = nullptr;

  bool by_value() const { return view != nullptr && view->by_value; }
  bool gets_block_of(FillKey key) const { return lists && key >= kFirstFillKey && !by_value(); }
  FillRange range_with(FillKey key) const {
    return gets_block_of(key) ? FillRange{key - key % kFillBlock, kFillBlock} : FillRange{key};
  }
};

struct FillAnswer {
  RequestOutcome outcome = RequestOutcome::kFailed;
  Symbol error_class;
  std::string text;                   // the error, or what stood in the place of a kForeignVersion
  std::vector<FillVersion> versions;  // that a read found

  bool mismatched = false;  // a compare-and-set found another value
  bool ok() const { return outcome == RequestOutcome::kServed; }
};

enum class FillChange : uint8_t { kWrite, kDelete, kCas, kTransaction };

enum class KeySize : uint8_t { kOrdinary, kLarge };  // of its values

class FillStore {
 public:
  using Done = std::function<void(const FillAnswer&)>;

  FillStore(Loop& loop, const ClusterPlan& plan, Recorder& recorder);

  const ClusterPlan& plan() const { return plan_; }
  FillLedger& ledger() { return ledger_; }
  FillClients& clients() { return *clients_; }
  void set_sessions(FillSessions sessions) { sessions_ = std::move(sessions); }
  const std::vector<StoreView>& views() const { return views_; }
  bool serves(Symbol op) const;
  int64_t loaded() const { return loaded_; }
  FillKey size() const { return ledger_.size() - kFirstFillKey; }
  int64_t changes() const { return changes_; }  // acknowledged requests

  Nanos now() const { return loop_.now(); }
  void after(Nanos delay, std::function<void()> step);
  void stop();  // calls the last function of on_stop(); nothing is called back after it
  void on_stop(std::function<void()> last_words) { last_words_ = std::move(last_words); }
  bool is_stopped() const { return stopped_; }
  // Once the run has failed, no wait for the store needs to be long enough to prove an outage.
  void hurry_while(std::function<bool()> has_failed) { has_failed_ = std::move(has_failed); }
  Nanos patience(Nanos timeout) const {
    return has_failed_ && has_failed_() ? std::min(timeout, seconds(2)) : timeout;
  }
  void reconnect();  // while no request is open

  void adopt(FillKey place, Symbol key, KeySize size);
  FillKey adopted_end() const { return static_cast<FillKey>(adopted_.size()); }
  // The largest values might not be listed within the timeout.
  bool can_list(FillKey key) const {
    return key >= adopted_end() || adopted_[key].size == KeySize::kOrdinary;
  }
  FillVersion version_of(FillKey place, const Value& stored);  // of such a key; new if the value is

  // Each is one request, unless it reads an index of values. A change must not overlap another
  // request for its keys.
  void change(FillChange how, FillRange keys, int node, Done done);
  void read(const FillSource& source, FillRange keys, Done done);
  void send(FillRange keys, int node, Op op, std::function<void(const Op&, FillAnswer)> done);
  FillKey batch_size(FillChange how) const;
  bool is_busy(FillRange keys) const;
  // One that has room, and has not failed a request just now.
  std::optional<int> ready_node();

  bool may_lag(const FillSource& source) const;
  std::string key_name(FillKey key) const;
  std::string version_name(FillKey key, FillVersion version) const;
  const std::string& node_name(int node) const;
  std::string source_name(const FillSource& source) const;
  // "version 2 of the key a-7/13", "no key a-7/13"
  std::string finding(FillKey key, FillVersion found, const std::string& foreign = "") const;
  // The same, with what the ledger has instead.
  KeyMismatch mismatch(FillKey key, FillVersion found, const std::string& foreign) const;
  KeyMismatch mismatch(FillKey key, FillVersion found, const std::string& foreign,
                       std::span<const FillVersion> expected, const std::string& why) const;

 private:
  struct AdoptedKey {
    Symbol name;
    KeySize size = KeySize::kOrdinary;
    std::unordered_map<Value, FillVersion, ValueHasher> versions;
  };

  Value value_of(FillKey key, FillVersion version) const;
  FillVersion version_in(FillKey key, const Value& stored, FillAnswer& answer) const;
  void look_up(const FillSource& source, FillKey key, std::vector<FillVersion> left,
               FillVersion found, Done done);
  void read_rows(FillRange keys, const Value& rows, FillAnswer& answer) const;

  Loop& loop_;
  const ClusterPlan& plan_;
  Recorder& recorder_;
  const std::vector<Symbol> ops_ = plan_.target->ops();
  const std::vector<StoreView> views_ = plan_.target->views();
  const bool reads_are_fresh_;
  const ValuePadding padding_;
  FillSessions sessions_;
  std::unique_ptr<FillClients> clients_;
  FillLedger ledger_;
  std::vector<AdoptedKey> adopted_;
  std::vector<FillRange> busy_;
  std::vector<Nanos> rests_until_;  // by node
  int turn_ = 0;
  int64_t loaded_ = 0, changes_ = 0;
  std::function<bool()> has_failed_;
  std::function<void()> last_words_;
  bool stopped_ = false;
};

}  // namespace assay
