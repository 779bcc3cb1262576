#include "models/table/table_fit.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "sim/config/config_writer.h"
#include "sim/config/readable.h"
#include "sim/records/table_assumptions.h"

namespace shardsim {

namespace {

const char* describe_distinct_value_source(const FileProfile& facts) {
  return is_sample_of_table(facts)
             ? "distinct values are estimated for the whole table (Chao1); too low if skewed"
             : "the columns have only the values that occur in the file";
}

/// Values often identify people, so they appear only with --names; a replay needs their hashes.
JsonValue fitted_value_distribution(const FileProfile::Column& column, const FitInput& input) {
  const double exponent = round_significant(column.exponent, 3);
  if (column.hottest.empty()) {
    if (exponent > 0) return json_object({{"zipf", json_number(exponent)}});
    return json_string("uniform");
  }
  JsonValue values = json_list();
  for (const FileProfile::HotKey& value : column.hottest) {
    values.elements.push_back(json_object(
        {{"name", input.keeps_names ? json_string(value.name) : JsonValue{}},
         {"hash", input.replays ? json_string(fmt::format("{:016x}", value.hash)) : JsonValue{}},
         // Rounded down, so that the shares add up to at most 1.
         {"share", json_number(std::max(1.0, std::floor(value.share * 1e6)) / 1e6)}}));
  }
  return json_object(
      {{"measured", json_object({{"exponent", json_number(exponent)}, {"hottest", values}})}});
}

JsonValue fitted_column(const FileProfile::Column& column, const FitInput& input) {
  const auto count = [](double x) { return json_number(std::nearbyint(x)); };
  if (column.unique && !column.grows && column.top.share >= 0.01 && !column.hottest.empty()) {
    return json_object({{"kind", json_string("unique")},
                        {"distribution", fitted_value_distribution(column, input)}});
  }
  if (column.unique) return json_string(column.grows ? "growing" : "unique");
  if (column.grows) {
    return json_object({{"kind", json_string("growing")},
                        {"distinct", count(distinct_values_in_table(column, input.profile))}});
  }
  return json_object({{"distinct", count(column.distinct)},
                      {"within", column.within.empty() ? JsonValue{} : json_string(column.within)},
                      {"distribution", fitted_value_distribution(column, input)}});
}

JsonValue fitted_query(const FileProfile::Query& query) {
  const JsonValue yes = JsonValue::of_bool(true);
  if (query.effect == OperationEffect::insert) return json_object({{"insert", yes}});
  if (query.effect == OperationEffect::update)
    return json_object({{"update", yes}, {"where", json_names(query.where)}});
  return json_object(
      {{"where", json_names(query.where)}, {"rows", json_number(std::nearbyint(query.rows))}});
}

/// What the config assumes about a query: "is a read, returns 20 rows". Empty if nothing.
std::string describe_query_assumptions(const FileProfile::Query& query) {
  const bool insert = query.effect == OperationEffect::insert;
  std::vector<std::string> parts;
  if (query.effect_assumed) parts.emplace_back(insert ? "is an insert" : "is a read");
  if (query.rows_assumed)
    parts.push_back(fmt::format("returns {:.0f} row{}", query.rows, query.rows == 1 ? "" : "s"));
  for (const auto& [column, share] : query.partly_filled) {
    if (insert) break;
    parts.push_back(fmt::format("{} fixes {} (filled in {})", share >= 0.5 ? "always" : "never",
                                compact_json_text(json_string(column)), readable_percent(share)));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

/// Request counts, such as those of tenants, name no row. Their requests are assumed to read one
/// row by this further column. Empty for other files.
std::string synthetic_row_id_column_name(const FileProfile& facts) {
  if (!facts.operation.empty() || facts.weight.empty()) return "";
  std::string name = "row_id";
  while (std::ranges::contains(facts.columns, name)) name += '_';
  return name;
}

bool has_only_inserts(const FileProfile& facts) {
  return std::ranges::count(facts.queries, OperationEffect::insert, &FileProfile::Query::effect) ==
         std::ssize(facts.queries);
}

JsonValue fitted_table_section(const FitInput& input) {
  const FileProfile& facts = input.profile;
  JsonMembers columns;
  for (const FileProfile::Column& column : facts.profiles) {
    if (column.in_table) columns.emplace_back(column.name, fitted_column(column, input));
  }
  if (!facts.time.empty()) columns.emplace_back(facts.time, json_string("time"));
  const std::string id = synthetic_row_id_column_name(facts);
  if (!id.empty()) columns.emplace_back(id, with_comment(json_string("unique"), "assumed"));
  JsonValue queries = json_object({});
  for (FileProfile::Query query : facts.queries) {
    if (!id.empty()) query.where.push_back(id);
    const std::string assumed = describe_query_assumptions(query);
    queries.members.emplace_back(
        query.name,
        with_comment(fitted_query(query), assumed.empty() ? "" : "assumed: " + assumed));
  }
  if (has_only_inserts(facts)) {
    queries.comment = fmt::format(
        "assumed: no reads. Add yours to queries and mix, such as\n\"lookup\": {}",
        compact_json_text(fitted_query(
            {.effect = OperationEffect::read, .where = facts.shard_keys.back(), .rows = 20})));
  }
  return json_object(
      {{"rows", with_comment(json_number(assumed_table_rows(facts)), "assumed")},
       {"row_size",
        facts.sizes ? with_comment(json_number(std::max(1.0, std::nearbyint(facts.sizes->mean))),
                                   fmt::format("assumed: the mean of \"{}\"", facts.size))
                    : with_comment(json_string("1KB"), "assumed")},
       {"columns", with_comment(json_object(std::move(columns)),
                                fmt::format("assumed: {}", describe_distinct_value_source(facts)))},
       {"queries", queries},
       {"shard_key", json_names(facts.shard_keys[0])}});
}

JsonValue fitted_shard_key_sweep(const FitInput& input) {
  const FileProfile& facts = input.profile;
  std::vector<JsonValue> keys;
  for (const std::vector<std::string>& key : facts.shard_keys) {
    if (input.product.keys.can_hash(key.size())) keys.push_back(json_names(key));
  }
  if (keys.size() > 1)
    return json_object({{"grid", json_object({{"/table/shard_key", json_list(keys)}})}});
  const double shards = input.shards;
  const FileProfile::Column& key =
      *std::ranges::find(facts.profiles, facts.shard_keys[0][0], &FileProfile::Column::name);
  const auto large = static_cast<double>(std::ranges::count_if(
      key.hottest, [&](const auto& value) { return value.share * shards > 1; }));
  if (large == 0 || key.unique || key.grows) return {};
  const auto isolate = [&](const char* setting, const char* member, double count) {
    return json_object(
        {{setting, json_object({{"values", json_number(large)}, {member, json_number(count)}})}});
  };
  std::vector<std::string> names{"hashed", "largest split"};
  std::vector points{json_object({{"/table/shard_key", keys.at(0)}}),
                     isolate("/table/split", "into", 4 * shards)};
  // Pinned and shared nodes each hold all replicas.
  const double replicas = input.replicas;
  const double own_nodes =
      std::max(replicas, std::round(key.top.share * shards) * input.nodes_per_shard);
  if (large * own_nodes + replicas <= shards * input.nodes_per_shard) {
    names.emplace_back("largest pinned");
    points.push_back(isolate("/table/pin", "nodes", own_nodes));
  }
  return json_object({{"names", json_names(names)}, {"list", json_list(points)}});
}

std::vector<std::string> fitted_table_assumptions(const FileProfile& facts) {
  std::vector<std::string> all{
      fmt::format("the table has {} rows of {}", readable_count(assumed_table_rows(facts)),
                  facts.sizes ? readable_bytes(facts.sizes->mean) : "1 KB"),
      describe_distinct_value_source(facts)};
  for (const FileProfile::Query& query : facts.queries) {
    const std::string assumed = describe_query_assumptions(query);
    if (!assumed.empty())
      all.push_back((facts.operation.empty() ? "every request" : query.name) + " " + assumed);
  }
  if (has_only_inserts(facts)) {
    all.emplace_back(
        "there are no reads. Add yours to table.queries and workload.mix, since they decide which "
        "shard key is best");
  }
  return all;
}

/// Why the file is a poor basis for choosing a shard key; usually empty.
std::vector<std::string> weak_evidence_warnings(const FileProfile& facts, std::uint32_t shards) {
  std::vector<std::string> all;
  if (facts.time.empty() && facts.operation.empty() && facts.weight.empty()) {
    all.emplace_back(
        "no column has times, operations or request counts, so each row is read as a row of your "
        "table. If it is a request, --time, --operation and --weight name those columns.");
  }
  const auto has_enough_values = [&](const std::vector<std::string>& key) {
    const auto column = std::ranges::find(facts.profiles, key[0], &FileProfile::Column::name);
    return key.size() > 1 ||
           distinct_values_in_table(*column, facts) >= kMinKeyValuesPerNode * shards;
  };
  if (std::ranges::none_of(facts.shard_keys, has_enough_values)) {
    all.push_back(fmt::format(
        "no candidate key has {} values per node, so hashing balances the nodes poorly. "
        "Add a column with more values, such as a user or row id.",
        kMinKeyValuesPerNode));
  }
  return all;
}

}  // namespace

SystemFit fit_table(const FitInput& input) {
  JsonMembers mix;
  for (const FileProfile::Query& query : input.profile.queries)
    mix.emplace_back(query.name, json_number(round_significant(query.share, 4)));
  return {.section = fitted_table_section(input),
          .mix = json_object(std::move(mix)),
          .sweep = fitted_shard_key_sweep(input),
          .assumptions = fitted_table_assumptions(input.profile),
          .warnings = weak_evidence_warnings(input.profile, input.shards)};
}

}  // namespace shardsim
