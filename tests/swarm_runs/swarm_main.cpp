// The program that tests/swarm runs: random simulations, each of them audited. --help has the
// options.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <thread>
#include <vector>

#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "tests/support/built_in.h"
#include "tests/swarm_runs/checked_run.h"
#include "tests/swarm_runs/commands.h"
#include "tests/swarm_runs/isolated.h"
#include "tests/swarm_runs/shrink.h"
#include "tests/swarm_runs/vocabulary.h"

namespace shardsim::swarm {
namespace {

using Clock = std::chrono::steady_clock;

struct Options {
  std::uint64_t seeds{100};
  std::uint64_t from{1};
  /// Planned operations of a run. The mean is 5,000, since slow closed loops send fewer.
  std::uint64_t operations{6000};
  std::size_t jobs{std::max(1u, std::thread::hardware_concurrency())};
  std::size_t failures{3};
  std::size_t trials{500};
  std::string config;
  std::string out{"results/swarm"};
  bool show{};
  bool commands{};
};

// One in this many seeds runs twice, to check that the result is the same.
constexpr std::uint64_t kAgain = 20;
// A run may take this long. The usual time is 20 ms.
constexpr unsigned kSeconds = 120;
// While a config is shrunk, removing a setting may make a run long. Such a trial is soon given up.
constexpr unsigned kSecondsOfATrial = 3;
constexpr double kSecondsToShrink = 120;
// Missing features are reported only after this many runs: a feature that 1% of the runs have then
// occurs with a probability of 99%.
constexpr std::uint64_t kRunsToCount = 460;

double since(Clock::time_point begun) {
  return std::chrono::duration<double>(Clock::now() - begun).count();
}

/// Writes the judgement of a run as text, to send it from the process of the run to the main
/// process.
std::string written(const CheckedRun& run, const std::vector<std::string>& features) {
  return fmt::format("{}\n{}\n{}\n{}", run.judgement.invariant, run.requests,
                     fmt::join(features, "\t"), run.judgement.text);
}
struct Told {
  CheckedRun run{};
  std::vector<std::string> features{};
};
Told told_by(const Ended& ended) {
  Told told;
  if (ended.died) {
    std::string line = ended.said;
    std::ranges::replace(line, '\n', ' ');
    told.run.judgement = {"ends well", std::move(line)};
  }
  if (ended.late) told.run.judgement = {"ends in time", "it took too long"};
  if (told.run.judgement.broken()) return told;
  std::string_view rest = ended.said;
  const auto taken = [&rest](char until) {
    const std::size_t end = std::min(rest.find(until), rest.size());
    const std::string word{rest.substr(0, end)};
    rest.remove_prefix(std::min(end + 1, rest.size()));
    return word;
  };
  told.run.judgement.invariant = taken('\n');
  told.run.requests = std::stoull(taken('\n'));
  const std::string line = taken('\n');
  std::string_view features = line;
  while (!features.empty()) {
    const std::size_t end = std::min(features.find('\t'), features.size());
    told.features.emplace_back(features.substr(0, end));
    features.remove_prefix(std::min(end + 1, features.size()));
  }
  told.run.judgement.text = std::string{rest};
  return told;
}

/// Runs one config in its own process and judges it.
Judgement judge(const std::string& text, const std::string& name, bool again, unsigned seconds) {
  Judgement judgement;
  isolated(
      1, 1, seconds,
      [&](std::size_t) { return written(checked_run(text, name, again, built_in()), {}); },
      [&](std::size_t, const Ended& ended) {
        judgement = told_by(ended).run.judgement;
        return true;
      });
  return judgement;
}

/// Searches for the smallest config that breaks the same invariant, and writes it to a file.
void write_shrunk(const Options& o, std::uint64_t seed, const Judgement& broken) {
  const auto begun = Clock::now();
  const bool again = broken.invariant == "same bytes";
  const Shrunk shrunk = shrink(
      draw_run(seed, o.operations).plan.config,
      [&](const JsonValue& config) {
        return since(begun) < kSecondsToShrink &&
               judge(pretty(config), "shrunk", again, kSecondsOfATrial).invariant ==
                   broken.invariant;
      },
      o.trials);
  std::filesystem::create_directories(o.out);
  const std::string file = fmt::format("{}/{}.json", o.out, seed);
  const Judgement last = judge(pretty(shrunk.config), file, again, kSeconds);
  std::ofstream{file} << fmt::format(
      "// Breaks \"{}\": {}\n// From seed {} by {} smaller runs.\n{}\n", last.invariant, last.text,
      seed, shrunk.tried, pretty(shrunk.config));
  fmt::print(
      "  shrunk by {} runs in {:.1f} s to {}\n  there: {}\n  again: tests/swarm --config {}\n",
      shrunk.tried, since(begun), file, last.text, file);
}

class Swarm {
 public:
  explicit Swarm(const Options& options) : options_(options) {
    for (const std::string& f : all_features()) occurred_[f] = 0;
  }

