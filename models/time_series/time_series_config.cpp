#include "models/time_series/time_series_config.h"

#include <fmt/format.h>

#include <array>
#include <cmath>
#include <utility>

#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/products/databases.h"

namespace shardsim {

namespace {

using std::chrono::hours;

constexpr std::array<PointsPreset, 5> kPointsPresets{{
    // docs.influxdata.com/enterprise_influxdb/v1/administration/manage/clusters/rebalance/: shards
    // get to a new data node only by a manual rebalance. Batches:
    // docs.influxdata.com/influxdb/v2.0/write-data/best-practices/optimize-writes/. Memory:
    // measured on
    // InfluxDB 1.6 with 400,000 series.
    {{"influxdb", "InfluxDB's shard groups: one-day windows, hashed by device over all nodes"},
     [](TimeSeriesConfig& c) {
       c.partition_by = PointsBy::device_and_window;
       c.window = hours{24};
     },
     true,
     "InfluxDB recommends writes of 5,000 lines",
     Bytes{1'300}},
    // github.com/timescale/timescaledb/releases/tag/2.13.0: the last version with multi-node
    // support. Existing chunks get to a new data node only by move_chunk().
    {{"timescaledb",
      "distributed tables of TimescaleDB up to 2.13: one-week windows, hashed by device over all "
      "nodes; later versions keep a table on one node"},
     [](TimeSeriesConfig& c) {
       c.partition_by = PointsBy::device_and_window;
       c.window = hours{24 * 7};
     },
     true},
    // grafana.com/docs/mimir/latest/configure/configure-out-of-order-samples-ingestion/: off by
    // default (out_of_order_time_window: 0s). Ingesters upload their blocks to object storage, and
    // do not send them to each other. Batches: DefaultQueueConfig in Prometheus's config/config.go.
    // An ingester needs a core and 2.5 GB per 300,000 series in memory
    // (grafana.com/docs/mimir/latest/manage/run-production-environment/planning-capacity).
    {{"mimir", "Grafana Mimir's ring: by device, in blocks of 2 h; late points are rejected"},
     [](TimeSeriesConfig& c) {
       c.partition_by = PointsBy::device;
       c.window = hours{2};
       c.refuse_late = true;
     },
     true,
     "a Prometheus remote write has up to 2,000 series",
     Bytes{8'333},
     300'000},
    // opentsdb.net/docs/build/html/user_guide/backends/hbase.html: a row key is the salt, if there
    // is one, then metric, hour and tags. The salt is a hash of metric and tags; its width is 0 by
    // default (tsd.storage.salt.width).
    {{"opentsdb",
      "OpenTSDB's row keys: one-hour windows shared by all devices; a salt, if any, precedes the "
      "time"},
     [](TimeSeriesConfig& c) {
       c.partition_by = PointsBy::window;
       c.window = hours{1};
       c.fixed_salts = true;
     }},
    {{"bigtable",
      "Bigtable row keys of device and reversed timestamp: by device, with a weekly rewrite that "
      "drops expired points"},
     [](TimeSeriesConfig& c) {
       c.partition_by = PointsBy::device;
       c.blocks = false;
       c.purge_every = hours{24 * 7};
     }},
}};

constexpr auto kPointsPresetOptions = [] {
  std::array<Option, kPointsPresets.size() + 1> all{{{"none", "no preset"}}};
  for (std::size_t i = 0; i < kPointsPresets.size(); ++i) all[i + 1] = kPointsPresets[i].system;
  return all;
}();

}  // namespace

std::span<const PointsPreset> time_series_presets() { return kPointsPresets; }
std::span<const Option> time_series_preset_options() { return kPointsPresetOptions; }

namespace {

constexpr Range<Duration> kTimeSeriesDurationRange{Duration{1'000'000},
                                                   std::chrono::hours{24 * 3650}};

bool sets_window(const PointsPreset& preset) {
  TimeSeriesConfig config;
  config.window = Duration{0};
  preset.apply(config);
  return config.window > Duration{0};
}

}  // namespace

// The preset must come first, since it sets the defaults of the other settings. describe() runs
// again when a resolved config is written; an unchanged preset is not reapplied then.
void TimeSeriesConfig::describe(Fields& settings) {
  settings.role(
      SettingRole::workload,
      {"interval", "recent", "dashboard_devices", "history", "across", "late_share", "late_by",
       "write_devices", "write_batch", "devices", "chatty", "roll_over", "retention"});
  const std::size_t before = preset;
  settings.choice(
      "preset", preset, time_series_preset_options(),
      "Defaults of a real time-series database; other settings in this section override them.");
  if (preset != before && preset != 0) time_series_presets()[preset - 1].apply(*this);
  if (preset != 0 && sets_window(time_series_presets()[preset - 1]))
    settings.supplies("preset", "/time_series/window");
  describe_partition_settings(settings);
  describe_query_settings(settings);
  describe_maintenance_settings(settings);
  describe_ingestion_settings(settings);
}

void TimeSeriesConfig::describe_ingestion_settings(Fields& settings) {
  settings.field("write_devices", write_devices,
                 "Like ./write_batch, but rates and the mix count whole writes, so the queries of "
                 "a mix become rarer with them.",
                 {1, 10'000});
  settings.field("write_batch", write_batch,
                 "Reports per write, each with one device's points of /workload/value_size. Rates "
                 "and the mix count reports, so the points and queries per second stay the same. "
                 "If one report fails, the write fails, and a retry repeats all of it.",
                 {1, 10'000});
  settings.optional_size(
      "series_memory", series_memory,
      "Memory of an active series on each replica; a device has one series per point of a report. "
      "Unset: 8.3kB with the ./preset \"mimir\", 1.3kB with \"influxdb\", or else that of "
      "/cluster/node/database, if known.",
      {Bytes{0}, Bytes{1'000'000'000}});
  settings.field("series_per_core", stated_series_per_core,
                 "Active series that keep one core of a replica busy, on top of the requests. 0: "
                 "they take no CPU time. Unset: 0, or 300,000 with the ./preset \"mimir\", by its "
                 "sizing guide.",
                 {0, 1'000'000'000});
  series_per_core = stated_series_per_core.value_or(
      preset > 0 ? time_series_presets()[preset - 1].series_per_core : 0);
  // Each core's worth of this work is hundreds of simulator events per second.
  constexpr std::uint32_t kMinSeriesPerCore = 1000;
  if (series_per_core > 0 && series_per_core < kMinSeriesPerCore)
    settings.objection("series_per_core", "too few series for a whole core; 0, or at least 1000");
}

Bytes TimeSeriesConfig::memory_per_series(const NodeConfig& node) const {
  const Bytes of_preset = preset == 0 ? Bytes{0} : time_series_presets()[preset - 1].series_memory;
  return series_memory.value_or(
      of_preset > Bytes{0} ? of_preset : database_presets()[node.database].space.series_memory);
}

void TimeSeriesConfig::describe_partition_settings(Fields& settings) {
  static constexpr std::array<Option, 3> kBy{{{"device", "by device (series)"},
                                              {"window", "by time window"},
                                              {"device_and_window", "by device and time window"}}};
  settings.choice("partition_by", partition_by, kBy, "Partition key of the points table.");
  settings.field("window", window, "Length of a time window.", kTimeSeriesDurationRange);
  settings.field(
      "staggered", staggered,
      "Give each device's windows their own offset, so that they do not all start at once.");
  auto_salts.describe(
      settings, "salts", salts,
      "Number of salts per partition key. Salts spread a window's devices, or a device's "
      "writes; reads of that device then fan out to all salts. \"auto\", for partitioning by "
      "window: 4 per node, up to 8,192.",
      {1, 8'192});
  settings.field(
      "fixed_salts", fixed_salts,
      "Put the salt before the time in the key, so that a salt keeps its partition in all "
      "windows. Otherwise each window has its own partitions.");
  static constexpr std::array<Option, 3> kNew{
      {{"hashed", "by the placement strategy"},
       {"fewest_partitions",
        "on the nodes with the fewest partitions, like the shards of a new index"},
       {"least_data", "on the nodes with the least data relative to their weight"}}};
  settings.choice(
      "new_windows", new_windows, kNew,
      "Where the partitions of a new window are created. Unless hashed, they stay there until "
      "a planner moves them (/store/rebalance).");
  settings.field(
      "first_write", first_write,
      "Cost of a device's first write in a window, in ordinary writes: it creates a block and "
      "an index entry.",
      {1, 10'000});
  settings.optional_object(
      "roll_over", roll_over.on,
      "A new window begins at a given time, unless windows are ./staggered. Unset: the run starts "
      "in the middle of a window.",
      [this](Fields& own) { own.start_time("at", roll_over.at, "When the window begins."); });
}

void TimeSeriesConfig::describe_query_settings(Fields& settings) {
  settings.field("interval", interval,
                 "Sampling interval of a device, which determines the rows in a query of raw "
                 "points, and with ./devices the write rate.",
                 kTimeSeriesDurationRange);
  settings.field(
      "roll_ups", roll_ups,
      "Roll-up resolutions computed at ingestion, from fine to coarse, as in [\"5m\", \"1h\"]. "
      "Every replica computes its own. Empty: roll-ups are assumed to exist at no cost.");
  parse_roll_ups(settings);
  settings.field("resolution", resolution,
                 "Resolution that `history` and `across` queries need. They read the coarsest of "
                 "./roll_ups that is fine enough, or else raw points.",
                 kTimeSeriesDurationRange);
  settings.field("recent", recent, "Time span of `recent` and `dashboard` queries, ending now.",
                 kTimeSeriesDurationRange);
  settings.field("dashboard_devices", dashboard_devices, "Devices on a dashboard.", {1, 10'000});
  settings.field("history", history,
                 "Time span of a `history` query, ending now; capped by ./retention.",
                 kTimeSeriesDurationRange);
  settings.field("across", across,
                 "Time span of an `across` query, ending now; capped by ./retention.",
                 kTimeSeriesDurationRange);
}

void TimeSeriesConfig::describe_maintenance_settings(Fields& settings) {
  settings.field(
      "retention", retention,
      "Retention period, which determines the initial data size and the data moved by rebalancing.",
      kTimeSeriesDurationRange);
  settings.field("compression", compression,
                 "Compression ratio of stored points. Gorilla packs 16 bytes into 1.37. The "
                 "default is 1 for the databases postgresql and vitess.",
                 {1, 1000});
  settings.field(
      "blocks", blocks,
      "Store a device's points in one block per window, dropped whole after ./retention. "
      "Always true if points are partitioned by window.");
  settings.field(
      "purge_every", purge_every,
      "Without ./blocks, how often nodes rewrite all their data to drop points older than "
      "./retention.",
      {std::chrono::minutes{1}, std::chrono::hours{24 * 3650}});
  settings.field("late_share", late_share, "Fraction of writes that arrive late (out of order).",
                 {0, 1});
  settings.field("late_by", late_by, "Delay of late writes, from measurement to sending.");
  settings.field("refuse_late", refuse_late,
                 "Reject late points: nodes look up the device's newest point and write nothing.");
  settings.field(
      "wait_for_late", wait_for_late,
      "How long after its window ends a block still accepts late points. It is then sealed, "
      "and every replica must rewrite it to add more.",
      {Duration{0}, std::chrono::hours{24 * 365}});
  settings.field(
      "merge_after", merge_after,
      "How long late points for a sealed block are buffered before they are merged into it in "
      "one rewrite. Until then, reads look up both.",
      {Duration{0}, std::chrono::hours{24 * 365}});
}

void TimeSeriesConfig::parse_roll_ups(Fields& settings) {
  rolled_up_to.clear();
  for (std::size_t i = 0; i < roll_ups.size(); ++i) {
    const std::string field = fmt::format("roll_ups/{}", i);
    const Parsed<Duration> every = parse_duration(JsonValue::of_string(roll_ups[i]));
    if (!every.value) {
      settings.objection(field, every.wrong.text());
    } else if (*every.value <= interval) {
      settings.objection(
          field,
          fmt::format(
              "not coarser than the raw data, which has a point every {}; more than ./interval",
              text_of(interval)));
    } else if (!rolled_up_to.empty() && *every.value <= rolled_up_to.back()) {
      settings.objection(field,
                         "not coarser than the previous roll-up; list them from fine to coarse");
    } else {
      rolled_up_to.push_back(*every.value);
    }
  }
}

void TimeSeriesConfig::report_unused_settings(Objections& problems) const {
  const bool late = late_share > 0;
  if (!is_partitioned_by_window()) {
    const std::string why = "points are partitioned by device alone (./partition_by)";
    problems.without_effect("first_write", why);
    if (!late || !blocks) {
      problems.without_effect("roll_over", why);
      problems.without_effect("window", why);
      problems.without_effect("staggered", why);
    }
  } else {
    problems.without_effect("blocks", "partitioning by window always uses blocks (./partition_by)");
  }
  if (partition_by != PointsBy::window || salts == 1) {
    problems.without_effect(
        "fixed_salts",
        "it applies only to salted partitioning by window (./partition_by, ./salts)");
  }
  if (partition_by == PointsBy::window) {
    problems.without_effect("staggered", "all devices share each window (./partition_by)");
  }
  if (has_sealed_blocks()) {
    problems.without_effect("purge_every", "old points are dropped with their block (./blocks)");
  }
  if (!late) {
    problems.without_effect("late_by", "no point is late (./late_share)");
    problems.without_effect("refuse_late", "no point is late (./late_share)");
  }
  if (!late || refuse_late || !has_sealed_blocks()) {
    const char* why = !late         ? "no point is late (./late_share)"
                      : refuse_late ? "late points are rejected (./refuse_late)"
                                    : "there are no blocks to be sealed (./blocks)";
    problems.without_effect("wait_for_late", why);
    problems.without_effect("merge_after", why);
  }
}

void TimeSeriesConfig::check(Objections& problems) const {
  report_unused_settings(problems);
  if (new_windows != NewWindows::hashed) {
    if (partition_by != PointsBy::window || is_salt_the_leading_key_part()) {
      problems.objection("new_windows",
                         "this requires partitions that are created per window and shared by all "
                         "devices; \"hashed\", or ./partition_by \"window\" without ./fixed_salts");
    } else if (retained_window_count() * salts > kMaxPartitionsPerQuery) {
      problems.objection(
          "new_windows",
          fmt::format("{} retained windows (./retention, ./window) with {} partitions each "
                      "(./salts) are too many to track; at most {} partitions in total",
                      retained_window_count(), salts, kMaxPartitionsPerQuery));
    }
  }
  if (write_batch > 1 && write_devices > 1) {
    problems.objection("write_batch",
                       "./write_devices also sets the devices per write; keep only one of them");
  }
  // A message counts its records in 16 bits.
  if (is_partitioned_by_window() && devices_per_write() * first_write > UINT16_MAX) {
    problems.objection(
        write_batch > 1 ? "write_batch" : "write_devices",
        fmt::format("a write can cost as much as {} records (./first_write), of {} at most; at "
                    "most {} devices",
                    devices_per_write() * first_write, UINT16_MAX, UINT16_MAX / first_write));
  }
  if (resolution < interval) {
    problems.objection("resolution",
                       fmt::format("finer than the data, which has a point every {}; at "
                                   "least ./interval",
                                   text_of(interval)));
  }
  if (is_partitioned_by_window() && window > retention) {
    problems.objection(
        "retention",
        "shorter than a window, so every window is dropped before it is full; at least "
        "./window");
  }
  // A window's partition keys are either shared by all devices or separate per device.
  const bool shared = partition_by == PointsBy::window;
  const bool windows = is_partitioned_by_window() || (late_share > 0 && blocks);
  const auto check_fan_out = [&](const char* field, Duration time, std::int64_t keys_per_window) {
    const std::int64_t all = (windows ? time / window + 1 : 1) * keys_per_window;
    if (all <= kMaxPartitionsPerQuery) return;
    problems.objection(
        field, fmt::format("a query would read {} partitions (./window, ./salts); at most {}", all,
                           kMaxPartitionsPerQuery));
  };
  check_fan_out("history", clamp_to_retention(history), shared ? 1 : salts);
  check_fan_out(
      "dashboard_devices", recent,
      shared ? std::min(salts, dashboard_devices) : std::int64_t{dashboard_devices} * salts);
  if (shared) check_fan_out("across", clamp_to_retention(across), salts);
}

std::vector<Problem> TimeSeriesConfig::warnings(const Workload& workload, Duration duration,
                                                bool run_migrates_data) const {
  std::vector<Problem> all;
  for (const auto& [name, span] : {std::pair{"recent", &TimeSeriesConfig::recent},
                                   {"history", &TimeSeriesConfig::history},
                                   {"across", &TimeSeriesConfig::across}}) {
    if (this->*span <= retention || this->*span == TimeSeriesConfig{}.*span) continue;
    all.push_back({Problem::Kind::warning, fmt::format("/time_series/{}", name),
                   fmt::format("a query over {} reads only the {} of the retention",
                               text_of(this->*span), text_of(retention)),
                   "raise /time_series/retention"});
  }
  if (merges_late_points() && merge_after >= duration) {
    all.push_back({Problem::Kind::warning, "/time_series/merge_after",
                   fmt::format("late points are merged after {}, but the run ends after {}, so "
                               "merging costs nothing here",
                               text_of(merge_after), text_of(duration)),
                   "choose a time below /duration"});
  }
  if (write_devices > 1 && !workload.key(0)) {
    all.push_back(
        {Problem::Kind::warning, "/time_series/write_devices",
         "a trace's row names only the first device of a write, so the others are generated",
         "1 replays only the trace's devices"});
  }
  // The stored volume matters only if data is rewritten or rebalanced.
  const double sent = workload.mean_rate().per_second * workload.operation_shares().front();
  if (!(sent > 0) || !(merges_late_points() || !has_sealed_blocks() || run_migrates_data))
    return all;
  const double stored = workload.key_count() / devices_per_write() / seconds(interval);
  if (stored > 2 * sent || sent > 2 * stored) {
    all.push_back(
        {Problem::Kind::warning, "/time_series/interval",
         fmt::format("{} devices that write every {} send {} writes/s, but the workload has {} "
                     "writes/s",
                     readable_count(workload.key_count()), text_of(interval),
                     readable_count(stored), readable_count(sent)),
         fmt::format("{}s matches that rate",
                     plain_number(workload.key_count() / devices_per_write() / sent, 3))});
  }
  return all;
}

std::vector<Problem> TimeSeriesConfig::notes_on_node_failures(const Workload& workload) const {
  if (preset == 0 || devices_per_write() > 1 || !(workload.operation_shares().front() > 0))
    return {};
  const std::string_view batches = time_series_presets()[preset - 1].client_batches;
  if (batches.empty()) return {};
  return {{Problem::Kind::warning, "/time_series/write_devices",
           fmt::format("each write has one device here, which understates errors while nodes are "
                       "down: {}, and a write fails if any part fails",
                       batches),
           "set /time_series/write_batch to your batch size"}};
}

Bytes TimeSeriesConfig::stored_size_per_device(Bytes write_size, Duration time_span) const {
  const double writes = std::max(seconds(time_span) / seconds(interval), 1.0);
  const double bytes = static_cast<double>(write_size.count) * writes / compression;
  return Bytes{static_cast<std::int64_t>(std::min(std::ceil(bytes), 1e15))};
}

Bytes TimeSeriesConfig::block_size(Bytes write_size) const {
  const std::int64_t partition_keys = partition_by == PointsBy::window ? 1 : salts;
  return Bytes{
      stored_size_per_device(write_size, std::min(window, retention)).count / partition_keys + 1};
}

Duration TimeSeriesConfig::query_resolution() const {
  if (rolled_up_to.empty()) return resolution;
  Duration found = interval;
  for (const Duration every : rolled_up_to) {
    if (every <= resolution) found = every;
  }
  return found;
}

TimeSeriesConfig::RollUp TimeSeriesConfig::roll_up_io_per_point() const {
  RollUp all;
  double finer = 1;
  for (const Duration every : rolled_up_to) {
    all.read += finer;
    finer = seconds(interval) / seconds(every);
    all.written += finer;
  }
  return all;
}

std::vector<CandidateChange> TimeSeriesConfig::candidate_mitigations() {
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
