#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/placement.h"
#include "sim/engine/check.h"
#include "sim/engine/memory.h"
#include "sim/engine/random.h"

namespace shardsim {

/// The members of `input` in ascending order of NodeId. Aborts if there are none, if one is
/// duplicated, or if a weight is not positive; config validation rules these out.
std::vector<Member> ordered_members(const PlacementInput& input);

/// True when all members have the same weight.
bool has_equal_weights(const std::vector<Member>& members);

/// For strategies without weight support: nullopt if all weights are equal, else an error message.
std::optional<std::string> validate_equal_weights(std::string_view strategy,
                                                  const PlacementInput& input);

/// How close two replicas are within the failure domains of `spread` and the narrower ones; 0 if
/// they share none. In a sum over a key's replicas, one shared domain outweighs all narrower ones.
constexpr std::size_t closeness_of(const Member& a, const Member& b, Spread spread) {
  std::size_t closeness = 0;
  bool is_shared = true;
  for (const Spread level : {Spread::region, Spread::zone, Spread::rack}) {
    if (level > spread) continue;
    is_shared = is_shared && spread_domain_of(a, level) == spread_domain_of(b, level);
    closeness = closeness * (kMaxReplicas + 1) + (is_shared ? 1 : 0);
  }
  return closeness;
}

/// Topology-aware replica selection from a key's preference order, shared by all strategies.
///
/// Replicas go to distinct nodes, and round by round to failure domains: in round r a domain takes
/// at most r replicas. So with enough domains they are all distinct, and with fewer the replicas
/// differ by at most one between domains that have nodes left. The replicas of one region are
/// spread over its zones in the same way, and those of a zone over its racks. Within a round the
/// first node in preference order wins. Nodes are identified by their index into the ordered
/// members.
class SpreadRule {
 public:
  SpreadRule(const std::vector<Member>& members, std::size_t replicas, Spread spread);

  /// The number of replicas of each key: min(replicas, members).
  std::size_t replicas_per_key() const { return copies_; }
  std::size_t failure_domain_count() const { return domains_; }
  std::uint32_t domain_of(std::uint32_t member) const { return domain_[member]; }

  /// The replicas of one key that have been chosen so far. Trivially copyable; allocates nothing.
  class Choice {
   public:
    explicit Choice(const SpreadRule& rule) : rule_(&rule) {}
    const SpreadRule& rule() const { return *rule_; }
    bool complete() const { return size_ == rule_->copies_; }
    /// Whether no eligible node is left in this round. Then call begin_round() and offer the
    /// preference order from its start again.
    bool round_over() const { return size_ >= rule_->reachable_[round_]; }
    void begin_round() { ++round_; }
    /// Whether the member may hold the next replica in this round.
    bool may_take(std::uint32_t member) const { return may_take(member, rule_->domain_[member]); }
    void take(std::uint32_t member) { take(member, rule_->domain_[member]); }
    void offer(std::uint32_t member) { offer(member, rule_->domain_[member]); }
    /// Does the same as offer(member), for callers that know the member's domain already. Returns
    /// whether the member was taken.
    bool offer(std::uint32_t member, std::uint32_t domain) {
      if (!may_take(member, domain)) return false;
      take(member, domain);
      return true;
    }
    std::size_t size() const { return size_; }
    std::uint32_t operator[](std::size_t i) const { return members_[i]; }

   private:
    bool may_take(std::uint32_t member, std::uint32_t domain) const {
      // The domain of a member that was taken is also taken, so this refuses the member, too.
      if (round_ == 0) [[likely]] {
        bool taken = false;
        for (std::size_t i = 0; i < size_; ++i) taken |= domains_[i] == domain;
        return !taken;
      }
      std::size_t in_domain = 0;
      for (std::size_t i = 0; i < size_; ++i) {
        if (members_[i] == member) return false;
        in_domain += domains_[i] == domain ? 1 : 0;
      }
      return in_domain <= round_ && has_room_in_subdomains(member, in_domain);
    }
    bool has_room_in_subdomains(std::uint32_t member, std::size_t replicas_in_domain) const;
    void take(std::uint32_t member, std::uint32_t domain) {
      domains_[size_] = domain;
      members_[size_++] = member;
    }

