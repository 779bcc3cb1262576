#include "sim/cluster/node_storage.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/cluster/read_ahead.h"
#include "sim/cluster/run_history.h"

namespace shardsim {

namespace {

// Time slice of background work, which bounds how long it delays other jobs. With Redis sharing a
// core with its BGSAVE, the p99 wait was 4.7 ms.
constexpr Duration kSlice = 3ms;
// Retry delay of a compaction job that its node rejected or lost.
constexpr Duration kRetry = 100ms;
// The share of the memory that older data keeps even if the recent data does not fit.
constexpr double kMinMemoryOfOlderData = 0.01;

// These tell a node's write rate to within an eighth.
constexpr std::uint64_t kWritesForRate = 64;

/// The share of a period of background work that has passed at the start. Multiples of the golden
/// ratio spread any number of nodes evenly.
double phase_of_node(NodeId node) {
  return uniform_unit_interval((std::uint64_t{node.value} + 1) * 0x9e3779b97f4a7c15);
}

Duration part_of(Duration time, double share) {
  return Duration{
      round_capped(static_cast<double>(time.count()) * share, Durations::kLongest.count())};
}

/// The number of disk reads for the byte range [start_offset, end_offset) of contiguous records.
std::uint32_t disk_reads_for_byte_range(Bytes end_offset, Bytes start_offset = {}) {
  const auto all = [](Bytes size) { return (size.count + kReadAhead - 1) / kReadAhead; };
  const std::int64_t min_reads = start_offset == Bytes{} ? 1 : 0;
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(all(end_offset) - all(start_offset),
                                                             min_reads, Node::Job::kMaxAccesses));
}

}  // namespace

void StorageShared::set_dataset(const Popularity& popularity, double records,
                                std::function<Data()> count_data) {
  if (!config.reads_from_disk()) return;
  ages = std::make_unique<AccessAgeDistribution>(popularity, records);
  count = std::move(count_data);
}

void StorageShared::resume_compaction(Simulation& simulation) {
  merges_rest = false;
  resumed_at = simulation.now();
  for (const std::coroutine_handle<> merge : std::exchange(resting, {})) {
    simulation.schedule(simulation.now(), merge);
  }
}

void StorageShared::recompute_stored_bytes_per_node() {
  outdated = false;
  ++counted;
  data = count();
}

NodeStorage::NodeStorage(Simulation& simulation, Node& node, StorageShared& shared)
    : simulation_(simulation),
      node_(node),
      shared_(shared),
      config_(shared.config),
      flush_random_(shared.seed, Purpose::flush),
      disk_random_(shared.seed, Purpose::disk),
      incarnation_(node.incarnation()),
      disk_slots_(simulation, config_.places),
      created_(simulation.now()),
      last_write_(created_) {
  if (config_.has_log && config_.stall > Duration{0}) {
    stalls_.emplace(RandomStream{shared.seed, Purpose::stall}, node.id(), config_.stall_every,
                    Durations{Distribution::constant(static_cast<double>(config_.stall.count()))});
  }
  const double phase = phase_of_node(node.id());
  next_snapshot_ = created_ + part_of(config_.snapshot_every, 1 - phase);
  unmerged_ = Bytes{std::llround(phase * static_cast<double>(config_.merge_every.count))};
}

Duration NodeStorage::scaled_by_slowdown(Duration nominal_duration) const {
  const double factor = node_.slowdown_factor();
  if (factor == 1) return nominal_duration;
  return Duration{round_capped(static_cast<double>(nominal_duration.count()) * factor,
                               Durations::kLongest.count())};
}

// Declaring a job's storage needs.

