// Goal: requests touch only the partitions that can hold a result. Once the outbox has drained, the
// indexes list each video under exactly its current tags and the counters include every view,
// despite crashes. Method: compare the metrics of full runs with closed forms.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "tests/cli/built_in.h"
#include "tests/support/sanitized.h"
#include "tests/systems/system_run.h"

namespace shardsim {
namespace {

using Json = nlohmann::json;

Json video_metrics(const std::string& video, const std::string& rest) {
  return metrics_of("video", video, rest);
}

/// Expected partitions touched per operation on ten nodes, with ten tags per video. Tags are
/// uniform, so an edit almost never redraws the tag that it replaces, and with this many videos
/// concurrent edits of one video are rare.
struct VideoFanOut {
  const char* name;
  const char* video;
  double get;
  double upload;
  double edit;
  double creator;
  double tag;
  double both;  ///< a creator's videos with a tag
};
class VideoPlaces : public testing::TestWithParam<VideoFanOut> {};
INSTANTIATE_TEST_SUITE_P(
    Every, VideoPlaces,
    testing::Values(
        VideoFanOut{"ByVideo", R"("partition_by": "video")", 1, 1, 1, 10, 10, 10},
        // A video has one index entry by creator and ten by tag. An edit deletes one of
        // the ten, and writes another.
        VideoFanOut{"ByVideoWithIndexes", R"("by_creator": "global", "by_tag": "global")", 1, 12, 3,
                    1, 1, 1},
        VideoFanOut{"ByVideoWithLateIndexes", R"("by_creator": "async", "by_tag": "async")", 1, 1,
                    1, 1, 1, 1},
        VideoFanOut{"ByVideoWithAnIndexByCreatorAndTag", R"("by_creator_and_tag": "global")", 1, 11,
                    3, 10, 10, 1},
        VideoFanOut{"ByCreator", R"("partition_by": "creator")", 10, 1, 10, 1, 10, 1},
        VideoFanOut{"ByCreatorInSalts", R"("partition_by": "creator", "creator_salts": 4)", 10, 1,
                    10, 4, 10, 4},
        VideoFanOut{"ByCreatorLookedUp", R"("partition_by": "creator", "by_video": "lookup")", 2, 2,
                    2, 1, 10, 1},
        VideoFanOut{"ByCreatorInTheId", R"("partition_by": "creator", "by_video": "in_id")", 1, 1,
                    1, 1, 10, 1},
        // An edit writes the video's ten copies, and deletes one.
        VideoFanOut{"ByTag", R"("partition_by": "tag", "by_video": "in_id")", 1, 10, 11, 10, 1, 1},
        VideoFanOut{"ByTagInSalts", R"("partition_by": "tag", "by_video": "in_id", "tags": 20,
                                 "tags_per_video": 2, "tag_salts": 3)",
                    1, 2, 3, 10, 3, 3},
        // Each of 100,000 tags has 0.001% of the uses.
        VideoFanOut{"ByTagBelowTheHotShare", R"("partition_by": "tag", "by_video": "in_id",
                                 "tag_salts": 3, "hot_tag_share": 0.00002)",
                    1, 10, 11, 10, 1, 1},
        VideoFanOut{"ByTagAboveTheHotShare", R"("partition_by": "tag", "by_video": "in_id",
                                 "tag_salts": 3, "hot_tag_share": 0.000005)",
                    1, 10, 11, 10, 3, 3}),
    [](const auto& i) { return i.param.name; });

