#include "sim/tools/runs/runner.h"

#include <algorithm>
#include <atomic>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>

#include "sim/engine/error.h"
#include "sim/engine/threads.h"
#include "sim/plugins/plugin_names.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/results/summarize_run.h"
#include "sim/tools/runs/kept_results.h"
#include "sim/tools/runs/result_folder.h"
#include "sim/tools/runs/stored_results.h"
#include "sim/tools/runs/trials.h"

namespace shardsim {

namespace {

/// The exception that aborts a simulation when a stop is requested.
struct RunStopped {};

/// The runs of a config and their result files.
class StoredRuns {
 public:
  StoredRuns(const ConfigFile& config, const ResultStore& store) : config_(config), store_(store) {}

  /// The runs of a point differ only in their seed, so a scenario is reused, along with whatever it
  /// has read from files. No two threads use one at the same time.
  template <class Use>
  auto with_scenario_of_run(std::size_t run, const Use& use) {
    const std::size_t point = run / config_.replications;
    std::unique_lock lock{mutex_};
    // The runs of a point start one after the other.
    std::erase_if(idle_, [point](const auto& entry) { return entry.first != point; });
    auto idle = idle_.extract(point);
    lock.unlock();
    Scenario scenario = idle ? std::move(idle.mapped()) : config_.scenario(run);
    scenario.seed = config_.points[run].seed;
    auto result = use(scenario);
    lock.lock();
    idle_.emplace(point, std::move(scenario));
    return result;
  }

  /// The config_hash() of the run, if there is a stored result with it; otherwise empty. Results
  /// contain no tables, so runs that need tables are repeated.
  std::string hash_of_stored_result(std::size_t run) {
    if (store_.fresh || store_.is_provisional || !store_.csv.empty() || store_.kept == nullptr)
      return {};
    const bool uses_plugin = uses_plugin_in_run(run);
    if (uses_plugin && !store_.reuse_plugin_runs) return {};
    const std::string file = result_name(config_, run);
    const std::string hash_in_place = result_config_hash(store_.folder / file);
    const bool may_be_kept = !uses_plugin && store_.kept->has_point_of(file);
    if (hash_in_place.empty() && !may_be_kept) return {};
    const std::string hash = with_scenario_of_run(
        run, [](Scenario& s) { return config_hash(resolved_config(s), s.content_hash()); });
    const bool is_stored =
        hash == hash_in_place || (may_be_kept && !store_.kept->find(file, hash).empty());
    return is_stored ? hash : "";
  }

  void load_or_execute_run(std::size_t run, const std::string& stored_hash,
                           const std::function<void(const RunProgress&)>& progress,
                           RunRecord& record) {
    const std::string file = result_name(config_, run);
    record.file = file;  // for the error if the copy fails
    if (!stored_hash.empty() && store_.owner->reuse(file, stored_hash)) {
      record = load_cached_run(store_.folder / file, store_.keep);
      record.replaced = !record.cached;
    }
    record.point = config_.points[run].values;
    record.seed = config_.points[run].seed;
    record.file = file;
    if (record.cached) return finalize_cached_record(run, record);
    if (store_.read_only) throw RunError("there is no complete result of this point");
    // If the run fails, the result of an earlier version of the plug-in must not pass for its own.
    if (uses_plugin_in_run(run) && !store_.is_provisional) store_.owner->withdraw(file);

    Result result = with_scenario_of_run(run, [&](Scenario& s) {
      const RunOptions options{.progress = progress, .tables = !store_.csv.empty(), .timed = false};
      if (store_.trials == nullptr || options.tables || uses_plugin_in_run(run))
        return run_point(s, options);
      return result_of_run(s, store_.trials->run_cell(
                                  s, !config_.notes.inapplicable.contains(record.point), options));
    });
    record.metrics = MetricValues{result.metrics, store_.keep};
    record.config_hash = result.config_hash;
    record.requests = static_cast<double>(result.requests);
    record.events = static_cast<double>(result.events);
    record.wall_s = result.wall_s;
    finalize_record_and_drop_unused_metrics(run, result.config, record);
    if (store_.is_provisional) return;
    result.summary = record.summary;
    result.max_throughputs = record.max_throughputs;
    result.throughput = record.throughput;
    result.given = config_.points[run].given;
    result.config_folder = config_.folder_from(store_.folder);
    store_.owner->write(file, result_text(result));
    write_tables(store_.csv / point_name(config_, run), result.tables, store_.owner->rules());
  }

 private:
  bool uses_plugin_in_run(std::size_t run) const {
    return uses_any_plugin(config_.points[run].config, *config_.registries);
  }

