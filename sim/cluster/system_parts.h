#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/cluster/limits.h"
#include "sim/cluster/system_model.h"

// The optional parts of a SystemModel, which it implements as further base classes. Every function
// has a default.

namespace shardsim {

class ListedTopology;

/// The part of `model`, or the defaults if it has none.
template <class Part>
const Part& part_of_model(const SystemModel& model) {
  static const Part defaults;
  const auto* part = dynamic_cast<const Part*>(&model);
  return part != nullptr ? *part : defaults;
}

/// For a system whose requests address its own records rather than the workload's keys.
class WorkloadMapping {
 public:
  virtual ~WorkloadMapping() = default;
  virtual std::unique_ptr<Workload> map_workload(std::unique_ptr<Workload> base_workload,
                                                 const WorkloadInput& /*input*/) const {
    return base_workload;
  }
  /// The operations that the system's section defines; if any, they replace SystemKind::operations.
  virtual std::span<const Operation> configured_operations() const { return {}; }
  /// See WorkloadInput::columns.
  virtual std::span<const std::string> column_names() const { return {}; }
  virtual void report_unused_workload_settings(Objections& /*workload*/) const {}
};

/// For a system whose settings name data files. The defaults are those for no files.
class InputFiles {
 public:
  virtual ~InputFiles() = default;
  /// Names and contents of the files; see WorkloadFactory::content_hash().
  virtual std::string content_hash() const { return {}; }
  /// The default key count of the workload. Throws UsageError for a malformed file.
  virtual std::optional<std::uint64_t> listed_key_count() const { return {}; }
  /// The names of the first nodes, which events may use. Throws UsageError for a malformed file.
  virtual std::vector<std::string> listed_node_names() const { return {}; }
  /// The failure domains of those nodes; null if a file is malformed.
  virtual const ListedTopology* listed_topology() const { return nullptr; }
  /// The product that wrote the files, which supplies the default of /cluster/failure_detection.
  virtual const ProductBehavior* listed_product() const { return nullptr; }
  /// Whether that product writes at the listed primaries and reads at any replica. Throws
  /// UsageError for a malformed file.
  virtual bool lists_primaries_with_readable_backups() const { return false; }
  /// The leader of a listed shard with the fewest replicas, if other shards have more.
  virtual std::optional<std::uint32_t> least_replicated_listed_node() const { return {}; }
  /// The listed size of the data before replication; 0 if unknown.
  virtual double listed_data_bytes() const { return 0; }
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
  double log_records{};     ///< log records written; retained if a node may lose some
  double flows{};           ///< pairs of nodes between which data moves when one joins or leaves
  std::vector<MemoryUse> memory{};
  /// The pairs of a coordinator and a replica whose latency point reads can observe. Empty unless
  /// replicas are chosen by latency.
  std::optional<double> latency_pairs{};
};

/// The parts of a run in which a component cannot skip requests. Later values cover more time.
enum class Stretch : std::uint8_t {
  adaptation,  ///< after the start and each change of the load, until the system has adapted
  failures,    ///< while requests fail
  faults,      ///< while a fault lasts
  after_first_fault,
  whole_run
};

/// The time after a node's failure in which a timer of the system expires.
struct FailureTimer {
  Duration earliest{};
  Duration latest{};
};

/// A system's constraints on sampled runs, which skip the time between samples. Counters are
/// extrapolated through Cluster::counters(), and System::recovering() prevents skipping.
struct SampleRules {
  /// Why every request must be simulated in `needed_in`, with the responsible setting, as in "…
  /// (/video)". Empty if no request depends on much earlier ones.
  std::string needs_all{};
  Stretch needed_in{Stretch::whole_run};
  /// How long a request affects other work after its reply, as by asynchronous writes or caching.
  /// Each sample starts its requests this much earlier.
  Duration effects_last{};
  /// The period of batch work that covers all earlier requests; 0 if there is none. Samples include
  /// such batches at the same rate as the rest of the run.
  Duration rhythm{};
  /// How long after the start the system needs to adapt to the load, as by detecting hot keys.
  Duration adapts_in{};
  /// The longest TTL of the front caches. Unlike `effects_last`, it is set with hot-key detection
  /// too.
  Duration fills_in{};
  /// Elections and the replacement of a node, which change the cluster.
  std::vector<FailureTimer> failure_timers{};
  std::vector<FailureTimer> return_timers{};  ///< the same after a node's return
  bool acknowledges_before_replicating{};
  /// Whether a read can return what a replica has after it has missed writes.
  bool shows_missed_writes{};
  /// How long background work waits for its batch, so that a backlog rises even at a low load.
  Duration backlog_delay{};

