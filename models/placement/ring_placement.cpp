#include "models/placement/ring_placement.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/sort/spreadsort/integer_sort.hpp>
#include <cmath>

#include "sim/engine/random.h"

namespace shardsim {

namespace {

constexpr double kMaxRingTokens = 1u << 27;

// The number of tokens depends on the node's own weight alone, so that a join leaves other nodes'
// tokens unchanged.
double token_count_for_weight(std::uint32_t virtual_nodes, const Member& member) {
  return std::floor(virtual_nodes * member.weight + 0.5);
}

}  // namespace

std::vector<RingToken> random_tokens(const std::vector<Member>& members,
                                     std::uint32_t virtual_nodes, std::uint64_t seed) {
  const RandomStream stream{seed, Purpose::placement};
  std::vector<RingToken> tokens;
  double count = 0;
  for (const Member& m : members) count += token_count_for_weight(virtual_nodes, m);
  tokens.reserve(static_cast<std::size_t>(count) + members.size());
  for (std::uint32_t i = 0; i < members.size(); ++i) {
    const auto own = std::max<std::uint64_t>(
        1, static_cast<std::uint64_t>(token_count_for_weight(virtual_nodes, members[i])));
    for (std::uint64_t number = 0; number < own; number += 2) {  // each draw gives two tokens
      const RandomBits bits = stream.bits({.request = number / 2, .entity = members[i].node.value});
      tokens.push_back({bits.a, i});
      if (number + 1 < own) tokens.push_back({bits.b, i});
    }
  }
  boost::sort::spreadsort::integer_sort(
      tokens.begin(), tokens.end(),
      [](const RingToken& token, unsigned bits) { return token.place >> bits; });
  return tokens;
}

std::size_t first_token_from(const std::vector<RingToken>& tokens, std::uint64_t ring_position) {
  const auto at = std::ranges::lower_bound(tokens, ring_position, {}, &RingToken::place);
  return at == tokens.end() ? 0 : static_cast<std::size_t>(at - tokens.begin());
}

std::optional<std::string> validate_virtual_nodes(std::uint32_t virtual_nodes,
                                                  const PlacementInput& input) {
  double all = 0;
  double min_weight = 1;
  for (const Member& m : input.membership.members) {
    all += token_count_for_weight(virtual_nodes, m);
    min_weight = std::min(min_weight, m.weight);
  }
  if (virtual_nodes * min_weight < 0.5) {
    return fmt::format(
        "a node of weight {} (/cluster/node/weight, /cluster/classes) gets none of {} "
        "virtual_nodes (/store/placement/virtual_nodes); use at least {}",
        min_weight, virtual_nodes, std::ceil(0.5 / min_weight));
  }
  if (all > kMaxRingTokens) {
    return fmt::format(
        "a ring of {:.0f} virtual nodes exceeds the limit of {:.0f}; use at most {:.0f} "
        "virtual_nodes per node (/store/placement/virtual_nodes)",
        all, kMaxRingTokens, std::floor(virtual_nodes * (kMaxRingTokens / all)));
  }
  return {};
}

RingPlacement::RingPlacement(const std::vector<RingToken>& tokens,
                             const std::vector<Member>& members, const SpreadRule& rule)
    : tokens_(tokens.size()) {
  std::vector<std::uint64_t> lasts;
  std::vector<NodeId> nodes;
  lasts.reserve(tokens_ + 1);
  nodes.reserve((tokens_ + 1) * rule.replicas_per_key());
  for (std::size_t first = 0; first < tokens_; ++first) {
    const auto choice = rule.choose_replicas_by_preference(tokens_, [&](std::size_t i) {
      const std::size_t at = first + i;
      return tokens[at < tokens_ ? at : at - tokens_].member;
    });
    lasts.push_back(tokens[first].place);
    for (std::size_t i = 0; i < rule.replicas_per_key(); ++i)
      nodes.push_back(members[choice[i]].node);
  }
  // The ring wraps around: hashes after the last token belong to the first token.
  lasts.push_back(UINT64_MAX);
  for (std::size_t i = 0; i < rule.replicas_per_key(); ++i) nodes.push_back(nodes[i]);
  arcs_ = IntervalTable{lasts, nodes, rule.replicas_per_key()};
}

std::vector<Placement::Piece> RingPlacement::pieces() const {
  std::vector<Piece> pieces;
  pieces.reserve(tokens_ + 1);
  for (std::size_t row = 0; row <= tokens_; ++row) {
    // The arc of a token that has the same position as its predecessor is empty.
    if (row > 0 && arcs_.interval_end(row) == arcs_.interval_end(row - 1)) continue;
    pieces.push_back({arcs_.interval_end(row), {partition_of(row), arcs_.replicas(row)}});
  }
  return pieces;
}

}  // namespace shardsim
