#include "sim/tools/output/scenario_list.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <vector>

#include "sim/tools/config/find_configs.h"
#include "sim/tools/output/settings.h"

namespace shardsim {

std::string scenario_folder_description(const std::string& folder, const Registries& registries) {
  for (const SystemKind* system : registries.systems) {
    if (system->name == folder) return std::string{system->summary};
  }
  if (folder == kLab.name) return std::string{kLab.meaning};
  return folder == "gallery" ? "results from papers and manuals, reproduced by simulation" : "";
}

Document scenario_list_document(const Registries& registries, const Terminal& terminal) {
  std::vector<std::string> folders;
  for (const ListEntry& system : entries_for_list_command("systems", registries))
    folders.push_back(system.name);
  const std::vector<BuiltInScenario> scenarios = built_in_scenarios();
  std::map<std::string, std::vector<ListEntry>> by_folder;
  for (const BuiltInScenario& scenario : scenarios) {
    const std::filesystem::path path{scenario.path};
    const std::string folder = path.parent_path().filename().string();
    if (!std::ranges::contains(folders, folder)) folders.push_back(folder);
    const bool is_unique =
        std::ranges::count(scenarios, scenario.name, &BuiltInScenario::name) == 1;
    // A system's design problem has its name, and comes first.
    std::vector<ListEntry>& entries = by_folder[folder];
    entries.insert(
        scenario.name == folder ? entries.begin() : entries.end(),
        {is_unique ? scenario.name : folder + "/" + path.stem().string(), scenario.question});
  }
  Document doc;
  for (const std::string& folder : folders) {
    if (!by_folder.contains(folder)) continue;
    const std::string about = scenario_folder_description(folder, registries);
    doc.heading(folder + (about.empty() ? "" : ": ") + about)
        .append(list_command_document(by_folder[folder], terminal));
  }
  return doc.blank_line()
      .verbatim("Run one: shardsim run NAME")
      .verbatim("All answers, with charts: shardsim report --atlas")
      .verbatim("Other lists: shardsim list --help");
}

}  // namespace shardsim
