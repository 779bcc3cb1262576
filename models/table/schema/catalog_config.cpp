#include "models/table/schema/catalog_config.h"

#include <fmt/format.h>

#include <array>

#include "models/table/schema/sparse_fields.h"

namespace shardsim {

namespace {

constexpr std::array<Option, 3> kDeferralOptions{{{"none", "NOT DEFERRABLE"},
                                                  {"deferrable", "DEFERRABLE INITIALLY IMMEDIATE"},
                                                  {"deferred", "DEFERRABLE INITIALLY DEFERRED"}}};

void describe_nulls(const SparseFields& sparse, bool& nullable, double& null_share) {
  sparse.field("nullable", nullable, "The schema allows NULL in this column.");
  sparse.field("null_share", null_share, "The fraction of the rows that have NULL.",
               Range<double>{0, 1});
}

void describe_definitions(const SparseFields& sparse, SchemaTableConfig& table) {
  sparse.field("partitioned_by", table.partitioned_by, "The columns of the table's PARTITION BY.");
  sparse.field("views", table.views, "The views that depend on the table.");
  sparse.field("indexes", table.indexes,
               "The SQL of the other indexes, and of the partitions' own unique indexes.");
  sparse.field("constraints", table.constraints,
               "The SQL of exclusion constraints, and of the partitions' own keys.");
  sparse.field("triggers", table.triggers, "The SQL of the table's triggers and rules.");
  sparse.field("policies", table.policies, "The SQL of its row-level security policies.");
}

}  // namespace

void ColumnDefinitionConfig::describe(Fields& settings) {
  settings.field("type", type, "The column's SQL type.");
  describe_nulls({settings, settings.sets("type")}, nullable, null_share);
}

void UniqueConstraintConfig::describe(Fields& settings) {
  settings.field("name", name, "The constraint's name in the database.");
  settings.field("columns", columns, "The columns whose values no two rows share.");
  const SparseFields sparse{settings, settings.sets("columns")};
  sparse.choice("deferral", deferral, kDeferralOptions, "When the constraint is checked.");
  sparse.field("sql", sql, "Its definition, if it is an index or has further clauses.");
}

void ForeignKeyConfig::describe(Fields& settings) {
  settings.field("name", name, "The constraint's name in the database.");
  settings.field("columns", columns, "The referencing columns.");
  settings.field("table", table, "The referenced table.");
  settings.field("references", references, "The referenced columns. Default: the primary key.");
  settings.field("inferred", inferred, "Joins imply the relation, but no constraint declares it.");
  static constexpr std::array<Option, 5> kActions{{{"no_action", "NO ACTION"},
                                                   {"restrict", "RESTRICT"},
                                                   {"cascade", "CASCADE"},
                                                   {"set_null", "SET NULL"},
                                                   {"set_default", "SET DEFAULT"}}};
  const SparseFields sparse{settings, settings.sets("columns")};
  sparse.choice("on_delete", on_delete, kActions, "Its ON DELETE action, which is not simulated.");
  sparse.choice("on_update", on_update, kActions, "Its ON UPDATE action, which is not simulated.");
  sparse.choice("deferral", deferral, kDeferralOptions, "When the constraint is checked.");
  sparse.field("sql", sql, "Its definition, if it has further clauses, such as MATCH FULL.");
}

void SchemaTableConfig::describe(Fields& settings) {
  settings.field("identifier", identifier,
                 R"(The parts of the table's SQL name, as in ["public", "users"]. Default: its )"
                 "name here.");
  settings.field("rows", rows, "Number of rows.", {1, TableConfig::kMaxTableRows});
  settings.field("row_size", row_size, "Size of a row.", {Bytes{1}, Bytes{1'000'000'000}});
  describe_named(
      settings, "columns", columns, "kind",
      "The columns that statements, constraints and the plan refer to.",
      [this](SchemaColumnConfig& column, Fields& inner) {
        column.values.describe(inner, rows);
        inner.field("type", column.type, "The column's SQL type, for generated DDL.");
        const SparseFields sparse{inner, inner.sets("kind") || inner.sets("distinct")};
        describe_nulls(sparse, column.nullable, column.null_share);
        sparse.field("key", column.key,
                     "A name for the column's values. Columns with the same one can be the shard "
                     "key of one family, even without a foreign key.");
        sparse.field("type_column", column.type_column,
                     "For a polymorphic reference: the column that names the referenced table.");
        if (column.values.distinct <= rows) return;
        inner.objection("distinct", fmt::format("{} distinct values in {} rows; at most as many",
                                                column.values.distinct, rows));
      });
  settings.field("primary_key", primary_key, "The columns of the primary key.");
  settings.field("primary_key_name", primary_key_name, "That constraint's name in the database.");
  settings.field("unique", unique, "Unique constraints.");
  settings.field("foreign_keys", foreign_keys, "References to other tables.");
  describe_named(settings, "other_columns", other_columns, "type", "The table's other columns.");
  const SparseFields sparse{settings, settings.sets("rows")};
  sparse.field("size_unknown", size_unknown,
               "`rows` is a guess, so the plan search does not count the table as small.");
  sparse.choice("primary_key_deferral", primary_key_deferral, kDeferralOptions,
                "When the primary key is checked.");
  describe_definitions(sparse, *this);
}

}  // namespace shardsim
