#pragma once

#include <cstdint>

#include "models/mitigations/hot_keys.h"
#include "models/mitigations/mitigation.h"
#include "sim/engine/random.h"

namespace shardsim {

/// Which keys are salted.
enum class SaltedKeys : std::uint8_t { hot, all };

struct SaltedSettings {
  std::uint32_t salts{8};
  SaltedKeys keys{SaltedKeys::hot};
  HotConfig hot{};
  void describe(Fields& f);
  /// Under how many names a key is kept that has this share of the requests.
  double names(double share) const {
    return keys == SaltedKeys::all || share >= hot.share ? salts : 1;
  }
};

/// The base of mitigations that keep a key under several names. It makes the names, finds hot keys,
/// and sends a request under all names of a key.
class Salted : public Mitigation {
 public:
  static constexpr std::uint32_t kMaxSalts = 64;

  Salted(const SaltedSettings& settings, const MitigationInput& input)
      : Mitigation(input),
        settings_(settings),
        hot_(settings.hot),
        salt_stream_(input.seed, Purpose::salt) {}

  /// The i-th name of a key; name 0 is the key itself. A salt goes in front of the key, so the
  /// names are far apart both by hash and in key order.
  static Key name(const Key& key, std::uint32_t i, std::uint32_t salts);

  // Compatibility aliases.
  static constexpr std::uint32_t kMostSalts = kMaxSalts;

 protected:
  /// The attempt with the key's i-th name, and with random draws of its own.
  Attempt with_salt(const Attempt& attempt, std::uint32_t i) const;
  /// The attempt with one of the key's names, chosen at random. It keeps its random draws. `i` is
  /// the number of the key in a request for several.
  Attempt with_random_salt(const Attempt& attempt, std::size_t i = 0) const;
  /// Counts the request, and returns whether its key is treated as hot.
  bool treat_as_hot(const Attempt& attempt);

  struct Gathered {
    Reply reply{};
    bool answered{};
    std::uint32_t stored{};  ///< how many answers were no failures
    std::uint32_t stale{};   ///< how many of these answers were stale
    /// The sum of the staleness of these answers; `reply` has the greatest one.
    Duration staleness{};
  };
  /// Sends the attempt under the names from `first` on and waits for all answers. The version is
  /// the newest of a read, the oldest of a write, so that a copy is never older than its write.
  Task<Gathered> scatter_gather(Attempt attempt, std::uint32_t first);

  const SaltedSettings settings_;

  // Compatibility aliases.
  Attempt named(const Attempt& attempt, std::uint32_t i) const { return with_salt(attempt, i); }
  Attempt at_random(const Attempt& a, std::size_t i = 0) const { return with_random_salt(a, i); }
  Task<Gathered> ask_all(Attempt a, std::uint32_t first) { return scatter_gather(a, first); }

 private:
  /// Sends one part of an attempt. If the same part of an earlier attempt has failed, or has got no
  /// answer yet, another node is asked.
  Process send_part(Attempt part, Join<Reply>::Branch all);
  /// The node that has not served a part of a request yet, as far as that is known.
  struct PendingPart {
    std::uint64_t part{};
    NodeId node{kNoNode};
  };
  std::uint64_t part_id(const Request& request, std::uint32_t i) const {
    return request.id.value * settings_.salts + i + 1;
  }
  PendingPart& pending_slot(std::uint64_t part) { return pending_parts_[part % kMaxPendingParts]; }
  /// kNoNode if the part was served, or if a later one has taken its place.
  NodeId pending_node(const Request& request, std::uint32_t i);

  HotKeys hot_;
  /// A much later part takes the place of one that nobody has served, so that requests that fail
  /// for good cost no memory.
  static constexpr std::size_t kMaxPendingParts = std::size_t{1} << 18;
  std::vector<PendingPart> pending_parts_ = std::vector<PendingPart>(kMaxPendingParts);
  RandomStream salt_stream_;
};

}  // namespace shardsim
