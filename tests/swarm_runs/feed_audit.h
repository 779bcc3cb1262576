#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "models/feed/feed_stream.h"
#include "sim/cluster/clients.h"

namespace shardsim::swarm {

/// Judges the home timelines that readers see. Posts are numbered in the order in which the feed
/// stored them. Each call returns a description of a fault, or an empty text.
class FeedAudit {
 public:
  explicit FeedAudit(const SocialGraph& graph) : graph_(graph) {}

  void offered(const Request& request);
  /// Checks that a post has one number, however often its client sent it. A reader must only see
  /// posts of authors whom he follows, and no older newest post than the last time.
  std::string finished(const Request& request, const Reply& reply);
  /// Checks a timeline that was read after all faults were repaired: `newest` must be the newest
  /// acknowledged post of the authors whom the reader follows, or a newer one.
  std::string check_final_timeline(const Request& request, std::uint64_t newest) const;
  /// One request of each client who read his timeline.
  const std::vector<Request>& readers() const { return readers_; }

 private:
  bool follows(std::uint64_t reader, std::uint64_t author) const;
  std::string check_author_followed(std::uint64_t reader, std::uint64_t newest) const;

  const SocialGraph& graph_;
  std::unordered_map<std::uint64_t, std::uint64_t> authors_;  ///< by number of the post
  /// By author: number of the newest acknowledged post.
  std::unordered_map<std::uint64_t, std::uint64_t> newest_;
  /// By reader: the newest post that he has seen.
  std::unordered_map<std::uint64_t, std::uint64_t> seen_;
  /// By request: the value of seen_ when it began.
  std::unordered_map<std::uint64_t, std::uint64_t> before_;
  std::vector<Request> readers_;
};

}  // namespace shardsim::swarm
