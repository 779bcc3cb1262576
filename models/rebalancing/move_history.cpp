#include "models/rebalancing/move_history.h"

#include <algorithm>

namespace shardsim {

MoveHistory::Verdict MoveHistory::record_and_classify_move(PartitionId partition, NodeId from,
                                                           NodeId to, Time now) {
  if (partition.index() >= past_.size()) past_.resize(partition.index() + 1);
  std::vector<Past>& past = past_[partition.index()];
  Verdict verdict;
  for (const Past& p : past) {
    if (p.at + window_ <= now) continue;
    verdict.repeated = verdict.repeated || p.to == from;
    verdict.returned = verdict.returned || p.from == to;
  }
  std::erase_if(past, [&](const Past& p) { return p.at + window_ <= now; });
  past.push_back({now, from, to});
  return verdict;
}

bool MoveHistory::moved_within(PartitionId partition, Duration cool_down, Time now) const {
  if (partition.index() >= past_.size()) return false;
  const std::vector<Past>& past = past_[partition.index()];
  return !past.empty() && past.back().at + cool_down > now;
}

void MoveHistory::record_load_transfer(NodeId from, NodeId to, double amount) {
  load_transfers_of(from).given += amount;
  load_transfers_of(to).taken += amount;
}

double MoveHistory::undone_load_transfer_fraction() const {
  double variation = 0;
  double undone = 0;
  for (const Shifted& s : shifted_) {
    variation += s.taken + s.given;
    undone += 2 * std::min(s.taken, s.given);
  }
  return variation > 0 ? undone / variation : 0;
}

}  // namespace shardsim
