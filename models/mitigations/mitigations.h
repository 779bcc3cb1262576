#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "models/mitigations/capacity.h"
#include "models/mitigations/mitigation.h"
#include "sim/cluster/counters.h"
#include "sim/engine/alias.h"

namespace shardsim {

class Cluster;

/// The built-in mitigations, in the order of kinds.inc.
///
/// To add a mitigation `foo`, define `const MitigationKind mitigation::foo` in foo.cpp beside this
/// file, and add the line `MITIGATION(foo)` to kinds.inc.
std::span<const MitigationKind* const> built_in_mitigations();

/// The settings `/store/mitigations` and `/store/capacity`. Requests pass through the mitigations
/// in list order; capacity limits the requests that a partition admits.
class MitigationsConfig {
 public:
  MitigationsConfig();
  void describe(Fields& settings);
  bool has_any_mitigation() const { return !chosen_.empty(); }
  bool limits_capacity() const { return has_capacity_; }
  const CapacityConfig& capacity() const { return capacity_; }
  /// The maximum of MitigationFactory::adapts_in().
  Duration max_adaptation_time() const;
  /// The maximum of MitigationFactory::effects_last(); nullopt if any mitigation returns nullopt.
  std::optional<Duration> max_effect_duration() const;
  /// Estimated memory use of all mitigations, in bytes.
  double estimated_memory_bytes(std::uint32_t zone_count, double key_count) const;
  /// Estimates how all mitigations together spread a key with this fraction of the traffic.
  Treatment estimate_hot_key_spreading(double key_request_share) const;
  /// Like estimate_hot_key_spreading(), but only of the mitigations that spread a key over several
  /// keys.
  Treatment estimate_spreading_over_salted_keys(double key_request_share) const;
  /// Whether routers answer some reads themselves, as a cache does.
  bool routers_answer_reads() const;
  bool has_mitigation_of_kind(const MitigationKind& kind) const;

  SHARDSIM_ALIAS(Treatment spreading(double share) const,
                 estimate_spreading_over_salted_keys(share))
  SHARDSIM_ALIAS(bool any() const, has_any_mitigation())
  SHARDSIM_ALIAS(std::optional<Duration> effects_last() const, max_effect_duration())
  SHARDSIM_ALIAS(double memory(std::uint32_t zone_count, double key_count) const,
                 estimated_memory_bytes(zone_count, key_count))
  SHARDSIM_ALIAS(Treatment treatment(double key_request_share) const,
                 estimate_hot_key_spreading(key_request_share))

 private:
  friend class Mitigations;
  void validate_mitigation_settings(Fields& settings) const;
  struct KindAndFactory {
    std::size_t kind{};
    std::unique_ptr<MitigationFactory> factory{};
  };
  std::vector<Option> options_;
  std::vector<std::size_t> chosen_;
  std::vector<KindAndFactory> factories_;
  bool has_capacity_{};
  CapacityConfig capacity_{};
};

/// The chain of hot-key mitigations and the provisioned capacity of one simulation run.
class Mitigations : public CountedByCluster {
 public:
  /// `end` is the last stage of the chain: the system itself.
  Mitigations(const MitigationsConfig& config, Cluster& cluster, RouterStep& end,
              std::span<const Operation> operations, double keys, std::uint64_t seed);

  /// The first stage of the chain; null if no mitigation acts at the routers.
  RouterStep* first_router_step() { return first_; }
  /// The capacity of the table; null if there is no limit.
  Capacity* capacity() { return capacity_.get(); }
  void report(SystemReport& report) const;
  /// Applies the ClientView corrections to the store's counters.
  static void apply_client_view_corrections(SystemReport& report, const ClientView& corrections);
  /// Rewrites the keys of a multi-key request; see Mitigation::spread().
  void salt_keys_of_multi_key_request(std::vector<Key>& keys, const Attempt& attempt,
                                      bool is_read) {
    for (const auto& step : steps_) step->spread(keys, attempt, is_read);
  }

  SHARDSIM_ALIAS(RouterStep* first(), first_router_step())
  SHARDSIM_ALIAS(static void correct(SystemReport& report, const ClientView& seen),
                 apply_client_view_corrections(report, seen))
  SHARDSIM_ALIAS(void spread(std::vector<Key>& keys_to_salt, const Attempt& attempt, bool is_read),
                 salt_keys_of_multi_key_request(keys_to_salt, attempt, is_read))

 private:
  std::unique_ptr<Capacity> capacity_;
  /// All mitigations, in the order of the config.
  std::vector<std::unique_ptr<Mitigation>> steps_;
  std::vector<const MitigationKind*> kinds_;
  RouterStep* first_{};
};

}  // namespace shardsim
