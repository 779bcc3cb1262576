#include <cmath>
#include <cstdint>
#include <span>
#include <vector>

#include "models/video/video_service.h"

namespace shardsim {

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
    if (config_.by_video == VideoLookup::local) {
      return videos_->read(coordinated, {.row_size = r.value_size,
                                         .is_point_read = true,
                                         .sought_record = video_key(Video::from_request(r))});
    }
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

Task<Reply> VideoService::read_list_page(CoordinatedRequest coordinated, const Listing& list) {
  Table* const index = indexes_.table_partitioned_by(list.order);
  scan_keys_.clear();
  for (std::uint32_t i = 0; index != nullptr && i < list.group.places; ++i)
    scan_keys_.push_back(list.group.routing_key(i));
  Table& table = index != nullptr ? *index : *videos_;
  return table.read(coordinated,
                    {.keys = scan_keys_,
                     .rows = ReadQuery::row_count_of(std::floor(list.remaining_rows(config_))),
                     .limit = ReadQuery::row_count_of(std::ceil(list.rows_per_partition(config_))),
                     .row_size = VideoConfig::kEntry});
}

Task<Reply> VideoService::read_top_list_through_cache(CoordinatedRequest coordinated,
                                                      Listing listing) {
  const Time began = simulation().now();
  const std::uint64_t list = listing.page_id();
  if (const auto cached = top_lists_.look_up(coordinated.coordinator, list, began)) {
    top_lists_.count_hit(*cached, listing.group.id, began);
    ++counts_.cached;
    co_return Reply{};
  }
  const Reply found = co_await read_list_page(coordinated, listing);
  if (found.is_success()) top_lists_.fill(coordinated.coordinator, list, began);
  co_return found;
}

void VideoService::log_change_of_top_lists(const Key& video) {
  if (!top_lists_.is_enabled()) return;
  const Catalogue::Tags tags = catalogue_.tags(video);
  for (const std::uint32_t tag : std::span{tags.all}.first(tags.n))
    top_lists_.log_change(catalogue_.videos_with_tag(tag).id, simulation().now());
}

Task<Reply> VideoService::read_view_count(CoordinatedRequest coordinated) {
  scan_keys_.clear();
  for (std::uint32_t i = 0; i < config_.counter_shards; ++i) {
    scan_keys_.push_back(counter_key(coordinated.request().key, i));
  }
  return counters_->read(coordinated, {.keys = scan_keys_,
                                       .row_size = VideoConfig::kCounter,
                                       .is_point_read = true,
                                       .keys_are_records = true});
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
  if (record.table != counters_ || config_.rank_by_views) log_change_of_top_lists(request.key);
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
  if (config_.rank_by_views) log_change_of_top_lists(attempt.request.key);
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

}  // namespace shardsim
