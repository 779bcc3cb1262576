#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/tools/output/explainer.h"
#include "sim/tools/output/settings.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/shell_quoting.h"

namespace shardsim {

namespace {

void explain_operations(const std::vector<Operation>& operations, Document& doc) {
  if (operations.empty()) return;
  double total = 0;
  for (const Operation& o : operations) total += o.share;
  DataTable table{{{"operation"}, {""}, {"share", Align::right}}};
  for (const Operation& o : operations) {
    table.rows.push_back(
        {std::string{o.name}, std::string{o.meaning}, format_percent(o.share / total)});
  }
  doc.blank_line().table(std::move(table));
}

std::string accepted_values_text(const FieldRow& r) {
  return r.type + (r.range.empty() ? "" : ", " + r.range) +
         (r.default_value.empty() ? "" : ", default " + r.default_value);
}

/// An entry for each setting. If alternatives, such as arrival processes or studies, declare it
/// differently, it lists their variants.
void explain_settings(const Explanation& e, Document& doc) {
  std::vector<FieldRow> rows = e.settings;
  while (!rows.empty()) {
    const FieldRow first = rows.front();
    doc.text(dotted_setting_name(first.pointer) + ": " + accepted_values_text(first));
    if (first.meaning != e.summary) doc.note(first.meaning);
    for (const FieldRow& r : std::span{rows}.subspan(1)) {
      if (r.pointer != first.pointer) continue;
      doc.note(fmt::format("Or, depending on other settings: {}. {}", accepted_values_text(r),
                           first.meaning.starts_with(r.meaning) ? "" : r.meaning));
    }
    std::erase_if(rows, [&](const FieldRow& r) { return r.pointer == first.pointer; });
    if (std::ranges::count(e.settings, first.pointer, &FieldRow::pointer) < std::ssize(e.settings))
      continue;
    for (const auto& [value, meaning] : first.options)
      doc.note(fmt::format("\"{}\": {}", value, meaning));
  }
}

/// Describes metrics; those with the same description and unit share an entry.
void explain_metrics(std::vector<MetricName> metrics, Document& doc) {
  while (!metrics.empty()) {
    const MetricName first = metrics.front();
    std::string names;
    std::erase_if(metrics, [&](const MetricName& m) {
      const bool same = m.meaning == first.meaning && m.unit_and_range() == first.unit_and_range();
      if (same) names += (names.empty() ? "" : ", ") + dotted_name(m.pointer);
      return same;
    });
    doc.text(names).note(fmt::format("{} ({})", first.meaning, first.unit_and_range()));
  }
}

}  // namespace

Document explain_document(std::span<const Explanation> explanations) {
  Document doc;
  for (const Explanation& e : explanations) {
    doc.text(e.alias_note).heading(fmt::format("{} ({})", e.name, e.kind));
    doc.note(e.summary).append(e.overview);
    doc.note(e.theory).note(e.source.empty() ? "" : "Source: " + e.source);
    explain_operations(e.operations, doc);
    explain_settings(e, doc.blank_line());
    explain_metrics(e.metrics, doc.blank_line());
    doc.blank_line();
    for (const BuiltInScenario& s : e.scenarios) {
      doc.verbatim("shardsim run " + quote_for_shell(s.path)).note(s.question);
    }
    if (e.example.empty()) continue;
    doc.text("An example config, for shardsim run FILE:").blank_line().verbatim(e.example);
  }
  return doc;
}

nlohmann::ordered_json explain_json(std::span<const Explanation> explanations) {
  using OrderedJson = nlohmann::ordered_json;
  OrderedJson all = OrderedJson::array();
  for (const Explanation& e : explanations) {
    OrderedJson json{{"name", e.name}, {"kind", e.kind}, {"summary", e.summary}};
    if (!e.theory.empty()) json["theory"] = e.theory;
    if (!e.source.empty()) json["source"] = e.source;
    if (!e.problem.empty()) json["problem"] = e.problem;
    json["settings"] = OrderedJson::array();
    for (const FieldRow& r : e.settings) {
      OrderedJson row{{"pointer", r.pointer},
                      {"type", r.type},
                      {"range", r.range},
                      {"default", r.default_value},
                      {"meaning", r.meaning}};
      for (const auto& [value, meaning] : r.options) row["words"][value] = meaning;
      json["settings"].push_back(std::move(row));
    }
    for (const Operation& o : e.operations) json["operations"][std::string{o.name}] = o.meaning;
    if (!e.example.empty()) json["example"] = OrderedJson::parse(e.example);
    for (const MetricName& m : e.metrics) {
      json["metrics"].push_back(
          {{"name", m.pointer}, {"unit", m.unit_and_range()}, {"meaning", m.meaning}});
    }
    for (const BuiltInScenario& s : e.scenarios) {
      json["scenarios"].push_back({{"name", s.name}, {"path", s.path}, {"question", s.question}});
    }
    all.push_back(std::move(json));
  }
  return all;
}

}  // namespace shardsim
