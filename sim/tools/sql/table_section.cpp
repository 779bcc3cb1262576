#include "sim/tools/sql/table_section.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>

#include "sim/config/config_writer.h"
#include "sim/engine/portable_math.h"
#include "sim/tools/sql/transaction_model.h"

namespace shardsim::sql {

namespace {

JsonValue json_fraction(double value) { return JsonValue::of_number(fmt::format("{:.3g}", value)); }
JsonValue json_count(double value) {
  return value < 10 ? json_fraction(value) : JsonValue::of_number(fmt::format("{:.0f}", value));
}
JsonValue json_variables(const VariablesByName& variables) {
  JsonValue object = JsonValue::of_object();
  for (const auto& [name, variable] : variables)
    object.members.emplace_back(name, json_string(variable));
  return object;
}

/// Adds a member, unless it is an empty text, list or object.
void put(JsonValue& object, std::string name, JsonValue value) {
  object.kind = JsonValue::Kind::object;
  if (value.is_bool() || !value.text.empty() || !value.members.empty() || !value.elements.empty())
    object.members.emplace_back(std::move(name), std::move(value));
}

/// Lists the values that are clearly above the mean; the others follow the slope of the rest of
/// the statistics. Null for a uniform column.
JsonValue distribution_of(const Column& column, bool keeps_values) {
  constexpr std::size_t kMaxListed = 10;
  constexpr double kMinShare = 0.001;
  constexpr double kMinRatioToMean = 1.5;
  const std::vector<FrequentValue>& frequent = column.frequent;
  JsonValue hottest = json_list();
  for (const FrequentValue& value : frequent) {
    if (hottest.elements.size() == kMaxListed || value.share < kMinShare ||
        value.share * column.distinct < kMinRatioToMean) {
      break;
    }
    JsonValue& listed = hottest.elements.emplace_back();
    if (keeps_values) put(listed, "name", json_string(value.name));
    // Rounded down, so that the shares add up to at most 1.
    put(listed, "share",
        JsonValue::of_number(fmt::format("{}", std::floor(value.share * 1e5) / 1e5)));
  }
  if (hottest.elements.empty()) return {};
  double exponent = 0;
  if (hottest.elements.size() == kMaxListed && frequent.size() >= 2 * kMaxListed) {
    exponent = portable::log(frequent[kMaxListed - 1].share / frequent.back().share) /
               portable::log(static_cast<double>(frequent.size()) / kMaxListed);
  }
  JsonValue measured;
  put(measured, "exponent", json_fraction(std::min(std::round(exponent * 100) / 100, 10.0)));
  put(measured, "hottest", std::move(hottest));
  JsonValue distribution;
  put(distribution, "measured", std::move(measured));
  return distribution;
}

/// Makes names unique by numbering the repeats.
class UniqueNames {
 public:
  std::string add(const std::string& base) {
    std::string name = base;
    for (int& n = next_number_.try_emplace(base, 2).first->second; !taken_.insert(name).second; ++n)
      name = fmt::format("{}_{}", base, n);
    return name;
  }

