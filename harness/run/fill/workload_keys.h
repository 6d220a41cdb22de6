// Enters the first keys that each segment's workload changes in the fill's ledger, so that views,
// restored clusters and later segments are asked for them. On the Loop's thread.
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

 private:
  static constexpr FillKey kNoPlace = -1;

  struct OpenChange {
    FillKey place;
    FillVersion version;
    Nanos begin;
  };

  void delete_old_keys(Nanos end, const std::function<void()>& done);

  FillStore& store_;
  ValueSizes* const sizes_;  // null if the store holds the workload's values as they are
  std::string prefix_;
  FillKey next_ = 0, end_ = 0;  // the free places
  bool deletes_later_ = false;
  std::map<std::string, FillKey> changed_;  // by name in the store, with their places
  std::map<int64_t, OpenChange> open_;      // by process
};

}  // namespace assay
