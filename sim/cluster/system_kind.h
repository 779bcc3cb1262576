#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/cluster/cluster_config.h"
#include "sim/cluster/placement.h"
#include "sim/cluster/workload.h"
#include "sim/config/fields.h"
#include "sim/engine/error.h"

namespace shardsim {

/// A common remedy against hot spots, as settings of a config. `advise` tries them.
struct CandidateChange {
  std::string name{};  ///< as tables show it: "front cache"
  /// Settings by JSON pointer, with their values as JSON. A pointer that ends in "/-" appends to a
  /// list (RFC 6901). Of two remedies that change the same setting, only one can be used.
  std::vector<std::pair<std::string, std::string>> settings{};
  std::string price{};  ///< a drawback that no metric shows: "lists may be a second old"
};

class Cluster;
class MetricSink;
class Simulation;
class System;

/// The mean cost of an operation, from which a run's load is estimated before it starts.
struct OperationCost {
  double node_seconds{};  ///< server time, summed over all nodes that take part
  double nodes{1};        ///< the number of nodes that share that time
  double events{};        ///< approximate number of events that the simulator executes
  double bytes{};         ///< bytes of values that nodes send
  double reads{};         ///< records, or parts of scans, that nodes read
};

/// An estimate of the memory that a run will take, and the setting that decides it.
struct MemoryUse {
  std::string pointer{};
  std::string what{};  ///< what takes the memory: "12.8M partitions"
  double bytes{};
};

/// The expected size of a system, for estimates before a run.
struct SystemSize {
  double partitions{1};     ///< the largest number of partitions in the run
  double keys_looked_up{};  ///< keys looked up at the end to compute what each node stores
  double
      log_records{};  ///< log records written in the run; they are kept where a node may lose some
  double flows{};     ///< pairs of nodes between which data moves when one joins or leaves
  std::vector<MemoryUse> memory{};
};

/// A warning as earlier systems give it; see SystemFactory::warnings().
struct DoubtfulSetting {
  std::string pointer;  ///< such as "/time_series/interval"
  std::string text;     ///< what is doubtful, and which value would be right
};

/// What a system is built from.
struct SystemInput {
  Simulation& simulation;
  Cluster& cluster;
  const Workload& workload;
  std::uint64_t seed{};
  bool steady{};  ///< no node fails, joins or leaves in this run, and nobody asks for copies_of()
};

/// Faults that a system does not model, each with the reason; empty where it models them.
struct UnmodelledFaults {
  std::string_view cuts{};  ///< why network partitions are not modelled
};

/// What a run has to know of a system to leave out the time between samples. Cluster::counters()
/// has what the system counts, and System::recovering() says when no time may be left out.
struct SampleRules {
  /// Why every request has to be simulated, and the setting that decides it, as in "… (/video)".
  /// Empty where samples are enough.
  std::string needs_all{};
  /// For how long a request causes work after its answer, or spares others work. The requests of a
  /// sample begin so much earlier.
  Duration effects_last{};
  /// The distance of times at which work is done for all earlier requests together; 0 where there
  /// are none. Samples have as many of these times as the same time elsewhere.
  Duration rhythm{};
};

/// A system with its settings: the `store` section of a config, and a section with the system's
/// name.
class SystemFactory {
 public:
  virtual ~SystemFactory() = default;
  /// Describes the settings of `store`. `cluster` has been read before, since some defaults depend
  /// on it.
  virtual void describe(Fields& fields, const ClusterConfig& cluster) = 0;
  /// Is called before describe_own(), since defaults may depend on the cluster.
  virtual void set_cluster(const ClusterConfig& cluster) { static_cast<void>(cluster); }
  /// Describes the settings of the section that has the system's name, where there is one.
  virtual void describe_own(Fields& fields) { static_cast<void>(fields); }
  /// Sets the folder that relative paths of files start from: that of the config file.
  virtual void set_base_folder(const std::string& folder) { static_cast<void>(folder); }
  /// Names and contents of the files that results depend on; see WorkloadFactory::content_hash().
  virtual std::string content_hash() const { return {}; }
  /// How many keys the user's own files have that requests ask for; nullopt without such files. The
  /// workload has as many, unless the config says how many. Throws UsageError for faults in a file.
  virtual std::optional<std::uint64_t> keys_in_files() const { return {}; }
  /// What the user's own files call the first nodes; empty without such files. Events may use these
  /// names. Throws UsageError for faults in a file.
  virtual std::vector<std::string> node_names() const { return {}; }
  /// Turns the requests of the config's `workload` into those for the system's own records. By
  /// default they stay as they are.
  virtual std::unique_ptr<Workload> workload(std::unique_ptr<Workload> drawn,
                                             const WorkloadInput&) const {
    return drawn;
  }
  virtual std::unique_ptr<System> build(const SystemInput& input) const = 0;
  /// Settings that can't work with this cluster, each as "/store/…: what; what would be right".
  virtual std::vector<std::string> objections(const ClusterConfig& cluster) const = 0;
  /// Settings of the system that are doubtful in a run of `duration` with this workload.
  /// `data_moves` says whether nodes join or leave in the run.
  virtual std::vector<Problem> warnings(const Workload& workload, Duration duration,
                                        bool data_moves) const {
    std::vector<Problem> all;
    for (const DoubtfulSetting& s : doubts(workload, duration, data_moves)) {
      all.push_back({Problem::Kind::warning, s.pointer, s.text});
    }
    return all;
  }
  /// Earlier systems define this in place of warnings().
  virtual std::vector<DoubtfulSetting> doubts(const Workload&, Duration, bool) const { return {}; }
  /// The mean cost of each operation.
  virtual std::vector<OperationCost> costs(const ClusterConfig& cluster,
                                           const Workload& workload) const = 0;
  /// Faults for which a config is refused.
  virtual UnmodelledFaults unmodelled() const { return {}; }
  /// `faults`: nodes or the network fail in the run.
  virtual SampleRules sample_rules(bool faults) const {
    return {needs_every_request(faults), effects_last(), rhythm()};
  }
  // Earlier systems define these, each for one of the SampleRules.
  virtual std::string needs_every_request(bool) const {
    return "this system can't be sampled yet (/system)";
  }
  virtual Duration effects_last() const { return Duration{0}; }
  virtual Duration rhythm() const { return Duration{0}; }
  virtual std::size_t replicas() const = 0;
  /// How many nodes share the requests for a key that has this share of them. It may be more than
  /// there are, or infinite where not only nodes answer.
  virtual double copies_of_key(double share) const {
    static_cast<void>(share);
    return static_cast<double>(replicas());
  }
  /// The chosen placement strategy.
  virtual const PlacementStrategy& placement() const = 0;
  /// The approximate size at the end of a run of `duration`. Throws UsageError for settings that
  /// contradict this workload.
  virtual SystemSize size(const ClusterConfig& cluster, const Workload& workload,
                          Duration duration) const = 0;
  /// Remedies that may help in this cluster. Those that the config refuses or already has are
  /// removed later.
  virtual std::vector<CandidateChange> remedies(const ClusterConfig& cluster) const {
    static_cast<void>(cluster);
    return {};
  }
  /// The expected load of the hottest node over the mean, as far as placement and popularity decide
  /// it. It takes far less time than a run and is close to what a run with `seed` finds. NaN where
  /// it is unknown.
  virtual double foreseen_skew(const ClusterConfig&, const Workload&, std::uint64_t) const {
    return std::numeric_limits<double>::quiet_NaN();
  }
};

/// How `fit` recognises a user's table that is about a system, and what it then compares. Words
/// stand in the names of columns or of the file, in the singular.
struct TableHints {
  std::string_view keys{};   ///< words for the keys, the best first: "customer buyer"
  std::string_view about{};  ///< other words that such tables have: "order invoice"
  /// The setting that decides the place of records, and its values to compare: a JSON object as in
  /// the `grid` of a sweep.
  std::string_view compare{};
};

/// The description of a system for `list`, `explain` and configs.
struct SystemKind {
  std::string_view name;
  std::string_view summary;
  std::string_view theory;
  std::string_view source;
  std::span<const Operation> operations;  ///< the operations, in the order of OperationId
  std::unique_ptr<SystemFactory> (*make)(std::span<const PlacementStrategy* const> placements);
  /// A short config that runs as it stands.
  std::string_view example;
  /// Whether configs may have a section with the system's name; see SystemFactory::describe_own().
  bool has_settings{};
  /// Describes metrics that only this system has, without values. In a result they form an object
  /// with the system's name. Null where there are none; see System::describe_metrics().
  void (*describe_metrics)(MetricSink& sink){};
  TableHints tables{};
  /// What most who have such a system run: the default of `cluster.node.database`.
  std::string_view database{"cassandra"};
  /// By Zipf's law, with which exponent the popularity of keys falls unless a config says it.
  double key_exponent{0.99};
};

// Compatibility aliases.
using Remedy = CandidateChange;

}  // namespace shardsim
