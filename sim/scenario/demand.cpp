#include "sim/scenario/demand.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/scenario/demand_run.h"
#include "sim/scenario/mix_sampler.h"
#include "sim/scenario/run.h"
#include "sim/scenario/sample_plan.h"

namespace shardsim {

namespace {

/// A class is sampled separately if it is rarer than kRareShare, and takes this multiple of an
/// average request's demand on some resource.
constexpr double kExpensiveFactor = 10;

ResourceTimes squared_times(ResourceTimes times) {
  for (std::vector<double>& instances : times.values) {
    for (double& time : instances) time *= time;
  }
  return times;
}

/// The mean of independent samples of each instance's busy time.
struct BatchMeans {
  double count{};
  ResourceTimes sum{};
  ResourceTimes squares{};

  void add(const ResourceTimes& sample) {
    ++count;
    add_busy_times(sum, sample, 1);
    add_busy_times(squares, squared_times(sample), 1);
  }
  ResourceTimes squared_errors() const {
    ResourceTimes errors;
    add_busy_times(errors, squares, 1 / (count * (count - 1)));
    add_busy_times(errors, squared_times(sum), -1 / (count * count * (count - 1)));
    return errors;
  }
  /// That of the most loaded instance.
  double relative_error(ResourceKind kind) const {
    const auto most = std::ranges::max_element(sum[kind]);
    if (most == sum[kind].end() || !(*most > 0)) return 0;
    const double squared =
        squared_errors()[kind][static_cast<std::size_t>(most - sum[kind].begin())];
    return std::sqrt(std::max(squared, 0.0)) * count / *most;
  }
};

/// Measures classes of requests one at a time.
class ClassSampler {
 public:
  explicit ClassSampler(const Scenario& scenario)
      : scenario_(scenario), run_(scenario), classes_(run_.workload().request_classes()) {
    const SampleRules rules = sample_rules(scenario, run_.workload());
    constexpr Duration kMaxWait = 2s;
    aftermath_ = std::min(rules.effects_last, kMaxWait);
    run_.wait(std::min(rules.adapts_in * 11 / 10, kMaxWait));
    constexpr Duration kIdleTime = 200ms;
    add_busy_times(idle_ns_per_s_, run_.busy_times(), -1 / seconds(kIdleTime));
    const double events_before = run_.events();
    run_.wait(kIdleTime);
    idle_events_per_s_ = (run_.events() - events_before) / seconds(kIdleTime);
    add_busy_times(idle_ns_per_s_, run_.busy_times(), 1 / seconds(kIdleTime));
  }

  /// Sets the parts by operation, the rare classes and the latency, from a few requests of each
  /// class.
  void survey(RequestDemand& demand) {
    constexpr double kRequests = 1000;
    constexpr double kEvents = 1e5;
    std::vector<double> latencies_s(classes_.size());
    std::vector<RareClass> candidates(classes_.size());
    PerResource<double> average_s;
    for (std::size_t c = 0; c < classes_.size(); ++c) {
      if (!(classes_[c].share > 0)) continue;
      const double part = std::max(classes_[c].share, 1 / static_cast<double>(classes_.size()));
      const Sample sample = take_sample(c, std::max(2.0, part * kRequests), part * kEvents);
      latencies_s[c] = sample.latency_s;
      const std::string name{scenario_.operations()[classes_[c].operation.index()].name};
      candidates[c] = {c, name, classes_[c].share, sample.latency_s, sample.events};
      for (const ResourceDescription& r : kResourceKinds) {
        const double cost_s = 1e-9 * mean_over_shards(sample.mean_ns, r.kind, scenario_);
        if (!(cost_s > 0)) continue;
        candidates[c].burst_s =
            std::max(candidates[c].burst_s, 1e-9 * std::ranges::max(sample.mean_ns[r.kind]));
        candidates[c].cost_s[r.kind] = cost_s;
        average_s[r.kind] += classes_[c].share * cost_s;
        demand.resources[r.kind].by_operation_s[name] += classes_[c].share * cost_s;
      }
    }
    for (std::size_t c = 0; c < classes_.size(); ++c) {
      const auto is_expensive = [&](const ResourceDescription& r) {
        return candidates[c].cost_s[r.kind] > kExpensiveFactor * average_s[r.kind];
      };
      if (classes_[c].share < kRareShare && std::ranges::any_of(kResourceKinds, is_expensive)) {
        demand.rare_classes.push_back(std::move(candidates[c]));
      } else {
        demand.latency_s = std::max(demand.latency_s, latencies_s[c]);
      }
    }
  }

  /// Samples each class in batches, until its part of the standard error is below `precision`.
  RareDemand measure_rare_classes(const RequestDemand& surveyed, double precision) {
    constexpr double kMinBatches = 8;
    constexpr double kMaxEvents = 1.5e6;
    // A mean of n jobs has a relative error of about 1 / sqrt(n), so the first batches of all
    // classes together get 1 / precision^2 events per node.
    const double batch_events = std::min(1e6, scenario_.cluster.nodes / (precision * precision)) /
                                kMinBatches / static_cast<double>(surveyed.rare_classes.size());
    RareDemand rare;
    for (const RareClass& c : surveyed.rare_classes) {
      const auto [kind, load] = highest_load(c, surveyed);
      const double last_event =
          run_.events() + std::max(load * kMaxEvents, kMinBatches * batch_events);
      BatchMeans batches;
      while (batches.count < 2 ||
             (run_.events() < last_event &&
              (batches.count < kMinBatches || load * batches.relative_error(kind) > precision))) {
        batches.add(take_sample(c.index, std::ceil(batch_events / c.events), batch_events).mean_ns);
      }
      rare.share += c.share;
      add_busy_times(rare.mean_ns, batches.sum, c.share / batches.count);
      add_busy_times(rare.squared_error, batches.squared_errors(), c.share * c.share);
    }
    return rare;
  }

