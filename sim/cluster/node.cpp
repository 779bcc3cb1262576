#include "sim/cluster/node.h"

#include <algorithm>
#include <utility>

#include "sim/cluster/core_queues.h"
#include "sim/cluster/node_storage.h"
#include "sim/cluster/queue_discipline.h"
#include "sim/cluster/random_pauses.h"
#include "sim/cluster/run_history.h"
#include "sim/cluster/span_log.h"
#include "sim/cluster/ties.h"
#include "sim/cluster/wait_log.h"
#include "sim/engine/memory.h"

namespace shardsim {

namespace {

void report_machine_change(const Node& machine, bool is_paused) {
  const MachineState stopped = is_paused ? MachineState::paused : MachineState::crashed;
  if (RunHistory* history = machine.simulation().history())
    history->machine_changed(machine, machine.is_up() ? MachineState::up : stopped);
}

}  // namespace

Node::Node(Simulation& simulation, NodeId id, const Setup& setup)
    : simulation_(&simulation),
      is_irregular_(simulation.history() != nullptr),
      id_(id),
      setup_(setup) {
  set_slowness(1 / setup.speed);
  report_machine_change(*this, paused_);
}
Node::~Node() = default;

void Node::set_queue_discipline(const QueueConfig& config) {
  discipline_ = std::make_unique<Discipline>(config, ties_);
}

void Node::enable_shard_per_core(std::uint32_t cores_per_shard) {
  if (discipline_ == nullptr) set_queue_discipline({});
  core_queues_ = std::make_unique<CoreQueues>(*this, cores_per_shard);
}

std::span<Duration> Node::core_busy_times() const {
  return core_queues_ ? core_queues_->busy_time_per_core() : std::span<Duration>{};
}

std::uint16_t Node::core_of(std::uint64_t partition_key_hash) const {
  return core_queues_ ? core_queues_->core_of(partition_key_hash) : Job::kAnyCore;
}

// In a long queue, each completion follows the pointers that the previous one has prefetched.
void Node::prefetch_queued_jobs() const {
  constexpr std::uint32_t kLongQueue = 8;
  if (waiting_ < kLongQueue) return prefetch_lines(first_, 2);
  const Job* const second = first_->next_;
  prefetch_lines(second->next_, 3);
  if (second->context_ != nullptr) prefetch_lines(second->context_, 2);
  if (waits_ != nullptr) waits_->prefetch(first_->wait_ticket());
}

void Node::complete_job_in_core_queue(Job& job) { core_queues_->complete(job); }

void Node::attach(std::unique_ptr<NodeStorage> storage) { storage_ = std::move(storage); }

void Node::attach(const RandomPauses& pauses) {
  random_pauses_ = std::make_unique<RandomPauses>(pauses);
  is_irregular_ = true;
}

void Node::apply_slowness_and_random_pauses(Job& job) {
  const Time now = simulation_->now();
  Duration& service = job.service_;
  const Duration demand = service;
  if (slowness_ != 1) {
    service =
        Duration{static_cast<std::int64_t>(static_cast<double>(service.count()) * slowness_ + 0.5)};
  }
  if (random_pauses_) {
    const Time end = random_pauses_->completion_time(now, service);
    if (end > now + service && waits_ != nullptr)
      waits_->record_random_pause(id_, now + service, end);
    counters_.unpaused_ns += service.count();
    pauses_in_last_job_ = end - now - service;
    service = end - now;
  }
  if (RunHistory* history = simulation_->history())
    history->job_started(*this, job.core_, service,
                         job.context_ != nullptr ? job.context_->deadline : kNever);
  if (service > demand)
    announce_wait(job.wait_ticket(), WaitCause::cpu, job.arrived_, now + service);
}

void Node::count_streaming_job(const Job& job) {
  const Time now = simulation_->now();
  std::erase_if(streaming_until_, [now](Time end) { return end <= now; });
  streaming_until_.push_back(now + job.service_);
  streaming_.cpu += job.service_ - pauses_in_last_job_;
  if (job.core_ == Job::kAnyCore) return;
  streaming_.cores.resize(core_busy_times().size());
  streaming_.cores[job.core_] += job.service_ - pauses_in_last_job_;
}

Duration Node::executed_streaming_time() const {
  Duration time = streaming_.cpu;
  for (const Time end : streaming_until_) time -= std::max(0ns, end - simulation_->now());
  return time;
}

void Node::report_request() const {
  if (RunHistory* history = simulation_->history())
    history->machine_used(*this, MachineUse::request, 1);
}

void Node::report_reception(Duration transmission) const {
  if (RunHistory* history = simulation_->history())
    history->machine_used(*this, MachineUse::inbound, transmission.count());
}

void Node::wait_for_storage(Job& job) {
  release_core();
  storage_->finish_job_io(&job);
}

void Node::attach(TiedRequests& ties) {
  ties_ = &ties;
  if (discipline_ == nullptr) set_queue_discipline({});
  discipline_->set_tied_requests(ties_);
  if (core_queues_) core_queues_->set_tied_requests(ties_);
}

bool Node::admit_by_queue_discipline(Job& job) {
  if (discipline_->is_canceled_or_expired(job, simulation_->now())) {
    ++counters_.dropped;
    job.fail(JobEnd::dropped);
    return false;
  }
  if (core_queues_) return core_queues_->admit(job);
  if (try_take_core(job)) {
    start_job(job);
    return true;
  }
  if (discipline_->try_enqueue(*this, job)) return true;
  job.fail(JobEnd::rejected);
  return false;
}

// A paused node sends no replies, so a job that its full queue rejects counts as lost.
bool Node::enqueue_while_paused(Job& job) {
  if (core_queues_) return core_queues_->admit(job);
  if (discipline_->try_enqueue(*this, job)) return true;
  job.fail(JobEnd::lost);
  return false;
}

void Node::dequeue_by_queue_discipline() {
  if (Job* next = discipline_->dequeue_next_job(*this)) {
    start_job(*next);
    return;
  }
  accrue_busy_time();
  --busy_;
}

void Node::notify_tied_attempt_started(const JobContext& context) {
  if (ties_ != nullptr) ties_->record_service_start(context, id_);
}

void Node::announce_wait(WaitTicket ticket, WaitCause cause, Time begin, Time expected_end) {
  if (waits_ != nullptr) waits_->announce_wait(ticket, {cause, id_, begin, expected_end});
}

void Node::record_wait(WaitTicket ticket, WaitCause cause, Time begin, Time end) {
  if (waits_ != nullptr) waits_->record_wait(ticket, {cause, id_, begin, end});
}

void Node::record_served_job(const Job& job) {
  if (waits_ != nullptr)
    waits_->record_served_job(job.wait_ticket(), id_, job.arrived_, job.service_);
}

// The estimate assumes that the jobs ahead take as long as this one.
void Node::announce_queued_job(const Job& job, std::size_t position_in_queue) {
  const double ns = static_cast<double>(job.service_.count()) * slowness_ *
                    static_cast<double>(position_in_queue) / setup_.servers;
  announce_wait(job.wait_ticket(), WaitCause::cpu, job.arrived_,
                job.arrived_ + Duration{round_capped(ns, Durations::kLongest.count())});
}

void Node::report_job_end(const Job& job) {
  if (job.context_ == nullptr) return;
  if (spans_ != nullptr && job.context_->traced != 0)
    spans_->record_job_end(*job.context_, id_, job.arrived_, job, simulation_->now());
  if (job.end_ == JobEnd::served) {
    if (job.storing_ == 0) record_served_job(job);  // otherwise NodeStorage has reported it
  } else if (job.end_ == JobEnd::lost) {
    announce_wait(job.wait_ticket(), paused_ ? WaitCause::pause : WaitCause::crash, job.arrived_);
  } else if (job.end_ == JobEnd::rejected) {
    announce_wait(job.wait_ticket(), WaitCause::cpu, job.arrived_);
  }
}

void Node::crash() {
  if (!up_ && !paused_) return;
  counters_.wasted_ns -= remaining_work_past_deadline().count();
  wasted_until_.clear();
  streaming_.cpu = executed_streaming_time();
  streaming_until_.clear();
  if (up_) accrue_busy_time();
  if (paused_) pauses_.back().to = simulation_->now();
  up_ = paused_ = false;
  report_machine_change(*this, paused_);
  ++incarnation_;
  ++interruptions_;
  busy_ = 0;
  server_reserved_ = false;
  waiting_ = 0;
  if (discipline_ != nullptr) discipline_->fail_all_queued_jobs(*this);
  if (core_queues_) core_queues_->fail_all_jobs();
  sending_until_ = receiving_until_ = Time{};
  // Waiting jobs are resumed by an event, as running ones are at their end.
  for (Job* job = first_; job != nullptr;) {
    Job* next = job->next_;
    job->end_ = JobEnd::lost;
    simulation_->schedule(simulation_->now(), job->process);
    job = next;
  }
  first_ = last_ = nullptr;
  for (const SuspendedJob& p : suspended_jobs_) simulation_->schedule(simulation_->now(), *p.job);
  suspended_jobs_.clear();
  deliver_held_messages();
}

void Node::bring_up_at_full_speed() {
  set_slowness(1 / setup_.speed);
  if (up_ || paused_) return;
  up_ = true;
  report_machine_change(*this, paused_);
  busy_since_ = simulation_->now();
}

void Node::pause() {
  if (!up_) return;
  accrue_busy_time();
  if (std::exchange(server_reserved_, false)) --busy_;
  if (core_queues_) core_queues_->free_core_of_completing_job();
  up_ = false;
  paused_ = is_irregular_ = true;
  report_machine_change(*this, paused_);
  pauses_.push_back({simulation_->now()});
  ++interruptions_;
}

void Node::resume() {
  if (!paused_) return;
  const Time from = pauses_.back().from;
  for (Time& end : wasted_until_) end += end > from ? simulation_->now() - from : 0ns;
  up_ = true;
  paused_ = false;
  report_machine_change(*this, paused_);
  busy_since_ = simulation_->now();
  pauses_.back().to = simulation_->now();
  ++interruptions_;
  for (const SuspendedJob& p : suspended_jobs_)
    simulation_->schedule(simulation_->now() + p.left, *p.job);
  suspended_jobs_.clear();
  start_jobs_on_idle_cores();
  deliver_held_messages();
}

void Node::start_jobs_on_idle_cores() {
  if (core_queues_) return core_queues_->start_jobs_on_idle_cores();
  while (busy_ < setup_.servers && waiting_ != 0) {
    ++busy_;
    start_next_job();
  }
}

void Node::resize(std::optional<std::uint32_t> cores, std::optional<double> speed,
                  std::optional<double> weight) {
  slowness_ *= setup_.speed;
  setup_.servers = cores.value_or(setup_.servers);
  setup_.speed = speed.value_or(setup_.speed);
  setup_.weight = weight.value_or(setup_.weight);
  set_slowness(slowness_ / setup_.speed);
  report_machine_change(*this, paused_);
  if (core_queues_) core_queues_->add_shards_for_new_cores();
  if (!up_) return;
  accrue_busy_time();
  start_jobs_on_idle_cores();
}

void Node::count_work_past_deadline(Duration service_time) {
  const Time now = simulation_->now();
  if (wasted_until_.size() >= 2 * std::size_t{setup_.servers}) {
    std::erase_if(wasted_until_, [now](Time end) { return end <= now; });
  }
  wasted_until_.push_back(now + service_time);
  counters_.wasted_ns += service_time.count();
}

Duration Node::remaining_work_past_deadline() const {
  const Time now = paused_ ? pauses_.back().from : simulation_->now();
  Duration left{};
  for (const Time end : wasted_until_) left += std::max(0ns, end - now);
  return left;
}

bool Node::hold_message_if_paused(Action& message) {
  if (paused_) held_messages_.push_back(&message);
  return paused_;
}

void Node::deliver_held_messages() {
  for (Action* message : held_messages_) simulation_->schedule(simulation_->now(), *message);
  held_messages_.clear();
}

bool Node::postpone_interrupted_completion(Job& job) {
  if (job.incarnation_ != incarnation_) {
    job.end_ = JobEnd::lost;
    return false;
  }
  // Each pause that the job has not seen yet delays it by its full length, which counts as queue
  // time. A pause is two interruptions, or one while it lasts.
  const Time now = simulation_->now();
  Duration paused{};
  for (const Pause& p : std::span{pauses_}.last((interruptions_ - job.interruptions_ + 1) / 2))
    paused += std::min(p.to, now) - p.from;
  const Duration left = job.arrived_ + job.queued_ + paused + job.service_ - now;
  if (paused_) {
    announce_wait(job.wait_ticket(), WaitCause::pause, job.arrived_);
    suspended_jobs_.push_back({&job, left});
    return true;
  }
  job.queued_ += paused;
  job.interruptions_ = interruptions_;
  if (left == Duration{0}) return false;
  simulation_->schedule(simulation_->now() + left, job);
  return true;
}

}  // namespace shardsim
