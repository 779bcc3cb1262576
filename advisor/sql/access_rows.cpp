#include "advisor/sql/access_rows.h"

#include <algorithm>
#include <cmath>
#include <map>

namespace shardsim::sql {

namespace {

constexpr double kAssumedLimit = 20;
constexpr double kMaxUnmeasuredRows = 100;
constexpr double kMaxAccessRows = 1e7;

class AccessRowEstimator {
 public:
  AccessRowEstimator(const Statement& statement, const Catalog& catalog, StatementModel& model)
      : statement_(statement),
        translation_(statement.translation),
        catalog_(catalog),
        model_(model),
        is_measured_(statement.result_rows.weight > 0) {}

  void estimate() {
    for (std::size_t b = 0; b < translation_.blocks.size(); ++b)
      bounds_.push_back(bound_of_block(b));
    estimate_matching_rows();
    std::map<std::size_t, std::vector<AccessModel*>> groups;  // by the block that bounds them
    for (AccessModel& access : model_.accesses) {
      if (access.kind != TableAccess::Kind::insert)
        groups[bound_of(access).block].push_back(&access);
    }
    double selected = 1;
    for (const auto& [block, group] : groups)
      selected = std::max(selected, bound_rows(group, bounds_[block]));
    for (AccessModel& access : model_.accesses) {
      if (access.kind == TableAccess::Kind::insert) {
        const double supplied =
            std::max({access.rows, selected, statement_.value_rows.value_or(1)});
        access.rows = std::min(statement_.result_rows.value_or(supplied), kMaxListLength);
      }
      access.rows = std::clamp(std::round(access.rows), 1.0, kMaxAccessRows);
      if (!access.is_aggregate) access.rows_read = access.rows;
    }
  }

 private:
  /// What ends the reading of a block's tables.
  struct Bound {
    std::size_t block{};  ///< the one that sets it
    double rows{};
    double offset{};
    bool reads_all{};
  };

  const Table& table_of(const AccessModel& access) const { return catalog_.tables()[access.table]; }
  const Bound& bound_of(const AccessModel& access) const {
    return bounds_[translation_.accesses[static_cast<std::size_t>(&access - model_.accesses.data())]
                       .block];
  }

  Bound bound_of_block(std::size_t b) const {
    const QueryBlock& block = translation_.blocks[b];
    const double offset = statement_.value_of(block.offset, 0);
    if (b == 0) {
      const double limit = block.limit.is_present ? statement_.value_of(block.limit, kAssumedLimit)
                                                  : kMaxUnmeasuredRows;
      return {0, std::max(1.0, statement_.result_rows.value_or(limit)), offset,
              block.reads_all_rows};
    }
    const Bound& outer = bounds_[block.parent];
    // The limit of a correlated subquery applies to each outer row.
    const bool is_limited =
        !block.is_correlated && (block.limit.is_present || block.offset.is_present);
    if (!is_limited && !block.reads_all_rows) return outer;
    const double assumed = is_measured_ && !outer.reads_all ? outer.rows : kAssumedLimit;
    const double rows = is_limited && block.limit.is_present
                            ? statement_.value_of(block.limit, assumed)
                            : outer.rows;
    return {b, std::max(1.0, rows), offset, block.reads_all_rows};
  }