  /// A stored run is reused under any SLO, so the verdict in its file may have to change.
  void finalize_cached_record(std::size_t run, RunRecord& record) const {
    const std::string stored = read_stored_json(store_.folder / record.file);
    finalize_record_and_drop_unused_metrics(run, member_text(stored, "config").value_or("{}"),
                                            record);
    const auto holds = member_text(member_text(stored, "summary").value_or(""), "holds");
    if (holds && record.summary && !store_.read_only &&
        (holds == "1") != ((*record.summary)[SummaryField::holds] == 1))
      store_.owner->write(record.file, with_summary(stored, *record.summary));
  }

  void finalize_record_and_drop_unused_metrics(std::size_t run, std::string_view config,
                                               RunRecord& record) const {
    if (store_.complete) store_.complete(run, record);
    record.status = RunStatus::ok;
    record.summary = summarize_run(record, config, store_.slo);
    if (run == 0) return;  // it supplies the suggestions for misspelled metrics
    if (config_.points[run].replication >= store_.explaining_seeds) {
      for (const std::string& metric : store_.explaining) record.metrics.erase(metric);
    }
    std::vector<std::string> keep = store_.keep;
    // Most workloads use few of their system's operations.
    std::erase_if(keep, [&](const std::string& metric) {
      return metric.contains("/ops/") && metric.ends_with("_fraction") &&
             std::isnan(record.metrics.find(metric).value_or(NAN));
    });
    for (std::string& name : main_metrics(record.metrics.numbers())) {
      // main_metrics() lists an operation only if it had requests.
      if (name.ends_with("/completed"))
        keep.push_back(name.substr(0, name.rfind('/')) + "/offered");
      keep.push_back(std::move(name));
    }
    record.metrics.keep_only(keep);
  }

