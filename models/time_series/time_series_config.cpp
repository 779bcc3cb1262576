#include "models/time_series/time_series_config.h"

#include <fmt/format.h>

#include <array>
#include <cmath>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"

namespace shardsim {

namespace {

using std::chrono::hours;

constexpr std::array<PointsPreset, 5> kPointsPresets{{
    {{"influxdb", "InfluxDB's shard groups: a day's points, by device over all nodes"},
     [](TimeSeriesConfig& c) {
       c.partition_by = PointsBy::device_and_window;
       c.window = hours{24};
     }},
    // github.com/timescale/timescaledb/releases/tag/2.13.0: the last version with multi-node
    // support.
    {{"timescaledb",
      "distributed tables of TimescaleDB up to 2.13: a week's points, by device over all nodes; "
      "later versions keep a table on one node"},
     [](TimeSeriesConfig& c) {
       c.partition_by = PointsBy::device_and_window;
       c.window = hours{24 * 7};
     }},
    // grafana.com/docs/mimir/latest/configure/configure-out-of-order-samples-ingestion/: off by
    // default (out_of_order_time_window: 0s).
    {{"mimir", "Grafana Mimir's ring: by device, in blocks of 2 h; late points are refused"},
     [](TimeSeriesConfig& c) {
       c.partition_by = PointsBy::device;
       c.window = hours{2};
       c.refuse_late = true;
     }},
    // opentsdb.net/docs/build/html/user_guide/backends/hbase.html: a row key is the salt, if there
    // is one, then metric, hour and tags. The salt is a hash of metric and tags; its width is 0 by
    // default (tsd.storage.salt.width).
    {{"opentsdb",
      "OpenTSDB's rows of a metric: an hour's points of all devices; with salts, these come first"},
     [](TimeSeriesConfig& c) {
       c.partition_by = PointsBy::window;
       c.window = hours{1};
       c.fixed_salts = true;
     }},
    {{"bigtable",
      "Bigtable's rows of a device and a reversed time: by device, rewritten once a week to be rid "
      "of old points"},
     [](TimeSeriesConfig& c) {
       c.partition_by = PointsBy::device;
       c.blocks = false;
       c.purge_every = hours{24 * 7};
     }},
}};

constexpr auto kPointsPresetOptions = [] {
  std::array<Option, kPointsPresets.size() + 1> all{
      {{"none", "no preset: all as the other keys say"}}};
  for (std::size_t i = 0; i < kPointsPresets.size(); ++i) all[i + 1] = kPointsPresets[i].system;
  return all;
}();

}  // namespace

std::span<const PointsPreset> points_presets() { return kPointsPresets; }
std::span<const Option> points_preset_options() { return kPointsPresetOptions; }

namespace {

constexpr Range<Duration> kTimeSeriesDurationRange{Duration{1'000'000},
                                                   std::chrono::hours{24 * 3650}};

}  // namespace

// The preset must come first, since it sets the defaults of the other settings. describe() runs
// again when a resolved config is written; an unchanged preset is not reapplied then.
void TimeSeriesConfig::describe(Fields& f) {
  const std::size_t before = preset;
  f.choice("preset", preset, points_preset_options(),
           "What a known system does with its defaults; keys beside it replace what it sets.");
  if (preset != before && preset != 0) points_presets()[preset - 1].apply(*this);
  describe_partitioning(f);
  describe_queries(f);
  describe_maintenance(f);
}

void TimeSeriesConfig::describe_partitioning(Fields& f) {
  static constexpr std::array<Option, 3> kBy{
      {{"device", "all points of a device are together"},
       {"window", "all points of a window of time are together"},
       {"device_and_window", "each device's points of a window are together"}}};
  f.choice("partition_by", partition_by, kBy, "What decides where a point is kept.");
  f.field("window", window, "How long a window of time is.", kTimeSeriesDurationRange);
  f.field("staggered", staggered,
          "Each device's windows begin at a time of its own, not all at once.");
  f.field("salts", salts,
          "Over how many places what belongs together is spread: a window's devices, or the writes "
          "of a device, which has to be read in all of them then.",
          {1, 1'000});
  f.field("fixed_salts", fixed_salts,
          "A salt has the same place in all windows, as if it came before the time in a key. "
          "Otherwise each window has places of its own.");
  static constexpr std::array<Option, 3> kNew{
      {{"hashed", "where the placement strategy has them"},
       {"fewest_partitions", "at the nodes with the fewest, as the shards of a new index"},
       {"least_data", "at the nodes with the least data for their weight"}}};
  f.choice("new_windows", new_windows, kNew,
           "Where the places of a new window are created. What is not hashed stays there, unless a "
           "planner moves it (/store/rebalance).");
  f.field(
      "first_write", first_write,
      "A device's first write in a window costs as much as so many others: it opens a block and "
      "an entry in the index.",
      {1, 10'000});
}

void TimeSeriesConfig::describe_queries(Fields& f) {
  f.field("interval", interval, "How often a device measures: what queries of raw points find.",
          kTimeSeriesDurationRange);
  f.field("roll_ups", roll_ups,
          "To what nodes roll points up as they come, from fine to coarse, as in [\"5m\", \"1h\"]. "
          "Each rolls up its own copies. Where the list is empty others have done it, at no cost.");
  parse_roll_ups(f);
  f.field("resolution", resolution,
          "history and across do with one point in this time. Of ./roll_ups they read the "
          "coarsest that has it, or else raw points.",
          kTimeSeriesDurationRange);
  f.field("recent", recent, "The time that recent and dashboard ask for, up to now.",
          kTimeSeriesDurationRange);
  f.field("dashboard_devices", dashboard_devices, "Devices on a dashboard.", {1, 10'000});
  f.field("history", history,
          "The time that history asks for, up to now; there is no more than ./retention.",
          kTimeSeriesDurationRange);
  f.field("across", across, "The same of across.", kTimeSeriesDurationRange);
}

void TimeSeriesConfig::describe_maintenance(Fields& f) {
  f.field("retention", retention,
          "How long points are kept: what nodes store when the run begins, and what moves.",
          kTimeSeriesDurationRange);
  f.field("compression", compression,
          "How much smaller points are where they are stored. Gorilla packs 16 bytes into 1.37.",
          {1, 1000});
  f.field(
      "blocks", blocks,
      "Whether a device's points are kept in blocks of one window each, which are dropped whole "
      "when they are older than ./retention. Where windows decide about places they always are.");
  f.field("purge_every", purge_every,
          "Without ./blocks, how often nodes write anew all that they store, to be rid of points "
          "that are older than ./retention.",
          {std::chrono::minutes{1}, std::chrono::hours{24 * 3650}});
  f.field("late_share", late_share, "Of the writes, those that come late.", {0, 1});
  f.field("late_by", late_by, "How late they come: from measuring to sending.");
  f.field("refuse_late", refuse_late,
          "Nodes refuse points that come late: they look up the device's newest point and write "
          "nothing.");
  f.field("wait_for_late", wait_for_late,
          "How long a window's block still takes late points after the window's end. Then it is "
          "sealed, and each node has to write it again to take more.",
          {Duration{0}, std::chrono::hours{24 * 365}});
  f.field("merge_after", merge_after,
          "How long points that are too late for their block are kept beside it, to be merged into "
          "it together with others. Who reads them meanwhile looks in both.",
          {Duration{0}, std::chrono::hours{24 * 365}});
}

void TimeSeriesConfig::parse_roll_ups(Fields& f) {
  rolled_up_to.clear();
  for (std::size_t i = 0; i < roll_ups.size(); ++i) {
    const std::string field = fmt::format("roll_ups/{}", i);
    const Parsed<Duration> every = parse_duration(JsonValue::of_string(roll_ups[i]));
    if (!every.value) {
      f.objection(field, every.wrong.text());
    } else if (*every.value <= interval) {
      f.objection(field, fmt::format("no coarser than the data, which has a point every {}; more "
                                     "than ./interval",
                                     text_of(interval)));
    } else if (!rolled_up_to.empty() && *every.value <= rolled_up_to.back()) {
      f.objection(field, "no coarser than the one before; from fine to coarse");
    } else {
      rolled_up_to.push_back(*every.value);
    }
  }
}

void TimeSeriesConfig::report_unused_settings(Objections& problems) const {
  const bool late = late_share > 0;
  if (!by_window()) {
    const std::string why = "points are partitioned by device alone (./partition_by)";
    problems.without_effect("first_write", why);
    if (!late || !blocks) {
      problems.without_effect("window", why);
      problems.without_effect("staggered", why);
    }
  } else {
    problems.without_effect("blocks", "a place has the points of one window (./partition_by)");
  }
  if (partition_by != PointsBy::window || salts == 1) {
    problems.without_effect("fixed_salts",
                            "only the salts of shared windows can stay (./partition_by, ./salts)");
  }
  if (partition_by == PointsBy::window) {
    problems.without_effect("staggered", "a window is one for all devices (./partition_by)");
  }
  if (sealed()) {
    problems.without_effect("purge_every", "old points are dropped with their block (./blocks)");
  }
  if (!late) {
    problems.without_effect("late_by", "no point is late (./late_share)");
    problems.without_effect("refuse_late", "no point is late (./late_share)");
  }
  if (!late || refuse_late || !sealed()) {
    const char* why = !late         ? "no point is late (./late_share)"
                      : refuse_late ? "late points are refused (./refuse_late)"
                                    : "there are no blocks to be sealed (./blocks)";
    problems.without_effect("wait_for_late", why);
    problems.without_effect("merge_after", why);
  }
}

void TimeSeriesConfig::check(Objections& problems) const {
  report_unused_settings(problems);
  if (new_windows != NewWindows::hashed) {
    if (partition_by != PointsBy::window || salt_precedes_time()) {
      problems.objection(
          "new_windows",
          "only windows that all devices share, with places of their own, are created "
          "over time; \"hashed\", or ./partition_by \"window\" without ./fixed_salts");
    } else if (windows_kept() * salts > kMaxPartitionsPerQuery) {
      problems.objection(
          "new_windows",
          fmt::format("{} windows are kept (./retention, ./window) in {} places each "
                      "(./salts), which are too many to list; at most {} together",
                      windows_kept(), salts, kMaxPartitionsPerQuery));
    }
  }
  if (resolution < interval) {
    problems.objection("resolution",
                       fmt::format("finer than the data, which has a point every {}; at "
                                   "least ./interval",
                                   text_of(interval)));
  }
  if (by_window() && window > retention) {
    problems.objection(
        "retention",
        "shorter than a window, so every window is dropped before it is full; at least "
        "./window");
  }
  // A window's partition keys are either shared by all devices or separate per device.
  const bool shared = partition_by == PointsBy::window;
  const bool windows = by_window() || (late_share > 0 && blocks);
  const auto check_fan_out = [&](const char* field, Duration time, std::int64_t keys_per_window) {
    const std::int64_t all = (windows ? time / window + 1 : 1) * keys_per_window;
    if (all <= kMaxPartitionsPerQuery) return;
    problems.objection(field, fmt::format("asks {} places at once (./window, ./salts); at most {}",
                                          all, kMaxPartitionsPerQuery));
  };
  check_fan_out("history", within_retention(history), shared ? 1 : salts);
  check_fan_out(
      "dashboard_devices", recent,
      shared ? std::min(salts, dashboard_devices) : std::int64_t{dashboard_devices} * salts);
  if (shared) check_fan_out("across", within_retention(across), salts);
}

std::vector<Problem> TimeSeriesConfig::warnings(const Workload& workload, Duration duration,
                                                bool data_moves) const {
  std::vector<Problem> all;
  const bool merges = late_share > 0 && sealed() && !refuse_late;
  if (merges && merge_after >= duration) {
    all.push_back({Problem::Kind::warning, "/time_series/merge_after",
                   fmt::format("late points are merged after {}, but the run ends after {}, so "
                               "merging costs nothing here",
                               text_of(merge_after), text_of(duration)),
                   "less than /duration"});
  }
  // The stored volume matters only if data is rewritten or rebalanced.
  const double sent = workload.mean_rate().per_second * workload.operation_shares().front();
  if (!(sent > 0) || !(merges || !sealed() || data_moves)) return all;
  const double stored = workload.key_count() / seconds(interval);
  if (stored > 2 * sent || sent > 2 * stored) {
    all.push_back(
        {Problem::Kind::warning, "/time_series/interval",
         fmt::format(
             "nodes store as much as if {} devices wrote every {}: {} writes a second, but clients "
             "send {} a second",
             readable_count(workload.key_count()), text_of(interval), readable_count(stored),
             readable_count(sent)),
         fmt::format("{:.3g}s goes with that rate", workload.key_count() / sent)});
  }
  return all;
}

Bytes TimeSeriesConfig::stored(Bytes write, Duration time) const {
  const double writes = std::max(seconds(time) / seconds(interval), 1.0);
  const double bytes = static_cast<double>(write.count) * writes / compression;
  return Bytes{static_cast<std::int64_t>(std::min(std::ceil(bytes), 1e15))};
}

Bytes TimeSeriesConfig::block(Bytes write) const {
  const std::int64_t partition_keys = partition_by == PointsBy::window ? 1 : salts;
  return Bytes{stored(write, std::min(window, retention)).count / partition_keys + 1};
}

Duration TimeSeriesConfig::query_resolution() const {
  if (rolled_up_to.empty()) return resolution;
  Duration found = interval;
  for (const Duration every : rolled_up_to) {
    if (every <= resolution) found = every;
  }
  return found;
}

TimeSeriesConfig::RollUp TimeSeriesConfig::roll_up() const {
  RollUp all;
  double finer = 1;
  for (const Duration every : rolled_up_to) {
    all.read += finer;
    finer = seconds(interval) / seconds(every);
    all.written += finer;
  }
  return all;
}

std::vector<Remedy> TimeSeriesConfig::remedies() {
  return {
      {"4 salts", {{"/time_series/salts", "4"}}},
      {"16 salts", {{"/time_series/salts", "16"}}},
      {"points by device", {{"/time_series/partition_by", R"("device")"}}},
      {"points by window", {{"/time_series/partition_by", R"("window")"}}},
      {"points by device and window", {{"/time_series/partition_by", R"("device_and_window")"}}},
      {"staggered windows", {{"/time_series/staggered", "true"}}},
  };
}

}  // namespace shardsim
