#include "models/video/video_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>

#include "models/store/config/outbox_config.h"

namespace shardsim {

namespace {
constexpr Duration kHour = std::chrono::hours{1};
constexpr std::array<Option, 3> kVideosBy{
    {{"video", "by video id"},
     {"creator", "by creator"},
     {"tag", "by tag, with a full copy of the video under each of its tags"}}};
}  // namespace

bool VideoConfig::has_table_partitioned_by(VideosBy by) const {
  if (by == partition_by) return true;
  if (by == VideosBy::video) return by_video == VideoLookup::lookup;
  return index_kind(by) != VideoIndex::local;
}

VideoIndex VideoConfig::index_kind(VideosBy by) const {
  return by == VideosBy::creator ? by_creator : by == VideosBy::tag ? by_tag : by_creator_and_tag;
}

void VideoConfig::Listed::describe(Fields& settings) {
  settings.field(
      "file", file,
      "CSV file with a header and one row per video, plain or compressed, relative to the "
      "config's folder.");
  settings.field("video", video, "Name of the video id column.");
  settings.field("creator", creator, "Name of the creator column.");
  settings.field(
      "tags", tags,
      "Name of the tags column, with values like \"cats|music\". Only the first 16 tags are used.");
  settings.field(
      "views", views,
      "Name of the view count column. Videos are requested in proportion to their views.");
  if (on && file.empty()) settings.objection("file", "name the file that has the videos");
}

void VideoConfig::describe(Fields& settings) {
  settings.role(
      SettingRole::workload,
      {"videos", "catalog", "rising", "creators", "creator_exponent", "tags", "tag_exponent",
       "tags_per_video", "next_page", "trending_tag", "trending_from", "trending_until"});
  describe_partition_settings(settings);
  describe_list_settings(settings);
  settings.optional_object(
      "catalog", catalogue.on,
      "Your own video catalog, from a file. /workload/keys then has no effect.",
      [this](Fields& own) { own.add(catalogue); });
  for (const char* setting : {"/workload/keys/count", "/workload/keys/distribution"})
    settings.supplies("catalog", setting);
  settings.optional_object(
      "rising", rising.on, "A previously unknown creator who goes viral.", [this](Fields& r) {
        r.start_time("at", rising.at, "Start of the ramp-up.");
        r.field("over", rising.over, "Duration of the ramp-up to the full share.");
        r.field("share", rising.share, "The creator's final share of all requests except uploads.",
                {0, 1});
        r.field("videos", rising.videos, "Number of the creator's videos that are requested.",
                {1, 1'000'000});
      });
}

void VideoConfig::describe_partition_settings(Fields& settings) {
  static constexpr std::array<Option, 3> kLookup{
      {{"local", "scatter-gather over all partitions"},
       {"lookup", "a lookup table maps the id to its partition: two sequential reads"},
       {"in_id", "the id embeds the partition key (the creator or the first tag)"}}};
  static constexpr std::array<Option, 3> kIndex{
      {{"local", "local index in each partition; queries scatter-gather"},
       {"global", "global secondary index, updated synchronously"},
       {"async", "global secondary index, updated asynchronously from an outbox"}}};
  settings.choice("partition_by", partition_by, kVideosBy,
                  "Partition key (shard key) of the video table.");
  settings.choice("by_video", by_video, kLookup, "How a video is found by its id.");
  settings.choice("by_creator", by_creator, kIndex, "Secondary index for queries by creator.");
  settings.choice("by_tag", by_tag, kIndex, "Secondary index for queries by tag.");
  settings.choice(
      "by_creator_and_tag", by_creator_and_tag, kIndex,
      "Composite index for queries by creator and tag. If it is local, queries use a global "
      "index by creator or by tag if one exists; if both do, the one with the shorter list.");
  describe_outbox(outbox_interval, outbox_batching, settings);
  settings.field("creators", creators, "Number of creators.", {1, 10'000'000});
  settings.field("creator_exponent", creator_exponent,
                 "Zipf exponent of the number of videos per creator.", {0, 5});
  settings.field("tags", tags, "Number of distinct tags.", {2, 10'000'000});
  settings.field("tag_exponent", tag_exponent, "Zipf exponent of the number of videos per tag.",
                 {0, 5});
  // Unless it is set, it is no part of the resolved config, nor of its hash.
  settings.only_where(
      trending_tag > 0 || settings.sets("trending_tag"), "trending_tag", [this](Fields& here) {
        here.field("trending_tag", trending_tag,
                   "Share of the queries by tag that ask for the most used tag, or a catalog's "
                   "first. The others ask for a tag of the drawn video.",
                   {0, 1});
        here.field("trending_from", trending_from,
                   "When that tag begins to trend; by default at once.");
        here.field("trending_until", trending_until, "When it ends; by default never.");
      });
  settings.field("tags_per_video", tags_per_video, "Tags per video. An edit replaces the last one.",
                 {2, kMaxTags});
  settings.field("creator_salts", creator_salts,
                 "Number of partition keys (salts) per creator; a list query reads all of them.",
                 {1, kMaxSalts});
  settings.field("tag_salts", tag_salts,
                 "Number of partition keys (salts) per hot tag (./hot_tag_share).", {1, kMaxSalts});
  settings.field("hot_tag_share", hot_tag_share,
                 "A tag with more than this share of all tag uses is hot, and gets tag_salts.",
                 {0, 1});
}

void VideoConfig::describe_list_settings(Fields& settings) {
  static constexpr std::array<Option, 2> kPaging{
      {{"cursor", "keyset pagination: read only the requested page"},
       {"offset", "offset pagination: read all pages up to the requested one"}}};
  settings.field("page", page, "Videos per page of a creator's list or a tag's top list.",
                 {1, 10'000});
  settings.field("next_page", next_page,
                 "Probability that the reader of a page also requests the next one.", {0, 0.99});
  settings.choice("paging", paging, kPaging, "Pagination method of lists.");
  settings.field("top_refresh", top_refresh,
                 "TTL of each node's cache of top lists by tag (8,192 entries); 0: no cache.",
                 {Duration{0}, kHour});
  settings.field("counter_shards", counter_shards,
                 "Shards of a video's view counter: a view increments one, and a read sums all.",
                 {1, kMaxSalts});
  settings.field(
      "view_batch", view_batch,
      "How long nodes buffer views before writing their sum; a crash loses the buffer. 0: "
      "write every view.",
      {Duration{0}, kHour});
  settings.field(
      "rank_by_views", rank_by_views,
      "Rank top lists by views: each counted view then costs one index write per tag of the "
      "video.");
}

void VideoConfig::report_unused_settings(Objections& problems) const {
  static constexpr std::array<const char*, 3> kFields{"by_video", "by_creator", "by_tag"};
  const auto chosen = static_cast<std::size_t>(partition_by);
  problems.without_effect(
      kFields[chosen],
      fmt::format("videos are partitioned by {} already (./partition_by)", kVideosBy[chosen].name));
  if (!has_table_partitioned_by(VideosBy::creator)) {
    problems.without_effect("creator_salts",
                            "no table is partitioned by creator (./partition_by, ./by_creator)");
  }
  if (!has_table_partitioned_by(VideosBy::tag)) {
    problems.without_effect("tag_salts",
                            "no table is partitioned by tag (./partition_by, ./by_tag)");
  }
  if (tag_salts == 1 || !has_table_partitioned_by(VideosBy::tag))
    problems.without_effect("hot_tag_share", "no tag is salted (./tag_salts, ./by_tag)");
  if (next_page == 0)
    problems.without_effect("paging", "no request reads a second page (./next_page)");
  if (rank_by_views && !has_table_partitioned_by(VideosBy::tag) && counter_is_colocated()) {
    problems.without_effect(
        "rank_by_views",
        "the view counter and the local tag index are on the video's own partition");
  }
  if (partition_by != VideosBy::tag &&
      std::ranges::none_of(kOrders, [this](VideosBy by) { return has_index_table(by); })) {
    report_unused_outbox("there is no index to write", problems);
  }
  if (catalogue.on) {
    for (const char* drawn :
         {"creators", "creator_exponent", "tags", "tag_exponent", "tags_per_video"}) {
      problems.without_effect(drawn, "the catalog file takes precedence (./catalog)");
    }
  }
}

void VideoConfig::check(Objections& problems) const {
  report_unused_settings(problems);
  if (catalogue.on || tags >= tags_per_video) return;
  problems.objection("tags",
                     fmt::format("a video has {} different tags (./tags_per_video), and there "
                                 "are {}; at least as many",
                                 tags_per_video, tags));
}

std::vector<CandidateChange> VideoConfig::candidate_mitigations() {
  const char* late = "the index may lag by 100ms";
  return {
      {"salt hot tags 16 ways", {{"/video/tag_salts", "16"}}},
      {"salt creators 4 ways", {{"/video/creator_salts", "4"}}},
      {"top-list cache", {{"/video/top_refresh", R"("1s")"}}, "top lists may be 1s stale"},
      {"16 counter shards per video", {{"/video/counter_shards", "16"}}},
      {"batched view counts",
       {{"/video/view_batch", R"("1s")"}},
       "view counts may lag by 1s, and a crash loses buffered views"},
      {"videos by id", {{"/video/partition_by", R"("video")"}}},
      {"videos by creator", {{"/video/partition_by", R"("creator")"}}},
      {"local index by tag", {{"/video/by_tag", R"("local")"}}},
      {"index by tag", {{"/video/by_tag", R"("async")"}}, late},
      {"local index by creator", {{"/video/by_creator", R"("local")"}}},
      {"index by creator", {{"/video/by_creator", R"("async")"}}, late},
      // Lists on either local index visit every node, and a popular tag takes most uploads.
      {"both indexes, with salts",
       {{"/video/by_tag", R"("global")"},
        {"/video/by_creator", R"("global")"},
        {"/store/mitigations/-", R"({ "kind": "salting", "salts": "auto" })"}}},
      {"index by creator and tag", {{"/video/by_creator_and_tag", R"("async")"}}, late},
      {"batched index writes", {{"/video/outbox_batching", "true"}}},
  };
}

}  // namespace shardsim
