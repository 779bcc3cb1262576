#include "advisor/sql/statement_model.h"

#include <algorithm>
#include <cmath>

#include "advisor/sql/access_rows.h"

namespace shardsim::sql {

namespace {

constexpr double kAssumedListLength = 10;

class StatementModeler {
 public:
  StatementModeler(const Statement& statement, const Catalog& catalog, const Inference& inference)
      : statement_(statement),
        translation_(statement.translation),
        catalog_(catalog),
        inference_(inference),
        lengths_(translation_.variables.size()) {
    model_.parameter_count = statement.stored.last_number;
    model_.variable_names.resize(lengths_.size());
  }

  StatementModel build() {
    for (std::size_t v = 0; v < lengths_.size(); ++v) name_variable(v);
    merge_equal_parameters();
    for (const TableAccess& access : translation_.accesses) add_access(access);
    estimate_access_rows(statement_, catalog_, model_);
    for (std::string& name : model_.variable_names) {
      const auto has_name = [&](const AccessModel& access) {
        return std::ranges::contains(access.where, name, &VariablesByName::value_type::second);
      };
      if (std::ranges::none_of(model_.accesses, has_name)) name.clear();
    }
    return std::move(model_);
  }

 private:
  const Table& table_of(const AccessModel& access) const { return catalog_.tables()[access.table]; }

  /// An array of unique keys has about as many values as the result has rows.
  double assumed_list_length(const std::vector<ColumnName>& columns) const {
    const bool has_key = translation_.accesses.size() == 1 &&
                         !translation_.blocks[0].reads_all_rows && !columns.empty() &&
                         catalog_.tables()[columns[0].first].is_unique(columns[0].second);
    return has_key ? std::max(2.0, statement_.result_rows.value_or(kAssumedListLength))
                   : kAssumedListLength;
  }

  std::string parameter_name(const ParameterUse& use) {
    const std::vector<std::size_t>& numbers = statement_.stored.numbers;
    if (use.is_of_session) {
      const auto number = std::distance(inference_.session_values.begin(),
                                        inference_.session_values.find(use.expression));
      return std::string{kSessionParameter} + (number == 0 ? "" : std::to_string(number + 1));
    }
    if (!use.expression.empty() || use.index >= numbers.size()) return model_.new_parameter();
    return '$' + std::to_string(numbers[use.index]);
  }

  /// Of a variable's parameters, the one with the fewest values restricts it most.
  void name_variable(std::size_t v) {
    const std::vector<ParameterUse>& uses = translation_.variables[v].parameters;
    const std::vector<ColumnName> columns = statement_.columns_of(v);
    const double assumed = assumed_list_length(columns);
    std::size_t best = 0;
    for (std::size_t u = 0; u < uses.size(); ++u) {
      const Statement::Values& values = statement_.values[v][u];
      const double length =
          std::clamp(std::round(values.length.value_or(values.has_open_lists ? assumed : 1)), 1.0,
                     kMaxListLength);
      if (u > 0 && (length > lengths_[v] || (length == lengths_[v] && !uses[u].is_of_session)))
        continue;
      best = u;
      lengths_[v] = length;
    }
    if (lengths_[v] > 1 && statement_.values[v][best].length.weight == 0)
      model_.assumes_list_length = true;
    std::string& name = model_.variable_names[v];
    if (lengths_[v] == 1) {
      name = parameter_name(uses[best]);
    } else if (columns.size() > 1) {
      // A join is named after its longest column: user_id rather than id.
      std::string column =
          std::ranges::max(columns, {}, [](auto& c) { return c.second.size(); }).second;
      if (column.empty() || column.starts_with('$')) column.insert(0, "_");
      for (name = column; std::ranges::count(model_.variable_names, name) > 1;) name += '_';
    }
  }

