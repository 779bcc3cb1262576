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

/// A study made of a struct of settings (see Fields), a struct with the answer, and three functions
/// in the namespace of Parameters:
///   std::vector<std::string> objections_of(const Parameters&)
///   Answer answer_to(const Parameters&, const StudyInput&)
///   void metrics_of(const Answer&, MetricSink&)
template <class Parameters, class Answer>
class StudyOf final : public Study {
 public:
  void describe(Fields& fields) override { fields.add(parameters_); }
  std::vector<std::string> objections() const override { return objections_of(parameters_); }
  void describe_metrics(MetricSink& metrics) const override { metrics_of(Answer{}, metrics); }
  void run(const StudyInput& input, MetricSink& metrics) const override {
    metrics_of(answer_to(parameters_, input), metrics);
  }
  static std::unique_ptr<Study> make(std::span<const PlacementStrategy* const>) {
    return std::make_unique<StudyOf>();
  }

 private:
  Parameters parameters_{};
};

/// Calls input.progress once every 2^16 steps. The callback may throw to stop the study.
inline void report_progress(const StudyInput& input, std::uint64_t step, std::uint64_t steps) {
  if (step % 65'536 != 0 || !input.progress) return;
  input.progress(static_cast<double>(step) / static_cast<double>(steps));
}

/// The studies that come with the simulator, in the order of studies.inc, which is the order in
/// which `list` and the schema show them.
///
/// To add a study `foo`, define `const StudyKind study::foo` in foo.cpp beside this file, and add
/// the line `STUDY(foo)` to studies.inc.
std::vector<const StudyKind*> built_in_studies();

}  // namespace shardsim
