// Enters the keys that a workload changes in the fill's ledger, so that views, restored clusters
// and later segments are asked for them. It takes the first keys of each segment, and all keys of
// the last one if the store has backups or views. On the Loop's thread.
#pragma once

#include "harness/run/fill/fill_store.h"
#include "harness/run/value_sizes.h"

namespace assay {

class WorkloadKeys {
 public:
  WorkloadKeys(FillStore& store, ValueSizes* sizes) : store_(store), sizes_(sizes) {}

  // First deletes most keys of the segment before, so that the amount of data stays steady.
  void begin_segment(const Plan& plan, const std::function<void()>& done);
  void see(const Op& line);  // of a client
  // After the load. The largest values may be too large to be read in time.
  void drop_unreadable_key();
  // The keys that should have been entered and are not, in words; empty if there are none.
  const std::string& left_out() const { return left_out_; }

 private:
  static constexpr FillKey kNoPlace = -1;

  struct OpenChange {
    FillKey place;
    FillVersion version;
    Nanos begin;
  };

  void delete_old_keys(Nanos end, const std::function<void()>& done);
  FillKey take_place(std::string_view key);

  FillStore& store_;
  ValueSizes* const sizes_;  // null if the store holds the workload's values as they are
  std::string prefix_;
  FillKey next_ = 0, end_ = 0;  // the free places of the sample
  bool takes_all_ = false, deletes_later_ = false;
  FillKey unread_large_ = kNoPlace;  // of kLargeValueKey, until a read has returned a value of it
  std::string left_out_;
  std::map<std::string, FillKey> changed_;  // by name in the store, with their places
  std::map<int64_t, OpenChange> open_;      // by process
};

}  // namespace assay