  int run() {
    begun_ = last_told_ = Clock::now();
    isolated(
        options_.seeds, options_.jobs, kSeconds, [this](std::size_t i) { return one(i); },
        [this](std::size_t i, const Ended& ended) {
          return note(options_.from + i, told_by(ended));
        },
        [this] { tell_progress(); });
    const double took = since(begun_);
    for (const auto& [seed, judgement] : broken_) {
      fmt::print("seed {} breaks \"{}\": {}\n  again: tests/swarm --seeds 1 --from {}{}\n", seed,
                 judgement.invariant, judgement.text, seed,
                 options_.operations == Options{}.operations
                     ? ""
                     : fmt::format(" --operations {}", options_.operations));
      std::fflush(stdout);
      if (options_.trials > 0) write_shrunk(options_, seed, judgement);
    }
    const bool rare = tell_features();
    fmt::print("{} runs, {} requests, {:.1f} s: {} failed\n", runs_, requests_, took,
               broken_.size());
    return broken_.empty() && !rare ? 0 : 1;
  }

 private:
  std::string one(std::size_t i) const {
    const std::uint64_t seed = options_.from + i;
    const Drawn drawn = draw_run(seed, options_.operations);
    return written(checked_run(drawn.plan.text(), fmt::format("seed {}", seed), seed % kAgain == 0,
                               built_in()),
                   drawn.features);
  }

  bool note(std::uint64_t seed, const Told& told) {
    ++runs_;
    requests_ += told.run.requests;
    for (const std::string& f : told.features) ++occurred_[f];
    if (told.run.judgement.broken()) broken_.emplace(seed, told.run.judgement);
    return broken_.size() < options_.failures;
  }

  void tell_progress() {
    if (since(last_told_) < 2) return;
    last_told_ = Clock::now();
    fmt::print(stderr, "swarm: {} of {} runs, {} failed, {:.0f} s\n", runs_, options_.seeds,
               broken_.size(), since(begun_));
  }

  /// Returns true if a feature occurred too rarely to count as tested.
  bool tell_features() const {
    bool rare = false;
    for (const auto& [feature, runs] : occurred_) {
      const bool too_few = runs_ >= kRunsToCount && runs * 100 < runs_;
      fmt::print("  {:36} {:6} {:5.1f}%{}\n", feature, runs,
                 100.0 * static_cast<double>(runs) / static_cast<double>(runs_),
                 too_few ? "  too rare: at least 1% would be right" : "");
      rare = rare || too_few;
    }
    return rare;
  }

  Options options_;
  Clock::time_point begun_{};
  Clock::time_point last_told_{};
  std::uint64_t runs_{};
  std::uint64_t requests_{};
  std::map<std::string, std::uint64_t> occurred_;
  /// Judgements of the runs that broke an invariant, by seed.
  std::map<std::uint64_t, Judgement> broken_;
};

int replay(const std::string& file) {
  const Judgement judgement = judge(read_whole(file), file, true, kSeconds);
  if (judgement.broken()) {
    fmt::print("{} breaks \"{}\": {}\n", file, judgement.invariant, judgement.text);
  } else {
    fmt::print("{}: all invariants hold\n", file);
  }
  return judgement.broken() ? 1 : 0;
}

int main(int argc, char** argv) {
  Options o;
  CLI::App app{
      "Random simulations: each seed draws a cluster, a placement, a workload and what goes wrong, "
      "runs it, and judges it by what clients saw and nodes hold. Says how often each thing "
      "occurred (from 460 runs on each in at least 1% of them); what fails is shrunk to the "
      "smallest config that fails the same way, and written. Exit status: 0 good, 1 something "
      "failed, 2 bad usage."};
  app.name("tests/swarm");
  app.add_option("--seeds", o.seeds, "How many runs")
      ->check(CLI::PositiveNumber)
      ->capture_default_str();
  app.add_option("--from", o.from, "The first one's seed")->capture_default_str();
  app.add_option("--operations", o.operations,
                 "Requests of a run, about; closed loops have fewer where the cluster is slow")
      ->check(CLI::Range(10, 100'000'000))
      ->capture_default_str();
  app.add_option("-j,--jobs", o.jobs, "Runs at once")
      ->check(CLI::Range(1, 4096))
      ->capture_default_str();
  app.add_option("--failures", o.failures, "Stop after so many failed")
      ->check(CLI::PositiveNumber)
      ->capture_default_str();
  app.add_option("--trials", o.trials, "Runs to shrink a failed one with; 0 does not shrink")
      ->capture_default_str();
  app.add_option("--out", o.out, "Folder for the configs that fail")->capture_default_str();
  app.add_option("--config", o.config, "Judge the run of this config instead")
      ->check(CLI::ExistingFile);
  app.add_flag(
      "--commands", o.commands,
      "Run check, capacity, advise, why, breakeven, compare and report on each config instead");
  app.add_flag("--show", o.show, "Print the first seed's config instead of running it");
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& e) {
    return app.exit(e) == 0 ? 0 : 2;
  }
  if (o.show) {
    fmt::print("{}\n", draw_run(o.from, o.operations).plan.text());
    return 0;
  }
  if (o.commands) return drive_commands(o.from, o.seeds, o.jobs);
  return o.config.empty() ? Swarm{o}.run() : replay(o.config);
}

}  // namespace
}  // namespace shardsim::swarm

int main(int argc, char** argv) { return shardsim::swarm::main(argc, argv); }
