#include "models/table/table_advice.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "models/table/schema/key_domains.h"
#include "sim/config/config_writer.h"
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
  return compact_json_text(json_names(key));
}

/// The JSON pointer of the partition part or the sort part of a key; see KeyShape.
std::string setting_of_key(const Schema& schema, const SchemaPlan& plan, std::size_t table,
                           std::size_t key, bool is_sort_part) {
  const std::string path =
      "/table/" + schema.plan_path(table) +
      (key == 0 ? "" : fmt::format("indexes/{}/", plan[table].indexes[key - 1].number));
  if (is_sort_part || key > 0) return path + (is_sort_part ? "sort_key" : "columns");
  const bool is_compound =
      !schema.config().is_single_table && !plan[table].further_key_columns.empty();
  return path + (is_compound ? "compound_key" : "shard_key");
}

void add_partition_key_warnings(const StoredTables& tables, std::size_t table, std::size_t index,
                                bool has_inserts, std::vector<Problem>& problems) {
  const PlanTarget& target = tables.target();
  const KeyLayout& layout = tables.records(table)[index].layout;
  const std::string setting = setting_of_key(tables.schema(), tables.plan(), table, index, false);
  const SchemaTable& own = layout.rows().table();
  const std::string key = join_key_columns(own.column_names(layout.shape().columns));
  const auto warn = [&](std::string what, std::string instead) {
    problems.push_back({Problem::Kind::warning, setting, std::move(what), std::move(instead)});
  };
  const double enough = kMinKeysPerNode * target.shards;
  const double open = layout.partition_keys_receiving_inserts();
  if (has_inserts && layout.shape().hashed_columns == 0 &&
      layout.rows().column(layout.shape().columns[0]).is_monotonic()) {
    warn(fmt::format("the key {} only grows, so range placement sends new values to the last "
                     "partition",
                     key),
         "start the key with a column that spreads the inserts");
  } else if (has_inserts && open < enough && open < layout.key_count()) {
    warn(fmt::format("the key {} only grows: at any time, all inserts go to {}", key,
                     open == 1 ? "one partition" : fmt::format("{:.0f} partitions", open)),
         "add a column with many values");
  } else if (layout.key_count() < enough) {
    warn(fmt::format("the key {} has too few values to balance {} {}: {:.0f}", key, target.shards,
                     target.nodes_per_shard > 1 ? "shards" : "nodes", layout.key_count()),
         fmt::format("at least {:.0f}; add a column with many values", enough));
  } else if (const double share = layout.largest_partition_row_fraction();
             index == 0 && layout.space().pinned_values == 0 &&
             share * target.nodes > target.replicas) {
    problems.push_back(
        {Problem::Kind::note, setting,
         fmt::format("the largest value of {} has {} of the rows, so its nodes hold at least "
                     "{} times the mean",
                     key, readable_percent(share),
                     plain_number(share * target.nodes / target.replicas, 2)),
         "split it (/table/split), or add a column to the key"});
  }
}

/// The keys that cover a query: each of its columns, and all of them together with and without
/// time.
std::vector<std::vector<std::string>> candidate_keys_for_query(const TableConfig& config,
                                                               const QueryConfig& query) {
  std::vector<std::vector<std::string>> keys;
  std::vector<std::string> all = query.where;
  for (const auto& [name, values] : query.in) all.push_back(name);
  if (query.insert || all.empty()) return keys;
  for (const std::string& name : all) keys.push_back({name});
  if (all.size() > 1 && all.size() <= TableConfig::kMaxKeyColumns) keys.push_back(all);
  if (query.last && all.size() < TableConfig::kMaxKeyColumns) {
    for (const std::string& name : config.columns.names) {
      if (config.columns.find(name)->kind == ColumnKind::time) all.push_back(name);
    }
    keys.push_back(all);
  }
  return keys;
}

/// The change to another shard key. Its columns leave the sort key.
CandidateChange shard_key_change(const TableConfig& config, const std::vector<std::string>& key) {
  CandidateChange change{"shard key " + join_key_columns(key),
                         {{"/table/shard_key", key_columns_as_json(key)}},
                         "nearly all data has to move once"};
  std::vector<std::string> sort = config.sort_key;
  const auto is_repeated = [&](const std::string& name) {
    return std::ranges::contains(key, name) && config.columns.find(name)->kind != ColumnKind::time;
  };
  if (std::erase_if(sort, is_repeated) > 0) {
    change.settings.emplace_back("/table/sort_key", key_columns_as_json(sort));
  }
  return change;
}

