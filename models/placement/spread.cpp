#include "models/placement/spread.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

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
  for (const Member& m : members) names.push_back(spread_domain_of(m, spread));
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
  for (const Spread level : {Spread::zone, Spread::rack}) {
    if (level < spread && domains_ < copies_) add_subdomains(members, level);
  }
}

void SpreadRule::add_subdomains(const std::vector<Member>& members, Spread level) {
  Subdomains next;
  next.parent = subdomains_.empty() ? std::vector<std::uint32_t>(domain_.begin(), domain_.end())
                                    : subdomains_.back().own;
  struct Subdomain {
    std::uint32_t number;
    std::size_t nodes;
  };
  std::vector<std::map<std::uint32_t, Subdomain>> by_parent(std::ranges::max(next.parent) + 1);
  std::uint32_t count = 0;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto [at, is_new] = by_parent[next.parent[i]].try_emplace(
        spread_domain_of(members[i], level), Subdomain{count, 0});
    count += is_new ? 1 : 0;
    ++at->second.nodes;
    next.own.push_back(at->second.number);
  }
  for (const auto& siblings : by_parent) {
    auto& max_replicas = next.max_replicas.emplace_back();
    std::size_t placed = 0;
    for (std::size_t each = 1; each <= kMaxReplicas; ++each) {
      for (const auto& [name, subdomain] : siblings) {
        if (subdomain.nodes >= each && placed < kMaxReplicas) max_replicas[placed++] = each;
      }
    }
  }
  subdomains_.push_back(std::move(next));
}

bool SpreadRule::Choice::has_room_in_subdomains(std::uint32_t member,
                                                std::size_t replicas_in_domain) const {
  std::size_t in_parent = replicas_in_domain;
  for (const Subdomains& level : rule_->subdomains_) {
    std::size_t in_own = 0;
    for (std::size_t i = 0; i < size_; ++i)
      in_own += level.own[members_[i]] == level.own[member] ? 1 : 0;
    if (in_own >= level.max_replicas[level.parent[member]][in_parent]) return false;
    in_parent = in_own;
  }
  return true;
}

}  // namespace shardsim
