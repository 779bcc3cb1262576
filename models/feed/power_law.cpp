#include <algorithm>
#include <bit>
#include <boost/integer/mod_inverse.hpp>
#include <cmath>
#include <numeric>
#include <span>
#include <utility>
#include <vector>

#include "models/feed/social_graph.h"

namespace shardsim {

namespace {

__extension__ using WideCount = unsigned __int128;

class PowerLawFollowerGraph final : public SocialGraph {
 public:
  PowerLawFollowerGraph(const FollowersConfig& config, std::uint64_t users)
      : users_(users),
        power_(-1 / (config.exponent - 1)),
        max_followers_(config.most * static_cast<double>(users)) {
    // Place users on the circle with a golden-ratio stride, so that consecutive user numbers are
    // far apart.
    step_ =
        std::max<std::uint64_t>(static_cast<std::uint64_t>(0.618 * static_cast<double>(users)), 1);
    while (std::gcd(step_, users_) != 1) ++step_;
    inverse_step_ = users_ == 1
                        ? 1
                        : static_cast<std::uint64_t>(boost::integer::mod_inverse(
                              static_cast<std::int64_t>(step_), static_cast<std::int64_t>(users_)));
    if (config.mean == 0) {
      group_users_by_follower_count();
      return;
    }
    // Bisect for the requested mean: the edge count grows with the top user's follower count.
    double low = 0;
    double high = static_cast<double>(users);
    for (int i = 0; i < 50; ++i) {
      max_followers_ = (low + high) / 2;
      group_users_by_follower_count();
      (static_cast<double>(edges_) < config.mean * static_cast<double>(users) ? low : high) =
          max_followers_;
    }
  }

  std::uint64_t users() const override { return users_; }
  std::uint64_t followers(std::uint64_t user) const override {
    return user < users_ ? follower_count_group_of(user).followers : 0;
  }
  std::uint64_t follower(std::uint64_t user, std::uint64_t follower_index) const override {
    return mul_mod((followers_of_first(user) + follower_index) % users_, inverse_step_);
  }
  std::uint64_t followers_among(std::uint64_t user, std::uint64_t first_n_users) const override {
    const std::uint64_t first = mul_mod(followers_of_first(user) % users_, inverse_step_);
    return count_modular_sequence_terms_below(followers(user), first,
                                              std::min(first_n_users, users_));
  }
  std::uint64_t followed(std::uint64_t follower_id) const override {
    const std::uint64_t position = mul_mod(follower_id, step_);
    return follower_id < users_ && position < edges_ ? (edges_ - 1 - position) / users_ + 1 : 0;
  }
  std::uint64_t followed(std::uint64_t follower_id, std::uint64_t followee_index) const override {
    const std::uint64_t edge = mul_mod(follower_id, step_) + followee_index * users_;
    const std::size_t* range = &first_groups_[edge >> edge_shift_];
    const std::span candidates{&groups_[range[0]], range[1] - range[0] + 1};
    const Group& group = *(std::ranges::upper_bound(candidates, edge, {}, &Group::before) - 1);
    return group.first + (edge - group.before) / group.followers;
  }
  std::uint64_t followers_of_first(std::uint64_t first_n_users) const override {
    if (first_n_users >= users_) return edges_;
    const Group& group = follower_count_group_of(first_n_users);
    return group.before + (first_n_users - group.first) * group.followers;
  }

 private:
  /// Users who have the same number of followers.
  struct Group {
    std::uint64_t first{};
    std::uint64_t followers{};  ///< follower count of each user in the group
    std::uint64_t before{};     ///< total followers of all earlier groups
  };