TEST_P(VideoPlaces, RequestsTouchExpectedNumberOfPartitions) {
  const Json m = video_metrics(fmt::format(R"("tag_exponent": 0, {})", GetParam().video),
                               R"("duration": "1s", "cluster": { "nodes": 10 },
      "workload": { "arrivals": { "rate": "2k/s" }, "keys": { "count": "10M", "distribution": "uniform" },
                    "mix": { "get": 1, "upload": 1, "edit": 1, "creator": 1, "tag": 1,
                             "creator_tag": 1 } })");
  const auto touched = [&](const char* op) {
    return m["ops"][op]["partitions_touched"].get<double>();
  };
  EXPECT_EQ(touched("get"), GetParam().get);
  EXPECT_EQ(touched("upload"), GetParam().upload);
  EXPECT_NEAR(touched("edit"), GetParam().edit,
              std::string{GetParam().name} == "ByTagInSalts" ? 0.2 : 0);
  // Two salts of a list may share one of the ring's partitions; about 1% of the lists have such a
  // pair.
  EXPECT_NEAR(touched("creator"), GetParam().creator, 0.1);
  EXPECT_NEAR(touched("tag"), GetParam().tag, 0.1);
  EXPECT_NEAR(touched("creator_tag"), GetParam().both, 0.1);
  EXPECT_EQ(m["requests"]["failed"]["total"], 0);
  // The latency breakdown of sequential steps sums to the total latency.
  double parts = 0;
  for (const Json& part : m["requests"]["latency_parts_us"]["all"]) parts += part.get<double>();
  const double latency = m["requests"]["latency_us"]["completed"]["mean"];
  EXPECT_NEAR(parts, latency, latency * 1e-4);
}

// With q tag queries per upload, P partitions and t tags, a local index causes q P + 1
// jobs, and a global one q + 1 + n, where the tags are on n = P (1 - (1 - 1/P)^t) nodes. The global
// index causes fewer if q > n / (P - 1), here 8.38 / 24.
TEST(Video, GlobalVersusLocalIndexCrossoverMatchesClosedForm) {
  const auto jobs = [](const char* index, double q) {
    const Json m = video_metrics(fmt::format(R"("by_tag": "{}")", index),
                                 fmt::format(R"("duration": "4s", "cluster": {{ "nodes": 25 }},
        "store": {{ "replication": {{ "replicas": 1, "read_quorum": 1, "write_quorum": 1 }} }},
        "workload": {{ "arrivals": {{ "rate": "2k/s" }}, "mix": {{ "upload": 1, "tag": {} }} }})",
                                             q));
    const double uploads = m["ops"]["upload"]["completed"].get<double>();
    const double lists = m["ops"]["tag"]["completed"].get<double>();
    const double measured = m["hotspot"]["node_requests"]["mean"].get<double>() * 25;
    const bool local = std::string{index} == "local";
    const double nodes = 25 * (1 - std::pow(24.0 / 25, 10));
    // The differences are the requests still in flight at the end, and the variance of `nodes`.
    EXPECT_NEAR(measured, local ? 25 * lists + uploads : lists + (1 + nodes) * uploads, 300);
    return measured;
  };
  EXPECT_LT(jobs("local", 0.3), jobs("global", 0.3));
  EXPECT_GT(jobs("local", 0.4), jobs("global", 0.4));
}

// If a partition is slow with probability 1%, a scatter-gather over n partitions is slow with
// probability 1 - 0.99^n. Here slow requests time out, and nothing else fails.
TEST(Video, ScatterGatherStragglerRateMatchesClosedForm) {
  for (const int n : {10, 69, 300}) {
    const Json m = video_metrics(R"("by_tag": "local")", fmt::format(R"("duration": "20s",
      "cluster": {{ "nodes": {},
        "node": {{ "servers": 64, "service": {{ "scan": {{ "mixture": [
            {{ "share": 0.99, "of": "1ms" }}, {{ "share": 0.01, "of": "100ms" }} ] }} }} }} }},
      "store": {{ "replication": {{ "read_quorum": 1, "read_from": "quorum" }} }},
      "workload": {{ "arrivals": {{ "rate": "200/s" }}, "mix": {{ "tag": 1 }} }},
      "clients": {{ "timeout": "50ms", "retries": 0 }})",
                                                                     n));
    const double all = m["ops"]["tag"]["offered"].get<double>();
    const double slow = m["ops"]["tag"]["failed"]["total"].get<double>() / all;
    const double expected = 1 - std::pow(0.99, n);
    // The tolerance is 4.9 standard errors, plus the requests of the last 50 ms of 20 s, which are
    // still in flight.
    EXPECT_NEAR(slow, expected, 4.9 * std::sqrt(expected * (1 - expected) / all) + 0.0025) << n;
  }
}

