#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <nlohmann/json.hpp>
#include <ostream>

#include "sim/config/explain.h"
#include "sim/config/json_text.h"
#include "sim/config/nearest.h"
#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/metrics/metric_names.h"
#include "sim/metrics/metric_path.h"
#include "sim/metrics/renamed_metrics.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/help/explainer.h"
#include "sim/tools/help/settings.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/output/table.h"

namespace shardsim {

namespace {

struct ExplainArguments {
  std::string name;
  bool json{false};

  void add_options(CLI::App& c) {
    c.add_option("name", name, "A name as in configs and results")->required()->type_name("");
    c.add_flag("--json", json, "Print JSON");
  }
};

/// The present name of a setting or metric that was once called `name`. With `last_step`, `name`
/// may also be only the last part of the earlier name. Empty if nothing had that name.
std::string present_name(std::string name, bool last_step) {
  std::ranges::replace(name, '.', '/');
  const std::string pointer = name.starts_with('/') ? name : "/" + name;
  std::string now = current_metric_name(with_current_name(pointer, renamed_settings()));
  if (now != pointer) return dotted_name(now);
  for (const auto* names : {&renamed_settings(), &renamed_metrics()}) {
    for (const Renamed& r : *names) {
      if (last_step && r.before.ends_with(pointer)) return dotted_name(r.now);
    }
  }
  return {};
}

/// The type, the range and the default of a setting: "whole number, 1 to 65536, default 128".
std::string details(const FieldRow& r) {
  std::string text = r.type;
  if (!r.range.empty()) text += ", " + r.range;
  if (!r.default_value.empty()) text += ", default " + r.default_value;
  return text;
}

/// Writes a list of metrics for people. Metrics with the same meaning share an entry.
std::string metrics_text(const std::vector<MetricName>& metrics, const Terminal& t) {
  std::string text;
  std::vector<MetricName> left = metrics;
  while (!left.empty()) {
    const MetricName first = left.front();
    std::string names;
    std::erase_if(left, [&](const MetricName& m) {
      const bool same = m.meaning == first.meaning && m.unit_and_range() == first.unit_and_range();
      if (same) names += (names.empty() ? "" : ", ") + dotted_name(m.pointer);
      return same;
    });
    text += wrapped(names, t.width, 2) + "\n";
    text +=
        wrapped(fmt::format("{} ({})", first.meaning, first.unit_and_range()), t.width, 6) + "\n";
  }
  return text;
}

std::string operations_text(const std::vector<Operation>& operations, const Terminal& t) {
  TextTable table{{{"operation"}, {""}, {"share", TextTable::Side::right}}};
  double all = 0;
  for (const Operation& o : operations) all += o.share;
  for (const Operation& o : operations) {
    table.row({std::string{o.name}, std::string{o.meaning}, readable_percent(o.share / all)});
  }
  return table.text(t, 2);
}

std::string text_of_explanation(const Explanation& e, const Terminal& t) {
  std::string text = inked(t, Ink::bold, e.name) + " (" + e.kind + ")\n";
  for (const std::string* part : {&e.summary, &e.theory}) {
    if (!part->empty()) text += wrapped(*part, t.width, 2) + "\n";
  }
  if (!e.source.empty()) text += wrapped("Source: " + e.source, t.width, 2) + "\n";
  if (!e.operations.empty()) text += "\n" + operations_text(e.operations, t);
  if (!e.settings.empty() || !e.metrics.empty()) text += "\n";
  for (const FieldRow& r : e.settings) {
    text += fmt::format("  {}  {}\n", inked(t, Ink::bold, dotted(r.pointer)), details(r));
    if (r.meaning != e.summary) text += wrapped(r.meaning, t.width, 6) + "\n";
    if (e.settings.size() > 1) continue;
    for (const auto& [word, meaning] : r.options) {
      text += wrapped(fmt::format("\"{}\": {}", word, meaning), t.width, 6) + "\n";
    }
  }
  if (!e.settings.empty() && !e.metrics.empty() && !e.operations.empty()) text += "\n";
  text += metrics_text(e.metrics, t);
  if (e.example.empty()) return text;
  return text + "\n" + wrapped("A config to begin with, for shardsim run FILE:", t.width, 2) +
         "\n\n" + e.example + "\n";
}

nlohmann::ordered_json json_of_explanation(const Explanation& e) {
  nlohmann::ordered_json json;
  json["name"] = e.name;
  json["kind"] = e.kind;
  json["summary"] = e.summary;
  if (!e.theory.empty()) json["theory"] = e.theory;
  if (!e.source.empty()) json["source"] = e.source;
  json["settings"] = nlohmann::ordered_json::array();
  for (const FieldRow& r : e.settings) {
    nlohmann::ordered_json row;
    row["pointer"] = r.pointer;
    row["type"] = r.type;
    row["range"] = r.range;
    row["default"] = r.default_value;
    row["meaning"] = r.meaning;
    for (const auto& [word, meaning] : r.options) row["words"][word] = meaning;
    json["settings"].push_back(std::move(row));
  }
  for (const Operation& o : e.operations) json["operations"][std::string{o.name}] = o.meaning;
  if (!e.example.empty()) json["example"] = nlohmann::ordered_json::parse(e.example);
  for (const MetricName& m : e.metrics) {
    json["metrics"].push_back(
        {{"name", m.pointer}, {"unit", m.unit_and_range()}, {"meaning", m.meaning}});
  }
  return json;
}

int explain_name(const Session& session, const ExplainArguments& a) {
  const Explainer explainer{session.registries};
  std::vector<Explanation> found = explainer.explain(a.name);
  const std::string now = present_name(a.name, found.empty());
  if (found.empty() && !now.empty()) found = explainer.explain(now);
  if (found.empty()) {
    throw UsageError(fmt::format("explain: nothing is called \"{}\"; shardsim list shows names{}",
                                 a.name, did_you_mean(a.name, explainer.names())));
  }
  if (a.json) {
    nlohmann::ordered_json all = nlohmann::ordered_json::array();
    for (const Explanation& e : found) all.push_back(json_of_explanation(e));
    session.terminal.out << json_text(all, 2) << "\n";
    return kGood;
  }
  if (!now.empty()) {
    session.terminal.out << wrapped(fmt::format("{} is called {} now.", a.name, now),
                                    session.terminal.width)
                         << "\n\n";
  }
  bool first = true;
  for (const Explanation& e : found) {
    session.terminal.out << (first ? "" : "\n") << text_of_explanation(e, session.terminal);
    first = false;
  }
  return kGood;
}

}  // namespace

constinit const Command commands::explain{
    .name = "explain",
    .summary = "Explain a strategy, a system, a workload, a setting, a metric",
    .examples = R"(Examples:
  shardsim explain ring                              a placement strategy
  shardsim explain cluster.node.queue                a setting
  shardsim explain ops.get.latency_us.p99            a metric)",
    .add_options = &add_options<ExplainArguments, explain_name>};

}  // namespace shardsim
