#pragma once

#include <algorithm>
#include <coroutine>
#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "sim/engine/event_queue.h"
#include "sim/engine/frame_pool.h"
#include "sim/engine/units.h"

namespace shardsim {

class RunHistory;

class Simulation;

/// An event that calls a function. The object must live until the event fires. The simulation
/// prefetches `process` and `subject`; see Simulation::prefetch_upcoming_frames().
struct Action {
  void (*run)(Action&){};
  std::coroutine_handle<> process{};  ///< the process that the function resumes, if any
  void* subject{};  ///< an object whose first cache lines the function uses; may be null
};

/// An action whose process will probably wake another one; the whole chain is prefetched.
struct ChainedAction : Action {
  /// May be null. It must live until `process` resumes, and stay the same while this is scheduled.
  const ChainedAction* next{};
};

/// A pending timeout: an intrusive node of a TimeoutList. It unlinks itself on destruction, and
/// canceling is O(1).
class Timeout {
 public:
  Timeout() = default;
  Timeout(const Timeout&) = delete;
  Timeout& operator=(const Timeout&) = delete;
  ~Timeout() { cancel(); }
  void cancel() noexcept {
    if (previous_ == nullptr) return;
    previous_->next_ = next_;
    next_->previous_ = previous_;
    previous_ = nullptr;
  }
  bool is_pending() const { return previous_ != nullptr; }

 private:
  friend class TimeoutList;
  Timeout* previous_{};
  Timeout* next_{};
  Time deadline_{};
  std::uint64_t sequence_{};
  Action* action_{};
};

/// All pending timeouts of one duration. They expire in FIFO order, so they form a linked list and
/// only the head needs a scheduled event. Most timeouts are canceled; starting or canceling one
/// only updates links. An expiring timeout fires in the same order as an event scheduled at its
/// start would.
class TimeoutList final : private Action {
 public:
  TimeoutList(Simulation& simulation, Duration duration);
  TimeoutList(const TimeoutList&) = delete;
  TimeoutList& operator=(const TimeoutList&) = delete;
  Duration duration() const { return duration_; }
  /// Fires `action` after the list's duration unless `timeout` is canceled or destroyed first.
  void begin(Timeout& timeout, Action& action);

 private:
  static void fire_due_timeouts(Action& self);
  void schedule_head_timeout();
  Simulation& simulation_;
  Duration duration_;
  Timeout sentinel_;  ///< sentinel of the circular list
  bool armed_{};
};

/// The discrete-event engine: a virtual clock and a queue of events, executed on one thread in
/// (time, sequence) order, so runs are deterministic. Simulated activities are coroutines
/// (process.h) that wait with `co_await`, for a delay, a quorum (join.h) or a semaphore
/// (permits.h), and get their randomness from counter-based streams (random.h). Their frames come
/// from the simulation's pool; processes still suspended at the end are destroyed with it.
class Simulation {
 public:
  Simulation() = default;
  Simulation(const Simulation&) = delete;
  Simulation& operator=(const Simulation&) = delete;
  ~Simulation() {
    ending_ = true;
    frames_.destroy_detached_processes();
  }

  /// True while the simulation destroys the processes that are left; nothing may be resumed then.
  bool is_shutting_down() const { return ending_; }

  Time now() const { return now_; }
  /// A clock that stands still while a sampled run sends no requests. State that requests build up
  /// in windows of time follows it, so that it survives a skip.
  Time time_under_load() const { return std::min(now_, load_paused_at_) - without_load_; }
  void pause_load() { load_paused_at_ = now_; }
  void resume_load() {
    without_load_ += now_ - std::min(now_, load_paused_at_);
    load_paused_at_ = kNever;
  }
  /// Internal: where components report their raw events; null unless a test checks the metrics.
  RunHistory* history() const { return history_; }
  void set_history(RunHistory* history) { history_ = history; }
  Simulation& simulation() { return *this; }
  FramePool& coroutine_frame_pool() { return frames_; }

  /// Resumes `process` at the time `at`, which must not be in the past. It comes after everything
  /// that was scheduled before for the same time.
  void schedule(Time at, std::coroutine_handle<> process) {
    queue_.push({at, sequence_++, reinterpret_cast<std::uintptr_t>(process.address())});
  }
  void schedule(Time at, Action& action) { schedule(at, reserve_sequence_number(), action); }

  /// Schedules an action with a sequence number reserved earlier by reserve_sequence_number().
  void schedule(Time at, std::uint64_t sequence, Action& action) {
    queue_.push({at, sequence, reinterpret_cast<std::uintptr_t>(&action) | kActionTag});
  }
  void schedule(Time at, ChainedAction& action) {
    const std::uintptr_t tags = action.next == nullptr ? kActionTag : kActionTag | kWakesNextTag;
    queue_.push({at, reserve_sequence_number(),
                 reinterpret_cast<std::uintptr_t>(static_cast<Action*>(&action)) | tags});
  }
  std::uint64_t reserve_sequence_number() { return sequence_++; }
  /// The sequence number of the running event.
  std::uint64_t running_event_sequence_number() const { return current_sequence_; }

  /// The timeout list for this duration, created on first use and kept for the run.
  TimeoutList& timeout_list_for(Duration duration);

  /// Runs all events up to and including `end`; now() is then `end`, or earlier after stop().
  void run_until(Time end);
  /// Runs until no event is left.
  void run();
  /// Ends run_until() or run() after the current event.
  void stop() { stopped_ = true; }

  std::uint64_t executed_event_count() const { return events_; }
  std::size_t pending_event_count() const { return queue_.size(); }
  /// A hash over the times of all events in their order: equal runs have equal checksums.
  std::uint64_t checksum() const { return checksum_; }

  /// Lets a process wait: `co_await simulation.delay(5ms);`.
  struct [[nodiscard("a delay passes only when it is awaited")]] Delay {
    Simulation& simulation;
    Time at;
    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> process) const { simulation.schedule(at, process); }
    void await_resume() const noexcept {}
  };
  Delay delay(Duration duration) { return {*this, now_ + duration}; }
  /// Suspends until `wake_up_time`, which must not be in the past.
  Delay until(Time wake_up_time) { return {*this, wake_up_time}; }

 private:
  // These tags are in the lowest bits of Event::payload, and say what it points to.
  static constexpr std::uintptr_t kActionTag = 1;
  static constexpr std::uintptr_t kWakesNextTag = 2;
  static constexpr std::uintptr_t kTags = 3;
  void execute_next_event(std::span<const Event> next);
  static void prefetch_upcoming_frames(std::span<const Event> next);

  Time now_{};
  std::uint64_t sequence_{};
  std::uint64_t current_sequence_{};
  std::uint64_t events_{};
  std::uint64_t checksum_{};
  RunHistory* history_{};
  bool stopped_{};
  bool ending_{};
  EventQueue queue_;
  // timeouts_ is declared before the pool, since frames may cancel timeouts when they are
  // destroyed.
  std::vector<std::unique_ptr<TimeoutList>> timeouts_;
  FramePool frames_;
  Time load_paused_at_{kNever};
  Duration without_load_{};
};

}  // namespace shardsim
