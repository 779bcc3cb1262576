#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/cluster/system_kind.h"
#include "sim/config/fields.h"
#include "sim/engine/units.h"

namespace shardsim {

/// The property of a tweet that decides where it is kept.
enum class TweetsBy : std::uint8_t { user, tweet, time };

/// Who does the work for home timelines: a post writes to them, a read gathers them, or each does a
/// part of it.
enum class FanOut : std::uint8_t { write, read, hybrid, rates };

/// Which of the two users comes first in a line of a graph's file.
enum class EdgeOrder : std::uint8_t { follower_first, followed_first };

/// How many followers users have, unless a graph says who follows whom.
struct FollowersConfig {
  double exponent{2.276};
  double most{0.2};  ///< the share of all users who follow the most followed one
  double mean{0};    ///< of all users; 0: it follows from `most`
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
  std::uint32_t most_followed{0};
  FollowersConfig followers{};
  struct Graph {
    bool on{};
    std::string file{};
    EdgeOrder order{EdgeOrder::follower_first};
  } graph{};
  /// One user, who posts at a given time, and whose posts are measured apart.
  struct Watch {
    bool on{};
    std::uint64_t rank{1};  ///< by followers: 1 is the most followed
    std::string name{};     ///< in the graph's file; empty: the rank decides
    Duration posts_at{1'000'000'000};
  } watch{};

  /// The size of an entry in a home timeline: the ids of a tweet and its author, and flags.
  static constexpr std::int64_t kEntry = 20;
  static Bytes entries(std::uint64_t n) { return Bytes{kEntry * static_cast<std::int64_t>(n)}; }
  /// How many entries a home timeline keeps.
  static constexpr std::uint64_t kTimelineLength = 800;

  void describe(Fields& f);
  /// Says which settings have no effect.
  void check(Objections& problems) const;
  /// Settings that may help against celebrities and users who read much.
  static std::vector<Remedy> remedies();

  // Compatibility aliases.
  static constexpr auto kKept = kTimelineLength;
};

}  // namespace shardsim
