#pragma once

#include <cmath>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"
#include "sim/engine/units.h"

namespace shardsim {

// Settings of the feed system, which models Twitter-style home timelines. Users post tweets and
// read the posts of their followees. A post is either pushed to each follower's materialized
// timeline (fan-out on write) or pulled from the tweet table when a timeline is read (fan-out on
// read); hybrid strategies decide by follower count or by read and post rates. The follower graph
// is a synthetic power law or an edge list from a file.

/// The partition key of the tweet table.
enum class TweetsBy : std::uint8_t { user, tweet, time };

/// The fan-out strategy: on write, on read, or a mix decided by follower count (hybrid) or by read
/// and post rates (rates).
enum class FanOut : std::uint8_t { write, read, hybrid, rates };

/// The column order of an edge list file.
enum class EdgeOrder : std::uint8_t { follower_first, followed_first, undirected };

/// The synthetic follower distribution, used unless a graph file is given.
struct FollowersConfig {
  double exponent{2.276};
  double most{0.2};  ///< followers of the top user, as a share of all users
  double mean{0};    ///< mean follower count; 0: derived from `most`
};

/// The `feed` section of a config.
struct FeedConfig {
  TweetsBy partition_by{TweetsBy::user};
  Duration time_bucket{3'600'000'000'000};
  FanOut fan_out{FanOut::write};
  std::uint64_t threshold{10'000};
  double reads_per_post{1};
  double active{1};
  std::uint32_t batch{4'000};
  Duration cache{0};
  std::uint32_t page{20};
  std::uint32_t most_followed{0};  ///< followee count above which timelines are lossy; 0: off
  FollowersConfig followers{};
  struct Graph {
    bool on{};
    std::string file{};
    EdgeOrder order{EdgeOrder::follower_first};
  } graph{};
  /// A watched user, who posts at a given time and whose delivery lag is reported separately.
  struct Watch {
    bool on{};
    std::uint64_t rank{1};  ///< the watched user's rank by follower count: 1 is the most followed
    std::string name{};     ///< the watched user's name in the graph file; empty: use `rank`
    Duration posts_at{1'000'000'000};
  } watch{};
  std::optional<Duration> retention{};
  std::uint32_t timeline_length{kTimelineLength};
  Bytes entry_size{kEntry};  ///< in a home timeline

  Bytes size_of_timeline(double entry_count) const {
    return Bytes{std::llround(entry_count * static_cast<double>(entry_size.count))};
  }
  /// Two ids and flags: an edge of the graph, and by default an entry in a home timeline.
  static constexpr std::int64_t kEntry = 20;
  static Bytes timeline_entries_size(std::uint64_t entry_count) {
    return Bytes{kEntry * static_cast<std::int64_t>(entry_count)};
  }
  /// How many entries a home timeline keeps by default.
  static constexpr std::uint64_t kTimelineLength = 800;

  void describe(Fields& settings);
  /// Reports settings without effect.
  void check(Objections& problems) const;
  /// Candidate mitigations for celebrities and heavy readers.
  static std::vector<CandidateChange> candidate_mitigations();
};

}  // namespace shardsim
