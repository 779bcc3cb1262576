#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The rule by which every reader gives columns their roles. docs/your_data.md lists the names.

namespace shardsim {

/// A role that one column can have, with the names that claim it. The lists are space-separated and
/// in order of preference; an underscore joins the words of an entry. Case, separators and a plural
/// s are ignored.
struct ColumnRole {
  std::string_view label{};   ///< "time"
  std::string_view option{};  ///< the option that selects the column: "--time"; may be empty
  std::string_view names{};   ///< whole names, which may be followed by a unit: size, size_kb
  std::string_view parts{};   ///< words within a name; they rank below all whole names
  bool identifier{};          ///< whether a name may end in an id suffix: customer_id
};

/// How well a column's name claims a role; lower is better.
struct ColumnNameMatch {
  /// For identifiers, `head` is a part that ends the name: billing_customer, but not customer_type.
  enum class Match : std::uint8_t { whole, head, part, none };
  Match match{Match::none};
  std::size_t entry{};   ///< position in the role's list
  std::size_t suffix{};  ///< customer_id ranks before customer, and that before customer_name

  explicit operator bool() const { return match != Match::none; }
  auto operator<=>(const ColumnNameMatch&) const = default;
};
ColumnNameMatch rank_name_for_role(std::string_view column_name, const ColumnRole& role);

/// Whether a name ends in a word such as id, code or number.
bool has_id_suffix(std::string_view column_name);

/// The bytes per unit that a name such as size_kb states; 0 if it states none.
double bytes_per_unit_in_name(std::string_view column_name);

/// Throws the UsageError for two columns whose names claim a role equally well.
[[noreturn]] void throw_ambiguous_column_role(const std::string& file,
                                              const std::string& first_column,
                                              const std::string& second_column,
                                              const ColumnRole& role);

/// What a reader does with a column.
struct ColumnUse {
  std::string name{};
  std::string role{};  ///< empty if the column is not used
  std::string note{};  ///< why it is not used, or the option that selects it
};

/// Gives the columns of a table their roles. A column has at most one role.
class ColumnRoles {
 public:
  /// Says why the cells of a column don't suit a role; empty if they do.
  using Objection = std::function<std::string(std::size_t column)>;
  /// Whether a column may be taken although another one has an equally good name.
  using TieBreaker = std::function<bool(std::size_t column)>;

  ColumnRoles(std::string file, const std::vector<std::string>& names);

  /// Gives the role to the column with the best name among those without an objection, and notes
  /// the other candidates. Returns nullopt if no name claims the role. Throws UsageError on a tie.
  std::optional<std::size_t> assign_role_by_header(const ColumnRole& role,
                                                   const Objection& objection = {},
                                                   const TieBreaker& breaks_tie = {});
  /// Gives the role to the column that the user named. Returns nullopt for an empty name and for
  /// "none". Throws UsageError if there is no such column.
  std::optional<std::size_t> assign_role_to_named_column(const ColumnRole& role,
                                                         const std::string& name);
  void assign(std::size_t column_index, std::string_view role, std::string note = {});
  /// Notes that a column lost the role to another one, unless it has a role or a note.
  void note_rejected_candidate(std::size_t column, const ColumnRole& role);

  bool is_unassigned(std::size_t column) const { return uses_[column].role.empty(); }
  const std::vector<ColumnUse>& role_of_each_column() const { return uses_; }

 private:
  std::string file_;
  std::vector<ColumnUse> uses_;
};

/// All columns on one line: `key "url", weight "hits", not used: "ttl", "views" (…)`.
std::string describe_column_uses(const std::vector<ColumnUse>& uses);

}  // namespace shardsim
