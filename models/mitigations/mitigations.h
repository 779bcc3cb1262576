#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "models/mitigations/cache_tier.h"
#include "models/mitigations/cache_traffic.h"
#include "models/mitigations/capacity.h"
#include "models/mitigations/cluster_load.h"
#include "models/mitigations/mitigation.h"
#include "sim/cluster/counters.h"
#include "sim/engine/error.h"

namespace shardsim {

class Cluster;
class Salted;

/// The built-in mitigations, in the order of kinds.inc.
///
/// To add a mitigation `foo`, define `const MitigationKind mitigation::foo` in foo.cpp beside this
/// file, and add the line `MITIGATION(foo)` to kinds.inc.
std::span<const MitigationKind* const> built_in_mitigations();

/// The settings `/store/mitigations`, `/store/caches` and `/store/capacity`. Reads pass through
/// caches and coalescing in list order; salts, copies and capacity then act on the accesses of each
/// table.
class MitigationsConfig {
 public:
  MitigationsConfig();
  /// Tells describe() the system's tables and the cluster's size. Without `tables`, mitigations act
  /// on every table that the system adds.
  void set_system(std::vector<DeclaredTable> tables, std::uint32_t nodes) {
    tables_ = std::move(tables);
    nodes_ = nodes;
  }
  void describe(Fields& settings);
  /// Sizes the cache tier; called after describe().
  void set_cluster(const ClusterConfig& cluster) {
    cache_count_ = routers_answer_reads() ? caches_.count_in_cluster(cluster) : 0;
  }
  /// See SystemProperties.
  std::uint32_t cache_machines() const { return caches_.is_described ? cache_count_ : 0; }
  std::uint32_t free_caches() const { return cache_count_ - cache_machines(); }
  std::span<const DeclaredTable> tables() const { return tables_; }
  /// Whether the capacity of all tables is limited, rather than that of one or none.
  bool limits_all_tables() const {
    return has_capacity_ && (capacity_table_.empty() || tables_.size() == 1);
  }
  bool has_any_mitigation() const { return !chosen_.empty(); }
  bool limits_capacity() const { return has_capacity_; }
  const CapacityConfig& capacity() const { return capacity_; }
  /// The maximum of MitigationFactory::adapts_in().
  Duration max_adaptation_time() const;
  /// The maximum of MitigationFactory::fills_in().
  Duration max_filling_time() const;
  /// Whether hot-key detection is all that depends on every request.
  bool adapts_only_to_hot_keys() const;
  /// The maximum of MitigationFactory::effects_last(); nullopt if any mitigation returns nullopt.
  std::optional<Duration> max_effect_duration() const;
  /// Estimated memory use of all mitigations, in bytes.
  double estimated_memory_bytes(std::uint32_t zone_count, double key_count) const;
  /// Estimates how all mitigations together spread a key with this fraction of the traffic.
  Treatment estimate_hot_key_spreading(double key_request_share) const;
  /// Like estimate_hot_key_spreading(), but only of the mitigations that spread a key over several
  /// keys.
  Treatment estimate_spreading_over_salted_keys(double key_request_share) const;
  /// The same for the `salting` of one table, which divides a key's records.
  Treatment estimate_salting(std::size_t table, double key_request_share) const;
  /// Whether routers answer some reads themselves, as a cache does.
  bool routers_answer_reads() const;
  bool has_mitigation_of_kind(const MitigationKind& kind) const;
  /// The copies that the table with this number stores of every record, apart from replicas.
  std::uint32_t copies_of_every_record(std::size_t table) const;
  /// A note for each salting or key_copies that precedes a cache or coalescing of its table.
  std::vector<Problem> order_notes() const;