void add_product_key_errors(const Schema& schema, const SchemaPlan& plan, std::size_t table,
                            const PlanTarget& target, const DatabaseProduct& product,
                            std::vector<Problem>& all) {
  for (std::size_t k = 0; k <= plan[table].indexes.size(); ++k) {
    const auto object = [&](bool is_sort_part, std::string_view reason, const std::string& fix) {
      if (reason.empty()) return;
      all.push_back({.setting = setting_of_key(schema, plan, table, k, is_sort_part),
                     .what = fmt::format("{} {}", product.name, reason),
                     .instead = fix});
    };
    const KeyShape key{schema.tables()[table], plan[table], k, {.keeps_order = target.keeps_order}};
    const std::string use_hash = "use a hash placement (/store/placement)";
    if (k == 0 && key.hashed_columns == 0 &&
        (schema.config().is_single_table || key.columns.size() > 1)) {
      object(false, product.keys.why_no_ordered_key, use_hash);
    }
    if (key.columns.size() > key.partition_columns) {
      object(true, product.keys.why_no_split_by_sort_key, use_hash + ", or remove the sort key");
    }
    if (key.hashed_columns > 1) {
      object(false, product.keys.why_one_hashed_column,
             "keep one column, and move the others to " +
                 setting_of_key(schema, plan, table, k, true));
    }
  }
}

void add_dedicated_node_errors(const SchemaConfig& config, const PlanTarget& target,
                               std::vector<Problem>& all) {
  const std::uint32_t nodes = config.nodes_per_pinned_value;
  const std::uint32_t replicas = target.replicas;
  const std::uint32_t dedicated = config.pin.values * std::max(nodes, replicas);
  if (nodes > 0 && nodes < replicas) {
    all.push_back(
        {.setting = "/table/pin/nodes",
         .what = fmt::format("{} is less than the replication factor (/store/replication/replicas)",
                             nodes),
         .instead = fmt::format("at least {}", replicas)});
  } else if (nodes % target.nodes_per_shard != 0) {
    all.push_back({.setting = "/table/pin/nodes",
                   .what = fmt::format("{} nodes are not a whole number of shards", nodes),
                   .instead = fmt::format("a multiple of {}", target.nodes_per_shard)});
  } else if (dedicated + replicas > target.nodes) {
    all.push_back({.setting = "/table/pin",
                   .what = fmt::format("{} dedicated nodes and {} for the other rows need {} "
                                       "nodes, but there are {} (/cluster/nodes)",
                                       dedicated, replicas, dedicated + replicas, target.nodes)});
  }
}

/// A plan without such values gets only a warning, since a search compares it with others.
void add_large_value_problems(const Schema& schema, const SchemaPlan& plan, Problem::Kind kind,
                              std::vector<Problem>& all) {
  const SchemaConfig& config = schema.config();
  const bool is_error = kind == Problem::Kind::error;
  for (const auto& [path, own] :
       {std::pair{"/table/split", &config.split}, std::pair{"/table/pin", &config.pin}}) {
    const std::size_t domain = domain_of_large_values(schema, plan, *own);
    if (domain == kNoIndex && own->on && is_error == config.is_single_table) {
      all.push_back(
          {kind, path,
           own->key.empty()
               ? "a shard key that starts with a unique, growing or time column has no large values"
               : fmt::format(R"(no shard key starts with "{}" and has large values)", own->key),
           "shard by a column that many rows share"});
    } else if (domain != kNoIndex && is_error && own->values > schema.domains()[domain].values) {
      all.push_back({kind, std::string{path} + "/values",
                     fmt::format(R"("{}" has only {} values)", key_domain_name(schema, domain),
                                 schema.domains()[domain].values)});
    }
  }
}

}  // namespace

