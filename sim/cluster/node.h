#pragma once

#include <coroutine>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "sim/cluster/attempt.h"
#include "sim/cluster/counters.h"
#include "sim/cluster/node_config.h"
#include "sim/cluster/types.h"
#include "sim/cluster/wait.h"
#include "sim/cluster/work_counters.h"
#include "sim/engine/simulation.h"

namespace shardsim {

/// How a job at a node ended.
enum class JobEnd : std::uint8_t {
  served,
  rejected,  ///< the queue was full
  lost,      ///< the node was down or crashed; no reply is sent
  dropped,   ///< the job had expired or was canceled; not served, and no reply is sent
};

/// The outcome of a job. Converts to true if the node served the job.
struct Served {
  JobEnd how{JobEnd::served};
  std::uint32_t waiting{};  ///< the node's queue length when the job completed
  Duration queued{};
  Duration service{};

  // NOLINTNEXTLINE(google-explicit-constructor): most callers need only success or failure
  operator bool() const { return how == JobEnd::served; }
  bool sends_no_reply() const { return how >= JobEnd::lost; }
  /// Combines two consecutive jobs: times are summed, and the outcome is this job's.
  Served plus_times_of(const Served& earlier_job) const {
    return {how, waiting, queued + earlier_job.queued, service + earlier_job.service};
  }
};

class NodeStorage;
class RandomPauses;
class SpanLog;
class TiedRequests;
class WaitLog;

/// A machine, modeled as a multi-server queue: `servers` cores behind one FIFO queue, and a network
/// interface in each direction.
///
/// A job costs one event, at its completion, when the node starts the next job; queue lengths,
/// slowdowns and crashes thus take effect at the right time. If a request submits another job to
/// the same node as its previous job completes, the new job keeps the core and bypasses the queue;
/// background work does not.
///
/// The queue is an intrusive list of jobs that live in the waiting coroutines' frames, so it never
/// allocates. Other queue disciplines are in queue_discipline.h, and per-core queues in
/// core_queues.h.
class alignas(64) Node {
 public:
  struct Setup {
    std::uint32_t servers{1};
    std::uint32_t queue{1000};
    RackId rack{};
    ZoneId zone{};
    double weight{1};
    double speed{1};
    Duration wake{};  ///< extra service time if the job's core was idle
  };
  Node(Simulation& simulation, NodeId id, const Setup& setup);
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;
  ~Node();

  /// Sets a queue discipline other than first come, first served; the queue must be empty.
  void set_queue_discipline(const QueueConfig& config);
  /// Gives every `cores_per_shard` cores their own queue and keys; the queue must be empty.
  void enable_shard_per_core(std::uint32_t cores_per_shard);
  /// Service time on each core since the start, without random pauses; empty without shard per
  /// core.
  std::span<Duration> core_busy_times() const;
  /// The core that serves a partition key; Job::kAnyCore without shard per core.
  std::uint16_t core_of(std::uint64_t partition_key_hash) const;
  /// Attaches a write-ahead log, cache and disk.
  void attach(std::unique_ptr<NodeStorage> storage);
  /// The node's write-ahead log, cache and disk; null if storage is not modeled.
  NodeStorage* storage() const { return storage_.get(); }
  /// Enables random stop-the-world pauses of all cores. A paused job keeps its core.
  void attach(const RandomPauses& pauses);
  /// Enables tied requests: starting one attempt of a hedged pair cancels the other.
  void attach(TiedRequests& ties);
  /// Reports the waits of all requests to `waits`.
  void attach(WaitLog& waits) { waits_ = &waits; }
  /// Reports the jobs of traced requests to `spans`.
  void enable_tracing(SpanLog& spans) {
    spans_ = &spans;
    is_irregular_ = true;
  }
  SpanLog* span_log() const { return spans_; }
  Simulation& simulation() const { return *simulation_; }

