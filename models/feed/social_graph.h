#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "models/feed/feed_config.h"
#include "sim/cluster/types.h"

namespace shardsim {

/// The follower graph. Users are numbered from 0, the most followed first. An out-of-range user
/// number has no followers and no followees.
class SocialGraph {
 public:
  virtual ~SocialGraph() = default;
  /// The number of users.
  virtual std::uint64_t users() const = 0;
  /// A user's follower count, and the i-th follower.
  virtual std::uint64_t followers(std::uint64_t user) const = 0;
  virtual std::uint64_t follower(std::uint64_t user, std::uint64_t follower_index) const = 0;
  /// How many of a user's followers are among the first `first_n_users` users.
  virtual std::uint64_t followers_among(std::uint64_t user, std::uint64_t first_n_users) const = 0;
  /// A user's followee count, and the i-th followee.
  virtual std::uint64_t followed(std::uint64_t follower_id) const = 0;
  virtual std::uint64_t followed(std::uint64_t follower_id, std::uint64_t followee_index) const = 0;
  /// The sum of followers over the first `first_n_users` users.
  virtual std::uint64_t followers_of_first(std::uint64_t first_n_users) const = 0;
  /// A human-readable summary of how the graph file was parsed; empty if there is no file.
  virtual std::string how_read() const { return {}; }
  /// The user whose name has this hash; nullopt if users have no names, or no user has this one.
  virtual std::optional<std::uint64_t> named(std::uint64_t user_name_hash) const {
    static_cast<void>(user_name_hash);
    return {};
  }
};

/// A synthetic graph with power-law follower counts: the user of rank r has floor(F * r^(-1 /
/// (exponent - 1))) followers, where F is the top user's count.
///
/// Edges are computed, not stored. Users are arranged on a circle, and each user's followers are
/// the arc that starts where the previous user's arc ends, so both adjacency lists can be derived.
/// Follower counts are exact, and all users have the same number of followees, to within one. A few
/// self-loops occur, as in any graph built from a degree sequence. A query takes O(log n). Memory
/// is 24 bytes per distinct follower count: about 50 KB for a million users, and 1.5 MB if one user
/// has 10^8 followers.
std::unique_ptr<SocialGraph> make_power_law_follower_graph(const FollowersConfig& config,
                                                           std::uint64_t users);

/// Reads an edge list from a plain or compressed text file; `display_name` is the file name in
/// error messages. Duplicate edges count once. Takes 8 bytes per edge and 22 per user. The last
/// graph is cached while the file's content is unchanged. Throws UsageError if the file is
/// unreadable or malformed.
std::shared_ptr<const SocialGraph> read_edge_list(const std::string& path,
                                                  const std::string& display_name,
                                                  NameHash hash_of_name,
                                                  EdgeOrder order = EdgeOrder::follower_first);

}  // namespace shardsim
