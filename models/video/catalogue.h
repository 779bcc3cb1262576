#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "models/store/records/collections.h"
#include "models/video/video_config.h"
#include "models/video/video_list.h"
#include "sim/cluster/types.h"
#include "sim/engine/random.h"

namespace shardsim {

/// A discrete distribution over 0..n-1 with given weights, sampled by inversion with a guide table.
/// Takes 12 to 16 bytes per number; a draw reads about two entries regardless of n.
class WeightedNumbers {
 public:
  /// Builds the distribution from one weight per number. The first weight must be positive, and the
  /// sum must be below 2^64.
  explicit WeightedNumbers(std::vector<std::uint64_t> weights);
  /// Zipf's law: number n of `count` has the weight (n + 1)^-exponent.
  static WeightedNumbers zipf(std::uint32_t count, double exponent);

  std::uint32_t size() const { return static_cast<std::uint32_t>(cumulative_.size()); }
  std::uint32_t draw(std::uint64_t random_bits) const {
    std::uint32_t n = guide_[random_bits >> shift_];
    while (cumulative_[n] < random_bits) ++n;
    return n;
  }
  double probability_of(std::uint32_t number) const {
    const std::uint64_t before = number == 0 ? 0 : cumulative_[number - 1];
    return static_cast<double>(cumulative_[number] - before) * 0x1p-64;
  }

 private:
  std::vector<std::uint64_t> cumulative_;  ///< CDF scaled to 2^64, inclusive
  /// Guide table: first CDF index to search, indexed by the top random bits.
  std::vector<std::uint32_t> guide_;
  int shift_;
};

/// The video of a request.
struct Video {
  Key key{};
  bool rising{};  ///< whether it belongs to the creator who goes viral; see VideoConfig::Rising

  static Video from_request(const Request& request) {
    return {.key = request.key, .rising = request.system_payload().hash != 0};
  }
};

/// The videos of one creator or tag, which share a partition key (or several, if salted) in a table
/// partitioned by that property.
struct VideoGroup {
  std::uint64_t id{};
  std::uint32_t places{1};  ///< number of partition keys (salts)
  double videos{};          ///< expected number of videos of this creator or tag

  /// An arbitrary record key with the partition key of this salt, for routing.
  Key routing_key(std::uint32_t salt_index) const {
    return salted_key(salt_index, id + salt_index);
  }
  Key record_key_of(const Key& video) const {
    return salted_key(video.hash % places, hash_integer(video.hash ^ id));
  }
  bool has_partition_key_of(const Key& record) const;
  Key salted_key(std::uint64_t salt, std::uint64_t record) const {
    return Collections{}.record_key_under_partition_key(
        Collections{}.salted_partition_key_index(id, salt, places), record);
  }
};

/// The query plan for one page of a video list.
struct Listing {
  VideosBy order{};       ///< table to read; scatter-gather if no table is partitioned this way
  VideoGroup group{};     ///< the creator or tag whose videos are scanned
  double shown{1};        ///< selectivity: share of the scanned videos that match
  std::uint32_t page{1};  ///< the page's number, from 1

  std::uint64_t page_id() const { return group.id + page - 1; }
  /// The number of index entries that one partition reads for the page; at most
  /// VideoConfig::kMaxRowsRead.
  double rows_per_partition(const VideoConfig& config) const;
  /// The entries from the first that the page reads to the end of the list; at least 1.
  double remaining_rows(const VideoConfig& config) const;
};

/// The creator and tags of each video, either derived from the video's key without being stored, or
/// read from the user's catalog file. Creators and tags are numbered from 0.
class Catalogue {
 public:
  struct Tags {
    /// The video's distinct tag ids; the first n are valid.
    std::array<std::uint32_t, VideoConfig::kMaxTags> all{};
    std::uint32_t n{};

    std::uint32_t operator[](std::uint32_t i) const { return all[i]; }
    bool has(std::uint32_t tag) const {
      return std::find(all.begin(), all.begin() + n, tag) != all.begin() + n;
    }
  };

  Catalogue(const VideoConfig& config, double videos);
  Catalogue(const VideoConfig& config, VideoList videos);

  VideoGroup videos_of_same_creator(const Video& video) const;
  VideoGroup videos_with_tag(std::uint32_t tag) const;
  /// The videos of this video's creator that have this tag, which is one of the video's own.
  VideoGroup creator_videos_with_tag(const Video& video, std::uint32_t tag) const;
  /// The most videos under one partition key of a table that is partitioned this way.
  double largest_partition(VideosBy by) const;
  /// The tags of a video after its last edit, whose number is `last_edit_number`; 0: it was never
  /// edited. An edit replaces the last tag.
  Tags tags(const Key& video, std::uint64_t last_edit_number = 0) const;
  /// One of a video's original tags, or a random tag if the video has none.
  std::uint32_t pick_tag_from_upload(const Key& video, std::uint64_t random_bits) const;
  /// The tag whose videos a request lists.
  std::uint32_t requested_tag(const Request& request) const {
    if (const std::optional<std::uint32_t> tag = fixed_tag_of(request)) return *tag;
    return is_for_trending_tag(request)
               ? 0
               : pick_tag_from_upload(request.key, hash_integer(request.id.value));
  }
  bool is_for_trending_tag(const Request& request) const {
    const Duration time = request.intended_start - kStart;
    if (time < config_.trending_from.value_or(time) ||
        time >= config_.trending_until.value_or(Duration::max()))
      return false;
    return uniform_unit_interval(hash_integer(~hash_integer(request.id.value))) <
           config_.trending_tag;
  }
  /// A request may carry its tag, instead of drawing one of its video.
  static void fix_tag_of(Request& request, std::uint32_t tag) {
    request.system_payload().position = std::uint64_t{tag} + 1;
  }
  static std::optional<std::uint32_t> fixed_tag_of(const Request& request) {
    if (request.system_payload().position == 0) return {};
    return static_cast<std::uint32_t>(request.system_payload().position - 1);
  }
  std::string name_of_creator(const Video& video) const;

  // Query plans for listing videos by the creator of the request's video, by one of that video's
  // tags, or by both.
  Listing plan_creator_listing(const Request& request) const;
  Listing plan_tag_listing(const Request& request) const;
  Listing plan_creator_and_tag_listing(const Request& request) const;

  /// The mean number of tags per video; video_tag_pair_count() is the number of (video, tag) pairs.
  double mean_tags_per_video() const { return mean_tags_; }
  double video_tag_pair_count() const { return videos_ * mean_tags_; }
  double video_count() const { return videos_; }
  /// The i-th (video, tag) pair, as the video's number and the tag's index within the video. The
  /// first n pairs are a fair sample for any n.
  std::pair<std::uint64_t, std::uint64_t> video_tag_pair(std::uint64_t pair_index) const;
  /// The videos imported from the user's catalog file; null if videos are generated.
  const VideoList* imported_videos() const { return list_ ? &*list_ : nullptr; }

 private:
  void add_random_tag(Tags& video_tags, std::uint64_t random_bits) const;
  Tags first_tags_at_upload(const Key& video, std::uint32_t tag_count) const;
  std::uint32_t creator_of(const Video& video) const;
  Listing draw_page_number(Listing list, const Request& request) const;

  const VideoConfig& config_;
  double videos_;
  double mean_tags_;
  WeightedNumbers creators_;
  WeightedNumbers tags_;
  std::optional<VideoList> list_;
};

}  // namespace shardsim
