#include "tests/random/swarm/checked_run.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "models/store/service.h"
#include "sim/engine/error.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/random/swarm/audit.h"

namespace shardsim::swarm {

namespace {

/// Counts the records of each table when a run begins.
struct InitialRecordCounter final : RunObserver {
  void begun(RunParts run) override {
    if (const auto* store = dynamic_cast<const Service*>(&run.system))
      records = record_counts_of(*store);
  }
  std::vector<double> records;
};

std::vector<double> records_without_mitigations(const std::string& config_text,
                                                const Registries& registries) {
  const ConfigOverrides set{
      .set = {"store.mitigations=[]", "events=[]", "warmup=0s", "duration=1ms"}, .seed = {}};
  InitialRecordCounter counter;
  run_scenario(config_from_text(config_text, "without mitigations", set, registries).scenario(0),
               {.observer = &counter, .chance = false, .measures_excess_demand = false});
  return counter.records;
}

}  // namespace

CheckedRun checked_run(const std::string& config_text, const std::string& name, bool run_twice,
                       const Registries& registries, std::uint64_t max_events) {
  CheckedRun result;
  try {
    const ConfigFile file = config_from_text(config_text, name, {}, registries);
    Scenario scenario = file.scenario(0);
    Guarantees guarantees = guarantees_of(scenario, config_text);
    if (std::ranges::any_of(guarantees.salted_tables, &Guarantees::SaltedTable::has_all_keys))
      guarantees.records_without_mitigations = records_without_mitigations(config_text, registries);
    Audit audit{std::move(guarantees), max_events};
    // No invariant but determinism involves the random-hash baseline, which takes a sixth of a run.
    const RunOptions options{
        .progress = [&](const RunProgress& progress) { audit.check_event_limit(progress.events); },
        .observer = &audit,
        .chance = run_twice,
        .measures_excess_demand = run_twice};
    const std::string metrics = run_scenario(scenario, options).metrics;
    result.requests = audit.requests();
    result.violation = audit.violation();
    if (!run_twice || result.violation.broken()) return result;
    if (run_scenario(file.scenario(0)).metrics != metrics) {
      result.violation = {"deterministic", "a second run of the config gave different metrics"};
    }
  } catch (const TooManyEvents& e) {
    result.violation = {"ends", e.what()};
  } catch (const UsageError& e) {
    result.violation = {"accepted", std::string{"the config is rejected: "} + e.what()};
  } catch (const std::exception& e) {
    result.violation = {"no crash", e.what()};
  }
  return result;
}

}  // namespace shardsim::swarm
