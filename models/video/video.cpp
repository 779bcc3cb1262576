#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <span>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "models/store/index_writes.h"
#include "models/store/node_fetch_cache.h"
#include "models/store/operation_rows.h"
#include "models/store/outbox.h"
#include "models/systems.h"
#include "models/video/video_indexes.h"
#include "models/video/video_stream.h"
#include "sim/cluster/system_fit.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/workload.h"
#include "sim/config/config_writer.h"
#include "sim/engine/error.h"
#include "sim/metrics/open_times.h"
#include "sim/records/input_file.h"

namespace shardsim {

namespace {

/// Counters of the video system since the end of the warm-up.
struct VideoCounts {
  std::uint64_t views{};       ///< views that were added to counters
  std::uint64_t views_lost{};  ///< views that a crash lost before they were written
  std::uint64_t cached{};      ///< top lists served from a node's cache
};

/// Writes the metrics of the `video` system to `sink`. `in_outbox` is the outbox backlog, and `lag`
/// the time until a change has reached all indexes.
void describe_video_metrics(const VideoCounts& counts, std::uint64_t in_outbox,
                            const IndexFaults& faults, const KaplanMeier& lag, MetricSink& sink) {
  sink.integer("views_counted", counts.views, "Views written to the counters.");
  sink.more_is_better();
  sink.integer("views_lost", counts.views_lost, "Buffered views lost in a crash.");
  sink.mark_as_harm({HarmKind::data_loss, "buffered views lost"});
  sink.integer("remembered_lists", counts.cached,
               "Top lists served from a node's cache (top_refresh).");
  sink.mark_as_harm({HarmKind::stale_reads, "top lists that may be stale"});
  sink.integer("index_backlog", in_outbox, "Changes pending in the outbox at the end of the run.");
  sink.called("the index backlog");
  sink.mark_as_background_work(Background::backlog, "index backlog");
  sink.integer("without_entry", faults.missing,
               "Videos not yet in every index at the end of the run.");
  sink.integer("left_over_entries", faults.left_over,
               "Stale index entries at the end of the run: the video no longer has the tag, and "
               "the deletion is pending.");
  describe_lag("index_lag_us", lag,
               "Time from a change's acknowledgment until all indexes have it.", sink,
               "all indexes have a change", "p99 index lag");
}

constexpr const char* kVideosTable = "videos";
constexpr const char* kViewsTable = "views";

/// An index is named after its setting.
const char* name_of_video_index(VideosBy by) {
  constexpr std::array kNames{"by_video", "by_creator", "by_tag", "by_creator_and_tag"};
  return kNames[static_cast<std::size_t>(by)];
}

/// The initial contents of a table partitioned by `by`.
class InitialVideoKeys final : public Keys {
 public:
  InitialVideoKeys(const Workload& videos, const Catalogue& catalogue, VideosBy by)
      : videos_(videos), catalogue_(catalogue), by_(by) {}

  double count() const override {
    return has_index_entry_per_tag() ? catalogue_.video_tag_pair_count() : videos_.key_count();
  }
  std::optional<Key> key(std::uint64_t key_index) const override {
    const auto [number, which] = has_index_entry_per_tag() ? catalogue_.video_tag_pair(key_index)
                                                           : std::pair{key_index, 0ul};
    const std::optional<Key> video = videos_.key(number);
    if (!video || by_ == VideosBy::video) return video;
    if (by_ == VideosBy::creator)
      return catalogue_.videos_of_same_creator({.key = *video}).record_key_of(*video);
    const std::uint32_t tag = catalogue_.pick_tag_from_upload(*video, which);
    return (by_ == VideosBy::tag ? catalogue_.videos_with_tag(tag)
                                 : catalogue_.creator_videos_with_tag({.key = *video}, tag))
        .record_key_of(*video);
  }
  std::vector<std::uint64_t> sorted_positions() const override {
    if (by_ != VideosBy::video) return {};
    return videos_.sorted_positions();
  }

 private:
  bool has_index_entry_per_tag() const {
    return by_ == VideosBy::tag || by_ == VideosBy::creator_and_tag;
  }

