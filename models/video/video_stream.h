#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "models/video/catalogue.h"
#include "sim/cluster/workload.h"

namespace shardsim {

/// Turns requests whose keys are videos into requests of the video system. With a catalog file,
/// videos are drawn in proportion to their views. The key of a list request is a video of the
/// listed creator or tag. If a rising creator is configured, a growing share of the requests is
/// redirected to that creator's videos.
class VideoStream final : public DerivedWorkload {
 public:
  /// Dispatches to the request-size function of the request's operation.
  using Ask = void (*)(const VideoStream& stream, Request& request);
  /// `list` is the user's catalog, if there is one.
  VideoStream(std::unique_ptr<Workload> videos, const WorkloadInput& input,
              const VideoConfig& config, std::optional<VideoList> list, Ask ask);

  const Catalogue& catalogue() const { return catalogue_; }

  std::optional<std::uint64_t> last_rank() const override {
    if (last_was_rising_) return {};
    return views_ ? std::optional{rank_} : DerivedWorkload::last_rank();
  }
  const Popularity& popularity() const override {
    return views_ ? popularity_ : DerivedWorkload::popularity();
  }
  double key_count() const override;
  std::optional<Key> key(std::uint64_t i) const override {
    return views_ ? catalogue_.list()->key(i) : DerivedWorkload::key(i);
  }
  std::vector<std::uint64_t> sorted_positions() const override {
    return views_ ? std::vector<std::uint64_t>{} : DerivedWorkload::sorted_positions();
  }
  std::string name_of(const Key& key) const override;
  std::vector<FileRead> files_read() const override {
    std::vector<FileRead> files = DerivedWorkload::files_read();
    if (catalogue_.list() != nullptr) {
      files.push_back({"/video/catalogue/file", catalogue_.list()->how_read()});
    }
    return files;
  }
  // Request sizes: the number and size of the records that an operation reads or writes.
  void video(Request& r) const { r.rows = 1; }
  void counter(Request& r) const {
    r.rows = 1;
    r.value_size = VideoConfig::kCounter;
  }
  void counters(Request& r) const {
    r.rows = config_.counter_shards;
    r.value_size = VideoConfig::kCounter;
  }
  void page(Request& r) const {
    r.rows = config_.page;
    r.value_size = VideoConfig::kEntry;
  }

 protected:
  void shape(Request& request) override;

 private:
  double rising_share(Duration at) const;
  void choose_by_views(Request& request, bool uploads);

  std::span<const Operation> operations_;
  Ask ask_;
  VideoConfig config_;
  Catalogue catalogue_;
  /// Draws catalog videos by their views; empty if the underlying workload chooses the videos.
  std::optional<WeightedNumbers> views_;
  Popularity popularity_;  ///< the popularity of the listed videos
  RandomStream stream_;
  std::uint64_t rank_{};    ///< the popularity rank of the last request's video
  bool last_was_rising_{};  ///< whether the last request was for the rising creator
};

}  // namespace shardsim
