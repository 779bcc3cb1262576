#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <vector>

#include "models/mitigations/key_map.h"
#include "models/store/coordinated_request.h"
#include "models/store/versions.h"
#include "models/video/catalogue.h"

namespace shardsim {

/// The writes to index entries that one change of a video causes.
struct EntryWrites {
  /// Version of the changed video: of two writes to the same entry, the newer one counts.
  Version by{};
  /// How many writes, from the first one on, delete their entries. The others create or update
  /// theirs.
  std::uint32_t deletions{};
  std::uint32_t n{};  ///< how many writes there are
  std::array<Write, 2 * VideoConfig::kMaxTags + 4> writes{};

  void add(Table* index, const Key& entry, Bytes size) { writes[n++] = {index, entry, size}; }
  std::span<const Write> all() const { return std::span{writes}.first(n); }
};

/// How the indexes differ from the videos.
struct IndexFaults {
  std::uint64_t missing{};    ///< videos without one of their entries
  std::uint64_t left_over{};  ///< entries under tags that their video no longer has
};

/// Knows which entries a video has in index tables, and which of them are written, for all videos
/// that were uploaded or edited in this run. Videos that were never changed have all their entries,
/// and take no memory here.
class VideoIndexes {
 public:
  VideoIndexes(const VideoConfig& config, const Catalogue& catalogue)
      : config_(config), catalogue_(catalogue) {}

  Table*& table_by(VideosBy order) { return tables_[static_cast<std::size_t>(order)]; }
  Table* table_by(VideosBy order) const { return tables_[static_cast<std::size_t>(order)]; }

  /// The entries that indexes have to write before the client is answered, and those that they
  /// write later.
  struct Due {
    EntryWrites now{};
    EntryWrites later{};
  };
  /// Call this when a request has written its video, by the edit with this number, or by an upload
  /// if the number is 0.
  Due changed(const Request& request, Version version, std::uint64_t edit);
  /// Call this when a request has counted a view, which moves the video in the top lists of all its
  /// tags. The writes have no version, since they neither create nor delete an entry.
  Due viewed(const Request& request) const;
  /// Adds the entries that an upload writes, or an edit, which replaces the last tag.
  void entries_of(const Request& request, bool edit, std::vector<Write>& all) const;
  /// Notes that the indexes have written all entries of a change.
  void written(const EntryWrites& change);
  IndexFaults faults() const;

  // Compatibility aliases.
  Table*& in(VideosBy by) { return table_by(by); }
  Table* in(VideosBy by) const { return table_by(by); }

 private:
  /// A video that was changed in this run.
  struct Changed {
    Version version{};
    std::uint64_t edit{};  ///< the number of the video's last edit; 0 if it was never edited
    bool uploaded{};       ///< whether it was uploaded in this run
    bool rising{};         ///< see Video::rising
  };
  /// An entry that was written in this run.
  struct Entry {
    Version by{};   ///< the version of the video that wrote it last
    bool exists{};  ///< whether the entry exists: it may have been deleted
  };
  /// The orders in which a video has an entry for each of its tags.
  static constexpr std::array kByTags{VideosBy::tag, VideosBy::creator_and_tag};

  /// The first tag whose entry is apart from the video. If videos are partitioned by tag, the copy
  /// under the first tag is the video itself.
  std::uint32_t first_entry(VideosBy by) const { return by == config_.partition_by ? 1 : 0; }
  Key entry(VideosBy by, const Video& video, std::uint32_t tag) const;
  void change_tags(const Request& request, const Changed& was, const Changed& is, Due& due) const;

  const VideoConfig& config_;
  const Catalogue& catalogue_;
  std::array<Table*, 4> tables_{};  ///< by VideosBy; null if no table is partitioned by it
  KeyMap<Changed> videos_;
  KeyMap<Entry> entries_;
  std::uint64_t existing_entries_{};  ///< how many of entries_ exist
};

}  // namespace shardsim
