#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "models/feed/feed_config.h"
#include "sim/cluster/types.h"

namespace shardsim {

/// Who follows whom. Users are numbered from 0, the most followed first. A number that no user has
/// follows nobody, and has no followers.
class SocialGraph {
 public:
  virtual ~SocialGraph() = default;
  virtual std::uint64_t users() const = 0;
  /// How many followers a user has, and who is the i-th of them.
  virtual std::uint64_t followers(std::uint64_t user) const = 0;
  virtual std::uint64_t follower(std::uint64_t user, std::uint64_t i) const = 0;
  /// How many of a user's followers are among the first `users` users.
  virtual std::uint64_t followers_among(std::uint64_t user, std::uint64_t users) const = 0;
  /// How many users a user follows, and who is the i-th of them.
  virtual std::uint64_t followed(std::uint64_t user) const = 0;
  virtual std::uint64_t followed(std::uint64_t user, std::uint64_t i) const = 0;
  /// The sum of followers over the first `users` users.
  virtual std::uint64_t followers_of_first(std::uint64_t users) const = 0;
  /// How the graph's file was read, for people; empty if there is none.
  virtual std::string how_read() const { return {}; }
  /// The user whose name has this hash; nullopt if users have no names, or no user has this one.
  virtual std::optional<std::uint64_t> named(std::uint64_t hash) const {
    static_cast<void>(hash);
    return {};
  }
};

/// Followers by a power law: the user of rank r has most * r^(-1 / (exponent - 1)), rounded down.
///
/// No edge is stored. All users are in a circle, and the followers of each user begin where those
/// of the user before him end. So both the followers of a user and those whom he follows can be
/// computed. Each user has exactly his number of followers, and all users follow the same number of
/// others, to within one. A few follow themselves, as in all graphs that are made from degrees. A
/// question takes O(log n). The memory is 24 bytes for each different number of followers: about 50
/// KB for a million users, and 1.5 MB if somebody has 10^8 followers.
std::unique_ptr<SocialGraph> make_power_law(const FollowersConfig& config, std::uint64_t users);

/// Reads a graph from a text file, plain or compressed, which errors call `name`. An edge that
/// is there twice counts once. Takes 8 bytes for each edge and 22 for each user. The last graph is
/// kept, and returned again while the file has the same text. Throws UsageError if the file or one
/// of its lines can't be read.
std::shared_ptr<const SocialGraph> read_edge_list(const std::string& path, const std::string& name,
                                                  NameHash hash_of_name,
                                                  EdgeOrder order = EdgeOrder::follower_first);

}  // namespace shardsim