 private:
  friend class Mitigations;
  const CacheTierConfig& cache_tier() const;
  void validate_mitigation_settings(Fields& settings) const;
  /// Objects to a `table` that the system lacks. Returns whether the name is valid.
  bool validate_table_name(Fields& settings, const std::string& pointer,
                           const std::string& name) const;
  void validate_table_of_mitigation(Fields& settings, std::size_t mitigation) const;
  void validate_combination(Fields& settings, std::size_t earlier, std::size_t later) const;
  const MitigationKind& kind_of(std::size_t mitigation) const {
    return *built_in_mitigations()[chosen_[mitigation]];
  }
  /// A table that the system does not declare has no name, and is read and written by key.
  DeclaredTable declared(std::size_t table) const {
    return table < tables_.size() ? tables_[table] : DeclaredTable{};
  }
  /// The first table on which both mitigations act.
  std::optional<std::size_t> shared_table(std::size_t first, std::size_t second) const;
  bool limits_table(std::size_t table) const {
    return has_capacity_ && (limits_all_tables() || declared(table).name == capacity_table_);
  }
  /// Why a mitigation can't act on a table; empty if it can.
  std::string_view why_meaningless(std::size_t mitigation, std::size_t table) const;
  bool acts_on(std::size_t mitigation, std::size_t table) const;

  struct KindAndFactory {
    std::size_t kind{};
    std::unique_ptr<MitigationFactory> factory{};
    std::string table{};  ///< empty for all tables on which the mitigation has meaning
  };
  std::vector<DeclaredTable> tables_;
  std::uint32_t nodes_{1};
  std::string capacity_table_;  ///< empty for all tables
  std::vector<Option> options_;
  std::vector<std::size_t> chosen_;
  std::vector<KindAndFactory> factories_;
  bool has_capacity_{};
  CapacityConfig capacity_{};
  CacheTierConfig caches_{};
  std::uint32_t cache_count_{};
};

/// The hot-key mitigations and the provisioned capacity of one simulation run. Each table has its
/// own instance of a mitigation.
class Mitigations {
 public:
  /// `end` is the last stage of each table's chain of router steps: the system itself.
  Mitigations(const MitigationsConfig& config, Cluster& cluster, RouterStep& end,
              std::span<const Operation> operations, double keys, std::uint64_t seed);

  /// What a table applies to its own accesses; see TableMitigations.
  struct OfTable {
    TableUse use{};
    std::unique_ptr<Capacity> capacity{};  ///< null if unlimited
    Salted* salted{};                      ///< null without salting and key_copies
    ClusterLoad* load{};                   ///< null unless some table has proportional salts
    bool has_page_readers{};               ///< whether routers cache or coalesce its reads
    RouterStep* first_router_step{};       ///< the first of those readers
    Invalidation invalidation{Invalidation::ttl};  ///< of its front cache
    PageRead* page{};                              ///< current_page()
    CacheTier* caches{};
    std::unique_ptr<CacheTraffic> cache_traffic{};  ///< null if caches cost nothing
  };
  /// Builds the mitigations of the next table. Like DynamoDB's global indexes, each table has the
  /// same capacity of its own.
  const OfTable& add_table();
  const OfTable& of_table(std::size_t table) const { return tables_[table]; }
  /// Set by the system before it passes an attempt to a table's first router step.
  PageRead& current_page() { return page_; }
  /// See Mitigation. prefill() concerns the table of current_page().
  Prefill begin_prefill(bool is_trial);
  bool prefill(Duration age);
  void end_prefill(bool is_complete);
  /// `is_accessed` says, by table, whether any request has read or written it by key.
  void report(SystemReport& report, const std::vector<bool>& is_accessed) const;
  /// Applies the ClientView corrections to the store's counters.
  static void apply_client_view_corrections(SystemReport& report, const ClientView& corrections);

 private:
  /// One entry of /store/mitigations on one table.
  struct Instance {
    std::size_t entry{};
    std::size_t table{};
    std::unique_ptr<Mitigation> mitigation{};
  };
  /// Why no request reached an entry of /store/mitigations; empty if one did.
  std::string_view why_unreached(std::size_t entry, const std::vector<bool>& is_accessed) const;

  const MitigationsConfig& config_;
  PageRead page_{};
  CacheTier caches_;
  MitigationInput input_;  ///< what all instances share
  ClusterLoad load_{};
  std::deque<OfTable> tables_;
  std::vector<Instance> instances_;
};

}  // namespace shardsim
