#include "advisor/sql/parse_tree.h"

#include <fmt/format.h>
#include <pg_query.h>

#include <algorithm>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <utility>

#include "advisor/sql/privacy.h"
#include "advisor/sql/sql_text.h"
#include "sim/config/text.h"
#include "sim/config/unicode.h"

static_assert(PG_VERSION_NUM >= 150000, "libpg_query before 15 writes other parse trees");

namespace shardsim::sql {

namespace {

/// Bounds the recursion of all code that walks a tree.
constexpr std::size_t kMaxTreeDepth = 600;

/// Builds a JsonValue from the events of nlohmann's parser.
class TreeBuilder {
 public:
  explicit TreeBuilder(JsonValue& root) : root_(root) {}

  bool null() { return add({}); }
  bool boolean(bool value) { return add(JsonValue::of_bool(value)); }
  bool number_integer(std::int64_t n) { return add(JsonValue::of_number(std::to_string(n))); }
  bool number_unsigned(std::uint64_t n) { return add(JsonValue::of_number(std::to_string(n))); }
  bool number_float(double, const std::string& text) { return add(JsonValue::of_number(text)); }
  bool string(std::string& text) { return add(JsonValue::of_string(std::move(text))); }
  static bool binary(nlohmann::json::binary_t&) { return false; }
  bool key(std::string& name) {
    key_ = std::move(name);
    return true;
  }
  bool start_object(std::size_t) { return open(JsonValue::Kind::object); }
  bool start_array(std::size_t) { return open(JsonValue::Kind::array); }
  bool end_object() { return end_array(); }
  bool end_array() {
    if (numbers_ > 0) open_.back()->text = std::to_string(std::exchange(numbers_, 0));
    open_.pop_back();
    return true;
  }
  static bool parse_error(std::size_t, const std::string&, const std::exception&) { return false; }

 private:
  JsonValue& next_value() {
    if (open_.empty()) return root_;
    JsonValue& parent = *open_.back();
    return parent.is_array() ? parent.elements.emplace_back()
                             : parent.members.emplace_back(std::move(key_), JsonValue{}).second;
  }
  bool add(JsonValue value) {
    // `vt keys` lists a line for every call. Only those of failed queries are needed, as a count.
    if (value.is_number() && !open_.empty() && open_.back()->is_array()) {
      ++numbers_;
    } else if (!value.is_number() || !key_.ends_with("location")) {
      next_value() = std::move(value);
    }
    return true;
  }
  bool open(JsonValue::Kind kind) {
    JsonValue& value = next_value();
    value.kind = kind;
    open_.push_back(&value);
    return open_.size() <= kMaxTreeDepth;
  }