  NodeId id() const { return id_; }
  const Setup& setup() const { return setup_; }
  /// Whether the node is neither down nor paused.
  bool is_up() const { return up_; }
  /// The number of crashes so far. A process compares it before and after a wait to detect a crash.
  std::uint32_t incarnation() const { return incarnation_; }
  std::uint32_t busy_cores() const { return busy_; }
  std::uint32_t queue_length() const { return waiting_; }

  /// The node's counters up to now.
  NodeCounters counters() const {
    NodeCounters c = counters_;
    if (up_) c.busy_ns += busy_ * (simulation_->now() - busy_since_).count();
    c.wasted_ns -= remaining_work_past_deadline().count();
    return c;
  }
  StreamingWork& streaming() { return streaming_; }
  const StreamingWork& streaming() const { return streaming_; }
  /// StreamingWork::cpu without the part that running jobs have yet to execute.
  Duration executed_streaming_time() const;
  /// Mutable view of the counters, for extrapolation over skipped time.
  LoadCounters load_counters() {
    if (up_) accrue_busy_time();
    return view_struct_as_load_counters(counters_);
  }
  void count_request() {
    ++counters_.requests;
    if (is_irregular_) [[unlikely]]
      report_request();
  }
  void count_deferred_work(Duration cpu_time) { counters_.deferred_ns += cpu_time.count(); }
  void count_written(Bytes size) { counters_.written += size.count; }
  void count_sent_message(Bytes size) {
    ++counters_.messages;
    counters_.bytes += size.count;
  }

  /// A unit of work for one core: `co_await job` waits in the queue and for the service, then
  /// yields the outcome. A job stored in a variable can also be queried afterwards.
  class [[nodiscard("a job is served only when it is awaited")]] Job : ChainedAction {
   public:
    Job(Node& node, Duration demand, const JobContext* context, bool replicates)
        : ChainedAction{{.run = &Job::on_service_end, .subject = &node}},
          context_(context),
          service_(demand),
          replicates_(replicates) {}
    bool await_ready() const noexcept { return false; }
    bool await_suspend(std::coroutine_handle<> awaiting) {
      process = awaiting;
      return node().admit_job(*this);
    }
    // g++ inlines only the smallest functions into a coroutine.
    [[gnu::always_inline]] Served await_resume() const {
      if (queued_ != Duration{0} || end_ != JobEnd::served || node().is_irregular_)
        node().report_job_end(*this);
      return served();
    }

    /// The job's process will wake `waiter` at once, so its frame is prefetched too.
    void prefetch_on_completion(const ChainedAction* waiter) { next = waiter; }

    static constexpr std::uint16_t kAnyCore = UINT16_MAX;
    /// Lets only this core serve the job. `core` comes from Node::core_of().
    void pin_to_core(std::uint16_t core) { core_ = core; }

    /// Counts the job in Node::streaming(). It must have no context.
    void mark_as_streaming() { is_streaming_ = true; }
    bool is_streaming() const { return is_streaming_; }

    // Disk reads and log flush that the job needs after its service; set by NodeStorage.
    static constexpr std::uint32_t kMaxAccesses = 0x7fff'ffff;  ///< 256 TiB of contiguous records
    void set_disk_reads(std::uint64_t count) {
      storing_ |= static_cast<std::uint32_t>(std::min<std::uint64_t>(count, kMaxAccesses));
    }
    std::uint32_t disk_reads() const { return storing_ & kMaxAccesses; }
    void require_log_flush() { storing_ |= kLogged; }
    bool needs_log_flush() const { return (storing_ & kLogged) != 0; }
    /// Completes the job after its storage wait; `done` is false if the job was lost in a crash.
    void finish_storage_wait(bool done, Duration waited) {
      queued_ += waited;
      if (!done) fail(JobEnd::lost);
      process.resume();
    }