  const Workload& videos_;
  const Catalogue& catalogue_;
  VideosBy by_;
};

/// The video system: a primary table, a table of view counters, and one table per global secondary
/// index. A list query uses the table partitioned by its property, or falls back to scatter-gather.
class VideoService final : public ServiceByRows<VideoService>,
                           private IndexMaintainer<EntryWrites> {
 public:
  using Row = OperationRow<VideoService, VideoConfig, void (VideoStream::*)(Request&) const>;
  static const Row kOperations[];

  VideoService(const StoreConfig& store, const VideoConfig& config, const SystemInput& input);

  void report(SystemReport& report) const override;
  void describe_metrics(MetricSink& sink) const override;
  /// The replicas of the video record, excluding its index entries.
  std::vector<HeldCopy> copies_of(const Request& request) const override;

 protected:
  std::string name_of_partition_key(const Table& table, const Key& record,
                                    const Request& request) const override;

 private:
  // Request routing.
  Route route_to_any_node(const Request& request);
  Route route_to_video(const Request& request) {
    return {videos_, video_key(Video::from_request(request))};
  }
  Route route_by_id(const Request& request);
  Route route_view_increment(const Request& request);
  Route route_to_counter(const Request& request) { return {counters_, request.key}; }
  Route route_to_listing_partition(const Request& request, const Listing& list);
  Route route_creator_list(const Request& request) {
    return route_to_listing_partition(request, catalogue_.plan_creator_listing(request));
  }
  Route route_tag_list(const Request& request);
  Route route_creator_tag_list(const Request& request) {
    return route_to_listing_partition(request, catalogue_.plan_creator_and_tag_listing(request));
  }

  /// The key of an item in a node's volatile memory. It includes the node's incarnation, so a crash
  /// invalidates all of the node's items.
  Key node_memory_item_key(NodeId node, std::uint64_t item_id) const;

  Key video_key(const Video& video) const;
  static Key counter_key(const Key& video, std::uint64_t shard);
  /// Build the Write that increments a view counter, and the Write that stores a video record.
  Write make_view_counter_write(const Request& request) const;
  Write make_video_record_write(const Request& request) const;

  // The pages that reads return.
  void page_of_video(const Request& request, CacheablePage& page) {
    page.set_to_record(*videos_, video_key(Video::from_request(request)));
  }
  void page_of_view_count(const Request& request, CacheablePage& page);
  void page_of_list(const Listing& list, CacheablePage& page);
  void page_of_creator(const Request& request, CacheablePage& page) {
    page_of_list(catalogue_.plan_creator_listing(request), page);
  }
  void page_of_tag(const Request& request, CacheablePage& page) {
    page_of_list(catalogue_.plan_tag_listing(request), page);
  }
  void page_of_creator_and_tag(const Request& request, CacheablePage& page);
  void log_change_of_local_lists(const Video& video, CachedPages& pages) const;

  // The records that writes change.
  void writes_of_upload_or_edit(const Request& request, std::vector<Write>& writes) const {
    writes.push_back(make_video_record_write(request));
    indexes_.append_index_writes(request, is_edit(request), writes);
  }
  void writes_of_view(const Request& request, std::vector<Write>& writes) const;
  bool is_edit(const Request& request) const {
    return access_of(request) == Access::read_and_write;
  }

  Task<Reply> get_video(CoordinatedRequest coordinated);
  Task<Reply> list_videos_of_creator(CoordinatedRequest coordinated) {
    return read_list_page(coordinated, catalogue_.plan_creator_listing(coordinated.request()));
  }
  Task<Reply> list_videos_of_creator_and_tag(CoordinatedRequest coordinated) {
    return read_list_page(coordinated,
                          catalogue_.plan_creator_and_tag_listing(coordinated.request()));
  }
  Task<Reply> list_top_videos_of_tag(CoordinatedRequest coordinated) {
    const Listing listing = catalogue_.plan_tag_listing(coordinated.request());
    return config_.top_refresh > Duration{0} ? read_top_list_through_cache(coordinated, listing)
                                             : read_list_page(coordinated, listing);
  }
  Task<Reply> get_video_via_lookup_table(CoordinatedRequest coordinated);
  Task<Reply> read_list_page(CoordinatedRequest coordinated, const Listing& list);
  Task<Reply> read_top_list_through_cache(CoordinatedRequest coordinated, Listing listing);
  Task<Reply> read_view_count(CoordinatedRequest coordinated);

  Task<Reply> upload_video(CoordinatedRequest coordinated) {
    return write_record_and_indexes(coordinated, make_video_record_write(coordinated.request()));
  }
  Task<Reply> edit_video(CoordinatedRequest coordinated);
  Task<Reply> count_view(CoordinatedRequest coordinated) {
    return config_.view_batch > Duration{0}
               ? buffer_view(coordinated)
               : write_record_and_indexes(coordinated,
                                          make_view_counter_write(coordinated.request()));
  }
  Task<Reply> write_record_and_indexes(CoordinatedRequest coordinated, Write record_write) {
    return outbox_.write_with_indexes<EntryWrites>(coordinated, record_write, this);
  }
  VideoIndexes::Due index_writes_after(const Request& request, const Write& record,
                                       const Reply& written) override;
  void on_index_writes_completed(const EntryWrites& change) override {
    indexes_.mark_writes_completed(change);
  }
  /// The index writes that update top-list rankings after a view.
  VideoIndexes::Due ranking_index_writes_for_view(const Request& request) const;
  Task<Reply> buffer_view(CoordinatedRequest coordinated);
  Process flush_buffered_views(Attempt attempt, NodeId node);

  const VideoConfig& config_;
  const Catalogue& catalogue_;
  std::vector<std::unique_ptr<Keys>> at_start_;  ///< the initial records of each table
  VideoIndexes indexes_;
  Table* videos_{};
  Table* counters_{};
  Outbox outbox_;
  KeyMap<std::uint64_t> batches_;                            ///< buffered views per node and video
  NodeFetchCache top_lists_{config_.top_refresh, cluster_};  ///< by tag and page
  /// Scratch buffer, reused so that requests do not allocate.
  std::vector<Key> scan_keys_;
  VideoCounts counts_;
};

VideoService::VideoService(const StoreConfig& store, const VideoConfig& config,
                           const SystemInput& input)
    : ServiceByRows(input, store, video_store.operations),
      config_(config),
      catalogue_(dynamic_cast<const VideoStream&>(input.workload).catalogue()),
      indexes_(config, catalogue_),
      outbox_(*this, config.outbox_interval, config.outbox_batching) {
  const auto add = [&](const char* name, VideosBy by, Bytes record) {
    at_start_.push_back(std::make_unique<InitialVideoKeys>(input.workload, catalogue_, by));
    const bool alone = by == VideosBy::video;
    return &add_table(name, *at_start_.back(), record,
                      alone ? KeyScheme::partition_by_whole_key() : Collections{}.scheme());
  };
  videos_ = add(kVideosTable, config.partition_by, input.workload.mean_value_size());
  for (const VideosBy by : VideoConfig::kOrders) {
    if (!config.has_table_partitioned_by(by)) continue;
    indexes_.table_partitioned_by(by) =
        by == config.partition_by ? videos_ : add(name_of_video_index(by), by, VideoConfig::kEntry);
    indexes_.table_partitioned_by(by)->count_inserts_of(operation_named("upload"));
  }
  counters_ = add(kViewsTable, VideosBy::video, VideoConfig::kCounter);
  cluster_.counters().add(counts_);
}

void VideoService::report(SystemReport& report) const {
  Service::report(report);
  report.diverted = true;  // not all requests are routed by their video
  if (config_.rising.on) report.load_shift = kStart + config_.rising.at;
}

void VideoService::describe_metrics(MetricSink& sink) const {
  describe_video_metrics(counts_, outbox_.pending_record_count(), indexes_.count_inconsistencies(),
                         outbox_.lag_including_pending(), sink);
}

std::vector<HeldCopy> VideoService::copies_of(const Request& request) const {
  return videos_->shards().replica_versions_of(video_key(Video::from_request(request)));
}

// Keys and routing.

Key VideoService::video_key(const Video& video) const {
  if (config_.partition_by == VideosBy::video) return video.key;
  const VideoGroup group =
      config_.partition_by == VideosBy::creator
          ? catalogue_.videos_of_same_creator(video)
          : catalogue_.videos_with_tag(catalogue_.pick_tag_from_upload(video.key, 0));
  return group.record_key_of(video.key);
}

Key VideoService::counter_key(const Key& video, std::uint64_t shard) {
  if (shard == 0) return video;
  const std::uint64_t id = hash_integer(video.hash + shard);
  return {.hash = id, .position = id};
}

void VideoService::writes_of_view(const Request& request, std::vector<Write>& writes) const {
  if (config_.view_batch > Duration{0}) return;
  writes.push_back(make_view_counter_write(request));
  const VideoIndexes::Due due = ranking_index_writes_for_view(request);
  const std::span<const Write> ranks = (due.now.n > 0 ? due.now : due.later).pending_writes();
  writes.insert(writes.end(), ranks.begin(), ranks.end());
}

Write VideoService::make_view_counter_write(const Request& request) const {
  const std::uint64_t shard = hash_integer(request.id.value) % config_.counter_shards;
  return {counters_, counter_key(request.key, shard), VideoConfig::kCounter};
}
Write VideoService::make_video_record_write(const Request& request) const {
  return {videos_, video_key(Video::from_request(request)), request.value_size};
}

Key VideoService::node_memory_item_key(NodeId node, std::uint64_t item_id) const {
  const std::uint64_t incarnation =
      (std::uint64_t{cluster_[node].incarnation()} << 32) | node.value;
  return {.hash = item_id ^ hash_integer(incarnation), .position = 0};
}

Route VideoService::route_to_any_node(const Request& request) {
  const std::uint64_t hash = hash_integer(request.id.value);
  return {videos_, {.hash = hash, .position = hash}};
}

Route VideoService::route_by_id(const Request& request) {
  if (config_.partition_by != VideosBy::video) {
    if (config_.by_video == VideoLookup::local) return route_to_any_node(request);
    if (config_.by_video == VideoLookup::lookup)
      return {indexes_.table_partitioned_by(VideosBy::video), request.key};
  }
  return route_to_video(request);
}

Route VideoService::route_view_increment(const Request& request) {
  if (config_.view_batch > Duration{0}) return route_to_any_node(request);
  return {counters_, make_view_counter_write(request).key};
}

Route VideoService::route_to_listing_partition(const Request& request, const Listing& list) {
  Table* const index = indexes_.table_partitioned_by(list.order);
  if (index == nullptr) return route_to_any_node(request);
  const std::uint64_t hash = hash_integer(request.id.value);
  return {index, list.group.routing_key(static_cast<std::uint32_t>(hash % list.group.places))};
}

Route VideoService::route_tag_list(const Request& request) {
  const Listing list = catalogue_.plan_tag_listing(request);
  // With top-list caching, route all requests for a tag to the same nodes.
  const bool cached =
      indexes_.table_partitioned_by(list.order) == nullptr && config_.top_refresh > Duration{0};
  return cached ? Route{videos_, list.group.routing_key(0)}
                : route_to_listing_partition(request, list);
}

std::string VideoService::name_of_partition_key(const Table& table, const Key& record,
                                                const Request& request) const {
  const Video video = Video::from_request(request);
  const auto is_partitioned_by = [&](VideosBy by) {
    return &table == indexes_.table_partitioned_by(by);
  };
  if (is_partitioned_by(VideosBy::creator)) return catalogue_.name_of_creator(video);
  const bool by_tag = is_partitioned_by(VideosBy::tag);
  if (!by_tag && !is_partitioned_by(VideosBy::creator_and_tag)) {
    return video.rising ? "a video of the rising creator" : name_of_workload_key(video.key);
  }
  const Catalogue::Tags tags = catalogue_.tags(video.key);
  for (const std::uint32_t tag : std::span{tags.all}.first(tags.n)) {
    const VideoGroup group =
        by_tag ? catalogue_.videos_with_tag(tag) : catalogue_.creator_videos_with_tag(video, tag);
    if (!group.has_partition_key_of(record)) continue;
    return by_tag ? fmt::format("tag {}", tag)
                  : fmt::format("{} and tag {}", catalogue_.name_of_creator(video), tag);
  }
  return {};
}

// Reads.

void VideoService::page_of_view_count(const Request& request, CacheablePage& page) {
  page.set_to_record(*counters_, request.key);
  for (std::uint32_t i = 1; i < config_.counter_shards; ++i)
    page.records.push_back(counter_key(request.key, i));
}

void VideoService::page_of_list(const Listing& list, CacheablePage& page) {
  page.table = indexes_.table_partitioned_by(list.order);
  page.id = list.group.id + list.page;
  if (page.table == nullptr) return page.set_to_scan(*videos_, page.id, list.group.id);
  for (std::uint32_t i = 0; i < list.group.places; ++i)
    page.collections.push_back(list.group.routing_key(i));
}

/// The list may be filtered from that of the creator or of the tag.
void VideoService::page_of_creator_and_tag(const Request& request, CacheablePage& page) {
  Listing list = catalogue_.plan_creator_and_tag_listing(request);
  const VideoGroup both = catalogue_.creator_videos_with_tag(Video::from_request(request),
                                                             catalogue_.requested_tag(request));
  if (indexes_.table_partitioned_by(list.order) == nullptr) list.group = both;
  page_of_list(list, page);
  page.id = both.id + list.page;
}

void VideoService::log_change_of_local_lists(const Video& video, CachedPages& pages) const {
  const auto is_local = [this](VideosBy by) { return !config_.has_table_partitioned_by(by); };
  if (is_local(VideosBy::creator)) pages.log_change(catalogue_.videos_of_same_creator(video).id);
  if (!is_local(VideosBy::tag)) return;
  const Catalogue::Tags tags = catalogue_.tags(video.key);
  for (const std::uint32_t tag : std::span{tags.all}.first(tags.n)) {
    pages.log_change(catalogue_.videos_with_tag(tag).id);
    pages.log_change(catalogue_.creator_videos_with_tag(video, tag).id);
  }
}

Task<Reply> VideoService::get_video(CoordinatedRequest coordinated) {
  const Request& r = coordinated.request();
  if (config_.partition_by != VideosBy::video) {
    if (config_.by_video == VideoLookup::local)
      return videos_->scan_all(coordinated, 1, r.value_size);
    if (config_.by_video == VideoLookup::lookup) return get_video_via_lookup_table(coordinated);
  }
  return videos_->get(coordinated, video_key(Video::from_request(r)), r.value_size);
}

Task<Reply> VideoService::get_video_via_lookup_table(CoordinatedRequest coordinated) {
  const Request& r = coordinated.request();
  const Reply where = co_await indexes_.table_partitioned_by(VideosBy::video)
                          ->get(coordinated, r.key, VideoConfig::kEntry);
  if (!where.is_success()) co_return where;
  const Reply found =
      co_await videos_->get(coordinated, video_key(Video::from_request(r)), r.value_size);
  co_return merge_index_and_record_replies(where, found);
}

/// Reads one page of a list from every partition that holds part of it. The global top n are among
/// each partition's top n, so each partition reads up to n entries.
Task<Reply> VideoService::read_list_page(CoordinatedRequest coordinated, const Listing& list) {
  Table* const index = indexes_.table_partitioned_by(list.order);
  if (index == nullptr) {
    const double rows = std::ceil(list.rows_per_partition(config_));
    return videos_->scan_all(coordinated, list.total_rows_read(config_, INT32_MAX / rows),
                             VideoConfig::kEntry,
                             ScanLimits{.rows_read = static_cast<std::uint32_t>(rows)});
  }
  scan_keys_.clear();
  for (std::uint32_t i = 0; i < list.group.places; ++i)
    scan_keys_.push_back(list.group.routing_key(i));
  return index->scan_partitions_of_keys(coordinated, scan_keys_,
                                        list.total_rows_read(config_, list.group.places),
                                        VideoConfig::kEntry);
}

Task<Reply> VideoService::read_top_list_through_cache(CoordinatedRequest coordinated,
                                                      Listing listing) {
  const NodeId node = coordinated.coordinator;
  const std::uint64_t list = listing.group.id + listing.page - 1;
  if (top_lists_.find(node, list, simulation().now()) != nullptr) {
    ++counts_.cached;
    co_return Reply{};
  }
  // This request refreshes the cached list; meanwhile others get the stale one.
  if (top_lists_.has_any_version(node, list))
    top_lists_.insert_or_refresh(node, list, simulation().now(), 0);
  const Reply found = co_await read_list_page(coordinated, listing);
  if (found.is_success()) top_lists_.insert_or_refresh(node, list, simulation().now(), 0);
  co_return found;
}

Task<Reply> VideoService::read_view_count(CoordinatedRequest coordinated) {
  scan_keys_.clear();
  for (std::uint32_t i = 0; i < config_.counter_shards; ++i) {
    scan_keys_.push_back(counter_key(coordinated.request().key, i));
  }
  return counters_->scan_partitions_of_keys(coordinated, scan_keys_, config_.counter_shards,
                                            VideoConfig::kCounter);
}

// Writes.

Task<Reply> VideoService::edit_video(CoordinatedRequest coordinated) {
  const Reply found = co_await get_video(coordinated);
  if (!found.is_success()) co_return found;
  const Reply written = co_await write_record_and_indexes(
      coordinated, make_video_record_write(coordinated.request()));
  co_return merge_read_and_write_replies(found, written);
}

VideoIndexes::Due VideoService::index_writes_after(const Request& request, const Write& record,
                                                   const Reply& written) {
  if (record.table == counters_) {
    ++counts_.views;
    return ranking_index_writes_for_view(request);
  }
  if (CachedPages* pages = videos_->cached_pages())
    log_change_of_local_lists(Video::from_request(request), *pages);
  return indexes_.record_video_change(request, Version{written.version},
                                      is_edit(request) ? request.id.value + 1 : 0);
}

Task<Reply> VideoService::buffer_view(CoordinatedRequest coordinated) {
  std::uint64_t& batch =
      batches_.add(node_memory_item_key(coordinated.coordinator, coordinated.request().key.hash));
  if (++batch == 1) flush_buffered_views(*coordinated.attempt, coordinated.coordinator);
  co_return Reply{};
}

Process VideoService::flush_buffered_views(Attempt attempt, NodeId node) {
  attempt = make_background_attempt(attempt);
  const Key batch = node_memory_item_key(node, attempt.request.key.hash);
  co_await simulation().until(simulation().now() + config_.view_batch);
  const std::uint64_t views = *batches_.find(batch);
  batches_.erase(batch);
  if (node_memory_item_key(node, attempt.request.key.hash) !=
      batch) {  // the node has crashed meanwhile
    counts_.views_lost += views;
    co_return;
  }
  co_await put_with_retries(&attempt, make_view_counter_write(attempt.request), config_.view_batch);
  counts_.views += views;
  const VideoIndexes::Due due = ranking_index_writes_for_view(attempt.request);
  const EntryWrites& moved = due.now.n > 0 ? due.now : due.later;
  if (moved.n > 0) outbox_.deliver_in_background<EntryWrites>(attempt, node, moved, this);
}

VideoIndexes::Due VideoService::ranking_index_writes_for_view(const Request& request) const {
  if (!config_.rank_by_views) return {};
  if (config_.has_table_partitioned_by(VideosBy::tag))
    return indexes_.ranking_writes_for_view(request);
  // Local tag indexes need the view count on the video's partition. If the counters are elsewhere,
  // the count is also written to the video record.
  VideoIndexes::Due due;
  if (!config_.counter_is_colocated()) {
    due.now.add(videos_, video_key(Video::from_request(request)), VideoConfig::kEntry);
  }
  return due;
}

// Capacity estimates number the tables: 0 for videos, 1 for view counters, and one per list.

CapacityUse capacity_of_video(const VideoConfig& config, CapacityUse use) {
  use.by_workload_key = use.by_workload_key && config.partition_by == VideosBy::video;
  return use;
}
/// The number of batched writes is not known in advance.
CapacityUse capacity_of_view(const VideoConfig& config, CapacityUse /*use*/) {
  return {.size = config.view_batch == Duration{0} ? VideoConfig::kCounter : Bytes{},
          .write_table = 1,
          .by_workload_key = config.counter_shards == 1};
}
template <std::size_t TableNumber>
CapacityUse capacity_of_small_read(const VideoConfig& /*config*/, CapacityUse /*use*/) {
  return {.size = VideoConfig::kEntry, .read_table = TableNumber};
}

constexpr RecordUse kUpload{Access::write, true};

constexpr VideoService::Row VideoService::kOperations[] = {
    {"get", "read a video's metadata by its id", Access::read, 0.82, &VideoService::route_by_id,
     &VideoService::get_video, &VideoStream::set_video_record_size, &VideoService::page_of_video,
     &capacity_of_video},
    {"upload", "write a new video", kUpload, 0.02, &VideoService::route_to_video,
     &VideoService::upload_video, &VideoStream::set_video_record_size, nullptr, &capacity_of_video,
     &VideoService::writes_of_upload_or_edit},
    {"edit", "read a video, replace one of its tags and write it", Access::read_and_write, 0.02,
     &VideoService::route_by_id, &VideoService::edit_video, &VideoStream::set_video_record_size,
     nullptr, &capacity_of_video, &VideoService::writes_of_upload_or_edit},
    {"view", "count a view of a video", Access::write, 0.03, &VideoService::route_view_increment,
     &VideoService::count_view, &VideoStream::set_counter_write_size, nullptr, &capacity_of_view,
     &VideoService::writes_of_view},
    {"views", "read a video's view count", Access::scan, 0, &VideoService::route_to_counter,
     &VideoService::read_view_count, &VideoStream::set_counter_read_size,
     &VideoService::page_of_view_count, &capacity_of_small_read<1>},
    {"creator", "list a creator's latest videos", Access::scan, 0.06,
     &VideoService::route_creator_list, &VideoService::list_videos_of_creator,
     &VideoStream::set_list_page_size, &VideoService::page_of_creator, &capacity_of_small_read<2>},
    {"tag", "list the top videos of a tag", Access::scan, 0.05, &VideoService::route_tag_list,
     &VideoService::list_top_videos_of_tag, &VideoStream::set_list_page_size,
     &VideoService::page_of_tag, &capacity_of_small_read<3>},
    {"creator_tag", "list a creator's videos that have a tag", Access::scan, 0,
     &VideoService::route_creator_tag_list, &VideoService::list_videos_of_creator_and_tag,
     &VideoStream::set_list_page_size, &VideoService::page_of_creator_and_tag,
     &capacity_of_small_read<4>},
};
constexpr auto kVideoOperations = operation_descriptors_of(VideoService::kOperations);

class VideoModel final : public ModelByRows<VideoService, VideoConfig> {
 public:
  using ModelByRows::ModelByRows;

