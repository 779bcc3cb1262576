#include "tests/random/swarm/history.h"

#include <algorithm>
#include <utility>

#include "sim/cluster/node.h"

namespace shardsim::swarm {

void PlainHistory::offered(const Request& request) {
  request_of_id_[request.id.value] = requests.size();
  requests.push_back({.operation = request.operation.index(),
                      .key = request.key,
                      .time = {.from = nanos_of(request.intended_start)}});
}

void PlainHistory::finished(const Attempt& last, const Reply& reply, Time end) {
  ClientRequest& request = requests[request_of_id_.at(last.request.id.value)];
  request.time.to = nanos_of(end);
  request.failure = reply.failure;
  request.attempts = last.attempts;
  request.partitions = reply.partitions_touched;
  const Reply::Parts& p = reply.parts;
  request.parts = {nanos_of(last.first_sent) - request.time.from,
                   p.network.count(),
                   p.queue.count(),
                   p.service.count(),
                   (last.sent - last.first_sent).count(),
                   p.straggler.count(),
                   p.lock.count()};
}

void PlainHistory::machine_changed(const Node& machine, MachineState state) {
  simulation_ = &machine.simulation();
  std::vector<Phase>& phases = machines[machine.id()].phases;
  if (!phases.empty()) phases.back().time.to = now();
  phases.push_back({{.from = now()}, state, machine.setup().servers});
}

void PlainHistory::job_started(const Node& machine, std::uint16_t core, Duration service,
                               Time deadline) {
  Machine& own = machines.at(machine.id());
  const Nanos total = machine.counters().unpaused_ns;
  const Nanos unpaused = total > 0 ? total - std::exchange(own.unpaused, total) : service.count();
  own.jobs.push_back(
      {now(), service.count(), core, own.phases.size() - 1, nanos_of(deadline), unpaused});
}

void PlainHistory::machine_used(const Node& machine, MachineUse use, std::int64_t amount) {
  machines.at(machine.id()).uses.push_back({now(), use, amount});
}

void PlainHistory::chunk_applied(const void* senders, Bytes size) {
  const auto migration = open_episodes_.find({Activity::migration, ActivitySubject{senders}.id});
  chunks.push_back({migration->second, now(), size.count});
}

std::span<const PlainHistory::Episode> PlainHistory::episodes(Activity what) const {
  const auto found = episodes_.find(what);
  if (found == episodes_.end()) return {};
  return found->second;
}

void PlainHistory::activity_began(Activity what, std::uint64_t subject, Time when,
                                  std::uint64_t units) {
  // A wait for a lock or for an election may be abandoned, and then has no end.
  if (what == Activity::lock_wait || what == Activity::without_leader)
    open_episodes_.erase({what, subject});
  open_episodes_.emplace(ActivityKey{what, subject}, episodes_[what].size());
  episodes_[what].push_back({.time = {.from = nanos_of(when)}, .units = units});
}

void PlainHistory::activity_ended(Activity what, std::uint64_t subject, Time when,
                                  std::uint64_t units) {
  const ActivityKey key{what, subject};
  for (auto open = open_episodes_.lower_bound(key);
       open != open_episodes_.end() && open->first == key; open = open_episodes_.erase(open)) {
    Episode& episode = episodes_[what][open->second];
    const std::uint64_t own = std::min(units, episode.units - episode.ended_units);
    episode.ended_units += own;
    if (what == Activity::fan_out)
      episode.progress.emplace_back(nanos_of(when), episode.ended_units);
    units -= own;
    if (episode.ended_units < episode.units) return;
    episode.time.to = nanos_of(when);
  }
}

void PlainHistory::write_acknowledged(const void* scope, const Key& key, std::uint64_t version) {
  WrittenKey& written = writes[{scope, key.hash}];
  written.key = key;
  written.versions.emplace_back(now(), version);
}

void PlainHistory::record_read(const void* scope, const Key& key, Time began,
                               std::uint64_t version) {
  reads.push_back({.time = {nanos_of(began), now()}});
  reads.back().keys.emplace_back(ScopedKey{scope, key.hash}, version);
}

void PlainHistory::reads_merged(std::span<const Reply> replies) {
  merges.push_back({now(), {replies.begin(), replies.end()}});
}

std::uint64_t PlainHistory::scan_answered(Time began, std::int64_t results) {
  const std::size_t first = reads.size();
  reads.resize(first + static_cast<std::size_t>(results),
               {.time = {nanos_of(began), now()}, .is_scan = true});
  return first;
}

void PlainHistory::row_scanned(std::uint64_t read, const void* scope, const Key& key,
                               std::uint64_t version) {
  reads.at(read).keys.emplace_back(ScopedKey{scope, key.hash}, version);
}

std::uint64_t PlainHistory::page_requested(const void* scope, std::span<const Key> keys) {
  Read& read = reads.emplace_back();
  read.time.from = now();
  for (const Key& key : keys) read.keys.emplace_back(ScopedKey{scope, key.hash}, 0);
  return reads.size() - 1;
}

void PlainHistory::page_shared(std::uint64_t read, std::uint64_t version, Time current_at) {
  reads[read].time.to = now();
  if (reads[read].keys.size() == 1) reads[read].keys[0].second = version;
  reads[read].current_at = nanos_of(current_at);
}

}  // namespace shardsim::swarm
