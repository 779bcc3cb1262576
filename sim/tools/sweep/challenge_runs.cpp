#include "sim/tools/sweep/challenge_runs.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "sim/metrics/challenge_metrics.h"
#include "sim/tools/config/short_runs.h"
#include "sim/tools/results/design_names.h"
#include "sim/tools/results/scorecard.h"

namespace shardsim {

namespace {

bool is_selected_by_expectation(const ConfigFile& config, const Selection& point) {
  return std::ranges::any_of(config.expectations, [&](const Expectation& e) {
    return selection_matches_sweep_point(e.of, point) ||
           (!e.than.empty() && selection_matches_sweep_point(e.than, point));
  });
}

class ScorecardRuns {
 public:
  using Runs = std::vector<std::size_t>;

  ScorecardRuns(Runner& runner, const ConfigFile& config, const ResultStore& store)
      : runner_(runner), config_(config), store_(store), store_of_short_runs_(store) {
    store_of_short_runs_.is_provisional = !config.notes.is_quick;
    if (!config.notes.is_quick) store_of_short_runs_.first_run = {};
  }

  /// The runs of each design, the simplest first, for each scorecard.
  std::map<Selection, std::vector<Runs>> designs_by_scorecard() const {
    std::vector<Selection> points;
    for (const Point& point : config_.points) points.push_back(point.values);
    const std::vector<std::string> settings =
        scorecard_condition_settings(points, config_.ranking_criteria());
    std::map<Selection, std::vector<Runs>> all;
    for (std::size_t run = 0; run < points.size(); ++run) {
      Selection conditions = points[run];
      std::erase_if(conditions,
                    [&](const auto& v) { return !std::ranges::contains(settings, v.first); });
      std::vector<Runs>& designs = all[conditions];
      if (designs.empty() || design_of(designs.back()[0]) != design_of(run)) designs.emplace_back();
      designs.back().push_back(run);
    }
    for (auto& card : all)
      std::ranges::stable_sort(card.second, {}, [&](const Runs& own) {
        return config_.notes.complexity_of(points[own[0]]);
      });
    return all;
  }

  /// Drops each design at its first cell without headroom. Returns the first that has none and
  /// uses joining nodes, or else the first that has none; may be null.
  const Runs* find_recommended(const std::vector<Runs>& designs) {
    const Runs* with_idle_nodes = nullptr;
    for (const Runs& own : designs) {
      if (!config_.baseline.empty() &&
          selection_matches_sweep_point(config_.baseline, design_of(own[0])))
        continue;
      if (!config_.notes.is_quick) estimate_until_ruled_out(own);
      if (!has_headroom(own)) continue;
      if (!leaves_new_nodes_idle(own)) return &own;
      if (with_idle_nodes == nullptr) with_idle_nodes = &own;
    }
    return with_idle_nodes;
  }

  /// Fills the table with short runs, and with full runs where a cell has none.
  void estimate(const Runs& runs) {
    for (const Runs& part : {in_challenge(runs, kNormalChallenge), runs}) {
      const Runs wanted = without_designs_that_fail_normal(part);
      execute_short(wanted);
      execute(wanted);
    }
  }

  /// Where no design has headroom, the verdict compares all cells that have not failed.
  void replace_estimates(const Runs& runs) {
    for (const Runs& part : {in_challenge(runs, kNormalChallenge), runs}) {
      Runs open = without_designs_that_fail_normal(part);
      std::erase_if(open, [this](std::size_t run) { return !is_short(run) || fails(run); });
      execute_points_of(config_, open);
    }
  }

  void forget_estimates() {
    std::erase_if(records_, [](const auto& record) { return record.second.is_screened; });
  }