  double sent() const { return run_.sent(); }

 private:
  struct Sample {
    ResourceTimes mean_ns{};  ///< per request, without the background work of an idle cluster
    double latency_s{};
    double events{};  ///< per request
  };

  /// The kind of resource of whose surveyed demand a class has the largest share, and that share.
  static std::pair<ResourceKind, double> highest_load(const RareClass& c,
                                                      const RequestDemand& surveyed) {
    std::pair<ResourceKind, double> highest{ResourceKind::cpu, 0};
    for (const ResourceDescription& r : kResourceKinds) {
      double all_s = 0;
      for (const auto& part : surveyed.resources[r.kind].by_operation_s) all_s += part.second;
      if (c.share * c.cost_s[r.kind] > highest.second * all_s)
        highest = {r.kind, c.share * c.cost_s[r.kind] / all_s};
    }
    return highest;
  }

  Sample take_sample(std::size_t request_class, double count, double max_events) {
    const ResourceTimes before = run_.busy_times();
    const double sent_before = run_.sent();
    const double events_before = run_.events();
    const Duration start = run_.elapsed();
    // Background work, such as the fan-out of a large post, can continue long after the reply. For
    // a class that may be rare, wait until the backlog is back at its earlier level.
    const bool waits_for_backlog =
        aftermath_ > Duration{0} && classes_[request_class].share < kRareShare;
    const double backlog = waits_for_backlog ? run_.backlog() : 0;
    Sample sample{.latency_s = run_.send_class(request_class, count, max_events)};
    // Replicas beyond the quorum, and asynchronous writes, finish after the reply.
    run_.wait(aftermath_ + Duration{std::llround(3e9 * sample.latency_s)});
    constexpr Duration kMaxBacklogWait = 30s;
    for (Duration more = aftermath_;
         waits_for_backlog && more < kMaxBacklogWait && run_.backlog() > backlog; more *= 2)
      run_.wait(more);
    const double each = 1 / std::max(run_.sent() - sent_before, 1.0);
    const double idle_events = idle_events_per_s_ * seconds(run_.elapsed() - start);
    sample.events = std::max(1.0, each * (run_.events() - events_before - idle_events));
    add_busy_times(sample.mean_ns, run_.busy_times(), each);
    add_busy_times(sample.mean_ns, before, -each);
    add_busy_times(sample.mean_ns, idle_ns_per_s_, -each * seconds(run_.elapsed() - start));
    return sample;
  }

  const Scenario& scenario_;
  DemandRun run_;
  std::vector<RequestClass> classes_;
  Duration aftermath_{};
  ResourceTimes idle_ns_per_s_;
  double idle_events_per_s_{};
};

}  // namespace

const ResourceDescription& RequestDemand::bottleneck() const {
  return *std::ranges::max_element(
      kResourceKinds, {}, [this](const ResourceDescription& r) { return resources[r.kind].max_s; });
}

double RequestDemand::load_of(const RareClass& rare, ResourceKind kind) const {
  const ResourceDemand& all = resources[kind];
  return all.mean_s > 0 ? rare.share * rare.cost_s[kind] / all.mean_s * all.max_s * bound() : 0;
}

double RequestDemand::load_absent_from(double request_count, ResourceKind kind) const {
  double load = 0;
  for (const RareClass& rare : rare_classes)
    load += rare.is_expected_among(request_count) ? 0 : load_of(rare, kind);
  return load;
}

double max_events_for_queues(std::size_t queues) {
  // Under an even load, kDemandPrecision takes about 8,000 jobs of 3 events in each queue.
  return std::clamp(24e3 * static_cast<double>(queues), 1.5e6, 12e6);
}

RequestDemand measure_demand(const Scenario& scenario, double precision,
                             const RequestDemand* similar) {
  RequestDemand demand;
  if (similar != nullptr) {
    demand.rare_classes = similar->rare_classes;
    demand.latency_s = similar->latency_s;
    for (const ResourceDescription& r : kResourceKinds)
      demand.resources[r.kind].by_operation_s = similar->resources[r.kind].by_operation_s;
  }
  RareDemand rare;
  if (similar == nullptr || !demand.rare_classes.empty()) {
    ClassSampler classes{scenario};
    if (similar == nullptr) classes.survey(demand);
    if (!demand.rare_classes.empty()) rare = classes.measure_rare_classes(demand, precision);
    demand.requests = classes.sent();
  }
  DemandRun run{scenario};
  demand.rate = run.workload().mean_rate().per_second;
  const std::size_t queues =
      std::max<std::size_t>(scenario.cluster.nodes, run.busy_times()[ResourceKind::core].size());
  demand.max_events = max_events_for_queues(queues);
  MixSampler mix{scenario, run, rare, demand};
  mix.measure({.precision = precision,
               .max_events = demand.max_events * kDemandPrecision / precision,
               .is_steady_state = true});
  mix.add_quotas(precision);
  demand.requests += run.sent();
  return demand;
}

RequestDemand survey_demand(const Scenario& scenario) {
  RequestDemand demand;
  ClassSampler{scenario}.survey(demand);
  return demand;
}

bool has_rare_requests(const Scenario& scenario) {
  return std::ranges::any_of(
      build_scenario_workload(scenario)->request_classes(),
      [](const RequestClass& c) { return c.share > 0 && c.share < kRareShare; });
}

}  // namespace shardsim
