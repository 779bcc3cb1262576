#include "sim/scenario/demand.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/scenario/demand_run.h"
#include "sim/scenario/run.h"
#include "sim/scenario/sample_plan.h"

namespace shardsim {

namespace {

/// A class is sampled separately if it is rarer than this, and takes this multiple of an average
/// request's demand on some resource.
constexpr double kRareShare = 0.01;
constexpr double kExpensiveFactor = 10;

/// Adds `factor` times `term` to `sum`.
void add_busy_times(ResourceTimes& sum, const ResourceTimes& term, double factor) {
  for (const ResourceDescription& r : kResourceKinds) {
    const std::vector<double>& added = term[r.kind];
    if (sum[r.kind].size() < added.size()) sum[r.kind].resize(added.size());
    for (std::size_t i = 0; i < added.size(); ++i) sum[r.kind][i] += factor * added[i];
  }
}

/// See ResourceDemand::mean_s.
double mean_over_shards(const ResourceTimes& busy, ResourceKind kind, const Scenario& scenario) {
  const std::vector<double>& times = busy[kind];
  const bool is_per_node = times.size() == scenario.cluster.nodes && kind != ResourceKind::consumer;
  const std::size_t group = is_per_node ? scenario.system_properties().nodes_per_shard : 1;
  double sum = 0;
  for (std::size_t first = 0; first + group <= times.size(); first += group)
    sum += std::ranges::max(std::span{times}.subspan(first, group));
  return times.empty() ? 0 : sum * static_cast<double>(group) / static_cast<double>(times.size());
}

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

/// The demand of the rare classes on each instance, per request of the mix.
struct RareDemand {
  double share{};
  ResourceTimes mean_ns{};
  ResourceTimes squared_error{};  ///< of `mean_ns`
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

/// Measures the mix without its rare classes in batches of requests, and adds their known demand.
class MixSampler {
 public:
  MixSampler(const Scenario& scenario, DemandRun& run, const RareDemand& rare,
             RequestDemand& demand)
      : scenario_(scenario),
        run_(run),
        rare_(rare),
        demand_(demand),
        rules_(sample_rules(scenario, run.workload())) {}

  void measure(double precision) {
    const double max_events = demand_.max_events * kDemandPrecision / precision;
    run_.start_mix(demand_.rare_classes);
    take_snapshot();
    warm_up(max_events / 2);
    const double warm_s = seconds(run_.elapsed());
    const double last_event = run_.events() + max_events;
    // The start of a trace need not resemble its end.
    while (add_batch() && run_.events() < last_event) {
      if (run_.workload().length() || snapshots_.size() <= kMinBatches ||
          seconds(run_.elapsed()) - warm_s < std::max(memory_s(), kLatencies * latency_s()))
        continue;
      estimate();
      if (demand_.variance <= precision * precision * measured_requests()) break;
    }
    estimate();
    add_quotas(precision);
    demand_.latency_s = latency_s();
    demand_.events_per_request =
        std::max(1.0, (run_.events() - snapshots_[0].events) / measured_requests());
  }

 private:
  static constexpr std::size_t kMinBatches = 32;
  static constexpr double kLatencies = 10;
  struct Snapshot {
    double requests{};
    double events{};
    ResourceTimes busy_ns{};
  };

  double latency_s() const { return std::max(demand_.latency_s, run_.slowest_latency_s()); }
  double memory_s() const { return seconds(std::max(rules_.effects_last, rules_.rhythm)); }
  double measured_requests() const { return std::max(1.0, run_.sent() - snapshots_[0].requests); }

  void warm_up(double max_events) {
    const std::optional<Duration> trace = run_.workload().length();
    const Duration latest = trace ? std::min(*trace, scenario_.duration) / 4 : Duration::max();
    const Duration adapted = time_to_adapt(scenario_, rules_);
    const auto is_warm = [&] {
      const bool settled = seconds(run_.elapsed()) >= std::max(memory_s(), 2 * latency_s()) &&
                           run_.unfinished() < run_.sent() / 2;
      return run_.elapsed() >= latest ||
             (run_.elapsed() >= adapted && (settled || run_.events() > max_events));
    };
    while (!is_warm()) {
      if (!run_.send_mix(1 + run_.sent() / 16)) return;
    }
    if (!run_.has_more_requests()) return;
    run_.end_warmup();
    snapshots_.clear();
    take_snapshot();
  }

  void take_snapshot() {
    snapshots_.push_back({run_.sent(), run_.events(), run_.busy_times()});
    snapshots_.back().busy_ns[ResourceKind::row_lock] = {1e9 * seconds(run_.hottest_lock_time())};
  }

  bool add_batch() {
    if (!run_.send_mix(batch_requests_)) return false;
    if (!run_.has_more_requests()) run_.wait(Duration{std::llround(1e9 * latency_s())});
    take_snapshot();
    if (snapshots_.size() <= 2 * kMinBatches) return true;
    for (std::size_t i = 1; i <= kMinBatches; ++i) snapshots_[i] = std::move(snapshots_[2 * i]);
    snapshots_.resize(kMinBatches + 1);
    batch_requests_ *= 2;
    return true;
  }

