#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "sim/metrics/metric_path.h"
#include "sim/scenario/run.h"

namespace shardsim {

/// What the runs of a question may take, and whom they tell how far they are.
struct Effort {
  std::uint32_t jobs{0};  ///< how many threads to use; 0 for one per core
  double budget{0};       ///< how many requests all runs may simulate together; 0: any number
  /// Receives the part that is done, from any thread; may be empty.
  std::function<void(double share)> progress{};
  /// Asked now and then, from any thread: no run goes on once it returns true. May be empty.
  std::function<bool()> stop{};
};

/// What is known of a point under one seed.
struct Found {
  Numbers numbers{};    ///< empty if the run has failed
  double requests{};    ///< how many were simulated
  double events{};      ///< and how many events; some three millions take a second
  std::string error{};  ///< why the run has failed
  bool usage{};         ///< the error lies in the config
};

/// Throws the error of a run that has failed, as UsageError or RunError.
[[noreturn]] void throw_error(const Found& found);

/// A run that a question wants to know about.
struct Wanted {
  std::string point;  ///< names the point: the same name always stands for the same scenario
  std::uint32_t seed{};
  /// Simulates it, in any thread, and passes the options on to run_scenario(). Throws UsageError or
  /// RunError if that fails.
  std::function<Found(const RunOptions& options)> run;
};

/// The table of figures that a question fills, by point and seed. A question is a loop: it says
/// which runs it wants to know next, and judges by them which are the next ones. What a question
/// finds does not depend on the number of threads.
class Figures {
 public:
  explicit Figures(Effort effort) : effort_(std::move(effort)) {}

  /// Runs what the table lacks, on all cores. Returns the figures in the order of `wanted`; null
  /// for those that were stopped.
  std::vector<const Found*> of(const std::vector<Wanted>& wanted);

  /// Says how many runs there will be, about, for the progress where there is no budget.
  void plan_runs(double runs) { expected_ = runs; }
  /// How many more runs this part of the budget allows, if they are like those so far.
  std::size_t left(double part = 1) const;
  double requests() const { return requests_; }
  double events() const { return events_; }
  std::size_t runs() const { return runs_; }
  bool stopped() const { return stopped_; }

 private:
  Effort effort_;
  std::map<std::pair<std::string, std::uint32_t>, Found> known_;
  double expected_{1};
  double requests_{};
  double events_{};
  std::size_t runs_{};
  bool stopped_{};
};

/// The figures of a whole scenario, for Wanted::run.
Found found_in(const Scenario& scenario, const RunOptions& options,
               const std::vector<std::string>& also = {});

/// Short runs of one config and of its variants. All have the same length, so that they can be
/// compared, and the first quarter of a shortened run is not measured. A run with events or faults
/// is not shortened, because these have fixed times.
class ShortRun {
 public:
  /// Each run takes up to `takes_s` of processor time, but lasts for a second at least: in less
  /// time, hardly any request would reach its time-out.
  ShortRun(const Scenario& scenario, double takes_s);
  Scenario of(Scenario scenario) const;
  double takes_s() const { return part_ * whole_s_; }

 private:
  double whole_s_;
  double part_{1};
};

}  // namespace shardsim
