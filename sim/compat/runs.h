#pragma once

#include <cmath>
#include <nlohmann/json_fwd.hpp>

#include "sim/compat/stats_names.h"
#include "sim/compat/sweep_names.h"
#include "sim/engine/alias.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/runner.h"
#include "sim/tools/runs/stored_results.h"
#include "sim/tools/search/load_probe.h"
#include "sim/tools/stats/slo.h"
#include "sim/tools/sweep/shared_sweep.h"
#include "sim/tools/sweep/sweep_document.h"
#include "sim/tools/sweep/sweep_files.h"

// The released forms of a finished run, as adapters over RunRecord and Runner.

namespace shardsim {

inline constexpr const char* kCarried = kMaxThroughput;
inline constexpr const char* kOverallLatency = kP99;
inline constexpr const char* kFailedRequests = kErrorRate;

inline constexpr auto& with_point SHARDSIM_ALIAS_OF(prefix_label_with_preposition);
inline constexpr auto& know_metrics SHARDSIM_ALIAS_OF(register_metric_declarations);
inline constexpr double kUsualFalseAlarm = kDefaultAlpha;
inline constexpr auto& looks_until SHARDSIM_ALIAS_OF(interim_look_sample_sizes);
inline constexpr auto& all_decided SHARDSIM_ALIAS_OF(are_all_comparisons_conclusive);
using SweepFolder SHARDSIM_ALIAS_OF(ResultFolder);
using SweepProgress SHARDSIM_ALIAS_OF(RunnerProgress);

struct LoadDial : LoadProbe {
  using LoadProbe::LoadProbe;
  bool trace() const { return is_trace_replay(); }
  double sending_s(double rate) const { return arrival_duration_s(rate); }
  bool steady() const { return is_stationary(); }
  double full() const { return saturation_rate_per_s(); }
  const TopologyConfig& places() const { return topology(); }
  std::vector<double> foreseen() const { return predicted_inverse_imbalance_per_seed(); }
  double request_takes_s() const { return simulator_cpu_s_per_request(); }
};

inline std::vector<Doubt> doubts_of(const ConfigFile& c) { return to_doubts(config_warnings(c)); }
inline std::vector<Doubt> doubts_of(const ConfigFile& c, std::vector<RunEstimate>& runs) {
  return to_doubts(config_warnings(c, runs));
}
inline std::string doubts_json(std::span<const Doubt> doubts) {
  return warnings_json(to_warnings(doubts));
}

struct JudgedRun {
  Selection values;
  Numbers numbers;
  std::vector<double> foreseen{};
  std::vector<double> carried{};  ///< under further seeds
  Batches batches{};
  std::uint64_t seed{};
};

struct PointOutcome {
  std::string file;
  std::string error;
  bool usage{};
  bool ran{};
  bool earlier{};
  bool replaced{};
  std::string config_hash{};
  Numbers numbers{};
  std::vector<double> carried{};
  double wall_s{};
  double requests{};
  std::vector<double> foreseen{};
};

struct SweepOutcome {
  std::vector<PointOutcome> points;
  std::vector<Verdict> verdicts;
  std::string error;
  double false_alarm{kDefaultAlpha};
  bool decided{};
};

namespace compat {

inline std::vector<RunRecord> records(std::span<const JudgedRun> runs) {
  std::vector<RunRecord> all;
  for (const JudgedRun& r : runs) {
    all.push_back(
        {r.values, r.seed, RunStatus::ok, "", MetricValues{r.numbers}, r.batches, r.foreseen});
    if (r.carried.empty()) continue;
    all.back().max_throughputs = {all.back().metrics[kMaxThroughput]};
    all.back().max_throughputs.insert(all.back().max_throughputs.end(), r.carried.begin(),
                                      r.carried.end());
  }
  return all;
}

inline std::vector<JudgedRun> judged(std::span<const RunRecord> runs) {
  std::vector<JudgedRun> all;
  for (const RunRecord& r : runs) {
    if (!r.has_metrics()) continue;
    const std::vector<double>& rates = r.max_throughputs;
    all.push_back({r.point,
                   r.metrics.numbers(),
                   r.predicted_imbalance,
                   {rates.begin() + (rates.empty() ? 0 : 1), rates.end()},
                   r.batches,
                   r.seed});
  }
  return all;
}

inline std::vector<PointOutcome> outcomes(std::span<const RunRecord> runs) {
  std::vector<PointOutcome> all;
  for (const RunRecord& r : runs) {
    all.push_back({r.file, r.error, r.status == RunStatus::invalid_config, r.has_metrics(),
                   r.cached, r.replaced, r.config_hash, r.metrics.numbers(), r.max_throughputs,
                   r.wall_s, r.requests, r.predicted_imbalance});
  }
  return all;
}

inline SweepOutcome outcome(const SweepResult& s) {
  return {outcomes(s.runs), s.verdicts, s.error, s.alpha, s.settled};
}

inline SweepResult result(const ConfigFile& config, const SweepOutcome& s) {
  SweepResult result{{}, s.verdicts, s.error, s.false_alarm, s.decided};
  for (const PointOutcome& o : s.points) {
    const Point& p = config.points[result.runs.size()];
    result.runs.push_back({.point = p.values,
                           .seed = p.seed,
                           .status = o.ran ? RunStatus::ok : RunStatus::failed,
                           .error = o.error,
                           .metrics = MetricValues{o.numbers},
                           .predicted_imbalance = o.foreseen,
                           .max_throughputs = o.carried,
                           .file = o.file,
                           .config_hash = o.config_hash});
  }
  return result;
}

}  // namespace compat

// Sweeps.

inline SweepOutcome run_sweep(const ConfigFile& config, const SweepOptions& options) {
  return compat::outcome(execute_sweep(config, options));
}
inline SweepOutcome run_until_decided(ConfigFile& config, const SweepOptions& options) {
  return compat::outcome(execute_sweep_until_settled(config, options));
}
inline std::vector<PointOutcome> run_part(const ConfigFile& config, const SweepPart& part,
                                          const SweepOptions& options) {
  return compat::outcomes(execute_sweep_shard(config, part, options));
}
inline void run_part_of_rank(const ConfigFile& config, const SweepOptions& options) {
  SharedSweep{config, options}.run({});
}
inline std::uint32_t most_runs(std::size_t points, double requests,
                               double budget = kRequestBudget) {
  return max_replications(points, requests, budget);
}
inline std::vector<JudgedRun> judged_runs(const ConfigFile& config,
                                          const std::vector<PointOutcome>& outcomes) {
  return compat::judged(compat::result(config, {outcomes, {}, {}}).runs);
}
inline std::string index_csv(const ConfigFile& config, const SweepOutcome& sweep) {
  return index_csv(config, compat::result(config, sweep));
}
inline std::string sweep_json(const ConfigFile& config, const SweepOutcome& sweep,
                              const std::vector<Doubt>& doubts) {
  return summary_json(RankedSweep{config, compat::result(config, sweep), to_warnings(doubts)});
}
inline std::string sweep_answer(const ConfigFile& config, const SweepOutcome& sweep) {
  return RankedSweep{config, compat::result(config, sweep)}.answer();
}

// Expectations and rankings.

inline std::vector<Verdict> judge(std::span<const Expectation> expectations,
                                  std::span<const JudgedRun> runs,
                                  double false_alarm = kDefaultAlpha) {
  return check_expectations(expectations, compat::records(runs), false_alarm);
}
inline std::string verdict_sentence(std::span<const Verdict> verdicts,
                                    std::span<const JudgedRun> /*runs*/) {
  if (verdicts.empty()) return {};
  const bool passed = std::ranges::all_of(verdicts, &Verdict::passed);
  return (passed ? "Yes: " : "No: ") + as_sentences(verdict_lines(verdicts));
}
inline std::string config_answer(const AnswerTemplate& wording, std::span<const Verdict> verdicts,
                                 std::span<const JudgedRun> runs,
                                 double false_alarm = kDefaultAlpha) {
  std::string own = wording.filled(verdicts, compat::records(runs), false_alarm);
  return own.empty() ? verdict_sentence(verdicts, runs) : own;
}
inline std::string answer_matching_question(std::string answer, std::string_view /*question*/) {
  return answer;
}

struct Recommendation {
  std::string text;
  bool certain{};
};
inline Recommendation recommend(std::span<const JudgedRun> runs, const Demands& demands,
                                double false_alarm = kDefaultAlpha) {
  const std::vector<RunRecord> records = compat::records(runs);
  const Ranking ranking = rank_designs(records, demands, false_alarm);
  return {as_sentences(summarize_ranking(ranking).lines), ranking.is_conclusive()};
}

inline double limit_used(const Expectation& part, const Numbers& numbers) {
  return slo_value_to_bound_ratio(part, MetricValues{numbers});
}
inline double measured(const Expectation& part, const Numbers& numbers) {
  return measured_slo_metric_value(part, MetricValues{numbers});
}
inline BusiestPart busiest_part(const Numbers& run) { return busiest_part(MetricValues{run}); }
inline double find_carried(const LoadProbe& probe, const Numbers& /*run*/) {
  return search_max_throughput(probe);
}

// Stored results.

struct ReadResults {
  std::string path;
  std::string told;
  std::shared_ptr<const nlohmann::ordered_json> json;
  RunMetrics metrics;
  bool edited{};
  std::vector<std::filesystem::path> files;
  std::vector<JudgedRun> runs;
  std::vector<std::uint64_t> seeds;
};
inline ReadResults read_results(const std::string& path) {
  const StoredResults s = load_results(path);
  ReadResults read{s.path, s.text, s.json, s.metrics, s.edited, {}, compat::judged(s.runs), {}};
  for (const RunRecord& run : s.runs) {
    read.files.emplace_back(run.file);
    read.seeds.push_back(run.seed);
  }
  return read;
}

// Searches.

struct Effort {
  std::uint32_t jobs{0};
  double budget{0};
  std::function<void(double share)> progress{};
  std::function<bool()> stop{};
};

struct Found {
  Numbers numbers{};
  double requests{};
  double events{};
  std::string error{};
  bool usage{};
};

struct Wanted {
  std::string point;
  std::uint32_t seed{};
  std::function<Found(const RunOptions& options)> run;
};

namespace compat {

inline Found found(const RunRecord& r) {
  return {r.metrics.numbers(), r.requests, r.events, r.error,
          r.status == RunStatus::invalid_config};
}

inline RunRecord record(const Found& f) {
  return {.status = f.error.empty() ? RunStatus::ok
                    : f.usage       ? RunStatus::invalid_config
                                    : RunStatus::failed,
          .error = f.error,
          .metrics = MetricValues{f.numbers},
          .requests = f.requests,
          .events = f.events};
}

}  // namespace compat

[[noreturn]] inline void throw_error(const Found& found) { throw_error(compat::record(found)); }
inline Found found_in(const Scenario& scenario, const RunOptions& options,
                      const std::vector<std::string>& also = {}) {
  return compat::found(simulate(scenario, options, also));
}

class Figures : public Runner {
 public:
  explicit Figures(Effort e)
      : Runner({e.jobs, e.budget, adapt_fraction_done_callback(e.progress), e.stop}) {}

  std::vector<const Found*> of(const std::vector<Wanted>& wanted) {
    std::vector<RunRequest> requests;
    for (const Wanted& w : wanted) {
      requests.push_back(
          {w.point, w.seed, [&w](const RunOptions& o) { return compat::record(w.run(o)); }});
    }
    std::vector<const Found*> all;
    for (const RunRecord* r : run(requests)) {
      all.push_back(r == nullptr ? nullptr
                                 : &found_.try_emplace(r, compat::found(*r)).first->second);
    }
    return all;
  }
  std::size_t left(double part = 1) const { return runs_left_in_budget(part); }

 private:
  std::map<const RunRecord*, Found> found_;
};

}  // namespace shardsim