  static double of_instance(const ResourceTimes& times, ResourceKind kind, std::size_t instance) {
    return instance < times[kind].size() ? times[kind][instance] : 0;
  }

  ResourceTimes demand_ns_between(const Snapshot& from, const Snapshot& to) const {
    ResourceTimes demand = rare_.mean_ns;
    const double each = (1 - rare_.share) / std::max(to.requests - from.requests, 1.0);
    add_busy_times(demand, to.busy_ns, each);
    add_busy_times(demand, from.busy_ns, -each);
    return demand;
  }

  void estimate() {
    const Snapshot& middle = snapshots_[snapshots_.size() / 2];
    const ResourceTimes all = demand_ns_between(snapshots_.front(), snapshots_.back());
    const ResourceTimes early = demand_ns_between(snapshots_.front(), middle);
    const ResourceTimes late = demand_ns_between(middle, snapshots_.back());
    const auto most_loaded = [](const std::vector<double>& times) {
      return static_cast<std::size_t>(std::ranges::max_element(times) - times.begin());
    };
    for (const ResourceDescription& r : kResourceKinds) {
      if (all[r.kind].empty()) continue;
      // Sampling noise biases the maximum upward. Choosing the instance in one half of the batches
      // and measuring it in the other biases it downward, so the two estimates are averaged.
      const double observed = std::ranges::max(all[r.kind]);
      const double held_out = (of_instance(late, r.kind, most_loaded(early[r.kind])) +
                               of_instance(early, r.kind, most_loaded(late[r.kind]))) /
                              2;
      const bool has_halves = snapshots_.size() > kMinBatches && !run_.workload().length();
      demand_.resources[r.kind].max_s = 1e-9 * (has_halves ? (observed + held_out) / 2 : observed);
      demand_.resources[r.kind].mean_s = 1e-9 * mean_over_shards(all, r.kind, scenario_);
    }
    const ResourceKind kind = demand_.bottleneck().kind;
    const std::size_t instance = most_loaded(all[kind]);
    const double mean = all[kind][instance];
    if (!(mean > 0)) return;
    demand_.variance = variance_by_batch_means(kind, instance) / (mean * mean);
    const double rare_error = of_instance(rare_.squared_error, kind, instance) / (mean * mean);
    demand_.standard_error =
        std::sqrt(demand_.variance / measured_requests() + std::max(rare_error, 0.0));
  }

  /// The variance of one request's demand on an instance.
  double variance_by_batch_means(ResourceKind kind, std::size_t instance) const {
    const auto busy = [&](std::size_t i) {
      return of_instance(snapshots_[i].busy_ns, kind, instance);
    };
    const double mean = (busy(snapshots_.size() - 1) - busy(0)) / measured_requests();
    double squares = 0;
    for (std::size_t i = 1; i < snapshots_.size(); ++i) {
      const double deviation =
          busy(i) - busy(i - 1) - mean * (snapshots_[i].requests - snapshots_[i - 1].requests);
      squares += deviation * deviation;
    }
    return squares / measured_requests();
  }

  void add_quotas(double precision) {
    const auto raise = [this](ResourceKind kind, double demand_s) {
      ResourceDemand& quota = demand_.resources[kind];
      quota.max_s = quota.mean_s = std::max(quota.max_s, demand_s);
    };
    for (const LimitUse& use : scenario_.system_part<RunEstimates>().limit_usage(run_.workload())) {
      if (use.kind().is_rate) raise(ResourceKind::key_rate, use.value / use.limit / demand_.rate);
    }
    CapacityCounters capacity = run_.capacity_counters();
    if (!capacity.limited) return;
    // A partition's quota gets at least one request in `budgets` if it is the bottleneck.
    constexpr double kMaxVariance = 50;
    demand_.variance =
        std::max(demand_.variance, std::min(static_cast<double>(capacity.budgets), kMaxVariance));
    const double needed =
        std::min(demand_.variance, kMaxVariance) / (precision * precision) - measured_requests();
    if (needed > 0 && run_.send_mix(needed)) capacity = run_.capacity_counters();
    constexpr double kNegligibleShare = 0.005;
    const auto refused = static_cast<double>(capacity.throttled);
    demand_.throttled = refused > kNegligibleShare * measured_requests();
    raise(ResourceKind::capacity,
          capacity.sustained.refill_s / std::max(measured_requests() - refused, 1.0));
  }

  const Scenario& scenario_;
  DemandRun& run_;
  const RareDemand& rare_;
  RequestDemand& demand_;
  SampleRules rules_;
  std::vector<Snapshot> snapshots_;
  double batch_requests_{50};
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
  MixSampler{scenario, run, rare, demand}.measure(precision);
  demand.requests += run.sent();
  return demand;
}

bool has_rare_requests(const Scenario& scenario) {
  return std::ranges::any_of(
      build_scenario_workload(scenario)->request_classes(),
      [](const RequestClass& c) { return c.share > 0 && c.share < kRareShare; });
}

}  // namespace shardsim
