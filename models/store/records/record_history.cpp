#include "models/store/records/record_history.h"

#include <algorithm>
#include <cmath>
#include <iterator>

#include "models/mitigations/proportional_salts.h"
#include "models/store/records/collections.h"

namespace shardsim {

RecordHistory::RecordHistory(const Workload& workload, const MitigationsConfig& mitigations)
    : history_(workload.history()),
      mitigations_(mitigations),
      owners_(std::max(workload.key_count(), 1.0)),
      record_size_(static_cast<double>(workload.mean_value_size().count)) {
  // A smaller owner is below 1% of a node's data on 2,000 nodes with three replicas.
  constexpr double kMinLargeShare = 1e-5;
  Group next;
  for (const PopularityGroup& group : history_.popularity.groups) {
    groups_.push_back({next.share_before, next.first_rank, group.share_each});
    next.share_before += group.share_each * group.keys;
    next.first_rank += group.keys;
    if (group.share_each >= kMinLargeShare && group.share_each > 1 / owners_)
      share_of_large_owners_ = std::min(next.share_before, 1.0);
  }
  if (!is_skewed()) groups_ = {{.share_each = 1 / owners_}};
}

std::optional<double> RecordHistory::record_count(std::optional<Duration> retention) const {
  constexpr double kMaxBytes = 1e18;
  const double count = has_stated_size()
                           ? static_cast<double>(history_.size.count) / record_size_
                           : history_.per_s.front() * seconds(retention.value_or(0ns));
  if (!(count > 0)) return {};
  return std::clamp(std::round(count), 1.0, kMaxBytes / record_size_);
}

RecordHistory::Owner RecordHistory::owner_of(std::uint64_t index, double count) const {
  const double share_before = (static_cast<double>(index) + 0.5) / count;
  const Group& group =
      *std::prev(std::ranges::upper_bound(groups_, share_before, {}, &Group::share_before));
  const double rank = group.first_rank + (share_before - group.share_before) / group.share_each;
  return {static_cast<std::uint64_t>(std::fmin(rank, owners_ - 1)), group.share_each};
}

double RecordHistory::share_of_rank(std::uint64_t rank) const {
  return std::prev(
             std::ranges::upper_bound(groups_, static_cast<double>(rank), {}, &Group::first_rank))
      ->share_each;
}

double RecordHistory::salt_count(std::size_t table, double share) const {
  return follows_skew() ? mitigations_.estimate_salting(table, share).names : 1;
}

/// Each automatic salt goes to the least loaded of several candidates. All of those together stand
/// for that even spread.
std::uint32_t RecordHistory::modeled_salt_count(std::size_t table, double share) const {
  const auto salts = static_cast<std::uint32_t>(salt_count(table, share));
  const bool is_automatic = salts > 1 && mitigations_.estimate_salting(table, share).measures_load;
  return is_automatic ? salts * ProportionalSalts::kCandidates : salts;
}

std::uint32_t RecordHistory::salt_of(std::size_t table, double share, std::uint64_t index) const {
  return static_cast<std::uint32_t>(
      uniform_int_below(hash_integer(~index), modeled_salt_count(table, share)));
}

Key RecordHistory::salted_record(const Key& record, const KeyScheme& scheme, std::size_t table,
                                 double share, std::uint64_t index) const {
  const std::uint32_t salts = modeled_salt_count(table, share);
  return salts == 1 ? record : scheme.salted_record(record, salt_of(table, share, index), salts);
}

double RecordHistory::largest_share(std::size_t table, std::uint64_t split_owners,
                                    double parts) const {
  double largest = 0;
  const auto consider = [&](std::uint64_t rank) {
    const double share = share_of_rank(rank) / (rank < split_owners ? parts : 1);
    largest = std::max(largest, share / salt_count(table, share));
  };
  for (const Group& group : groups_) consider(static_cast<std::uint64_t>(group.first_rank));
  if (static_cast<double>(split_owners) < owners_) consider(split_owners);
  return largest;
}

}  // namespace shardsim
