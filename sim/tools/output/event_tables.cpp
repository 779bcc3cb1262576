#include "sim/tools/output/event_tables.h"

#include <cmath>
#include <nlohmann/json.hpp>
#include <string>

#include "sim/config/readable.h"
#include "sim/tools/results/event_effects.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"

namespace shardsim {

DataTable event_effects_table(const nlohmann::ordered_json& metrics,
                              const nlohmann::ordered_json& config) {
  const EventEffects effects = event_effects(metrics, config);
  if (effects.events.empty()) return {};
  DataTable table{{{"event"}}};
  for (const char* title : {"from", "errors", "worst p99", "max CPU"})
    table.columns.push_back({title, Align::right});
  table.columns.push_back({"back to normal"});
  const auto add_row = [&](const EventEffect& e, const std::string& name, const std::string& from,
                           const std::string& recovery) {
    table.rows.push_back({name, from, readable_count(e.errors), format_value(kP99, e.worst_p99_us),
                          format_percent(e.max_cpu), recovery});
  };
  if (effects.before) add_row(*effects.before, "before the events", "-", "-");
  for (const EventEffect& e : effects.events) {
    add_row(e, e.name, e.at_s > 0 ? format_duration(e.at_s) : "0s",
            !e.has_recovered           ? "not yet"
            : std::isnan(e.recovery_s) ? "no baseline"
            : e.recovery_s == 0        ? "-"
                                       : format_duration(e.recovery_s));
  }
  return table;
}

DataTable most_affected_operations_table(const nlohmann::ordered_json& metrics,
                                         const nlohmann::ordered_json& config) {
  DataTable table{
      {{"event"}, {"worst operation"}, {"p99 before", Align::right}, {"during", Align::right}}};
  for (const AffectedOperation& a : most_affected_operations(metrics, config))
    table.rows.push_back({a.event, a.operation, format_value(kP99, a.p99_before_us),
                          format_value(kP99, a.p99_during_us)});
  return table;
}

}  // namespace shardsim
