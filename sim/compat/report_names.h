#pragma once

#include "sim/engine/alias.h"
#include "sim/tools/report/report_data.h"
#include "sim/tools/report/report_page.h"
#include "sim/tools/report/report_run.h"

// Released names of sim/tools/report; see cmake/moved_headers.cmake.

namespace shardsim {

inline constexpr auto& report_file_of SHARDSIM_ALIAS_OF(format_search_report_file);
inline constexpr auto& check_laboratory SHARDSIM_ALIAS_OF(require_laboratory_wasm_module);
inline constexpr auto& shown_of_run SHARDSIM_ALIAS_OF(run_chart_data);
inline constexpr auto& load_of_only_strategy SHARDSIM_ALIAS_OF(node_load_chart_if_single_strategy);
inline constexpr auto& drawn_of_only_strategy SHARDSIM_ALIAS_OF(
    placement_charts_if_single_strategy);
inline constexpr auto& study_phrase SHARDSIM_ALIAS_OF(describe_study_metric);
inline constexpr auto& metric_of_first_strategy SHARDSIM_ALIAS_OF(
    metric_pointer_for_first_strategy);
inline constexpr auto& write_atlas SHARDSIM_ALIAS_OF(write_scenario_html_pages);
inline std::string report_page(const std::string& data, bool laboratory = false) {
  return render_html_report(data, laboratory);
}
inline constexpr auto& draw_figures SHARDSIM_ALIAS_OF(write_svgs);
inline constexpr auto& report_file SHARDSIM_ALIAS_OF(report_json);
inline ReportData report_data(const std::vector<std::string>& paths,
                              const Registries* registries = nullptr) {
  return load_report_data(paths, registries);
}
inline constexpr auto& studied_strategies SHARDSIM_ALIAS_OF(compared_placements);
inline constexpr auto& study_metrics SHARDSIM_ALIAS_OF(placement_metrics);

}  // namespace shardsim
