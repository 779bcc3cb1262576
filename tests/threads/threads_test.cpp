// Goal: work gets done even if the system refuses to start more threads, and an exception in a
// thread reaches the caller.
#include "sim/engine/threads.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <atomic>
#include <chrono>
#include <cstdlib>
#include <stdexcept>
#include <thread>

#include "tests/support/sanitized.h"

namespace shardsim {
namespace {

TEST(Threads, ThreadCountDefaultsToOnePerCoreAndIsCapped) {
  const std::size_t cores = std::thread::hardware_concurrency();
  EXPECT_EQ(effective_thread_count(0), cores);
  EXPECT_EQ(effective_thread_count(1), 1u);
  EXPECT_EQ(effective_thread_count(4096), 4 * cores);
}

TEST(Threads, WorkersGetDistinctIndicesAndExceptionsReachTheCaller) {
  std::atomic<unsigned> seen{0};
  run_on_threads(8, [&](std::size_t i) { seen |= 1u << i; });
  EXPECT_EQ(seen, 0xffu);
  EXPECT_THROW(run_on_threads(4,
                              [&](std::size_t i) {
                                if (i == 3) throw std::runtime_error{"three"};
                                ++seen;
                              }),
               std::runtime_error);
  EXPECT_EQ(seen, 0xffu + 3);
}

TEST(Threads, WorkCompletesIfThreadCreationFails) {
  if (kSanitized) GTEST_SKIP() << "sanitizers abort when an allocation fails";
  const auto work_with_little_memory = [] {
    // Each thread needs megabytes of stack, so most of them cannot start.
    const rlimit little{.rlim_cur = 200u << 20, .rlim_max = 200u << 20};
    if (setrlimit(RLIMIT_DATA, &little) != 0) std::exit(98);
    std::atomic<int> calls{0};
    run_on_threads(1000, [&](std::size_t) {
      ++calls;
      std::this_thread::sleep_for(std::chrono::milliseconds{200});
    });
    std::exit(calls > 0 && calls < 1000 ? 42 : 99);
  };
  EXPECT_EXIT(work_with_little_memory(), testing::ExitedWithCode(42), "");
}

}  // namespace
}  // namespace shardsim
