#include "advisor/comparison/plan_document.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <span>
#include <string_view>
#include <vector>

#include "advisor/plan/plan_json.h"
#include "advisor/plan/plan_tables.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

/// A word-wrapped list item, whose further lines are indented.
std::string format_plan_list_item(const std::string& text, const Terminal& terminal) {
  return "  - " + wrap_text(text, terminal.width, 4).substr(4) + "\n";
}

/// Unless it is `whole`, the SQL takes one line: it loses its select list, and then its end.
std::string format_listed_sql(std::string sql, const Terminal& terminal, bool whole) {
  constexpr std::size_t kIndent = 6;
  constexpr std::size_t kMinRoom = 40;
  constexpr std::string_view kSelect = "SELECT ";
  constexpr std::string_view kGap = "...";
  const std::size_t room = std::max(terminal.width, kIndent + kMinRoom) - kIndent;
  const std::size_t from = sql.find(" FROM ");
  if (!whole && sql.size() > room && sql.starts_with(kSelect) && from != std::string::npos &&
      from > kSelect.size() + kGap.size())
    sql.replace(kSelect.size(), from - kSelect.size(), kGap);
  // Cutting at a space keeps UTF-8 characters whole.
  const std::size_t end = sql.rfind(' ', room - kGap.size() - 1);
  if (!whole && sql.size() > room && end != std::string::npos)
    sql.replace(end + 1, std::string::npos, kGap);
  return wrap_text(sql, terminal.width, kIndent) + "\n";
}

class PlanWriter {
 public:
  PlanWriter(const ChosenPlan& chosen, Verbosity level)
      : chosen_(chosen), plan_(chosen.plan), is_verbose_(level == Verbosity::verbose) {}

  Document write() && {
    if (chosen_.is_searched && is_verbose_) doc_.blank_line().text("Search: " + plan_.search_rule);
    doc_.heading(chosen_.name.empty() ? "Plan" : "Plan: " + chosen_.name);
    if (!chosen_.reason.empty()) doc_.note("(" + chosen_.reason + ")");
    write_roles();
    for (const std::string& warning : plan_.warnings) doc_.note("Warning: " + warning);
    write_cross_shard_joins();
    write_work();
    write_assumptions();
    if (is_abridged_) doc_.note("--verbose lists all");
    return std::move(doc_);
  }

 private:
  /// How many of `count` items are listed.
  std::size_t listed(std::size_t count, std::size_t limit) {
    if (is_verbose_ || count <= limit + 1) return count;
    is_abridged_ = true;
    return limit;
  }

  void write_roles() {
    TableRoles roles = table_roles(planned_tables_json(plan_), is_verbose_);
    is_abridged_ |= roles.is_abridged;
    doc_.table(std::move(roles.table), TableIn::terminal);
    if (std::ranges::contains(plan_.tables, TableRole::distributed, &PlannedTable::role))
      doc_.note("The tables of a family are co-located.");
  }

  void write_cross_shard_joins() {
    constexpr std::size_t kMaxJoins = 4;
    std::vector<std::string> names;
    double share = 0;
    for (const PlannedCall& call : plan_.calls) {
      if (!call.has_cross_shard_join) continue;
      names.push_back(call.name);
      share += call.share;
    }
    if (names.empty()) return;
    if (const std::size_t all = names.size(), count = listed(all, kMaxJoins); count < all) {
      names.resize(count);
      names.push_back(fmt::format("and {} more", all - count));
    }
    doc_.note(fmt::format("Cross-shard joins: {} ({} of the calls)", join_with_commas(names),
                          format_percent(share)));
  }

  /// The text of a list item, or the SQL of a statement below it.
  struct WorkLine {
    std::string text{};
    bool is_sql{};
  };

  void add_work_item(const WorkItem& item, std::vector<WorkLine>& lines) {
    constexpr std::size_t kMaxStatementsOfItem = 1;
    const auto has_sql = [](const ListedStatement& s) { return !s.sql.empty(); };
    const bool lists_sql = std::ranges::any_of(item.statements, has_sql);
    const bool is_group = item.statements.size() > 2 &&
                          item.kind != WorkItem::Kind::missing_key_column &&
                          item.kind != WorkItem::Kind::lost_guarantee;
    lines.push_back({fmt::format(
        "{}: {}{}{}",
        is_group && lists_sql ? fmt::format("{} statements", item.statements.size()) : item.subject,
        item.problem, item.fix.empty() ? "" : "; ", item.fix)});
    if (!lists_sql) return;
    const std::size_t count = listed(item.statements.size(), kMaxStatementsOfItem);
    for (const ListedStatement& statement : std::span{item.statements}.first(count)) {
      lines.push_back({is_verbose_ || statement.sql.empty() ? statement.name + ": " + statement.sql
                                                            : statement.sql,
                       true});
    }
  }

  void write_work() {
    constexpr std::size_t kMaxItems = 2;
    if (plan_.work.empty()) {
      doc_.blank_line().text("Work to do: none");
      return;
    }
    std::vector<WorkLine> lines;
    const std::size_t count = listed(plan_.work.size(), kMaxItems);
    for (const WorkItem& item : std::span{plan_.work}.first(count)) add_work_item(item, lines);
    if (count < plan_.work.size())
      lines.push_back({fmt::format("and {} more items", plan_.work.size() - count)});
    doc_.heading(plan_.is_changed && plan_.changed_statements > 0
                     ? "Work to do (the results assume its changes)"
                     : "Work to do")
        .chart([lines = std::move(lines), whole = is_verbose_](const Terminal& terminal) {
          std::string text;
          for (const WorkLine& line : lines) {
            text += line.is_sql ? format_listed_sql(line.text, terminal, whole)
                                : format_plan_list_item(line.text, terminal);
          }
          return text;
        });
  }

  void write_assumptions() {
    for (const std::string& assumption : plan_.assumptions) doc_.note("Assumed: " + assumption);
    if (plan_.is_changed || plan_.changed_statements == 0) return;
    doc_.note(
        fmt::format("The SQL was simulated as it is{}; --set table.sql=changed applies the changes",
                    plan_.unchanged_refused_share > 0
                        ? fmt::format(", although {} of the calls are refused",
                                      format_percent(plan_.unchanged_refused_share))
                        : ""));
  }

  const ChosenPlan& chosen_;
  const ShardingPlan& plan_;
  const bool is_verbose_;
  bool is_abridged_{};
  Document doc_;
};

}  // namespace

Document plan_document(const ChosenPlan& chosen, Verbosity level) {
  return PlanWriter{chosen, level}.write();
}

}  // namespace shardsim
