// Recomputes the metrics that follow from the machines' jobs and locks.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <string>
#include <vector>

#include "sim/cluster/cluster.h"
#include "tests/random/swarm/metric_comparison.h"

namespace shardsim::swarm {

namespace {

/// Replays a machine's jobs: a pause postpones the rest of a job, and a crash ends it.
class ReplayedMachine {
 public:
  ReplayedMachine(const PlainHistory::Machine& machine, Nanos until)
      : history(&machine), membership{machine.phases.front().time.from, until} {
    for (const PlainHistory::Job& job : machine.jobs) {
      Nanos left = job.service;
      for (std::size_t i = job.phase; left > 0 && i < machine.phases.size(); ++i) {
        const PlainHistory::Phase& phase = machine.phases[i];
        if (phase.state == MachineState::crashed) break;
        if (phase.state == MachineState::paused) continue;
        const Nanos from = std::max(job.start, phase.time.from);
        running_.push_back(phase.time.within({from, from + left}));
        left -= running_.back().length();
        longest_ = std::max(longest_, running_.back().length());
      }
    }
    std::ranges::sort(running_, {}, &Period::from);
  }

  double busy_s(Period period) const {
    period = period.within(membership);
    Nanos busy = 0;
    for (auto piece = std::ranges::lower_bound(running_, period.from - longest_, {}, &Period::from);
         piece != running_.end() && piece->from < period.to; ++piece)
      busy += piece->within(period).length();
    return in_s(busy);
  }
  double available_s(Period period) const {
    double core_s = 0;
    for (const PlainHistory::Phase& phase : history->phases)
      core_s += phase.cores * in_s(phase.time.within(period).within(membership).length());
    return core_s;
  }
  double utilization(Period period) const { return quotient(busy_s(period), available_s(period)); }
  bool is_down_at_end() const { return history->phases.back().state != MachineState::up; }

  const PlainHistory::Machine* history;
  Period membership;

 private:
  std::vector<Period> running_;
  Nanos longest_{};
};

using ReplayedMachines = std::vector<const ReplayedMachine*>;

struct TierLoad {
  double busy_s{};
  double mean{};
  double max{NAN};
};

TierLoad load_of_tier(const ReplayedMachines& machines, Period period) {
  TierLoad load;
  double available_s = 0;
  for (const ReplayedMachine* machine : machines) {
    const double busy_s = machine->busy_s(period);
    load.busy_s += busy_s;
    available_s += machine->available_s(period);
    load.max = std::fmax(load.max, quotient(busy_s, machine->available_s(period)));
  }
  load.mean = quotient(load.busy_s, available_s);
  return load;
}

void check_node_utilization(MetricComparison& c, const ReplayedMachines& nodes) {
  const TierLoad load = load_of_tier(nodes, c.window);
  c.expect("/hotspot/served/mean", load.mean);
  c.expect("/hotspot/served/max_over_mean", quotient(load.max, load.mean));
  constexpr std::size_t kListedById = 1000;
  double member_s = 0;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (nodes.size() <= kListedById)
      c.expect(fmt::format("/hotspot/served/loads/{}", i), nodes[i]->utilization(c.window));
    member_s += in_s(nodes[i]->membership.within(c.window).length());
  }
  c.expect("/cost/node_hours", member_s / 3600);
  if (load.busy_s == 0) return;  // an idle cluster has no most loaded node
  c.expect("/hotspot/served/max", load.max);
  const ReplayedMachine& hottest =
      *nodes.at(static_cast<std::size_t>(c.reported("/hotspot/served/hottest/0/id")));
  c.expect("/hotspot/served/max", hottest.utilization(c.window));
  c.expect("/hotspot/served/hottest/0/share", hottest.busy_s(c.window) / load.busy_s);
}

void check_serving_nodes(MetricComparison& c, const ReplayedMachines& nodes) {
  const auto per_shard =
      static_cast<std::size_t>(std::fmax(c.reported("/hotspot/shards/nodes_each"), 1));
  const auto waits_for_data = [&](Nanos joined) {
    return joined > 0 && std::ranges::any_of(c.history.episodes(Activity::migration),
                                             [&](const PlainHistory::Episode& migration) {
                                               return migration.time.to == kNotEnded &&
                                                      migration.time.from <= joined;
                                             });
  };
  std::map<std::size_t, const ReplayedMachine*> busiest_of_shard;
  double down = 0;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const bool is_down = nodes[i]->is_down_at_end() && nodes[i]->membership.to == c.window.to;
    down += is_down ? 1 : 0;
    if (is_down || waits_for_data(nodes[i]->membership.from)) continue;
    const ReplayedMachine*& busiest = busiest_of_shard[i / per_shard];
    if (busiest == nullptr ||
        nodes[i]->utilization(c.window) > std::fmax(busiest->utilization(c.window), -1))
      busiest = nodes[i];
  }
  c.expect("/faults/nodes_down_at_end", down);
  ReplayedMachines serving;
  for (const auto& [shard, node] : busiest_of_shard) serving.push_back(node);
  if (serving.size() == nodes.size()) serving.clear();  // the metrics are then absent
  const TierLoad load = load_of_tier(serving, c.window);
  c.expect("/hotspot/served/serving_nodes/mean", load.mean);
  c.expect("/hotspot/served/serving_nodes/max_over_mean", quotient(load.max, load.mean));
}