  void group_users_by_follower_count() {
    groups_.clear();
    edges_ = 0;
    for (std::uint64_t first = 0; first < users_;) {
      const std::uint64_t each = followers_at_rank(first);
      groups_.push_back({first, each, edges_});
      const std::uint64_t end = first_user_with_fewer_followers(first, each);
      edges_ += (end - first) * each;
      first = end;
    }
    constexpr int kIndexBits = 12;
    edge_shift_ = std::max(0, static_cast<int>(std::bit_width(edges_)) - kIndexBits);
    first_groups_.clear();
    for (std::size_t group = 0; first_groups_.size() <= (edges_ >> edge_shift_) + 1;) {
      const std::uint64_t edge = std::uint64_t{first_groups_.size()} << edge_shift_;
      while (group + 1 < groups_.size() && groups_[group + 1].before <= edge) ++group;
      first_groups_.push_back(group);
    }
  }
  const Group& follower_count_group_of(std::uint64_t user) const {
    return *(std::ranges::upper_bound(groups_, user, {}, &Group::first) - 1);
  }
  std::uint64_t mul_mod(std::uint64_t a, std::uint64_t b) const {
    if ((a | b) <= UINT32_MAX) return a * b % users_;
    return static_cast<std::uint64_t>(static_cast<WideCount>(a) * b % users_);
  }
  /// Counts how many of `position_count` positions on the circle are below `limit`. The positions
  /// start at `first_position` and advance by `inverse_step_`.
  std::uint64_t count_modular_sequence_terms_below(std::uint64_t position_count,
                                                   std::uint64_t first_position,
                                                   std::uint64_t limit) const {
    // floor_sum() counts wraparounds. Shifting all positions down by `limit` removes one wraparound
    // from exactly those below `limit`, so the difference is their count.
    return static_cast<std::uint64_t>(floor_sum(position_count, first_position + users_) -
                                      floor_sum(position_count, first_position + users_ - limit));
  }
  /// The sum of floor((i * inverse_step_ + first_position) / users_) over i < term_count. Counts
  /// the lattice points below a line by swapping the axes, like Euclid's algorithm (Graham, Knuth
  /// and Patashnik, Concrete Mathematics, 3.5).
  WideCount floor_sum(std::uint64_t term_count, std::uint64_t first_position) const {
    WideCount sum = 0;
    WideCount count = term_count;
    WideCount a = inverse_step_;
    WideCount b = first_position;
    WideCount m = users_;
    while (count > 0) {
      sum += count * (count - 1) / 2 * (a / m) + count * (b / m);
      a %= m;
      b %= m;
      const WideCount last = a * count + b;
      count = last / m;
      b = last % m;
      std::swap(a, m);
    }
    return sum;
  }
  std::uint64_t followers_at_rank(std::uint64_t user) const {
    // Tolerance for results that are exact integers, since the last bit of pow() differs between
    // processors.
    constexpr double kRoundingSlack = 1 + 1e-12;
    return static_cast<std::uint64_t>(
        max_followers_ * std::pow(static_cast<double>(user + 1), power_) * kRoundingSlack);
  }
  /// The first user after `start_user` with fewer than `follower_count` followers. `start_user` has
  /// `follower_count` of them.
  std::uint64_t first_user_with_fewer_followers(std::uint64_t start_user,
                                                std::uint64_t follower_count) const {
    if (follower_count == 0) return users_;
    if (followers_at_rank(start_user + 1) < follower_count) return start_user + 1;
    // The inverse of the power law is right unless rounding has crossed an integer.
    const auto guess = static_cast<std::uint64_t>(
        std::clamp(std::pow(static_cast<double>(follower_count) / max_followers_, 1 / power_),
                   static_cast<double>(start_user + 1), static_cast<double>(users_)));
    if (followers_at_rank(guess - 1) >= follower_count &&
        (guess == users_ || followers_at_rank(guess) < follower_count))
      return guess;
    std::uint64_t upper = users_;
    for (std::uint64_t step = 1; start_user + step < users_; step *= 2) {
      if (followers_at_rank(start_user + step) >= follower_count) continue;
      upper = start_user + step;
      break;
    }
    while (upper - start_user > 1) {
      const std::uint64_t middle = start_user + (upper - start_user) / 2;
      (followers_at_rank(middle) < follower_count ? upper : start_user) = middle;
    }
    return upper;
  }

  std::uint64_t users_;
  double power_;
  double max_followers_;
  std::uint64_t step_{};
  std::uint64_t inverse_step_{};
  std::uint64_t edges_{};
  std::vector<Group> groups_;
  /// Indexed by the top bits of an edge's number: the first group that can hold it.
  std::vector<std::size_t> first_groups_;
  int edge_shift_{};
};

}  // namespace

std::unique_ptr<SocialGraph> make_power_law_follower_graph(const FollowersConfig& config,
                                                           std::uint64_t users) {
  return std::make_unique<PowerLawFollowerGraph>(config, users);
}

}  // namespace shardsim
