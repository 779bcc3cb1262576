#include "sim/tools/runs/not_modeled.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "sim/products/product_omissions.h"
#include "sim/products/products.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

/// The resolved value of a setting as JSON text; empty if it does not apply.
std::string_view resolved_json_at(const ReadReport& report, std::string_view pointer) {
  const auto found = std::ranges::find(report.values, pointer, &ResolvedValue::pointer);
  return found == report.values.end() ? std::string_view{} : found->value;
}

void add_traits_of_faults(const Scenario& scenario, RunTraits& run) {
  run.nodes_fail = scenario.has_node_failures();
  run.data_moves = scenario.cluster.autoscaling.on;
  for (const EventConfig& e : scenario.events) {
    run.nodes_slow_down |= !e.slow.empty();
    run.disks_are_lost |= e.disk == Disk::lost;
    run.domains_fail |= !e.outage.empty();
    run.network_is_partitioned |= e.has_partition;
    run.data_moves |= e.changes_membership();
  }
  for (const FaultConfig& fault : scenario.faults) {
    run.nodes_slow_down |= fault.what == RandomFault::slow;
    run.disks_are_lost |= fault.what == RandomFault::crash_and_lose_disk;
    run.domains_fail |= fault.of != FaultScope::node && fault.what != RandomFault::slow;
  }
}

/// The operations of a schema or a trace all count, since /workload/mix does not choose them.
void add_traits_of_operations(const ReadScenario& read, const JsonValue& config, RunTraits& run) {
  const std::string_view text = resolved_json_at(read.report, "/workload/mix");
  const bool has_mix = !text.empty() && value_at(config, "/table/tables") == nullptr &&
                       value_at(config, "/workload/trace") == nullptr;
  const JsonValue mix = parse_json(has_mix ? text : "{}", "mix");
  for (const Operation& operation : read.scenario.operations()) {
    const JsonValue* share = mix.find(operation.name);
    if (has_mix && (share == nullptr || share->number() == 0)) continue;
    run.has_batches |= operation.several;
    run.has_scans |= operation.access == Access::scan;
    run.has_reads |= operation.access == Access::read || operation.access == Access::scan;
    run.has_writes |=
        operation.access == Access::write || operation.access == Access::read_and_write;
    run.has_updates |= operation.updates || operation.access == Access::read_and_write;
  }
}

void add_traits_of_keys(const ReadReport& report, RunTraits& run) {
  bool is_unique = false;
  std::size_t key_columns = 0;
  for (const ResolvedValue& v : report.values) {
    if (!v.pointer.starts_with("/table/")) continue;
    run.has_sort_key |= v.pointer.ends_with("/sort_key") && v.value != "[]";
    run.has_global_index |= v.pointer.starts_with("/table/indexes/") &&
                            v.pointer.ends_with("/kind") && value_text(v.value) != "local";
    run.has_local_index |= v.pointer.contains("/indexes/") && v.pointer.ends_with("/kind") &&
                           value_text(v.value) == "local";
    if (v.pointer != "/table/shard_key" && v.pointer != "/table/sort_key") continue;
    const JsonValue key = parse_json(v.value, v.pointer);
    if (v.pointer == "/table/shard_key") key_columns = key.elements.size();
    for (const JsonValue& column : key.elements) {
      const std::string path = "/table/columns/" + escape_pointer_segment(column.text);
      is_unique |= resolved_json_at(report, path + "/kind") != R"("values")";
    }
  }
  run.has_compound_key = key_columns > 1;
  run.rows_share_key = key_columns > 0 && !is_unique;
}

RunTraits traits_of_run(const ReadScenario& read, const JsonValue& config) {
  RunTraits run{.setting = [&read](std::string_view pointer) {
    const std::string_view json = resolved_json_at(read.report, pointer);
    return json.starts_with('"') ? parse_json(json, "setting").text : std::string{json};
  }};
  add_traits_of_faults(read.scenario, run);
  add_traits_of_operations(read, config, run);
  add_traits_of_keys(read.report, run);
  run.coalesces_reads = std::ranges::any_of(read.report.values, [](const ResolvedValue& v) {
    return v.pointer.starts_with("/store/mitigations/") && v.value == R"("coalescing")";
  });
  return run;
}

}  // namespace

std::vector<AppliedOmission> omissions_of(const ConfigFile& config) {
  std::vector<AppliedOmission> all;
  for (const ProductOmission& omission : product_omissions()) {
    all.push_back(
        {{}, std::string{omission.what}, std::string{omission.when.text}, omission.error_text()});
  }
  for (const Point& point : config.points) {
    const bool may_name_product = value_at(point.config, "/product") != nullptr ||
                                  value_at(point.config, "/cluster/node/database") != nullptr ||
                                  value_at(point.config, "/store/shards") != nullptr;
    if (point.replication > 0 || !may_name_product) continue;
    const ReadScenario read =
        read_scenario(point.config, config.file, config.folder, *config.registries);
    if (read.scenario.study() != nullptr) continue;
    const ClusterConfig& cluster = read.scenario.cluster;
    const bool is_generic = cluster.product->is_generic();
    if (is_generic && cluster.node.product == nullptr) continue;
    const std::string_view name =
        is_generic ? database_presets()[cluster.node.database].name : cluster.product->name;
    const RunTraits run = traits_of_run(read, point.config);
    for (std::size_t i = 0; i < all.size(); ++i) {
      const ProductOmission& omission = product_omissions()[i];
      if (std::ranges::contains(omission.product_names(), name) &&
          (!is_generic || omission.is_of_server) && omission.when.holds(run))
        append_unique(all[i].products, std::string{name});
    }
  }
  std::erase_if(all, [](const AppliedOmission& applied) { return applied.products.empty(); });
  return all;
}

std::string AppliedOmission::line() const {
  return fmt::format("Not modeled in {}: {} ({})", fmt::join(products, ", "), what, errs);
}

nlohmann::ordered_json not_modeled_json(const std::vector<AppliedOmission>& omissions) {
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const AppliedOmission& o : omissions) {
    for (const std::string& product : o.products)
      all.push_back({{"product", product}, {"what", o.what}, {"when", o.when}, {"errs", o.errs}});
  }
  return all;
}

std::vector<AppliedOmission> omissions_from_json(const nlohmann::ordered_json& not_modeled) {
  std::vector<AppliedOmission> all;
  for (const nlohmann::ordered_json& o : not_modeled)
    all.push_back(
        {{o.value("product", "")}, o.value("what", ""), o.value("when", ""), o.value("errs", "")});
  return all;
}

nlohmann::ordered_json take_not_modeled(nlohmann::ordered_json& setup) {
  if (!setup.contains("not_modeled")) return {};
  nlohmann::ordered_json list = std::move(setup["not_modeled"]);
  setup.erase("not_modeled");
  return list;
}

}  // namespace shardsim
