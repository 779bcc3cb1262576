#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <nlohmann/json.hpp>
#include <ostream>

#include "sim/config/json_text.h"
#include "sim/config/nearest.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_names.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/help/gallery.h"
#include "sim/tools/output/table.h"

namespace shardsim {

namespace {

struct ListArguments {
  std::string what;
  bool json{false};

  void add_options(CLI::App& c) {
    c.add_option("what", what,
                 "systems, studies, placements, workloads, configs, metrics or gallery")
        ->required()
        ->type_name("");
    c.add_flag("--json", json, "Print JSON");
  }
};

struct Line {
  std::string name;
  /// The kind of entry, such as "preset"; empty if all entries are of the same kind.
  std::string kind;
  std::string summary;
};

std::vector<Line> lines_of(const Session& session, const std::string& what) {
  std::vector<Line> lines;
  const Registries& r = session.registries;
  if (what == "systems") {
    for (const SystemKind* s : r.systems) {
      lines.push_back({std::string{s->name}, "", std::string{s->summary}});
    }
    if (!r.studies.empty()) {
      lines.push_back({std::string{kLab.name}, "", std::string{kLab.meaning}});
    }
  } else if (what == "studies") {
    for (const StudyKind* s : r.studies) {
      lines.push_back({std::string{s->name}, "", std::string{s->summary}});
    }
  } else if (what == "placements") {
    for (const PlacementStrategy* p : r.placements) {
      lines.push_back({std::string{p->name}, "", std::string{p->summary}});
    }
  } else if (what == "workloads") {
    for (const WorkloadPart& w : r.workload_parts) {
      lines.push_back({std::string{w.name}, std::string{w.kind}, std::string{w.summary}});
    }
  } else if (what == "configs") {
    for (const ReadyConfig& c : ready_configs()) lines.push_back({c.path, "", c.question});
  } else if (what == "metrics") {
    for (const MetricName& m : metric_names(r)) {
      lines.push_back({m.pointer, m.unit, m.meaning});
    }
  } else {
    const std::vector<std::string> known{"systems", "studies", "placements", "workloads",
                                         "configs", "metrics", "gallery"};
    throw UsageError(fmt::format("list: there is no list of \"{}\"; one of {}{}", what,
                                 fmt::join(known, ", "), did_you_mean(what, known)));
  }
  return lines;
}

int print_list(const Session& session, const ListArguments& a) {
  if (a.what == "gallery") return list_gallery(session, a.json);
  const std::vector<Line> lines = lines_of(session, a.what);
  if (a.json) {
    nlohmann::ordered_json all = nlohmann::ordered_json::array();
    for (const Line& l : lines) {
      nlohmann::ordered_json one{{"name", l.name}, {"summary", l.summary}};
      if (!l.kind.empty()) one["kind"] = l.kind;
      all.push_back(std::move(one));
    }
    session.terminal.out << json_text(all, 2) << "\n";
    return kGood;
  }
  if (lines.empty()) {
    tell(session.terminal,
         fmt::format("there are no {}{}", a.what,
                     a.what == "configs" ? " here; SHARDSIM_CONFIGS names a folder" : ""));
    return kGood;
  }
  const bool kinds = std::ranges::any_of(lines, [](const Line& l) { return !l.kind.empty(); });
  TextTable table{std::vector<TextTable::Column>(kinds ? 3 : 2)};
  for (const Line& l : lines) {
    if (kinds) {
      table.row({l.name, l.kind, l.summary});
    } else {
      table.row({l.name, l.summary});
    }
  }
  const Terminal& t = session.terminal;
  constexpr std::size_t kReadable = 40;
  std::size_t names = 0;
  for (const Line& l : lines) names = std::max(names, l.name.size() + l.kind.size() + 4);
  if (t.out_is_terminal && names + kReadable > t.width) {
    for (const Line& l : lines) {
      t.out << l.name << (l.kind.empty() ? "" : "  " + l.kind) << "\n"
            << wrapped(l.summary, t.width, 6) << "\n";
    }
    return kGood;
  }
  // If the output goes into a pipe, another program may search it, so lines are not cut.
  Terminal wide{t};
  if (!wide.out_is_terminal) wide.width = 10'000;
  t.out << table.text(wide);
  return kGood;
}

}  // namespace

constinit const Command commands::list{.name = "list",
                                       .summary = "Show what there is, one line each",
                                       .examples = "",
                                       .add_options = &add_options<ListArguments, print_list>};

}  // namespace shardsim