bool NodeStorage::update_page_caches() {
  if (!config_.reads_from_disk() || shared_.ages == nullptr) return false;
  if (shared_.outdated) shared_.recompute_stored_bytes_per_node();
  if (counted_ != shared_.counted) {
    counted_ = shared_.counted;
    const StorageShared::Data& data = shared_.data;
    const auto own = [index = node_.id().index()](const std::vector<double>& by_node) {
      return index < by_node.size() ? by_node[index] : 0;
    };
    const auto resize = [&](std::optional<NodeMemory>& cache, double capacity, double bytes,
                            double distinct) {
      if (!cache) cache.emplace(*shared_.ages, Bytes{std::llround(capacity)});
      if (bytes > 0) cache->set_data_size(bytes, std::min(1.0, bytes / distinct));
    };
    const auto memory = static_cast<double>(config_.memory.count);
    const double recent = own(data.recent_by_node);
    if (!data.recent_by_node.empty()) resize(recent_memory_, memory, recent, data.recent_distinct);
    resize(memory_, std::max(memory - recent, kMinMemoryOfOlderData * memory), own(data.by_node),
           data.distinct);
    exceeds_memory_ = own(data.stored_by_node) > memory;
  }
  if (incarnation_ != node_.incarnation()) {
    incarnation_ = node_.incarnation();
    memory_->clear();
    if (recent_memory_) recent_memory_->clear();
  }
  return true;
}

bool NodeStorage::access_page_cache(std::uint64_t record, Bytes size, bool is_recent) {
  return !update_page_caches() || (is_recent && recent_memory_ ? recent_memory_ : memory_)
                                      ->access_record(record, size + config_.record_overhead);
}

std::uint32_t NodeStorage::look_up_and_count_disk_reads(std::uint64_t record, Bytes size,
                                                        Bytes bytes_already_read, bool is_recent) {
  ++shared_.counters.reads;
  if (access_page_cache(record, size, is_recent)) return 0;
  ++shared_.counters.misses;
  return disk_reads_for_byte_range(bytes_already_read + size, bytes_already_read);
}

void NodeStorage::read(Node::Job& job, std::uint64_t record, Bytes size) {
  job.set_disk_reads(look_up_and_count_disk_reads(record, size, {}, job.reads_recent_data()));
}

void NodeStorage::write(Node::Job& job, std::uint64_t record, Bytes size) {
  record_served_write(record, size);
  if (config_.delays_writes()) job.require_log_flush();
}

void NodeStorage::add_sequential_io(Node::Job& job, Bytes size, bool modifies_data) {
  if (config_.reads_from_disk() && memory_ && (exceeds_memory_ || !memory_->is_fully_cached()))
    job.set_disk_reads(disk_reads_for_byte_range(size));
  if (modifies_data) mark_dirty_for_snapshot();
}

void NodeStorage::add_sequential_write(Node::Job& job, Bytes size) {
  if (config_.write_bandwidth.count == 0) return;
  use_write_bandwidth(size);
  job.require_log_flush();
}

void NodeStorage::use_write_bandwidth(Bytes size) {
  const double ns =
      1e9 * static_cast<double>(size.count) / static_cast<double>(config_.write_bandwidth.count);
  writing_until_ = std::max(writing_until_, simulation_.now()) +
                   scaled_by_slowdown(Duration{round_capped(ns, Durations::kLongest.count())});
}

void NodeStorage::record_served_write(std::uint64_t record, Bytes size) {
  access_page_cache(record, size, /*is_recent=*/true);
  mark_dirty_for_snapshot();
  if (config_.write_bandwidth.count > 0) use_write_bandwidth(size);
  if (config_.compacts || config_.takes_snapshots) count_due_work(size);
  if (!config_.compacts) return;
  unmerged_ += size;
  if (unmerged_ < config_.merge_every) return;
  to_merge_ += compaction_time_of(unmerged_);
  unmerged_ = Bytes{};
  if (!merging_) run_compaction();
}

// Waiting for the disk and the log.