  const ConfigFile& config_;
  const ResultStore& store_;
  std::mutex mutex_;
  std::multimap<std::size_t, Scenario> idle_;  ///< scenarios that no thread is using, by point
};

PointCost cost_of_run(const ConfigFile& config, std::size_t run, const ResultStore& store) {
  return store.point_costs.empty() ? PointCost{.run_s = 1}
                                   : store.point_costs.at(run / config.replications);
}

}  // namespace

std::vector<std::size_t> starting_order(const ConfigFile& config, std::span<const std::size_t> runs,
                                        const ResultStore& store, std::size_t threads) {
  std::vector<std::size_t> order(runs.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  if (store.point_costs.empty() || threads == 1) return order;
  // Later seeds would wait for the first seed's max throughput.
  std::ranges::stable_sort(order, {}, [&](std::size_t i) {
    return std::pair{config.points[runs[i]].replication > 0,
                     -cost_of_run(config, runs[i], store).total_s()};
  });
  return order;
}

bool has_stored_result(const ConfigFile& config, std::size_t run, const ResultStore& store) {
  return !StoredRuns{config, store}.hash_of_stored_result(run).empty();
}

std::function<void(const RunnerProgress&)> adapt_fraction_done_callback(
    std::function<void(double)> callback) {
  if (!callback) return {};
  return [callback = std::move(callback)](const RunnerProgress& p) { callback(p.share); };
}

std::vector<RunRecord> Runner::run_tasks_with_progress(std::size_t tasks, bool report_within_tasks,
                                                       const Task& task,
                                                       std::span<const double> weights) {
  std::vector<RunRecord> records(tasks);
  std::atomic<bool> stopped{stopped_};
  run_tasks_in_parallel(tasks, options_.jobs, [&](std::size_t i) {
    if (stopped) return;
    RunRecord& record = records[i];
    double share = 0;
    double requests = 0;
    const auto advance = [&](double new_share, double new_requests) {
      work_done_ +=
          (weights.empty() ? 1 : weights[i]) * (new_share - std::exchange(share, new_share));
      running_requests_ += new_requests - std::exchange(requests, new_requests);
      report_progress();
    };
    const auto fail = [&record](RunStatus status, const char* message, std::exception_ptr cause) {
      record.status = record.has_metrics() ? RunStatus::not_saved : status;
      record.error = message;
      record.exception = std::move(cause);
    };
    try {
      task(i, record, [&](const RunProgress& p) {
        if (options_.stop && options_.stop()) throw RunStopped{};
        if (!report_within_tasks) return;
        const std::lock_guard lock{mutex_};
        advance(p.completed_fraction(), static_cast<double>(p.requests));
      });
    } catch (const UsageError& e) {
      fail(RunStatus::invalid_config, e.what(), std::current_exception());
    } catch (const RunError& e) {
      fail(RunStatus::failed, e.what(), std::current_exception());
    } catch (const std::bad_alloc&) {
      fail(RunStatus::failed, "this needs more memory than there is", nullptr);
    } catch (const RunStopped&) {
      stopped = true;
      return;
    }
    const std::lock_guard lock{mutex_};
    ++runs_;
    failed_ += record.error.empty() ? 0 : 1;
    requests_ += record.requests;
    events_ += record.events;
    advance(1, 0);
  });
  stopped_ = stopped;
  return records;
}

void Runner::report_progress() const {
  if (!options_.progress) return;
  const double share = options_.budget > 0                      ? requests_ / options_.budget
                       : static_cast<double>(runs_) >= planned_ ? 1
                                                                : work_done_ / planned_;
  options_.progress({.done = runs_ - failed_,
                     .failed = failed_,
                     .total = static_cast<std::size_t>(planned_),
                     .share = std::clamp(share, 0.0, 1.0),
                     .requests = requests_ + running_requests_});
}

std::vector<RunRecord> Runner::run(
    std::size_t count, const std::function<RunRecord(std::size_t, const RunOptions&)>& task) {
  return run_tasks_with_progress(count, options_.progress_within_runs,
                                 [&](std::size_t i, RunRecord& record, const auto& progress) {
                                   record = task(i, {.progress = progress, .chance = false});
                                 });
}

void Runner::for_each(std::size_t count,
                      const std::function<void(std::size_t, const RunOptions&)>& task) {
  const auto run_task = [&](std::size_t i, const RunOptions& options) {
    task(i, options);
    return RunRecord{.status = RunStatus::ok};
  };
  for (const RunRecord& record : run(count, run_task)) {
    if (!record.error.empty()) throw_error(record);
  }
}

std::vector<RunRecord> Runner::run(const ConfigFile& config, std::span<const std::size_t> runs,
                                   const ResultStore& store) {
  StoredRuns stored{config, store};
  std::vector<std::string> cached;
  for (const std::size_t run : runs) {
    const std::string& hash = cached.emplace_back(stored.hash_of_stored_result(run));
    const std::string file = result_name(config, run);
    if (!hash.empty() && result_config_hash(store.folder / file) == hash) store.owner->keep(file);
  }
  const std::vector<std::size_t> order =
      starting_order(config, runs, store, effective_thread_count(options_.jobs));
  std::vector<double> weights;
  for (const std::size_t i : order)
    weights.push_back(cached[i].empty() ? cost_of_run(config, runs[i], store).total_s() : 0);
  const double total = std::accumulate(weights.begin(), weights.end(), 0.0);
  for (double& w : weights) w = total > 0 ? w / total * static_cast<double>(runs.size()) : 1;
  const auto execute = [&](std::size_t task, RunRecord& record, const auto& progress) {
    const std::size_t i = order[task];
    const PointCost cost = cost_of_run(config, runs[i], store);
    const auto observe = [&](RunProgress p) {
      if (runs[i] == 0 && store.first_run) store.first_run(p);
      if (cost.search_s > 0) p.work = p.completed_fraction() * cost.run_s / cost.total_s();
      progress(p);
    };
    try {
      stored.load_or_execute_run(runs[i], cached[i], observe, record);
    } catch (const UsageError&) {
      throw;
    } catch (const std::bad_alloc&) {
      throw;
    } catch (const std::exception& e) {  // a fault in a user's system must not end the sweep
      throw RunError(e.what());
    }
  };
  std::vector<RunRecord> started = run_tasks_with_progress(runs.size(), true, execute, weights);
  std::vector<RunRecord> records(runs.size());
  for (std::size_t task = 0; task < order.size(); ++task)
    records[order[task]] = std::move(started[task]);
  return records;
}

SingleRun Runner::run(const ConfigFile& config, const SingleRunStore& store) {
  if (!store.file.empty()) check_output(store.file, Output::result, store.rules);
  if (!store.csv.empty()) check_tables(store.csv, config.first->study() != nullptr, store.rules);
  SingleRun single;
  Result& result = single.result;
  const std::vector<RunRecord> records =
      run_tasks_with_progress(1, true, [&](std::size_t, RunRecord& record, const auto& progress) {
        RunOptions options;
        options.progress = [&](const RunProgress& p) {
          if (store.progress) store.progress(p);
          progress(p);
        };
        options.tables = !store.csv.empty();
        options.threads = effective_thread_count(options_.jobs);
        options.observer = store.observer;
        result = run_point(*config.first, options);
        record.requests = static_cast<double>(result.requests);
      });
  if (!records[0].error.empty()) throw_error(records[0]);
  result.given = config.points.front().given;
  result.config_folder = config.folder_from(store.file.parent_path());
  if (store.complete) store.complete(result);
  single.write_error = write_result(result, store.file, store.csv, store.rules);
  return single;
}

std::size_t Runner::runs_left_in_budget(double budget_fraction) const {
  if (runs_ == 0) return 1;
  const double each = std::max(requests_ / static_cast<double>(runs_), 1.0);
  return static_cast<std::size_t>(
      std::max((budget_fraction * options_.budget - requests_) / each, 0.0));
}

void throw_error(const RunRecord& run) {
  if (run.exception) std::rethrow_exception(run.exception);
  if (run.status == RunStatus::invalid_config) throw UsageError(run.error);
  throw RunError(run.error);
}

}  // namespace shardsim
