#include <sim/tools/runs/result_file.h>

namespace result_file_example {

using namespace shardsim;

/// Runs a scenario and returns whether its result file was written.
bool run_and_save(Scenario& scenario) {
  const Result result = run_point(scenario, {});
  return !write_result(result, "results/mine.json", {}).has_value();
}

}  // namespace result_file_example