  void describe_store(Fields& settings, const ClusterConfig& cluster) override {
    StoreModel::describe_store(settings, cluster);
    reject_key_layout_settings(settings, "video", "videos");
  }
  std::vector<DeclaredTable> declared_tables() const override {
    std::vector<DeclaredTable> all{{kVideosTable}};
    for (const VideosBy by : VideoConfig::kOrders) {
      if (!config_.has_index_table(by)) continue;
      all.push_back(
          {name_of_video_index(by), by == VideosBy::video ? TableUse::lookup : TableUse::keyed});
    }
    all.push_back({kViewsTable});
    return all;
  }
  std::string content_hash() const override {
    return config_.catalogue.on ? hash_of_file(catalog_file_path(), config_.catalogue.file)
                                : std::string{};
  }
  std::vector<CandidateChange> section_changes(const ClusterConfig& /*cluster*/) const override {
    return VideoConfig::candidate_mitigations();
  }
  std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base_workload,
                                         const WorkloadInput& input) const override {
    std::optional<VideoList> list;
    if (config_.catalogue.on) list = read_catalog_file(*base_workload, input.hash_of_name);
    const auto ask = [](const VideoStream& stream, Request& request) {
      (stream.*VideoService::kOperations[request.operation.index()].drawn)(request);
    };
    return std::make_unique<VideoStream>(std::move(base_workload), input, config_, std::move(list),
                                         ask);
  }
  SampleRules sample_rules(bool has_faults) const override {
    SampleRules rules = store_time_sampling_rules(has_faults);
    rules.effects_last = std::max({rules.effects_last, config_.view_batch, config_.top_refresh});
    for (const VideosBy by : VideoConfig::kOrders) {
      if (config_.is_index_asynchronous(by))
        rules.effects_last = std::max(rules.effects_last, config_.outbox_interval);
    }
    if (config_.rising.on) rules.needs_all = "a creator becomes popular (/video/rising)";
    if (has_faults) rules.needs_all = "a fault may affect any video (/events, /faults)";
    return rules;
  }

  SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                  Duration duration) const override {
    return size_of_tables(static_cast<double>(declared_tables().size()), cluster, workload,
                          duration);
  }

 private:
  std::string catalog_file_path() const {
    return resolve_data_file_path(context_.base_folder, config_.catalogue.file);
  }
  VideoList read_catalog_file(const Workload& base_workload, NameHash hash_of_name) const;
};

VideoList VideoModel::read_catalog_file(const Workload& base_workload,
                                        NameHash hash_of_name) const {
  try {
    VideoList list{catalog_file_path(), config_.catalogue, hash_of_name};
    const bool listed =
        request_share_of_operation(base_workload, video_store.operations, "tag") > 0;
    if (list.video_tag_pair_count() == 0 &&
        (listed || config_.has_table_partitioned_by(VideosBy::tag))) {
      throw UsageError(fmt::format("{}: no video has a tag, but {}; fill the column \"{}\"",
                                   config_.catalogue.file,
                                   listed ? "clients list the videos of a tag (/workload/mix/tag)"
                                   : config_.partition_by == VideosBy::tag
                                       ? "videos are partitioned by it (/video/partition_by)"
                                       : "there is an index by tag (/video/by_tag)",
                                   config_.catalogue.tags));
    }
    return list;
  } catch (const std::runtime_error& e) {  // the file can't be read, or its content is wrong
    throw UsageError("/video/catalog/file", e.what());
  }
}