  /// The rows that match. Columns are independent, except that of several references the finest
  /// implies the others, as a user implies the tenant. `values` has the known join variables.
  double matching_rows(const AccessModel& access,
                       const std::map<std::string, double>& values) const {
    std::map<std::string, double> fixed;  // the number of values, by column
    for (const auto& [column, variable] : access.where) {
      if (variable.starts_with('$')) fixed[column] = 1;
      if (const auto at = values.find(variable); at != values.end()) fixed[column] = at->second;
    }
    if (!access.in.empty()) fixed.try_emplace(access.in, access.list_length);
    const Table& table = table_of(access);
    double rows = table.rows;
    double finest_reference = 1;
    double max_values = 1;
    for (const auto& [column, count] : fixed) {
      const double share = std::min(1.0, count / table.find_column(column)->distinct);
      const bool is_reference = table.foreign_key_with(column) != nullptr &&
                                !std::ranges::contains(table.primary_key.columns, column);
      if (is_reference) finest_reference = std::min(finest_reference, share);
      if (!is_reference) rows *= share;
      max_values = std::max(max_values, count);
    }
    for (const UniqueKey* key : table.unique_keys()) {
      if (std::ranges::all_of(key->columns, [&](auto& column) { return fixed.contains(column); }))
        return std::min(max_values, table.rows);
    }
    return std::max(rows * finest_reference, 1.0);
  }

  /// Joins the tables in the order of their matching rows, as a query planner would. A table passes
  /// all its values to those with the same bound, but only the remaining ones to others.
  void estimate_matching_rows() {
    std::vector<AccessModel*> open;
    for (AccessModel& access : model_.accesses) {
      if (access.kind != TableAccess::Kind::insert) open.push_back(&access);
    }
    const auto remaining = [this](const AccessModel* access) {
      const Bound& bound = bound_of(*access);
      return bound.reads_all ? access->rows : std::min(access->rows, bound.rows);
    };
    std::map<std::size_t, std::map<std::string, double>> values;  // by bound and variable
    while (!open.empty()) {
      for (AccessModel* access : open)
        access->rows = matching_rows(*access, values[bound_of(*access).block]);
      const auto best = std::ranges::min_element(open, {}, [&](const AccessModel* access) {
        return bound_of(*access).block == 0 ? access->rows : remaining(access);
      });
      for (auto& [block, known] : values) {
        for (const auto& [column, variable] : (*best)->where) {
          if (!variable.starts_with('$'))
            known.try_emplace(variable,
                              block == bound_of(**best).block ? (*best)->rows : remaining(*best));
        }
      }
      open.erase(best);
    }
  }

  /// Replaces the matching rows of tables that share a bound. Returns the rows of their result.
  double bound_rows(const std::vector<AccessModel*>& group, const Bound& bound) {
    AccessModel& largest = *std::ranges::max(group, {}, &AccessModel::rows);
    const double matching = largest.rows;
    const bool aggregates =
        bound.reads_all && largest.kind == TableAccess::Kind::read && matching > 1;
    const double selectivity = largest.has_other_filters ? kAssumedSelectivity : 1;
    const double aggregated = std::max(1.0, matching * selectivity);
    if (!is_measured_ && matching > 1) model_.assumes_rows = true;
    for (AccessModel* access : group) {
      // The other filters pick a row among the matching ones, so the updates don't share a lock.
      if (access->kind == TableAccess::Kind::update && access->has_other_filters &&
          access->rows > 1)
        access->selectivity = kAssumedSelectivity;
      access->rows = std::min(access->rows, aggregates ? std::min(aggregated, kMaxListLength)
                                                       : bound.rows + bound.offset);
    }
    if (aggregates) {
      largest.is_aggregate = true;
      largest.selectivity = selectivity;
      largest.rows_read = aggregated;
      largest.rows = is_measured_ ? bound.rows : 1;
      if (selectivity < 1) model_.assumes_selectivity = true;
    } else if ((is_measured_ && bound.block == 0) || (bound.offset > 0 && matching > 1)) {
      largest.rows = std::min(bound.rows + bound.offset, table_of(largest).rows);
    }
    return std::min(matching, bound.rows);
  }

  const Statement& statement_;
  const Translation& translation_;
  const Catalog& catalog_;
  StatementModel& model_;
  bool is_measured_;
  std::vector<Bound> bounds_;  ///< by block
};

}  // namespace

void estimate_access_rows(const Statement& statement, const Catalog& catalog,
                          StatementModel& model) {
  AccessRowEstimator{statement, catalog, model}.estimate();
}

}  // namespace shardsim::sql