/// Runs a burst of writes while nodes crash, are partitioned off, join and leave, followed by time
/// to recover.
Json run_video_with_faults(const std::string& video, std::uint64_t seed) {
  const RandomStream stream{seed, Purpose::test};
  std::uint64_t drawn = 0;
  const auto any = [&](std::uint64_t n) {
    return uniform_int_below(stream.bits({.request = drawn++, .entity = 2}).a, n);
  };
  std::string events;
  for (int i = 0; i < 3; ++i) {
    events += fmt::format(R"({}{{ "at": "{}ms", "crash": [{}], "for": "{}ms" }})",
                          i > 0 ? ", " : "", any(1000), any(6), 100 + any(900));
  }
  events += fmt::format(R"(, {{ "at": "{}ms", "cut_off": [{}], "for": "{}ms" }})", any(1000),
                        any(6), 100 + any(900));
  if (any(2) == 0) events += fmt::format(R"(, {{ "at": "{}ms", "add_nodes": 2 }})", any(900));
  if (any(2) == 0) events += R"(, { "at": "1s", "remove": [7] })";
  return video_metrics(video, fmt::format(R"("seed": {}, "duration": "12s",
    "cluster": {{ "nodes": 8 }},
    "store": {{ "replication": {{ "scheme": "{}" }} }}, "events": [ {} ],
    "clients": {{ "timeout": "300ms", "retries": 2 }},
    "workload": {{ "arrivals": {{ "process": "on_off", "rate": "40/s", "on": "1s", "off": "100s",
                                  "off_ratio": 0 }},
                   "keys": {{ "count": 100, "distribution": {{ "zipf": 1.1 }} }},
                   "mix": {{ "upload": 0.2, "edit": 0.5, "view": 0.3 }} }})",
                                          seed, any(2) == 0 ? "leaderless" : "raft", events));
}

TEST(Video, IndexesConvergeToCurrentTagsDespiteFaults) {
  const std::vector<std::string> kinds{
      R"("by_tag": "async", "by_creator_and_tag": "global")",
      R"("partition_by": "tag", "by_video": "in_id", "by_creator_and_tag": "async")",
      R"("by_tag": "async", "by_creator": "global", "rank_by_views": true)",
      R"("by_tag": "global", "view_batch": "100ms", "rank_by_views": true)",
      R"("partition_by": "creator", "by_video": "lookup", "by_tag": "async", "creator_salts": 3)",
      R"("partition_by": "tag", "by_video": "in_id", "tag_salts": 3, "by_creator": "async")"};
  std::uint64_t edits = 0;
  std::uint64_t late = 0;
  std::uint64_t views_lost = 0;
  constexpr std::uint64_t kRuns = kSanitized ? 8 : 48;
  for (std::uint64_t seed = 1; seed <= kRuns; ++seed) {
    // With so few tags, edits often restore a tag that the video had before.
    const std::string video =
        kinds[seed % kinds.size()] + R"(, "tags": 12, "tags_per_video": 4, "counter_shards": 2)";
    const Json m = run_video_with_faults(video, seed);
    SCOPED_TRACE(fmt::format("{}, seed {}: {}", video, seed, m["video"].dump()));
    EXPECT_EQ(m["replication"]["acknowledged_writes_lost"], 0);
    EXPECT_EQ(m["video"]["index_backlog"], 0);
    EXPECT_EQ(m["video"]["without_entry"], 0);
    EXPECT_EQ(m["video"]["left_over_entries"], 0);
    // After a lost reply the client resends the view, which then counts twice.
    const std::uint64_t lost = m["video"]["views_lost"].get<std::uint64_t>();
    EXPECT_GE(m["video"]["views_counted"].get<std::uint64_t>() + lost,
              m["ops"]["view"]["completed"].get<std::uint64_t>());
    edits += m["ops"]["edit"]["completed"].get<std::uint64_t>();
    views_lost += lost;
    late += m["video"]["index_lag_us"]["max"].is_null() ? 0 : 1;
  }
  EXPECT_GT(edits, 400 * kRuns);
  EXPECT_GT(late, kRuns / 2);
  EXPECT_GT(views_lost, 0u) << "no crash hit buffered views";
}

