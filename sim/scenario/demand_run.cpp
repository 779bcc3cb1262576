#include "sim/scenario/demand_run.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/cluster/system_report.h"
#include "sim/scenario/backlogs.h"
#include "sim/scenario/machine.h"
#include "sim/scenario/run.h"
#include "sim/scenario/sample_plan.h"

namespace shardsim {

namespace {

constexpr Duration kDemandRunTimeout = std::chrono::hours{1};
constexpr Time kEndOfDemandRun = kStart + std::chrono::hours{24 * 365};

ClusterConfig cluster_of_demand_run(const ClusterConfig& real) {
  ClusterConfig config = overprovisioned_cluster_config(real);
  config.network.loss = 0;
  return config;
}

}  // namespace

/// The workload as the clients of a DemandRun see it.
class DemandRun::RequestSource final : public DerivedWorkload {
 public:
  RequestSource(std::unique_ptr<Workload> workload, const DemandRun& run)
      : DerivedWorkload(std::move(workload), {}, ""), run_(run) {}

  bool next(Request& request) override {
    exhausted = !(chosen_class ? next_of_class(request) : next_of_mix(request));
    drawn += exhausted ? 0 : 1;
    return !exhausted;
  }

  std::span<const RareClass> omitted{};
  Time end{kEndOfDemandRun};
  std::optional<std::size_t> chosen_class{};
  double max_drawn{};
  double max_events{};
  double drawn{};
  bool exhausted{};

 protected:
  void shape(Request& /*request*/) override {}

 private:
  bool next_of_mix(Request& request) {
    while (DerivedWorkload::next(request) && request.intended_start < end) {
      if (omitted.empty() || !is_rare_class(omitted, class_of(request))) return true;
    }
    return false;
  }
  bool next_of_class(Request& request) {
    if (drawn >= max_drawn || run_.events() > max_events) return false;
    // The gap grows with the requests in flight, so that slow ones cannot occupy all cores.
    const auto in_flight = static_cast<std::int64_t>(run_.unfinished());
    last_start_ = std::max(last_start_, run_.simulation_.now()) + 100us * (1 + in_flight);
    request = {.id = RequestId{static_cast<std::uint64_t>(drawn)}, .intended_start = last_start_};
    draw_of_class(request, *chosen_class);
    return true;
  }