  JsonValue& root_;
  std::vector<JsonValue*> open_;
  std::string key_;
  std::size_t numbers_{};
};

void find_nodes(Node expression, std::string_view type, std::vector<Node>& found) {
  if (const Node node = expression[type]) found.push_back(node);
  if (expression["SubLink"]) return;
  for (const Node child : expression.children()) find_nodes(child, type, found);
}

}  // namespace

Node without_casts(Node expression) {
  while (expression["TypeCast"] || expression["CollateClause"]) {
    expression = expression.children()[0]["arg"];
  }
  return expression;
}

std::vector<Node> nodes_of_type(Node expression, std::string_view type) {
  std::vector<Node> found;
  find_nodes(expression, type, found);
  return found;
}

std::set<std::string> columns_of_key(Node element) {
  std::set<std::string> columns;
  if (element["name"]) columns.insert(element["name"].text());
  for (const Node column : nodes_of_type(element["expr"], "ColumnRef"))
    columns.insert(column["fields"].last_name());
  return columns;
}

const std::string& Node::text() const {
  static const std::string kEmpty;
  return value_ == nullptr ? kEmpty : value_->text;
}

std::vector<Node> Node::items() const {
  if (const Node list = (*this)["List"]) return list["items"].children();
  return value_ != nullptr && value_->is_array() ? children() : std::vector<Node>{};
}

std::vector<Node> Node::children() const {
  std::vector<Node> nodes;
  if (value_ == nullptr) return nodes;
  for (const JsonValue& element : value_->elements) nodes.emplace_back(&element);
  for (const auto& member : value_->members) nodes.emplace_back(&member.second);
  return nodes;
}

std::vector<std::string> Node::names() const {
  std::vector<std::string> texts;
  for (const Node item : items()) texts.push_back(item["String"]["sval"].text());
  return texts;
}

std::string Node::last_name() const {
  const std::vector<Node> all = items();
  return all.empty() ? "" : all.back()["String"]["sval"].text();
}

std::vector<std::string_view> Node::member_names() const {
  std::vector<std::string_view> names;
  if (value_ == nullptr) return names;
  for (const auto& member : value_->members) names.emplace_back(member.first);
  return names;
}

std::string_view Node::type() const {
  if (value_ == nullptr || value_->members.size() != 1) return {};
  const std::string& name = value_->members[0].first;
  return name[0] >= 'A' && name[0] <= 'Z' ? name : std::string_view{};
}

std::optional<JsonValue> parse_nested_json(std::string_view text) {
  JsonValue root;
  TreeBuilder builder{root};
  if (!nlohmann::json::sax_parse(escape_invalid_utf8(text, R"(\\x)"), &builder))
    return std::nullopt;
  return root;
}

Node ParsedStatement::root() const {
  const std::vector<Node> statements = Node{&tree}["stmts"].items();
  return statements.empty() ? Node{} : statements[0]["stmt"];
}

namespace {

/// The parser quotes the text near an error, which may be part of a literal.
std::string without_quoted_text(std::string_view message) {
  const std::size_t quote = message.find_first_of("\"'");
  if (quote == message.npos) return std::string{message};
  const Token token = Lexer{message, quote + 1}.next();
  if (is_common_keyword(token) && quote + token.text.size() + 2 == message.size())
    return std::string{message};
  return std::string{trimmed(message.substr(0, std::min(quote, message.find(" at or near"))))};
}

/// Names the subquery that starts at a 1-based character position.
void insert_alias(std::string& text, int position) {
  std::size_t offset = 0;
  for (int count = 0; offset < text.size(); ++offset) {
    if (!is_utf8_continuation_byte(text[offset])) ++count;
    if (count == position) break;
  }
  Lexer lexer{text, offset};
  int depth = 0;
  for (Token token = lexer.next(); token.kind != Token::Kind::end; token = lexer.next()) {
    depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
    if (depth == 0) break;
  }
  text.insert(lexer.offset(), " unnamed_subquery ");
}

}  // namespace

ParsedStatement parse_statement(const std::string& text) {
  constexpr int kMaxInsertedAliases = 20;
  // The library writes its tree recursively, without a limit of its own.
  ParsedStatement parsed{.error = exceeded_limit(text)};
  if (!parsed.error.empty()) return parsed;
  std::string completed = text;
  PgQueryParseResult result = pg_query_parse(text.c_str());
  // The alias is optional from PostgreSQL 16 on.
  for (int i = 0; i < kMaxInsertedAliases && result.error != nullptr &&
                  std::string_view{result.error->message}.ends_with("must have an alias");
       ++i) {
    insert_alias(completed, result.error->cursorpos);
    pg_query_free_parse_result(result);
    result = pg_query_parse(completed.c_str());
  }
  if (result.error != nullptr) {
    parsed.error = fmt::format("{} (PostgreSQL {} grammar)",
                               without_quoted_text(result.error->message), PG_MAJORVERSION);
  } else if (std::optional<JsonValue> tree = parse_nested_json(result.parse_tree)) {
    parsed.tree = std::move(*tree);
  } else {
    parsed.error = "its expressions or joins are nested too deeply";
  }
  pg_query_free_parse_result(result);
  return parsed;
}

}  // namespace shardsim::sql
