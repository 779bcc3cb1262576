#include "advisor/sql/workload.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "advisor/sql/privacy.h"
#include "advisor/sql/script_splitter.h"

namespace shardsim::sql {

namespace {

using StatementOutcome = Translation::Outcome;

// These bound the memory for a log of any size.
constexpr std::size_t kMaxDistinctTexts = 50'000;
constexpr std::size_t kMaxTextBytes = std::size_t{100} << 20;
constexpr std::size_t kMaxOpenTransactions = 10'000;
constexpr std::size_t kMaxExecutionsPerTransaction = 1000;
constexpr std::size_t kMaxSlotsPerStatement = 8;
constexpr std::size_t kMaxCountedColumns = 2000;
constexpr std::size_t kMaxDatabasesPerStatement = 100;

void add_calls(CallsByDatabase& by_database, std::string_view database, double calls) {
  auto at = by_database.find(database);
  if (at == by_database.end()) {
    const bool has_room = by_database.size() < kMaxDatabasesPerStatement;
    at = by_database.try_emplace(has_room ? std::string{database} : "(others)").first;
  }
  at->second += calls;
}

/// Calls whose database is unknown count in every database.
double calls_in(const CallsByDatabase& by_database, const std::string& database) {
  double sum = 0;
  for (const auto& [name, calls] : by_database) sum += name.empty() || name == database ? calls : 0;
  return sum;
}

bool is_likely_key(const Catalog& catalog, const ColumnName& column) {
  const Table& table = catalog.tables()[column.first];
  const std::string name = lower_case(column.second);
  return name.ends_with("id") || name.ends_with("key") || table.is_unique(column.second) ||
         table.foreign_key_with(column.second) != nullptr ||
         std::ranges::contains(table.primary_key.columns, column.second);
}

std::vector<std::size_t> choose_slots(const Statement& statement, const Catalog& catalog) {
  std::vector<std::size_t> slots;
  const std::vector<Variable>& variables = statement.translation.variables;
  for (const bool wants_key : {true, false}) {
    for (std::size_t v = 0; v < variables.size() && slots.size() < kMaxSlotsPerStatement; ++v) {
      if (statement.argument_of(v) == kNone) continue;
      const std::vector<ColumnName> columns = statement.columns_of(v);
      const auto is_key = [&](const ColumnName& column) { return is_likely_key(catalog, column); };
      if (!columns.empty() && std::ranges::any_of(columns, is_key) == wants_key) slots.push_back(v);
    }
  }
  return slots;
}

/// PostgreSQL records the expressions and assignments of PL/pgSQL without SELECT.
std::string expression_as_query(std::string_view text) {
  const std::size_t assignment = text.find(":=");
  if (assignment < text.find_first_of("('\"$")) text.remove_prefix(assignment + 2);
  return "SELECT " + std::string{text};
}

}  // namespace

std::size_t Workload::add_without_text(const std::string& text, StatementOutcome outcome,
                                       const std::string& reason) {
  // No normalized key starts with a space.
  const auto [at, is_new] = statement_by_key_.try_emplace(' ' + text + reason, statements_.size());
  if (is_new) statements_.push_back({{text}, {outcome, reason}});
  return at->second;
}

std::size_t Workload::find_or_add(std::string_view text, const NormalizedStatement& normalized,
                                  const Count& count, std::optional<Translation> given) {
  if (const auto at = statement_by_key_.find(normalized.key); at != statement_by_key_.end())
    return at->second;
  if (modeled_statements_ == kMaxStatements || statements_.size() >= kMaxDistinctTexts ||
      text_bytes_ > kMaxTextBytes) {
    return add_without_text("(further statements)", StatementOutcome::not_understood,
                            fmt::format("the limit is {} distinct statements in {} MiB",
                                        kMaxStatements, kMaxTextBytes >> 20));
  }
  const std::size_t index = statements_.size();
  statement_by_key_.emplace(normalized.key, index);
  Statement& statement = statements_.emplace_back();
  Translation& translation = statement.translation;
  const NameTest is_known = [this](const std::string& name) { return catalog_.has_name(name); };
  translation = given ? std::move(*given) : translate(normalized, catalog_, {count.is_nested});
  if (translation.outcome != StatementOutcome::left_out) {
    if (std::string reason = why_literals_are_ambiguous(text, is_server_log_, is_known);
        !reason.empty())
      translation = {StatementOutcome::unparsed, std::move(reason)};
  }
  if (translation.outcome == StatementOutcome::unparsed) {
    statement.stored.text = outline_of(text, is_known);
    if (count.line > 0)
      translation.reason = fmt::format("{}:{}: {}", path_, count.line, translation.reason);
  } else if (translation.outcome != StatementOutcome::left_out) {
    statement.stored = stored_statement(text);
  }
  statement.is_nested = translation.has_routine_variable;
  text_bytes_ += statement.stored.text.size() + normalized.key.size();
  if (!statement.is_modeled()) return index;
  ++modeled_statements_;
  statement.slots = choose_slots(statement, catalog_);
  counters_by_slot_.resize(statements_.size());
  for (const std::size_t variable : statement.slots) {
    std::vector<ValueCounter*>& counters = counters_by_slot_[index].emplace_back();
    for (const ColumnName& column : statement.columns_of(variable)) {
      if (counters_.size() < kMaxCountedColumns || counters_.contains(column))
        counters.push_back(&counters_[column]);
    }
  }
  return index;
}

std::size_t Workload::observe(std::string_view text, const Count& count,
                              std::span<const std::string> bound, NormalizedStatement& normalized) {
  const std::optional<std::string> converted =
      dialect_ == Dialect::mysql ? with_standard_strings(text) : std::nullopt;
  if (dialect_ == Dialect::mysql && !converted) {
    return add_without_text("statements of " + path_, StatementOutcome::unparsed,
                            "in MySQL, text in double quotes may be a name or a string; use "
                            "backticks and single quotes");
  }
  if (converted) text = *converted;
  if (const std::size_t utility = find_utility(text); utility != kNone) return utility;
  normalized = normalize(text, bound);
  const std::size_t index = find_or_add(text, normalized, count);
  statements_[index].add_arguments(normalized, count.calls);
  return index;
}

void Workload::begin_file(const std::string& path, Dialect dialect, bool is_server_log) {
  is_server_log_ = is_server_log;
  path_ = path;
  dialect_ = dialect;
  file_ = {};
  sessions_.clear();
  sessions_after_commit_.clear();
  transactions_before_file_ = transactions_;
}

void Workload::discard_transactions_of_file() {
  transactions_ = transactions_before_file_;
  std::erase_if(transaction_by_steps_,
                [this](const auto& entry) { return entry.second >= transactions_.size(); });
}

void Workload::add_skipped_lines(std::uint64_t lines) {
  if (lines == 0) return;
  Statement& own =
      statements_[add_without_text("skipped lines of " + path_, StatementOutcome::omitted,
                                   "each counts as one call, but may stand for more")];
  add_calls(is_server_log_ ? own.logged : own.counted, "", static_cast<double>(lines));
}

std::size_t Workload::find_utility(std::string_view text) {
  Lexer lexer{text};
  const Token first = lexer.next();
  if (first.kind == Token::Kind::end || first.is(";"))
    return add_without_text("", StatementOutcome::left_out, "statements without a table");
  if (first.is("<"))
    return add_without_text("<insufficient privilege>", StatementOutcome::not_understood,
                            "the export needs the role pg_read_all_stats");
  if (first.is_any_of(" begin start commit end rollback abort savepoint release ") ||
      (first.is("prepare") && lexer.next().is("transaction")))
    return add_without_text("", StatementOutcome::left_out, "transaction control");
  if (first.is("(") || first.is_any_of(" select insert update delete merge with table values call "
                                       "do prepare declare execute copy lock truncate refresh ")) {
    return kNone;
  }
  return starts_like_statement(text)
             ? add_without_text("", StatementOutcome::left_out, "DDL and utility statements")
             : kNone;
}

void Workload::add_count(std::size_t statement, const Count& count) {
  Statement& own = statements_[statement];
  add_calls(own.counted, count.database, count.calls);
  own.is_nested = own.is_nested || count.is_nested;
  own.times.add(count.times);
  if (count.rows && count.calls > 0) own.result_rows.add(*count.rows / count.calls, count.calls);
}

void Workload::add_counted(std::string_view text, const Count& calls) {
  // With track = all, the query of such a command has a second row with the command's text.
  if (calls.is_nested && Lexer{text}.next().is_any_of(" declare copy "))
    return add_count(
        add_without_text("", StatementOutcome::left_out, "second rows of cursors and COPY"), calls);
  const auto add = [&](std::string_view statement) {
    NormalizedStatement normalized;
    add_count(observe(statement, calls, {}, normalized), calls);
  };
  if (calls.is_nested && !starts_like_statement(text) && !text.starts_with('<'))
    return add(expression_as_query(text));
  split_statements(text, add, dialect_);
}

void Workload::add_translated(std::string_view text, Translation translation, const Count& calls) {
  const NormalizedStatement normalized = normalize(text);
  const std::size_t index = find_or_add(text, normalized, calls, std::move(translation));
  statements_[index].add_arguments(normalized, calls.calls);
  add_count(index, calls);
}

void Workload::add_logged(const LoggedQuery& query) {
  split_statements(
      query.text, [&](std::string_view text) { log_statement(query, text); }, dialect_);
}

void Workload::log_statement(const LoggedQuery& query, std::string_view text) {
  NormalizedStatement normalized;
  const std::size_t index = observe(text, {.line = query.line}, query.parameters, normalized);
  Statement& statement = statements_[index];
  add_calls(statement.logged, query.database, 1);
  if (!statement.is_modeled()) return control_transaction(query, text);
  const auto reads = [](const TableAccess& a) {
    return a.kind == TableAccess::Kind::read || !a.lock.empty();
  };
  ++(std::ranges::all_of(statement.translation.accesses, reads) ? file_.reads : file_.writes);
  Execution execution{index};
  for (std::size_t slot = 0; slot < statement.slots.size(); ++slot) {
    const Argument& argument = normalized.arguments[statement.argument_of(statement.slots[slot])];
    const ValueHash value = argument.length == 1 ? hash_of_value(argument.value) : 0;
    execution.values.push_back(value);
    if (value == 0 || argument.is_placeholder_name) continue;
    for (ValueCounter* counter : counters_by_slot_[index][slot]) {
      counter->add(value, keeps_values_ ? std::string_view{argument.value} : "");
    }
  }
  if (statement.translation.accesses.size() > 1) {
    std::vector<std::vector<ValueHash>> values;
    for (const ValueHash value : execution.values) values.push_back({value});
    statement.matches.add(values);
  }
  const auto session = sessions_.find(query.session);
  if (session == sessions_.end()) return;
  OpenTransaction& open = session->second;
  open.is_too_long = open.executions.size() == kMaxExecutionsPerTransaction;
  if (!open.is_too_long) open.executions.push_back(std::move(execution));
}

void Workload::control_transaction(const LoggedQuery& query, std::string_view text) {
  if (query.session.empty()) return;
  Lexer lexer{text};
  const Token first = lexer.next();
  Token next = lexer.next();
  const bool prepares = first.is("prepare") && next.is("transaction");
  if (next.is("work") || next.is("transaction")) next = lexer.next();
  bool begins = first.is("begin") || first.is("start");
  if (prepares ||
      (first.is_any_of(" commit end rollback abort ") && !next.is_any_of(" to prepared "))) {
    if (sessions_after_commit_.size() == kMaxOpenTransactions) sessions_after_commit_.clear();
    // A session's first transaction may have begun before the log.
    const bool is_first = sessions_after_commit_.emplace(query.session).second;
    const auto session = sessions_.find(query.session);
    ++file_.boundaries;
    if (session == sessions_.end()) {
      if (!is_first && first.is_any_of(" commit end ")) ++file_.unpaired_commits;
      return;
    }
    record_transaction(query.database, session->second);
    sessions_.erase(session);
    begins = next.is("and") && lexer.next().is("chain");
  }
  if (!begins) return;
  ++file_.boundaries;
  if (sessions_.contains(query.session)) ++file_.unpaired_begins;
  // Sessions that ended without a COMMIT would accumulate.
  if (sessions_.size() == kMaxOpenTransactions) sessions_.clear();
  sessions_[std::string{query.session}] = {};
}

/// If a statement runs more than twice, the transaction has a loop, and all executions of each
/// statement form one repeated step.
void Workload::record_transaction(std::string_view database, const OpenTransaction& open) {
  if (open.executions.size() < 2) return;
  std::map<std::size_t, std::size_t> counts;
  bool has_loop = false;
  for (const Execution& e : open.executions) has_loop = ++counts[e.statement] > 2 || has_loop;
  std::vector<std::size_t> statements;
  std::vector<std::vector<const Execution*>> steps;
  for (const Execution& execution : open.executions) {
    const auto at =
        has_loop ? std::ranges::find(statements, execution.statement) : statements.end();
    const auto step = static_cast<std::size_t>(at - statements.begin());
    if (step == statements.size()) statements.push_back(execution.statement);
    steps.resize(statements.size());
    steps[step].push_back(&execution);
  }
  std::pair key{std::string{database}, statements};
  if (open.is_too_long || steps.size() > kMaxSteps ||
      (transactions_.size() == kMaxTransactions && !transaction_by_steps_.contains(key))) {
    ++dissolved_transactions_;
    return;
  }
  const auto [at, is_new] = transaction_by_steps_.try_emplace(std::move(key), transactions_.size());
  if (is_new) transactions_.push_back({std::string{database}});
  Transaction& transaction = transactions_[at->second];
  transaction.steps.resize(steps.size());
  ++transaction.logged;
  std::vector<std::vector<ValueHash>> values;
  for (std::size_t s = 0; s < steps.size(); ++s) {
    Transaction::Step& step = transaction.steps[s];
    step.statement = statements[s];
    step.min_repeats = std::min(step.min_repeats, steps[s].size());
    step.max_repeats = std::max(step.max_repeats, steps[s].size());
    step.executions += static_cast<double>(steps[s].size());
    for (std::size_t slot = 0; slot < steps[s][0]->values.size(); ++slot) {
      std::vector<ValueHash>& repetitions = values.emplace_back();
      for (const Execution* execution : steps[s]) repetitions.push_back(execution->values[slot]);
    }
  }
  transaction.matches.add(values);
}

std::string Workload::main_database(CallsByDatabase Statement::* source) const {
  // Calls that are not understood decide only if none is.
  std::map<std::string, std::pair<double, double>> totals;
  for (const Statement& statement : statements_) {
    if (statement.translation.outcome == StatementOutcome::left_out) continue;
    for (const auto& [database, calls] : statement.*source) {
      if (database.empty()) continue;
      (statement.is_modeled() ? totals[database].first : totals[database].second) += calls;
    }
  }
  const auto best = std::ranges::max_element(totals, {}, [](const auto& t) { return t.second; });
  return best == totals.end() ? "" : best->first;
}

/// A statement's calls are divided between its transactions and itself as they are in the log.
void Workload::compute_transaction_calls(const std::string& log_database) {
  std::vector<double> logged_within(statements_.size());
  for (Transaction& transaction : transactions_) {
    if (!transaction.database.empty() && transaction.database != log_database) continue;
    double calls = 0;
    double logged = 0;
    for (const Transaction::Step& step : transaction.steps) {
      const Statement& statement = statements_[step.statement];
      if (statement.calls == 0) continue;
      calls += statement.calls;
      logged += calls_in(statement.logged, log_database);
      logged_within[step.statement] += step.executions;
    }
    if (logged > 0) transaction.calls = transaction.logged * calls / logged;
  }
  for (std::size_t s = 0; s < statements_.size(); ++s) {
    Statement& statement = statements_[s];
    statement.calls_alone = statement.calls;
    if (logged_within[s] == 0) continue;
    statement.calls_alone *=
        std::max(0.0, 1 - logged_within[s] / calls_in(statement.logged, log_database));
  }
}

void Workload::finish() {
  const bool is_counted =
      std::ranges::any_of(statements_, [](const Statement& s) { return !s.counted.empty(); });
  const auto source = is_counted ? &Statement::counted : &Statement::logged;
  const std::string database = main_database(source);
  const std::string log_database = main_database(&Statement::logged);
  const bool shows_routines = std::ranges::any_of(statements_, [&](const Statement& s) {
    return s.is_nested && s.is_modeled() && calls_in(s.counted, database) > 0;
  });
  for (Statement& statement : statements_) {
    statement.note_approximations(catalog_);
    const Translation& translation = statement.translation;
    double all = 0;
    for (const auto& entry : statement.*source) all += entry.second;
    if (translation.outcome == StatementOutcome::left_out) {
      left_out_[translation.reason] += all;
      continue;
    }
    statement.calls = calls_in(statement.*source, database);
    left_out_["other databases"] += all - statement.calls;
    if (translation.outcome == StatementOutcome::routine_call && shows_routines)
      left_out_["routines whose statements are counted"] += std::exchange(statement.calls, 0);
    if (statement.counted.empty() && is_counted && statement.is_modeled())
      left_out_["statements that only a log or script has"] +=
          calls_in(statement.logged, log_database);
  }
  std::erase_if(left_out_, [](const auto& entry) { return entry.second < 0.5; });
  compute_transaction_calls(log_database);
  for (const auto& [column, counter] : counters_) {
    counter.describe(catalog_.tables()[column.first].find_or_add_column(column.second));
  }
}

}  // namespace shardsim::sql
