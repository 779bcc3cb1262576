#include "models/placement/spread.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace shardsim {

std::vector<Member> ordered_members(const PlacementInput& input) {
  std::vector<Member> members = input.membership.members;
  SHARDSIM_CHECK(!members.empty(), "a placement has members");
  std::ranges::sort(members, {}, &Member::node);
  for (std::size_t i = 0; i < members.size(); ++i) {
    SHARDSIM_CHECK(i == 0 || members[i - 1].node < members[i].node, "members are unique");
    SHARDSIM_CHECK(std::isfinite(members[i].weight) && members[i].weight > 0,
                   "weights are positive");
  }
  return members;
}

bool has_equal_weights(const std::vector<Member>& members) {
  return std::ranges::all_of(members,
                             [&](const Member& m) { return m.weight == members.front().weight; });
}

std::optional<std::string> validate_equal_weights(std::string_view strategy,
                                                  const PlacementInput& input) {
  if (has_equal_weights(input.membership.members)) return {};
  return fmt::format(
      "\"{}\" does not support node weights; give all nodes the same weight (/cluster/node/weight, "
      "/cluster/classes), or choose a weighted strategy such as \"ring\", \"rendezvous\" or "
      "\"straw2\"",
      strategy);
}

SpreadRule::SpreadRule(const std::vector<Member>& members, std::size_t replicas, Spread spread)
    : copies_(std::min({replicas, members.size(), kMaxReplicas})) {
  SHARDSIM_CHECK(replicas >= 1 && replicas <= kMaxReplicas, "1 to kMaxReplicas replicas");
  std::vector<std::uint32_t> names;
  names.reserve(members.size());
  for (const Member& m : members) {
    names.push_back(spread == Spread::zone   ? m.zone.value
                    : spread == Spread::rack ? m.rack.value
                                             : m.node.value);
  }
  std::vector<std::uint32_t> distinct = names;
  std::ranges::sort(distinct);
  distinct.erase(std::ranges::unique(distinct).begin(), distinct.end());
  domains_ = distinct.size();
  std::vector<std::size_t> size(domains_, 0);
  for (const std::uint32_t name : names) {
    const auto at = std::ranges::lower_bound(distinct, name) - distinct.begin();
    domain_.push_back(static_cast<std::uint32_t>(at));
    ++size[static_cast<std::size_t>(at)];
  }
  for (std::size_t r = 0; r < reachable_.size(); ++r) {
    for (const std::size_t nodes : size) reachable_[r] += std::min(nodes, r + 1);
  }
}

}  // namespace shardsim
