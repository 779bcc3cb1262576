// Recomputes the metrics that follow from the clients' requests.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <limits>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/cluster/workload.h"
#include "tests/random/swarm/metric_comparison.h"
#include "tests/random/swarm/survival_bounds.h"

namespace shardsim::swarm {

namespace {

using PastRequest = PlainHistory::ClientRequest;
using PastRequests = std::vector<const PastRequest*>;

template <class Predicate>
PastRequests requests_where(const PastRequests& all, const Predicate& is_chosen) {
  PastRequests chosen;
  for (const PastRequest* request : all) {
    if (is_chosen(*request)) chosen.push_back(request);
  }
  return chosen;
}

PastRequests successes_among(const PastRequests& all) {
  return requests_where(all, [](const PastRequest& r) { return r.has_succeeded(); });
}

double number_of(const PastRequests& some) { return static_cast<double>(some.size()); }

template <class Value>
double mean_over(const PastRequests& some, const Value& value_of) {
  double sum = 0;
  for (const PastRequest* request : some) sum += value_of(*request);
  return quotient(sum, number_of(some));
}

void check_counts_and_rates(MetricComparison& c, const std::string& path, const PastRequests& all,
                            const PastRequests& offered) {
  const PastRequests ended =
      requests_where(offered, [](const PastRequest& r) { return r.has_ended(); });
  const PastRequests completed = successes_among(ended);
  c.expect(path + "/offered", number_of(offered));
  c.expect(path + "/completed", number_of(completed));
  c.expect(path + "/failed/total", number_of(ended) - number_of(completed));
  c.expect(path + "/in_flight", number_of(offered) - number_of(ended));
  for (const auto& [name, failure] : {std::pair{"timeout", Failure::timeout},
                                      {"rejected", Failure::rejected},
                                      {"throttled", Failure::throttled},
                                      {"unavailable", Failure::unavailable}})
    c.expect(path + "/failed/" + name,
             static_cast<double>(std::ranges::count(ended, failure, &PastRequest::failure)));
  const double attempts = mean_over(ended, [](const PastRequest& r) { return r.attempts; });
  c.expect(path + "/attempts", attempts);
  if (path == "/requests") c.expect("/clients/attempts_per_request", attempts);
  c.expect(path + "/partitions_touched",
           mean_over(completed, [](const PastRequest& r) { return r.partitions; }));

  const double window_s = in_s(c.window.length());
  const PastRequests served =
      requests_where(all, [&](const PastRequest& r) { return c.is_measured(r.time.to); });
  c.expect(path + "/offered_per_s", number_of(offered) / window_s);
  c.expect(path + "/throughput_per_s", number_of(successes_among(served)) / window_s);
  c.expect(path + "/goodput_per_s", number_of(successes_among(served)) / window_s);
}

void check_latencies(MetricComparison& c, const std::string& path, const PastRequests& offered) {
  std::vector<Period> durations;
  for (const PastRequest* r : offered) {
    if (r->failure == Failure::none) durations.push_back(r->time);
  }
  const SurvivalBounds latency{durations, offered.size() - durations.size(), c.window.to};
  for (const auto& [name, quantile] : {std::pair{"p50", 0.5},
                                       {"p90", 0.9},
                                       {"p95", 0.95},
                                       {"p99", 0.99},
                                       {"p999", 0.999},
                                       {"max", 1.0}})
    c.expect(path + "/latency_us/" + name, latency.percentile_us(quantile));
  const AllowedValues never = latency.never_fraction();
  c.expect(path + "/error_fraction", never);
  if (path == "/requests") c.expect("/replication/availability", {1 - never.high, 1 - never.low});
}

void check_completed_latencies(MetricComparison& c, const std::string& path,
                               const PastRequests& completed) {
  std::vector<double> sorted_us;
  for (const PastRequest* r : completed) sorted_us.push_back(in_us(r->time.length()));
  std::ranges::sort(sorted_us);
  const std::string histogram = path + "/latency_us/histogram";
  const auto count_up_to = [&](double us) {
    return static_cast<double>(std::upper_bound(sorted_us.begin(), sorted_us.end(), us) -
                               sorted_us.begin());
  };
  double listed = 0;
  for (std::size_t i = 0; i < c.list_size(histogram); ++i) {
    const std::string bucket = histogram + "/" + std::to_string(i);
    const double upper = c.reported(bucket + "/0");
    const double at_most = count_up_to(upper * (1 + kResultRounding));
    c.expect(bucket + "/1",
             {count_up_to(upper * (1 - kResultRounding)) - listed, at_most - listed});
    c.expect(bucket + "/1", {0, at_most - count_up_to(0.992 * upper - 0.001)});
    listed += c.reported(bucket + "/1");
  }
  c.expect(path + "/completed", listed);
  if (completed.empty()) return;
  c.expect(path + "/latency_us/completed/mean",
           mean_over(completed, [](const PastRequest& r) { return in_us(r.time.length()); }));

  // The slowest 1% are chosen to within an eighth of their latency.
  constexpr double kResolution = 8.0 / 9;
  const double tail = number_of(completed) / 100;
  const double threshold_us = sorted_us[sorted_us.size() - (sorted_us.size() + 99) / 100];
  const PastRequests slow = requests_where(completed, [&](const PastRequest& r) {
    return in_us(r.time.length()) >= kResolution * threshold_us;
  });
  constexpr std::array kParts{"client_wait", "network",   "queue", "service",
                              "retry",       "straggler", "lock"};
  for (std::size_t i = 0; i < kParts.size(); ++i) {
    c.expect(path + "/latency_parts_us/all/" + kParts[i],
             mean_over(completed, [i](const PastRequest& r) { return in_us(r.parts[i]); }));
    double sum = 0;
    double open = tail;
    std::vector<double> borderline;
    for (const PastRequest* r : slow) {
      if (kResolution * in_us(r->time.length()) > threshold_us) {
        sum += in_us(r->parts[i]);
        --open;
      } else {
        borderline.push_back(in_us(r->parts[i]));
      }
    }
    c.expect(path + "/latency_parts_us/slowest_1_percent/" + kParts[i],
             {(sum + open * std::ranges::min(borderline)) / tail,
              (sum + open * std::ranges::max(borderline)) / tail});
  }
}

/// The requests that started and that ended in some intervals of the timeline.
struct RequestsOfInterval {
  PastRequests started{};
  PastRequests ended{};
};

/// An unfinished request is stuck if it is older than every completed one of its interval. Its
/// start is rounded, so it may count in the next interval.
AllowedValues interval_percentile_us(const MetricComparison& c, Period interval,
                                     const PastRequests& ended, const PastRequests& unfinished,
                                     std::size_t percent) {
  constexpr double kResolution = 1 + 1.0 / 16;
  const Nanos rounding = std::max<Nanos>(c.window.to / 1000, 65'536);
  std::vector<double> us;
  for (const PastRequest* r : successes_among(ended)) us.push_back(in_us(r->time.length()));
  std::ranges::sort(us);
  const double longest = us.empty() ? 0 : us.back();
  std::size_t surely_stuck = 0;
  std::size_t maybe_stuck = 0;
  for (const PastRequest* r : unfinished) {
    const Period start{r->time.from, r->time.from + rounding + 1};
    const Nanos inside = start.within(interval).length();
    if (inside == start.length() && in_us(c.window.to - start.to) > longest * kResolution)
      ++surely_stuck;
    if (inside > 0 && in_us(c.window.to - start.from) > longest) ++maybe_stuck;
  }
  const auto percentile = [&](std::size_t stuck) -> double {
    const std::size_t rank = ((ended.size() + stuck) * percent + 99) / 100;
    if (rank == 0) return NAN;
    return rank <= us.size() ? us[rank - 1] : INFINITY;
  };
  return {percentile(surely_stuck) / kResolution, percentile(maybe_stuck) * kResolution};
}

PastRequests unfinished_among(const PastRequests& all) {
  return requests_where(all, [](const PastRequest& r) { return !r.has_ended(); });
}

void check_request_timeline(MetricComparison& c, const std::string& path, const PastRequests& all) {
  const std::vector<Period> rows = c.timeline_rows();
  std::vector<RequestsOfInterval> by_row(rows.size() + 1);
  for (const PastRequest* r : all) {
    by_row[static_cast<std::size_t>(r->time.from / rows[0].to)].started.push_back(r);
    if (r->has_ended())
      by_row[static_cast<std::size_t>(r->time.to / rows[0].to)].ended.push_back(r);
  }
  const PastRequests unfinished = unfinished_among(all);
  double in_flight = 0;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const auto cell = [&](const char* column) { return fmt::format("{}/{}/{}", path, column, i); };
    const auto& [started, ended] = by_row[i];
    const PastRequests settled =
        requests_where(started, [](const PastRequest& r) { return r.has_ended(); });
    const double completed = number_of(successes_among(settled));
    const double failed = number_of(settled) - completed;
    in_flight += number_of(started) - number_of(ended);
    c.expect(cell("offered"), number_of(started));
    c.expect(cell("completed"), completed);
    c.expect(cell("failed"), failed);
    c.expect(cell("unfinished"), number_of(started) - number_of(settled));
    c.expect(cell("in_flight"), in_flight);
    for (const auto& [column, percent] : {std::pair{"p50_us", 50U}, {"p99_us", 99U}}) {
      AllowedValues allowed = interval_percentile_us(c, rows[i], settled, unfinished, percent);
      if (100 * failed > (100 - percent) * number_of(started)) {
        allowed = {INFINITY, INFINITY};
      } else if (!std::isfinite(allowed.high)) {
        if (std::isnan(c.reported(cell(column)))) continue;  // it may depend on unfinished requests
        allowed.high = std::numeric_limits<double>::max();
      }
      c.expect(cell(column), allowed);
    }
  }
}

void check_p99_during_rebalancing(MetricComparison& c, const std::string& operation,
                                  const PastRequests& all) {
  constexpr std::size_t kShownInSummary = 6;
  const auto migrations = c.history.episodes(Activity::migration);
  const Nanos row = c.timeline_rows()[0].to;
  for (std::size_t i = 0; i < std::min(migrations.size(), kShownInSummary); ++i) {
    const Period time = migrations[i].time.within({0, c.window.to});
    const Period rows{time.from / row * row, std::max(time.from, time.to - 1) / row * row + row};
    const PastRequests ended = requests_where(
        all, [&](const PastRequest& r) { return r.has_ended() && rows.contains(r.time.from); });
    c.expect(fmt::format("/rebalance/operations/{}/p99_us/{}/during", i, operation),
             interval_percentile_us(c, rows, ended, unfinished_among(all), 99));
  }
}

void check_hot_keys(MetricComparison& c, const PastRequests& offered) {
  if (offered.empty()) return;
  // Hashes are compared as doubles, like all metrics.
  std::map<double, double> share_of_key;
  double hottest = 0;
  for (const PastRequest* r : offered)
    hottest =
        std::max(hottest, share_of_key[static_cast<double>(r->key.hash)] += 1 / number_of(offered));
  const double error = c.reported("/hotspot/key/count_error") * (1 + kResultRounding);
  for (std::size_t i = 0; i < c.list_size("/hotspot/key/hottest"); ++i) {
    const std::string entry = fmt::format("/hotspot/key/hottest/{}", i);
    const double share = share_of_key[c.reported(entry + "/id")];
    c.expect(entry + "/share", {share - error, share + error});
  }
  constexpr double kSketchCounters = 1024;
  c.expect("/hotspot/key/hottest/0/share", {hottest - 1 / kSketchCounters, hottest + error});
}

void check_heat_map(MetricComparison& c) {
  if (!c.run.workload.key(0)) return;  // the rows are then quantiles of a key sample
  const Nanos width =
      c.doubled_width(std::max<Nanos>(1'000'000, (c.window.to + 399) / 400), "/heatmap/column_s");
  __extension__ using Wide = unsigned __int128;
  std::vector<std::vector<int>> cells(c.heat_map.size(), std::vector<int>(c.heat_map[0].size()));
  for (const PastRequest& r : c.history.requests)
    ++cells[static_cast<std::size_t>(Wide{r.key.position} * cells.size() >> 64)].at(
        static_cast<std::size_t>(r.time.from / width));
  if (cells != c.heat_map) c.add_mismatch("/heatmap/requests differs from the history");
}

/// Checks the metrics of one operation, or of all.
void check_operation(MetricComparison& c, const std::string& path, const std::string& timeline,
                     const PastRequests& all) {
  const PastRequests offered =
      requests_where(all, [&](const PastRequest& r) { return c.window.contains(r.time.from); });
  check_counts_and_rates(c, path, all, offered);
  check_latencies(c, path, offered);
  check_completed_latencies(c, path, successes_among(offered));
  check_request_timeline(c, timeline, all);
  if (path == "/requests") check_hot_keys(c, offered);
}

}  // namespace

void check_request_metrics(MetricComparison& c) {
  PastRequests all;
  for (const PastRequest& request : c.history.requests) all.push_back(&request);
  check_operation(c, "/requests", "/timeline", all);
  for (std::size_t i = 0; i < c.scenario.operations().size(); ++i) {
    const std::string name{c.scenario.operations()[i].name};
    const PastRequests own =
        requests_where(all, [i](const PastRequest& r) { return r.operation == i; });
    check_operation(c, "/ops/" + name, "/timeline/ops/" + name, own);
    check_p99_during_rebalancing(c, name, own);
  }
  check_heat_map(c);
}

}  // namespace shardsim::swarm
