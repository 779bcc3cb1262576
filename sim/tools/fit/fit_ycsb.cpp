#include "sim/tools/fit/fit_ycsb.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <filesystem>

#include "sim/config/quantities.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/fit/fit_product.h"
#include "sim/tools/fit/measurements.h"
#include "sim/tools/fit/ycsb_workload.h"
#include "sim/tools/output/run_document.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/runs/own_files.h"

namespace shardsim {

namespace {

std::string ycsb_config_text(const YcsbWorkload& workload, const SystemKind& system,
                             const FittedCluster& cluster, const std::string& path) {
  const JsonValue rate = workload.rate ? json_string(text_of(*workload.rate)) : JsonValue{};
  JsonValue arrivals = json_object({{"rate", rate}});
  if (workload.clients) {
    arrivals = json_object({{"process", json_string("closed_loop")},
                            {"clients", json_number(*workload.clients)},
                            {"max_rate", rate}});
  }
  JsonMembers settings{{"arrivals", arrivals}};
  settings.insert(settings.end(), workload.settings.begin(), workload.settings.end());
  constexpr double kRatePerClient = 1000;  // ops/s; only sets the length of the run
  double expected_rate = workload.rate ? workload.rate->per_second : HUGE_VAL;
  if (workload.clients) expected_rate = std::min(expected_rate, kRatePerClient * *workload.clients);
  const Duration run = fitted_run_length(expected_rate);
  return format_config(
      json_object({{"name", json_string(std::filesystem::path{path}.stem().string())},
                   {"system", json_string(std::string{system.name})},
                   {"duration", json_string(text_of(run))},
                   {"warmup", json_string(text_of(run / 10))},
                   {"product", cluster.product_setting()},
                   {"cluster", cluster.cluster_section()},
                   {"store", cluster.store_section()},
                   {"workload", json_object(std::move(settings))}}));
}

}  // namespace

bool are_ycsb_workload_files(const std::vector<std::string>& files) {
  const auto is_workload = [](const std::string& file) {
    try {
      LineReader lines{file, file, TextReader::Json::as_text};
      return is_ycsb_workload(lines);
    } catch (const std::runtime_error&) {
      return false;  // the next reader of the file reports the error
    }
  };
  return std::ranges::any_of(files, is_workload) && std::ranges::none_of(files, is_measurement);
}

Document write_ycsb_config(const std::vector<std::string>& files, const FitChoices& choices,
                           const Registries& registries) {
  std::vector<YcsbProperty> properties;
  for (const std::string& file : files) {
    LineReader lines{file, file, TextReader::Json::as_text};
    read_ycsb_properties(lines, properties);
  }
  YcsbWorkload workload = translate_ycsb_workload(properties, choices.rate);
  const SystemKind& system = *system_by_name("kv_store", registries);
  const FittedCluster cluster{fitted_product(choices.product, system), choices.nodes};
  std::string rate_note;
  if (!workload.rate && !workload.clients) {
    constexpr double kProbeRate = 1000;  // ops/s
    workload.rate = Rate{kProbeRate};
    const ConfigFile probe = config_from_text(
        ycsb_config_text(workload, system, cluster.for_pilot_run(), choices.config), choices.config,
        {}, registries);
    const LoadMeasure& load = load_measure_for(cluster.product());
    const double utilization = (estimate_run_cost(*probe.first).pilot.*load.utilization)();
    workload.rate = Rate{round_significant(kProbeRate * load.target / utilization, 2)};
    rate_note = fmt::format(
        "neither target nor threadcount is given. The config uses {} ({} {}); --rate sets another",
        format_rate(workload.rate->per_second), format_percent(load.target), load.label);
  }
  const std::string text = ycsb_config_text(workload, system, cluster, choices.config);
  // The config is validated first, so that an invalid one is never written.
  const ConfigFile config = config_from_text(text, choices.config, {}, registries);
  write_output(choices.config, Output::fitted_config, text, choices.outputs);

  Document doc;
  doc.title(fmt::format("{}: a YCSB workload", fmt::join(files, ", ")))
      .value("Used", join_with_commas(workload.used))
      .value("Not used", join_with_commas(workload.unused), Verbosity::quiet)
      .value("YCSB's defaults", join_with_commas(workload.defaults))
      .blank_line()
      .append(scenario_setup_summary(config, {}))
      .value("Rate", rate_note);
  for (const std::string& warning : workload.warnings) doc.warning(warning);
  return doc.append(written_config_summary(choices.config, system, cluster, "simulates it"));
}

}  // namespace shardsim
