// Compares lookups in every placement with a textbook implementation of the same algorithm
// (textbook_placements.h). Prints one table: ns per lookup of one replica and of three in distinct
// racks (best of several alternating rounds), the memory of the lookup structures, and the time to
// build the next epoch after a node leaves.
//   placement_bench [--nodes=10,1000] [STRATEGY ...]
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "models/placement/maglev.h"
#include "models/placement/registry.h"
#include "sim/engine/random.h"
#include "tests/bench/textbook_placements.h"
#include "tests/models/placement/placement_world.h"

namespace shardsim {
namespace {

using namespace placement_tests;
using textbook::Cluster;
using Clock = std::chrono::steady_clock;

double nanoseconds_since(Clock::time_point start) {
  return std::chrono::duration<double, std::nano>(Clock::now() - start).count();
}

const std::vector<Key>& keys() {
  static const std::vector<Key> all = random_keys(1u << 20, 7);
  return all;
}

/// Looks up `count` keys, starting at index `first`.
using LookupLoop = std::function<void(std::size_t first, std::size_t count)>;

volatile std::uint32_t sink = 0;

template <class Of>
LookupLoop lookup_loop(const Of& of) {
  return [&of](std::size_t first, std::size_t count) {
    const std::vector<Key>& all = keys();
    std::uint32_t sum = 0;
    for (std::size_t i = first; i < first + count; ++i) {
      const ReplicaSet replicas = of.locate(all[i & (all.size() - 1)]).replicas;
      for (const NodeId node : replicas) sum += node.value;
    }
    sink = sum;
  };
}

/// The min ns per lookup of each implementation, over alternating rounds.
std::pair<double, double> min_lookup_ns(const LookupLoop& ours, const LookupLoop& theirs,
                                        bool quick) {
  const auto time_of = [](const LookupLoop& work, std::size_t first, std::size_t count) {
    const Clock::time_point start = Clock::now();
    work(first, count);
    return nanoseconds_since(start) / static_cast<double>(count);
  };
  keys();  // generate the keys before timing starts
  std::size_t count = 1;
  const double target_ns = quick ? 1e4 : 5e6;
  while (count < (1u << 18) && time_of(theirs, 0, count) * static_cast<double>(count) < target_ns) {
    count *= 2;
  }
  double min_ours = INFINITY;
  double min_theirs = INFINITY;
  for (std::size_t round = 0; round < (quick ? 2U : 15U); ++round) {
    min_ours = std::min(min_ours, time_of(ours, round * count, count));
    min_theirs = std::min(min_theirs, time_of(theirs, round * count, count));
  }
  return {min_ours, min_theirs};
}

/// Gives textbook implementations the same virtual call and return type as Placement, so that only
/// the algorithms differ.
class Baseline {
 public:
  virtual ~Baseline() = default;
  virtual Located locate(const Key& key) const = 0;
};
template <class Textbook>
class BaselineOf final : public Baseline {
 public:
  explicit BaselineOf(const Cluster& cluster) : textbook_(cluster) {}
  Located locate(const Key& key) const override { return {{}, textbook_.locate(key)}; }
  std::size_t bytes() const { return textbook_.bytes(); }

