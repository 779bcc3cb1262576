#include "advisor/sql/vt_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "advisor/sql/privacy.h"
#include "sim/engine/error.h"
#include "sim/records/text_reader.h"

namespace shardsim::sql {

namespace {

JsonValue read_vt_json(const std::string& path) {
  constexpr std::size_t kMaxBytes = std::size_t{256} << 20;
  TextReader reader{path, path, TextReader::Json::as_text};
  std::string text;
  std::vector<char> block(std::size_t{1} << 16);
  while (const std::size_t size = reader.read(block.data(), block.size())) {
    text.append(block.data(), size);
    if (text.size() <= kMaxBytes) continue;
    throw UsageError(
        fmt::format("{}: the file exceeds {} MiB; run vt on a shorter log", path, kMaxBytes >> 20));
  }
  std::optional<JsonValue> json = parse_nested_json(text);
  if (!json)
    throw UsageError(fmt::format("{}: the JSON is invalid or cut off; run vt again", path));
  return std::move(*json);
}

/// Translates an entry of `vt keys` from its predicates, for SQL that the parser rejects. It lists
/// each table once, so a self-join is one access.
class VtQuery {
 public:
  VtQuery(Node query, const NormalizedStatement& statement, Catalog& catalog)
      : query_(query), tokens_(tokens_of(statement.text)), catalog_(catalog) {}

  Translation translate_query() {
    result_.blocks.emplace_back();
    result_.verb = lower_case(query_["statementType"].text());
    if (result_.verb == "replace") {
      result_.verb = "insert";
      result_.approximations.insert("REPLACE");
    }
    const bool inserts = result_.verb == "insert";
    if (!inserts && result_.verb != "select" && result_.verb != "update" &&
        result_.verb != "delete")
      return {Translation::Outcome::left_out, "DDL and utility statements"};
    for (const Token& token : tokens_) {
      const std::string name = lower_case(token.unquoted());
      if (name == "information_schema" || name == "performance_schema")
        return {Translation::Outcome::left_out, "catalog and monitoring queries"};
    }
    const std::size_t target = add_first_table();
    for (const Node name : query_["tableNames"].items()) access_of(name.text());
    for (const Node predicate : query_["joinPredicates"].items()) add_predicate(predicate.text());
    for (const Node predicate : query_["filterColumns"].items()) add_predicate(predicate.text());
    if (result_.accesses.empty())
      return {Translation::Outcome::left_out, "statements without a table"};
    if (result_.accesses.size() > Translation::kMaxAccesses)
      return {Translation::Outcome::not_understood, "it has too many tables"};
    read_clauses();
    result_.approximations.insert(
        "SQL that was not parsed, so only the predicates that vt lists count");
    if (result_.verb != "select")
      result_.accesses[0].kind = inserts ? TableAccess::Kind::insert : TableAccess::Kind::update;
    result_.accesses[0].deletes = result_.verb == "delete";
    if (inserts && target != kNone) bind_inserted_values(target + 1);
    if (result_.accesses[0].is_upsert) find_conflict_target(result_.accesses[0]);
    return std::move(result_);
  }

 private:
  /// Older versions of vt list no tables. Returns the index of the token that names the table.
  std::size_t add_first_table() {
    if (result_.verb == "select" && query_["tableNames"]) return kNone;
    for (std::size_t i = 1; i < tokens_.size(); ++i) {
      if (tokens_[i].kind != Token::Kind::quoted_name ||
          !tokens_[i - 1].is_any_of(" from into update ignore ")) {
        continue;
      }
      if (i + 2 < tokens_.size() && tokens_[i + 1].is(".")) i += 2;
      access_of(tokens_[i].unquoted());
      return i;
    }
    return kNone;
  }

  TableAccess* access_of(const std::string& name) {
    if (name.empty() || name == "dual" || result_.accesses.size() > Translation::kMaxAccesses)
      return nullptr;
    const std::size_t table = catalog_.find_or_add("", name);
    const auto at = std::ranges::find(result_.accesses, table, &TableAccess::table);
    return at != result_.accesses.end() ? &*at : &result_.accesses.emplace_back(TableAccess{table});
  }

  /// Column names are not case-sensitive in MySQL.
  std::size_t variable_of(TableAccess& access, const std::string& column) {
    const std::string name = lower_case(column);
    const auto at = std::ranges::find(access.bindings, name, &Binding::column);
    if (at != access.bindings.end()) return at->variable;
    access.bindings.push_back({name, result_.variables.size()});
    result_.variables.emplace_back();
    return access.bindings.back().variable;
  }

  /// Reads "users.id =", "users.id in", "users.age gt" or "users.id = orders.user_id".
  void add_predicate(const std::string& text) {
    const std::vector<Token> parts = tokens_of(text);
    if (parts.size() < 4 || !parts[1].is(".")) return;
    TableAccess* access = access_of(parts[0].unquoted());
    if (access == nullptr) return;
    const bool is_join = parts.size() == 7 && parts[3].is("=") && parts[5].is(".");
    if (!is_join && (parts.size() > 4 || (!parts[3].is("=") && !parts[3].is("in")))) {
      access->has_other_filters = true;
      return;
    }
    const std::size_t variable = variable_of(*access, parts[2].unquoted());
    if (!is_join)
      return result_.variables[variable].parameters.push_back({kNone, parts[3].is("in")});
    TableAccess* other = access_of(parts[4].unquoted());
    if (other == nullptr) return;
    const std::size_t merged = variable_of(*other, parts[6].unquoted());
    for (TableAccess& any : result_.accesses) {
      for (Binding& b : any.bindings) b.variable = b.variable == merged ? variable : b.variable;
    }
  }

