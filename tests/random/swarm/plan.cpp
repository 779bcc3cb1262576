#include "tests/random/swarm/plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace shardsim::swarm {

Plan::Plan(std::uint64_t run_seed, std::uint64_t operations)
    : seed(run_seed), config(JsonValue::of_object()) {
  Draws d{seed, "sizes"};
  nodes = static_cast<std::uint32_t>(d.between(3, 12));
  member_intervals_.resize(nodes);
  const std::uint64_t servers = d.between(1, 2);
  replicas = std::min(nodes, static_cast<std::uint32_t>(d.between(1, 5)));
  const std::uint64_t max_quorum = replicas;
  std::uint64_t read = d.between(1, max_quorum);
  std::uint64_t write = d.between(1, max_quorum);
  // Make quorums overlap in most runs, since the audit can then check more.
  if (read + write <= replicas && d.chance(80)) {
    read = std::min<std::uint64_t>(max_quorum, replicas + 1 - write);
    write = std::min<std::uint64_t>(max_quorum, replicas + 1 - read);
  }
  keys = d.spread(50, 2000);
  // A put takes 300 us at each replica. The load ranges from 5% to 110% of capacity.
  const std::uint64_t capacity = nodes * servers * 1'000'000 / (300 * replicas);
  rate = std::max<std::uint64_t>(100, capacity * d.between(5, 110) / 100);
  duration_us = std::max<std::uint64_t>(1000, operations * 1'000'000 / rate);

  set("/name", fmt::format("\"swarm_{}\"", seed));
  set("/system", "\"kv_store\"");
  set("/seed", fmt::format("{}", seed));
  set_us("/duration", duration_us);
  set("/cluster/nodes", fmt::format("{}", nodes));
  set("/cluster/node/servers", fmt::format("{}", servers));
  set("/store/replication/replicas", fmt::format("{}", replicas));
  set("/store/replication/read_quorum", fmt::format("{}", read));
  set("/store/replication/write_quorum", fmt::format("{}", write));
  set("/workload/arrivals/rate", fmt::format("{}", rate));
  set("/workload/keys/count", fmt::format("{}", keys));
  set_us("/clients/timeout", draw_duration_us(d, 5, 200));
  set_us("/cluster/failure_detection", draw_duration_us(d, 5, 500));
}

void Plan::set(std::string_view pointer, const std::string& json) {
  set_value(config, pointer, parse_json(json, "swarm"));
}

void Plan::set_us(std::string_view pointer, std::uint64_t us) {
  set(pointer, fmt::format("\"{}us\"", us));
}

void Plan::unset(std::string_view pointer) {
  JsonValue* holder = &config;
  std::size_t from = 1;
  for (std::size_t to; (to = pointer.find('/', from)) != std::string_view::npos; from = to + 1) {
    holder = holder->find(std::string{pointer.substr(from, to - from)});
    if (holder == nullptr) return;
  }
  std::erase_if(holder->members, [&](const auto& m) { return m.first == pointer.substr(from); });
}

void Plan::mix(std::string_view operation, std::uint64_t weight) {
  set(fmt::format("/workload/mix/{}", operation), fmt::format("{}", weight));
}

void Plan::event(std::uint64_t at_us, const std::string& what) {
  if (config.find("events") == nullptr) set("/events", "[]");
  config.find("events")->elements.push_back(
      parse_json(fmt::format("{{ \"at\": \"{}us\", {} }}", at_us, what), "swarm"));
}

std::uint32_t Plan::draw_member(Draws& d, std::uint64_t at_us) const {
  std::vector<std::uint32_t> candidates;
  for (std::uint32_t i = 0; i < member_intervals_.size(); ++i) {
    if (is_member(i, at_us)) candidates.push_back(i);
  }
  return candidates[d.below(candidates.size())];
}

void Plan::grow_to_multiple_of(std::uint32_t count) {
  nodes = (nodes + count - 1) / count * count;
  member_intervals_.resize(nodes);
  set("/cluster/nodes", fmt::format("{}", nodes));
}

void Plan::use_replica_sets() {
  nodes_per_shard_ = replicas;
  nodes = std::max(nodes / replicas, 1u) * replicas;
  member_intervals_.resize(nodes);
  set("/cluster/nodes", fmt::format("{}", nodes));
}

void Plan::join(std::uint64_t at_us, std::uint32_t count) {
  count *= nodes_per_shard_;
  event(at_us, fmt::format("\"add_nodes\": {}", count));
  member_intervals_.resize(member_intervals_.size() + count, {.from_us = at_us});
}

std::optional<std::uint32_t> Plan::leave(Draws& d, std::uint64_t at_us) {
  if (nodes - leaving_ <= replicas) return {};
  for (;;) {
    const std::uint32_t node =
        static_cast<std::uint32_t>(d.below(nodes / nodes_per_shard_)) * nodes_per_shard_;
    if (member_intervals_[node].to_us != UINT64_MAX) continue;
    std::vector<std::uint32_t> removed;
    for (std::uint32_t i = node; i < node + nodes_per_shard_; ++i) {
      member_intervals_[i].to_us = at_us;
      removed.push_back(i);
    }
    leaving_ += nodes_per_shard_;
    event(at_us, fmt::format("\"remove\": [{}]", fmt::join(removed, ", ")));
    return node;
  }
}

}  // namespace shardsim::swarm
