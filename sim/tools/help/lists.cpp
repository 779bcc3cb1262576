#include "sim/tools/help/lists.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "sim/config/nearest.h"
#include "sim/engine/error.h"
#include "sim/tools/config/find_configs.h"

namespace shardsim {

std::vector<ListEntry> list_entries(const std::string& list, const Registries& registries) {
  std::vector<ListEntry> entries;
  const auto add = [&](std::string_view name, std::string_view text, std::string_view kind = {}) {
    entries.push_back({std::string{name}, std::string{text}, std::string{kind}});
  };
  if (list == "systems") {
    for (const SystemKind* s : registries.systems) add(s->name, s->summary);
    if (!registries.studies.empty()) add(kLab.name, kLab.meaning);
  } else if (list == "studies") {
    for (const StudyKind* s : registries.studies) add(s->name, s->summary);
  } else if (list == "placements") {
    for (const PlacementStrategy* p : registries.placements) add(p->name, p->summary);
  } else if (list == "workloads") {
    for (const WorkloadPart& w : registries.workload_parts) add(w.name, w.summary, w.kind);
  } else if (list == "configs") {
    for (const BuiltInScenario& s : built_in_scenarios()) add(s.path, s.question);
  } else if (list == "metrics") {
    for (const MetricName& m : metric_names(registries)) add(m.pointer, m.meaning, m.unit);
  } else {
    constexpr std::array kLists{"systems", "studies", "placements", "workloads",
                                "configs", "metrics", "gallery"};
    throw UsageError(fmt::format("list: there is no list of \"{}\"; one of {}{}", list,
                                 fmt::join(kLists, ", "), did_you_mean(list, kLists)));
  }
  return entries;
}

Document list_document(const std::vector<ListEntry>& entries, const Terminal& terminal) {
  const auto label = [](const ListEntry& e) {
    return e.kind.empty() ? e.name : fmt::format("{} ({})", e.name, e.kind);
  };
  if (terminal.out_is_terminal) {
    constexpr std::size_t kMinSummaryWidth = 44;
    const bool side_by_side = std::ranges::all_of(entries, [&](const ListEntry& e) {
      return !e.summary.empty() && label(e).size() + kMinSummaryWidth <= terminal.width;
    });
    Document doc;
    for (const ListEntry& e : entries) {
      side_by_side ? doc.value(label(e), e.summary) : doc.verbatim(label(e)).note(e.summary);
    }
    return doc;
  }
  DataTable table;
  for (const ListEntry& e : entries) {
    std::vector<TableCell>& row =
        table.rows.emplace_back(std::vector<TableCell>{e.name, e.summary});
    if (!e.kind.empty()) row.insert(row.begin() + 1, e.kind);
    table.columns.resize(std::max(table.columns.size(), row.size()));
  }
  return unabridged_table(std::move(table));
}

nlohmann::ordered_json list_json(const std::vector<ListEntry>& entries) {
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const ListEntry& e : entries) {
    all.push_back({{"name", e.name}, {"summary", e.summary}});
    if (!e.kind.empty()) all.back()["kind"] = e.kind;
  }
  return all;
}

Document unabridged_table(DataTable table, std::size_t indent) {
  return Document{}.chart([whole = std::move(table), indent](Terminal terminal) {
    terminal.width = 100'000;
    return terminal_table(whole, terminal, indent);
  });
}

}  // namespace shardsim