  /// ON DUPLICATE KEY applies to any unique key whose columns the insert supplies.
  void find_conflict_target(TableAccess& access) const {
    const auto is_supplied = [&](const std::string& column) {
      return std::ranges::contains(access.bindings, column, &Binding::column);
    };
    for (const UniqueKey* key : catalog_.tables()[access.table].unique_keys()) {
      if (access.conflict.empty() && std::ranges::all_of(key->columns, is_supplied))
        access.conflict = key->columns;
    }
  }

  void read_clauses() {
    for (std::size_t i = 0; i + 1 < tokens_.size(); ++i) {
      const bool aggregates = (tokens_[i].is_any_of(" count sum avg ") && tokens_[i + 1].is("(")) ||
                              (tokens_[i].is("group") && tokens_[i + 1].is("by"));
      const bool locks = tokens_[i].is("for") && tokens_[i + 1].is("update");
      if (tokens_[i].is("limit")) result_.blocks[0].limit.is_present = true;
      if (aggregates) result_.blocks[0].reads_all_rows = true;
      if (tokens_[i].is("duplicate") && result_.verb == "insert")
        result_.accesses[0].is_upsert = true;
      for (TableAccess& access : result_.accesses) {
        if (locks) access.kind = TableAccess::Kind::update;
      }
    }
  }

  /// Binds the columns of the list that starts at token `open`, if VALUES follows.
  void bind_inserted_values(std::size_t open) {
    if (open >= tokens_.size() || !tokens_[open].is("(")) return;
    std::vector<std::string> columns;
    std::size_t i = open + 1;
    for (; i < tokens_.size() && !tokens_[i].is(")"); ++i) {
      if (!tokens_[i].is(",")) columns.push_back(tokens_[i].unquoted());
    }
    if (i + 1 >= tokens_.size() || !tokens_[i + 1].is("values")) return;
    columns.resize(std::min(columns.size(), Catalog::kMaxColumns));
    for (const std::string& column : columns) {
      const std::size_t variable = variable_of(result_.accesses[0], column);
      result_.variables[variable].parameters.emplace_back();
    }
  }

  Node query_;
  std::vector<Token> tokens_;
  Catalog& catalog_;
  Translation result_;
};

std::vector<std::string> column_names_in(Node list) {
  std::vector<std::string> names;
  for (const Node item : list.items()) names.push_back(lower_case(item.text()));
  return names;
}

}  // namespace

std::size_t read_vt_keys(const std::string& path, Catalog& catalog, Workload& workload) {
  const JsonValue json = read_vt_json(path);
  const std::vector<Node> queries = Node{&json}["queries"].items();
  for (const Node query : queries) {
    const std::string text = with_standard_strings(query["queryStructure"].text()).value_or("");
    const NormalizedStatement statement = normalize(text);
    Translation translation = VtQuery{query, statement, catalog}.translate_query();
    if (translation.outcome == Translation::Outcome::modeled) {
      Translation parsed = translate(statement, catalog, {.folds_column_names = true});
      if (parsed.outcome == Translation::Outcome::modeled) translation = std::move(parsed);
    }
    if (text.empty())
      translation = {Translation::Outcome::unparsed,
                     "its text is missing, or has names in double quotes"};
    Workload::Count count{.calls =
                              std::max(plain_number(query["usageCount"].text()).value_or(1), 0.0)};
    if (query["statementType"].text() == "SELECT")
      count.rows = plain_number(query["rowsSent"].text());
    workload.add_translated(text, std::move(translation), count);
  }
  const std::vector<Node> failures = Node{&json}["failed"].items();
  for (const Node failure : failures) {
    workload.add_translated(
        with_standard_strings(failure["query"].text()).value_or(""),
        {Translation::Outcome::unparsed, "vt could not analyze it"},
        {.calls = std::max(plain_number(failure["lineNumbers"].text()).value_or(1), 1.0)});
  }
  return queries.size() + failures.size();
}

std::size_t read_vt_dbinfo(const std::string& path, Catalog& catalog) {
  const JsonValue json = read_vt_json(path);
  const std::vector<Node> tables = Node{&json}["tables"].items();
  for (const Node entry : tables) {
    Table& table = catalog.tables()[catalog.declare("", entry["name"].text())];
    const std::optional<double> rows = plain_number(entry["rows"].text());
    table.has_row_count = rows.has_value();
    table.rows = rows.value_or(0);
    for (const Node item : entry["columns"].items()) {
      Column& column = table.find_or_add_column(lower_case(item["name"].text()));
      column.is_nullable = item["isNullable"].is_true();
      column.has_sequence = item["extra"].text().starts_with("auto_increment");
      if (item["type"].text().find_first_not_of("abcdefghijklmnopqrstuvwxyz") == std::string::npos)
        column.type = item["type"].text();
    }
    table.primary_key.columns = column_names_in(entry["primaryKey"]["columns"]);
    for (const Node index : entry["indexes"].items()) {
      if (!index["nonUnique"].is_true())
        table.unique.push_back({index["Name"].text(), column_names_in(index["columns"])});
    }
    for (const Node item : entry["foreignKeys"].items()) {
      const std::string& name = item["constraintName"].text();
      std::vector<ForeignKey>& keys = table.foreign_keys;
      if (keys.empty() || keys.back().name != name)
        keys.push_back({name, {}, catalog.find_or_add("", item["referencedTableName"].text())});
      keys.back().columns.push_back(lower_case(item["columnName"].text()));
      keys.back().references.push_back(lower_case(item["referencedColumnName"].text()));
    }
  }
  return tables.size();
}

}  // namespace shardsim::sql
