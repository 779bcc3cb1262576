#include <fmt/format.h>
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <optional>
#include <utility>

#include "models/lab/key_sample.h"
#include "models/lab/lab_keys.h"
#include "models/lab/placements_answer.h"
#include "models/lab/placements_parameters.h"
#include "models/lab/studies.h"
#include "models/placement/movement.h"
#include "models/placement/registry.h"
#include "models/placement/slots.h"
#include "models/shard_lists/slot_map.h"
#include "sim/cluster/key_names.h"
#include "sim/config/explain.h"
#include "sim/metrics/imbalance_baselines.h"
#include "sim/metrics/load.h"
#include "sim/records/input_file.h"

namespace shardsim::study {

namespace {

constexpr std::size_t kHotKeys = 10;

std::vector<bool> membership_flags(const Membership& membership) {
  std::vector<bool> there(membership.members.empty() ? 0
                                                     : membership.members.back().node.index() + 1);
  for (const Member& member : membership.members) there[member.node.index()] = true;
  return there;
}

std::vector<double> weights_by_node(const Membership& membership) {
  std::vector<double> weights(membership_flags(membership).size());
  for (const Member& member : membership.members) weights[member.node.index()] = member.weight;
  return weights;
}

std::vector<bool> weight_unchanged_flags(const Membership& before, const Membership& after) {
  std::vector<bool> same;
  for (std::size_t i = 0; i < before.members.size(); ++i) {
    same.push_back(before.members[i].weight == after.members[i].weight);
  }
  return same;
}

/// The placements of one strategy before and after each change; null where nothing changes.
struct Epochs {
  std::unique_ptr<Placement> now{};
  std::unique_ptr<Placement> grown{};
  std::unique_ptr<Placement> shrunk{};
  std::unique_ptr<Placement> reweighted{};
};

/// The key of a name prefixed with `salt`. Salted names are also scattered over the key order.
Key salted_lab_key(const Key& key, std::uint32_t salt) {
  std::array<unsigned char, 12> bytes{};
  for (std::size_t i = 0; i < 8; ++i) bytes[i] = static_cast<unsigned char>(key.hash >> (8 * i));
  for (std::size_t i = 0; i < 4; ++i) bytes[8 + i] = static_cast<unsigned char>(salt >> (8 * i));
  const std::uint64_t hash = XXH64(bytes.data(), bytes.size(), 0);
  return {.hash = hash, .position = hash};
}

/// Each node's share of the hash space. nullopt if the strategy has no intervals of hashes.
std::optional<std::vector<double>> hash_space_shares_by_node(const Placement& placement,
                                                             std::size_t nodes) {
  if (placement.keeps_order()) return {};
  const std::vector<Placement::Piece> pieces = placement.pieces();
  if (pieces.empty()) return {};
  std::vector<double> shares(nodes, 0);
  std::uint64_t first = 0;
  for (const Placement::Piece& p : pieces) {
    const double width = static_cast<double>(p.last - first) + 1;
    for (const NodeId node : p.located.replicas) {
      shares[node.index()] += width / static_cast<double>(p.located.replicas.size()) * 0x1p-64;
    }
    first = p.last + 1;
  }
  return shares;
}

Arcs hash_ring_arcs(const Placement& placement) {
  constexpr std::size_t kMaxArcs = 200;
  Arcs arcs;
  if (placement.keeps_order()) return arcs;
  for (const Placement::Piece& p : placement.pieces()) {
    const double end = static_cast<double>(p.last) * 0x1p-64;
    const double node = p.located.replicas[0].value;
    if (arcs.empty() || arcs.back()[1] != node) arcs.push_back({end, node});
    arcs.back()[0] = end;
    if (arcs.size() > kMaxArcs) return {};
  }
  return arcs;
}

/// The popularity of names after salting: each of the hottest keys becomes `salts` names that share
/// its load.
Popularity salted_popularity(const Popularity& popularity, std::uint64_t salted_keys,
                             std::uint32_t salts) {
  Popularity after;
  auto left = static_cast<double>(salted_keys);
  for (const PopularityGroup& g : popularity.groups) {
    const double salted_in_group = std::min(left, g.keys);
    left -= salted_in_group;
    if (salted_in_group > 0)
      after.groups.push_back({g.share_each / salts, salted_in_group * salts});
    if (g.keys > salted_in_group) after.groups.push_back({g.share_each, g.keys - salted_in_group});
  }
  std::ranges::stable_sort(after.groups, std::greater{}, &PopularityGroup::share_each);
  for (const PopularityGroup& g : after.groups) after.key_count += g.keys;
  return after;
}

/// Rewrites the /cluster and /store setting paths in a strategy's error message to their /lab
/// equivalents.
std::string with_lab_setting_paths(std::string text, std::size_t strategy) {
  const std::string own = fmt::format("/lab/strategies/{}/", strategy);
  for (const auto& [store, lab] : {std::pair<std::string, std::string>{
                                       "/cluster/node/weight, /cluster/classes", "/lab/weights"},
                                   {"/store/placement/", own}}) {
    for (std::size_t at = text.find(store); at != std::string::npos; at = text.find(store)) {
      text.replace(at, store.size(), lab);
    }
  }
  return text;
}

/// The settings that differ from the defaults of the strategy, such as "virtual_nodes=1
/// tokens=random".
std::string format_changed_settings(PlacementFactory& factory, const PlacementStrategy& strategy) {
  const auto values_of = [](PlacementFactory& of) {
    return resolved_config_json([&](Fields& f) { of.describe(f); });
  };
  const JsonValue own = values_of(factory);
  const JsonValue defaults = values_of(*strategy.make_factory());
  std::string text;
  for (const auto& [name, value] : own.members) {
    const JsonValue* usual = defaults.find(name);
    if (usual != nullptr && compact_json_text(*usual) == compact_json_text(value)) continue;
    text += (text.empty() ? "" : " ") + name + "=" +
            (value.is_string() ? value.text : compact_json_text(value));
  }
  return text;
}

/// Inputs shared by all strategies: the cluster before and after each change, the hottest keys, and
/// the imbalance baselines for keys and load.
struct SharedSetup {
  Membership start{};
  Membership grown{};
  Membership shrunk{};
  Membership reweighted{};
  std::uint32_t replicas{};
  std::uint32_t salts{};              ///< salts per salted key
  std::uint64_t hot_keys{};           ///< number of keys that qualify for salting
  std::uint64_t salted_keys{};        ///< hot_keys, or 0 if salting is off
  std::vector<Key> hottest{};         ///< the most popular keys: all salted ones, and at least ten
  std::vector<double> shares{};       ///< each `hottest` key's fraction of all requests
  std::vector<double> weights{};      ///< each node's weight before any change
  ShareDistribution key_baselines{};  ///< imbalance lower bound and random-hash baseline
  ShareDistribution load_baselines{};
  ShareDistribution salted_baselines{};
};

/// Adds the ten hottest keys to the answer, and the mean read amplification from salting.
void add_hot_keys(PlacementsAnswer& answer, const LabKeys& keys, const SharedSetup& setup,
                  KeyNames* names) {
  for (std::size_t i = 0; i < setup.hottest.size(); ++i) {
    const bool salted = i < setup.salted_keys;
    if (salted) answer.reads_per_read += setup.shares[i] * (setup.salts - 1);
    if (i < kHotKeys) {
      answer.hot.push_back({keys.name(i, names), setup.shares[i], salted ? setup.salts : 1});
    }
  }
}

ShareDistribution summarize_node_loads(std::vector<double> loads,
                                       const ShareDistribution& baselines,
                                       const SharedSetup& setup) {
  ShareDistribution s = baselines;
  s.balance = compute_imbalance_stats(loads, setup.weights);
  s.loads = std::move(loads);
  return s;
}

/// Each node's share of the replicas.
std::vector<double> replica_shares_by_node(const std::vector<std::uint64_t>& copies) {
  std::uint64_t all = 0;
  for (const std::uint64_t c : copies) all += c;
  std::vector<double> shares;
  for (const std::uint64_t c : copies) shares.push_back(ratio_of(c, all));
  return shares;
}

/// Each node's share of the load once the hottest keys are salted. `cold_load` has the shares that
/// come from all other keys.
std::vector<double> node_loads_after_salting(const Placement& placement,
                                             std::vector<double> cold_load,
                                             const SharedSetup& setup) {
  for (std::size_t i = 0; i < setup.salted_keys; ++i) {
    for (std::uint32_t salt = 0; salt < setup.salts; ++salt) {
      const ReplicaSet replicas = placement.locate(salted_lab_key(setup.hottest[i], salt)).replicas;
      for (const NodeId node : replicas) {
        cold_load[node.index()] +=
            setup.shares[i] / setup.salts / static_cast<double>(replicas.size());
      }
    }
  }
  return cold_load;
}

/// Measures the movement when the placement `before` becomes `after` (null: nothing changes) for
/// `members`.
PlacementChange measure_data_movement(const Placement* after, const Membership& members,
                                      const MovedReplicas& counted, const Placement& before,
                                      const SharedSetup& setup) {
  PlacementChange c{.nodes = members.members.size(),
                    .least = min_moved_fraction(setup.start, members, setup.replicas),
                    .counted = counted};
  if (after == nullptr) {
    c.exact.exact = true;  // no change means that nothing moves, which is exact
    return c;
  }
  c.arcs = hash_ring_arcs(*after);
  std::vector<double> loads;
  std::vector<double> weights;
  for (const Member& m : members.members) {
    loads.push_back(counted.loads[m.node.index()]);
    weights.push_back(m.weight);
  }
  c.max_over_mean = imbalance(loads, weights).max_over_mean;
  // If the strategy has intervals of hashes, the result is exact for all possible keys.
  if (!before.keeps_order() && !before.pieces().empty()) c.exact = movement(before, *after, {});
  return c;
}

StrategyAnswer summarize_strategy(const Epochs& epochs, const StrategyTally& tally,
                                  const SharedSetup& setup) {
  const Placement& now = *epochs.now;
  StrategyAnswer a;
  a.keys = summarize_node_loads(replica_shares_by_node(tally.copies), setup.key_baselines, setup);
  a.load = summarize_node_loads(tally.load, setup.load_baselines, setup);
  a.load.hot = tally.hot_load;
  a.salted = summarize_node_loads(
      setup.salted_keys == 0 ? tally.load : node_loads_after_salting(now, tally.cold_load, setup),
      setup.salted_baselines, setup);
  a.salted.hot = setup.salted_keys == 0 ? tally.hot_load : a.salted.loads;
  if (setup.salted_keys > 0) {
    for (std::size_t n = 0; n < a.salted.hot.size(); ++n) a.salted.hot[n] -= tally.cold_load[n];
  }
  if (const auto exact = hash_space_shares_by_node(now, setup.weights.size())) {
    a.exact = compute_imbalance_stats(*exact, setup.weights);
  }
  a.arcs = hash_ring_arcs(now);
  a.memory_bytes = static_cast<double>(now.memory().count);
  a.add = measure_data_movement(epochs.grown.get(), setup.grown, tally.grown, now, setup);
  a.remove = measure_data_movement(epochs.shrunk.get(), setup.shrunk, tally.shrunk, now, setup);
  a.reweight = measure_data_movement(epochs.reweighted.get(), setup.reweighted, tally.reweighted,
                                     now, setup);
  a.from_first = tally.from_first;
  return a;
}

/// Returns the replica sets of every key; empty if there are too many keys to list.
std::vector<PlacedKey> locate_each_key(const LabKeys& keys, const Epochs& epochs, KeyHash hash,
                                       bool has_fixed_partitions, KeyNames* names) {
  constexpr std::uint64_t kMaxListedKeys = 100;
  if (keys.count() > kMaxListedKeys) return {};
  std::vector<Key> all(keys.count());
  std::vector<double> unused(all.size());
  keys.fill(0, all, unused);
  keys.rehash(0, all, hash.of_name);
  std::vector<PlacedKey> placed;
  for (const Key& key : all) {
    const auto nodes = [&](const std::unique_ptr<Placement>& epoch) {
      const ReplicaSet replicas = (epoch ? epoch : epochs.now)->locate(key).replicas;
      std::vector<std::uint64_t> numbers;
      for (const NodeId node : replicas) numbers.push_back(node.value);
      return numbers;
    };
    placed.push_back({.name = keys.name(placed.size(), names),
                      .place = static_cast<double>(key_space_position(key, *epochs.now)) * 0x1p-64,
                      .nodes = nodes(epochs.now),
                      .add = nodes(epochs.grown),
                      .remove = nodes(epochs.shrunk)});
    // An exact position would give the key away.
    if ((epochs.now->keeps_order() || hash.is_reversible) &&
        has_key_placeholder(placed.back().name))
      placed.back().place = std::floor(placed.back().place * 256) / 256;
    if (has_fixed_partitions) placed.back().partition = epochs.now->locate(key).partition.value;
  }
  return placed;
}

std::vector<ListedNode> summarize_listed_nodes(const SlotMap& map, const StrategyAnswer& placed,
                                               std::uint64_t keys) {
  std::vector<ListedNode> nodes;
  for (std::size_t n = 0; n < map.masters.size(); ++n) {
    const double own_keys = std::round(placed.keys.loads[n] * static_cast<double>(keys));
    nodes.push_back({.name = map.masters[n],
                     .keys = static_cast<std::uint64_t>(own_keys),
                     .load_share = placed.load.loads[n]});
  }
  for (const NodeId owner : map.owners) ++nodes[owner.index()].slots;
  return nodes;
}

/// Measures how long each strategy takes to look a key up.
void measure_lookup_times(const LabKeys& keys, std::span<const Epochs> epochs,
                          const StudyInput& input) {
  // The benchmark uses enough keys to incur CPU cache misses, as in real use.
  std::vector<Key> sample(std::min<std::uint64_t>(keys.count(), 65'536));
  std::vector<double> unused(sample.size());
  keys.fill(0, sample, unused);
  for (std::size_t s = 0; s < epochs.size(); ++s) {
    std::size_t next = 0;
    // Times the lookups in small batches, since a single lookup may be slow.
    input.measure(fmt::format("/strategies/{}/lookup_ns", s), [&] {
      const std::size_t end = std::min(next + 256, sample.size());
      const std::size_t done = end - next;
      for (; next < end; ++next) static_cast<void>(epochs[s].now->locate(sample[next]));
      if (end == sample.size()) next = 0;
      return done;
    });
  }
}

class PlacementComparisonStudy final : public Study {
 public:
  explicit PlacementComparisonStudy(std::span<const PlacementStrategy* const> strategies)
      : strategies_(strategies) {
    for (const PlacementStrategy* s : strategies) options_.push_back({s->name, s->summary});
    for (const std::string_view name : {"modulo", "ring", "jump"}) {
      const auto found = std::ranges::find(options_, name, &Option::name);
      if (found == options_.end()) continue;
      chosen_.push_back(static_cast<std::size_t>(found - options_.begin()));
    }
    for (const std::size_t c : chosen_) factories_.push_back({c, strategies_[c]->make_factory()});
  }

  void describe(Fields& settings) override {
    describe_shard_list(settings);
    settings.add(parameters_);
    settings.families(
        "strategies", "strategy", chosen_, options_, "The placement strategies to compare.",
        [this](std::size_t place, std::size_t member) -> Fields::Describe {
          if (place >= factories_.size()) factories_.resize(place + 1);
          StrategyInstance& instance = factories_[place];
          // describe() may run more than once; keep the factory, which holds the parsed
          // settings.
          if (instance.member != member || !instance.factory) {
            instance = {member, strategies_[member]->make_factory()};
          }
          return [this, place, factory = instance.factory.get()](Fields& inner) {
            factory->describe(inner);
            const bool is_chosen =
                key_hash(place).of_name != strategies_[factories_[place].member]->hash_of_name;
            if (parameters_.key_file.empty() && is_chosen)
              inner.without_effect("hash", "generated keys have no names (/lab/key_file)");
          };
        });
    factories_.resize(chosen_.size());
    if (chosen_.empty())
      settings.objection("strategies", "the list is empty; name at least one strategy");
    if (slot_map_) reject_conflicts_with_slot_map(settings);
  }

  std::vector<std::string> objections() const override {
    std::vector<std::string> errors;
    if (!parameters_.key_file.empty() && parameters_.key_file != "-" &&
        is_file_missing(key_file_path())) {
      errors.push_back(fmt::format("/lab/key_file: {}: there is no such file", key_file_path()));
    }
    const PlacementsParameters& p = parameters_;
    PlacementInput input = make_placement_input(0);
    const std::pair<Membership, const char*> memberships[] = {
        {members_at_start(p), ""},
        {members_after_join(p), " (once the nodes of /lab/add have joined)"},
        {members_after_reweight(p), " (once the weights of /lab/reweight have changed)"}};
    for (const auto& [members, when] : memberships) {
      input.membership = members;
      for (std::size_t i = 0; i < factories_.size(); ++i) {
        const auto text = factories_[i].factory->objection(input);
        if (!text) continue;
        errors.push_back(
            fmt::format("/lab/strategies/{}: {}{}", i, with_lab_setting_paths(*text, i), when));
      }
      if (!errors.empty()) break;
    }
    return errors;
  }

  void set_base_folder(const std::string& folder) override { folder_ = folder; }
  std::string content_hash() const override {
    std::string hash;
    if (!parameters_.key_file.empty()) hash = hash_of_file(key_file_path(), parameters_.key_file);
    if (slot_map_) hash += hash_of_file(shard_list_path(), shard_list_);
    return hash;
  }
  std::vector<FileRead> files_read() const override {
    std::vector<FileRead> files;
    if (!parameters_.key_file.empty()) {
      const std::shared_ptr<const LabKeys> keys = load_keys_from_key_file();
      require_hashable(*keys);
      files.push_back({"/lab/key_file", keys->how_read(), keys->ambiguity()});
    }
    if (slot_map_) files.push_back({"/lab/shard_list", slot_map_->summary});
    return files;
  }
  void describe_metrics(MetricSink& metrics) const override {
    emit_placement_metrics(PlacementsAnswer{}, metrics);
  }
  void run(const StudyInput& input, MetricSink& metrics) const override {
    emit_placement_metrics(compare_strategies(input), metrics);
  }

 private:
  struct StrategyInstance {
    std::size_t member{};
    std::unique_ptr<PlacementFactory> factory{};
  };

  KeyHash key_hash(std::size_t strategy) const {
    return key_hash_of(*strategies_[factories_[strategy].member], *factories_[strategy].factory);
  }
  /// The error of a hash of integers quotes a key. It must come before the runs, since a sweep
  /// stores their errors.
  void require_hashable(const LabKeys& keys) const {
    for (std::size_t i = 0; i < factories_.size(); ++i) {
      const KeyHash hash = key_hash(i);
      if (!hash.is_reversible) continue;
      Key key;
      for (std::uint64_t rank = 0; rank < keys.count(); ++rank)
        keys.rehash(rank, {&key, 1}, hash.of_name);
    }
  }
  std::string key_file_path() const {
    return resolve_data_file_path(folder_, parameters_.key_file);
  }
  std::shared_ptr<const LabKeys> load_keys_from_key_file() const {
    return read_key_file_cached(key_file_path(), parameters_.key_file, parameters_.key_column,
                                parameters_.weight_column);
  }
  PlacementInput make_placement_input(std::uint64_t seed) const {
    PlacementInput input;
    input.membership = members_at_start(parameters_);
    input.replicas = parameters_.replicas;
    input.spread = parameters_.spread;
    input.seed = seed;
    input.initial.shards = static_cast<std::uint32_t>(input.membership.members.size());
    return input;
  }
  std::string shard_list_path() const { return resolve_data_file_path(folder_, shard_list_); }
  /// Reads the slot map, which changes the defaults of other settings. Throws UsageError for a
  /// malformed file.
  void describe_shard_list(Fields& settings);
  void reject_conflicts_with_slot_map(Fields& settings) const;
  /// Whether this is `slots` with the slot count of the shard list.
  bool starts_from_slot_map(const StrategyInstance& instance) const {
    if (!slot_map_ || !instance.factory || strategies_[instance.member] != &placement::slots)
      return false;
    const std::optional<PlacementSize> size = instance.factory->size(make_placement_input(0));
    return size && size->partitions == slot_map_->owners.size();
  }
  std::uint64_t count_hot_keys(const LabKeys& keys) const;
  SharedSetup build_setup_shared_by_strategies(const LabKeys& keys, const StudyInput& input) const;
  Epochs build_epoch_placements(const StrategyInstance& instance, const SharedSetup& setup,
                                std::uint64_t seed, const LabKeys& keys) const;
  SampledTallies tally_all_strategies(const LabKeys& keys, std::span<const Epochs> epochs,
                                      const SharedSetup& setup, const StudyInput& input) const;
  PlacementsAnswer compare_strategies(const StudyInput& input) const;

  std::span<const PlacementStrategy* const> strategies_;
  std::vector<Option> options_;
  PlacementsParameters parameters_;
  std::vector<std::size_t> chosen_;          ///< the compared strategies, as indices of strategies_
  std::vector<StrategyInstance> factories_;  ///< placement factory of each compared strategy
  std::string folder_;
  std::string shard_list_;
  std::optional<SlotMap> slot_map_;
};

void PlacementComparisonStudy::describe_shard_list(Fields& settings) {
  settings.field("shard_list", shard_list_,
                 "File with the output of CLUSTER NODES or CLUSTER SHARDS of Redis or Valkey. Its "
                 "masters are the nodes, and the strategy slots starts from its slot map. By "
                 "default, that is the only strategy, and no node joins or leaves.");
  if (shard_list_.empty() || slot_map_) return;  // later passes must keep the user's values
  if (shard_list_ != "-" && is_file_missing(shard_list_path())) {
    settings.objection("shard_list", fmt::format("{}: there is no such file", shard_list_path()));
    return;
  }
  slot_map_ = read_slot_map(shard_list_path(), shard_list_);
  parameters_.nodes = static_cast<std::uint32_t>(slot_map_->masters.size());
  parameters_.add = parameters_.remove = 0;
  const auto slots = std::ranges::find(strategies_, &placement::slots);
  if (slots == strategies_.end()) return;
  chosen_.assign(1, static_cast<std::size_t>(slots - strategies_.begin()));
  factories_.clear();
  factories_.push_back({chosen_.front(), placement::slots.make_factory()});
}

void PlacementComparisonStudy::reject_conflicts_with_slot_map(Fields& settings) const {
  if (parameters_.nodes != slot_map_->masters.size()) {
    settings.objection("nodes",
                       fmt::format("the shard list (./shard_list) has {}; remove it, or use ./add",
                                   format_count_with_noun(slot_map_->masters.size(), "master")));
  }
  if (parameters_.replicas != 1)
    settings.objection("replicas",
                       "only the masters of a shard list (./shard_list) count; remove it");
  if (shard_list_ == "-" && parameters_.key_file == "-")
    settings.objection("key_file", "standard input has the shard list (./shard_list); name a file");
  if (std::ranges::none_of(factories_,
                           [&](const StrategyInstance& s) { return starts_from_slot_map(s); })) {
    settings.objection(
        "strategies",
        fmt::format(
            "none uses the shard list (./shard_list); add slots, with its default of {} slots",
            slot_map_->owners.size()));
  }
}

/// The number of hot keys, which are salted if salting is on.
std::uint64_t PlacementComparisonStudy::count_hot_keys(const LabKeys& keys) const {
  if (parameters_.salted_keys) {
    return std::min<std::uint64_t>(*parameters_.salted_keys, keys.count());
  }
  const double head = 1.0 / (5.0 * parameters_.nodes);
  // Request shares sum to 1, so at most 5 * nodes keys reach the hot-key threshold `head`.
  constexpr std::size_t kMaxCandidates = 65'536;
  std::vector<Key> sample(std::min<std::uint64_t>(keys.count(), kMaxCandidates));
  std::vector<double> shares(sample.size());
  keys.fill(0, sample, shares);
  return static_cast<std::uint64_t>(
      std::ranges::count_if(shares, [&](double share) { return share >= head; }));
}

Epochs PlacementComparisonStudy::build_epoch_placements(const StrategyInstance& instance,
                                                        const SharedSetup& setup,
                                                        std::uint64_t seed,
                                                        const LabKeys& keys) const {
  const PlacementsParameters& p = parameters_;
  PlacementInput in = make_placement_input(seed);
  in.sorted_positions = keys.sorted_positions();
  Epochs e;
  const PlacementFactory& factory = *instance.factory;
  e.now = starts_from_slot_map(instance) ? place_slots_on_owners(slot_map_->owners, in)
                                         : factory.build(in);
  in.previous = e.now.get();
  const auto after = [&](bool changes, const Membership& members) {
    if (!changes) return std::unique_ptr<Placement>{};
    in.membership = members;
    return factory.build(in);
  };
  e.grown = after(p.add > 0, setup.grown);
  e.shrunk = after(p.leaving_node_count() > 0, setup.shrunk);
  e.reweighted = after(!p.reweight.empty(), setup.reweighted);
  return e;
}

SampledTallies PlacementComparisonStudy::tally_all_strategies(const LabKeys& keys,
                                                              std::span<const Epochs> epochs,
                                                              const SharedSetup& setup,
                                                              const StudyInput& input) const {
  std::vector<EpochsOfStrategy> looked_up;
  for (std::size_t i = 0; i < epochs.size(); ++i) {
    const Epochs& e = epochs[i];
    looked_up.push_back(
        {e.now.get(), e.grown.get(), e.shrunk.get(), e.reweighted.get(), key_hash(i).of_name});
  }
  const std::uint64_t exact = parameters_.key_file.empty() ? parameters_.exact_keys : keys.count();
  return tally_or_sample_keys(
      keys, exact, looked_up,
      {.now = membership_flags(setup.start),
       .grown = membership_flags(setup.grown),
       .shrunk = membership_flags(setup.shrunk),
       .same_weight = weight_unchanged_flags(setup.start, setup.reweighted)},
      {setup.weights, weights_by_node(setup.grown), weights_by_node(setup.shrunk),
       weights_by_node(setup.reweighted)},
      {.hot = setup.hot_keys, .threads = input.threads, .progress = input.progress});
}

/// Builds the memberships, hot keys and imbalance baselines that all strategies share.
SharedSetup PlacementComparisonStudy::build_setup_shared_by_strategies(
    const LabKeys& keys, const StudyInput& input) const {
  const PlacementsParameters& p = parameters_;
  SharedSetup s{.start = members_at_start(p),
                .grown = study::members_after_join(p),
                .shrunk = study::members_after_leave(p, input.seed),
                .reweighted = study::members_after_reweight(p),
                .replicas = p.replicas,
                .salts = p.salt,
                .hot_keys = count_hot_keys(keys)};
  s.salted_keys = p.salt == 1 ? 0 : s.hot_keys;
  s.hottest.resize(
      std::min<std::uint64_t>(keys.count(), std::max<std::uint64_t>(s.salted_keys, kHotKeys)));
  s.shares.resize(s.hottest.size());
  keys.fill(0, s.hottest, s.shares);

  ReplicaConstraints rules{.copies = p.replicas};
  for (const Member& m : s.start.members) {
    s.weights.push_back(m.weight);
    if (p.spread == Spread::node) continue;
    rules.places.push_back(spread_domain_of(m, p.spread));
  }
  const auto baselines = [&](const Popularity& popularity) {
    return ShareDistribution{
        .best = imbalance_lower_bound(popularity, s.weights, rules),
        .chance = input.chance
                      ? random_hash_imbalance(popularity, s.weights, rules, input.seed).mean
                      : kUnknown};
  };
  s.key_baselines = baselines(uniform_key_popularity(static_cast<double>(keys.count())));
  s.load_baselines = baselines(keys.popularity());
  s.salted_baselines = s.salted_keys == 0
                           ? s.load_baselines
                           : baselines(salted_popularity(keys.popularity(), s.salted_keys, p.salt));
  return s;
}

PlacementsAnswer PlacementComparisonStudy::compare_strategies(const StudyInput& input) const {
  const PlacementsParameters& p = parameters_;
  const std::shared_ptr<const LabKeys> keys =
      !p.key_file.empty() ? load_keys_from_key_file()
      : p.largest.on
          ? generated_keys_with_largest(p.keys, p.largest.count, p.largest.share, input.seed)
          : generated_keys(p.keys, p.zipf, input.seed);
  const SharedSetup setup = build_setup_shared_by_strategies(*keys, input);
  std::vector<Epochs> epochs;
  for (const StrategyInstance& instance : factories_) {
    epochs.push_back(build_epoch_placements(instance, setup, input.seed, *keys));
  }
  const auto [tallies, sampling] = tally_all_strategies(*keys, epochs, setup, input);

  PlacementsAnswer a{.sampling = sampling};
  a.keys = keys->count();
  a.nodes = setup.start.members.size();
  a.hot_keys = setup.hot_keys;
  a.salted_keys = setup.salted_keys;
  add_hot_keys(a, *keys, setup, input.key_names);
  for (std::size_t i = 0; i < epochs.size(); ++i) {
    StrategyAnswer& strategy =
        a.strategies.emplace_back(summarize_strategy(epochs[i], tallies[i], setup));
    if (starts_from_slot_map(factories_[i]))
      a.listed_nodes = summarize_listed_nodes(*slot_map_, strategy, a.keys);
    strategy.name = options_[factories_[i].member].name;
    const PlacementStrategy& kind = *strategies_[factories_[i].member];
    strategy.settings = format_changed_settings(*factories_[i].factory, kind);
    // Hash partitions that are known before any node is placed depend neither on nodes nor on the
    // seed.
    const bool has_fixed_partitions = epochs[i].now->keeps_order() ||
                                      factories_[i].factory->size(make_placement_input(input.seed));
    strategy.each_key =
        locate_each_key(*keys, epochs[i], key_hash(i), has_fixed_partitions, input.key_names);
    // Generated keys are numbers, which every strategy hashes with XXH64.
    const bool hashes_numbers = p.key_file.empty() && !epochs[i].now->keeps_order();
    strategy.hash = hashes_numbers ? "xxh64" : key_hash(i).name;
  }
  if (input.measure) measure_lookup_times(*keys, epochs, input);
  return a;
}

std::unique_ptr<Study> make_placements_study(std::span<const PlacementStrategy* const> strategies) {
  return std::make_unique<PlacementComparisonStudy>(strategies);
}

}  // namespace

constinit const StudyKind placements{
    .name = "placements",
    .summary = "compares placement strategies by load balance and data movement",
    .theory =
        "Adding one equal node to n must move 1/(n+1) of the keys; modulo moves nearly all. Any "
        "good hash balances key counts, but the hottest key's node has at least n p_1 / replicas "
        "times the mean load. Salting splits a hot key, at the cost of reads that fan out to all "
        "salts.",
    .source = "Karger et al., STOC 1997; Lamping and Veach, 2014",
    .make = &make_placements_study,
    .main_metric = "/metrics/strategies/{}/load/max_over_mean"};

}  // namespace shardsim::study