TEST(Video, BatchedViewsAreAllCountedInFewWrites) {
  const char* storm = R"("duration": "6s", "cluster": { "nodes": 10 },
    "workload": { "arrivals": { "process": "on_off", "rate": "5k/s", "on": "2s", "off": "100s",
                                "off_ratio": 0 },
                  "keys": { "count": 5 }, "mix": { "view": 1 } })";
  const Json each = video_metrics("", storm);
  const Json added = video_metrics(R"("view_batch": "1s")", storm);
  EXPECT_EQ(each["video"]["views_counted"], each["ops"]["view"]["completed"]);
  EXPECT_EQ(added["video"]["views_counted"], added["ops"]["view"]["completed"]);
  EXPECT_EQ(added["video"]["views_lost"], 0);
  // Each of ten nodes writes each of five counters at most three times, to three replicas.
  EXPECT_LE(added["hotspot"]["node_requests"]["mean"].get<double>() * 10, 10 * 5 * 3 * 3);
}

// The entries under a video's ten tags are written once per view, or once per batch of views.
TEST(Video, VideoViewUpdatesTheIndexEntryOfEachOfItsTags) {
  const auto run = [](const char* video) {
    return video_metrics(video, R"("duration": "4s", "cluster": { "nodes": 10 },
      "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 }, "subrequests": "per_partition" },
      "workload": { "arrivals": { "process": "on_off", "rate": "10/s", "on": "1s", "off": "99s",
                                  "off_ratio": 0 },
                    "keys": { "count": 5 }, "mix": { "view": 1 } })");
  };
  const auto jobs = [](const Json& m) {
    return m["hotspot"]["node_requests"]["mean"].get<double>() * 10;
  };
  for (const char* index : {"global", "async"}) {
    const Json each = run(fmt::format(R"("by_tag": "{}", "rank_by_views": true)", index).c_str());
    const double views = each["ops"]["view"]["completed"].get<double>();
    EXPECT_GT(views, 900);
    EXPECT_DOUBLE_EQ(jobs(each), 11 * views) << index;
    EXPECT_EQ(each["video"]["index_backlog"], 0);
  }
  // Each of ten nodes batches the views of five videos, and flushes each at most four times per
  // second.
  const Json added = run(R"("by_tag": "global", "rank_by_views": true, "view_batch": "300ms")");
  EXPECT_LE(jobs(added), 10 * 5 * 4 * 11);
  EXPECT_GT(jobs(added), 5 * 11);
  // Local indexes need the view count on the video's partition; a counter elsewhere costs a second
  // write.
  EXPECT_DOUBLE_EQ(jobs(run(R"("rank_by_views": true)")), jobs(run("")));
  EXPECT_DOUBLE_EQ(jobs(run(R"("rank_by_views": true, "partition_by": "creator")")),
                   2 * jobs(run("")));
}

