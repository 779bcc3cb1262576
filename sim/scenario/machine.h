#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace shardsim {

/// Limits the process to the memory that the machine, or the process's control group, has left. An
/// allocation beyond the limit throws std::bad_alloc, which gives the user a message. Without a
/// limit the kernel would kill the process. If the user has set a lower limit (ulimit -d), it
/// stays. Does nothing if the system does not tell how much memory is left.
void limit_memory();
/// The bytes left under the limit of the cgroup (v2) in `folder`; nullopt if it has no limit. The
/// page cache counts as free, because the kernel reclaims it before it kills a process.
std::optional<std::uint64_t> cgroup_memory_left(const std::string& folder);
/// How many bytes the process may still allocate; nullopt if it has no limit.
std::optional<double> memory_left_bytes();
/// Size of the process's data segment, in bytes.
double memory_used_bytes();

/// CPU time that this thread has used, in seconds.
double cpu_seconds();
/// How many times slower this machine is than the reference machine of kReferenceSecondsPerEvent.
/// The first call measures it for a few milliseconds.
double host_slowdown();

}  // namespace shardsim
