#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace shardsim {

/// Parses a numeric column in any common locale: 1200, 1200.0, "1,200", 1.200 and 1 200. All rows
/// must use the same thousands separator and decimal mark. A value such as 1.000 is ambiguous, and
/// is resolved from the column's other values (infer_format_from()).
class NumberColumn {
 public:
  /// If `counts` is set, values with a nonzero fraction are rejected.
  explicit NumberColumn(bool counts = true) : counts_(counts) {}

  enum class Outcome : std::uint8_t { number, wrong, undecided };
  /// Parses a number. Returns `undecided` if it is ambiguous and no row has resolved the ambiguity.
  Outcome read(std::string_view text, double& number) const;
  /// Parses an integer; ambiguous values are handled as for floating-point numbers.
  Outcome read(std::string_view text, std::int64_t& number) const;

  /// Infers the column's thousands separator from one of its fields.
  void infer_format_from(std::string_view text);
  /// Decides whether "1.000" is 1 or 1000 if no row has shown it. It is 1000 if the column has
  /// plain integers below 1000 and no larger one without a separator.
  void finish_format_inference() { groups_ = small_ && !large_; }
  /// Both interpretations of an ambiguous value, for error messages: "1 or 1000".
  static std::string describe_ambiguity(std::string_view text);
  /// The unambiguous notation that error messages recommend.
  static constexpr const char* kClear = "numbers without thousands separators";

 private:
  std::optional<double> parse_with_separator(std::string_view text, char thousands_separator) const;

  bool counts_;
  char group_{};   ///< the thousands separator, '.' or ','; 0 while unknown
  bool small_{};   ///< whether the column has plain integers below 1000
  bool large_{};   ///< whether it has integers of 1000 or more without a separator
  bool groups_{};  ///< whether ambiguous separators are read as thousands separators
};

}  // namespace shardsim
