#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

#include "sim/cluster/run_history.h"
#include "sim/scenario/run_observer.h"

namespace shardsim::swarm {

/// Nanoseconds; as a time, since the start of the run.
using Nanos = std::int64_t;
inline constexpr Nanos kNotEnded = INT64_MAX;
inline Nanos nanos_of(Time time) { return time == kNever ? kNotEnded : (time - kStart).count(); }
inline double in_s(Nanos ns) { return static_cast<double>(ns) / 1e9; }
inline double in_us(Nanos ns) { return static_cast<double>(ns) / 1e3; }

/// The times [from, to).
struct Period {
  Nanos from{};
  Nanos to{kNotEnded};

  Nanos length() const { return to > from ? to - from : 0; }
  bool contains(Nanos time) const { return from <= time && time < to; }
  Period within(Period other) const {
    return {from > other.from ? from : other.from, to < other.to ? to : other.to};
  }
};

/// Everything that happened in a run, as plain lists without any aggregation.
class PlainHistory : public RunObserver, public RunHistory {
 public:
  struct ClientRequest {
    std::size_t operation{};
    Key key{};
    Period time{};  ///< from the intended start
    Failure failure{};
    std::uint32_t attempts{};
    std::uint32_t partitions{};
    std::array<Nanos, 7> parts{};  ///< in the order of LatencyParts

    bool has_ended() const { return time.to != kNotEnded; }
    bool has_succeeded() const { return has_ended() && failure == Failure::none; }
  };
  struct Job {
    Nanos start{};
    Nanos service{};
    std::uint16_t core{};
    std::size_t phase{};  ///< the machine's phase at the start
    Nanos deadline{};
    Nanos unpaused{};  ///< `service` without random pauses
  };
  struct Use {
    Nanos time{};
    MachineUse what{};
    std::int64_t amount{};
  };
  struct Phase {
    Period time{};
    MachineState state{};
    std::uint32_t cores{};
  };
  struct Machine {
    std::vector<Phase> phases{};
    std::vector<Job> jobs{};
    std::vector<Use> uses{};
    Nanos unpaused{};  ///< of all jobs, if the machine has random pauses
  };
  struct Episode {
    Period time{};
    std::uint64_t units{};
    std::uint64_t ended_units{};
    std::vector<std::pair<Nanos, std::uint64_t>>
        progress{};  ///< of a fan-out: `ended_units` over time
  };
  struct Chunk {
    std::size_t migration{};  ///< an index into the episodes of Activity::migration
    Nanos time{};
    std::int64_t bytes{};
  };
  using ScopedKey = std::pair<const void*, std::uint64_t>;
  struct WrittenKey {
    Key key{};
    std::vector<std::pair<Nanos, std::uint64_t>> versions{};  ///< with the times of acknowledgment
  };
  struct Read {
    std::vector<std::pair<ScopedKey, std::uint64_t>> keys{};  ///< with the returned versions
    Period time{};                ///< it never ends for a page that the store had to read
    Nanos current_at{kNotEnded};  ///< set for a cache hit or a coalesced read
    bool is_scan{};
    bool has_asked_cache{};
  };
  struct Merge {
    Nanos time{};
    std::vector<Reply> parts{};
  };

  std::vector<ClientRequest> requests;
  std::map<NodeId, Machine> machines;
  std::vector<Chunk> chunks;
  std::map<ScopedKey, WrittenKey> writes;
  std::vector<Read> reads;
  std::vector<Merge> merges;
  /// In the order of their begin.
  std::span<const Episode> episodes(Activity what) const;

  void offered(const Request& request) override;
  void finished(const Attempt& last, const Reply& reply, Time end) override;
  void machine_changed(const Node& machine, MachineState state) override;
  void job_started(const Node& machine, std::uint16_t core, Duration service,
                   Time deadline) override;
  void machine_used(const Node& machine, MachineUse use, std::int64_t amount) override;
  void chunk_applied(const void* senders, Bytes size) override;
  void activity_began(Activity what, std::uint64_t subject, Time when,
                      std::uint64_t units) override;
  void activity_ended(Activity what, std::uint64_t subject, Time when,
                      std::uint64_t units) override;
  void write_acknowledged(const void* scope, const Key& key, std::uint64_t version) override;
  void record_read(const void* scope, const Key& key, Time began, std::uint64_t version) override;
  void reads_merged(std::span<const Reply> replies) override;
  std::uint64_t scan_answered(Time began, std::int64_t results) override;
  void row_scanned(std::uint64_t read, const void* scope, const Key& key,
                   std::uint64_t version) override;
  void front_cache_asked() override { reads.back().has_asked_cache = true; }
  std::uint64_t page_requested(const void* scope, std::span<const Key> keys) override;
  void page_shared(std::uint64_t read, std::uint64_t version, Time current_at) override;

 private:
  using ActivityKey = std::pair<Activity, std::uint64_t>;
  Nanos now() const { return nanos_of(simulation_->now()); }

  const Simulation* simulation_{};
  std::unordered_map<std::uint64_t, std::size_t> request_of_id_;
  std::map<Activity, std::vector<Episode>> episodes_;
  std::multimap<ActivityKey, std::size_t> open_episodes_;
};

}  // namespace shardsim::swarm
