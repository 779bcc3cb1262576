#include "advisor/export/plan_export.h"

#include <fmt/format.h>

#include <algorithm>
#include <ostream>

#include "advisor/export/citus_ddl.h"
#include "advisor/export/postgres_text.h"
#include "advisor/export/vitess_vschema.h"
#include "sim/config/text.h"
#include "sim/products/products.h"
#include "sim/tools/results/schema_settings.h"

namespace shardsim {

namespace {

/// A config has only the escape of a byte that is not UTF-8, as in k\xFCnden. The database knows no
/// such name, and the config does not say which character the byte stands for.
void refuse_escaped_bytes(std::string_view exported, std::string_view format) {
  for (const std::string_view line : split_at_any_of<std::string_view>(exported, "\n")) {
    if (line.starts_with("--")) continue;
    for (std::size_t at = line.find("\\x"); at != line.npos; at = line.find("\\x", at + 1)) {
      if (line.find_first_of("89ABCDEF", at) != at + 2 ||
          line.find_first_of("0123456789ABCDEF", at + 3) != at + 3)
        continue;
      const std::size_t begin = line.find_last_of("\"' ", at) + 1;
      std::string name{line.substr(begin, line.find_first_of("\"' ", at) - begin)};
      const auto is_doubled = [](char a, char b) { return a == '\\' && b == '\\'; };
      name.erase(std::ranges::unique(name, is_doubled).begin(), name.end());
      throw UsageError(Problem{
          .what =
              fmt::format("--format {} can't write the name {}, which is not UTF-8", format, name),
          .instead = "export the schema and the statements as UTF-8, as with "
                     "PGCLIENTENCODING=UTF8, and run `shardsim fit` again"});
    }
  }
}

}  // namespace

void print_plan_in_format(const Terminal& terminal, const ConfigFile& config,
                          const ChosenPlan& chosen, std::string_view format) {
  for (const PlannedTable& table : chosen.plan.tables) {
    if (table.further_key_columns.empty()) continue;
    throw UsageError(kPlanSetting,
                     fmt::format("--format {} can't write the compound key {} of {}", format,
                                 table.key_text(), table.name),
                     "give it a `shard_key` of one column");
  }
  for (const std::string& setting : chosen.plan.further_settings) {
    print_message(terminal, fmt::format("warning: --format {} leaves out {}", format, setting));
  }
  for (const std::string& warning : chosen.plan.warnings)
    print_message(terminal, "warning: " + warning);
  const std::string title =
      fmt::format("the plan{} of {}{}", chosen.name.empty() ? "" : " \"" + chosen.name + "\"",
                  config.name, chosen.reason.empty() ? "" : " (" + chosen.reason + ")");
  if (plan_format_named(format) == PlanFormat::ddl) {
    const std::string ddl = citus_ddl(chosen.plan);
    refuse_escaped_bytes(ddl, format);
    terminal.out << postgres_comment("Citus DDL for " + title + ".") << ddl;
    return;
  }
  const VitessVSchema vschema = vitess_vschema(chosen.plan);
  refuse_escaped_bytes(vschema.json, format);
  terminal.out << vschema.json;
  print_message(terminal,
                "note: this is the VSchema for " + title + "; it was not tried on Vitess");
  for (const std::string& note : vschema.notes) print_message(terminal, "note: " + note);
}

}  // namespace shardsim
