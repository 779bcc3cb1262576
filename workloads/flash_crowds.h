#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "sim/cluster/workload.h"
#include "sim/engine/random.h"
#include "workloads/keys_config.h"

namespace shardsim::workloads {

/// The share of all requests that each flash crowd gets at `when`; 0 for those that are inactive.
/// Each takes its share of what the earlier ones leave.
std::vector<double> flash_crowd_shares(std::span<const FlashConfig> flashes, Duration when);

/// The shares of the keys that are large under this popularity, the largest first. A key is large
/// with at least 1% of the requests, and more than the mean.
std::vector<double> shares_of_large_keys(const Popularity& popularity);

/// A challenge's flash crowds in a workload that already has large keys. Flash crowd i raises the
/// i-th largest key to its share, and never lowers it. Further crowds have keys of their own. The
/// requests come from the small keys and, only if those have too few, from the last large ones.
class RaisedKeys {
 public:
  /// `large_shares` are those of the keys 0, 1, …; `own_keys` has a key for each flash crowd.
  RaisedKeys(std::span<const FlashConfig> flashes, const std::vector<double>& large_shares,
             std::vector<std::uint64_t> own_keys, std::uint64_t seed);

  /// The key of a request for which the distribution has drawn `drawn_key`.
  std::uint64_t redirect(std::uint64_t drawn_key, RequestId request, Time when) const;
  /// The key of each flash crowd.
  const std::vector<std::uint64_t>& keys() const { return keys_; }

 private:
  /// A time in which no flash crowd begins or ends.
  struct Period {
    Duration from{};
    std::vector<double> kept{};    ///< by large key: the part of its requests that stays
    std::vector<double> gained{};  ///< by flash crowd: its part of all other requests
  };
  static Period period_from(Duration from, std::span<const FlashConfig> flashes,
                            const std::vector<double>& large_shares);

  std::vector<Period> periods_;
  std::vector<std::uint64_t> keys_;
  RandomStream stream_;
};

}  // namespace shardsim::workloads
