// Outages: times in which a service was owed and offered requests, and none was served.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "checkers/cluster/demand.h"
#include "checkers/cluster/requests.h"
#include "checkers/timeline/owed.h"

namespace assay {

struct Outage {
  demand::Gap gap;
  bool ended = false;  // by a request that was served
  // Every node of the quorum was asked in its second half, or only redirected other requests then,
  // so whichever leads was asked too.
  bool on_every_node = false;
};

class ServiceGaps {
 public:
  using Filter = std::function<bool(const ClientRequest&)>;

  // The service consists of the `requests` of the history that pass the filter. They must outlive
  // it.
  ServiceGaps(const History& history, Topology topology, const std::vector<ClientRequest>& requests,
              const Filter& filter);

  const Topology& topology() const { return topology_; }

  // Longest first: all that are longer than `allowed`, and the longest in any case.
  std::vector<Outage> outages(const std::vector<OwedSpan>& spans, Nanos allowed) const;

 private:
  std::vector<MajoritySpan> stable_quorums(const std::vector<OwedSpan>& spans, Nanos from,
                                           Nanos to) const;
  bool only_redirects(Symbol node, Nanos from, Nanos to) const;

  const Topology topology_;
  const demand::Load load_;
  std::vector<Nanos> served_;                      // sorted, and ends with kNever
  const std::span<const ClientRequest> requests_;  // of all services
};

}  // namespace assay
