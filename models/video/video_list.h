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

/// The user's own videos from a file, sorted by views, the most viewed first. Creators and tags are
/// numbered in the order in which the file names them. Takes about 40 bytes for each video, its
/// name, and 4 bytes for each of its tags.
class VideoList {
 public:
  /// Reads the file at `path`. Messages call it `config.file`. Throws UsageError if the file or one
  /// of its lines can't be read.
  VideoList(const std::string& path, const VideoConfig::Listed& config, NameHash hash_of_name);

  std::size_t size() const { return videos_.size(); }
  /// How the file was read, for people.
  const std::string& how_read() const { return read_; }
  Key key(std::size_t i) const;
  std::string_view name(std::size_t i) const { return names_[i]; }
  std::uint64_t views(std::size_t i) const { return videos_[i].views; }
  std::uint32_t creator(std::size_t i) const { return videos_[i].creator; }
  /// The tags of a video: at most VideoConfig::kMostTags, all different.
  std::span<const std::uint32_t> tags(std::size_t i) const {
    const std::size_t first = videos_[i].first_tag;
    const std::size_t end = i + 1 < size() ? videos_[i + 1].first_tag : tags_.size();
    return std::span{tags_}.subspan(first, end - first);
  }
  /// The number of a video in the list. For a video that is not in the list, the number of some
  /// other one, always the same.
  std::size_t number(const Key& video) const;

  std::size_t all_tags() const { return tags_.size(); }
  /// The i-th tag of all: the number of the video that has it, and which of the video's tags it is.
  std::pair<std::size_t, std::size_t> tagged(std::size_t i) const;

  /// How many videos each creator has, and how many each tag has.
  const std::vector<std::uint64_t>& by_creator() const { return by_creator_; }
  const std::vector<std::uint64_t>& by_tag() const { return by_tag_; }

 private:
  struct VideoRecord {
    std::uint64_t views{};
    std::uint32_t first_tag{};  ///< where its tags begin in tags_; they end where the next begin
    std::uint32_t creator{};
  };
  /// Puts the most viewed videos first. Equals stand as in the file.
  void sort_by_views();

  LargeVector<VideoRecord> videos_;
  LargeVector<std::uint32_t> tags_;
  NameTexts names_;
  std::string read_;
  std::vector<std::uint64_t> by_creator_;
  std::vector<std::uint64_t> by_tag_;
  NameNumbers numbers_;
};

}  // namespace shardsim
