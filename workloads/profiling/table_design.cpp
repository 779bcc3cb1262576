#include "workloads/profiling/table_design.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <tuple>

#include "sim/engine/error.h"
#include "sim/records/file_read.h"
#include "sim/records/table_assumptions.h"
#include "workloads/profiling/log_columns.h"

namespace shardsim::workloads {

namespace {

using ColumnFacts = FileProfile::Column;
using QueryFacts = FileProfile::Query;

constexpr std::size_t kMaxTableColumns = 30;  ///< the system takes 32, with a time and a row id
constexpr std::size_t kMaxShardKeys = 8;
constexpr std::size_t kMaxSingleColumnKeys = 5;  ///< if there are pairs to fill the rest
constexpr double kAssumedListRows = 20;

class TableDesigner {
 public:
  TableDesigner(const ProfileRequest& request, const FileLayout& layout,
                const TableProfiler& profiler, FileProfile& facts)
      : request_(request),
        layout_(layout),
        profiler_(profiler),
        facts_(facts),
        columns_(facts.profiles) {}

  void profile_columns() {
    for (std::size_t i = 0; i < layout_.uses.size(); ++i) {
      ColumnUse& use = facts_.uses[i];
      ColumnFacts& column = columns_.emplace_back(profiler_.column_value_statistics(i));
      column.name = use.name;
      values_in_file_.push_back(column.distinct);
      const bool chosen = use.role == "key";
      if (!use.role.empty() && !chosen && use.name != layout_.trace.columns.order_id) continue;
      ColumnPreview cells = profiler_.sample_column_cells(i);
      cells.name = use.name;
      const std::string objection =
          use.name.empty()                                                 ? "no name"
          : std::ranges::count(columns_, use.name, &ColumnFacts::name) > 1 ? "its name is taken"
          : column.distinct == 1                                           ? "constant"
          : chosen && column.distinct > 0                                  ? ""
                                          : why_unsuitable_as_shard_key(cells);
      use.role = objection.empty() ? "column" : "";
      if (objection.empty()) modeled_.push_back(i);
      if (use.note.empty()) use.note = objection;
    }
    std::ranges::stable_sort(modeled_, std::greater<>{}, [&](std::size_t i) {
      return std::pair{is_designated_key_column(i), columns_[i].distinct};
    });
    for (; modeled_.size() > kMaxTableColumns; modeled_.pop_back()) {
      facts_.uses[modeled_.back()] = {.name = columns_[modeled_.back()].name,
                                      .note = "too many columns"};
    }
    std::ranges::sort(modeled_);
    for (const std::size_t i : modeled_) columns_[i].in_table = true;
    if (!modeled_.empty()) return;
    throw UsageError(fmt::format("{}: no column could be a shard key: {}. --key names one",
                                 request_.file, describe_column_uses(facts_.uses)));
  }

  void derive_queries_from_operations(
      const std::vector<std::pair<std::string, double>>& operations) {
    std::size_t max_filled = 0;
    for (const auto& [name, requests] : operations) {
      QueryFacts query{.name = name,
                       .share = requests / facts_.requests,
                       .effect = classify_operation_by_name(name)};
      for (const std::size_t i : modeled_) {
        const double filled =
            profiler_.requests_with_nonempty_cell(facts_.queries.size(), i) / requests;
        if (filled >= 0.5) query.where.push_back(columns_[i].name);
        if (filled > 0.05 && filled < 0.95)
          query.partly_filled.emplace_back(columns_[i].name, filled);
      }
      max_filled = std::max(max_filled, query.where.size());
      facts_.queries.push_back(std::move(query));
    }
    const bool has_insert =
        std::ranges::contains(facts_.queries, OperationEffect::insert, &QueryFacts::effect);
    for (QueryFacts& query : facts_.queries) {
      if (query.effect != OperationEffect::unknown && !layout_.trace.columns.client.empty())
        continue;
      query.effect_assumed = true;
      if (query.effect != OperationEffect::unknown) continue;
      // A row that has every column is a new row; one that has only some looks rows up.
      const bool whole_row = query.where.size() == (has_insert ? modeled_.size() : max_filled);
      query.effect = whole_row ? OperationEffect::insert : OperationEffect::read;
    }
  }