// A crash loses at most the views of one view_batch interval. At 2,000 views/s, each of ten nodes
// buffers 40; the tolerance adds 6 standard errors.
TEST(Video, CrashLosesAtMostOneBatchOfViews) {
  std::string crashes;
  constexpr int kCrashes = 8;
  for (int i = 0; i < kCrashes; ++i) {
    crashes += fmt::format(R"({}{{ "at": "{}ms", "crash": [{}], "for": "100ms" }})",
                           i > 0 ? ", " : "", 500 + 437 * i, i);
  }
  const Json m = video_metrics(R"("view_batch": "200ms")", fmt::format(R"("duration": "8s",
    "cluster": {{ "nodes": 10 }}, "events": [ {} ],
    "workload": {{ "arrivals": {{ "process": "on_off", "rate": "100/s", "on": "5s", "off": "95s",
                                  "off_ratio": 0 }},
                   "keys": {{ "count": 1000 }}, "mix": {{ "view": 1 }} }})",
                                                                       crashes));
  const double lost = m["video"]["views_lost"].get<double>();
  EXPECT_GT(lost, 0);
  EXPECT_LE(lost, kCrashes * (40 + 6 * std::sqrt(40)));
  EXPECT_GE(m["video"]["views_counted"].get<double>() + lost,
            m["ops"]["view"]["completed"].get<double>());
}

TEST(Video, TrendingCreatorGetsConfiguredShareOfRequests) {
  const Json m = video_metrics(
      R"("partition_by": "creator", "by_video": "in_id", "creators": 1000000,
         "creator_exponent": 0, "rising": { "at": "0s", "over": "0s", "share": 0.3 })",
      R"("duration": "4s", "cluster": { "nodes": 20 },
         "store": { "replication": { "replicas": 1, "read_quorum": 1, "write_quorum": 1 } },
         "workload": { "arrivals": { "rate": "5k/s" }, "mix": { "get": 1 },
                       "keys": { "count": "1M", "distribution": "uniform" } })");
  // One of 20 nodes has the rising creator's 30% of the requests, plus its share of the other
  // requests, which varies from node to node.
  EXPECT_NEAR(m["hotspot"]["node_requests"]["max_over_mean"].get<double>(), 20 * 0.3 + 0.7, 0.35);
}

TEST(Video, ReportsInvalidAndUnusedSettings) {
  struct Wrong {
    const char* video;
    const char* text;
  };
  const std::vector<Wrong> all{
      {R"("tags": 8, "tags_per_video": 10)",
       "error: c.json:2: /video/tags: a video has 10 different tags (/video/tags_per_video), and "
       "there are 8; at least as many"},
      {R"("tags_per_video": 0)",
       "error: c.json:2: /video/tags_per_video: 0 is out of range; 2 to 16"},
      {R"("by_video": "global")",
       "error: c.json:2: /video/by_video: there is no \"global\"; one of \"local\", \"lookup\", "
       "\"in_id\"; did you mean \"local\"?"},
      {R"("tag_salts": 4)",
       "warning: c.json:2: /video/tag_salts: it changes nothing here: no table is partitioned by "
       "tag (/video/partition_by, /video/by_tag)"},
      {R"("paging": "offset")",
       "warning: c.json:2: /video/paging: it changes nothing here: no request reads a second page "
       "(/video/next_page)"},
      {R"("rank_by_views": true)",
       "warning: c.json:2: /video/rank_by_views: it changes nothing here: the view counter and the "
       "local tag index are on the video's own partition"},
      {R"("next_page": 1)", "error: c.json:2: /video/next_page: 1 is out of range; 0 to 0.99"},
      {R"("partition_by": "tag", "by_tag": "global")",
       "warning: c.json:2: /video/by_tag: it changes nothing here: videos are partitioned by tag "
       "already (/video/partition_by)"},
  };
  const InFreshFolder folder{"wrong_videos"};
  for (const Wrong& wrong : all) {
    std::ofstream{"c.json"}
        << "{ \"system\": \"video\", \"workload\": { \"mix\": { \"get\": 1 } },\n"
        << "\"video\": { " << wrong.video << " } }";
    EXPECT_EQ(say({"check", "c.json"}).err, fmt::format("shardsim: {}\n", wrong.text));
  }
}

}  // namespace
}  // namespace shardsim
