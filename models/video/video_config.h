#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"
#include "sim/engine/units.h"

namespace shardsim {

// Settings of the video system, which models the metadata store of a video site. The primary table
// is partitioned by video id, creator or tag. A query by another property uses either local indexes
// (scatter-gather) or a global secondary index, which is updated synchronously or through an
// outbox. The model also covers sharded and batched view counters, cached top lists and pagination.

/// The partition key of the primary table or of an index. The primary table uses one of the first
/// three.
enum class VideosBy : std::uint8_t { video, creator, tag, creator_and_tag };

/// How a video is found by its id if videos are partitioned by creator or tag.
enum class VideoLookup : std::uint8_t { local, lookup, in_id };

/// The kind of secondary index on a property other than the partition key.
enum class VideoIndex : std::uint8_t {
  local,  ///< each partition indexes its own videos; queries scatter-gather
  /// An index table partitioned by this property, updated synchronously.
  global,
  later,  ///< like global, but updated asynchronously from an outbox
};

/// The pagination method of lists.
enum class Paging : std::uint8_t {
  cursor,  ///< keyset pagination: reads one page, starting after the previous page's last video
  offset,  ///< offset pagination: reads all pages up to the requested one
};

/// The `video` section of a config.
struct VideoConfig {
  VideosBy partition_by{VideosBy::video};
  VideoLookup by_video{VideoLookup::local};
  VideoIndex by_creator{VideoIndex::local};
  VideoIndex by_tag{VideoIndex::local};
  VideoIndex by_creator_and_tag{VideoIndex::local};
  Duration outbox_interval{100'000'000};
  bool outbox_batching{};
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
  /// The user's catalog file and its column names.
  struct Listed {
    bool on{};
    std::string file{};
    std::string video{"video"};
    std::string creator{"creator"};
    std::string tags{"tags"};
    std::string views{"views"};

    void describe(Fields& settings);
  } catalogue{};
  /// A previously unknown creator who goes viral.
  struct Rising {
    bool on{};
    Duration at{0};                 ///< when the creator's share of the requests starts to grow
    Duration over{10'000'000'000};  ///< time until the creator's share of the requests is reached
    double share{0.3};              ///< the creator's final share of the requests
    std::uint32_t videos{100};      ///< number of the creator's videos that are requested
  } rising{};
  /// A tag with more than this share of all tag uses is spread over `tag_salts` partition keys.
  double hot_tag_share{kHotTagShare};
  /// The share of the lists by tag that ask for tag 0, whatever their video.
  double trending_tag{0};
  std::optional<Duration> trending_from{};
  std::optional<Duration> trending_until{};

  static constexpr std::array<VideosBy, 4> kOrders{VideosBy::video, VideosBy::creator,
                                                   VideosBy::tag, VideosBy::creator_and_tag};
  static constexpr std::uint32_t kMaxTags = 16;
  static constexpr std::uint32_t kMaxSalts = 64;
  /// The size of a video's entry in an index and in a list: its id, title and views.
  static constexpr Bytes kEntry{100};
  static constexpr Bytes kCounter{16};
  /// Limit on the entries that one partition reads for a list.
  static constexpr double kMaxRowsRead = 10'000;
  static constexpr double kHotTagShare = 0.01;  ///< the default of `hot_tag_share`

  /// Whether the primary table or a global index is partitioned by this property.
  bool has_table_partitioned_by(VideosBy by) const;
  /// Whether an index table is partitioned by this property.
  bool has_index_table(VideosBy by) const {
    return by != partition_by && has_table_partitioned_by(by);
  }
  /// The kind of index on `by`, which must not be VideosBy::video.
  VideoIndex index_kind(VideosBy by) const;
  /// Whether the index on this property is updated asynchronously.
  bool is_index_asynchronous(VideosBy by) const {
    return by != partition_by && index_kind(by) == VideoIndex::later;
  }
  /// Whether a video has one counter, on the same nodes as the video.
  bool counter_is_colocated() const {
    return partition_by == VideosBy::video && counter_shards == 1;
  }
  void describe(Fields& settings);
  /// Reports contradictory settings and settings without effect.
  void check(Objections& problems) const;
  /// Candidate mitigations for hot tags, creators and videos.
  static std::vector<CandidateChange> candidate_mitigations();

 private:
  void describe_partition_settings(Fields& settings);
  void describe_list_settings(Fields& settings);
  void report_unused_settings(Objections& problems) const;
};

}  // namespace shardsim
