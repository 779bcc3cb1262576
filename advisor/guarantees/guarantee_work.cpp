#include "advisor/guarantees/guarantee_work.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/config/readable.h"

namespace shardsim {

namespace {

class GuaranteeWorkBuilder {
 public:
  GuaranteeWorkBuilder(std::span<const PlannedTable> tables, const GuaranteeWorkOptions& options)
      : tables_(tables), options_(options), is_citus_(options.rules == ConstraintRules::citus) {
    for (const PlannedTable& table : tables) largest_first_.push_back(&table);
    std::ranges::stable_sort(largest_first_, std::greater{}, &PlannedTable::bytes);
  }

  /// The most harmful first.
  std::vector<WorkItem> build() && {
    const bool is_global = options_.rules == ConstraintRules::global;
    if (!is_global) {
      for_each_table(&GuaranteeWorkBuilder::add_unique_constraints);
      for_each_table(&GuaranteeWorkBuilder::add_primary_key);
    }
    if (is_citus_) for_each_table(&GuaranteeWorkBuilder::add_refused_objects);
    for_each_table(&GuaranteeWorkBuilder::add_null_keys);
    for_each_table(&GuaranteeWorkBuilder::add_inferred_backfill);
    if (is_global) return items();
    for_each_table(&GuaranteeWorkBuilder::add_lost_foreign_keys);
    if (is_citus_) for_each_table(&GuaranteeWorkBuilder::add_lost_actions);
    if (is_citus_) for_each_table(&GuaranteeWorkBuilder::add_deferrable_constraints);
    for_each_table(&GuaranteeWorkBuilder::add_triggers);
    if (is_citus_) for_each_table(&GuaranteeWorkBuilder::add_views_and_policies);
    for_each_table(&GuaranteeWorkBuilder::add_assumptions);
    return items();
  }

 private:
  static constexpr std::size_t kMaxSubjects = 6;

  struct Group {
    WorkItem::Kind kind{};
    std::string problem{};
    std::string fix{};
    bool may_abridge{};  ///< the problem itself tells which tables have it
    std::vector<std::string> subjects{};
  };

  void for_each_table(void (GuaranteeWorkBuilder::*step)(const PlannedTable&)) {
    for (const PlannedTable* table : largest_first_) (this->*step)(*table);
  }

  Group& add(WorkItem::Kind kind, std::string subject, const std::string& problem,
             const std::string& fix) {
    const auto [at, is_new] = group_by_text_.try_emplace({problem, fix}, groups_.size());
    if (is_new) groups_.push_back({kind, problem, fix});
    Group& group = groups_[at->second];
    if (listed_.emplace(at->second, subject).second) group.subjects.push_back(std::move(subject));
    return group;
  }
  Group& add_lost(std::string subject, const std::string& problem, const std::string& fix) {
    return add(WorkItem::Kind::lost_guarantee, std::move(subject), problem, fix);
  }

  /// A long group becomes several items, so that each object is named.
  std::vector<WorkItem> items() const {
    std::vector<WorkItem> result;
    for (const Group& group : groups_) {
      std::vector<std::string> subjects = group.subjects;
      if (group.may_abridge && !options_.names_every_table && subjects.size() > kMaxSubjects) {
        subjects.resize(kMaxSubjects);
        subjects.back() = fmt::format("{} more", group.subjects.size() + 1 - kMaxSubjects);
      }
      const std::size_t step = options_.names_every_table ? subjects.size() : kMaxSubjects;
      for (std::size_t first = 0; first < subjects.size(); first += step) {
        const auto part =
            std::span{subjects}.subspan(first, std::min(step, subjects.size() - first));
        result.push_back({group.kind,
                          fmt::format("{}{}{}", fmt::join(part.first(part.size() - 1), ", "),
                                      part.size() > 1 ? " and " : "", part.back()),
                          group.problem, group.fix});
      }
    }
    return result;
  }

  static std::string reference_text(const PlannedTable& table, const PlannedForeignKey& key) {
    return fmt::format("{} ({})", table.name, fmt::join(key.columns, ", "));
  }

  /// Only a key that is named like an ID is taken to be generated; a code or a slug is not.
  static bool is_surrogate_key(const PlannedConstraint& constraint) {
    if (!constraint.is_primary_key || constraint.columns.size() != 1) return false;
    const std::string& name = constraint.columns[0];
    return name.ends_with("id") || name.ends_with("Id") || name.ends_with("ID");
  }

