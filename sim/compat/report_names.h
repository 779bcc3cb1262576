#pragma once

#include "sim/tools/report/report_data.h"
#include "sim/tools/report/report_page.h"
#include "sim/tools/report/report_run.h"

// Released names of sim/tools/report; see cmake/moved_headers.cmake.

namespace shardsim {

inline constexpr auto& report_file_of = format_search_report_file;
inline constexpr auto& check_laboratory = require_laboratory_wasm_module;
inline constexpr auto& shown_of_run = run_chart_data;
inline constexpr auto& load_of_only_strategy = node_load_chart_if_single_strategy;
inline constexpr auto& drawn_of_only_strategy = placement_charts_if_single_strategy;
inline constexpr auto& study_phrase = describe_study_metric;
inline constexpr auto& metric_of_first_strategy = metric_pointer_for_first_strategy;
inline constexpr auto& write_atlas = write_scenario_html_pages;
inline std::string report_page(const std::string& data, bool laboratory = false) {
  return render_html_report(data, laboratory);
}
inline constexpr auto& draw_figures = write_svgs;
inline constexpr auto& report_file = report_json;
inline ReportData report_data(const std::vector<std::string>& paths,
                              const Registries* registries = nullptr) {
  return load_report_data(paths, registries);
}
inline constexpr auto& studied_strategies = compared_placements;
inline constexpr auto& study_metrics = placement_metrics;

}  // namespace shardsim
