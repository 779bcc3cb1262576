#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "models/video/catalogue.h"
#include "sim/cluster/identified_keys.h"
#include "sim/cluster/key_shares.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// Turns requests whose keys are videos into requests of the video system. With a catalog file,
/// videos are drawn in proportion to their views. The key of a list request is a video of the
/// listed creator or tag. If a rising creator is configured, a growing share of the requests is
/// redirected to that creator's videos.
class VideoStream final : public DerivedWorkload, public IdentifiedKeys {
 public:
  /// Dispatches to the request-size function of the request's operation.
  using Ask = void (*)(const VideoStream& stream, Request& request);
  /// `list` is the user's catalog, if there is one.
  VideoStream(std::unique_ptr<Workload> videos, const WorkloadInput& input,
              const VideoConfig& config, std::optional<VideoList> list, Ask ask);

  const Catalogue& catalogue() const { return catalogue_; }

  std::optional<std::uint64_t> last_rank() const override {
    if (last_was_rising_ || last_was_hot_tag_) return {};
    return views_ ? std::optional{rank_} : DerivedWorkload::last_rank();
  }
  const Popularity& popularity() const override {
    return views_ ? popularity_ : DerivedWorkload::popularity();
  }
  double key_count() const override;
  /// Also identifies the creators and tags of the videos.
  std::string keys_identity() const override;
  std::optional<Key> key(std::uint64_t key_index) const override {
    return views_ ? catalogue_.imported_videos()->key(key_index) : DerivedWorkload::key(key_index);
  }
  std::vector<std::uint64_t> sorted_positions() const override {
    return views_ ? std::vector<std::uint64_t>{} : DerivedWorkload::sorted_positions();
  }
  std::string name_of(const Key& key) const override;
  std::vector<FileRead> files_read() const override {
    std::vector<FileRead> files = DerivedWorkload::files_read();
    if (catalogue_.imported_videos() != nullptr) {
      files.push_back({"/video/catalog/file", catalogue_.imported_videos()->parse_summary()});
    }
    return files;
  }
  // Request sizes: the number and size of the records that an operation reads or writes.
  void set_video_record_size(Request& request) const { request.rows = 1; }
  void set_counter_write_size(Request& request) const {
    request.rows = 1;
    request.value_size = VideoConfig::kCounter;
  }
  void set_counter_read_size(Request& request) const {
    request.rows = config_.counter_shards;
    request.value_size = VideoConfig::kCounter;
  }
  void set_list_page_size(Request& request) const {
    request.rows = config_.page;
    request.value_size = VideoConfig::kEntry;
  }

 protected:
  void shape(Request& request) override;

 private:
  double viral_creator_share_at(Duration time) const;
  /// The probability that the last request goes to the viral creator, who takes the requests of
  /// lasting large keys only if the others do not suffice.
  double chance_of_redirection(double viral_share) const;
  /// Gives a list of the trending tag, or an aimed one, its tag, and a tag list also its key.
  void aim_at_hot_tag(Request& request);
  void draw_video_by_view_count(Request& request, bool is_upload);

  std::span<const Operation> operations_;
  KeyNames* key_names_;
  Ask ask_;
  VideoConfig config_;
  Catalogue catalogue_;
  /// Draws catalog videos by their views; empty if the underlying workload chooses the videos.
  std::optional<WeightedNumbers> views_;
  Popularity popularity_;  ///< key popularity of the videos in the catalog file
  RandomStream stream_;
  const KeyShares* shares_{dynamic_cast<const KeyShares*>(&base_workload())};  ///< null for a trace
  std::uint64_t rank_{};    ///< the popularity rank of the last request's video
  bool last_was_rising_{};  ///< whether the last request was for the creator who goes viral
  bool last_was_hot_tag_{};
};

}  // namespace shardsim
