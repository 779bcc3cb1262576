// Goal: the program respects the host that it runs on: CPU affinity, container memory, other hosts
// on a shared disk, and files that merely lie beside the binary.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <thread>

#include "sim/engine/threads.h"
#include "sim/records/whole_file.h"
#include "sim/scenario/machine.h"
#include "sim/tools/config/program_files.h"
#include "tests/cli/built_in.h"
#include "tests/support/paths.h"

namespace shardsim {
namespace {

TEST(Host, DefaultThreadCountFollowsCpuAffinity) {
  std::thread{[] {
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(static_cast<std::size_t>(sched_getcpu()), &one);
    ASSERT_EQ(sched_setaffinity(0, sizeof one, &one), 0);
    EXPECT_EQ(effective_thread_count(0), 1U);
  }}.join();
}

TEST(Host, PageCacheCountsAsFreeContainerMemory) {
  const InFreshFolder folder{"cgroup"};
  write_atomically("memory.max", "1000\n");
  write_atomically("memory.current", "990\n");
  write_atomically("memory.stat",
                   "anon 100\nfile 890\nshmem 90\ninactive_file 500\nactive_file 300\n");
  EXPECT_EQ(cgroup_memory_left("."), 810U);
  write_atomically("memory.max", "max\n");
  EXPECT_EQ(cgroup_memory_left("."), std::nullopt);
}

TEST(Host, UnlockedTemporaryFileIsRemovedOnlyIfItsWriterHasExited) {
  const InFreshFolder folder{"drafts_of_hosts"};
  std::array<char, 128> host{};
  ::gethostname(host.data(), host.size() - 1);
  const pid_t ended = fork();
  if (ended == 0) _exit(0);
  waitpid(ended, nullptr, 0);
  const auto draft = [](int number, pid_t process, const char* on) {
    std::string name = fmt::format(".shardsim-draft-{}@{}@{}", number, process, on);
    std::ofstream{name} << "half a result";
    return name;
  };
  const std::string running = draft(0, getppid(), host.data());
  const std::string dead = draft(1, ended, host.data());
  const std::string remote = draft(2, ended, "another-host");
  const std::string abandoned = draft(3, ended, "another-host");
  std::filesystem::last_write_time(
      abandoned, std::filesystem::file_time_type::clock::now() - std::chrono::hours{2});
  check_writable("result.json");
  EXPECT_TRUE(std::filesystem::exists(running));
  EXPECT_FALSE(std::filesystem::exists(dead));
  EXPECT_TRUE(std::filesystem::exists(remote));
  EXPECT_FALSE(std::filesystem::exists(abandoned));
}

TEST(Host, SourceTreePathIsFixedAtBuildTime) {
  EXPECT_EQ(source_folder(), kSourceDir);
  // A copy inside another project takes none of that project's files.
  const InFreshFolder folder{"vendored"};
  write_atomically("report/bundle.js", "");
  write_atomically("results/reference/gallery/copysets.json", "not a reference");
  std::filesystem::create_directories("vendor/bin");
  std::filesystem::copy_file(kBinaryPath, "vendor/bin/shardsim");
  EXPECT_EQ(std::system("cd vendor && bin/shardsim list gallery >listed 2>&1"), 0)
      << read_entire_file("vendor/listed");
}

}  // namespace
}  // namespace shardsim
