#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "models/store/collections.h"
#include "models/video/video_config.h"
#include "models/video/video_list.h"
#include "sim/cluster/types.h"

namespace shardsim {

/// Draws numbers from 0 on, each in proportion to its weight. Takes 12 to 16 bytes for each number;
/// a draw reads about two entries, however many numbers there are.
class WeightedNumbers {
 public:
  /// The first weight is above 0, and the sum of all is below 2^64.
  explicit WeightedNumbers(std::vector<std::uint64_t> weights);
  /// Zipf's law: number n of `count` has the weight (n + 1)^-exponent.
  static WeightedNumbers zipf(std::uint32_t count, double exponent);

  std::uint32_t size() const { return static_cast<std::uint32_t>(cumulative_.size()); }
  std::uint32_t draw(std::uint64_t bits) const {
    std::uint32_t n = guide_[bits >> shift_];
    while (cumulative_[n] < bits) ++n;
    return n;
  }
  double share(std::uint32_t number) const {
    const std::uint64_t before = number == 0 ? 0 : cumulative_[number - 1];
    return static_cast<double>(cumulative_[number] - before) * 0x1p-64;
  }

 private:
  std::vector<std::uint64_t> cumulative_;  ///< by number: the largest random bits that draw it
  std::vector<std::uint32_t> guide_;  ///< by the first random bits: the first number to look at
  int shift_;
};

/// The video of a request.
struct Video {
  Key key{};
  bool rising{};  ///< whether the rising creator made it; see VideoConfig::Rising

  static Video of(const Request& r) { return {.key = r.key, .rising = r.detail().hash != 0}; }
};

/// The videos of a creator, or of a tag. They lie together in a table that is partitioned by
/// creator or by tag.
struct VideoGroup {
  std::uint64_t id{};
  std::uint32_t places{1};  ///< over how many partition keys the videos are spread
  double videos{};          ///< about how many videos there are

  /// Some record of a place, to find the nodes that hold the place.
  Key any_record(std::uint32_t i) const { return key(i, id + i); }
  Key record(const Key& video) const {
    return key(video.hash % places, spread_bits(video.hash ^ id));
  }
  Key key(std::uint64_t place, std::uint64_t record) const {
    return Collections{}.in(Collections{}.salted(id, place, places), record);
  }

  // Compatibility aliases.
  Key place(std::uint32_t i) const { return any_record(i); }
};

/// A page of a list of videos, and what a request reads for it.
struct Listing {
  VideosBy order{};    ///< which table is read; if no table has this order, every partition is read
  VideoGroup group{};  ///< the creator or tag whose videos are looked through
  double shown{1};     ///< the share of the group's videos that belong to the list
  std::uint32_t page{1};  ///< the page's number, from 1

  /// How many entries one place, or one partition, reads for the page: at most
  /// VideoConfig::kMostRead.
  double rows_each(const VideoConfig& config) const;
  /// How many entries `places` places read together: no more than there are.
  std::uint32_t rows(const VideoConfig& config, double places) const;
};

/// Knows who made a video, and which tags it has. Both are computed from the video's key and never
/// stored, or come from the user's list. Creators and tags are numbers from 0.
class Catalogue {
 public:
  struct Tags {
    std::array<std::uint32_t, VideoConfig::kMaxTags> all{};  ///< the tags, which are all different
    std::uint32_t n{};

    std::uint32_t operator[](std::uint32_t i) const { return all[i]; }
    bool has(std::uint32_t tag) const {
      return std::find(all.begin(), all.begin() + n, tag) != all.begin() + n;
    }
  };

  Catalogue(const VideoConfig& config, double videos);
  Catalogue(const VideoConfig& config, VideoList videos);

  VideoGroup by_creator(const Video& video) const;
  VideoGroup by_tag(std::uint32_t tag) const;
  /// The videos of this video's creator that have this tag, which is one of the video's own.
  VideoGroup by_creator_and_tag(const Video& video, std::uint32_t tag) const;
  /// The tags of a video after its last edit, whose number is `edit`; 0: it was never edited. An
  /// edit replaces the last tag.
  Tags tags(const Key& video, std::uint64_t edit = 0) const;
  /// One of a video's tags before any edit. If the video has none, a tag of other videos.
  std::uint32_t tag(const Key& video, std::uint64_t which) const;

  // What a request reads that lists videos: those of the creator of its key, of a tag that its
  // client has seen there, or of both.
  Listing list_of_creator(const Request& request) const;
  Listing list_of_tag(const Request& request) const;
  Listing list_of_creator_and_tag(const Request& request) const;

  /// How many pairs of a video and one of its tags there are.
  double mean_tags() const { return mean_tags_; }
  double all_tags() const { return videos_ * mean_tags_; }
  double videos() const { return videos_; }
  /// The i-th pair of a video and one of its tags: the video's number, and which of its tags it is.
  /// The first n pairs are a fair sample for any n.
  std::pair<std::uint64_t, std::uint64_t> tagged(std::uint64_t i) const;
  /// The user's list; null if videos are drawn.
  const VideoList* list() const { return list_ ? &*list_ : nullptr; }

  // Compatibility aliases.
  Listing list_of_both(const Request& r) const { return list_of_creator_and_tag(r); }

 private:
  void add_tag(Tags& to, std::uint64_t bits) const;
  Tags first_tags(const Key& video, std::uint32_t n) const;
  std::uint32_t requested_tag(const Request& r) const {
    return tag(r.key, spread_bits(r.id.value));
  }
  Listing draw_page(Listing list, const Request& request) const;

  const VideoConfig& config_;
  double videos_;
  double mean_tags_;
  WeightedNumbers creators_;
  WeightedNumbers tags_;
  std::optional<VideoList> list_;
};

}  // namespace shardsim