 private:
  std::set<std::string> taken_;
  std::map<std::string, int> next_number_;
};

/// Letters, digits and underscores, since such names become parts of metric paths.
std::string plain_name(const std::string& text) {
  constexpr std::size_t kMaxSize = 56;
  std::string name = lower_case(text.substr(0, kMaxSize));
  for (char& c : name) c = (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') ? c : '_';
  return name;
}

class SectionBuilder {
 public:
  SectionBuilder(const Catalog& catalog, const Workload& workload, const Inference& inference,
                 bool keeps_values)
      : catalog_(catalog),
        workload_(workload),
        inference_(inference),
        keeps_values_(keeps_values) {}

  TableSection build() {
    name_tables();
    const std::deque<Statement>& statements = workload_.statements();
    std::vector<std::size_t> order;
    for (std::size_t s = 0; s < statements.size(); ++s) {
      if (statements[s].is_understood() && statements[s].calls > 0) order.push_back(s);
    }
    std::ranges::stable_sort(order, std::greater{},
                             [&](std::size_t s) { return statements[s].calls; });
    for (const std::size_t s : order) {
      const StatementModel& model = models_[s] =
          model_statement(statements[s], catalog_, inference_);
      statement_names_[s] = call_names_.add(statement_name(statements[s], model));
      if (model.assumes_rows) ++section_.with_assumed_rows;
      if (model.assumes_equal_parameters) ++section_.with_assumed_equal_parameters;
      work_.add(work_of(model), statements[s].calls_alone);
    }
    JsonValue transactions = all_transactions();  // adds to the models
    JsonValue tables;
    for (const auto& [t, columns] : inference_.used_columns)
      put(tables, table_names_[t], table(t, columns));
    JsonValue listed;
    for (const std::size_t s : order) put(listed, statement_names_[s], statement(s));
    put(section_.json, "tables", std::move(tables));
    put(section_.json, "statements", std::move(listed));
    put(section_.json, "transactions", std::move(transactions));
    section_.accesses_per_call = work_.value_or(1);
    return std::move(section_);
  }

 private:
  static double work_of(const StatementModel& model) {
    constexpr double kRowsPerAccess = 50;
    double work = 0;
    for (const AccessModel& access : model.accesses) work += 1 + access.rows_read / kRowsPerAccess;
    return work;
  }

  void name_tables() {
    UniqueNames names;
    std::map<std::string, int> namesakes;
    for (const auto& entry : inference_.used_columns)
      ++namesakes[catalog_.tables()[entry.first].name];
    for (const auto& entry : inference_.used_columns) {
      const Table& table = catalog_.tables()[entry.first];
      const bool is_clear = namesakes[table.name] == 1 || table.schema == "public";
      table_names_[entry.first] =
          names.add(is_clear ? table.name : table.schema + '.' + table.name);
    }
  }

  JsonValue column(const Table& table, const Column& column) const {
    JsonValue json;
    JsonValue distribution = distribution_of(column, keeps_values_);
    if (table.is_unique(column.name)) {
      put(json, "kind",
          json_string(column.has_sequence && distribution.is_null() ? "growing" : "unique"));
    } else {
      put(json, "distinct", json_count(column.distinct));
    }
    put(json, "type", json_string(column.type));
    put(json, "distribution", std::move(distribution));
    return json;
  }

  JsonValue table(std::size_t t, const std::set<std::string>& used) {
    const Table& table = catalog_.tables()[t];
    JsonValue json;
    if (!table.schema.empty()) put(json, "identifier", json_names({table.schema, table.name}));
    put(json, "rows", json_count(table.rows));
    put(json, "row_size", json_string(fmt::format("{:.0f}B", table.bytes / table.rows)));
    JsonValue columns;
    for (const Column& own : table.columns) {
      if (used.contains(own.name)) put(columns, own.name, column(table, own));
    }
    put(json, "columns", std::move(columns));
    put(json, "primary_key", json_names(table.primary_key.columns));
    put(json, "primary_key_name", json_string(table.primary_key.name));
    JsonValue unique = json_list();
    for (const UniqueKey& key : table.unique) {
      JsonValue& item = unique.elements.emplace_back();
      put(item, "name", json_string(key.name));
      put(item, "columns", json_names(key.columns));
    }
    put(json, "unique", std::move(unique));
    JsonValue references = json_list();
    for (const ForeignKey& key : table.foreign_keys) {
      JsonValue& item = references.elements.emplace_back();
      put(item, "name", json_string(key.name));
      put(item, "columns", json_names(key.columns));
      put(item, "table", json_string(table_names_[key.table]));
      if (key.references != catalog_.tables()[key.table].primary_key.columns)
        put(item, "references", json_names(key.references));
      if (key.is_inferred) put(item, "inferred", JsonValue::of_bool(true));
    }
    put(json, "foreign_keys", std::move(references));
    return json;
  }

  /// Such as select_tickets_by_id: the verb, the first table, and the finest filtered column.
  std::string statement_name(const Statement& statement, const StatementModel& model) {
    const auto writes = [](const AccessModel& a) { return a.kind != TableAccess::Kind::read; };
    auto main = std::ranges::find_if(model.accesses, writes);
    if (main == model.accesses.end()) main = model.accesses.begin();
    std::string filter;
    double max_distinct = 0;
    for (const AccessModel& access : model.accesses) {
      const Table& table = catalog_.tables()[access.table];
      for (const Column& column : table.columns) {
        const auto bound =
            std::ranges::find(access.where, column.name, &VariablesByName::value_type::first);
        const bool is_filter = column.name == access.in ||
                               (bound != access.where.end() && bound->second.starts_with('$'));
        const double distinct = column.distinct + (&access == &*main ? 1e13 : 0);
        if (!is_filter || access.kind == TableAccess::Kind::insert || distinct <= max_distinct)
          continue;
        max_distinct = distinct;
        const bool needs_table = &access != &*main && column.name == "id";
        filter = "_by_" + (needs_table ? table.name + '_' : "") + column.name;
      }
    }
    return plain_name(statement.translation.verb + '_' + table_names_[main->table] + filter);
  }

  JsonValue statement(std::size_t s) {
    constexpr std::size_t kMaxShownBytes = 1000;
    const Statement& statement = workload_.statements()[s];
    std::string text = statement.text;
    if (text.size() > kMaxShownBytes)
      text = text.substr(0, text.rfind(' ', kMaxShownBytes)) + " ...";
    JsonValue json;
    put(json, "sql", json_string(std::move(text)));
    put(json, "calls", json_count(statement.calls_alone));
    JsonValue accesses = json_list();
    for (const AccessModel& access : models_[s].accesses) {
      JsonValue& item = accesses.elements.emplace_back();
      put(item, "table", json_string(table_names_[access.table]));
      if (access.kind == TableAccess::Kind::insert) put(item, "insert", JsonValue::of_bool(true));
      if (access.kind == TableAccess::Kind::update) put(item, "update", JsonValue::of_bool(true));
      put(item, "where", json_variables(access.where));
      put(item, "returns", json_variables(access.returns));
      put(item, "in", json_string(access.in));
      if (!access.in.empty()) put(item, "list_length", json_count(access.list_length));
      if (access.rows > 1) put(item, "rows", json_count(access.rows));
      if (access.is_aggregate) put(item, "aggregate", JsonValue::of_bool(true));
      if (access.selectivity < 1) put(item, "selectivity", json_fraction(access.selectivity));
    }
    put(json, "tables", std::move(accesses));
    return json;
  }

  /// The uniform range that has the logged mean and lies within the logged extremes.
  static JsonValue repeats(const Transaction::Step& step, double mean) {
    const auto limit = static_cast<double>(Workload::kMaxRepeats);
    mean = std::min(mean, limit);
    const double spread = std::min(mean - std::min(static_cast<double>(step.min_repeats), limit),
                                   std::min(static_cast<double>(step.max_repeats), limit) - mean);
    const double min = std::round(mean - spread);
    const double max = std::clamp(std::round(2 * mean - min), min, limit);
    JsonValue range = json_list();
    if (max > 1) range.elements.push_back(json_count(min));
    if (max > min) range.elements.push_back(json_count(max));
    return range;
  }

  void add_transaction(const Transaction& transaction, JsonValue& all) {
    const TransactionModel model = model_transaction(transaction, workload_, catalog_, models_);
    if (model.assumes_returned_value) ++section_.with_assumed_returned_value;
    JsonValue steps = json_list();
    std::vector<std::string> actions;
    double work = 0;
    for (std::size_t s = 0; s < transaction.steps.size(); ++s) {
      const Transaction::Step& step = transaction.steps[s];
      if (!models_.contains(step.statement)) continue;
      const std::string& name = statement_names_[step.statement];
      const double mean_repeats = step.executions / transaction.logged;
      JsonValue& item = steps.elements.emplace_back();
      put(item, "statement", json_string(name));
      put(item, "parameters", json_variables(model.parameters[s]));
      put(item, "repeat", repeats(step, mean_repeats));
      work += mean_repeats * work_of(models_[step.statement]);
      actions.push_back(name.substr(0, name.find("_by_")));
    }
    work_.add(work, transaction.calls);
    JsonValue remote;
    for (const TransactionModel::Remote& parameter : model.remote) {
      JsonValue item;
      put(item, "of", json_string(parameter.of));
      put(item, "probability", json_fraction(parameter.probability));
      put(remote, parameter.parameter, std::move(item));
    }
    JsonValue json;
    put(json, "calls", json_count(transaction.calls));
    put(json, "steps", std::move(steps));
    put(json, "remote", std::move(remote));
    // It is named after its first two writes.
    std::ranges::stable_partition(actions,
                                  [](auto& action) { return !action.starts_with("select"); });
    actions.resize(std::min<std::size_t>(actions.size(), 2));
    put(all, call_names_.add(plain_name(fmt::format("{}", fmt::join(actions, "_and_")))),
        std::move(json));
  }

  JsonValue all_transactions() {
    std::vector<const Transaction*> order;
    for (const Transaction& transaction : workload_.transactions()) {
      if (transaction.calls > 0) order.push_back(&transaction);
    }
    std::ranges::stable_sort(order, std::greater{}, &Transaction::calls);
    JsonValue all;
    for (const Transaction* transaction : order) add_transaction(*transaction, all);
    return all;
  }

  const Catalog& catalog_;
  const Workload& workload_;
  const Inference& inference_;
  bool keeps_values_;
  std::map<std::size_t, std::string> table_names_;
  std::map<std::size_t, std::string> statement_names_;
  UniqueNames call_names_;
  StatementModels models_;
  Mean work_;
  TableSection section_;
};

}  // namespace

TableSection build_table_section(const Catalog& catalog, const Workload& workload,
                                 const Inference& inference, bool keeps_values) {
  return SectionBuilder{catalog, workload, inference, keeps_values}.build();
}

}  // namespace shardsim::sql
