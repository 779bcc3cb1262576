#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "advisor/sql/postgres_log.h"
#include "advisor/sql/statement.h"
#include "advisor/sql/value_samples.h"

namespace shardsim::sql {

/// The logged transactions that consist of the same statements.
struct Transaction {
  struct Step {
    std::size_t statement{};
    std::size_t min_repeats{SIZE_MAX};
    std::size_t max_repeats{};
    double executions{};
  };

  std::string database{};
  std::vector<Step> steps{};
  ValueMatches matches{};  ///< of the slots of all steps
  double logged{};
  double calls{};  ///< set by Workload::finish()
};

/// The statements of all files. Tables of statements give the calls, and logs and scripts give the
/// transactions and values; without such a table, they give the calls too.
class Workload {
 public:
  static constexpr std::size_t kMaxStatements = 20'000;
  static constexpr std::size_t kMaxTransactions = 2000;
  static constexpr std::size_t kMaxSteps = 100;
  static constexpr std::size_t kMaxRepeats = 100;

  /// A row of a table of statements.
  struct Count {
    std::string_view database{};
    double calls{1};
    std::optional<double> rows{};  ///< of all calls
    bool is_nested{};
    std::uint64_t line{};
    Statement::Times times{};
  };

  /// What the statements of a log or script show about it.
  struct FileFacts {
    std::size_t reads{};
    std::size_t writes{};
    std::size_t boundaries{};  ///< of transactions
    std::size_t unpaired_begins{};
    std::size_t unpaired_commits{};
  };

  /// `keeps_values` allows frequent values to reach the catalog.
  Workload(Catalog& catalog, bool keeps_values) : catalog_(catalog), keeps_values_(keeps_values) {}

  /// Also ends the transactions that the previous file left open.
  void begin_file(const std::string& path, Dialect dialect, bool is_server_log);
  void add_counted(std::string_view text, const Count& calls);
  void add_translated(std::string_view text, Translation translation, const Count& calls);
  void add_logged(const LoggedQuery& query);
  /// Each line that could not be read counts as one call.
  void add_skipped_lines(std::uint64_t lines);
  const FileFacts& file_facts() const { return file_; }
  void discard_transactions_of_file();
  /// Keeps the database with the most understood calls, computes the calls, and adds the value
  /// frequencies to the catalog.
  void finish();

  const std::deque<Statement>& statements() const { return statements_; }
  const std::deque<Transaction>& transactions() const { return transactions_; }
  /// The calls that are no part of the application's workload, by category.
  const std::map<std::string, double>& left_out() const { return left_out_; }
  /// Logged transactions whose statements count singly, because they exceed a limit.
  std::size_t dissolved_transactions() const { return dissolved_transactions_; }

 private:
  struct Execution {
    std::size_t statement{};
    std::vector<ValueHash> values{};  ///< by slot
  };
  struct OpenTransaction {
    std::vector<Execution> executions{};
    bool is_too_long{};
  };

  std::size_t find_or_add(std::string_view text, const NormalizedStatement& normalized,
                          const Count& count, std::optional<Translation> given = {});
  std::size_t add_without_text(const std::string& text, Translation::Outcome outcome,
                               const std::string& reason);
  /// Records the arguments of calls, and returns the statement's index.
  std::size_t observe(std::string_view text, const Count& count, std::span<const std::string> bound,
                      NormalizedStatement& normalized);
  /// The index of the statement that stands for all utility statements; kNone for other text.
  std::size_t find_utility(std::string_view text);
  void add_count(std::size_t statement, const Count& count);
  void log_statement(const LoggedQuery& query, std::string_view text);
  void control_transaction(const LoggedQuery& query, std::string_view text);
  void record_transaction(std::string_view database, const OpenTransaction& open);
  std::string main_database(CallsByDatabase Statement::* source) const;
  void compute_transaction_calls(const std::string& log_database);

  Catalog& catalog_;
  bool keeps_values_;
  std::string path_;
  Dialect dialect_{};
  bool is_server_log_{};
  FileFacts file_;
  std::deque<Transaction> transactions_before_file_;
  std::set<std::string, std::less<>> sessions_after_commit_;
  std::deque<Statement> statements_;
  std::unordered_map<std::string, std::size_t> statement_by_key_;
  std::size_t modeled_statements_{};
  std::size_t text_bytes_{};
  std::deque<Transaction> transactions_;
  std::map<std::pair<std::string, std::vector<std::size_t>>, std::size_t> transaction_by_steps_;
  std::map<std::string, OpenTransaction, std::less<>> sessions_;
  std::map<ColumnName, ValueCounter> counters_;
  std::vector<std::vector<std::vector<ValueCounter*>>> counters_by_slot_;  ///< by statement
  std::map<std::string, double> left_out_;
  std::size_t dissolved_transactions_{};
};

}  // namespace shardsim::sql
