#include "harness/run/segment_clients.h"

#include "harness/plan/recovery.h"
#include "harness/plan/workload_choice.h"
#include "targets/adapters/exec/running_cluster.h"

namespace assay {
namespace {

constexpr Worker kWorkersPerPlace = 1'000'000;
constexpr Worker kFirstFillWorker = 100 * kWorkersPerPlace;

}  // namespace

SegmentClients::SegmentClients(LiveCluster& cluster, const Plan& plan)
    : cluster_(cluster), plan_(plan), sizes_{cluster.value_sizes()} {
  for (const Plan& other : plan.beside) sizes_.push_back(plan_value_sizes(other));
  if (ClientPrograms* programs = plan.target->client_programs())
    opinion_ = std::make_unique<SecondOpinion>(cluster.loop(), *programs, cluster.recorder(),
                                               recovery_times(plan).gap_max);
}

Runner::Ports SegmentClients::ports(size_t place) {
  const Worker first = static_cast<Worker>(place) * kWorkersPerPlace;
  return {.open_client =
              [=, this](Worker worker, ClientPrograms::Opened done) {
                open(first + worker, SecondOpinion::Program::kOld, std::move(done));
              },
          .node_of = [=, this](Worker worker) { return Symbol(node_of(first + worker).name); },
          .ends_session =
              [=, this](Worker worker, const Op& completion) {
                return ends_session(first + worker, completion);
              }};
}

// Beside the load, the workload's workers ask.
void SegmentClients::set_fill_stage(bool is_of_fill) {
  if (!opinion_ || cluster_.fill() == nullptr) return;
  opinion_->set_calm(is_of_fill);
  if (!is_of_fill) return cluster_.fill()->set_sessions({});
  cluster_.fill()->set_sessions({[this](Worker worker, const NodeInfo& node) {
                                   return opinion_->client_for(kFirstFillWorker + worker, node);
                                 },
                                 [this](Worker worker, const NodeInfo& node, const Op& completion) {
                                   return opinion_->ends_session(kFirstFillWorker + worker, node,
                                                                 completion);
                                 }});
}

void SegmentClients::note_fault() {
  if (opinion_) opinion_->note_fault();
}

void SegmentClients::repeat_failed_reads(const std::function<void()>& done) {
  if (!opinion_) return done();
  opinion_->repeat_failed_reads(std::bind_front(&SegmentClients::open, this), plan_.spec.op_timeout,
                                done);
}

const Plan& SegmentClients::plan_of(Worker worker) const {
  return worker < kWorkersPerPlace ? plan_ : plan_.beside[worker / kWorkersPerPlace - 1];
}

// Only the cluster's plan has the addresses.
const NodeInfo& SegmentClients::node_of(Worker worker) const {
  return cluster_.plan().layout.nodes[plan_of(worker).node_of(worker % kWorkersPerPlace)];
}

void SegmentClients::open(Worker worker, SecondOpinion::Program program,
                          ClientPrograms::Opened done) {
  const Plan& plan = plan_of(worker);
  const auto opened = [prefix = plan.added_prefix(),
                       sized = with_value_sizes(sizes_[worker / kWorkersPerPlace],
                                                for_workload(plan, std::move(done)))](
                          Result<std::unique_ptr<Client>> client) {
    if (client && !prefix.empty()) *client = exec::with_key_prefix(std::move(*client), prefix);
    sized(std::move(client));
  };
  const NodeInfo& node = node_of(worker);
  Loop& loop = cluster_.loop();
  ClientPrograms* programs = plan_.target->client_programs();
  const bool is_held = plan.is_held(worker % kWorkersPerPlace);
  if (program == SecondOpinion::Program::kNew)
    return is_held ? programs->open_new_held_program(loop, node, opened)
                   : programs->open_new_program(loop, node, opened);
  if (is_held) return programs->open_held_client(loop, node, opened);
  if (auto client = opinion_ ? opinion_->client_for(worker, node) : nullptr)
    return opened(std::move(client));
  plan_.target->open_client(loop, node, opened);
}

bool SegmentClients::ends_session(Worker worker, const Op& completion) {
  if (!opinion_) return false;
  const bool is_held = plan_of(worker).is_held(worker % kWorkersPerPlace);
  opinion_->note_completion(worker, node_of(worker), is_held, completion);
  return !is_held && opinion_->ends_session(worker, node_of(worker), completion);
}

}  // namespace assay
