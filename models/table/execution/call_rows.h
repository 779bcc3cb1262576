#pragma once

#include "models/table/execution/prepared_call.h"

namespace shardsim {

/// What determines the rows of one call, under every plan and in every attempt.
struct CallDraws {
  std::uint64_t request{};  ///< its ID
  std::uint64_t bits{};
  std::uint64_t lead_row{};                ///< the row number of PreparedCall::lead()
  std::span<const GivenValue> replayed{};  ///< that row's values from a trace
  bool is_replayed{};
};

/// The row that a read or update chooses with these random bits, among the first `row_count`.
std::uint64_t choose_existing_row(const PreparedAccess& access, std::uint64_t bits,
                                  std::uint64_t row_count);

/// Chooses the rows of a call, step by step. Each access is about one row. That row has the values
/// of the variables that are known by then, and supplies the others. So a value gets the same share
/// of the requests as of the rows. The buffers keep their memory from call to call.
class CallRows {
 public:
  explicit CallRows(const StoredTables& tables) : tables_(tables) {}

  struct Row : TableRow {
    std::uint64_t identity{};  ///< see RowIdentity
  };

  void begin_call(const PreparedCall& call, const CallDraws& draws);
  void begin_step(std::size_t step, std::uint32_t repetition);
  const PreparedStep& step() const { return *step_; }
  /// Random bits that belong to this execution of the access alone.
  std::uint64_t bits(std::size_t access) const { return chosen_[access].bits; }
  const Row& row(std::size_t access) const { return chosen_[access].row; }
  /// The i-th row of an insert or a result, or the row that supplies the i-th value of a list.
  Row row(std::size_t access, std::uint32_t index);
  /// The access's RowEstimate, for the values of its rows.
  double matching_rows(std::size_t access);

 private:
  struct Chosen {
    Row row{};
    std::uint64_t bits{};
    double matching{};  ///< 0 until it is needed
    std::vector<GivenValue> given{};
    std::vector<GivenValue> equal{};  ///< the values that its other rows share; filled on demand

    void give(std::size_t column, const ColumnValue& value) {
      given.push_back({column, value});
      row.given = given;
    }
  };

  void choose_row(const PreparedAccess& access, Chosen& chosen, bool is_lead);
  static void identify_row(const PreparedAccess& access, Chosen& chosen, std::size_t statement);
  void set_variable(std::size_t variable, std::uint64_t id);
  void draw_remote_parameter(std::size_t variable, std::uint32_t repetition);
  void share_key_value(const PreparedFragment& fragment);

  const StoredTables& tables_;
  const PreparedCall* call_{};
  const PreparedStep* step_{};
  CallDraws draws_;
  std::vector<Chosen> chosen_{SchemaConfig::kMaxTablesPerStatement};  ///< by access
  // A share of 0 marks an unknown value.
  std::vector<ColumnValue> variables_;
  std::vector<ColumnValue> key_values_;  ///< by PreparedCall::keys
};

}  // namespace shardsim
