#pragma once

#include <cstddef>
#include <functional>

namespace shardsim {

/// The number of threads to use: `requested`, capped at four per core, because more would only cost
/// memory. 0 means one per core in the process's CPU affinity mask.
std::size_t effective_thread_count(std::size_t requested);

/// Calls `work(0)` to `work(threads - 1)` in parallel, the first on the caller's thread, and waits
/// for all. If thread creation fails there are fewer calls, so each call must pull its tasks from a
/// shared counter. Rethrows the first exception of any call.
void run_on_threads(std::size_t threads, const std::function<void(std::size_t)>& work);

/// Calls `work(0)` to `work(task_count - 1)` on effective_thread_count(max_threads) threads and
/// waits for all.
void run_tasks_in_parallel(std::size_t task_count, std::size_t max_threads,
                           const std::function<void(std::size_t)>& work);

}  // namespace shardsim
