#include "tests/random/swarm/commands.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <sstream>
#include <string>
#include <vector>

#include "sim/records/whole_file.h"
#include "sim/tools/cli/main_command.h"
#include "sim/tools/output/terminal.h"
#include "tests/random/swarm/isolated.h"
#include "tests/random/swarm/vocabulary.h"
#include "tests/support/built_in.h"

namespace shardsim::swarm {

namespace {

using Arguments = std::vector<std::string>;

constexpr std::uint64_t kRequestsPerRun = 400;
/// The CPU time limit of a command, needed because `capacity` has no budget option. Reaching it
/// does not fail the test.
constexpr unsigned kTimeLimitS = 4;
constexpr std::array kCommandNames{"check",     "capacity", "advise", "why",
                                   "breakeven", "compare",  "report"};

/// Writes the seed's config as c.json. Every third one replays a trace instead of drawing keys.
void write_config(std::uint64_t seed) {
  Plan plan = draw_run(seed, kRequestsPerRun).plan;
  if (seed % 3 == 0) {
    std::string rows = "time_us,key\n";
    for (std::uint64_t i = 0; i < kRequestsPerRun; ++i) {
      rows += fmt::format("{},k{}\n", plan.duration_us * i / kRequestsPerRun, i * i % 53);
    }
    write_atomically("trace.csv", rows);
    plan.set("/workload/trace",
             R"({"file": "trace.csv", "columns": {"time": "time_us", "key": "key"}})");
  }
  write_atomically("c.json", plan.text());
}

/// The command lines that exercise a command; all but the last one prepare its input.
std::vector<Arguments> calls_of(const std::string& command, std::uint64_t seed) {
  const auto search = [&](Arguments more) {
    more.insert(more.begin(), {command, "c.json", "--seeds", "2", "--jobs", "1"});
    return std::vector<Arguments>{more};
  };
  const Arguments run{"run", "c.json", "--out", "a.json"};
  if (command == "capacity") {
    return search(seed % 2 == 0 ? Arguments{"--quiet"} : Arguments{"--quiet", "--rate", "2k/s"});
  }
  if (command == "advise") return search({"--budget", seed % 2 == 0 ? "500" : "6000"});
  if (command == "breakeven") {
    return search({"--over", "cluster.node.servers=1..3", "--metric", "requests.latency_us.p99",
                   "--set", R"(sweep={"grid": {"/clients/retries": [0, 1]}})"});
  }
  if (command == "compare") {
    return {run,
            {"run", "c.json", "--out", "b.json", "--set", "cluster.node.servers=3"},
            {command, "a.json", "b.json"}};
  }
  if (command == "report") return {run, {command, "a.json", "--data", "data.json"}};
  return {{command, "c.json"}};
}

/// Runs the command under test. Returns "ok", "refused", or a description of the failure.
std::string drive(const std::string& command, std::uint64_t seed) {
  write_config(seed);
  for (const Arguments& call : calls_of(command, seed)) {
    std::ostringstream out;
    std::ostringstream err;
    const int status = run_command(call, built_in(), {.out = out, .err = err});
    if (status < 0 || status > 3 || err.str().contains("was not expected")) {
      return fmt::format("{}: status {}: {}", fmt::join(call, " "), status, err.str());
    }
    if (status == 1 || status == 2) return "refused";
  }
  return "ok";
}

}  // namespace

int drive_commands(std::uint64_t first_seed, std::uint64_t seeds, std::size_t jobs) {
  namespace fs = std::filesystem;
  constexpr std::size_t kCount = kCommandNames.size();
  const fs::path root = fs::temp_directory_path() / fmt::format("shardsim_swarm_{}", ::getpid());
  struct Tally {
    int ok{};
    int refused{};
    int cut_off{};
  };
  std::array<Tally, kCount> tallies{};
  int failed = 0;
  isolated(
      seeds * kCount, jobs, kTimeLimitS,
      [&](std::size_t i) {
        fs::create_directories(root / std::to_string(i));
        fs::current_path(root / std::to_string(i));
        return drive(kCommandNames[i % kCount], first_seed + i / kCount);
      },
      [&](std::size_t i, const Ended& ended) {
        Tally& tally = tallies[i % kCount];
        const std::uint64_t seed = first_seed + i / kCount;
        if (ended.late) {
          ++tally.cut_off;
        } else if (!ended.died && (ended.said == "ok" || ended.said == "refused")) {
          ++(ended.said == "ok" ? tally.ok : tally.refused);
        } else {
          ++failed;
          fmt::print(
              "seed {} breaks {} in {}: {}\n  again: tests/random/swarm/run --commands --seeds 1 "
              "--from {}\n",
              seed, kCommandNames[i % kCount], (root / std::to_string(i)).string(), ended.said,
              seed);
        }
        return true;
      });
  if (failed == 0) fs::remove_all(root);
  constexpr std::uint64_t kSeedsToJudgeCoverage = 20;
  bool covered = true;
  for (std::size_t i = 0; i < kCount; ++i) {
    const Tally& t = tallies[i];
    const bool untested = seeds >= kSeedsToJudgeCoverage && t.ok == 0;
    fmt::print("  {:10} {:4} finished {:4} refused {:4} cut off{}\n", kCommandNames[i], t.ok,
               t.refused, t.cut_off, untested ? "  never finished" : "");
    covered = covered && !untested;
  }
  fmt::print("seeds {} to {}: {} failed\n", first_seed, first_seed + seeds - 1, failed);
  return failed == 0 && covered ? 0 : 1;
}

}  // namespace shardsim::swarm