  /// Executes the missing `runs`, except those of designs that fail under normal load.
  std::vector<RunRecord> finish(const Runs& runs) {
    execute(in_challenge(runs, kNormalChallenge));
    Runs further = without_designs_that_fail_normal(runs);
    for (const std::size_t run : runs) {
      if (records_.contains(run) || std::ranges::contains(further, run)) continue;
      records_[run] = {.point = config_.points[run].values, .seed = config_.points[run].seed};
    }
    std::erase_if(further, [this](std::size_t run) { return records_.contains(run); });
    runner_.plan_runs(static_cast<double>(runner_.runs() + further.size()));
    execute(further);
    std::vector<RunRecord> all;
    for (const std::size_t run : runs) all.push_back(std::move(records_[run]));
    return all;
  }

  Selection design_of(std::size_t run) const {
    return without_challenge(config_.points[run].values);
  }

 private:
  Runs in_challenge(Runs runs, std::string_view challenge) const {
    std::erase_if(runs,
                  [&](std::size_t run) { return config_.points[run].challenge != challenge; });
    return runs;
  }

  /// Keeps the runs that an expectation selects.
  Runs without_designs_that_fail_normal(Runs runs) const {
    std::set<Selection> failing;
    for (const auto& [run, record] : records_) {
      if (config_.points[run].challenge == kNormalChallenge && fails(run))
        failing.insert(design_of(run));
    }
    std::erase_if(runs, [&](std::size_t run) {
      return failing.contains(design_of(run)) &&
             !is_selected_by_expectation(config_, config_.points[run].values);
    });
    return runs;
  }

  /// Short runs of a design's cells, the challenges that have stopped other designs first.
  void estimate_until_ruled_out(const Runs& own) {
    for (const std::string& challenge : deciding_) {
      execute_short(in_challenge(own, challenge));
      if (!first_challenge_without_headroom(own).empty()) return;
    }
    execute_short(own);
  }

  /// Executes those without a result.
  void execute(Runs runs) {
    std::erase_if(runs, [this](std::size_t run) { return records_.contains(run); });
    execute_in_order(config_, runs);
  }

  /// The cells that may equal an earlier one run last, so that they can reuse its result.
  void execute_in_order(const ConfigFile& config, const Runs& runs) {
    std::set<std::pair<Selection, std::uint64_t>> seen;
    Runs first;
    Runs later;
    for (const std::size_t run : runs) {
      Selection cell = config_.points[run].values;
      std::erase_if(cell, [](const auto& v) { return is_within(v.first, "/strengths"); });
      const bool is_new = seen.emplace(std::move(cell), config_.points[run].seed).second;
      (is_new ? first : later).push_back(run);
    }
    execute_points_of(config, first);
    execute_points_of(config, later);
  }

  void execute_points_of(const ConfigFile& config, const Runs& runs) {
    if (runs.empty()) return;
    std::vector<RunRecord> done =
        runner_.run(config, runs, &config == &config_ ? store_ : store_of_short_runs_);
    for (std::size_t i = 0; i < runs.size(); ++i) {
      done[i].is_screened = &config != &config_;
      records_[runs[i]] = std::move(done[i]);
    }
  }

  /// Leaves out the cells that an expectation needs in full. A stored full result replaces no short
  /// run, so that the results do not depend on earlier commands.
  void execute_short(Runs runs) {
    if (!shortened_) shortened_ = config_;
    std::erase_if(runs, [this](std::size_t run) {
      return records_.contains(run) ||
             is_selected_by_expectation(config_, config_.points[run].values) ||
             !make_short_run(*shortened_, run) ||
             (store_.read_only && !has_stored_result(*shortened_, run, store_));
    });
    execute_in_order(*shortened_, runs);
  }

  ScorecardCell cell_of(std::size_t run) const {
    const auto record = records_.find(run);
    return record == records_.end() ? ScorecardCell{}
                                    : judge_challenge_run(record->second, config_.notes.headroom);
  }
  bool fails(std::size_t run) const { return cell_of(run).state == ScorecardCell::State::fails; }
  bool is_short(std::size_t run) const { return cell_of(run).is_screened; }

