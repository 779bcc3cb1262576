#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "sim/scenario/study.h"

namespace shardsim::study {

#define STUDY(name) extern const StudyKind name;
#include "models/lab/studies.inc"
#undef STUDY

}  // namespace shardsim::study

namespace shardsim {

/// Lab studies are small Monte Carlo or analytic experiments that need no simulated cluster:
/// balance and data movement of placement strategies, balls into bins, salting, front caches, range
/// splits, copysets and quorum staleness. A study reads its settings from a scenario's `lab`
/// section, is deterministic for a seed, and reports metrics like a simulation run.
///
/// StudyOf builds a study from a settings struct (see Fields), a result struct, and three functions
/// in the namespace of Parameters:
///   std::vector<std::string> parameter_errors(const Parameters&)
///   Answer compute_study_result(const Parameters&, const StudyInput&)
///   void emit_study_metrics(const Answer&, MetricSink&)
template <class Parameters, class Answer>
class StudyOf final : public Study {
 public:
  void describe(Fields& settings) override { settings.add(parameters_); }
  std::vector<std::string> objections() const override { return parameter_errors(parameters_); }
  void describe_metrics(MetricSink& metrics) const override {
    emit_study_metrics(Answer{}, metrics);
  }
  void run(const StudyInput& input, MetricSink& metrics) const override {
    emit_study_metrics(compute_study_result(parameters_, input), metrics);
  }
  static std::unique_ptr<Study> make(
      [[maybe_unused]] std::span<const PlacementStrategy* const> strategies) {
    return std::make_unique<StudyOf>();
  }

 private:
  Parameters parameters_{};
};

/// Calls input.progress once every 2^16 steps. The callback may throw to stop the experiment.
inline void report_progress(const StudyInput& input, std::uint64_t step, std::uint64_t steps) {
  if (step % 65'536 != 0 || !input.progress) return;
  input.progress(static_cast<double>(step) / static_cast<double>(steps));
}

/// The built-in studies, in the order of studies.inc, which is the order in which `list` and the
/// schema show them.
///
/// To add a study `foo`, define `const StudyKind study::foo` in foo.cpp beside this file, and add
/// the line `STUDY(foo)` to studies.inc.
std::vector<const StudyKind*> built_in_studies();

}  // namespace shardsim
