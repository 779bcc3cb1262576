#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "models/video/video_config.h"
#include "sim/cluster/types.h"
#include "sim/engine/memory.h"
#include "sim/records/names.h"

namespace shardsim {

/// A video catalog read from the user's file, sorted by descending views. Creators and tags are
/// numbered in order of first appearance. Takes about 40 bytes per video, plus its name and 4 bytes
/// per tag.
class VideoList {
 public:
  /// Reads the file at `path`; `config.file` is its name in messages. Throws UsageError if the file
  /// is unreadable or malformed.
  VideoList(const std::string& path, const VideoConfig::Listed& config, NameHash hash_of_name);

  std::size_t size() const { return videos_.size(); }
  /// A human-readable summary of how the file was parsed.
  const std::string& parse_summary() const { return read_; }
  Key key(std::size_t video_index) const;
  std::string_view name(std::size_t video_index) const { return names_[video_index]; }
  std::uint64_t view_count_of_video(std::size_t video_index) const {
    return videos_[video_index].views;
  }
  std::uint32_t creator_id_of_video(std::size_t video_index) const {
    return videos_[video_index].creator;
  }
  /// The distinct tags of a video; at most VideoConfig::kMaxTags.
  std::span<const std::uint32_t> tags(std::size_t video_index) const {
    const std::size_t first = videos_[video_index].first_tag;
    const std::size_t end =
        video_index + 1 < size() ? videos_[video_index + 1].first_tag : tags_.size();
    return std::span{tags_}.subspan(first, end - first);
  }
  /// The index of a video in the list. An unknown video maps deterministically to a listed one.
  std::size_t index_of(const Key& video) const;

  std::size_t video_tag_pair_count() const { return tags_.size(); }
  /// The i-th (video, tag) pair, as the video's index and the tag's index within the video.
  std::pair<std::size_t, std::size_t> video_tag_pair(std::size_t pair_index) const;

  /// How many videos each creator has, and how many each tag has.
  const std::vector<std::uint64_t>& video_counts_by_creator() const { return by_creator_; }
  const std::vector<std::uint64_t>& video_counts_by_tag() const { return by_tag_; }

 private:
  struct VideoRecord {
    std::uint64_t views{};
    std::uint32_t first_tag{};  ///< offset of the video's tags in tags_
    std::uint32_t creator{};
  };
  /// Stable sort by descending views.
  void sort_by_views();

  LargeVector<VideoRecord> videos_;
  LargeVector<std::uint32_t> tags_;
  NameTexts names_;
  std::string read_;
  std::vector<std::uint64_t> by_creator_;
  std::vector<std::uint64_t> by_tag_;
  NameIdTable numbers_;
};

}  // namespace shardsim
