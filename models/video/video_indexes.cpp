#include "models/video/video_indexes.h"

#include <algorithm>

namespace shardsim {

VideoIndexes::Due VideoIndexes::record_video_change(const Request& request, Version version,
                                                    std::uint64_t edit_number) {
  Due due;
  due.now.by = due.later.by = version;
  Changed& is = videos_.add(request.key);
  if (version < is.version) return due;  // a newer change of the same video came first
  const Changed was = is;
  is = {.version = version,
        .edit = edit_number,
        .uploaded = was.uploaded || edit_number == 0,
        .rising = Video::from_request(request).rising};
  add_tag_index_writes(request, was, is, due);
  if (was.uploaded || !is.uploaded) return due;  // edits change neither id nor creator
  if (config_.has_index_table(VideosBy::video)) {
    due.now.add(table_partitioned_by(VideosBy::video), request.key, VideoConfig::kEntry);
  }
  if (config_.has_index_table(VideosBy::creator)) {
    EntryWrites& writes = config_.is_index_asynchronous(VideosBy::creator) ? due.later : due.now;
    const Key entry =
        catalogue_.videos_of_same_creator(Video::from_request(request)).record_key_of(request.key);
    writes.add(table_partitioned_by(VideosBy::creator), entry, VideoConfig::kEntry);
  }
  return due;
}

VideoIndexes::Due VideoIndexes::ranking_writes_for_view(const Request& request) const {
  Due due;
  EntryWrites& writes = config_.is_index_asynchronous(VideosBy::tag) ? due.later : due.now;
  const Changed* changed = videos_.find(request.key);
  const Catalogue::Tags tags = catalogue_.tags(request.key, changed != nullptr ? changed->edit : 0);
  for (std::uint32_t i = 0; i < tags.n; ++i) {
    writes.add(table_partitioned_by(VideosBy::tag),
               catalogue_.videos_with_tag(tags[i]).record_key_of(request.key), VideoConfig::kEntry);
  }
  return due;
}

void VideoIndexes::append_index_writes(const Request& request, bool is_edit,
                                       std::vector<Write>& index_writes) const {
  const Video video = Video::from_request(request);
  const Catalogue::Tags tags = catalogue_.tags(request.key);
  for (const VideosBy by : VideoConfig::kOrders) {
    if (table_partitioned_by(by) == nullptr || by == config_.partition_by) continue;
    if (std::ranges::contains(kByTags, by)) {
      for (std::uint32_t i = is_edit && tags.n > 0 ? tags.n - 1 : 0; i < tags.n; ++i) {
        index_writes.push_back({table_partitioned_by(by), tag_index_entry_key(by, video, tags[i]),
                                VideoConfig::kEntry});
      }
    } else if (!is_edit) {
      const Key key = by == VideosBy::video
                          ? request.key
                          : catalogue_.videos_of_same_creator(video).record_key_of(request.key);
      index_writes.push_back({table_partitioned_by(by), key, VideoConfig::kEntry});
    }
  }
}

Key VideoIndexes::tag_index_entry_key(VideosBy by, const Video& video, std::uint32_t tag) const {
  const VideoGroup group = by == VideosBy::tag ? catalogue_.videos_with_tag(tag)
                                               : catalogue_.creator_videos_with_tag(video, tag);
  return group.record_key_of(video.key);
}

void VideoIndexes::add_tag_index_writes(const Request& request, const Changed& old_state,
                                        const Changed& new_state, Due& due_writes) const {
  if (std::ranges::none_of(kByTags,
                           [&](VideosBy by) { return config_.has_table_partitioned_by(by); }))
    return;
  const Catalogue::Tags had = catalogue_.tags(request.key, old_state.edit);
  const Catalogue::Tags has = catalogue_.tags(request.key, new_state.edit);
  if (has.n == 0) return;
  const std::uint32_t last = has.n - 1;
  const bool replaced = had[last] != has[last];
  const auto add = [&](VideosBy by, std::uint32_t tag, Bytes size) -> EntryWrites& {
    EntryWrites& writes = config_.is_index_asynchronous(by) ? due_writes.later : due_writes.now;
    writes.add(table_partitioned_by(by), tag_index_entry_key(by, Video::from_request(request), tag),
               size);
    return writes;
  };
  for (const VideosBy by : kByTags) {
    if (replaced && config_.has_table_partitioned_by(by))
      ++add(by, had[last], VideoConfig::kEntry).deletions;
  }
  for (const VideosBy by : kByTags) {
    if (!config_.has_table_partitioned_by(by)) continue;
    // With partitioning by tag, each tag holds a full copy of the video, so an edit rewrites all
    // copies. An index entry changes only with its tag.
    const bool copies = config_.partition_by == by;
    const bool all = copies || (new_state.uploaded && !old_state.uploaded);
    const std::uint32_t from = all ? first_tag_with_index_entry(by) : replaced ? last : last + 1;
    for (std::uint32_t i = from; i <= last; ++i) {
      add(by, has[i], copies ? request.value_size : VideoConfig::kEntry);
    }
  }
}

void VideoIndexes::mark_writes_completed(const EntryWrites& change) {
  if (change.by == Version{}) return;  // a view creates and deletes no entry
  for (std::uint32_t i = 0; i < change.n; ++i) {
    Entry& entry = entries_.add(change.writes[i].key);
    if (change.by < entry.by) continue;
    const bool exists = i >= change.deletions;
    existing_entries_ += exists ? 1 : 0;
    existing_entries_ -= entry.exists ? 1 : 0;
    entry = {.by = change.by, .exists = exists};
  }
}

IndexFaults VideoIndexes::count_inconsistencies() const {
  IndexFaults faults;
  std::uint64_t expected_entries = 0;  // existing entries that belong in an index
  videos_.for_each_entry([&](std::uint64_t hash, const Changed& video) {
    const Key key{.hash = hash, .position = 0};
    bool missing = false;
    const auto check_entry = [&](const Key& record, bool existed_before) {
      const Entry* entry = entries_.find(record);
      if (entry != nullptr && entry->exists) ++expected_entries;
      missing = missing || !(entry == nullptr ? existed_before : entry->exists);
    };
    if (video.uploaded && config_.has_index_table(VideosBy::video)) check_entry(key, false);
    if (video.uploaded && config_.has_index_table(VideosBy::creator)) {
      check_entry(catalogue_.videos_of_same_creator({.key = key}).record_key_of(key), false);
    }
    const Catalogue::Tags had = catalogue_.tags(key);
    const Catalogue::Tags has = catalogue_.tags(key, video.edit);
    const std::uint32_t last = std::max(has.n, 1u) - 1;
    const bool replaced = !video.uploaded && has[last] != had[last];
    for (const VideosBy by : kByTags) {
      if (!config_.has_table_partitioned_by(by)) continue;
      const Video made{.key = key, .rising = video.rising};
      for (std::uint32_t i = first_tag_with_index_entry(by); i < has.n; ++i) {
        check_entry(tag_index_entry_key(by, made, has[i]), !video.uploaded && has[i] == had[i]);
      }
      // An entry from before the run exists until it is deleted.
      if (replaced && entries_.find(tag_index_entry_key(by, made, had[last])) == nullptr)
        ++faults.left_over;
    }
    faults.missing += missing ? 1 : 0;
  });
  faults.left_over += existing_entries_ - expected_entries;
  return faults;
}

}  // namespace shardsim
