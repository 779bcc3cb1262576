#pragma once

#include <filesystem>
#include <nlohmann/json_fwd.hpp>
#include <string_view>

#include "sim/tools/output/document.h"
#include "sim/tools/output/sweep_document.h"

// What the advisor adds to the summary of a run or sweep with several tables; advisor/hooks.cpp has
// the definitions. For other configs, documents are empty and JSON values are null.

namespace shardsim::advisor {

/// The table of designs of a config that shows plan_comparison_metrics().
Document plans_table(const RankedSweep& ranked, Verbosity level);
/// The chosen plan and its work list.
Document plan_sections(const RankedSweep& ranked, Verbosity level);
Document plan_sections(const Scenario& scenario, Verbosity level);
/// The same as the member `sharding` of a summary.
nlohmann::ordered_json plan_summary(const RankedSweep& ranked);
nlohmann::ordered_json plan_summary(const Scenario& scenario);
/// The tables that a report shows for that member.
nlohmann::ordered_json report_tables(const nlohmann::ordered_json& sharding);

/// The member `sharding.today`: `stored` if that is of the same plan, or else a new measurement if
/// `may_measure`. `folder` has the sweep's results. Throws UsageError if the config has settings
/// that an unsharded server can't have.
nlohmann::ordered_json compare_with_today(const RankedSweep& ranked,
                                          const std::filesystem::path& folder,
                                          const nlohmann::ordered_json& stored, bool may_measure);
Document today_section(const nlohmann::ordered_json& today, Verbosity level);

/// Prints the chosen plan for `--format citus` or `vitess`; false if there is no plan.
bool export_plan(const Terminal& terminal, const RankedSweep& ranked, std::string_view format);
/// The same for a config with a single run.
bool export_plan(const Terminal& terminal, const ConfigFile& config, std::string_view format);

}  // namespace shardsim::advisor
