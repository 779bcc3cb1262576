#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "models/store/index_writes.h"
#include "models/store/node_fetch_cache.h"
#include "models/store/operation_rows.h"
#include "models/store/outbox.h"
#include "models/video/video_indexes.h"
#include "models/video/video_metrics.h"
#include "models/video/video_stream.h"
#include "sim/cluster/key_map.h"

namespace shardsim {

inline constexpr const char* kVideosTable = "videos";
inline constexpr const char* kViewsTable = "views";

/// An index is named after its setting.
inline const char* name_of_video_index(VideosBy by) {
  constexpr std::array kNames{"by_video", "by_creator", "by_tag", "by_creator_and_tag"};
  return kNames[static_cast<std::size_t>(by)];
}

/// The video system: a primary table, a table of view counters, and one table per global secondary
/// index. A list query uses the table partitioned by its property, or falls back to scatter-gather.
class VideoService final : public ServiceByRows<VideoService>,
                           private IndexMaintainer<EntryWrites> {
 public:
  using Row = OperationRow<VideoService, VideoConfig, void (VideoStream::*)(Request&) const>;
  static const Row kOperations[];

  VideoService(const StoreConfig& store, const VideoConfig& config, const SystemInput& input);

  void start() override;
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
  void log_change_of_top_lists(const Key& video);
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

}  // namespace shardsim