  const DemandRun& run_;
  Time last_start_{};
};

DemandRun::DemandRun(const Scenario& scenario)
    : scenario_(scenario),
      cluster_config_(cluster_of_demand_run(scenario.cluster)),
      client_config_(scenario.clients),
      cluster_(simulation_, cluster_config_, scenario.seed),
      end_(kEndOfDemandRun),
      outcomes_(scenario.operations().size()) {
  std::unique_ptr<Workload> workload = build_scenario_workload(scenario, true);
  workload_ = workload.get();
  source_ = std::make_unique<RequestSource>(std::move(workload), *this);
  if (workload_->length()) source_->end = kStart + scenario.duration;
  client_config_.timeout = kDemandRunTimeout;
  client_config_.retries = 0;
  start_system(*source_);
}

DemandRun::DemandRun(const Scenario& scenario, Workload& workload, ClusterConfig cluster,
                     const ClientConfig& clients, const std::vector<EventConfig>* events)
    : scenario_(scenario),
      cluster_config_(std::move(cluster)),
      client_config_(clients),
      cluster_(simulation_, cluster_config_, scenario.seed),
      workload_(&workload),
      end_(kStart + scenario.duration),
      events_(events),
      outcomes_(scenario.operations().size()) {
  start_system(workload);
}

void DemandRun::start_system(Workload& requests) {
  const bool has_faults = events_ != nullptr;
  cluster_.count_requests_of(scenario_.operations().size());
  system_ = scenario_.system_model().build({simulation_, cluster_, *workload_, scenario_.seed,
                                            !has_faults || scenario_.has_static_cluster(),
                                            [this] { return build_scenario_workload(scenario_); }});
  client_config_.hedge.cancel = false;
  clients_.emplace(simulation_, *system_, requests, client_config_, scenario_.seed,
                   static_cast<RequestLog&>(*this), nullptr,
                   has_faults ? scenario_.operations() : std::span<const Operation>{});
  if (source_) age_workload(scenario_, *workload_);
  system_->start();
  if (!has_faults) return;
  join_times_.assign(cluster_.size(), kStart);
  incidents_.emplace(
      cluster_, *system_,
      Incidents::Setup{
          .events = *events_,
          .faults = scenario_.faults,
          .seed = scenario_.seed,
          .joined = [this](NodeId /*node*/) { join_times_.push_back(simulation_.now()); },
          .nodes_per_shard = scenario_.system_properties().nodes_per_shard});
  incidents_->start();
}

DemandRun::~DemandRun() = default;

void DemandRun::start_mix(std::span<const RareClass> omitted_classes) {
  if (source_) source_->omitted = omitted_classes;
  if (const std::optional<RateStep>& step = scenario_.fills_caches)
    system_->fill_caches_at(kStart + step->at, step->rate);
  clients_->start(source_ ? kNever : end_);
}

bool DemandRun::has_more_requests() const {
  return source_ ? !source_->exhausted || sent_ < source_->drawn : simulation_.now() < end_;
}

std::optional<Duration> DemandRun::length() const {
  if (source_ && !workload_->length()) return std::nullopt;
  return std::min(workload_->length().value_or(scenario_.duration), scenario_.duration);
}

bool DemandRun::send_mix(double count) {
  if (!has_more_requests()) return false;
  pause_after_ = sent_ + count;
  const double begun_s = cpu_seconds();
  simulation_.run_until(end_);
  cpu_s_ += cpu_seconds() - begun_s;
  return true;
}

void DemandRun::send_mix_until(Duration time) {
  pause_after_ = HUGE_VAL;
  simulation_.run_until(std::min(kStart + time, end_));
}

void DemandRun::skip_mix_until(Duration time) {
  clients_->pause();
  simulation_.pause_load();
  send_mix_until(time);
  simulation_.resume_load();
  workload_->skip_to(simulation_.now());
  clients_->start(end_);
}

double DemandRun::send_class(std::size_t request_class, double count, double max_events) {
  source_->chosen_class = request_class;
  source_->max_drawn = sent_ + count;
  source_->max_events = events() + max_events;
  std::ranges::fill(outcomes_, Outcomes{});
  clients_->start(kNever);
  simulation_.run_until(kEndOfDemandRun);
  return slowest_latency_s();
}

double DemandRun::backlog() const {
  double pending = 0;
  for (const Backlog& backlog : backlogs_of(*system_))
    pending += backlog.in_seconds ? 0 : backlog.value;
  return pending;
}

void DemandRun::end_warmup() {
  warmup_end_ = simulation_.now();
  system_->begin_measurement();
  cluster_.counters().end_warmup();
}

double DemandRun::jobs() const {
  double jobs = 0;
  for (std::uint32_t i = 0; i < cluster_.size(); ++i)
    jobs += static_cast<double>(cluster_[NodeId{i}].counters().jobs);
  return jobs;
}

SystemReport DemandRun::system_report() const {
  SystemReport report;
  report.wants_storage = false;
  system_->report(report);
  return report;
}

double DemandRun::slowest_latency_s() const {
  double slowest = 0;
  for (const Outcomes& o : outcomes_) slowest = std::max(slowest, o.mean_latency_s());
  return slowest;
}

void DemandRun::offered(const Request& request) {
  ++outcomes_[request.operation.index()].offered;
  ++sent_;
  ++unfinished_;
  if (source_ && source_->chosen_class) return;
  if (sent_ >= pause_after_ || !has_more_requests()) simulation_.stop();
}

void DemandRun::finished(const Attempt& last_attempt, const Reply& reply, Time end) {
  Outcomes& outcomes = outcomes_[last_attempt.request.operation.index()];
  ++outcomes.ended;
  outcomes.timeouts += reply.failure == Failure::timeout ? 1 : 0;
  if (reply.is_success()) {
    ++outcomes.successes;
    outcomes.partitions_touched += reply.partitions_touched;
    outcomes.success_latency_s += seconds(end - last_attempt.request.intended_start);
  } else if (last_attempt.request.intended_start >= warmup_end_) {
    ++outcomes.errors;
  }
  --unfinished_;
  if (source_ && source_->chosen_class && !has_more_requests() && unfinished_ == 0)
    simulation_.stop();
}

}  // namespace shardsim