  /// Ids are judged by the rows that create them, since other operations repeat them.
  void infer_column_uniqueness_and_dependencies() {
    for (const std::size_t i : modeled_) {
      std::size_t source = TableProfiler::kAllOperations;
      double max_requests = 30;  // fewer inserts may lack repeats by chance
      for (std::size_t q = 0; q < facts_.queries.size(); ++q) {
        const double requests = profiler_.requests_with_nonempty_cell(q, i);
        if (facts_.queries[q].effect != OperationEffect::insert || requests <= max_requests)
          continue;
        max_requests = requests;
        source = q;
      }
      // A row with a count is the total of a value, so it says nothing about repeats.
      if (!layout_.trace.columns.weight.empty()) continue;
      columns_[i].unique = profiler_.has_unique_values(i, source);
      columns_[i].grows =
          (facts_.times || columns_[i].unique) && profiler_.increases_over_time(i, source);
    }
    std::vector<std::size_t> ordinary = modeled_;
    std::erase_if(ordinary, [&](std::size_t i) { return columns_[i].unique || columns_[i].grows; });
    std::ranges::stable_sort(ordinary, {}, [&](std::size_t i) { return columns_[i].distinct; });
    for (std::size_t child = 0; child < ordinary.size(); ++child) {
      for (std::size_t parent = child; parent-- > 0;) {  // the finest parent first
        if (!profiler_.has_functional_dependency(ordinary[child], ordinary[parent])) continue;
        columns_[ordinary[child]].within = columns_[ordinary[parent]].name;
        break;
      }
    }
  }

  /// Adds the values that the file lacks. A column keeps at least as many values as its parent.
  void estimate_distinct_values_in_table() {
    if (!is_sample_of_table(facts_)) return;
    std::vector<std::size_t> parents_first = modeled_;
    std::ranges::stable_sort(parents_first, {}, [&](std::size_t i) { return values_in_file_[i]; });
    for (const std::size_t i : parents_first) {
      ColumnFacts& column = columns_[i];
      if (column.unique || column.grows) continue;
      column.distinct =
          std::min(std::round(column.distinct * (1 + profiler_.unseen_per_seen_value(i))),
                   assumed_table_rows(facts_));
      if (!column.within.empty()) {
        const auto parent = std::ranges::find(columns_, column.within, &ColumnFacts::name);
        column.distinct = std::max(column.distinct, parent->distinct);
      }
      if (column.distinct == values_in_file_[i]) continue;
      add_remark(i, format_with_commas(static_cast<std::uint64_t>(values_in_file_[i])) +
                        " distinct in the file");
    }
  }

  void estimate_rows_returned_per_query() {
    const auto counts = std::ranges::find(columns_, layout_.returned_rows, &ColumnFacts::name);
    for (std::size_t q = 0; q < facts_.queries.size(); ++q) {
      QueryFacts& query = facts_.queries[q];
      if (query.effect != OperationEffect::read) continue;
      const double mean = layout_.returned_rows.empty()
                              ? NAN
                              : profiler_.column_mean_for_operation(
                                    q, static_cast<std::size_t>(counts - columns_.begin()));
      const bool one_row = std::ranges::any_of(modeled_, [&](std::size_t i) {
        return columns_[i].unique && filters_on_column(query, i);
      });
      query.rows_assumed = std::isnan(mean) && !one_row;
      query.rows = query.rows_assumed
                       ? (layout_.trace.columns.client.empty() ? 1 : kAssumedListRows)
                   : std::isnan(mean) ? 1
                                      : std::max(std::round(mean), 1.0);
    }
  }

  /// A key needs kMinKeyValuesPerNode. One value per node suffices for a single column that a query
  /// fixes or that groups rows by owner, or if no column has more. A pair is worth a run if its
  /// first column alone is too coarse, and if some query fixes both. Keys that more queries fix
  /// come first.
  void choose_shard_keys() {
    using Key = std::vector<std::size_t>;
    const auto nodes = static_cast<double>(request_.nodes);
    const bool has_lookups = single_shard_request_share({}) > 0;
    const bool has_fine_column =
        std::ranges::any_of(modeled_, [&](std::size_t i) { return has_enough_values(i); });
    std::vector<Key> singles;
    std::vector<Key> pairs;
    for (const std::size_t i : modeled_) {
      const ColumnFacts& a = columns_[i];
      if (duplicates_other_column(i)) continue;
      const bool worth_a_run = has_enough_values(i) || !has_fine_column ||
                               groups_rows_by_owner(i) || single_shard_request_share({i}) > 0;
      const bool candidate = a.distinct >= nodes && worth_a_run;
      if (candidate || is_designated_key_column(i)) singles.push_back({i});
      for (const std::size_t j : modeled_) {
        const ColumnFacts& b = columns_[j];
        const bool finer = std::pair{values_in_file_[j], j} > std::pair{values_in_file_[i], i};
        // A category adds nothing to a column that is fine enough by itself.
        if (finer && !b.unique && !a.unique && !duplicates_other_column(j) &&
            a.top.share > 0.5 / nodes &&
            (candidate || !has_enough_values(j) || b.top.share > 0.5 / nodes) &&
            (!has_lookups || single_shard_request_share({i, j}) > 0) &&
            pair_has_enough_values(i, j)) {
          pairs.push_back({i, j});
        }
      }
    }
    const auto merit = [&](const Key& key) {
      const ColumnFacts& first = columns_[key[0]];
      // Among equals, the levels of a hierarchy, such as tenant and user, are the usual keys.
      const bool in_hierarchy = !first.within.empty() ||
                                std::ranges::contains(columns_, first.name, &ColumnFacts::within);
      return std::tuple{is_designated_key_column(key[0]), single_shard_request_share(key),
                        has_enough_values(key[0]),        in_hierarchy,
                        values_in_file_[key[0]],          values_in_file_[key.back()]};
    };
    std::ranges::stable_sort(singles, std::greater<>{}, merit);
    std::ranges::stable_sort(pairs, std::greater<>{}, merit);
    if (singles.empty()) {
      singles.push_back(
          {std::ranges::max(modeled_, {}, [&](std::size_t i) { return columns_[i].distinct; })});
    }
    pairs.resize(
        std::min(pairs.size(), kMaxShardKeys - std::min(singles.size(), kMaxSingleColumnKeys)));
    singles.resize(std::min(singles.size(), kMaxShardKeys - pairs.size()));
    singles.insert(singles.end(), pairs.begin(), pairs.end());
    for (const Key& key : singles) {
      std::vector<std::string>& names = facts_.shard_keys.emplace_back();
      for (const std::size_t i : key) names.push_back(columns_[i].name);
    }
    for (const std::size_t i : modeled_) {
      const auto has_column = [&](const Key& key) { return std::ranges::contains(key, i); };
      if (has_enough_values(i) || std::ranges::any_of(singles, has_column)) continue;
      add_remark(i, fmt::format("under {} values per node", kMinKeyValuesPerNode));
    }
  }

