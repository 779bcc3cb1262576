#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shardsim {

/// Reads the numbers of a column, as people and spreadsheets write them: 1200, 1200.0, "1,200",
/// 1.200 and 1 200. Whether a mark groups thousands or begins decimals is the same in all
/// rows. A number such as 1.000 doesn't tell; others of the column do (learn()).
class NumberColumn {
 public:
  /// Where the numbers are counts, a text with decimals is wrong.
  explicit NumberColumn(bool counts = true) : counts_(counts) {}

  enum class Outcome : std::uint8_t { number, wrong, undecided };
  /// Reads a number. It is undecided if it has two meanings, and no row has told which one is
  /// right.
  Outcome read(std::string_view text, double& number) const;
  /// The same for whole numbers.
  Outcome read(std::string_view text, std::int64_t& number) const;

  /// Learns from a field of the column what its marks mean.
  void learn(std::string_view text);
  /// Decides whether "1.000" is one or a thousand, when no row of the column shows it. It is a
  /// thousand if the small numbers have no decimals and every large one has such marks.
  void end_learning() { groups_ = small_ && !large_; }
  /// Both readings of a text that is undecided: "1 or 1000".
  static std::string both_readings(std::string_view text);
  static constexpr const char* kClear = "numbers without marks between their thousands";

 private:
  std::optional<double> read_as(std::string_view text, char group) const;

  bool counts_;
  char group_{};   ///< the mark that groups thousands, '.' or ','; 0 as long as it is unknown
  bool small_{};   ///< whether there are numbers below 1000 without a mark
  bool large_{};   ///< whether there are larger ones without a mark
  bool groups_{};  ///< whether any mark before three zeros groups thousands
};

}  // namespace shardsim
