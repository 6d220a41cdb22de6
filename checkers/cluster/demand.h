// Demand: when clients were waiting for a majority. Time in which nobody asks is no outage.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "checkers/history/vocabulary.h"

namespace assay::demand {

// A client that retries this soon is still waiting.
inline constexpr Nanos kRetryPauseMax = seconds(1);

bool is_write(const Op& op);
bool is_write(const Operation& operation);
// Ok, or a failed comparison, which is the answer of a working store.
bool was_decided(const Op& completion);
bool was_decided(const Operation& operation);
// Refused because another node leads.
bool was_redirected(const Op& completion);
bool was_redirected(const Operation& operation);

struct Gap {
  Nanos begin{};
  Nanos end{};
  Nanos idle{};  // within it, no request was offered
  Nanos length() const { return end - begin - idle; }
};

// When client operations were under way, and when they were ok.
struct Load {
  struct Request {
    Nanos begin;
    Nanos end;
    Symbol node;
  };

  // Of the operations that count; by default all.
  explicit Load(const History& history, const std::function<bool(const Operation&)>& counts = {});

  static size_t count(const std::vector<Nanos>& times, Nanos from, Nanos to);
  std::optional<Nanos> first_ok(Nanos from) const;
  std::span<const Request> invoked_in(Nanos from, Nanos to) const;

  std::vector<Request> requests;  // by invocation
  std::vector<Nanos> invoked;
  std::vector<Nanos> ok;
  std::vector<Nanos> ended;  // by request: when it and all earlier ones had ended
};

// When requests were outstanding at a majority's nodes, or at a node that the history does not
// name.
class Demand {
 public:
  Demand(const Load& load, const MajoritySpan& span);

  // The part of [from, to] in which requests were offered.
  std::optional<Gap> within(Nanos from, Nanos to) const;

 private:
  std::vector<Gap> busy_;  // disjoint, in order
};

}  // namespace assay::demand