std::vector<Problem> shard_key_warnings(const TableWorkload& workload) {
  const StoredTables& tables = workload.tables();
  const SchemaConfig& config = tables.schema().config();
  const PlanTarget& target = tables.target();
  std::vector<Problem> problems;
  add_large_value_problems(tables.schema(), tables.plan(), Problem::Kind::warning, problems);
  std::vector<double> inserts(tables.plan().size());
  const std::vector<double> shares = workload.call_shares();
  for (std::size_t c = 0; c < shares.size(); ++c) {
    for (const auto& [table, rows] : workload.calls()[c].inserted_rows) inserts[table] += shares[c];
  }
  bool orders_time = false;
  bool hashes_time = false;
  std::size_t pinned_columns = 0;
  for (std::size_t t = 0; t < inserts.size(); ++t) {
    for (std::size_t k = 0; k <= tables.plan()[t].indexes.size(); ++k) {
      const KeyLayout& layout = tables.records(t)[k].layout;
      const KeyShape& key = layout.shape();
      for (std::size_t i = key.hashed_columns; i < key.partition_columns; ++i) {
        orders_time |= layout.rows().column(key.columns[i]).kind == ColumnKind::time;
      }
      hashes_time |= key.bucket != kNoIndex;
      if (layout.space().pinned_values > 0)
        pinned_columns = std::max(pinned_columns, key.columns.size());
      // With no more nodes than replicas, every node has every row.
      if (target.nodes > target.replicas &&
          (config.is_single_table || k > 0 || key.columns.size() > 1)) {
        add_partition_key_warnings(tables, t, k, inserts[t] > 0, problems);
      }
    }
  }
  if (pinned_columns == 1 && config.nodes_per_pinned_value > target.replicas && !config.split.on) {
    problems.push_back(
        {Problem::Kind::warning, "/table/pin/nodes",
         fmt::format("a pinned value is one partition, which uses only {} of its {} nodes",
                     target.replicas, config.nodes_per_pinned_value),
         "split it too (/table/split)"});
  }
  // The table's settings are read before the placement, so SchemaConfig can't tell.
  if (config.time_bucket != SchemaConfig{}.time_bucket && orders_time && !hashes_time) {
    problems.push_back(
        {Problem::Kind::warning, "/table/time_bucket",
         "it changes nothing here: range placement (/store/placement) orders the time column",
         "remove it"});
  }
  return problems;
}

std::vector<Problem> shard_key_errors(const Schema& schema, const PlanTarget& target,
                                      const DatabaseProduct& product) {
  std::vector<Problem> all;
  if (const std::optional<SchemaPlan>& plan = schema.configured_plan()) {
    for (std::size_t t = 0; t < plan->size(); ++t)
      add_product_key_errors(schema, *plan, t, target, product, all);
    add_large_value_problems(schema, *plan, Problem::Kind::error, all);
  }
  if (schema.config().pin.on) add_dedicated_node_errors(schema.config(), target, all);
  return all;
}

void add_large_value_candidates(const Schema& schema, const SchemaPlan& plan,
                                const PlanTarget& target,
                                std::vector<CandidateChange>& candidates) {
  const std::size_t domain = domain_of_large_values(schema, plan, {.on = true});
  if (domain == kNoIndex) return;
  const ValueDistribution values{schema.domains()[domain].distribution,
                                 schema.domains()[domain].values};
  // A value is large from half of a shard's fair share.
  std::uint64_t large = 0;
  while (large < values.size() &&
         values.value_at_popularity_rank(large).share * target.shards > 0.5)
    ++large;
  if (large == 0) return;
  const std::string name = key_domain_name(schema, domain);
  for (const int into : {4, 16}) {
    candidates.push_back(
        {fmt::format("split the largest {} of {} {} ways", large, name, into),
         {{"/table/split", fmt::format(R"({{ "values": {}, "into": {} }})", large, into)}}});
  }
  candidates.push_back(
      {fmt::format("pin the largest {}", name), {{"/table/pin", R"({ "values": 1 })"}}});
}

std::vector<CandidateChange> shard_key_candidates(const TableConfig& config, const Schema& schema,
                                                  const SchemaPlan& plan,
                                                  const PlanTarget& target) {
  std::vector<CandidateChange> all;
  const auto add = [&](CandidateChange change) {
    if (!std::ranges::contains(all, change.name, &CandidateChange::name)) {
      all.push_back(std::move(change));
    }
  };
  for (std::size_t op = 0; op < config.queries.size(); ++op) {
    const std::vector<std::vector<std::string>> keys =
        candidate_keys_for_query(config, config.queries.items[op]);
    for (const std::vector<std::string>& key : keys) {
      if (key != config.shard_key) add(shard_key_change(config, key));
    }
    const CallRoute route = route_call(schema, plan, schema.calls()[op], target);
    if (keys.empty() || route.steps[0].fragments[0].by_key.covers_partition_part) continue;
    add({"global index on " + join_key_columns(keys.back()),
         {{"/table/indexes/-", fmt::format(R"({{ "columns": {}, "kind": "global" }})",
                                           key_columns_as_json(keys.back()))}}});
  }
  return all;
}

}  // namespace shardsim
