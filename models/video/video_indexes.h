#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "models/store/index_writes.h"
#include "models/store/records/coordinated_request.h"
#include "models/store/records/versions.h"
#include "models/video/catalogue.h"
#include "sim/cluster/key_map.h"

namespace shardsim {

/// The writes to index entries that one change of a video causes.
struct EntryWrites : IndexWrites<2 * VideoConfig::kMaxTags + 4> {
  /// Version of the changed video; the last writer wins on each entry.
  Version by{};
  /// The first `deletions` writes delete their entries; the rest insert or update.
  std::uint32_t deletions{};
};

/// Inconsistencies between the indexes and the primary table.
struct IndexFaults {
  std::uint64_t missing{};    ///< videos that lack at least one index entry
  std::uint64_t left_over{};  ///< stale index entries under tags that their video no longer has
};

/// Tracks the expected and the written index entries of every video uploaded or edited in this run.
/// Unchanged videos are assumed to be fully indexed and take no memory.
class VideoIndexes {
 public:
  VideoIndexes(const VideoConfig& config, const Catalogue& catalogue)
      : config_(config), catalogue_(catalogue) {}

  Table*& table_partitioned_by(VideosBy order) { return tables_[static_cast<std::size_t>(order)]; }
  Table* table_partitioned_by(VideosBy order) const {
    return tables_[static_cast<std::size_t>(order)];
  }

  using Due = DueIndexWrites<EntryWrites>;
  /// Records a write of the request's video and returns the index writes that it causes.
  /// `edit_number` is the edit's number, or 0 for an upload.
  Due record_video_change(const Request& request, Version version, std::uint64_t edit_number);
  /// Returns the writes that re-rank a viewed video under each of its tags. They have no version,
  /// since they neither create nor delete an entry.
  Due ranking_writes_for_view(const Request& request) const;
  /// Appends to `index_writes` the index writes of an upload, or of an edit, which replaces the
  /// last tag.
  void append_index_writes(const Request& request, bool is_edit,
                           std::vector<Write>& index_writes) const;
  /// Records that all index writes of a change have completed.
  void mark_writes_completed(const EntryWrites& change);
  IndexFaults count_inconsistencies() const;

 private:
  /// A video that was changed in this run.
  struct Changed {
    Version version{};
    std::uint64_t edit{};  ///< the number of the video's last edit; 0 if it was never edited
    bool uploaded{};       ///< whether it was uploaded in this run
    bool rising{};         ///< whether it belongs to the creator who goes viral
  };
  /// The state of an index entry that was written in this run.
  struct Entry {
    Version by{};   ///< the version of the video that wrote it last
    bool exists{};  ///< false if the last write deleted the entry
  };
  /// The indexes in which a video has one entry per tag.
  static constexpr std::array kByTags{VideosBy::tag, VideosBy::creator_and_tag};

  /// The index of the first tag that has a separate entry. With partitioning by tag, the copy under
  /// tag 0 is the primary record.
  std::uint32_t first_tag_with_index_entry(VideosBy by) const {
    return by == config_.partition_by ? 1 : 0;
  }
  Key tag_index_entry_key(VideosBy by, const Video& video, std::uint32_t tag) const;
  void add_tag_index_writes(const Request& request, const Changed& old_state,
                            const Changed& new_state, Due& due_writes) const;

  const VideoConfig& config_;
  const Catalogue& catalogue_;
  /// The table for each partition key (VideosBy); null if there is none.
  std::array<Table*, 4> tables_{};
  KeyMap<Changed> videos_;
  KeyMap<Entry> entries_;
  std::uint64_t existing_entries_{};  ///< number of entries in entries_ that are not deleted
};

}  // namespace shardsim