 private:
  void add_remark(std::size_t column, const std::string& remark) {
    std::string& note = facts_.uses[column].note;
    note += (note.empty() ? "" : "; ") + remark;
  }
  double min_key_values() const { return kMinKeyValuesPerNode * request_.nodes; }
  bool has_enough_values(std::size_t column) const {
    return distinct_values_in_table(columns_[column], facts_) >= min_key_values();
  }
  /// Two categories are no key, and codes that depend on each other have few combinations.
  bool pair_has_enough_values(std::size_t coarse, std::size_t fine) const {
    return columns_[fine].distinct > kMaxCategoryValues &&
           (has_enough_values(fine) || profiler_.has_value_pairs(coarse, fine, min_key_values()));
  }
  bool groups_rows_by_owner(std::size_t column) const {
    const std::string& name = columns_[column].name;
    return is_tenant_column_name(name) || std::ranges::any_of(modeled_, [&](std::size_t i) {
             return columns_[i].within == name && has_enough_values(i);
           });
  }
  bool is_designated_key_column(std::size_t column) const {
    return layout_.uses[column].role == "key";
  }
  bool filters_on_column(const QueryFacts& query, std::size_t column) const {
    return std::ranges::contains(query.where, columns_[column].name);
  }
  /// The share of the requests that are reads or updates and fix all columns of the key.
  double single_shard_request_share(const std::vector<std::size_t>& key) const {
    double share = 0;
    for (const QueryFacts& query : facts_.queries) {
      const bool routed =
          std::ranges::all_of(key, [&](std::size_t i) { return filters_on_column(query, i); });
      if (routed && query.effect != OperationEffect::insert) share += query.share;
    }
    return share;
  }
  /// Whether a column is another one under a second name, as user_email is for user_id.
  bool duplicates_other_column(std::size_t column) const {
    return !is_designated_key_column(column) && std::ranges::any_of(modeled_, [&](std::size_t i) {
      return columns_[i].name == columns_[column].within &&
             values_in_file_[i] == values_in_file_[column] &&
             single_shard_request_share({i, column}) == single_shard_request_share({column});
    });
  }

  const ProfileRequest& request_;
  const FileLayout& layout_;
  const TableProfiler& profiler_;
  FileProfile& facts_;
  std::vector<ColumnFacts>& columns_;
  std::vector<std::size_t> modeled_;    ///< the columns that the table has, other than the time
  std::vector<double> values_in_file_;  ///< by column
};

}  // namespace

void infer_table_schema(const ProfileRequest& request, const FileLayout& layout,
                        const TableProfiler& profiler,
                        const std::vector<std::pair<std::string, double>>& operations,
                        FileProfile& facts) {
  TableDesigner designer{request, layout, profiler, facts};
  designer.profile_columns();
  designer.derive_queries_from_operations(operations);
  designer.infer_column_uniqueness_and_dependencies();
  designer.estimate_distinct_values_in_table();
  designer.estimate_rows_returned_per_query();
  designer.choose_shard_keys();
  std::ranges::stable_sort(facts.queries, std::greater<>{}, &QueryFacts::share);
}

}  // namespace shardsim::workloads
