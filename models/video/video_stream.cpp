#include "models/video/video_stream.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "models/store/service.h"
#include "sim/cluster/key_names.h"
#include "sim/config/explain.h"
#include "sim/config/json_value.h"

namespace shardsim {

namespace {

/// Draws videos in proportion to their views. If no video has any, all are drawn equally often.
WeightedNumbers view_weighted_distribution(const VideoList& list) {
  std::vector<std::uint64_t> views(list.size());
  const bool any = list.view_count_of_video(0) > 0;
  for (std::size_t i = 0; i < views.size(); ++i) views[i] = any ? list.view_count_of_video(i) : 1;
  return WeightedNumbers{std::move(views)};
}

/// The key popularity implied by view counts; videos with equal counts form one popularity group.
Popularity popularity_from_view_counts(const WeightedNumbers& views) {
  Popularity p{.groups = {}, .key_count = static_cast<double>(views.size())};
  for (std::uint32_t i = 0; i < views.size(); ++i) {
    const double share = views.probability_of(i);
    if (p.groups.empty() || share != p.groups.back().share_each) p.groups.push_back({share, 0});
    ++p.groups.back().keys;
  }
  return p;
}

/// Stands for a hot tag in the metrics of keys.
Key key_of_hot_tag(std::uint64_t tag) { return {.hash = hash_integer(~tag), .position = tag}; }

}  // namespace

VideoStream::VideoStream(std::unique_ptr<Workload> videos, const WorkloadInput& input,
                         const VideoConfig& config, std::optional<VideoList> list, Ask ask)
    : DerivedWorkload(std::move(videos), input, "video"),
      operations_(input.operations),
      key_names_(input.key_names),
      ask_(ask),
      config_(config),
      catalogue_(list ? Catalogue{config_, *std::move(list)}
                      : Catalogue{config_, DerivedWorkload::key_count()}),
      stream_(input.seed, Purpose::key) {
  if (catalogue_.imported_videos() == nullptr || !DerivedWorkload::key(0))
    return;  // a trace names its videos
  views_ = view_weighted_distribution(*catalogue_.imported_videos());
  popularity_ = popularity_from_view_counts(*views_);
  const double uploads = request_share_of_operation(*this, input.operations, "upload");
  const double new_keys = DerivedWorkload::popularity().key_count - DerivedWorkload::key_count();
  if (uploads == 0 || new_keys <= 0) return;
  for (PopularityGroup& group : popularity_.groups) group.share_each *= 1 - uploads;
  popularity_.groups.push_back({uploads / new_keys, new_keys});
  std::ranges::stable_sort(popularity_.groups, std::greater<>{}, &PopularityGroup::share_each);
  popularity_.key_count += new_keys;
}

std::string VideoStream::keys_identity() const {
  const std::string videos = identity_of_keys(base_workload());
  if (videos.empty() || catalogue_.imported_videos() != nullptr) return {};
  VideoConfig config = config_;
  return videos + compact_json_text(resolved_config_json([&](Fields& f) { config.describe(f); }));
}

double VideoStream::key_count() const {
  return views_ ? static_cast<double>(views_->size()) : DerivedWorkload::key_count();
}

std::string VideoStream::name_of(const Key& key) const {
  if (key == key_of_hot_tag(key.position)) return fmt::format("tag {}", key.position);
  if (!views_) return DerivedWorkload::name_of(key);
  const VideoList& list = *catalogue_.imported_videos();
  const std::size_t number = list.index_of(key);
  return list.key(number).hash == key.hash ? key_label(key_names_, number, list.name(number))
                                           : fmt::format("new video {:016x}", key.hash);
}

void VideoStream::shape(Request& request) {
  const bool uploads = operations_[request.operation.index()].new_key;
  ask_(*this, request);
  if (views_) draw_video_by_view_count(request, uploads);
  // The drawn video's key depends on the seed, so this hash does too.
  const std::uint64_t hash = hash_integer(request.key.hash ^ hash_integer(request.id.value));
  last_was_rising_ = !uploads && uniform_unit_interval(hash) <
                                     chance_of_redirection(
                                         viral_creator_share_at(request.intended_start - kStart));
  request.system_payload() = {.hash = last_was_rising_ ? 1u : 0u, .position = 0};
  if (last_was_rising_) {
    const std::uint64_t video = hash_integer(hash_integer(hash) % config_.rising.videos);
    request.key = {.hash = video, .position = hash_integer(video)};
  }
  last_was_hot_tag_ = false;
  if (operations_[request.operation.index()].access == Access::scan) aim_at_hot_tag(request);
}

void VideoStream::aim_at_hot_tag(Request& request) {
  const bool is_aimed = is_last_request_aimed();
  if (!is_aimed && !catalogue_.is_for_trending_tag(request)) return;
  const std::uint32_t tag = is_aimed ? catalogue_.pick_tag_from_upload(request.key, 0) : 0;
  Catalogue::fix_tag_of(request, tag);
  last_was_hot_tag_ = operations_[request.operation.index()].name == "tag";
  if (last_was_hot_tag_) request.key = key_of_hot_tag(tag);
}

void VideoStream::draw_video_by_view_count(Request& request, bool is_upload) {
  const RandomBits bits =
      stream_.bits({.request = is_last_request_aimed() ? request.key.hash : request.id.value});
  if (is_upload) {
    rank_ = views_->size();
    request.key = {.hash = bits.a, .position = hash_integer(bits.a)};
  } else {
    rank_ = views_->draw(bits.a);
    request.key = catalogue_.imported_videos()->key(rank_);
  }
}

double VideoStream::chance_of_redirection(double viral_share) const {
  if (viral_share == 0 || shares_ == nullptr || views_) return viral_share;
  const double large = shares_->share_of_large_keys();
  return shares_->is_last_key_large() ? (viral_share - (1 - large)) / large
                                      : viral_share / (1 - large);
}

/// The viral creator's share of the requests at a time of the run.
double VideoStream::viral_creator_share_at(Duration time) const {
  const VideoConfig::Rising& r = config_.rising;
  if (!r.on || time < r.at) return 0;
  return time - r.at >= r.over ? r.share : r.share * seconds(time - r.at) / seconds(r.over);
}

}  // namespace shardsim
