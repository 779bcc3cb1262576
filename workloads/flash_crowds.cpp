#include "workloads/flash_crowds.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <set>
#include <utility>

namespace shardsim::workloads {

std::vector<double> flash_crowd_shares(std::span<const FlashConfig> flashes, Duration when) {
  std::vector<double> shares;
  double rest = 1;
  for (const FlashConfig& flash : flashes) {
    shares.push_back(flash.is_active_at(when) ? rest * flash.share : 0);
    rest -= shares.back();
  }
  return shares;
}

std::vector<double> shares_of_large_keys(const Popularity& popularity) {
  constexpr double kMinLargeShare = 0.01;
  constexpr double kRounding = 1e-9;
  std::vector<double> shares;
  for (const PopularityGroup& group : popularity.groups) {
    if (group.share_each + kRounding < kMinLargeShare ||
        group.share_each < 1 / popularity.key_count + kRounding)
      break;
    shares.insert(shares.end(), static_cast<std::size_t>(group.keys), group.share_each);
  }
  return shares;
}

RaisedKeys::RaisedKeys(std::span<const FlashConfig> flashes,
                       const std::vector<double>& large_shares, std::vector<std::uint64_t> own_keys,
                       std::uint64_t seed)
    : keys_(std::move(own_keys)), stream_(seed, Purpose::flash) {
  for (std::size_t i = 0; i < std::min(keys_.size(), large_shares.size()); ++i) keys_[i] = i;
  std::set<Duration> changes{Duration{0}};
  for (const FlashConfig& flash : flashes)
    changes.insert({flash.at, flash.at + std::min(flash.lasting, Duration::max() - flash.at)});
  for (const Duration from : changes) periods_.push_back(period_from(from, flashes, large_shares));
}

RaisedKeys::Period RaisedKeys::period_from(Duration from, std::span<const FlashConfig> flashes,
                                           const std::vector<double>& large_shares) {
  const std::vector<double> wanted = flash_crowd_shares(flashes, from);
  Period period{.from = from};
  double unassigned = 1;
  double released = 1;  // all requests but those that large keys keep
  for (std::size_t i = 0; i < std::max(wanted.size(), large_shares.size()); ++i) {
    const double lasting = i < large_shares.size() ? large_shares[i] : 0;
    const double share = std::min(std::max(i < wanted.size() ? wanted[i] : 0, lasting), unassigned);
    unassigned -= share;
    released -= std::min(share, lasting);
    if (i < large_shares.size()) period.kept.push_back(share / lasting);
    if (i < wanted.size()) period.gained.push_back(std::max(share - lasting, 0.0));
  }
  for (double& gain : period.gained) gain = gain > 0 ? gain / released : 0;
  return period;
}

std::uint64_t RaisedKeys::redirect(std::uint64_t drawn_key, RequestId request, Time when) const {
  const Period& period =
      *std::prev(std::ranges::upper_bound(periods_, when - kStart, {}, &Period::from));
  const RandomBits bits = stream_.bits({.request = request.value});
  if (drawn_key < period.kept.size() && uniform_unit_interval(bits.b) < period.kept[drawn_key])
    return drawn_key;
  double draw = uniform_unit_interval(bits.a);
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    draw -= period.gained[i];
    if (draw < 0) return keys_[i];
  }
  return drawn_key;
}

}  // namespace shardsim::workloads
