#include "advisor/sql/statement_costs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "advisor/sql/json_members.h"

namespace shardsim::sql {

namespace {

/// An index lookup, which each subrequest repeats. Measured: 13 to 17 µs on PostgreSQL 15.
constexpr double kLookupUsPerTable = 15;

JsonValue json_microseconds(double us) {
  constexpr double kDayUs = 86'400e6;
  us = std::min(us, kDayUs);
  return json_string(us < 100 ? fmt::format("{:.1f}us", us) : fmt::format("{:.0f}us", us));
}

bool finds_row_by_unique_key(const AccessModel& access, const Catalog& catalog) {
  const auto is_bound = [&](const std::string& column) {
    return column == access.in ||
           std::ranges::contains(access.where, column, &VariablesByName::value_type::first);
  };
  return access.kind == TableAccess::Kind::insert ||
         std::ranges::any_of(
             catalog.tables()[access.table].unique_keys(),
             [&](const UniqueKey* key) { return std::ranges::all_of(key->columns, is_bound); });
}

/// The most CPU time that an execution is taken to have; infinite if it waits for no row lock.
/// Without the fastest execution, only lookups by unique keys are known to be fast.
double execution_limit_us(const Statement& statement, const StatementModel& model,
                          const Catalog& catalog) {
  const auto locks = [](const TableAccess& a) {
    return (a.kind == TableAccess::Kind::update || a.is_upsert || !a.lock.empty()) &&
           !a.skips_locked;
  };
  const auto is_lookup = [&](const AccessModel& a) { return finds_row_by_unique_key(a, catalog); };
  const std::optional<double>& fastest_ms = statement.times.fastest_ms;
  if (std::ranges::none_of(statement.translation.accesses, locks) ||
      (!fastest_ms && !std::ranges::all_of(model.accesses, is_lookup)))
    return HUGE_VAL;
  return std::max(kLockingLimitFactor * 1e3 * fastest_ms.value_or(0), kLockingLimitUs) *
         std::max(statement.result_rows.value_or(1), 1.0);
}

}  // namespace

JsonValue StatementCosts::add(const std::string& name, const Statement& statement,
                              const StatementModel& model, const Catalog& catalog) {
  const Statement::Times& times = statement.times;
  if (!(times.execution_ms.sum > 0)) {
    ++unmeasured;
    return {};
  }
  ++measured;
  const double elapsed_us = 1e3 * times.execution_ms.value_or(0);
  const double io_us = std::min(1e3 * times.io_ms.value_or(0), elapsed_us);
  const double execution_us =
      std::min(elapsed_us - io_us, execution_limit_us(statement, model, catalog));
  const auto tables = static_cast<double>(model.accesses.size());
  const double planning_us =
      1e3 * times.planning_ms.value_or(1e-3 * kAssumedPlanningUsPerTable * tables);
  const double planned =
      has_planning_times_ ? std::min(times.planning_ms.weight / times.execution_ms.weight, 1.0) : 1;
  if (!has_planning_times_) ++with_assumed_planning;
  if (execution_us < elapsed_us - io_us) ++with_lock_waits;

  const double all_calls_s = 1e-6 * statement.calls;
  const double own_cpu_s = all_calls_s * (execution_us + planned * planning_us);
  cpu_s += own_cpu_s;
  execution_s += all_calls_s * elapsed_us;
  io_wait_s += all_calls_s * io_us;
  lock_wait_s += all_calls_s * (elapsed_us - io_us - execution_us);
  if (own_cpu_s > costliest_cpu_s) {
    costliest_cpu_s = own_cpu_s;
    costliest = name;
  }

  longest_mean_s = std::max(longest_mean_s, 1e-6 * execution_us);

  const double per_subrequest_us = std::min(execution_us, kLookupUsPerTable * tables);
  JsonValue cost;
  put(cost, "per_subrequest", json_microseconds(per_subrequest_us));
  put(cost, "for_rows", json_microseconds(execution_us - per_subrequest_us));
  put(cost, "planning", json_microseconds(planning_us));
  if (planned < 1) put(cost, "planned", json_fraction(planned));
  return cost;
}

}  // namespace shardsim::sql
