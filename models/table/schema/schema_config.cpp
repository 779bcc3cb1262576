#include "models/table/schema/schema_config.h"

#include <fmt/format.h>

#include <array>

namespace shardsim {

void StepConfig::describe(Fields& settings) {
  settings.field("statement", statement, "The statement's name.");
  describe_named(settings, "parameters", parameters, "variable",
                 R"(Renames the statement's parameters, as in { "$1": "$user" }. Steps share the )"
                 "parameters that have names, but not the numbered ones.");
  settings.field("repeat", repeat,
                 "How often the step runs: [N], or [MIN, MAX] for a uniform number. Default: once.",
                 {0, kMaxRepeats});
  if (repeat.size() > 2 || (!repeat.empty() && (repeat[0] > repeat.back() || repeat.back() == 0))) {
    settings.objection("repeat", "give [N] or [MIN, MAX], where the last number is above 0");
  }
}

void RemoteConfig::describe(Fields& settings) {
  settings.field("of", of, "The parameter that this one usually equals.");
  settings.field("probability", probability,
                 "How often it has another value instead. Each repetition draws anew.", {0, 1});
}

void TransactionConfig::describe(Fields& settings) {
  settings.field("calls", calls, "How often the transaction runs, relative to other calls.",
                 kCallCounts);
  settings.field("steps", steps, "Its statements, in order.");
  describe_named(settings, "remote", remote, "", "Parameters that usually equal another one.");
}

void TablePlanConfig::describe(Fields& settings) {
  static constexpr std::array<Option, 3> kRoles{
      {{"distributed", "partitioned by `shard_key`"},
       {"reference", "whole on every shard; a write goes to all"},
       {"single_shard", "whole on one shard"}}};
  settings.choice("role", role, kRoles, "Where the table's rows are.");
  settings.only_where(role == TableRole::distributed, "distributed", [this](Fields& here) {
    here.field("shard_key", shard_key,
               "The column that determines a row's shard. Default: the first of the primary key.");
    here.field("through", through,
               "Instead of `shard_key`: the first column of a foreign key. The table gets the "
               "shard key of the referenced row as a new column.");
    here.field("lookups", lookups, "Columns with a lookup index, which tells a value's shard.");
    if (!shard_key.empty() && !through.empty()) {
      here.objection("through", "the table has a shard key of its own (./shard_key); keep one");
    }
  });
}

void SchemaConfig::describe(Fields& settings) {
  settings.role(SettingRole::workload, {"tables", "statements", "transactions"});
  describe_named(settings, "tables", tables, "",
                 "Several tables. With `statements` and `plan`, they replace the settings of the "
                 "single table.");
  describe_named(settings, "statements", statements, "", "The statements on these tables.");
  describe_named(settings, "transactions", transactions, "",
                 "Lists of statements that share parameters and commit together.");
  describe_named(settings, "plan", plan, "role",
                 "The sharding plan, by table. Default: the best plans are searched and compared.");
}

}  // namespace shardsim