void check_utilization_timeline(MetricComparison& c, const ReplayedMachines& nodes) {
  const std::vector<Period> rows = c.timeline_rows();
  const Nanos original = c.scenario.metrics.interval.count();
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const TierLoad load = load_of_tier(nodes, rows[i]);
    AllowedValues max{load.max, load.max};
    AllowedValues mean{load.mean, load.mean};
    // A merged interval weights the original ones equally, even if the cluster has changed.
    const bool has_changed = std::ranges::any_of(nodes, [&](const ReplayedMachine* node) {
      return rows[i].contains(node->membership.to) ||
             std::ranges::any_of(node->history->phases, [&](const auto& phase) {
               return rows[i].contains(phase.time.from);
             });
    });
    for (Nanos from = rows[i].from; rows[i].length() > original && from < rows[i].to;
         from += original) {
      const TierLoad part = load_of_tier(nodes, {from, from + original});
      max.high = std::fmax(max.high, part.max);
      if (has_changed) mean = {std::fmin(mean.low, part.mean), std::fmax(mean.high, part.mean)};
    }
    c.expect(fmt::format("/timeline/mean_utilisation/{}", i), mean);
    c.expect(fmt::format("/timeline/max_utilisation/{}", i), max);
  }
}

/// Whether an interval takes a second, and as long as a saturated node needs for 1,000 mean jobs.
bool is_long_enough_for_peak(const ReplayedMachines& nodes, Period period) {
  if (in_s(period.length()) < 1) return false;
  double jobs = 0;
  double core_s = 0;
  for (const ReplayedMachine* node : nodes) {
    const auto first_from = [&](Nanos time) {
      return std::ranges::lower_bound(node->history->jobs, std::min(time, node->membership.to), {},
                                      &PlainHistory::Job::start);
    };
    jobs += static_cast<double>(first_from(period.to) - first_from(period.from));
    for (const PlainHistory::Phase& phase : node->history->phases)
      core_s += phase.cores * in_s(phase.time.within(period).length());
  }
  return core_s / static_cast<double>(nodes.size()) * jobs >=
         1000 * load_of_tier(nodes, period).busy_s;
}

/// Undoes the rounding of a time at which the run polled its nodes.
Nanos nearest_poll(const MetricComparison& c, double time_s) {
  const Nanos interval = c.scenario.metrics.interval.count();
  std::vector<Nanos> polls{c.window.from, c.window.to,
                           std::llround(time_s / in_s(interval)) * interval};
  for (const auto& event : c.scenario.events) {
    if (!event.resize.empty()) polls.push_back(event.at.count());
  }
  return std::ranges::min(polls, {}, [&](Nanos poll) { return std::abs(in_s(poll) - time_s); });
}

/// The peak is the utilization of the stated node in the stated interval, which is long enough. No
/// other shortest such interval between the timeline's boundaries has a higher one.
void check_peak(MetricComparison& c, const ReplayedMachines& nodes) {
  const std::string peak = "/hotspot/peak/cpu";
  const double whole = load_of_tier(nodes, c.window).max;
  if (whole == 0) return;
  const auto members_at = [&](Nanos time) {
    ReplayedMachines members = nodes;
    std::erase_if(members, [&](const ReplayedMachine* n) { return n->membership.from > time; });
    return members;
  };
  const auto utilization = [&](const ReplayedMachine& node, Period period) {
    double core_s = 0;
    for (const PlainHistory::Phase& phase : node.history->phases)
      core_s += phase.cores * in_s(phase.time.within(period).length());
    return node.busy_s(period) / core_s;
  };
  const Nanos from = nearest_poll(c, c.reported("/hotspot/peak/from_s"));
  const Period stated{from, nearest_poll(c, in_s(from) + c.reported("/hotspot/peak/interval_s"))};
  const ReplayedMachine& node =
      *nodes.at(static_cast<std::size_t>(c.reported("/hotspot/peak/node")));
  if (stated.length() < c.window.length() && is_long_enough_for_peak(members_at(from), stated)) {
    c.expect(peak, utilization(node, stated.within(c.window)));
  } else {
    c.expect(peak, node.utilization(c.window));
  }
  c.expect(peak, {whole, 1});

  // Resizes and merged intervals add boundaries that the timeline does not show.
  const std::vector<Period> rows = c.timeline_rows();
  if (rows[0].length() > c.scenario.metrics.interval.count() ||
      std::ranges::any_of(c.scenario.events,
                          [](const auto& event) { return !event.resize.empty(); }))
    return;
  std::vector<Nanos> boundaries{c.window.from};
  double highest = whole;
  std::size_t earliest = 0;
  bool is_first_interval = true;
  for (const Period& row : rows) {
    if (row.to <= c.window.from) continue;
    boundaries.push_back(std::min(row.to, c.window.to));
    for (std::size_t first = boundaries.size(); first-- > earliest;) {
      const Period period{boundaries[first], boundaries.back()};
      const ReplayedMachines members = members_at(period.from);
      if (!is_long_enough_for_peak(members, period)) continue;
      for (const ReplayedMachine* member : members)
        highest = std::max(highest, utilization(*member, period));
      // The first interval also counts from the start of the window.
      const Period from_start{c.window.from, period.to};
      if (is_first_interval && is_long_enough_for_peak(members_at(from_start.from), from_start)) {
        for (const ReplayedMachine* member : members_at(from_start.from))
          highest = std::max(highest, utilization(*member, from_start));
      }
      is_first_interval = false;
      earliest = first;
    }
  }
  c.expect(peak, highest);
}

