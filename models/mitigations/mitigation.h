#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "models/mitigations/cache_tier.h"
#include "models/mitigations/declared_table.h"
#include "models/mitigations/hot_keys.h"
#include "sim/cluster/attempt.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/run_history.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/workload.h"
#include "sim/engine/join.h"
#include "sim/engine/process.h"

namespace shardsim {

class Capacity;
class CapacityRule;

/// The newest version of a key that was acknowledged to a client, and the time of the
/// acknowledgment. Version 0 means that no write was acknowledged.
struct Acknowledged {
  std::uint64_t version{};
  Time at{};
};

/// One stage of the middleware chain between clients and nodes: attempts pass down the chain and
/// replies pass back. The last stage is the system itself.
class RouterStep {
 public:
  virtual ~RouterStep() = default;
  /// Begins to serve an attempt, as System::serve() does. `attempt` is copied if it is kept.
  virtual void serve(const Attempt& attempt, Join<Reply>::Branch client) = 0;
  /// The node that the most recent attempt was sent to; the last one if there were several.
  virtual NodeId asked() const { return kNoNode; }
  /// Prefetches what this stage and the later ones will look up for a read of `page` at `cache`.
  virtual void prefetch_page([[maybe_unused]] const Key& page,
                             [[maybe_unused]] std::uint32_t cache) {}
};

/// Corrections that turn the store's counters into what clients observed. Clients see more replies
/// than the store if a cache has hits, and fewer if a request fans out into several.
struct ClientView {
  std::int64_t reads{};
  std::int64_t writes{};
  std::int64_t bytes_read{};
  std::int64_t bytes_written{};
  std::int64_t stale_reads{};
  Duration staleness{};
};

/// The acknowledged writes of a table's pages. Both functions return kNever if there is no such
/// write.
class PageWrites {
 public:
  /// The first write after `time` of the page that is now passing through the routers.
  virtual Time first_write_after(Time time) = 0;
  virtual Time first_write_newer_than(const Key& record, std::uint64_t version) = 0;

 protected:
  ~PageWrites() = default;
};

/// When a page was last written; kStart if it never was.
struct LastWrites {
  Time acknowledged{kStart};  ///< the last successful write
  Time invalidated{kStart};   ///< the last write that reached the reader's cache, even a failed one
  std::uint64_t version{};    ///< the newest acknowledged version, if the page is one record
  Key record{};               ///< that record
  PageWrites* log{};
  Time read_began{};
  Time first_missed{kNever};    ///< see Mitigation::writes_since()
  Time current_at{};            ///< likewise
  std::uint64_t read_number{};  ///< see RunHistory::page_requested()
};

/// The record or page of a table that the attempt now passing through the routers reads.
struct PageRead {
  static constexpr std::size_t kNoTable = SIZE_MAX;

  std::size_t table{kNoTable};
  Key key{};
  LastWrites writes{};
  std::uint32_t cache{};  ///< the reader's machine in the CacheTier
  /// Set for a read inside a request: the last stage leaves its reply branch here, instead of
  /// sending the attempt.
  std::optional<Join<Reply>::Branch>* missed_part{};
  bool is_cache_unreachable{};  ///< if so, all steps pass the read on
  /// What the steps have done with the read, which decides its cost at the cache; see CacheTraffic.
  struct Handling {
    bool reaches_store{};
    bool is_look_aside{};       ///< whether the store's reply bypasses the cache
    Time fills_before{kNever};  ///< a later reply of the store is not sent to the cache
  } handling{};
};

/// What it takes to fill caches with earlier reads.
struct Prefill {
  double entries{};    ///< of all caches together; 0 if there is nothing to fill
  Duration max_age{};  ///< older reads leave hardly any entries
};

/// The dependencies of a mitigation, besides its own settings.
struct MitigationInput {
  Simulation& simulation;
  RouterStep& next;
  RunCounters& counters;
  std::span<const Operation> operations;  ///< the system's operations, by OperationId
  std::uint32_t zones{1};
  double keys{};  ///< the number of the workload's keys
  std::uint64_t seed{};
  /// The table's provisioned capacity; null (unlimited) if /store/capacity is not set.
  Capacity* capacity{};
  PageRead* page{};     ///< what the attempt now passing through the routers reads
  std::size_t table{};  ///< the number of the table on which the mitigation acts
  CacheTier* caches{};
};

/// A mitigation of the hot keys or hot partitions of one table. It is a RouterStep, which may
/// answer reads before they reach the store; or Salted, which the table applies to its accesses; or
/// a CapacityRule, which shifts provisioned capacity between partitions. One object serves all
/// routers of a run and keeps router-local state per machine of the CacheTier.
class Mitigation : public RouterStep {
 public:
  explicit Mitigation(const MitigationInput& input)
      : simulation_(input.simulation),
        next_(input.next),
        operations_(input.operations),
        page_(input.page) {
    input.counters.add(counters_, seen_, visibility_);
  }
  Mitigation(const Mitigation&) = delete;
  Mitigation& operator=(const Mitigation&) = delete;