Process NodeStorage::finish_job_io(Node::Job* job) {
  const Time since = simulation_.now();
  node_.record_served_job(*job);
  bool done = true;
  if (job->disk_reads() > 0) {
    node_.announce_wait(job->wait_ticket(), WaitCause::disk, since);
    done = co_await read_disk(job->disk_reads(), job->is_streaming());
    node_.record_wait(job->wait_ticket(), WaitCause::disk, since, simulation_.now());
    ++shared_.counters.disk_jobs;
    shared_.counters.waited_for_disk += simulation_.now() - since;
  }
  if (done && job->needs_log_flush()) done = co_await wait_until_durable(job->wait_ticket());
  if (job->is_streaming()) streaming_wait_ += simulation_.now() - since;
  job->finish_storage_wait(done, simulation_.now() - since);
}

Task<bool> NodeStorage::read_disk(std::uint32_t read_count, bool is_streaming) {
  const std::uint32_t incarnation = node_.incarnation();
  co_await disk_slots_.take();
  // After a crash, queued reads release their disk queue slots without reading.
  if (node_.incarnation() == incarnation) {
    const RandomBits draw =
        disk_random_.bits({.request = access_count_++, .entity = node_.id().value});
    const Duration takes = scaled_by_slowdown(config_.read.draw_sum(read_count, draw.a));
    shared_.counters.disk_reads += read_count;
    const std::size_t node = node_.id().index();
    if (node >= shared_.disk_busy.size()) shared_.disk_busy.resize(node + 1);
    shared_.disk_busy[node] += takes;
    if (is_streaming) node_.streaming().disk += takes;
    if (RunHistory* history = simulation_.history())
      history->machine_used(node_, MachineUse::disk, takes.count());
    co_await simulation_.delay(takes);
  }
  disk_slots_.give_back();
  co_await UntilUnpaused{node_};
  co_return node_.incarnation() == incarnation;
}

Task<bool> NodeStorage::wait_until_durable(WaitTicket ticket) {
  const std::uint32_t incarnation = node_.incarnation();
  if (const Time begin = simulation_.now(); writing_until_ > begin) {
    node_.announce_wait(ticket, WaitCause::disk, begin, writing_until_);
    co_await simulation_.until(writing_until_);
    co_await UntilUnpaused{node_};
    node_.record_wait(ticket, WaitCause::disk, begin, simulation_.now());
  }
  if (!config_.has_log) co_return node_.incarnation() == incarnation;
  const Time since = simulation_.now();
  node_.announce_wait(ticket, WaitCause::log, since);
  co_await NextFlush{*this};
  node_.record_wait(ticket, WaitCause::log, since, simulation_.now());
  shared_.counters.waited_for_log += simulation_.now() - since;
  co_return node_.incarnation() == incarnation;
}

void NodeStorage::wait_for_flush(std::coroutine_handle<> waiting) {
  unflushed_.push_back(waiting);
  if (!flush_running_) run_log_flushes();
}

Process NodeStorage::run_log_flushes() {
  flush_running_ = true;
  while (!unflushed_.empty()) {
    flushing_.swap(unflushed_);
    ++shared_.counters.flushes;
    shared_.counters.flushed += flushing_.size();
    co_await simulation_.until(draw_flush_end_time());
    co_await UntilUnpaused{node_};
    for (const std::coroutine_handle<> written : flushing_) {
      simulation_.schedule(simulation_.now(), written);
    }
    flushing_.clear();
  }
  flush_running_ = false;
}

Time NodeStorage::draw_flush_end_time() {
  const Time now = simulation_.now();
  const RandomBits draw =
      flush_random_.bits({.request = flush_count_++, .entity = node_.id().value});
  const Duration takes = scaled_by_slowdown(config_.flush.draw(draw.a));
  return stalls_ ? stalls_->completion_time(now, takes) : now + takes;
}

// Background work: compaction and snapshots.

Duration NodeStorage::compaction_time_of(Bytes size) const {
  return part_of(config_.merge_kib, static_cast<double>(size.count) / 1024);
}

