#pragma once

#include <cstddef>
#include <functional>

namespace shardsim {

/// The number of threads to use: `asked`, but never more than four for each core, since more would
/// take memory and gain nothing. 0 means one for each core in the process's CPU affinity mask.
std::size_t effective_thread_count(std::size_t requested);

/// Calls `work(0)` to `work(threads - 1)` in parallel, the first one in the caller's thread, and
/// returns when all have ended. Where the system refuses further threads there are fewer calls, so
/// each call must take its tasks one by one from a shared counter. Throws the first exception that
/// leaves a call.
void on_threads(std::size_t threads, const std::function<void(std::size_t)>& work);

/// Calls `work(0)` to `work(tasks - 1)` on effective_thread_count(`jobs`), and returns when all
/// have ended.
void in_parallel(std::size_t tasks, std::size_t jobs, const std::function<void(std::size_t)>& work);

// Compatibility aliases.
inline std::size_t useful_threads(std::size_t n) { return effective_thread_count(n); }

}  // namespace shardsim