  /// Literals and some clients' placeholders repeat a value, such as the tenant of each table.
  void merge_equal_parameters() {
    const std::vector<std::size_t>& slots = statement_.slots;
    for (std::size_t b = 1; b < slots.size() && translation_.accesses.size() > 1; ++b) {
      const ValueMatches::Slot& slot = statement_.matches.slot(b);
      const std::vector<ColumnName> own = statement_.columns_of(slots[b]);
      for (std::size_t a = 0; a < b; ++a) {
        if (lengths_[slots[a]] != 1 || lengths_[slots[b]] != 1) continue;
        const std::vector<ColumnName> other = statement_.columns_of(slots[a]);
        const bool is_assumed = slot.values == 0 && own[0].first != other[0].first &&
                                own[0].second == other[0].second && own[0].second != "id" &&
                                lower_case(own[0].second).ends_with("id");
        const bool is_observed = slot.share_equal_to(a) >= ValueMatches::kAlways &&
                                 (slot.varies() || are_related(catalog_, own, other));
        if (!is_assumed && !is_observed) continue;
        model_.variable_names[slots[b]] = model_.variable_names[slots[a]];
        model_.assumes_equal_parameters = model_.assumes_equal_parameters || is_assumed;
        break;
      }
    }
  }

  bool has_values(std::size_t variable) const {
    return std::ranges::any_of(statement_.values[variable], &Statement::Values::are_known);
  }

  /// Unless a log shows their values, the rows of one INSERT share their first foreign key.
  void bind_inserted_rows(const TableAccess& access, AccessModel& model) {
    const bool has_several_rows = std::round(statement_.value_rows.value_or(1)) > 1;
    bool has_parent = false;
    for (const Binding& binding : access.bindings) {
      model.rows = std::max(model.rows, lengths_[binding.variable]);
      if (!inference_.used_columns.at(access.table).contains(binding.column)) continue;
      std::string& name = model_.variable_names[binding.variable];
      const bool is_parameter = lengths_[binding.variable] > 0;
      if (has_several_rows && is_parameter && !name.starts_with(kSessionParameter) &&
          !has_values(binding.variable)) {
        if (has_parent || table_of(model).foreign_key_with(binding.column) == nullptr) continue;
        has_parent = true;
        if (name.empty()) name = model_.new_parameter();
      }
      if (!name.empty()) model.where.emplace_back(binding.column, name);
    }
  }

  void add_access(const TableAccess& access) {
    AccessModel& model = model_.accesses.emplace_back(AccessModel{access.table, access.kind});
    if (access.kind == TableAccess::Kind::insert) return bind_inserted_rows(access, model);
    model.has_other_filters = access.has_other_filters;
    const auto distinct = [&](const std::string& c) {
      return table_of(model).find_column(c)->distinct;
    };
    for (const Binding& binding : access.bindings) {
      const std::string& name = model_.variable_names[binding.variable];
      if (!name.empty()) model.where.emplace_back(binding.column, name);
      // Of several lists, the one on the finest column is kept.
      if (lengths_[binding.variable] > 1 && !model.in.empty()) model.has_other_filters = true;
      if (lengths_[binding.variable] > 1 &&
          (model.in.empty() || distinct(binding.column) > distinct(model.in))) {
        model.in = binding.column;
        model.list_length = lengths_[binding.variable];
      }
    }
  }

  const Statement& statement_;
  const Translation& translation_;
  const Catalog& catalog_;
  const Inference& inference_;
  std::vector<double> lengths_;  ///< by variable: the values that the client supplies; 0 for a join
  StatementModel model_;
};

}  // namespace

bool are_related(const Catalog& catalog, const std::vector<ColumnName>& left,
                 const std::vector<ColumnName>& right) {
  for (const ColumnName& a : left) {
    for (const ColumnName& b : right) {
      if ((a.second == b.second && a.second != "id") ||
          catalog.referenced_key(a) == catalog.referenced_key(b)) {
        return true;
      }
    }
  }
  return false;
}

StatementModel model_statement(const Statement& statement, const Catalog& catalog,
                               const Inference& inference) {
  return StatementModeler{statement, catalog, inference}.build();
}

}  // namespace shardsim::sql
