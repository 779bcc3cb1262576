#include "models/analytics/analytics_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "models/analytics/event_partitioner.h"
#include "sim/config/quantities.h"

namespace shardsim {

namespace {
constexpr Range<Duration> kAnalyticsDurationRange{Duration{1'000'000},
                                                  std::chrono::hours{24 * 3650}};
}  // namespace

void AnalyticsConfig::describe(Fields& settings) {
  describe_partition_settings(settings);
  describe_aggregation_settings(settings);
  describe_event_settings(settings);
  describe_query_settings(settings);
  describe_ingestion_settings(settings);
}

void AnalyticsConfig::describe_ingestion_settings(Fields& settings) {
  settings.role(SettingRole::workload, {"write_batch"});
  settings.field("write_batch", write_batch,
                 "Events per write. Rates and the mix count events, so the events and queries per "
                 "second stay the same. If one event fails, the write fails, and a retry repeats "
                 "all of it.",
                 {1, 50'000});
  settings.field("batched_append", batched_append,
                 "CPU time of each further event of a write at one replica; at most that of the "
                 "first, /cluster/node/service/append.",
                 {Duration{0}, std::chrono::seconds{1}});
  settings.field("compression", compression,
                 "Compression ratio of stored events. ClickHouse stored page events of 198 bytes "
                 "in 40.",
                 {1, 1000});
}

void AnalyticsConfig::describe_partition_settings(Fields& settings) {
  static constexpr std::array<Option, 7> kBy{
      {{"client", "hash of the client"},
       {"page", "hash of the page, regardless of the client"},
       {"time", "hash of the time bucket"},
       {"client_and_time", "hash of the client and the time bucket"},
       {"partial_key_grouping", "the less loaded of the client's two candidate partitions"},
       {"d_choices",
        "like partial_key_grouping, but heavy clients get as many candidates as needed"},
       {"w_choices", "like partial_key_grouping, but heavy clients may use every partition"}}};
  settings.choice("partition_by", partition_by, kBy, "Partitioning scheme of the event log.");
  // A client spread over all partitions produces one sum per partition and pane, all written to the
  // same dashboard. The least-loaded schemes therefore default to few partitions. describe() runs
  // more than once; later calls must keep a value that the user set.
  const bool is_default = partitions == default_partitions_;
  default_partitions_ =
      routes_to_least_loaded_partition() && nodes_ > 0
          ? std::clamp(nodes_, 2U, LogPartitions::kMaxPartitions)
          : std::clamp(4 * nodes_, kDefaultPartitions, LogPartitions::kMaxPartitions);
  if (is_default) partitions = default_partitions_;
  auto_partitions_.describe(
      settings, "partitions", partitions,
      "Number of log partitions. \"auto\": 4 per node, up to 4,096. The default is that, but at "
      "least 1,024; with partial_key_grouping, d_choices and w_choices it is the number of nodes.",
      {2, LogPartitions::kMaxPartitions});
  static constexpr std::array<Option, 2> kPlacements{
      {{"even", "every node has the same number of first replicas, to within one, as in Kafka"},
       {"store", "the store's placement decides, as for any other table"}}};
  settings.choice("log_placement", log_placement, kPlacements,
                  "How log partitions are assigned to nodes.");
  settings.field("bucket", bucket, "Length of a time bucket.", kAnalyticsDurationRange);
  settings.field(
      "salts", salts,
      "Number of partitions per partition key, chosen by its hash; queries read all of them. "
      "With partitioning by client this is shuffle sharding: few clients share all their "
      "partitions, and a retry goes to the next one.",
      {1, LogPartitions::kMaxPartitions});
  settings.field(
      "heavy_share", heavy_share,
      "Salt only heavy clients, which send more than this share of a second's events. 0: salt all "
      "clients; under d_choices and w_choices, use a threshold of a fifth of a partition's share.",
      {0, 1});
}

void AnalyticsConfig::describe_aggregation_settings(Fields& settings) {
  static constexpr std::array<Option, 2> kCounting{
      {{"each_event", "one dashboard write per event"},
       {"combined", "pre-aggregate: one write per partition, client and pane"}}};
  settings.choice("counting", counting, kCounting,
                  "How events are aggregated into dashboard counts.");
  settings.field("pane", pane,
                 "Aggregation interval; a dashboard shows events up to the last closed pane.",
                 {Duration{1'000'000}, std::chrono::hours{24}});
  settings.field(
      "staggered", staggered,
      "Give each client's panes their own offset. Otherwise all panes end together, as in "
      "Flink, Druid and ClickHouse, and all counts are written in one burst.");
  settings.field(
      "window", window,
      "Length of the sliding window, which advances by one pane; an event is added to every "
      "window that contains it. Default: one pane (tumbling windows).",
      {Duration{1'000'000}, std::chrono::hours{24}});
  settings.field(
      "wait_for_late", wait_for_late,
      "Allowed lateness: how long a pane stays open for late events. Later events are written "
      "individually.",
      {Duration{0}, std::chrono::hours{24}});
  settings.field(
      "complete", complete,
      "Adaptive allowed lateness: this quantile of the delays of the last 1000 events. 0: use "
      "wait_for_late.",
      {0, 1});
  settings.field(
      "session_timeout", session_timeout,
      "How long a consumer's node may be unresponsive before its partitions are reassigned.",
      kAnalyticsDurationRange);
}

void AnalyticsConfig::describe_event_settings(Fields& settings) {
  settings.role(SettingRole::workload,
                {"late_share", "late_by", "users", "pages", "clients", "retention"});
  static constexpr std::array<Option, 3> kDistinct{
      {{"none", "distinct users are not counted"},
       {"exact", "each sum carries the exact set of its users"},
       {"sketch",
        "each sum carries a HyperLogLog of at most 3 KiB, with a standard error of 1.6%"}}};
  settings.field(
      "retention", retention,
      "How long the log keeps an event. It starts with the events of this period, at the "
      "normal rate. Unset: it starts with one event per client, and keeps all.",
      {Duration{1'000'000}, std::chrono::hours{24 * 3650}});
  settings.field("late_share", late_share, "Fraction of events that arrive late.", {0, 1});
  settings.field("late_by", late_by,
                 "Mean delay of late events; delays are uniform up to twice this value.",
                 kAnalyticsDurationRange);
  settings.field(
      "prompt", prompt,
      "Ingestion SLO: an event should be stored within this time of its intended send time. A "
      "client misses the SLO if more than 10% of its events are not.",
      kAnalyticsDurationRange);
  settings.choice(
      "distinct", distinct, kDistinct,
      "How distinct users per client are counted; event counts alone cannot give this.");
  settings.field("users", users, "Number of users; each event has a uniformly random user.",
                 {1, 1'000'000'000});
  settings.field("pages", pages,
                 "Number of pages. Page popularity follows Zipf's law, in power-of-two steps.",
                 {1, 1'000'000'000});
}

void AnalyticsConfig::describe_query_settings(Fields& settings) {
  settings.role(SettingRole::workload, {"dashboard_rows", "range", "range_events", "top_rows",
                                        "batch_events", "batch_groups"});
  settings.field("dashboard_rows", dashboard_rows, "Rows that a `dashboard` query reads.",
                 {1, 1'000'000});
  settings.field(
      "cache", cache,
      "TTL of each node's dashboard cache (8,192 entries); a hit reads only the newer panes. "
      "0: no cache.");
  settings.field("range", range, "Time span of a `range` query, ending now.",
                 kAnalyticsDurationRange);
  settings.field("range_events", range_events, "Events that a `range` query returns.",
                 {1, 100'000'000});
  settings.field("top_rows", top_rows, "Rows that a `top` query scans, over all clients.",
                 {1, 100'000'000});
  // A resolved config stores the number, since it describes the workload.
  AutoCount job_size;
  job_size.set(10'000 * std::min(nodes_, 30U));
  job_size.describe(
      settings, "batch_events", batch_events,
      "Events that a `batch` query scans, over all clients. \"auto\": 10,000 per node, "
      "up to 300,000.",
      {1, 1'000'000'000});
  settings.field(
      "batch_groups", batch_groups,
      "Number of groups in a `batch` query's group-by. Each node sends one sum per group, at "
      "most one per event. 1G: no pre-aggregation.",
      {1, 1'000'000'000});
}

void AnalyticsConfig::report_unused_settings(Objections& problems) const {
  if (!is_partitioned_by_time())
    problems.without_effect("bucket", "events are not partitioned by time (./partition_by)");
  if (routes_to_least_loaded_partition())
    problems.without_effect("salts",
                            "this scheme picks its own candidate partitions (./partition_by)");
  if (!detects_heavy_clients() && (routes_to_least_loaded_partition() || salts == 1)) {
    problems.without_effect("heavy_share",
                            "heavy clients get no special treatment (./partition_by, ./salts)");
  }
  if (counting == Counting::each_event) {
    for (const char* field : {"pane", "staggered", "window", "wait_for_late", "complete"}) {
      problems.without_effect(field, "events are not pre-aggregated (./counting)");
    }
  }
  if (complete > 0) {
    problems.without_effect("wait_for_late", "the allowed lateness is adaptive (./complete)");
  }
  if (distinct == Distinct::none)
    problems.without_effect("users", "distinct users are not counted (./distinct)");
  if (write_batch == 1)
    problems.without_effect("batched_append", "each write has one event (./write_batch)");
  if (late_share == 0) problems.without_effect("late_by", "no event is late (./late_share)");
}

void AnalyticsConfig::check(Objections& problems) const {
  report_unused_settings(problems);
  if (!routes_to_least_loaded_partition() && salts > partitions) {
    problems.objection(
        "salts", fmt::format("more salts than partitions; at most {} (./partitions)", partitions));
  }
  if (heavy_share > 0 && heavy_share < 1e-4) {
    problems.objection("heavy_share", "too small a share to detect; 0, or at least 0.0001");
  }
  if (heavy_share > 0 && (partition_by == EventsBy::page || partition_by == EventsBy::time)) {
    problems.objection("heavy_share",
                       "this scheme does not partition by client, so it cannot salt single "
                       "clients; 0, or partition_by \"client\"");
  }
  if (counting == Counting::combined && window) validate_sliding_window(problems);
  if (complete > kMaxComplete) {
    problems.objection(
        "complete",
        fmt::format(
            "the watermark would wait for all events, so no pane would ever be written; at most {}",
            kMaxComplete));
  }
  if (distinct != Distinct::none && counting == Counting::each_event) {
    problems.objection(
        "distinct",
        "counting distinct users requires pre-aggregation; \"none\", or counting \"combined\"");
  }
  if (const std::int64_t spread = (range / bucket + 1) * salts;
      is_partitioned_by_time() && spread > kMaxPartitionsPerQuery) {
    problems.objection(
        "range", fmt::format("a query would read {} partitions (./bucket, ./salts); at most {}",
                             spread, kMaxPartitionsPerQuery));
  }
}

void AnalyticsConfig::validate_sliding_window(Objections& problems) const {
  if (*window % pane != Duration{0}) {
    problems.objection("window",
                       fmt::format("not a whole number of panes of {} (./pane)", text_of(pane)));
  } else if (*window / pane > kMaxPanes) {
    problems.objection(
        "window",
        fmt::format(
            "{} panes long (./pane); at most {}, since each event is added to that many windows",
            *window / pane, kMaxPanes));
  }
}

std::vector<CandidateChange> AnalyticsConfig::candidate_mitigations(const ClusterConfig& cluster) {
  const auto salted = [](std::uint32_t spread, double heavy) {
    return CandidateChange{
        fmt::format("salt {} {} ways", heavy > 0 ? "heavy clients" : "all keys", spread),
        {{"/analytics/salts", fmt::format("{}", spread)},
         {"/analytics/heavy_share", fmt::format("{:.2g}", heavy)}}};
  };
  const std::uint32_t spread = std::clamp(cluster.nodes, 2U, 64U);
  // A client is heavy if it sends more than a fifth of a node's fair share of the events.
  const double heavy = std::clamp(0.2 / cluster.nodes, 1e-4, 1.0);
  return {
      salted(4, 0),
      salted(spread, 0),
      salted(spread, heavy),
      {"pre-aggregation",
       {{"/analytics/counting", R"("combined")"}},
       "dashboards may lag by one pane"},
      {"staggered panes", {{"/analytics/staggered", "true"}}},
      {"events by client", {{"/analytics/partition_by", R"("client")"}}},
      {"events by page", {{"/analytics/partition_by", R"("page")"}}},
      {"events by client and time", {{"/analytics/partition_by", R"("client_and_time")"}}},
  };
}

}  // namespace shardsim