  void add_unique_constraints(const PlannedTable& table) {
    for (const PlannedConstraint* constraint : key_constraints_of(table)) {
      const UniqueFate fate = unique_fate(tables_, table, *constraint);
      if (fate < UniqueFate::weakened || is_surrogate_key(*constraint)) continue;
      const std::string outcome =
          fate == UniqueFate::lost
              ? fmt::format("is lost, since no two rows have the same {}", table.key_text())
              : fmt::format("cannot hold across shards, only per {}", table.key_text());
      add(WorkItem::Kind::unique_constraint, table.name,
          fmt::format("{} {}{}", constraint_text(*constraint), outcome,
                      constraint->name.empty() ? "" : " (" + constraint->name + ")"),
          (fate == UniqueFate::lost ? "" : "if that is not enough, ") +
              unique_constraint_fix(table, *constraint));
    }
  }

  std::string unique_constraint_fix(const PlannedTable& table,
                                    const PlannedConstraint& constraint) const {
    if (constraint.is_exclusion) return "enforce it in the application";
    const bool is_plain = !constraint.columns.empty() && constraint.expression_columns.empty();
    if (!options_.has_lookup_indexes || !is_plain) {
      return "enforce it with a separate table distributed by " +
             (is_plain ? constraint.columns[0] : "its value");
    }
    if (constraint.columns.size() == 1 &&
        std::ranges::contains(table.lookup_columns, constraint.columns[0]))
      return fmt::format("make the plan's lookup index on {} unique", constraint.columns[0]);
    return "enforce it with a unique lookup index";
  }

  void add_primary_key(const PlannedTable& table) {
    for (const PlannedConstraint* constraint : key_constraints_of(table)) {
      if (!is_surrogate_key(*constraint) ||
          unique_fate(tables_, table, *constraint) < UniqueFate::weakened)
        continue;
      add(WorkItem::Kind::unique_constraint, table.name,
          "the primary key lacks the shard key, so it is not enforced across shards",
          is_citus_ ? "the DDL appends the shard key; take new values from a sequence or as UUIDs"
                    : "generate values that are unique across shards")
          .may_abridge = true;
    }
  }

  void add_refused_objects(const PlannedTable& table) {
    if (table.role == TableRole::single_shard) return;
    if (table.role == TableRole::reference && table.is_partitioned) {
      add_lost(table.name, "Citus refuses a partitioned reference table, so the DDL stops",
               "give it another role in the plan, or merge its partitions");
    }
    for (const PlannedPolicy& policy : table.policies) {
      if (!policy.has_subquery) continue;
      add_lost(fmt::format("{} on {}", policy.name, table.name),
               "Citus refuses a policy with a subquery, so the DDL stops",
               "compare a column of the table instead");
    }
  }

  void add_null_keys(const PlannedTable& table) {
    if (table.null_key_share <= 0) return;
    add_lost(fmt::format("{}.{}", table.name, table.nullable_key_column),
             fmt::format("NULL in {} of the rows, which then have no shard key",
                         readable_percent(table.null_key_share)),
             "fill it in first, or choose another key");
  }

  void add_inferred_backfill(const PlannedTable& table) {
    if (!table.key_through) return;
    const PlannedForeignKey& key = table.foreign_keys[*table.key_through];
    const std::string& parent = tables_[key.table].name;
    if (!key.type_column.empty()) {
      add_lost(reference_text(table, key),
               fmt::format("{} is filled from {} through a polymorphic reference, which is wrong "
                           "for rows of another {}",
                           table.shard_key, parent, key.type_column),
               fmt::format("add and fill {} for each {} yourself, and fit again", table.shard_key,
                           key.type_column));
    } else if (key.is_inferred) {
      add_lost(reference_text(table, key),
               fmt::format("{} is filled from {} through an inferred reference, which no "
                           "constraint declares",
                           table.shard_key, parent),
               fmt::format("confirm that it always refers to {}", parent));
    }
  }

  void add_lost_foreign_keys(const PlannedTable& table) {
    for (const PlannedForeignKey& key : table.foreign_keys) {
      if (key.is_inferred ||
          foreign_key_fate(tables_, table, key, options_.rules) != ForeignKeyFate::lost)
        continue;
      const PlannedTable& parent = tables_[key.table];
      std::string subject = reference_text(table, key);
      if (!key.on_delete.empty()) subject += " ON DELETE " + key.on_delete;
      if (!key.on_update.empty()) subject += " ON UPDATE " + key.on_update;
      add_lost(std::move(subject),
               fmt::format("the foreign key to {} is lost, since {}", parent.name,
                           parent.role == TableRole::reference
                               ? "the shards' copies of that table may lag"
                               : "the rows may be on different shards"),
               "enforce it in the application");
    }
  }

