#include "models/video/video_config.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>

namespace shardsim {

namespace {
constexpr Duration kHour = std::chrono::hours{1};
constexpr std::array<Option, 3> kVideosBy{
    {{"video", "each video is on its own, by its id"},
     {"creator", "a creator's videos are together"},
     {"tag", "the videos of a tag are together: a whole copy under each of its tags"}}};
}  // namespace

bool VideoConfig::has_table_by(VideosBy by) const {
  if (by == partition_by) return true;
  if (by == VideosBy::video) return by_video == VideoLookup::lookup;
  return index(by) != VideoIndex::local;
}

VideoIndex VideoConfig::index(VideosBy by) const {
  return by == VideosBy::creator ? by_creator : by == VideosBy::tag ? by_tag : by_creator_and_tag;
}

void VideoConfig::Listed::describe(Fields& f) {
  f.field(
      "file", file,
      "CSV with a header, plain or compressed, relative to the config's folder; a row a video.");
  f.field("video", video, "Name of the column that has the videos' ids.");
  f.field("creator", creator, "Of the column that says who made each.");
  f.field("tags", tags,
          "Of the column with their tags, as in \"cats|music\". Of more than 16 the first count.");
  f.field("views", views,
          "Of the column with their views: requests ask for a video as often as people did.");
  if (on && file.empty()) f.objection("file", "name the file that has the videos");
}

void VideoConfig::describe(Fields& f) {
  describe_partitioning(f);
  describe_lists(f);
  f.optional_object("catalogue", catalogue.on,
                    "Your own videos, from a file. /workload/keys changes nothing then.",
                    [this](Fields& own) { own.add(catalogue); });
  f.optional_object("rising", rising.on, "A creator whom nobody knew, and then everybody watches.",
                    [this](Fields& r) {
                      r.field("at", rising.at, "When it begins.");
                      r.field("over", rising.over,
                              "From then on, how long it takes to reach the whole share.");
                      r.field("share", rising.share, "Of all requests but uploads.", {0, 1, true});
                      r.field("videos", rising.videos, "Videos of this creator that they ask for.",
                              {1, 1'000'000});
                    });
}

void VideoConfig::describe_partitioning(Fields& f) {
  static constexpr std::array<Option, 3> kLookup{
      {{"local", "every partition is asked"},
       {"lookup", "a table says where each id is: two questions, one after the other"},
       {"in_id", "the id itself says it, since it has the creator or the first tag in it"}}};
  static constexpr std::array<Option, 3> kIndex{
      {{"local", "every partition indexes its own videos: all of them are asked"},
       {"global", "an index in that order, written before the client has its answer"},
       {"later", "the same, written from an outbox after the answer"}}};
  f.choice("partition_by", partition_by, kVideosBy, "What decides where a video is kept.");
  f.choice("by_video", by_video, kLookup, "How a video is found by its id.");
  f.choice("by_creator", by_creator, kIndex, "How a creator's videos are found.");
  f.choice("by_tag", by_tag, kIndex, "How the videos of a tag are found.");
  f.choice("by_creator_and_tag", by_creator_and_tag, kIndex,
           "How a creator's videos that have a tag are found. If this is local, an index by "
           "creator or by tag is read where there is one, and of two the shorter list.");
  f.field("outbox_interval", outbox_interval,
          "How often what is written later is read from the outbox.", {Duration{1'000'000}, kHour});
  f.field("creators", creators, "How many there are.", {1, 10'000'000});
  f.field("creator_exponent", creator_exponent, "Of Zipf's law: how few have most of the videos.",
          {0, 5});
  f.field("tags", tags, "How many there are.", {2, 10'000'000});
  f.field("tag_exponent", tag_exponent, "Of Zipf's law: how few are on most of the videos.",
          {0, 5});
  f.field("tags_per_video", tags_per_video, "Tags of a video. An edit replaces the last one.",
          {2, kMaxTags});
  f.field("creator_salts", creator_salts,
          "Over how many places a creator's videos are spread; a list asks all of them.",
          {1, kMaxSalts});
  f.field("tag_salts", tag_salts,
          "The same of a tag that is more than a hundredth of all tags on videos.", {1, kMaxSalts});
}

void VideoConfig::describe_lists(Fields& f) {
  static constexpr std::array<Option, 2> kPaging{
      {{"cursor", "the page before says where it begins: only its own videos are read"},
       {"offset", "it is counted from the top: all pages up to it are read again"}}};
  f.field("page", page, "Videos that a creator's list or a tag's top list has.", {1, 10'000});
  f.field("next_page", next_page,
          "Of those who see a page of a list, the share that asks for the next one too.",
          {0, 0.99});
  f.choice("paging", paging, kPaging, "What is read for a page that is not the first.");
  f.field("top_refresh", top_refresh,
          "A node that has asked for a tag's top list answers with it for so long; 0: never.",
          {Duration{0}, kHour});
  f.field("counter_shards", counter_shards,
          "Counters of a video's views: each view goes to one, and who wants to know reads all.",
          {1, kMaxSalts});
  f.field("view_batch", view_batch,
          "Nodes add views up for so long, then write the sum; a crash loses what they have. 0: "
          "each view is written.",
          {Duration{0}, kHour});
  f.field(
      "rank_by_views", rank_by_views,
      "Top lists are in order of views: one that is counted moves the video in the lists of all "
      "its tags, a write each.");
}

void VideoConfig::report_unused_settings(Objections& problems) const {
  static constexpr std::array<const char*, 3> kFields{"by_video", "by_creator", "by_tag"};
  const auto chosen = static_cast<std::size_t>(partition_by);
  problems.without_effect(
      kFields[chosen],
      fmt::format("videos are partitioned by {} already (./partition_by)", kVideosBy[chosen].name));
  if (!has_table_by(VideosBy::creator)) {
    problems.without_effect("creator_salts",
                            "nothing is kept by creator (./partition_by, ./by_creator)");
  }
  if (!has_table_by(VideosBy::tag)) {
    problems.without_effect("tag_salts", "nothing is kept by tag (./partition_by, ./by_tag)");
  }
  if (next_page == 0)
    problems.without_effect("paging", "nobody asks for a second page (./next_page)");
  if (rank_by_views && !has_table_by(VideosBy::tag) && counter_is_colocated()) {
    problems.without_effect(
        "rank_by_views",
        "a video's views are where it is, and so is its partition's own index by tag");
  }
  if (partition_by != VideosBy::tag &&
      std::ranges::none_of(kOrders, [this](VideosBy by) { return indexed(by); })) {
    problems.without_effect("outbox_interval", "there is no index to write");
  }
  if (catalogue.on) {
    for (const char* drawn :
         {"creators", "creator_exponent", "tags", "tag_exponent", "tags_per_video"}) {
      problems.without_effect(drawn, "the catalogue has them (./catalogue)");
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

std::vector<Remedy> VideoConfig::remedies() {
  const char* late = "an index may be a tenth of a second behind";
  return {
      {"popular tags in 16 places", {{"/video/tag_salts", "16"}}},
      {"creators in 4 places", {{"/video/creator_salts", "4"}}},
      {"nodes remember top lists",
       {{"/video/top_refresh", R"("1s")"}},
       "a top list may be a second old"},
      {"16 counters a video", {{"/video/counter_shards", "16"}}},
      {"nodes add views up",
       {{"/video/view_batch", R"("1s")"}},
       "views may be a second late, and a crash loses those"},
      {"videos by id", {{"/video/partition_by", R"("video")"}}},
      {"videos by creator", {{"/video/partition_by", R"("creator")"}}},
      {"local index by tag", {{"/video/by_tag", R"("local")"}}},
      {"index by tag", {{"/video/by_tag", R"("later")"}}, late},
      {"local index by creator", {{"/video/by_creator", R"("local")"}}},
      {"index by creator", {{"/video/by_creator", R"("later")"}}, late},
      {"index by creator and tag", {{"/video/by_creator_and_tag", R"("later")"}}, late},
  };
}

}  // namespace shardsim