    const SpreadRule* rule_;
    std::array<std::uint32_t, kMaxReplicas> members_{};
    std::array<std::uint32_t, kMaxReplicas> domains_{};
    std::size_t size_{};
    std::size_t round_{};  // selection round, from 0; each allows one more replica per domain
  };

  /// Chooses replicas by walking a preference order. `member_at(i)` is the i-th entry, for i below
  /// `preference_count`. Entries may repeat members, but must name each member at least once. The
  /// walk ends at the entry of the last replica.
  template <class MemberAt>
  Choice choose_replicas_by_preference(std::size_t preference_count,
                                       const MemberAt& member_at) const {
    Choice choice{*this};
    for (std::size_t i = 0; !choice.complete();) {
      if (choice.round_over()) {
        choice.begin_round();
        i = 0;
      }
      SHARDSIM_CHECK(i < preference_count, "a preference order names every member");
      choice.offer(member_at(i++));
    }
    return choice;
  }

 private:
  /// The zones of the regions, or the racks of the zones.
  struct Subdomains {
    std::vector<std::uint32_t> parent;  ///< by member: the enclosing domain
    std::vector<std::uint32_t> own;     ///< by member, numbered from 0
    /// By enclosing domain, and by the number of replicas that it has: how many of them a subdomain
    /// may hold once the domain has one more.
    std::vector<std::array<std::size_t, kMaxReplicas>> max_replicas;
  };
  void add_subdomains(const std::vector<Member>& members, Spread level);

  std::size_t copies_;
  std::size_t domains_{};
  LargeVector<std::uint32_t> domain_;  ///< the failure domain of each member, numbered from 0
  /// Indexed by round: how many replicas can be placed by the end of that round.
  std::array<std::size_t, kMaxReplicas> reachable_{};
  std::vector<Subdomains> subdomains_;  ///< widest first; empty if no domain has two replicas
};

/// Rehashes a key to draw a candidate node for a secondary replica; `attempt` >= 1 numbers the
/// draws.
inline std::uint64_t rehash(std::uint64_t hash, std::uint32_t attempt) {
  return mix64(hash, HashStream::copy, attempt);
}

/// A random number for `hash` at `step`, made by murmur3's finalizer. It is independent of the hash
/// itself and of rehash().
inline std::uint64_t hash_for_step(std::uint64_t hash, std::uint64_t step) {
  std::uint64_t z = hash ^ ((step + 1) * 0xd6e8feb86659fd93u);
  z = (z ^ (z >> 33)) * 0xff51afd7ed558ccdu;
  z = (z ^ (z >> 33)) * 0xc4ceb9fe1a85ec53u;
  return z ^ (z >> 33);
}

/// Adds secondary replicas to a choice that has its primary. `offer(attempt)` offers the member
/// drawn by rehash(hash, attempt), and is retried until the choice is complete. The choice rejects
/// members whose node or failure domain is already used.
///
/// After kMaxDraws draws in a round, the missing replicas go to the primary's successors.
/// Otherwise, hitting a small failure domain in a large cluster would take O(nodes) draws.
template <class Offer>
void draw_remaining_replicas(std::uint32_t members, SpreadRule::Choice& choice,
                             const Offer& offer) {
  constexpr std::uint32_t kMaxDraws = 256;
  for (std::uint32_t attempt = 1; !choice.complete() && attempt <= kMaxDraws; ++attempt) {
    if (choice.round_over()) {
      choice.begin_round();
      attempt = 1;
    }
    offer(attempt);
  }
  for (std::uint32_t i = 1; !choice.complete(); ++i) {
    if (choice.round_over()) {
      choice.begin_round();
      i = 1;
    }
    choice.offer((choice[0] + i) % members);
  }
}

}  // namespace shardsim
