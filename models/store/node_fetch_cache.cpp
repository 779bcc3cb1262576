#include "models/store/node_fetch_cache.h"

#include <algorithm>

#include "models/store/earlier_requests.h"
#include "models/store/service.h"
#include "sim/cluster/node_views.h"
#include "sim/cluster/routers.h"
#include "sim/cluster/run_history.h"

namespace shardsim {

double NodeFetchCache::memory_bytes(std::uint32_t nodes, Duration ttl, double inserts_per_s) {
  const double full = nodes * static_cast<double>(kMemory);
  // An entry stays for up to two TTLs, since a hit just before its expiry makes it the newest.
  return inserts_per_s > 0 ? std::min(full, 2 * inserts_per_s * seconds(ttl) * kBytesPerEntry)
                           : full;
}

void NodeFetchCache::report(SystemReport& report) const {
  report.reads += hits_.all;
  report.stale_reads += hits_.stale;
  report.staleness += hits_.staleness;
  report.visibility.add(hits_.visibility);
}

void NodeFetchCache::warm_up(Service& service, const IdsOfRequest& append_ids) {
  const SystemInput& input = service.input_;
  if (!is_enabled() || !has_earlier_requests(input)) return;
  NodeViews idle_nodes;
  idle_nodes.keeps_latencies = service.watches_latencies();
  const auto coordinator_of = [&](const Request& request) {
    Attempt attempt{.request = request};
    attempt.views = &idle_nodes;
    if (service.routers_ != nullptr) return service.routers_->choose(attempt);
    Route route = service.home(request);
    route.refresh_replicas();
    NodeId node{kNoNode};
    return route.table->choose_coordinator(attempt, route, true, node) ? node : route.replicas[0];
  };
  std::vector<std::uint64_t> ids;
  const auto show = [&](const Request& request, Duration age, PrefillCounts& counts) {
    ids.clear();
    append_ids(request, ids);
    if (ids.empty()) return;
    counts.reads += static_cast<double>(ids.size());
    const NodeId node = coordinator_of(request);
    for (const std::uint64_t id : ids)
      counts.count_lookup(
          cache_of(node).prefill({.hash = id}, age, mix64(id ^ input.seed, node.value), kStart));
  };
  show_earlier_requests(*input.copy_workload(), input.workload.mean_rate(),
                        LruCache::max_prefill_age(ttl_), 0, show);
}

std::optional<LruCache::Entry> NodeFetchCache::look_up(NodeId node, std::uint64_t id, Time now) {
  if (!is_enabled()) return {};
  LruCache& cache = cache_of(node);
  const LruCache::Entry* found = cache.find_and_touch({.hash = id});
  if (found == nullptr) return {};
  if (!cache.has_expired(*found, now)) return *found;
  LruCache::Entry extended = *found;
  extended.filled = extended.current_at + ttl_;
  cache.put({.hash = id}, extended);
  return {};
}

bool NodeFetchCache::count_hit(const LruCache::Entry& entry, std::uint64_t topic, Time now) {
  if (RunHistory* history = cluster_[NodeId{0}].simulation().history()) {
    const Key key{.hash = topic};
    history->page_shared(history->page_requested(this, {&key, 1}), 0, entry.current_at);
  }
  ++hits_.all;
  const Time missed = changes_.first_after(topic, entry.current_at);
  if (const Time* last = last_changes_.find({.hash = topic}))
    hits_.visibility.add(now - *last, missed == kNever);
  if (missed == kNever) return false;
  ++hits_.stale;
  hits_.staleness += now - missed;
  return true;
}

void NodeFetchCache::fill(NodeId node, std::uint64_t id, Time fetch_began, std::uint64_t version) {
  if (!is_enabled()) return;
  LruCache& cache = cache_of(node);
  const LruCache::Entry* known = cache.find_and_touch({.hash = id});
  if (known != nullptr && known->current_at > fetch_began) return;
  cache.put({.hash = id}, {.version = version, .filled = fetch_began, .current_at = fetch_began});
}

void NodeFetchCache::log_change(std::uint64_t topic, Time now) {
  if (!is_enabled()) return;
  changes_.add({.key = topic, .acknowledged = now}, [&](const OverwriteLog::Entry& old) {
    return (now - old.acknowledged) / 2 <= ttl_;
  });
  last_changes_.add({.hash = topic}) = now;
}

LruCache& NodeFetchCache::cache_of(NodeId node) {
  const auto empty_cache = [this] { return LruCache{kEntries, 0, ttl_}; };
  // Either nodes or routers coordinate a run's requests, so they can share the indices.
  const std::size_t index = node.index() % kFirstRouterId;
  while (index >= nodes_.size()) nodes_.push_back({empty_cache()});
  OfNode& own = nodes_[index];
  if (const std::uint32_t now = cluster_[node].incarnation() + cluster_.cache_flushes().count;
      own.losses != now)
    own = {empty_cache(), now};
  return own.cache;
}

}  // namespace shardsim
