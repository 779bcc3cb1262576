#include "models/analytics/analytics_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "models/analytics/event_places.h"
#include "sim/config/quantities.h"

namespace shardsim {

namespace {
constexpr Range<Duration> kAnalyticsDurationRange{Duration{1'000'000},
                                                  std::chrono::hours{24 * 3650}};
}  // namespace

void AnalyticsConfig::describe(Fields& f) {
  describe_partitions(f);
  describe_counting(f);
  describe_events(f);
  describe_queries(f);
}

void AnalyticsConfig::describe_partitions(Fields& f) {
  static constexpr std::array<Option, 7> kBy{
      {{"client", "all events of a client are together"},
       {"page", "all events of a page are together, whoever it belongs to"},
       {"time", "all events of a bucket of time are together"},
       {"client_and_time", "each client's events of a bucket of time are together"},
       {"partial_key_grouping", "an event goes to the less loaded of its client's two partitions"},
       {"d_choices", "the same, but clients who send much have as many partitions as they need"},
       {"w_choices", "the same, but clients who send much may use every partition"}}};
  f.choice("partition_by", partition_by, kBy, "What decides to which partition an event goes.");
  // A client spread over all partitions produces one sum per partition and pane, all written to the
  // same dashboard. The least-loaded schemes therefore default to few partitions. describe() runs
  // more than once; later calls must keep a value that the user set.
  const bool is_default = partitions == default_partitions_;
  default_partitions_ = picks_least_loaded() && nodes_ > 0
                            ? std::clamp(nodes_, 2U, LogPartitions::kMaxPartitions)
                            : kDefaultPartitions;
  if (is_default) partitions = default_partitions_;
  f.field("partitions", partitions,
          "Partitions of the log that events are written to. With partial_key_grouping, d_choices "
          "and w_choices the default is the number of nodes.",
          {2, LogPartitions::kMaxPartitions});
  static constexpr std::array<Option, 2> kPlacements{
      {{"even", "every node has as many first copies as any other, to within one, as in Kafka"},
       {"store", "the store's placement decides, as for any other table"}}};
  f.choice("log_placement", log_placement, kPlacements,
           "On which nodes the partitions of the log lie.");
  f.field("bucket", bucket, "How long a bucket of time is.", kAnalyticsDurationRange);
  f.field(
      "salts", salts,
      "Over how many partitions, drawn by its hash, what belongs together is spread; who reads it "
      "asks all of them. Of clients: shuffle sharding, since few share all of theirs, and an event "
      "that is sent again goes to the next.",
      {1, LogPartitions::kMaxPartitions});
  f.field("heavy_share", heavy_share,
          "Only clients who send more than this share of a second's events are spread; 0: all are, "
          "or under d_choices and w_choices those with a fifth of a partition's share.",
          {0, 1});
}

void AnalyticsConfig::describe_counting(Fields& f) {
  static constexpr std::array<Option, 2> kCounting{
      {{"each_event", "every event is added to its client's counts by a write of its own"},
       {"combined", "a partition's events of a client and pane are added up first"}}};
  f.choice("counting", counting, kCounting, "How events reach their client's dashboard.");
  f.field("pane", pane, "A dashboard shows the events up to the last pane of this length.",
          {Duration{1'000'000}, std::chrono::hours{24}});
  f.field("staggered", staggered,
          "Each client's panes end at a time of its own. Otherwise all end together, as in Flink, "
          "Druid and ClickHouse, and all counts are written at once.");
  f.field(
      "window", window,
      "How long back a dashboard counts: windows slide by a pane, and an event is added to each "
      "that it is in. Left out, a pane.",
      {Duration{1'000'000}, std::chrono::hours{24}});
  f.field("wait_for_late", wait_for_late,
          "How long a pane waits for late events before it is written; what comes later is written "
          "for itself.",
          {Duration{0}, std::chrono::hours{24}});
  f.field("complete", complete,
          "Instead of a fixed time, a pane waits as long as this part of the last 1000 events "
          "took to come; 0: wait_for_late.",
          {0, 1});
  f.field("session_timeout", session_timeout,
          "How long a node that counts events may be silent before another one takes over what it "
          "reads.",
          kAnalyticsDurationRange);
}

void AnalyticsConfig::describe_events(Fields& f) {
  static constexpr std::array<Option, 3> kDistinct{
      {{"none", "nobody counts them"},
       {"exact", "each sum has the set of its users"},
       {"sketch", "each sum has a HyperLogLog of at most 3 KiB, which is 1.6% off on average"}}};
  f.field("late_share", late_share, "Of the events, those that come late.", {0, 1});
  f.field("late_by", late_by, "Late events come up to twice as late, evenly spread.",
          kAnalyticsDurationRange);
  f.field("prompt", prompt,
          "How soon after a client means to send it an event must be stored; a client is hurt if "
          "more than a tenth of its events are not.",
          kAnalyticsDurationRange);
  f.choice("distinct", distinct, kDistinct,
           "How the different users of a client's events are counted, which sums of events can't "
           "tell.");
  f.field("users", users, "Users whom events are of, each as often as the others.",
          {1, 1'000'000'000});
  f.field("pages", pages, "Pages that events are about, in steps of two by Zipf's law.",
          {1, 1'000'000'000});
}

void AnalyticsConfig::describe_queries(Fields& f) {
  f.field("dashboard_rows", dashboard_rows, "Counts that a dashboard shows.", {1, 1'000'000});
  f.field("cache", cache,
          "How long nodes keep the dashboards that they were asked for, 8,192 of them each; they "
          "read only the panes that have come since. 0: not at all.");
  f.field("range", range, "The time that range asks for, up to now.", kAnalyticsDurationRange);
  f.field("range_events", range_events, "Events of a client that range finds.", {1, 100'000'000});
  f.field("top_rows", top_rows, "Counts of all clients that top looks through.", {1, 100'000'000});
  f.field("batch_events", batch_events, "Events of all clients that batch reads.",
          {1, 1'000'000'000});
  f.field("batch_groups", batch_groups,
          "Groups that batch counts by: nodes send the sums of those that they have, at most one "
          "for each event. 1G: they don't add up first.",
          {1, 1'000'000'000});
}

void AnalyticsConfig::report_unused_settings(Objections& problems) const {
  if (!by_time()) problems.without_effect("bucket", "events are not kept by time (./partition_by)");
  if (picks_least_loaded())
    problems.without_effect("salts", "events have choices of their own (./partition_by)");
  if (!detects_heavy_clients() && (picks_least_loaded() || salts == 1)) {
    problems.without_effect("heavy_share", "clients are all alike (./partition_by, ./salts)");
  }
  if (counting == Counting::each_event) {
    for (const char* field : {"pane", "staggered", "window", "wait_for_late", "complete"}) {
      problems.without_effect(field, "every event is written at once (./counting)");
    }
  }
  if (complete > 0) {
    problems.without_effect("wait_for_late", "the events say how long to wait (./complete)");
  }
  if (distinct == Distinct::none)
    problems.without_effect("users", "nobody counts them (./distinct)");
  if (late_share == 0) problems.without_effect("late_by", "no event is late (./late_share)");
}

void AnalyticsConfig::check(Objections& problems) const {
  report_unused_settings(problems);
  if (!picks_least_loaded() && salts > partitions) {
    problems.objection(
        "salts",
        fmt::format("more than there are partitions; at most {} (./partitions)", partitions));
  }
  if (heavy_share > 0 && heavy_share < 1e-4) {
    problems.objection("heavy_share", "too small a share to be found; 0, or at least 0.0001");
  }
  if (heavy_share > 0 && (partition_by == EventsBy::page || partition_by == EventsBy::time)) {
    problems.objection("heavy_share",
                       "a partition has the events of many clients, so none can be spread "
                       "alone; 0, or partition_by \"client\"");
  }
  if (counting == Counting::combined && window) check_window(problems);
  if (complete > kMaxComplete) {
    problems.objection(
        "complete",
        fmt::format("waits until all events have come, which nobody ever knows, so no pane "
                    "would be written; at most {}",
                    kMaxComplete));
  }
  if (distinct != Distinct::none && counting == Counting::each_event) {
    problems.objection("distinct",
                       "what each event adds has no sum to stand in; \"none\", or counting "
                       "\"combined\"");
  }
  if (const std::int64_t spread = (range / bucket + 1) * salts;
      by_time() && spread > kMaxPartitionsPerQuery) {
    problems.objection("range",
                       fmt::format("asks {} places at once (./bucket, ./salts); at most {}", spread,
                                   kMaxPartitionsPerQuery));
  }
}

void AnalyticsConfig::check_window(Objections& problems) const {
  if (*window % pane != Duration{0}) {
    problems.objection("window",
                       fmt::format("not a whole number of panes of {} (./pane)", text_of(pane)));
  } else if (*window / pane > kMaxPanes) {
    problems.objection("window",
                       fmt::format("{} panes long (./pane); at most {}, since each event is "
                                   "added to as many windows",
                                   *window / pane, kMaxPanes));
  }
}

std::vector<Remedy> AnalyticsConfig::remedies(const ClusterConfig& cluster) {
  const auto salted = [](std::uint32_t spread, double heavy) {
    return Remedy{fmt::format("{} in {} places", heavy > 0 ? "large clients" : "all", spread),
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
      {"counts added up first",
       {{"/analytics/counting", R"("combined")"}},
       "a dashboard may be a pane behind"},
      {"staggered panes", {{"/analytics/staggered", "true"}}},
      {"events by client", {{"/analytics/partition_by", R"("client")"}}},
      {"events by page", {{"/analytics/partition_by", R"("page")"}}},
      {"events by client and time", {{"/analytics/partition_by", R"("client_and_time")"}}},
  };
}

}  // namespace shardsim
