#include "sim/engine/threads.h"

#include <sched.h>

#include <algorithm>
#include <atomic>
#include <exception>
#include <mutex>
#include <thread>
#include <vector>

namespace shardsim {

namespace {

/// hardware_concurrency() ignores the CPU affinity that taskset and Slurm set.
std::size_t cores_in_cpu_affinity_mask() {
#ifdef CPU_COUNT
  if (cpu_set_t allowed; sched_getaffinity(0, sizeof allowed, &allowed) == 0) {
    return static_cast<std::size_t>(CPU_COUNT(&allowed));
  }
#endif
  return std::max(1u, std::thread::hardware_concurrency());
}

}  // namespace

std::size_t effective_thread_count(std::size_t requested) {
  const std::size_t cores = cores_in_cpu_affinity_mask();
  return requested == 0 ? cores : std::min(requested, 4 * cores);
}

void run_on_threads(std::size_t threads, const std::function<void(std::size_t)>& work) {
  std::mutex mutex;
  std::exception_ptr first;
  const auto guarded = [&](std::size_t i) {
    try {
      work(i);
    } catch (...) {
      const std::lock_guard lock{mutex};
      if (!first) first = std::current_exception();
    }
  };
  std::vector<std::thread> others;
  try {
    for (std::size_t i = 1; i < threads; ++i) others.emplace_back(guarded, i);
  } catch (const std::exception&) {
    // No more threads can be created; the running ones do all the work.
  }
  guarded(0);
  for (std::thread& other : others) other.join();
  if (first) std::rethrow_exception(first);
}

void run_tasks_in_parallel(std::size_t task_count, std::size_t max_threads,
                           const std::function<void(std::size_t)>& work) {
  std::atomic<std::size_t> next{0};
  run_on_threads(std::min(task_count, effective_thread_count(max_threads)), [&](std::size_t) {
    for (std::size_t i = next++; i < task_count; i = next++) work(i);
  });
}

}  // namespace shardsim
