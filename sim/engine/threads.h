#pragma once

#include <cstddef>
#include <functional>

#include "sim/engine/alias.h"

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

SHARDSIM_ALIAS(inline std::size_t useful_threads(std::size_t n), effective_thread_count(n))
SHARDSIM_ALIAS(inline void on_threads(std::size_t threads,
                                      const std::function<void(std::size_t)>& work),
               run_on_threads(threads, work))
SHARDSIM_ALIAS(inline void in_parallel(std::size_t tasks, std::size_t jobs,
                                       const std::function<void(std::size_t)>& work),
               run_tasks_in_parallel(tasks, jobs, work))

}  // namespace shardsim
