// Recomputes the metrics of rebalancing, failures and asynchronous work.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <string>
#include <vector>

#include "tests/random/swarm/metric_comparison.h"
#include "tests/random/swarm/survival_bounds.h"

namespace shardsim::swarm {

namespace {

void check_moved_data(MetricComparison& c) {
  constexpr std::size_t kListed = 100;
  const auto migrations = c.history.episodes(Activity::migration);
  const std::vector<Period> rows = c.timeline_rows();
  std::vector<double> by_migration(migrations.size());
  std::vector<double> by_row(rows.size() + 1);
  double all = 0;
  for (const PlainHistory::Chunk& chunk : c.history.chunks) {
    const auto bytes = static_cast<double>(chunk.bytes);
    by_migration[chunk.migration] += bytes;
    by_row[static_cast<std::size_t>(chunk.time / rows[0].to)] += bytes;
    all += bytes;
  }
  c.expect("/rebalance/sent_bytes", all);
  for (std::size_t i = 0; i < rows.size(); ++i)
    c.expect(fmt::format("/timeline/moved_bytes/{}", i), by_row[i]);

  double unfinished = 0;
  double share = 0;
  for (std::size_t i = 0; i < migrations.size(); ++i) {
    const Period time = migrations[i].time;
    unfinished += time.to == kNotEnded ? 1 : 0;
    if (i >= kListed) continue;
    const std::string path = fmt::format("/rebalance/operations/{}", i);
    c.expect(path + "/start_s", in_s(time.from));
    // An unfinished migration has an estimate.
    const double lasted_s = in_s(time.within({0, c.window.to}).length());
    c.expect(path + "/duration_s", {lasted_s, time.to == kNotEnded ? INFINITY : lasted_s});
    c.expect(path + "/sent_bytes", by_migration[i]);
    // The law "share moved" ties this share to the bytes.
    share += c.reported(path + "/keys_moved_fraction");
  }
  c.expect("/rebalance/count", static_cast<double>(migrations.size()));
  c.expect("/rebalance/unfinished", unfinished);
  if (migrations.size() <= kListed)
    c.expect("/rebalance/keys_moved_over_all",
             {share * (1 - kResultRounding), share * (1 + kResultRounding)});
}

void check_time_at_risk(MetricComparison& c) {
  if (!c.has("/replacement/at_risk_s")) return;
  Period uncounted{0, c.window.to};
  Nanos at_risk = 0;
  for (const PlainHistory::Episode& absence : c.history.episodes(Activity::under_replicated)) {
    at_risk += absence.time.within(uncounted).length();
    uncounted.from = std::max(uncounted.from, absence.time.to);
  }
  c.expect("/replacement/at_risk_s", in_s(at_risk));
}

/// A loss that no election ends lasts until the end of the run, unless the leader returns.
void check_failover(MetricComparison& c) {
  AllowedValues longest;
  for (const PlainHistory::Episode& loss : c.history.episodes(Activity::without_leader)) {
    const double lasted = in_s(loss.time.within(c.window).length());
    longest.high = std::max(longest.high, lasted);
    if (loss.time.to != kNotEnded) longest.low = std::max(longest.low, lasted);
  }
  const std::string metric = "/replication/failover/longest_s";
  if (longest.low > 0 || c.has(metric)) c.expect(metric, longest);
}

double backlog_of(const MetricComparison& c, Activity what) {
  double units = 0;
  for (const PlainHistory::Episode& work : c.history.episodes(what))
    units += static_cast<double>(work.units - work.ended_units);
  return units;
}

/// A lag covers the work that had not ended before the measurement window.
AllowedValues p99_lag_of(const MetricComparison& c, Activity what) {
  std::vector<Period> durations;
  for (const PlainHistory::Episode& work : c.history.episodes(what)) {
    if (work.time.to >= c.window.from) durations.push_back(work.time);
  }
  return SurvivalBounds{durations, 0, c.window.to}.percentile_us(0.99);
}

/// The estimate for more followers is never below that for fewer.
void check_delivery_lags(MetricComparison& c) {
  AllowedValues p99{NAN, NAN};
  for (const auto& [name, percent] : {std::pair{"half", 50U}, {"most", 99U}, {"all", 100U}}) {
    std::vector<Period> durations;
    for (const PlainHistory::Episode& post : c.history.episodes(Activity::fan_out)) {
      Period lag{.from = post.time.from};
      for (const auto& [time, reached] : post.progress) {
        if (100 * reached >= percent * post.units) lag.to = std::min(lag.to, time);
      }
      if (lag.to >= c.window.from) durations.push_back(lag);
    }
    const AllowedValues own = SurvivalBounds{durations, 0, c.window.to}.percentile_us(0.99);
    p99 = {std::fmax(p99.low, own.low), std::fmax(p99.high, own.high)};
    c.expect(fmt::format("/feed/delivery_lag_us/to_{}_p99", name), p99);
  }
}

void check_backlogs_and_lags(MetricComparison& c) {
  const std::string system = fmt::format("/{}", c.scenario.system().name);
  if (system == "/feed") {
    c.expect("/feed/backlog", backlog_of(c, Activity::fan_out));
    check_delivery_lags(c);
  } else if (system == "/analytics") {
    c.expect("/analytics/waiting", backlog_of(c, Activity::unshown_event));
    c.expect("/analytics/consumers/lag_us/p99", p99_lag_of(c, Activity::unaggregated_event));
  } else if (system == "/orders" || system == "/video" || system == "/table") {
    c.expect(system + "/index_backlog", backlog_of(c, Activity::index_update));
    c.expect(system + "/index_lag_us/p99", p99_lag_of(c, Activity::index_update));
  }
}

}  // namespace

void check_background_metrics(MetricComparison& c) {
  check_moved_data(c);
  check_time_at_risk(c);
  check_failover(c);
  check_backlogs_and_lags(c);
}

}  // namespace shardsim::swarm
