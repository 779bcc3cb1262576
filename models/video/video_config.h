#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"
#include "sim/engine/units.h"

namespace shardsim {

/// The property of a video that decides where it, or its entry in an index, is kept. Whole videos
/// are kept by one of the first three.
enum class VideosBy : std::uint8_t { video, creator, tag, creator_and_tag };

/// How a video is found by its id if videos are partitioned by creator or tag.
enum class VideoLookup : std::uint8_t { local, lookup, in_id };

/// How videos are found by creator or tag if they are not partitioned by it.
enum class VideoIndex : std::uint8_t {
  local,  ///< each partition has an index of its own videos, so every partition is asked
  /// An index table is partitioned by this property, and written before the client is answered.
  global,
  later,  ///< like global, but the index table is written from an outbox after the answer
};

/// What is read for the second and later pages of a list.
enum class Paging : std::uint8_t {
  cursor,  ///< only the page itself: the request names the last video of the page before
  offset,  ///< all pages up to this one
};

/// The `video` section of a config.
struct VideoConfig {
  VideosBy partition_by{VideosBy::video};
  VideoLookup by_video{VideoLookup::local};
  VideoIndex by_creator{VideoIndex::local};
  VideoIndex by_tag{VideoIndex::local};
  VideoIndex by_creator_and_tag{VideoIndex::local};
  Duration outbox_interval{100'000'000};
  std::uint32_t creators{100'000};
  double creator_exponent{1.1};
  std::uint32_t tags{100'000};
  double tag_exponent{1};
  std::uint32_t tags_per_video{10};
  std::uint32_t creator_salts{1};
  std::uint32_t tag_salts{1};
  std::uint32_t page{30};
  double next_page{0};
  Paging paging{Paging::cursor};
  Duration top_refresh{0};
  std::uint32_t counter_shards{1};
  Duration view_batch{0};
  bool rank_by_views{};
  /// The file with the user's own videos, and the names of its columns.
  struct Listed {
    bool on{};
    std::string file{};
    std::string video{"video"};
    std::string creator{"creator"};
    std::string tags{"tags"};
    std::string views{"views"};

    void describe(Fields& f);
  } catalogue{};
  /// A creator whom nobody knew becomes popular.
  struct Rising {
    bool on{};
    Duration at{0};                 ///< when the creator begins to become popular
    Duration over{10'000'000'000};  ///< how long that takes
    double share{0.3};              ///< the creator's share of all requests, in the end
    std::uint32_t videos{100};      ///< how many videos of the creator people watch
  } rising{};

  static constexpr std::array<VideosBy, 4> kOrders{VideosBy::video, VideosBy::creator,
                                                   VideosBy::tag, VideosBy::creator_and_tag};
  static constexpr std::uint32_t kMaxTags = 16;
  static constexpr std::uint32_t kMaxSalts = 64;
  /// The size of a video's entry in an index and in a list: its id, title and views.
  static constexpr Bytes kEntry{100};
  static constexpr Bytes kCounter{16};
  /// The most entries that a place reads for a list.
  static constexpr double kMaxRowsRead = 10'000;
  /// A tag with more than this share of all tags on videos is spread over `tag_salts` places.
  static constexpr double kHotTagShare = 0.01;

  /// Whether a table is partitioned by this property: the videos' own, or an index.
  bool has_table_by(VideosBy by) const;
  /// Whether an index table is partitioned by this property.
  bool indexed(VideosBy by) const { return by != partition_by && has_table_by(by); }
  /// Whether that index is written after the client has its answer.
  bool later(VideosBy by) const { return by != partition_by && index(by) == VideoIndex::later; }
  /// Whether a video has one counter, on the same nodes as the video.
  bool counter_is_colocated() const {
    return partition_by == VideosBy::video && counter_shards == 1;
  }
  void describe(Fields& f);
  /// Says which settings contradict each other or have no effect.
  void check(Objections& problems) const;
  /// Settings that may help against popular tags, creators and videos.
  static std::vector<Remedy> remedies();

  // Compatibility aliases.
  static constexpr auto kMostTags = kMaxTags;
  static constexpr auto kMostParts = kMaxSalts;
  static constexpr auto kMostRead = kMaxRowsRead;
  static constexpr auto kMuchUsed = kHotTagShare;
  bool in_order(VideosBy by) const { return has_table_by(by); }
  bool counted_in_place() const { return counter_is_colocated(); }

 private:
  /// The index in this order, which is not VideosBy::video.
  VideoIndex index(VideosBy by) const;
  void describe_partitioning(Fields& f);
  void describe_lists(Fields& f);
  void report_unused_settings(Objections& problems) const;
};

}  // namespace shardsim