    bool reads_recent_data() const { return context_ != nullptr && context_->reads_recent_data; }
    WaitTicket wait_ticket() const { return wait_ticket_of(context_); }
    JobEnd end() const { return end_; }
    Served served() const { return {end_, waiting_, queued_, service_}; }
    /// Whether no reply is sent, because the job was lost or dropped.
    bool sends_no_reply() const { return end_ >= JobEnd::lost; }
    /// Time spent waiting for a core, the disk and the log.
    Duration queue_time() const { return queued_; }
    /// Time on the core; before the job starts, the requested service time.
    Duration service_time() const { return service_; }
    /// The node's queue length when this job completed.
    std::uint32_t queue_length_at_end() const { return waiting_; }

   private:
    friend class Node;
    // Ends the service, unless the node crashed or paused meanwhile.
    static void on_service_end(Action& self) {
      auto& job = static_cast<Job&>(self);
      if (job.interruptions_ != job.node().interruptions_) [[unlikely]] {
        if (job.node().postpone_interrupted_completion(job)) return;
        if (!job.served()) return job.process.resume();
      }
      job.node().complete_job(job);
    }
    void fail(JobEnd how) {
      end_ = how;
      service_ = Duration{0};
    }
    Node& node() const { return *static_cast<Node*>(subject); }
    const JobContext* context_;
    Job* next_{};
    Time arrived_{};
    std::uint32_t incarnation_{};
    std::uint32_t interruptions_{};
    Duration queued_{};
    Duration service_;
    std::uint32_t waiting_{};
    JobEnd end_{JobEnd::served};
    bool replicates_;
    std::uint16_t core_{kAnyCore};  ///< the job's core, on a shard-per-core node
    static constexpr std::uint32_t kLogged = kMaxAccesses + 1;
    std::uint32_t storing_{};  ///< number of disk reads, plus the kLogged flag
    bool is_streaming_{};
  };
  /// A job that occupies a core for `cpu_time`. `context` must outlive the job; null for background
  /// work, which has no deadline.
  Job serve(Duration cpu_time, const JobContext* context = nullptr) {
    return {*this, cpu_time, context, false};
  }
  /// A job that may exceed the queue limit, such as a replicated write: an overloaded store rejects
  /// client requests, not writes that it has already accepted.
  Job serve_ignoring_queue_limit(Duration cpu_time, const JobContext* context = nullptr) {
    return {*this, cpu_time, context, true};
  }

  /// Stops the node at once; running and waiting jobs are lost.
  void crash();
  /// Brings the node up again, at full speed.
  void bring_up_at_full_speed();
  /// Freezes the node until resume() without losing state. Running jobs then continue where they
  /// stopped. Arriving jobs wait, and no reply or rejection is sent.
  void pause();
  void resume();
  /// If the node is paused, holds `message` until the pause ends and returns true.
  bool hold_message_if_paused(Action& message);
  /// Scales the node up; `cores` must not decrease. Empty arguments leave their value unchanged.
  void resize(std::optional<std::uint32_t> cores, std::optional<double> speed,
              std::optional<double> weight);
  /// Makes services that start from now on take `factor` times as long.
  void slow_down(double factor) { set_slowness(factor / setup_.speed); }
  /// The current slowdown factor.
  double slowdown_factor() const { return slowness_ * setup_.speed; }
  /// The current factor on service times, from both the node's speed and its slowdown.
  double service_time_factor() const { return slowness_; }

  /// Forward a wait at this node to WaitLog::announce_wait() and WaitLog::record_wait().
  void announce_wait(WaitTicket ticket, WaitCause cause, Time begin, Time expected_end = kNever);
  void record_wait(WaitTicket ticket, WaitCause cause, Time begin, Time end);
  /// Reports the wait of a job whose service ends now.
  void record_served_job(const Job& job);

  /// Queues a message on the outbound network interface; returns the time its last bit leaves.
  Time occupy_outbound_interface(Duration transmission) {
    return reserve_network_interface(sending_until_, simulation_->now(), transmission);
  }
  /// Queues a message whose first bit arrived at `transmission_start` on the inbound network
  /// interface; returns the time its last bit arrives.
  Time occupy_inbound_interface(Time transmission_start, Duration transmission) {
    counters_.receiving_ns += transmission.count();
    if (is_irregular_) [[unlikely]]
      report_reception(transmission);
    return reserve_network_interface(receiving_until_, transmission_start, transmission);
  }

