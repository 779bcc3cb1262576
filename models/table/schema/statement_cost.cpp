#include "models/table/schema/statement_cost.h"

#include <chrono>

namespace shardsim {

namespace {
constexpr Range<Duration> kStatementTimes{Duration{0}, std::chrono::hours{24}};
}

void StatementCostConfig::describe(Fields& settings, bool omits_unset) {
  if (omits_unset && !is_measured && !settings.sets("cost")) return;
  settings.optional_object(
      "cost", is_measured,
      "The statement's measured CPU time. Default: estimated from the nodes' service times.",
      [this](Fields& here) {
        here.field("per_subrequest", per_subrequest,
                   "The execution time that each subrequest takes again.", kStatementTimes);
        here.field("for_rows", for_rows,
                   "The rest of the mean execution time on one server. Divided by the rows that "
                   "the statement reads there, it is the cost per row.",
                   kStatementTimes);
        here.field("planning", planning, "The time to plan the statement once.", kStatementTimes);
        here.field("planned", planned,
                   "The share of the calls that one server plans; 0 for a prepared statement. "
                   "Citus plans every subrequest.",
                   {0, 1});
      });
}

void CostUnitsConfig::describe(Fields& settings) {
  constexpr Range<Duration> kUnitTimes{Duration{1}, std::chrono::seconds{1}};
  settings.field("read", read,
                 "CPU time of a prepared single-row read on plain PostgreSQL. A product's "
                 "overheads are multiples of it. Default: /cluster/node/service/get.",
                 kUnitTimes);
  settings.field("commit", commit,
                 "CPU time of a commit on plain PostgreSQL. Default: /cluster/node/service/put "
                 "less get.",
                 kUnitTimes);
  settings.field("factor", factor,
                 "Multiplies the CPU time of statements, commits and routing. `fit --cpu` sets it.",
                 {1e-3, 1e4});
}

void TodayConfig::describe(Fields& settings) {
  settings.field("compare", compare, "Whether `run` compares the best plan with this server.");
  settings.field("cores", cores, "Its cores. Default: those of a node.", {1, 2048});
  settings.field("calls_per_s", calls_per_s, "Its present load. Default: unknown.",
                 Range<double>{0, 1e12, true});
  settings.field("growth_per_year", growth_per_year,
                 "The factor by which that load grows in a year.", Range<double>{1, 1e9, true});
  if (!calls_per_s)
    settings.without_effect("growth_per_year", "the present load is unknown (./calls_per_s)");
}

void DeploymentConfig::describe(Fields& settings) {
  settings.role(SettingRole::workload, {"scale"});
  settings.role(SettingRole::hardware, {"costs"});
  settings.role(SettingRole::output, {"today"});
  settings.field("scale", scale,
                 "Multiplies the data by adding tenants of the same sizes, as from a staging "
                 "database to production. The rate stays.",
                 {1, 1'000'000});
  settings.field("costs", costs, "The machines' speed for SQL.");
  settings.field("today", today, "Today's unsharded PostgreSQL server.");
}

}  // namespace shardsim