  void add_lost_actions(const PlannedTable& table) {
    for (const PlannedForeignKey& key : table.foreign_keys) {
      if (key.is_inferred ||
          foreign_key_fate(tables_, table, key, options_.rules) == ForeignKeyFate::lost)
        continue;
      const PlannedForeignKey kept = foreign_key_on_citus(tables_, table, key);
      const char* where = table.role == TableRole::distributed
                              ? "in a foreign key with the shard key"
                              : "from a reference table to a local table";
      if (kept.on_delete != key.on_delete) {
        add_lost(
            reference_text(table, key),
            fmt::format("ON DELETE {} is lost, since Citus refuses it {}", key.on_delete, where),
            "change the referencing rows before deleting their parent");
      }
      if (kept.on_update != key.on_update) {
        add_lost(
            reference_text(table, key),
            fmt::format("ON UPDATE {} is lost, since Citus refuses it {}", key.on_update, where),
            "do not update the referenced columns");
      }
    }
  }

  /// Citus 13.2 does not pass SET CONSTRAINTS on, so a constraint always has its initial mode.
  void add_deferrable_constraints(const PlannedTable& table) {
    if (table.role == TableRole::single_shard) return;
    const auto add_deferrable = [&](std::string subject) {
      add_lost(std::move(subject),
               "DEFERRABLE stays, but SET CONSTRAINTS does not reach the workers",
               "make it INITIALLY DEFERRED if the application defers it");
    };
    for (const PlannedConstraint* constraint : key_constraints_of(table)) {
      if (constraint->clauses.ends_with("DEFERRABLE") &&
          !constraint->clauses.ends_with("NOT DEFERRABLE"))
        add_deferrable(fmt::format("{} {}", table.name, constraint_text(*constraint)));
    }
    for (const PlannedForeignKey& key : table.foreign_keys) {
      if (key.deferral == "DEFERRABLE" &&
          foreign_key_fate(tables_, table, key, options_.rules) != ForeignKeyFate::lost)
        add_deferrable(reference_text(table, key));
    }
  }

  void add_triggers(const PlannedTable& table) {
    for (const std::string& trigger : table.triggers) {
      const std::string subject = fmt::format("{} on {}", trigger, table.name);
      if (table.role == TableRole::distributed) {
        add_lost(subject,
                 fmt::format("the trigger runs on each shard{}",
                             is_citus_ ? ", which Citus allows only with "
                                         "citus.enable_unsafe_triggers"
                                       : ""),
                 "move it into the application if it uses rows with another shard key, writes a "
                 "table outside the family, or must run once per statement");
      } else if (table.role == TableRole::reference && is_citus_) {
        add_lost(subject,
                 "the DDL disables the trigger, since every copy of a reference table would run it",
                 "move it into the application");
      }
    }
  }

  void add_views_and_policies(const PlannedTable& table) {
    if (table.role == TableRole::single_shard) return;
    for (const PlannedPolicy& policy : table.policies) {
      if (!policy.reads_setting) continue;
      add_lost(table.name, "a policy reads a setting, which the workers do not receive by default",
               "set citus.propagate_set_commands to local, and use SET LOCAL in each transaction")
          .may_abridge = true;
    }
    const std::string problem = "Citus may refuse the queries of such views and rules";
    const std::string fix =
        "try each; join distributed tables on the shard key, and add it to a GROUP BY of a "
        "primary key";
    for (const std::string& rule : table.rules)
      add_lost(fmt::format("rule {} on {}", rule, table.name), problem, fix);
    if (table.role != TableRole::distributed) return;
    for (const std::string& view : table.views) add_lost("view " + view, problem, fix);
  }

  /// What the schema allowed and now rejects.
  void add_assumptions(const PlannedTable& table) {
    for (std::size_t k = 0; k < table.foreign_keys.size(); ++k) {
      const PlannedForeignKey& key = table.foreign_keys[k];
      if (key.is_inferred || table.key_through == k ||
          foreign_key_fate(tables_, table, key, options_.rules) != ForeignKeyFate::widened)
        continue;
      add_lost(reference_text(table, key),
               "the foreign key now accepts only a parent with the same shard key",
               "drop it if the two may differ");
    }
    if (table.nullable_key_column.empty() || table.null_key_share > 0) return;
    add_lost(fmt::format("{}.{}", table.name, table.nullable_key_column),
             "the schema allows NULL, but every row needs a shard key", "never insert NULL there")
        .may_abridge = true;
  }

  std::span<const PlannedTable> tables_;
  GuaranteeWorkOptions options_;
  bool is_citus_;
  std::vector<const PlannedTable*> largest_first_;
  std::vector<Group> groups_;
  std::map<std::pair<std::string, std::string>, std::size_t> group_by_text_;
  std::set<std::pair<std::size_t, std::string>> listed_;  ///< a group and one of its subjects
};

}  // namespace

std::vector<WorkItem> guarantee_work(std::span<const PlannedTable> tables,
                                     const GuaranteeWorkOptions& options) {
  return GuaranteeWorkBuilder{tables, options}.build();
}

}  // namespace shardsim
