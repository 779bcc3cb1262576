#include "advisor/plan/plan_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>
#include <span>
#include <string>
#include <vector>

#include "sim/config/readable.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// The number at a JSON pointer; NaN if there is none.
double stored_number(const Json& object, const char* pointer) {
  const Json::json_pointer at{pointer};
  return object.contains(at) && object[at].is_number() ? object[at].get<double>() : NAN;
}

std::string whole_number_cell(double value) {
  return std::isnan(value) ? "-" : fmt::format("{:.0f}", value);
}

class RoleRows {
 public:
  RoleRows(const Json& tables, bool lists_all) : lists_all_(lists_all) {
    for (const Json& table : tables) {
      const std::string role = table.at("role");
      (role == "distributed" ? families_[table.at("family").get<std::size_t>()] : others_[role])
          .push_back(&table);
    }
  }

  TableRoles build() && {
    constexpr std::size_t kMaxFamilies = 4;
    constexpr std::size_t kMaxTablesOfLargestFamily = 10;
    constexpr std::size_t kMaxTablesOfOtherRoles = 4;
    const std::size_t count = listed(families_.size(), kMaxFamilies);
    std::size_t number = 0;
    Tables unlisted;
    for (const auto& [family, tables] : families_) {
      if (++number > count) {
        unlisted.insert(unlisted.end(), tables.begin(), tables.end());
        continue;
      }
      add_rows(fmt::format("family {}", number), tables,
               number == 1 ? kMaxTablesOfLargestFamily : kMaxTablesOfOtherRoles);
    }
    if (!unlisted.empty()) {
      roles_.table.rows.push_back({fmt::format("{} more families", families_.size() - count),
                                   fmt::format("{} tables", unlisted.size()), size_of(unlisted)});
    }
    for (const auto& [role, tables] : others_)
      add_rows(role == "reference" ? role : "single shard", tables, kMaxTablesOfOtherRoles);
    return std::move(roles_);
  }

 private:
  using Tables = std::vector<const Json*>;

  /// How many of `count` items are listed.
  std::size_t listed(std::size_t count, std::size_t limit) {
    if (lists_all_ || count <= limit + 1) return count;
    roles_.is_abridged = true;
    return limit;
  }

  static double bytes_of(const Json* table) { return stored_number(*table, "/bytes"); }

  static std::string size_of(std::span<const Json* const> tables) {
    double bytes = 0;
    for (const Json* table : tables) bytes += bytes_of(table);
    return readable_bytes(bytes);
  }

  static std::string shard_key_of(const Json& table) {
    std::string text = table.value("shard_key", "");
    if (table.contains("key_from")) text += " (to add)";
    const auto lookups = table.value("lookups", std::vector<std::string>{});
    return lookups.empty() ? text : text + "; lookup " + join_with_commas(lookups);
  }

  void add_rows(const std::string& role, Tables tables, std::size_t limit) {
    std::ranges::stable_sort(tables, std::ranges::greater{}, &bytes_of);
    const std::size_t count = listed(tables.size(), limit);
    for (std::size_t i = 0; i < count; ++i) {
      roles_.table.rows.push_back({i == 0 ? role : "", tables[i]->at("name").get<std::string>(),
                                   readable_bytes(bytes_of(tables[i])), shard_key_of(*tables[i])});
    }
    if (count == tables.size()) return;
    roles_.table.rows.push_back({"", fmt::format("and {} more", tables.size() - count),
                                 size_of(std::span{tables}.subspan(count))});
  }

  bool lists_all_;
  std::map<std::size_t, Tables> families_;
  std::map<std::string, Tables> others_;  ///< by role
  TableRoles roles_{
      {.columns = {{"role"}, {"table"}, {"size", Align::right}, {"shard key"}}, .key_columns = 2}};
};

}  // namespace

DataTable scaling_options_table(const Json& options, bool is_wide) {
  DataTable table{.columns = {{"option"},
                              {"max ops/s", Align::right},
                              {"cores", Align::right},
                              {"data/node", Align::right},
                              {"bottleneck"}}};
  const bool has_growth =
      !options.empty() && !std::isnan(stored_number(options[0], "/months_until_full"));
  if (has_growth) table.columns.push_back({is_wide ? "months until full" : "months", Align::right});
  if (is_wide) table.columns.push_back({"router cores", Align::right});
  for (const Json& option : options) {
    std::vector<TableCell>& row = table.rows.emplace_back();
    row = {option.at("name").get<std::string>(),
           (option.value("confirmed", true) ? "" : "~") +
               readable_count(stored_number(option, "/max_throughput_per_s")),
           whole_number_cell(stored_number(option, "/total_cores")),
           readable_bytes(stored_number(option, "/bytes_per_node")),
           option.value("bottleneck", "")};
    if (has_growth)
      row.emplace_back(whole_number_cell(std::floor(stored_number(option, "/months_until_full"))));
    if (is_wide) row.emplace_back(fmt::format("{:.1f}", stored_number(option, "/router_cores")));
  }
  return table;
}

DataTable plan_changes_table(const Json& plans, bool is_wide) {
  DataTable table{.columns = {{"plan"},
                              {is_wide ? "statements to change" : "to change", Align::right},
                              {"ops/s before", Align::right},
                              {"refused before", Align::right}}};
  if (is_wide) {
    table.columns.push_back({"single-shard before", Align::right});
    table.columns.push_back({"refused after", Align::right});
  }
  for (const Json& plan : plans) {
    const double rate = stored_number(plan, "/unchanged/max_throughput_per_s");
    std::vector<TableCell>& row = table.rows.emplace_back();
    row = {plan.at("name").get<std::string>(),
           whole_number_cell(stored_number(plan, "/changed_statements")),
           std::isfinite(rate) ? "~" + readable_count(rate) : "",
           format_percent(stored_number(plan, "/unchanged/refused_share"))};
    if (!is_wide) continue;
    row.emplace_back(format_percent(stored_number(plan, "/unchanged/reach/single_shard")));
    row.emplace_back(format_percent(stored_number(plan, "/refused_share")));
  }
  return table;
}

TableRoles table_roles(const Json& tables, bool lists_all) {
  return RoleRows{tables, lists_all}.build();
}

Json plan_tables_json(const Json& sharding) {
  const Json& plans = sharding.at("plans");
  const bool has_changes = std::any_of(plans.begin(), plans.end(), [](const Json& plan) {
    return stored_number(plan, "/changed_statements") > 0 ||
           stored_number(plan, "/refused_share") > 0 ||
           stored_number(plan, "/unchanged/refused_share") > 0;
  });
  const Json options = sharding.value("/today/options"_json_pointer, Json::array());
  return {{"options", data_table_json(scaling_options_table(options, true))},
          {"changes", has_changes ? data_table_json(plan_changes_table(plans, true)) : Json{}},
          {"roles", data_table_json(table_roles(plans.at(0).at("tables"), true).table)}};
}

}  // namespace shardsim