 private:
  static Time reserve_network_interface(Time& busy_until, Time earliest_start,
                                        Duration transmission) {
    busy_until = std::max(busy_until, earliest_start) + transmission;
    return busy_until;
  }
  void set_slowness(double slowness) {
    slowness_ = slowness;
    if (slowness != 1) is_irregular_ = true;
  }
  void accrue_busy_time() {
    const Time now = simulation_->now();
    counters_.busy_ns += busy_ * (now - busy_since_).count();
    busy_since_ = now;
  }
  // Accepts or rejects a new job; true if its process must suspend.
  bool admit_job(Job& job) {
    if (!up_) [[unlikely]] {
      if (!paused_) {
        job.arrived_ = simulation_->now();
        job.fail(JobEnd::lost);
        return false;
      }
      if (discipline_ == nullptr) return enqueue(job);
      job.incarnation_ = incarnation_;
      job.arrived_ = simulation_->now();
      return enqueue_while_paused(job);
    }
    if (discipline_ != nullptr) [[unlikely]] {
      job.incarnation_ = incarnation_;
      job.arrived_ = simulation_->now();
      return admit_by_queue_discipline(job);
    }
    if (try_take_core(job)) {
      job.incarnation_ = incarnation_;
      job.arrived_ = simulation_->now();
      start_job(job);
      return true;
    }
    return enqueue(job);
  }
  // Takes the core that the job's request has just used, or else an idle core.
  bool try_take_core(Job& job) {
    if (server_reserved_ && job.context_ != nullptr) {
      server_reserved_ = false;
      return true;
    }
    if (busy_ == setup_.servers) return false;
    accrue_busy_time();
    ++busy_;
    job.service_ += setup_.wake;
    return true;
  }
  // The queue length at which this job is rejected. Replication gets extra slots. They are limited
  // so that a node that was slow for long catches up in batches instead of replaying every missed
  // write.
  std::uint32_t queue_limit_for(const Job& job) const {
    constexpr std::uint32_t kForReplication = 10'000;
    return setup_.queue + (job.replicates_ ? kForReplication : 0);
  }
  bool enqueue(Job& job) {
    job.incarnation_ = incarnation_;
    job.arrived_ = simulation_->now();
    if (waiting_ >= queue_limit_for(job)) [[unlikely]] {
      ++counters_.rejected;
      job.fail(paused_ ? JobEnd::lost : JobEnd::rejected);
      return false;
    }
    if (last_ == nullptr) {
      first_ = &job;
    } else {
      last_->next_ = &job;
    }
    last_ = &job;
    ++waiting_;
    if (waiting_ > setup_.servers || is_irregular_) announce_queued_job(job, waiting_);
    return true;
  }
  void start_job(Job& job) {
    Duration& service = job.service_;
    if (is_irregular_) [[unlikely]]
      apply_slowness_and_random_pauses(job);
    ++counters_.jobs;
    job.queued_ = simulation_->now() - job.arrived_;
    job.interruptions_ = interruptions_;
    const Time end = simulation_->now() + service;
    simulation_->schedule(end, job);
    if (job.context_ == nullptr) {
      if (job.is_streaming_) count_streaming_job(job);
      return;
    }
    if (end >= job.context_->deadline) [[unlikely]]
      count_work_past_deadline(service);
    if (job.context_->claims) [[unlikely]]
      notify_tied_attempt_started(*job.context_);
  }
  void apply_slowness_and_random_pauses(Job& job);
  void count_streaming_job(const Job& job);
  void start_next_job() {
    if (discipline_ != nullptr) [[unlikely]]
      return dequeue_by_queue_discipline();
    Job& next = *first_;
    first_ = next.next_;
    if (first_ == nullptr) last_ = nullptr;
    --waiting_;
    start_job(next);
  }
  // Handles a job's completion event after a crash or pause; true if the completion is postponed.
  bool postpone_interrupted_completion(Job& job);
  void deliver_held_messages();
  void start_jobs_on_idle_cores();
  void complete_job(Job& job) {
    job.waiting_ = waiting_;
    if (first_ != nullptr) prefetch_queued_jobs();
    if (job.core_ != Job::kAnyCore) [[unlikely]]
      return complete_job_in_core_queue(job);
    if (job.storing_ != 0) [[unlikely]]
      return wait_for_storage(job);
    if (job.context_ == nullptr) {
      release_core();
      return job.process.resume();
    }
    server_reserved_ = true;
    job.process.resume();  // this may destroy the job
    if (server_reserved_) {
      server_reserved_ = false;
      release_core();
    }
  }
  void prefetch_queued_jobs() const;
  void complete_job_in_core_queue(Job& job);
  // Releases the job's core and lets the job wait for the disk or the log.
  void wait_for_storage(Job& job);
  void release_core() {
    if (waiting_ != 0) {
      start_next_job();
    } else {
      accrue_busy_time();
      --busy_;
    }
  }