  bool leaves_new_nodes_idle(const Runs& own) const {
    return std::ranges::any_of(
        own, [this](std::size_t run) { return cell_of(run).relief == JoinRelief::nothing; });
  }

  /// Runs in full a design's missing and undecided cells and its worst cell, until one lacks
  /// headroom. Normal load and the changes of the workload decide most often, so they run one by
  /// one, and the challenge that has stopped the previous design comes early.
  bool has_headroom(const Runs& own) {
    for (const std::size_t run : own) {
      if (!config_.points[run].has_events) append_unique(deciding_, config_.points[run].challenge);
    }
    std::string stopper = first_challenge_without_headroom(own);
    for (std::size_t c = 0; stopper.empty() && c <= deciding_.size(); ++c) {
      Runs open = c < deciding_.size() ? in_challenge(own, deciding_[c]) : own;
      std::erase_if(open, [this](std::size_t run) {
        return records_.contains(run) && cell_of(run).is_headroom_decided();
      });
      execute_in_order(config_, open);
      stopper = first_challenge_without_headroom(own);
    }
    while (stopper.empty() && !estimates_of_worst_cell(own).empty()) {
      execute_points_of(config_, estimates_of_worst_cell(own));
      stopper = first_challenge_without_headroom(own);
    }
    if (!stopper.empty() && stopper != kNormalChallenge) {
      std::erase(deciding_, stopper);
      deciding_.insert(deciding_.begin() + 1, stopper);
    }
    return stopper.empty();
  }

  Runs estimates_of_worst_cell(const Runs& own) const {
    const auto load = [this](std::size_t run) {
      return config_.notes.inapplicable.contains(config_.points[run].values)
                 ? 0
                 : cell_of(run).demand();
    };
    Runs runs = in_challenge(own, config_.points[std::ranges::max(own, {}, load)].challenge);
    std::erase_if(runs, [this](std::size_t run) { return !is_short(run); });
    return runs;
  }

  /// Of the cells that have run and are decided.
  std::string first_challenge_without_headroom(const Runs& runs) const {
    for (const std::size_t run : runs) {
      const ScorecardCell cell = cell_of(run);
      if (records_.contains(run) && cell.is_headroom_decided() && !cell.has_headroom())
        return config_.points[run].challenge;
    }
    return {};
  }

  Runner& runner_;
  const ConfigFile& config_;
  const ResultStore& store_;
  ResultStore store_of_short_runs_;
  std::optional<ConfigFile> shortened_;  ///< some of its points are short runs
  std::vector<std::string> deciding_{std::string{kNormalChallenge}};
  std::map<std::size_t, RunRecord> records_;
};

}  // namespace

std::vector<RunRecord> execute_challenge_runs(
    Runner& runner, const ConfigFile& config, std::span<const std::size_t> runs,
    const ResultStore& store, const std::function<void(const std::string&)>& so_far) {
  ScorecardRuns cells{runner, config, store};
  const ScorecardRuns::Runs all{runs.begin(), runs.end()};
  const bool is_quick = config.notes.is_quick;
  if (!(is_quick || (so_far && !store.read_only)) || runs.size() != config.runs() ||
      !config.rank_by.empty())
    return cells.finish(all);
  if (is_quick) {
    runner.plan_runs((1 + kShareOfQuickRuns) * static_cast<double>(runs.size()));
    cells.estimate(all);
  }
  for (const auto& [conditions, designs] : cells.designs_by_scorecard()) {
    if (!is_quick && designs.size() < 2) continue;
    const ScorecardRuns::Runs* recommended = cells.find_recommended(designs);
    if (is_quick && recommended == nullptr) {
      for (const ScorecardRuns::Runs& own : designs) cells.replace_estimates(own);
    } else if (!is_quick && recommended != nullptr) {
      so_far("provisionally, \"" + design_name(cells.design_of(recommended->front())) +
             "\" is the simplest design with headroom; all cells now run in full");
    }
  }
  if (!is_quick) cells.forget_estimates();
  return cells.finish(all);
}

}  // namespace shardsim