  Simulation& simulation() { return simulation_; }
  void serve(const Attempt& attempt, Join<Reply>::Branch client) override {
    next_.serve(attempt, std::move(client));
  }
  NodeId asked() const override { return next_.asked(); }
  /// Whether the mitigation acts only on hot keys, and has detected none.
  virtual bool lacks_hot_keys() const { return false; }
  /// Where writes invalidate its entries, which LastWrites::invalidated must track.
  virtual Invalidation invalidation() const { return Invalidation::ttl; }
  /// Starts to fill the mitigation's cache with earlier reads, if it is `warm` or this is a trial.
  virtual Prefill begin_prefill([[maybe_unused]] bool is_trial) { return {}; }
  /// Takes note that the current page was read `age` ago. Returns whether that adds an entry.
  virtual bool prefill([[maybe_unused]] Duration age) { return false; }
  /// `is_complete` is false if further reads would have added more entries.
  virtual void end_prefill([[maybe_unused]] bool is_complete) {}
  /// The rule that this mitigation adds to the table's capacity; null if it has none.
  virtual CapacityRule* rule() { return nullptr; }
  const MitigationCounters& counters() const { return counters_; }
  const ClientView& client_view_corrections() const { return seen_; }
  /// Covers the reads that the mitigation has answered instead of the store.
  const WriteVisibility& visibility() const { return visibility_; }

 protected:
  /// The request's access type. Multi-key requests count as scans.
  Access access_type_of(const Request& request) const {
    const Operation& operation = operations_[request.operation.index()];
    return operation.several ? Access::scan : operation.access;
  }

  /// Counts a read that the mitigation has answered instead of the store.
  void count_answered_read(const Request& request) {
    adjust_client_read_count(1, request);
    seen_.bytes_read += (std::int64_t{request.rows} - 1) * request.value_size.count;
  }

  /// Adjusts the number of reads (or, below, writes) that clients observed by `delta`; see
  /// ClientView.
  void adjust_client_read_count(std::int64_t delta, const Request& request) {
    seen_.reads += delta;
    seen_.bytes_read += delta * request.value_size.count;
  }
  void adjust_client_write_count(std::int64_t delta, const Request& request) {
    seen_.writes += delta;
    seen_.bytes_written += delta * request.written_size().count;
  }
  /// Counts a stale read if `version` is older than `newest`, the version acknowledged before the
  /// read began.
  void count_read_if_stale(std::uint64_t version, const Acknowledged& newest) {
    if (version >= newest.version) return;
    ++counters_.stale_reads;
    counters_.staleness += simulation_.now() - newest.at;
  }
  /// The writes of the current page, for a read whose result was current at `current_at`.
  /// The result's `version`, if it is known already, saves a search.
  LastWrites writes_since(Time current_at, std::uint64_t version = 0) const {
    LastWrites writes = page_->writes;
    writes.current_at = current_at;
    if (current_at < writes.acknowledged && (version == 0 || writes.version == 0))
      writes.first_missed = writes.log->first_write_after(current_at);
    return writes;
  }
  /// Counts a read as stale if it lacks one of `writes`, which are from writes_since(). A record is
  /// judged by its `version`. A page of several records has none, and is judged by time. Returns
  /// the staleness, or 0.
  Duration count_read_if_stale(std::uint64_t version, const LastWrites& writes) {
    if (RunHistory* history = simulation_.history())
      history->page_shared(writes.read_number, version, writes.current_at);
    Time missed = writes.first_missed;
    if (version != 0 && writes.version != 0)
      missed = version < writes.version ? writes.log->first_write_newer_than(writes.record, version)
                                        : kNever;
    if (writes.acknowledged > kStart)
      visibility_.add(writes.read_began - writes.acknowledged, missed == kNever);
    if (missed == kNever) return 0ns;
    ++counters_.stale_reads;
    counters_.staleness += simulation_.now() - missed;
    return simulation_.now() - missed;
  }

