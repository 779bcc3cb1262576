#pragma once

#include <cstdint>
#include <limits>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "models/mitigations/hot_keys.h"
#include "sim/cluster/attempt.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/system_report.h"
#include "sim/cluster/workload.h"
#include "sim/engine/join.h"
#include "sim/engine/process.h"

namespace shardsim {

class Capacity;
class CapacityRule;

/// The newest version of a key that a client was told is stored, and when the client was told.
/// Version 0 means that no write was acknowledged.
struct Acknowledged {
  std::uint64_t version{};
  Time at{};
};

/// A step on the way of an attempt from its client to the nodes, and of the answer back to the
/// client. The last step is the system itself.
class RouterStep {
 public:
  virtual ~RouterStep() = default;
  /// Begins to serve an attempt, as System::serve() does. `attempt` is copied if it is kept.
  virtual void serve(const Attempt& attempt, Join<Reply>::Branch client) = 0;
  /// The node that was asked for the last attempt that came by; of several nodes, the last one.
  virtual NodeId asked() const { return kNoNode; }
  /// Whether this step reads a salted key under all of its names if Request::names asks for it.
  virtual bool reads_names() const { return false; }
  /// The newest acknowledged version of a key, by the name that clients use.
  virtual Acknowledged acknowledged(const Key& key) const = 0;
};

/// The difference between the answers that clients got and those that the store counted. Clients
/// get more answers if a cache has hits, and fewer if one request was sent in several parts.
struct ClientView {
  std::int64_t reads{};
  std::int64_t writes{};
  std::int64_t bytes_read{};
  std::int64_t bytes_written{};
  std::int64_t stale_reads{};
  Duration staleness{};
};

/// What a mitigation is built from, besides its own settings.
struct MitigationInput {
  Simulation& simulation;
  RouterStep& next;
  RunCounters& counters;
  std::span<const Operation> operations;  ///< indexed by OperationId
  std::uint32_t zones{1};
  double keys{};  ///< the number of keys in the store; no cache holds more
  std::uint64_t seed{};
  /// Null if the config sets no /store/capacity, so that capacity is unlimited.
  Capacity* capacity{};
};

/// A remedy against hot keys or hot partitions, in one run. It is either a step at the clients'
/// routers or a rule of the table's capacity. One object serves all routers, and keeps what a
/// router knows by itself for each client zone. By default, a mitigation lets all requests pass.
class Mitigation : public RouterStep {
 public:
  explicit Mitigation(const MitigationInput& input)
      : simulation_(input.simulation), next_(input.next), operations_(input.operations) {
    input.counters.add(counters_, seen_);
  }
  Mitigation(const Mitigation&) = delete;
  Mitigation& operator=(const Mitigation&) = delete;

  Simulation& simulation() { return simulation_; }
  void serve(const Attempt& attempt, Join<Reply>::Branch client) override {
    next_.serve(attempt, std::move(client));
  }
  NodeId asked() const override { return next_.asked(); }
  Acknowledged acknowledged(const Key& key) const override { return next_.acknowledged(key); }
  /// Requests for several keys pass serve(), and their coordinator calls this. It replaces the keys
  /// by the names that must be read or written instead.
  virtual void spread(std::vector<Key>& keys, const Attempt& attempt, bool reads) {
    static_cast<void>(keys);
    static_cast<void>(attempt);
    static_cast<void>(reads);
  }
  /// The rule that this mitigation adds to the table's capacity; null if it has none.
  virtual CapacityRule* rule() { return nullptr; }
  const MitigationCounters& counters() const { return counters_; }
  const ClientView& seen() const { return seen_; }

 protected:
  /// What a request does to its key. One for several keys counts as a scan, which passes.
  Access access(const Request& request) const {
    const Operation& operation = operations_[request.operation.index()];
    return operation.several ? Access::scan : operation.access;
  }
  void saw_reads(std::int64_t n, const Request& request) {
    seen_.reads += n;
    seen_.bytes_read += n * request.value_size.count;
  }
  void saw_writes(std::int64_t n, const Request& request) {
    seen_.writes += n;
    seen_.bytes_written += n * request.written_size().count;
  }
  /// Counts a read that was answered with `version` though `newest` was acknowledged before it
  /// began.
  void count_if_stale(std::uint64_t version, const Acknowledged& newest) {
    if (version >= newest.version) return;
    ++counters_.stale_reads;
    counters_.staleness += simulation_.now() - newest.at;
  }

  Simulation& simulation_;
  RouterStep& next_;
  MitigationCounters counters_{};
  ClientView seen_{};
  std::span<const Operation> operations_;
};

/// What a mitigation does with the requests for a key, as far as its settings say it before a run.
struct Treatment {
  double names{1};   ///< how many keys share the requests; infinite where routers answer some
  double reads{1};   ///< how many keys a read asks
  double writes{1};  ///< how many keys a write writes
};

/// One element of /store/mitigations in a config: a mitigation's settings, from which it is built.
class MitigationFactory {
 public:
  virtual ~MitigationFactory() = default;
  virtual void describe(Fields& fields) = 0;
  virtual std::unique_ptr<Mitigation> build(const MitigationInput& input) const = 0;
  /// About how many bytes the mitigation will take, if that grows with its settings.
  virtual double memory(std::uint32_t zones, double keys) const {
    static_cast<void>(zones);
    static_cast<void>(keys);
    return 0;
  }
  /// For how long a request decides what becomes of later ones; nullopt where a run can't leave out
  /// time, since the mitigation learns from all requests. See SampleRules.
  virtual std::optional<Duration> effects_last() const { return {}; }
  /// What becomes of the requests for a key that has this share of all requests.
  virtual Treatment treatment(double share) const {
    static_cast<void>(share);
    return {.names = std::numeric_limits<double>::infinity()};
  }
};

/// What a mitigation works on: where requests go, or what a partition may take.
enum class MitigationSeam : std::uint8_t { router, capacity };

/// A mitigation as the config knows it.
struct MitigationKind {
  std::string_view name;     ///< the name in configs, e.g. "front_cache"
  std::string_view summary;  ///< one line that says what the mitigation does
  std::string_view source;
  MitigationSeam seam;
  std::unique_ptr<MitigationFactory> (*make)();  ///< makes a factory with default settings
};

/// Makes a factory from a struct of settings (see Fields) and a mitigation whose constructor takes
/// (settings, input).
template <class Settings, class Type>
class MitigationFactoryOf final : public MitigationFactory {
 public:
  void describe(Fields& fields) override { fields.add(settings_); }
  std::unique_ptr<Mitigation> build(const MitigationInput& input) const override {
    return std::make_unique<Type>(settings_, input);
  }
  double memory(std::uint32_t zones, double keys) const override {
    if constexpr (requires { Type::memory(settings_, zones, keys); }) {
      return Type::memory(settings_, zones, keys);
    } else {
      return MitigationFactory::memory(zones, keys);
    }
  }
  std::optional<Duration> effects_last() const override {
    if constexpr (requires { Type::effects_last(settings_); }) {
      return Type::effects_last(settings_);
    } else {
      return MitigationFactory::effects_last();
    }
  }
  Treatment treatment(double share) const override {
    if constexpr (requires { Type::treatment(settings_, share); }) {
      return Type::treatment(settings_, share);
    } else {
      return MitigationFactory::treatment(share);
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