  /// Keeps the widest stretch, with its reason.
  void need_all_requests(Stretch stretch, std::string_view why) {
    if (why.empty() || (!needs_all.empty() && stretch < needed_in)) return;
    needs_all = why;
    needed_in = stretch;
  }
  bool needs_all_in(Stretch stretch) const { return !needs_all.empty() && needed_in >= stretch; }
};

/// What can be estimated before a run, for `check`, sampling and warnings.
class RunEstimates {
 public:
  virtual ~RunEstimates() = default;
  /// The size at the end of a run. Throws UsageError for settings that contradict the workload.
  virtual SystemSize size(const ClusterConfig& /*cluster*/, const Workload& /*workload*/,
                          Duration /*duration*/) const {
    return {};
  }
  /// `has_faults` says whether the run has node or network faults.
  virtual SampleRules sample_rules(bool /*has_faults*/) const {
    return {.needs_all = "this system can't be sampled yet (/system)"};
  }
  /// How many nodes serve a key with this share of the requests, for each of its replicas. Infinite
  /// if something other than nodes, such as a cache, can answer.
  virtual double hot_key_spread(double /*request_share*/) const { return 1; }
  /// The load imbalance (max/mean) from placement and key popularity alone. Much faster than a run,
  /// and close to the result of a run with `seed`. NaN if unknown.
  virtual double predicted_imbalance(const ClusterConfig& /*cluster*/, const Workload& /*workload*/,
                                     std::uint64_t /*seed*/) const {
    return std::numeric_limits<double>::quiet_NaN();
  }
  /// The design's expected value for each limit that is enforced.
  virtual std::vector<LimitUse> limit_usage(const Workload& /*workload*/) const { return {}; }
  /// Replaces the finding on read units among SystemModel::warnings() by one from the prices that
  /// the tables charge. `measure_units` simulates some requests, and returns the read units per
  /// request of the most read table.
  virtual void correct_read_unit_warning(std::vector<Problem>& /*warnings*/,
                                         const Workload& /*workload*/, Duration /*duration*/,
                                         const std::function<double()>& /*measure_units*/) const {}
};

/// What the `records` in measurements of a server count, and which service times they determine.
struct RecordUnit {
  std::string_view name{"record"};  ///< in the singular
  /// Above 0, a written value consists of many records of this size. They cost `write_kib`, and not
  /// `multi_put`.
  Bytes size_in_value{};
  bool is_appended{};  ///< whether writes cost `append` instead of `put`
  /// The JSON pointer of a setting that replaces `multi_put`; empty if there is none.
  std::string_view further_write_setting{};
};

/// For a system whose operations are not charged like those of a key-value store; `fit` uses it.
class CalibrationUnits {
 public:
  virtual ~CalibrationUnits() = default;
  virtual RecordUnit record_unit() const { return {}; }
  /// The records that a scan reads after each of its seeks; 0 if it seeks only once.
  virtual double records_per_seek(std::string_view /*operation*/) const { return 0; }
};

/// A config change that may relieve hot spots; `advise` evaluates these.
struct CandidateChange {
  std::string name{};  ///< display name: "front cache"
  /// Settings by JSON pointer, with their values as JSON. A pointer that ends in "/-" appends to a
  /// list (RFC 6901). Two candidates that change the same setting are mutually exclusive.
  std::vector<std::pair<std::string, std::string>> settings{};
  std::string price{};  ///< a drawback that no metric shows: "lists may be a second old"
};

class SystemAdvice {
 public:
  virtual ~SystemAdvice() = default;
  /// The caller drops the changes that are invalid for the config or already applied.
  virtual std::vector<CandidateChange> candidate_changes(const ClusterConfig& /*cluster*/) const {
    return {};
  }
  /// Simplifications that matter only if nodes become unreachable in the run.
  virtual std::vector<Problem> notes_on_node_failures(const Workload& /*workload*/) const {
    return {};
  }
};

}  // namespace shardsim
