#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "models/table/table_fit.h"
#include "sim/config/config_writer.h"
#include "sim/engine/units.h"
#include "sim/records/file_profile.h"
#include "sim/tools/fit/fit_workload.h"

// The released functions that return parts of a fitted config as text; see SystemKind::fit.

namespace shardsim {

inline std::string json_quoted(const std::string& text) {
  return compact_json_text(json_string(text));
}

/// Joins items with commas, in lines of at most 100 characters. Begins with a line break.
inline std::string comma_separated_lines(const std::vector<std::string>& items,
                                         std::size_t indent) {
  std::string text;
  std::size_t column = 1000;
  for (const std::string& item : items) {
    if (!text.empty()) text += ',';
    if (column + item.size() + 2 > 100) {
      text += '\n' + std::string(indent, ' ');
      column = indent;
    } else {
      text += ' ';
      ++column;
    }
    text += item;
    column += item.size() + 1;
  }
  return text;
}

inline SystemFit fit_generic_table(const FileProfile& facts, const FitChoices& choices = {}) {
  return fit_table({.profile = facts,
                    .product = database_products().front(),
                    .keeps_names = choices.names,
                    .replays = choices.replay,
                    .shards = choices.nodes});
}

/// The `table` section, followed by a comma.
inline std::string format_table_section(const FileProfile& facts, const FitChoices& choices) {
  return "  \"table\": " + format_config(fit_generic_table(facts, choices).section) + ",\n";
}

/// The members of `workload.mix`.
inline std::string format_query_mix(const FileProfile& facts) {
  if (facts.queries.empty()) return "";
  const std::string object = compact_json_text(fit_generic_table(facts).mix);
  return object.substr(1, object.size() - 2);
}

/// The `sweep` section, after a comma; empty if there is nothing to compare.
inline std::string format_shard_key_sweep(const FileProfile& facts, std::uint32_t nodes) {
  const JsonValue sweep = fit_generic_table(facts, {.nodes = nodes}).sweep;
  return sweep.is_null() ? "" : ",\n  \"sweep\": " + compact_json_text(sweep);
}

inline std::vector<std::string> describe_table_schema_assumptions(const FileProfile& facts) {
  return fit_generic_table(facts).assumptions;
}

}  // namespace shardsim
