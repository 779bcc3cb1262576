#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/json_value.h"

// PostgreSQL's parse trees, from libpg_query.

namespace shardsim::sql {

/// A view of a JSON value. A missing member is an absent node, whose members are absent too.
class Node {
 public:
  Node() = default;
  explicit Node(const JsonValue* value) : value_(value) {}

  explicit operator bool() const { return value_ != nullptr; }
  Node operator[](std::string_view member) const {
    return Node{value_ == nullptr ? nullptr : value_->find(member)};
  }
  /// A string, or the digits of a number; otherwise empty.
  const std::string& text() const;
  bool is_true() const { return value_ != nullptr && value_->boolean; }
  /// The elements of an array or of a `List` node.
  std::vector<Node> items() const;
  /// The elements of an array, or the values of an object's members.
  std::vector<Node> children() const;
  /// The texts of an array of `String` nodes.
  std::vector<std::string> names() const;
  /// The last of names(); empty if there is none.
  std::string last_name() const;
  /// The names of an object's members.
  std::vector<std::string_view> member_names() const;
  /// "A_Expr" for {"A_Expr": …}; empty for other values.
  std::string_view type() const;
  /// Equal for equal trees.
  std::string identity() const { return value_ == nullptr ? "" : compact_json_text(*value_); }

 private:
  const JsonValue* value_{};
};

Node without_casts(Node expression);
/// The nodes of a type in an expression, but not within its subqueries.
std::vector<Node> nodes_of_type(Node expression, std::string_view type);
/// The columns in an `IndexElem` or a `PartitionElem`.
std::set<std::string> columns_of_key(Node element);

/// Parses JSON that may be nested deeper than a config. Nullopt if it is invalid or too deep. Of an
/// array of numbers, only their count is kept, as its `text`. Invalid UTF-8 is escaped.
std::optional<JsonValue> parse_nested_json(std::string_view text);

struct ParsedStatement {
  JsonValue tree{};
  std::string error{};  ///< empty on success; quotes no literal

  /// Such as {"SelectStmt": …}.
  Node root() const;
};

/// Parses one statement, in which subqueries need no alias.
ParsedStatement parse_statement(const std::string& text);

}  // namespace shardsim::sql
