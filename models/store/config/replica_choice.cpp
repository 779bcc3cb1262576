#include "models/store/config/replica_choice.h"

namespace shardsim {

namespace {

using View = NodeViews::View;

double constant_score([[maybe_unused]] const View& replica_stats,
                      [[maybe_unused]] Duration latency) {
  return 0;
}
double latency_score([[maybe_unused]] const View& replica_stats, Duration latency) {
  return static_cast<double>(latency.count());
}
double outstanding_score(const View& replica_stats, [[maybe_unused]] Duration latency) {
  return replica_stats.outstanding;
}

/// The score of C3 (Suresh, Canini, Schmid and Feldmann, NSDI 2015, section 3.1): R - 1/mu +
/// q^3/mu, where R is the response time and 1/mu the service time. The length q of the queue is
/// estimated as 1 + w * outstanding requests + the queue that answers report. The caller has
/// applied the weight w, NodeViews::concurrency_weight. The rate control of section 3.2 is left
/// out.
double c3_score(const View& replica_stats, [[maybe_unused]] Duration latency) {
  const double queue = 1 + replica_stats.outstanding + replica_stats.queue;
  return replica_stats.response_ns - replica_stats.service_ns +
         queue * queue * queue * replica_stats.service_ns;
}

constexpr std::size_t kAll = kMaxReplicas;
constexpr std::array<Option, 5> kOptions{{
    {"random", "a random replica"},
    {"nearest", "the lowest network latency by topology; ties are broken at random"},
    {"two_choices", "power of two choices: fewer outstanding requests wins (Mitzenmacher 1996)"},
    {"least_outstanding", "the replica with the fewest outstanding requests"},
    {"c3", "adaptive, by response time, queue length and service time (C3, NSDI 2015)"},
}};
constexpr std::array<ReplicaRank, kOptions.size()> kRanks{{
    {1, false, constant_score},
    {kAll, false, latency_score},
    {2, true, outstanding_score},
    {kAll, true, outstanding_score},
    {kAll, true, c3_score, true},
}};

}  // namespace

std::span<const Option> ReplicaChoice::replica_policy_options() { return kOptions; }
bool ReplicaChoice::needs_node_load_estimates(std::size_t strategy_index) {
  return kRanks[strategy_index].watches;
}
bool ReplicaChoice::needs_observed_latencies(std::size_t strategy_index) {
  return kRanks[strategy_index].watches_latencies;
}

bool ReplicaChoice::compares_all_replicas() const { return kRanks[strategy_].compared == kAll; }

double ReplicaChoice::score_at_node(NodeId self, NodeId replica, const NodeViews& views) const {
  const ReplicaRank& rank = kRanks[strategy_];
  if (rank.watches) return rank.score(views.node_stats_seen_by(self.index(), replica), 0ns);
  return rank.score(
      {}, cluster_.topology().latency(cluster_[self].setup().rack, cluster_[replica].setup().rack));
}

template <class Score>
std::size_t ReplicaChoice::pick_lowest_score(std::size_t candidate_count, RandomBits bits,
                                             const Score& score) const {
  const std::size_t first = uniform_int_below(bits.a, candidate_count);
  const std::size_t compared = kRanks[strategy_].compared;
  if (compared == 1 || candidate_count == 1) return first;
  std::size_t best = first;
  double min_score = score(first);
  const auto consider = [&](std::size_t i) {
    const double s = score(i);
    if (s < min_score) {
      min_score = s;
      best = i;
    }
  };
  if (compared == 2) {
    consider((first + 1 + uniform_int_below(bits.b, candidate_count - 1)) % candidate_count);
  } else {
    for (std::size_t i = 1; i < candidate_count; ++i) consider((first + i) % candidate_count);
  }
  return best;
}

bool ReplicaChoice::choose_coordinator(const Attempt& attempt, const ReplicaSet& replicas,
                                       NodeId& chosen) const {
  const ZoneId zone = attempt.request.zone;
  const Time now = attempt.sent;
  ReplicaSet candidates;
  NodeId last_resort{kNoNode};  // a node on which the previous attempt or its hedge failed
  for (const NodeId node : replicas) {
    if (!cluster_.is_believed_up(zone, node)) continue;
    if (node == attempt.avoid && attempt.context.second) continue;
    if (attempt.breakers != nullptr && !attempt.breakers->allows_attempt(zone, node, now)) continue;
    if (node == attempt.failed || node == attempt.avoid) {
      last_resort = node;
    } else {
      candidates.push_back(node);
    }
  }
  if (candidates.empty()) {
    chosen = last_resort;
    return last_resort != kNoNode;
  }
  const ReplicaRank& rank = kRanks[strategy_];
  const DrawFor what = compares_replica_scores() ? DrawFor::best_node : DrawFor::choice;
  const RandomBits bits = draws_.bits(random_draw_key_for(attempt.random_draw_key(), what));
  chosen = candidates[pick_lowest_score(candidates.size(), bits, [&](std::size_t i) {
    if (!rank.watches || attempt.views == nullptr)
      return rank.score({},
                        cluster_.topology().latency(zone, cluster_[candidates[i]].setup().rack));
    View seen = attempt.views->node_stats_seen_by(attempt.client, candidates[i]);
    seen.outstanding *= attempt.views->concurrency_weight;
    return rank.score(seen, 0ns);
  })];
  return true;
}

NodeId ReplicaChoice::choose_preferred_replica(NodeId self, const ReplicaSet& candidates,
                                               RandomBits bits, const NodeViews& views) const {
  return candidates[pick_lowest_score(candidates.size(), bits, [&](std::size_t i) {
    return score_at_node(self, candidates[i], views);
  })];
}

ReplicaChoice::Indices ReplicaChoice::choose_read_replicas(NodeId self, const DrawKey& draws,
                                                           const ReplicaSet& replicas,
                                                           std::size_t count,
                                                           const NodeViews& views) const {
  Indices chosen;
  Indices others;
  for (std::size_t i = 0; i < replicas.size(); ++i) {
    if (!cluster_.is_believed_up(self, replicas[i])) continue;
    (replicas[i] == self ? chosen : others).push_back(i);
  }
  for (DrawKey next = draws; chosen.size() < count && others.size() > 0; ++next.replica) {
    const RandomBits bits = draws_.bits(random_draw_key_for(next, DrawFor::best_replica));
    const std::size_t best = pick_lowest_score(others.size(), bits, [&](std::size_t i) {
      return score_at_node(self, replicas[others.begin()[i]], views);
    });
    chosen.push_back(others.begin()[best]);
    Indices rest;
    for (std::size_t i = 0; i < others.size(); ++i) {
      if (i != best) rest.push_back(others.begin()[i]);
    }
    others = rest;
  }
  return chosen;
}

}  // namespace shardsim