SystemFit fit_videos(const FitInput& input) {
  if (input.profile.kind != FileKind::videos) return {};
  return {.section =
              json_object({{"catalog", json_object({{"file", json_string(input.data_path)}})}})};
}

}  // namespace

const SystemKind video_store{
    .name = "video",
    .summary = "Video catalog by id, creator and tag: secondary indexes, counters, top lists",
    .theory =
        "With P partitions, a local index touches P per query and one per write. A global index "
        "touches one per query, and one more per write for each of t tags. The global index is "
        "cheaper above t / (P - 1) queries per write.",
    .source =
        "Kleppmann, Designing data-intensive applications, O'Reilly 2017, chapter 6; the indexes "
        "of "
        "Elasticsearch, DynamoDB and Vitess",
    .operations = kVideoOperations,
    .make = &make_system_model<VideoModel>,
    .example = R"({
  "name": "my_videos",
  "system": "video",
  "duration": "20s",
  "cluster": { "nodes": 12 },
  "video": { "partition_by": "video", "by_creator": "global", "by_tag": "async" },
  "workload": { "arrivals": { "rate": "5k/s" },
                "keys": { "count": "10M", "distribution": { "lognormal": 3.1 } },
                "value_size": "3KiB" }
})",
    .has_settings = true,
    .describe_metrics =
        [](MetricSink& sink) { describe_video_metrics(VideoCounts{}, 0, {}, {}, sink); },
    .tables = {.keys = "video",
               .about = "creator view tag upload channel",
               .compare = R"({ "/video/partition_by": ["video", "creator", "tag"] })"},
    .fit = &fit_videos};

}  // namespace shardsim