void NodeStorage::count_due_work(Bytes written) {
  const Time now = simulation_.now();
  const Duration since = now - std::max(std::exchange(last_write_, now), shared_.resumed_at);
  const double slowdown = node_.slowdown_factor() / node_.setup().speed;
  const Duration compaction = config_.compacts ? compaction_time_of(written) : Duration{0};
  const Duration snapshot =
      config_.takes_snapshots
          ? part_of(std::min(config_.snapshot_work, config_.snapshot_every),
                    std::min(seconds(since) / seconds(config_.snapshot_every), 1.0))
          : Duration{0};
  caused_compaction_ += part_of(compaction, slowdown);
  node_.count_deferred_work(part_of(compaction + snapshot, slowdown));
  shared_.counters.due += compaction + snapshot;
  written_ += written;
  if (++write_count_ == kWritesForRate && created_ == kStart) resume_work_from_before_run();
}

void NodeStorage::resume_work_from_before_run() {
  const double elapsed_s = seconds(simulation_.now() - kStart);
  if (!(elapsed_s > 0)) return;
  // Background work takes what the requests leave, up to one core.
  const double busy_cores = 1e-9 * static_cast<double>(node_.counters().busy_ns) / elapsed_s;
  const double pace =
      std::clamp(node_.setup().servers - busy_cores, 0.0, 1.0) * node_.setup().speed;
  const auto left_of = [&](Duration work, double period_s) {
    const double since_begin_s = phase_of_node(node_.id()) * period_s + elapsed_s;
    return since_begin_s >= period_s
               ? Duration{0}
               : part_of(work, std::max(1 - since_begin_s * pace / seconds(work), 0.0));
  };
  if (config_.compacts && config_.merge_kib > Duration{0} && written_ > Bytes{0}) {
    to_merge_ += left_of(compaction_time_of(config_.merge_every),
                         elapsed_s * static_cast<double>(config_.merge_every.count) /
                             static_cast<double>(written_.count));
    if (!merging_) run_compaction();
  }
  if (config_.takes_snapshots && config_.snapshot_work > Duration{0})
    finish_earlier_snapshot(left_of(config_.snapshot_work, seconds(config_.snapshot_every)));
}

Process NodeStorage::finish_earlier_snapshot(Duration cpu_time) {
  co_await run_background_work(cpu_time, &shared_.counters.snapshots);
}

Task<bool> NodeStorage::run_background_work(Duration cpu_time, Duration* cpu_time_counter) {
  while (cpu_time > Duration{0}) {
    const Duration slice = std::min(cpu_time, kSlice);
    Node::Job job = node_.serve_ignoring_queue_limit(slice);
    if (config_.reads_from_disk()) job.set_disk_reads(1);
    if (const bool served = co_await job; !served) co_return false;
    *cpu_time_counter += job.service_time();
    node_.count_deferred_work(-job.service_time());
    cpu_time -= slice;
  }
  co_return true;
}

Process NodeStorage::run_compaction() {
  merging_ = true;
  while (to_merge_ > Duration{0}) {
    co_await UntilCompactionResumes{shared_};
    const Duration slice = std::min(to_merge_, kSlice);
    if (const bool done = co_await run_background_work(slice, &shared_.counters.merged); done) {
      to_merge_ -= slice;
    } else {
      co_await simulation_.delay(kRetry);
    }
  }
  merging_ = false;
}

void NodeStorage::mark_dirty_for_snapshot() {
  if (!config_.takes_snapshots) return;
  unsaved_ = true;
  if (!saving_) run_periodic_snapshots();
}

// As with Redis's `save`, the first write after a snapshot schedules the next one.
Process NodeStorage::run_periodic_snapshots() {
  saving_ = true;
  while (unsaved_) {
    co_await simulation_.until(std::max(next_snapshot_, simulation_.now()));
    unsaved_ = false;  // later writes go into the next snapshot
    next_snapshot_ = simulation_.now() + config_.snapshot_every;
    co_await run_background_work(config_.snapshot_work, &shared_.counters.snapshots);
  }
  saving_ = false;
}

}  // namespace shardsim