  Simulation& simulation_;
  RouterStep& next_;
  MitigationCounters counters_{};
  ClientView seen_{};
  WriteVisibility visibility_{};
  std::span<const Operation> operations_;
  PageRead* page_;  ///< see MitigationInput::page
};

/// A static estimate, from the settings alone, of how a mitigation spreads one key's requests.
struct Treatment {
  double names{1};   ///< salted keys that share the load; infinite if routers answer some requests
  double reads{1};   ///< keys accessed per read
  double writes{1};  ///< keys written per write
  /// Whether a run decides these values, by the work of all tables; see ClusterLoad.
  bool measures_load{};
};

/// One element of /store/mitigations in a config: a mitigation's settings, from which it is built.
class MitigationFactory {
 public:
  virtual ~MitigationFactory() = default;
  /// Sets the defaults and limits that depend on the cluster. Called before describe().
  virtual void set_cluster_size([[maybe_unused]] std::uint32_t nodes) {}
  /// Declares the mitigation's settings.
  virtual void describe(Fields& settings) = 0;
  /// Creates the mitigation for one run.
  virtual std::unique_ptr<Mitigation> build(const MitigationInput& input) const = 0;
  /// Estimated memory use in bytes, if it grows with the settings.
  virtual double memory(std::uint32_t zone_count, double key_count) const {
    static_cast<void>(zone_count);
    static_cast<void>(key_count);
    return 0;
  }
  /// How long a request can affect later ones. nullopt if the mitigation's state depends on all
  /// requests. See SampleRules.
  virtual std::optional<Duration> effects_last() const { return {}; }
  /// Whether all that it learns from requests is which keys are hot, within adapts_in().
  virtual bool adapts_only_to_hot_keys() const { return false; }
  /// See SampleRules::fills_in.
  virtual Duration fills_in() const { return {}; }
  /// See SampleRules::adapts_in. By default, state that depends on all requests takes a second.
  virtual Duration adapts_in() const {
    return effects_last() ? Duration{0} : Duration{1'000'000'000};
  }
  /// Estimates how the mitigation spreads the requests of a key with this fraction of the traffic.
  virtual Treatment treatment(double key_request_share) const {
    static_cast<void>(key_request_share);
    return {.names = std::numeric_limits<double>::infinity()};
  }
};

/// Where a mitigation hooks in: request routing, or the capacity of partitions.
enum class MitigationSeam : std::uint8_t { router, capacity };

/// The registry entry of a mitigation.
struct MitigationKind {
  std::string_view name;     ///< the name in configs, e.g. "front_cache"
  std::string_view summary;  ///< one line that says what the mitigation does
  std::string_view source;
  MitigationSeam seam;
  std::unique_ptr<MitigationFactory> (*make)();  ///< makes a factory with default settings
  /// Why the mitigation has no meaning for such a table; empty if it has. Null: it always has.
  std::string_view (*why_meaningless)(TableUse use){};
};

/// MitigationKind::why_meaningless of the mitigations that answer reads at the routers.
constexpr std::string_view why_reads_cannot_be_shared(TableUse use) {
  if (use == TableUse::write_only) return "no operation reads it";
  if (use == TableUse::lookup) return "clients never read it, but only the records that it locates";
  return {};
}

/// Makes a factory from a struct of settings (see Fields) and a mitigation whose constructor takes
/// (settings, input).
template <class Settings, class Type>
class MitigationFactoryOf final : public MitigationFactory {
 public:
  void set_cluster_size([[maybe_unused]] std::uint32_t nodes) override {
    if constexpr (requires { settings_.set_cluster_size(nodes); })
      settings_.set_cluster_size(nodes);
  }
  void describe(Fields& settings) override { settings.add(settings_); }
  std::unique_ptr<Mitigation> build(const MitigationInput& input) const override {
    return std::make_unique<Type>(settings_, input);
  }
  double memory(std::uint32_t zone_count, double key_count) const override {
    if constexpr (requires { Type::memory(settings_, zone_count, key_count); }) {
      return Type::memory(settings_, zone_count, key_count);
    } else {
      return MitigationFactory::memory(zone_count, key_count);
    }
  }
  Duration adapts_in() const override {
    if constexpr (requires { Type::adapts_in(settings_); }) {
      return Type::adapts_in(settings_);
    } else if constexpr (requires { settings_.hot.window; }) {
      if (!effects_last()) return settings_.hot.window;
    }
    return MitigationFactory::adapts_in();
  }
  bool adapts_only_to_hot_keys() const override {
    return requires { settings_.hot.window; };
  }
  Duration fills_in() const override {
    if constexpr (requires { Type::fills_in(settings_); }) {
      return Type::fills_in(settings_);
    } else {
      return MitigationFactory::fills_in();
    }
  }
  std::optional<Duration> effects_last() const override {
    if constexpr (requires { Type::effects_last(settings_); }) {
      return Type::effects_last(settings_);
    } else {
      return MitigationFactory::effects_last();
    }
  }
  Treatment treatment(double key_request_share) const override {
    if constexpr (requires { Type::treatment(settings_, key_request_share); }) {
      return Type::treatment(settings_, key_request_share);
    } else {
      return MitigationFactory::treatment(key_request_share);
    }
  }
  static std::unique_ptr<MitigationFactory> make() {
    return std::make_unique<MitigationFactoryOf>();
  }

 private:
  Settings settings_{};
};

}  // namespace shardsim

/// The mitigations that kinds.inc lists. Each is defined in the source file of its name.
namespace shardsim::mitigation {
#define MITIGATION(name) extern const MitigationKind name;
#include "models/mitigations/kinds.inc"
#undef MITIGATION
}  // namespace shardsim::mitigation
