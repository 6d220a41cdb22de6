// What a partition, pause or crash has shown of a store's availability.
#pragma once

#include <optional>
#include <vector>

#include "checkers/claims/routing.h"
#include "checkers/cluster/demand.h"
#include "checkers/cluster/requests.h"
#include "checkers/timeline/owed.h"

namespace assay {

enum class Showing : uint8_t {
  kNothing,        // it left no majority that had to serve, or ended before that one did
  kService,        // the majority took writes, and was still serving as the fault ended
  kOutage,         // that was longer than allowed
  kExcusedOutage,  // as long, but not owed throughout, as when a node was catching up
};

inline Takeover takeover_in(Showing showing) {
  return showing == Showing::kService || showing == Showing::kOutage ? Takeover::kSeen
                                                                     : Takeover::kNotSeen;
}

// The history and the timeline must outlive it. One thread.
class FaultShowings {
 public:
  FaultShowings(const History& history, const ClusterTimeline& timeline);

  Showing of(const FaultInterval& fault);

 private:
  struct Service {
    bool went_on = false;  // with a write, and into the second half of the time
    Nanos last_outage;     // of reads or of writes, which had not ended by then
  };

  Service service_under(const FaultInterval& fault, Nanos until) const;
  // Those that were sent to the majority in this time, and concern what the fault has hit.
  std::vector<ClientRequest> requests_under(const FaultInterval& fault, Nanos until) const;
  bool has_long_outage(Nanos from, Nanos to);

  const History& history_;
  const HistoryHeader& header_;
  const ClusterTimeline& timeline_;
  const Topology topology_;
  const Routing routing_;
  std::vector<ClientRequest> requests_;              // read when first needed
  std::optional<std::vector<demand::Gap>> outages_;  // likewise
};

}  // namespace assay
