// Asks what is doubtful and what is wrong in configs, and reads the answers by their members.
#include <models/placement/registry.h>
#include <models/systems.h>
#include <sim/experiment/config_file.h>
#include <sim/experiment/doubts.h>
#include <sim/experiment/plausibility.h>
#include <workloads/factory.h>

#include <string>
#include <vector>

using namespace shardsim;

int main() {
  const Registries registries{.placements = built_in_placements(),
                              .systems = built_in_systems(),
                              .workload_parts = built_in_workload_parts(),
                              .make_workload = &built_in_workload};
  const ConfigFile config =
      config_from_text(R"({ "cluster": { "nodes": 2 } })", "mine", {}, registries);
  Experiment experiment = config.experiment(0);
  const std::vector<Finding> findings = plausibility(experiment);
  if (findings.empty() || findings[0].kind != Finding::Kind::warning) return 1;
  if (findings[0].pointer != "/store/replication/replicas") return 2;

  const Doubt doubt = doubts_of(config).at(0);
  if (doubt.finding.text != findings[0].text) return 3;
  const std::string message = doubt.finding.pointer + ": " + doubt.finding.text;
  if (doubt.said != "mine:1: " + message) return 4;
  if (located_message(config.points[0].config, "mine", message) != doubt.said) return 5;

  experiment.events.emplace_back().crash = {7};
  const std::vector<std::string> wrong = experiment.contradictions();
  return wrong.size() == 1 && wrong[0].rfind("/events/0/crash: ", 0) == 0 ? 0 : 6;
}