/// A core's job counts in full when it starts, without its random pauses.
void check_busiest_core(MetricComparison& c, const ReplayedMachines& nodes) {
  double busiest = c.run.cluster.has_shard_per_core() ? 0 : NAN;
  for (std::size_t i = 0; c.run.cluster.has_shard_per_core() && i < nodes.size(); ++i) {
    std::map<std::uint16_t, Nanos> busy;
    for (const PlainHistory::Job& job : nodes[i]->history->jobs)
      busy[job.core] += c.is_measured(job.start) ? job.unpaused : 0;
    for (const auto& [core, ns] : busy)
      busiest = std::fmax(busiest,
                          quotient(in_s(ns), in_s(nodes[i]->membership.within(c.window).length())));
  }
  c.expect("/hotspot/core_max", std::min(busiest, 1.0));
}

/// A router's job counts in full when it ends.
void check_routers(MetricComparison& c, const ReplayedMachines& routers,
                   const ReplayedMachines& nodes) {
  if (routers.empty()) return;
  TierLoad load;
  double available_s = 0;
  for (const ReplayedMachine* router : routers) {
    available_s += router->available_s(c.window);
    for (const PlainHistory::Job& job : router->history->jobs)
      load.busy_s += c.is_measured(job.start + job.service) ? in_s(job.service) : 0;
  }
  c.expect("/routers/cores_busy", load.busy_s / in_s(c.window.length()));
  c.expect("/routers/cpu_fraction",
           quotient(load.busy_s, load.busy_s + load_of_tier(nodes, c.window).busy_s));
  c.expect("/routers/utilization",
           c.scenario.cluster.routers.count ? std::min(load.busy_s / available_s, 1.0) : NAN);
}

/// A message or a disk read counts in full when it is queued or started.
double measured_use(const MetricComparison& c, const ReplayedMachine& machine, MachineUse what) {
  std::int64_t sum = 0;
  for (const PlainHistory::Use& use : machine.history->uses) {
    if (use.what == what && c.is_measured(use.time) && use.time <= machine.membership.to)
      sum += use.amount;
  }
  return static_cast<double>(sum);
}

void check_interfaces(MetricComparison& c, const std::string& metric,
                      const ReplayedMachines& machines) {
  const double bits_per_s = c.scenario.cluster.network.bandwidth.bits_per_second;
  double busiest = machines.empty() ? NAN : 0;
  for (const ReplayedMachine* machine : machines) {
    const double sending_ns =
        std::floor(quotient(8e9 * measured_use(c, *machine, MachineUse::outbound), bits_per_s));
    const double busy_ns = std::fmax(sending_ns, measured_use(c, *machine, MachineUse::inbound));
    busiest = std::fmax(
        busiest, quotient(busy_ns / 1e9, in_s(machine->membership.within(c.window).length())));
  }
  c.expect(metric, std::min(busiest, 1.0));
}

void check_disks(MetricComparison& c, const ReplayedMachines& nodes) {
  if (c.run.cluster.shared_storage_state() == nullptr) return;
  double busiest_s = 0;
  for (const ReplayedMachine* node : nodes)
    busiest_s = std::max(busiest_s, measured_use(c, *node, MachineUse::disk) / 1e9);
  c.expect(
      "/storage/disk_utilisation",
      std::min(busiest_s / c.scenario.cluster.node.storage.places / in_s(c.window.length()), 1.0));
}