  // Both report to the RunHistory, if there is one.
  void report_request() const;
  void report_reception(Duration transmission) const;

  // Work that finishes after the client's deadline is wasted. The counter includes a job's whole
  // service from its start; remaining_work_past_deadline() is the part not yet executed.
  void count_work_past_deadline(Duration service_time);
  Duration remaining_work_past_deadline() const;

  class Discipline;
  class CoreQueues;
  bool enqueue_while_paused(Job& job);
  bool admit_by_queue_discipline(Job& job);
  void dequeue_by_queue_discipline();
  void notify_tied_attempt_started(const JobContext& context);
  void announce_queued_job(const Job& job, std::size_t position_in_queue);
  void report_job_end(const Job& job);

  // The members that messages and jobs use come first and fill four cache lines.
  Simulation* simulation_;
  std::uint32_t busy_{};
  std::uint32_t waiting_{};
  std::uint32_t incarnation_{};
  std::uint32_t interruptions_{};  ///< number of crashes, pauses and ends of pauses
  bool up_{true};
  bool paused_{};
  /// True while a request whose job has just completed is running and may reuse the core.
  bool server_reserved_{};
  /// Whether the node is traced, pauses at random, or was ever paused or not at speed 1.
  bool is_irregular_{};
  NodeId id_;
  Time busy_since_{};
  Time sending_until_{};
  Time receiving_until_{};
  WaitLog* waits_{};  ///< null for a node outside a cluster
  double slowness_{1};
  NodeCounters counters_{};
  Setup setup_;
  Job* first_{};
  Job* last_{};
  /// Null for a plain FIFO queue. With shard per core it stays empty, and each core has a copy.
  std::unique_ptr<Discipline> discipline_;
  // Start and end of every pause; `to` is kNever for an ongoing pause.
  struct Pause {
    Time from{};
    Time to{kNever};
  };
  struct SuspendedJob {
    Job* job{};
    Duration left{};  ///< remaining service time
  };
  std::vector<Pause> pauses_;
  std::vector<Action*> held_messages_;
  std::vector<SuspendedJob> suspended_jobs_;
  /// Completion times of jobs that end after their client's deadline; some may be in the past.
  std::vector<Time> wasted_until_;
  std::unique_ptr<CoreQueues> core_queues_;
  TiedRequests* ties_{};
  SpanLog* spans_{};  ///< request trace log; null if tracing is off
  std::unique_ptr<NodeStorage> storage_;
  std::unique_ptr<RandomPauses> random_pauses_;
  Duration pauses_in_last_job_{};  ///< the random pauses within the service of the job started last
  StreamingWork streaming_;
  std::vector<Time> streaming_until_;  ///< completion times of streaming jobs; some may be past
};

}  // namespace shardsim
