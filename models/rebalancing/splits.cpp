#include "models/rebalancing/splits.h"

#include <algorithm>

namespace shardsim {

namespace {

using KeyPositions = std::span<const std::uint64_t>;

// Minimum number of sampled requests in a partition to estimate its load median.
constexpr std::size_t kMinSampledRequests = 20;
// A split is rejected if either half would get more than this fraction of the requests. At the
// limit, the halves differ by half of their sum.
constexpr double kMaxHalfShare = 0.75;

KeyPositions key_positions_in_range(KeyPositions key_positions, std::uint64_t first_position,
                                    std::uint64_t last_position) {
  const auto from = std::ranges::lower_bound(key_positions, first_position);
  const auto to = std::ranges::upper_bound(from, key_positions.end(), last_position);
  return {from, to};
}

struct Cut {
  std::uint64_t last{};      ///< the last position of the left half
  double left_rate_share{};  ///< the share of requests that the left half gets
  double left_bytes_share{};
};

double key_fraction_up_to(KeyPositions key_positions, std::uint64_t last_position) {
  if (key_positions.empty()) return 0.5;
  const auto upto = std::ranges::upper_bound(key_positions, last_position) - key_positions.begin();
  return static_cast<double>(upto) / static_cast<double>(key_positions.size());
}

// The split position: the left half is [first, position), and neither half is empty.
std::optional<std::uint64_t> median_split_key_position(KeyPositions key_positions,
                                                       std::uint64_t first_key_position,
                                                       std::uint64_t last_key_position) {
  if (first_key_position == last_key_position) return {};
  if (key_positions.empty())
    return first_key_position + (last_key_position - first_key_position) / 2 + 1;
  const std::uint64_t position = key_positions[key_positions.size() / 2];
  if (position > first_key_position) return position;
  // Half of all requests may be for the first position; then split at the next one.
  const auto next = std::ranges::upper_bound(key_positions, position);
  return next == key_positions.end() ? position + 1 : *next;
}

std::optional<Cut> make_split_at(std::optional<std::uint64_t> position,
                                 KeyPositions requested_positions, KeyPositions stored_positions) {
  if (!position) return {};
  return Cut{*position - 1, key_fraction_up_to(requested_positions, *position - 1),
             key_fraction_up_to(stored_positions, *position - 1)};
}

class PartitionResizer {
 public:
  PartitionResizer(std::span<const MeasuredPartition> partitions, const SplitRule& rule,
                   KeyPositions requested, KeyPositions stored)
      : before_(partitions), rule_(rule), requested_(requested), stored_(stored) {
    std::uint32_t max_id = 0;
    for (const MeasuredPartition& p : partitions) {
      max_id = std::max(max_id, p.piece.located.partition.value);
    }
    taken_.assign(std::size_t{max_id} + 1, false);
    for (const MeasuredPartition& p : partitions) taken_[p.piece.located.partition.index()] = true;
  }

  ResizeResult split_and_merge() {
    std::uint64_t first = 0;
    // Whether the last partition was split or merged in this round, or there is none yet.
    bool just_resized = true;
    for (const MeasuredPartition& p : before_) {
      if (const auto cut = choose_split_point(p, first)) {
        split_partition_at(p, *cut);
        just_resized = true;
      } else if (!just_resized && can_merge(result_.partitions.back(), p)) {
        merge_into_previous_partition(p);
        just_resized = true;
      } else {
        result_.partitions.push_back(p);
        just_resized = false;
      }
      first = p.piece.last + 1;
    }
    return std::move(result_);
  }

 private:
  std::optional<Cut> choose_split_point(const MeasuredPartition& partition,
                                        std::uint64_t first_key_position) {
    const bool hot = (rule_.above_rate > 0 && partition.rate > rule_.above_rate) ||
                     (rule_.above_work > 0 && partition.work > rule_.above_work);
    const bool large = rule_.above_bytes > 0 && partition.bytes > rule_.above_bytes;
    if (!hot && !large) return {};
    const KeyPositions requested =
        key_positions_in_range(requested_, first_key_position, partition.piece.last);
    const KeyPositions stored =
        key_positions_in_range(stored_, first_key_position, partition.piece.last);
    if (hot && requested.size() >= kMinSampledRequests) {
      const auto cut = make_split_at(
          median_split_key_position(requested, first_key_position, partition.piece.last), requested,
          stored);
      if (cut && std::max(cut->left_rate_share, 1 - cut->left_rate_share) <= kMaxHalfShare)
        return cut;
    }
    if (hot) ++result_.unsplittable;
    if (!large) return {};
    const auto cut =
        make_split_at(median_split_key_position(stored, first_key_position, partition.piece.last),
                      requested, stored);
    const bool two_parts = cut && cut->left_bytes_share > 0 && cut->left_bytes_share < 1;
    return two_parts ? cut : std::nullopt;
  }

  void split_partition_at(const MeasuredPartition& partition, const Cut& cut) {
    MeasuredPartition left = partition;
    left.piece.last = cut.last;
    left.rate *= cut.left_rate_share;
    left.work *= cut.left_rate_share;
    left.bytes *= cut.left_bytes_share;
    MeasuredPartition right = partition;
    right.piece.located.partition = allocate_partition_id();
    right.rate -= left.rate;
    right.work -= left.work;
    right.bytes -= left.bytes;
    result_.partitions.push_back(left);
    result_.partitions.push_back(right);
    ++result_.splits;
  }

  bool can_merge(const MeasuredPartition& a, const MeasuredPartition& b) const {
    if (!(rule_.below_bytes > 0) && !(rule_.below_rate > 0)) return false;
    const auto below = [](double value, double limit) { return !(limit > 0) || value < limit; };
    return below(a.bytes, rule_.below_bytes) && below(b.bytes, rule_.below_bytes) &&
           below(a.rate, rule_.below_rate) && below(b.rate, rule_.below_rate) &&
           below(a.bytes + b.bytes, rule_.above_bytes / 2) &&
           below(a.rate + b.rate, rule_.above_rate / 2) &&
           below(a.work + b.work, rule_.above_work / 2);
  }

  void merge_into_previous_partition(const MeasuredPartition& partition) {
    MeasuredPartition& left = result_.partitions.back();
    if (partition.bytes > left.bytes)
      left.piece.located.replicas = partition.piece.located.replicas;
    left.piece.last = partition.piece.last;
    left.bytes += partition.bytes;
    left.rate += partition.rate;
    left.work += partition.work;
    ++result_.merges;
  }

  PartitionId allocate_partition_id() {
    std::uint32_t number = next_free_;
    while (number < taken_.size() && taken_[number]) ++number;
    if (number == taken_.size()) taken_.push_back(true);
    taken_[number] = true;
    next_free_ = number + 1;
    return PartitionId{number};
  }

  std::span<const MeasuredPartition> before_;
  const SplitRule& rule_;
  KeyPositions requested_;
  KeyPositions stored_;
  std::vector<bool> taken_;
  std::uint32_t next_free_{};
  ResizeResult result_;
};

}  // namespace

ResizeResult resize_partitions(std::span<const MeasuredPartition> partitions, const SplitRule& rule,
                               std::span<const std::uint64_t> requested_positions,
                               std::span<const std::uint64_t> stored_positions) {
  return PartitionResizer{partitions, rule, requested_positions, stored_positions}
      .split_and_merge();
}

}  // namespace shardsim
