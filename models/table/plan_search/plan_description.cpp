#include "models/table/plan_search/plan_description.h"

#include <algorithm>

#include "models/table/plan_search/plan_work.h"
#include "models/table/plan_search/planned_tables.h"
#include "models/table/routing/call_routing.h"

namespace shardsim {

namespace {

/// The text of the call's statements; empty unless all have one.
std::string sql_of_schema_call(const Schema& schema, const SchemaCall& call) {
  std::string sql;
  for (const SchemaStep& step : call.steps) {
    const std::string& own = schema.config().statements.items[step.statement].sql;
    if (own.empty()) return {};
    if (!sql.empty()) sql += sql.ends_with(';') ? " " : "; ";
    sql += own;
  }
  return sql;
}

}  // namespace

ShardingPlan describe_schema_plan(const Schema& schema, const SchemaPlan& plan,
                                  const PlanTarget& target) {
  ShardingPlan result{.tables = describe_planned_tables(schema, plan, target)};
  for (std::size_t t = 0; t < plan.size(); ++t) {
    const std::string path = "/table/" + schema.plan_path(t);
    if (!plan[t].sort_key.empty()) result.further_settings.push_back(path + "sort_key");
    if (plan[t].indexes.size() + plan[t].local_indexes > 0)
      result.further_settings.push_back(path + "indexes");
  }
  if (schema.config().split.on) result.further_settings.emplace_back("/table/split");
  if (schema.config().pin.on) result.further_settings.emplace_back("/table/pin");
  std::vector<CallRoute> routes;
  for (const SchemaCall& call : schema.calls()) {
    const CallRoute& route = routes.emplace_back(route_call(schema, plan, call, target));
    const CallShares reach = expected_reach(schema, plan, call, route, target.shards);
    result.calls.push_back({call.name, sql_of_schema_call(schema, call), call.share, reach,
                            std::ranges::any_of(route.steps, &StepRoute::has_cross_shard_join)});
    result.reach.single_shard += call.share * reach.single_shard;
    result.reach.scatter_gather += call.share * reach.scatter_gather;
    result.reach.distributed += call.share * reach.distributed;
  }
  result.work = plan_work_list(schema, plan, target, result.tables, routes);
  result.search_rule = plan_search_rule(target);
  return result;
}

}  // namespace shardsim