 private:
  Textbook textbook_;
};

template <class Textbook>
std::pair<std::shared_ptr<const Baseline>, std::size_t> make_baseline(const Cluster& cluster) {
  auto placement = std::make_shared<BaselineOf<Textbook>>(cluster);
  const std::size_t bytes = placement->bytes();
  return {std::move(placement), bytes};
}

/// A strategy and its textbook baseline.
struct Contender {
  const char* name;
  const char* parts_setting;  ///< the setting for the number of partitions or vnodes; may be null
  std::size_t (*parts)(std::uint32_t nodes);
  std::uint32_t max_nodes;
  bool measure_removals;  ///< also measured with 20% and 90% of the nodes removed
  std::pair<std::shared_ptr<const Baseline>, std::size_t> (*make_baseline)(const Cluster& cluster);
};

std::size_t no_partitions(std::uint32_t) { return 0; }
std::size_t hundred_vnodes(std::uint32_t) { return 100; }
std::size_t redis_slots(std::uint32_t) { return 16384; }
std::size_t sixteen_per_node(std::uint32_t nodes) {
  return std::max<std::size_t>(65536, 16 * nodes);
}
// `range` and `directory` choose each partition's other replicas among all nodes, which is slow in
// large clusters.
std::size_t directory_partitions(std::uint32_t nodes) {
  return nodes <= 10'000 ? sixteen_per_node(nodes) : nodes;
}
std::size_t maglev_table_size(std::uint32_t nodes) {
  auto size = std::max<std::uint32_t>(65537, 100 * nodes + 1);
  while (!is_prime(size)) ++size;
  return size;
}

// Ketama has 2^32 ring positions, and Redis 16,384 slots. With a million nodes, building
// bounded_load did not finish in four minutes, and choosing replicas for a million partitions would
// take longer still.
const Contender kContenders[] = {
    {"modulo", nullptr, no_partitions, 1'000'000, false, make_baseline<textbook::Modulo>},
    {"ring", "virtual_nodes", hundred_vnodes, 1'000'000, false, make_baseline<textbook::Ring>},
    {"ketama", nullptr, no_partitions, 10'000, false, make_baseline<textbook::Ketama>},
    {"jump", nullptr, no_partitions, 1'000'000, false, make_baseline<textbook::Jump>},
    {"rendezvous", nullptr, no_partitions, 1'000'000, false, make_baseline<textbook::Rendezvous>},
    {"multi_probe", nullptr, no_partitions, 1'000'000, false, make_baseline<textbook::MultiProbe>},
    {"maglev", "table_size", maglev_table_size, 1'000'000, false, make_baseline<textbook::Maglev>},
    {"anchor", nullptr, no_partitions, 1'000'000, true, make_baseline<textbook::Anchor>},
    {"dx", nullptr, no_partitions, 1'000'000, true, make_baseline<textbook::Dx>},
    {"memento", nullptr, no_partitions, 1'000'000, true, make_baseline<textbook::Memento>},
    {"bounded_load", "partitions", sixteen_per_node, 100'000, false,
     make_baseline<textbook::Slots>},
    {"straw2", nullptr, no_partitions, 1'000'000, false, make_baseline<textbook::Straw2>},
    {"slots", "slots", redis_slots, 10'000, false, make_baseline<textbook::Slots>},
    {"range", "partitions", directory_partitions, 100'000, false, make_baseline<textbook::Range>},
    {"directory", "partitions", directory_partitions, 100'000, false,
     make_baseline<textbook::Slots>},
};

/// A random `percent` of the nodes, excluding node 0.
std::vector<std::uint32_t> nodes_to_remove(std::uint32_t nodes, std::uint32_t percent) {
  const RandomStream stream{5, Purpose::test};
  std::vector<std::uint32_t> all(nodes - 1);
  for (std::uint32_t i = 0; i + 1 < nodes; ++i) all[i] = i + 1;
  const std::size_t count = std::size_t{nodes} * percent / 100;
  for (std::uint32_t i = 0; i < count; ++i) {
    std::swap(all[i], all[i + uniform_int_below(stream.bits({.entity = i}).a, all.size() - i)]);
  }
  all.resize(count);
  return all;
}

/// The placement after removing `gone` over several epochs, and the ms to build one more epoch.
std::pair<std::unique_ptr<Placement>, double> placement_after_removals(
    const PlacementFactory& factory, PlacementInput input, const std::vector<std::uint32_t>& gone) {
  std::unique_ptr<Placement> placement = factory.build(input);
  constexpr std::size_t kEpochs = 10;
  std::vector<bool> left(input.membership.members.size());
  for (std::size_t epoch = 0; epoch < kEpochs && !gone.empty(); ++epoch) {
    for (std::size_t i = epoch; i < gone.size(); i += kEpochs) left[gone[i]] = true;
    std::erase_if(input.membership.members, [&](const Member& m) { return left[m.node.index()]; });
    input.previous = placement.get();
    placement = factory.build(input);
  }
  input.previous = placement.get();
  input.membership.members.pop_back();
  const Clock::time_point start = Clock::now();
  const auto next = factory.build(input);
  return {std::move(placement), nanoseconds_since(start) / 1e6};
}

std::string readable(double bytes) {
  const char* const units[] = {"B", "KiB", "MiB", "GiB"};
  std::size_t unit = 0;
  for (; bytes >= 1024 && unit < 3; ++unit) bytes /= 1024;
  return fmt::format("{:.3g} {}", bytes, units[unit]);
}

void measure(const Contender& c, std::uint32_t nodes, std::uint32_t percent, bool quick) {
  std::string line = fmt::format("{:<13}{:>8}{:>6}%", c.name, nodes, percent);
  const std::vector<std::uint32_t> gone = nodes_to_remove(nodes, percent);
  for (const std::size_t copies : {1U, 3U}) {
    const std::unique_ptr<PlacementFactory> factory =
        c.parts_setting == nullptr
            ? strategy(c.name)
            : strategy(c.name, c.parts_setting, static_cast<std::uint32_t>(c.parts(nodes)));
    const PlacementInput input =
        cluster_of(nodes, copies, copies > 1 ? Spread::rack : Spread::node);
    const auto [placement, resize_ms] = placement_after_removals(*factory, input, gone);
    const auto [textbook, textbook_bytes] =
        c.make_baseline({.nodes = nodes, .copies = copies, .gone = gone, .parts = c.parts(nodes)});
    const auto [ours, theirs] =
        min_lookup_ns(lookup_loop(*placement), lookup_loop(*textbook), quick);
    line += fmt::format(" |{:>10.1f}{:>10.1f}{:>7.2f}", ours, theirs, ours / theirs);
    if (copies == 1) {
      line += fmt::format("{:>10}{:>10}{:>10.3g}",
                          readable(static_cast<double>(placement->memory().count)),
                          readable(static_cast<double>(textbook_bytes)), resize_ms);
    }
  }
  fmt::print("{}\n", line);
  std::fflush(stdout);
}

int measure_all(int count, char** arguments) {
  std::vector<std::uint32_t> sizes{10, 1000, 100'000, 1'000'000};
  std::vector<std::string_view> names;
  bool quick = false;
  for (int i = 1; i < count; ++i) {
    const std::string_view text = arguments[i];
    if (text.starts_with("--benchmark_min_time=")) {  // smoke test only
      quick = true;
      sizes = {10, 1000};
    } else if (text.starts_with("--nodes=")) {
      sizes.clear();
      for (const char* at = arguments[i] + std::strlen("--nodes="); *at != '\0';) {
        char* end = nullptr;
        sizes.push_back(static_cast<std::uint32_t>(std::strtoul(at, &end, 10)));
        at = *end == ',' ? end + 1 : end;
      }
    } else {
      names.push_back(text);
    }
  }
  fmt::print("{:<13}{:>8}{:>7} |{:>37}{:>20} |{:>27}\n", "", "", "", "one copy", "",
             "three copies");
  fmt::print("{:<13}{:>8}{:>7} |{:>10}{:>10}{:>7}{:>10}{:>10}{:>10} |{:>10}{:>10}{:>7}\n",
             "strategy", "nodes", "gone", "ns", "textbook", "ratio", "memory", "textbook",
             "resize ms", "ns", "textbook", "ratio");
  for (const Contender& c : kContenders) {
    if (!names.empty() && !std::ranges::contains(names, c.name)) continue;
    for (const std::uint32_t nodes : sizes) {
      if (nodes > c.max_nodes) continue;
      measure(c, nodes, 0, quick);
      if (!c.measure_removals || nodes <= 10) continue;
      measure(c, nodes, 20, quick);
      measure(c, nodes, 90, quick);
    }
  }
  return 0;
}

}  // namespace
}  // namespace shardsim

int main(int count, char** arguments) { return shardsim::measure_all(count, arguments); }