/// A node's weight counts for the part of the window in which it is a member.
void check_request_imbalance(MetricComparison& c, const ReplayedMachines& nodes) {
  double all_requests = 0;
  double all_weight = 0;
  double highest = 0;
  for (std::uint32_t i = 0; i < nodes.size(); ++i) {
    const double requests = measured_use(c, *nodes[i], MachineUse::request);
    const double weight = c.run.cluster[NodeId{i}].setup().weight *
                          in_s(nodes[i]->membership.within(c.window).length());
    all_requests += requests;
    all_weight += weight;
    highest = std::fmax(highest, quotient(requests, weight));
  }
  c.expect("/hotspot/served/node_requests/max_over_mean",
           quotient(highest * all_weight, all_requests));
}

/// A job is wasted if it is due to end after its deadline.
void check_wasted_work(MetricComparison& c, const ReplayedMachines& nodes) {
  double wasted_s = 0;
  for (const ReplayedMachine* node : nodes) {
    PlainHistory::Machine late{node->history->phases, node->history->jobs};
    std::erase_if(late.jobs, [](const PlainHistory::Job& job) {
      return job.start + job.service < job.deadline;
    });
    wasted_s += ReplayedMachine{late, node->membership.to}.busy_s(c.window);
  }
  c.expect("/clients/wasted_work_fraction",
           quotient(wasted_s, load_of_tier(nodes, c.window).busy_s));
}

void check_cache_machines(MetricComparison& c, const ReplayedMachines& caches) {
  const TierLoad load = load_of_tier(caches, c.window);
  c.expect("/caches/utilization", load.mean);
  c.expect("/caches/max_utilization", load.max);
}

void check_row_locks(MetricComparison& c) {
  if (c.run.cluster.row_locks() == nullptr) return;
  const auto mean_us = [&](Activity what) {
    double sum = 0;
    double count = 0;
    for (const PlainHistory::Episode& episode : c.history.episodes(what)) {
      if (!c.is_measured(episode.time.to)) continue;
      sum += in_us(episode.time.length());
      ++count;
    }
    return quotient(sum, count);
  };
  c.expect("/locks/wait_mean_us", mean_us(Activity::lock_wait));
  c.expect("/locks/hold_mean_us", mean_us(Activity::lock_hold));
  std::map<std::uint64_t, Nanos> held_by_row;
  Nanos longest = 0;
  for (const PlainHistory::Episode& hold : c.history.episodes(Activity::lock_hold))
    longest = std::max(longest, held_by_row[hold.units] += hold.time.within(c.window).length());
  c.expect("/hotspot/lock_max", std::min(in_s(longest) / in_s(c.window.length()), 1.0));
}

/// The estimate is the rate at which the most utilized of the reported resources saturates.
void check_max_throughput(MetricComparison& c) {
  if (std::isnan(c.reported("/hotspot/max_throughput_per_s"))) return;
  double bottleneck = 0;
  for (const char* metric :
       {"/hotspot/served/max", "/hotspot/core_max", "/hotspot/lock_max", "/hotspot/interface_max",
        "/hotspot/consumer_max", "/hotspot/key_rate/utilization", "/storage/disk_utilisation",
        "/routers/utilization", "/caches/max_utilization", "/caches/interface_utilization",
        "/capacity/sustained/utilization"})
    bottleneck = std::fmax(bottleneck, c.reported(metric));
  const double rate = c.reported("/requests/offered_per_s") / bottleneck;
  c.expect("/hotspot/max_throughput_per_s",
           {rate * (1 - 2 * kResultRounding), rate * (1 + 2 * kResultRounding)});
}

}  // namespace

void check_machine_metrics(MetricComparison& c) {
  std::vector<ReplayedMachine> all;
  all.reserve(c.history.machines.size());
  ReplayedMachines nodes;
  ReplayedMachines routers;
  ReplayedMachines caches;
  for (const auto& [id, machine] : c.history.machines) {
    const Time left = is_data_node(id) ? c.run.cluster.time_when_node_left(id) : kNever;
    all.emplace_back(machine, std::min(nanos_of(left), c.window.to));
    (is_data_node(id) ? nodes : is_router(id) ? routers : caches).push_back(&all.back());
  }
  check_node_utilization(c, nodes);
  check_serving_nodes(c, nodes);
  check_utilization_timeline(c, nodes);
  check_peak(c, nodes);
  check_busiest_core(c, nodes);
  check_routers(c, routers, nodes);
  check_cache_machines(c, caches);
  check_interfaces(c, "/hotspot/interface_max", nodes);
  check_interfaces(c, "/caches/interface_utilization", caches);
  check_disks(c, nodes);
  check_request_imbalance(c, nodes);
  check_wasted_work(c, nodes);
  check_row_locks(c);
  check_max_throughput(c);
}

}  // namespace shardsim::swarm
