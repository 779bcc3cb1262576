#include "models/table/table_advice.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "sim/config/json_value.h"
#include "sim/config/readable.h"

namespace shardsim {

namespace {

/// With k equal keys per node, random placement gives the most loaded of n nodes about 1 + sqrt(2
/// ln(n) / k) times the mean (Raab and Steger, Balls into bins, RANDOM 1998): 1.7 for k = 10 and n
/// = 12.
constexpr double kMinKeysPerNode = 10;

std::string join_key_columns(const std::vector<std::string>& key) {
  return fmt::format("{}", fmt::join(key, " + "));
}

std::string key_columns_as_json(const std::vector<std::string>& key) {
  std::vector<std::string> quoted;
  for (const std::string& name : key)
    quoted.push_back(compact_json_text(JsonValue::of_string(name)));
  return fmt::format("[{}]", fmt::join(quoted, ", "));
}

/// The JSON pointer of the columns of a layout.
std::string key_setting_path(const TablePlan& plan, std::size_t key_layout_index) {
  if (key_layout_index == 0) return "/table/shard_key";
  return fmt::format("/table/indexes/{}/columns",
                     &plan.global_index_config(key_layout_index) - plan.config().indexes.data());
}

void add_partition_key_warnings(const TablePlan& plan, std::size_t index,
                                const TableDeployment& deployment, bool has_inserts,
                                std::vector<Problem>& problems) {
  const TableConfig& config = plan.config();
  const KeyLayout& layout = plan.key_layouts()[index];
  const std::string key = join_key_columns(config.partition_keys()[index]);
  const auto warn = [&](std::string what, std::string instead) {
    problems.push_back({Problem::Kind::warning, key_setting_path(plan, index), std::move(what),
                        std::move(instead)});
  };
  const double enough = kMinKeysPerNode * deployment.nodes;
  const double open = layout.partition_keys_receiving_inserts();
  if (has_inserts && deployment.range_placement &&
      config.columns[layout.shard_key_column_indexes()[0]].is_monotonic()) {
    warn(fmt::format("the key {} only grows, so range placement sends new values to the last "
                     "partition",
                     key),
         "start the key with a column that spreads the inserts");
  } else if (has_inserts && open < enough && open < layout.key_count()) {
    warn(fmt::format("the key {} only grows: at any time, all inserts go to {}", key,
                     open == 1 ? "one partition" : fmt::format("{:.0f} partitions", open)),
         "add a column with many values");
  } else if (layout.key_count() < enough) {
    warn(fmt::format("the key {} has too few values to balance {} nodes: {:.0f}", key,
                     deployment.nodes, layout.key_count()),
         fmt::format("at least {:.0f}; add a column with many values", enough));
  } else if (const double share = layout.largest_partition_row_fraction();
             index == 0 && !config.pin.on && share * deployment.nodes > deployment.replicas) {
    problems.push_back(
        {Problem::Kind::note, key_setting_path(plan, index),
         fmt::format("the largest value of {} has {} of the rows, so its nodes hold at least "
                     "{:.2g} times the mean",
                     key, readable_percent(share), share * deployment.nodes / deployment.replicas),
         "split it (/table/split), or add a column to the key"});
  }
}

/// The keys that cover a query: each of its columns, and all of them together with and without
/// time.
std::vector<std::vector<std::string>> candidate_keys_for_query(const TableConfig& config,
                                                               const QueryConfig& query) {
  std::vector<std::vector<std::string>> keys;
  if (query.insert || query.where.empty()) return keys;
  for (const std::string& name : query.where) keys.push_back({name});
  std::vector<std::string> all = query.where;
  if (all.size() > 1 && all.size() <= TableConfig::kMaxKeyColumns) keys.push_back(all);
  if (query.last && all.size() < TableConfig::kMaxKeyColumns) {
    const auto time = std::ranges::find(config.columns, ColumnKind::time, &ColumnConfig::kind);
    all.push_back(config.column_names[static_cast<std::size_t>(time - config.columns.begin())]);
    keys.push_back(all);
  }
  return keys;
}

void add_hot_value_mitigations(const TablePlan& plan, const TableDeployment& deployment,
                               std::vector<CandidateChange>& candidates) {
  const std::size_t column = plan.key_layouts()[0].shard_key_column_indexes()[0];
  if (plan.config().columns[column].kind != ColumnKind::values) return;
  const ValueDistribution& values = plan.row_model().column_value_distribution(column);
  // A value is large from half of a node's fair share.
  std::uint64_t large = 0;
  while (large < values.size() &&
         values.value_at_popularity_rank(large).share * deployment.nodes > 0.5)
    ++large;
  if (large == 0) return;
  const std::string& name = plan.config().column_names[column];
  for (const int into : {4, 16}) {
    candidates.push_back(
        {fmt::format("split the largest {} of {} {} ways", large, name, into),
         {{"/table/split", fmt::format(R"({{ "values": {}, "into": {} }})", large, into)}}});
  }
  candidates.push_back(
      {fmt::format("pin the largest {}", name), {{"/table/pin", R"({ "values": 1 })"}}});
}

}  // namespace

std::vector<Problem> shard_key_warnings(const TablePlan& plan, const TableDeployment& deployment,
                                        bool has_inserts) {
  std::vector<Problem> problems;
  if (deployment.nodes <= deployment.replicas) return problems;  // every node has every row
  for (std::size_t i = 0; i < plan.key_layouts().size(); ++i) {
    add_partition_key_warnings(plan, i, deployment, has_inserts, problems);
  }
  const TableConfig& config = plan.config();
  if (config.pin.on && config.pin.nodes > deployment.replicas && !config.split.on &&
      config.shard_key.size() == 1) {
    problems.push_back(
        {Problem::Kind::warning, "/table/pin/nodes",
         fmt::format("a pinned value is one partition, which uses only {} of its {} nodes",
                     deployment.replicas, config.pin.nodes),
         "split it too (/table/split)"});
  }
  return problems;
}

std::vector<CandidateChange> shard_key_candidates(const TablePlan& plan,
                                                  const TableDeployment& deployment) {
  const TableConfig& config = plan.config();
  std::vector<CandidateChange> all;
  const auto add = [&](CandidateChange change) {
    if (std::ranges::count(all, change.name, &CandidateChange::name) == 0) {
      all.push_back(std::move(change));
    }
  };
  for (std::size_t op = 0; op < config.queries.size(); ++op) {
    const std::vector<std::vector<std::string>> keys =
        candidate_keys_for_query(config, config.queries[op]);
    for (const std::vector<std::string>& key : keys) {
      if (key == config.shard_key) continue;
      add({"shard key " + join_key_columns(key),
           {{"/table/shard_key", key_columns_as_json(key)}},
           "nearly all data has to move once"});
    }
    if (keys.empty() || plan.query_plan(op).path == AccessPath::key) continue;
    add({"global index on " + join_key_columns(keys.back()),
         {{"/table/indexes/-",
           fmt::format(R"({{ "columns": {} }})", key_columns_as_json(keys.back()))}}});
  }
  add_hot_value_mitigations(plan, deployment, all);
  return all;
}

}  // namespace shardsim
