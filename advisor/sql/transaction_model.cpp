#include "advisor/sql/transaction_model.h"

#include <algorithm>
#include <set>

namespace shardsim::sql {

namespace {

class TransactionModeler {
 public:
  TransactionModeler(const Transaction& transaction, const Workload& workload,
                     const Catalog& catalog, StatementModels& models)
      : transaction_(transaction), workload_(workload), catalog_(catalog), models_(models) {
    result_.parameters.resize(transaction.steps.size());
    for (std::size_t s = 0; s < transaction.steps.size(); ++s) {
      const std::size_t index = transaction.steps[s].statement;
      const Statement& statement = workload.statements()[index];
      const auto model = models.find(index);
      for (const std::size_t variable : statement.slots) {
        const std::string name =
            model == models.end() ? "" : model->second.variable_names[variable];
        slots_.push_back({s, name.starts_with('$') ? name : "", statement.columns_of(variable)});
      }
    }
  }

  TransactionModel build() {
    for (std::size_t b = 0; b < slots_.size(); ++b) {
      if (slots_[b].parameter.empty() || !shared_name(b).empty() || share_with_earlier_slot(b))
        continue;
      if (!is_constant(b)) continue;
      share_with_returned_key(b);
      if (transaction_.steps[slots_[b].step].max_repeats > 1) ensure_shared(b);
    }
    return std::move(result_);
  }

 private:
  struct StepSlot {
    std::size_t step{};
    std::string parameter{};  ///< empty if the config does not have it
    std::vector<ColumnName> columns{};
  };
  static constexpr double kMinShareOfRelated = 0.5;

  bool is_constant(std::size_t slot) const {
    return transaction_.matches.slot(slot).is_constant_in_loop();
  }

  std::string shared_name(std::size_t step, const std::string& parameter) const {
    if (parameter.starts_with(kSessionParameter)) return parameter;
    for (const auto& [own, shared] : result_.parameters[step]) {
      if (own == parameter) return shared;
    }
    return "";
  }
  std::string shared_name(std::size_t slot) const {
    return shared_name(slots_[slot].step, slots_[slot].parameter);
  }

  std::string new_name(const std::string& column) {
    const bool is_numbered = column.find_first_not_of("0123456789") == column.npos;
    const std::string base = (is_numbered || column == "session" ? "$_" : "$") + column;
    std::string name = base;
    for (int n = 2; !names_.insert(name).second; ++n) name = base + '_' + std::to_string(n);
    return name;
  }
  void share(std::size_t slot, const std::string& name) {
    result_.parameters[slots_[slot].step].emplace_back(slots_[slot].parameter, name);
  }
  std::string ensure_shared(std::size_t slot) {
    if (shared_name(slot).empty()) share(slot, new_name(slots_[slot].columns[0].second));
    return shared_name(slot);
  }

  bool share_with_earlier_slot(std::size_t b) {
    const ValueMatches::Slot& matches = transaction_.matches.slot(b);
    std::size_t best = kNone;
    std::pair<double, bool> best_evidence{0, false};
    for (const auto& entry : matches.equal) {
      const std::size_t a = entry.first;
      if (slots_[a].step == slots_[b].step && slots_[a].parameter == slots_[b].parameter) continue;
      // A value that changes in a loop can't be shared, since a shared one stays the same.
      if (slots_[a].parameter.empty() || (!is_constant(a) && shared_name(a).empty())) continue;
      const double share = matches.share_equal_to(a);
      const bool is_related = are_related(catalog_, slots_[a].columns, slots_[b].columns);
      const bool is_credible = is_related ? share >= kMinShareOfRelated
                                          : share >= ValueMatches::kAlways && matches.varies();
      if (!is_credible || std::pair{share, is_related} <= best_evidence) continue;
      best = a;
      best_evidence = {share, is_related};
    }
    if (best == kNone) return false;
    std::string name = ensure_shared(best);
    if (best_evidence.first >= ValueMatches::kAlways) {
      if (shared_name(b).empty()) share(b, name);
      return true;
    }
    const auto remote =
        std::ranges::find(result_.remote, name, &TransactionModel::Remote::parameter);
    if (remote != result_.remote.end()) name = remote->of;
    result_.remote.push_back({ensure_shared(b), name, 1 - best_evidence.first});
    return true;
  }

  /// The key columns that an access returns or generates, and does not filter on.
  std::vector<std::string> returned_keys(const TableAccess& access) const {
    const Table& table = catalog_.tables()[access.table];
    std::vector<std::string> keys = table.primary_key.columns;
    for (const ForeignKey& key : table.foreign_keys) {
      keys.insert(keys.end(), key.columns.begin(), key.columns.end());
    }
    std::erase_if(keys, [&](const std::string& column) {
      const bool is_generated = access.kind == TableAccess::Kind::insert && table.is_unique(column);
      const bool is_returned = std::ranges::contains(access.returned, column) ||
                               std::ranges::contains(access.returned, "*");
      return (!is_generated && !is_returned) ||
             std::ranges::contains(access.bindings, column, &Binding::column);
    });
    return keys;
  }

  void share_with_returned_key(std::size_t b) {
    const ColumnName key = catalog_.referenced_key(slots_[b].columns[0]);
    for (std::size_t s = slots_[b].step; s-- > 0;) {
      const Transaction::Step& step = transaction_.steps[s];
      const auto model = models_.find(step.statement);
      if (step.max_repeats > 1 || model == models_.end()) continue;
      const std::vector<TableAccess>& accesses =
          workload_.statements()[step.statement].translation.accesses;
      for (std::size_t a = 0; a < accesses.size(); ++a) {
        if (model->second.accesses[a].rows > 1) continue;
        for (const std::string& column : returned_keys(accesses[a])) {
          if (catalog_.referenced_key({accesses[a].table, column}) != key) continue;
          const std::string parameter = returned_parameter(model->second, a, column);
          // A second parameter with other values is not the returned one either.
          if (!shared_name(s, parameter).empty()) continue;
          result_.parameters[s].emplace_back(parameter, ensure_shared(b));
          result_.assumes_returned_value = true;
          return;
        }
      }
    }
  }

  static std::string returned_parameter(StatementModel& model, std::size_t access,
                                        const std::string& column) {
    VariablesByName& returns = model.accesses[access].returns;
    const auto at = std::ranges::find(returns, column, &VariablesByName::value_type::first);
    return (at != returns.end() ? *at : returns.emplace_back(column, model.new_parameter())).second;
  }

  const Transaction& transaction_;
  const Workload& workload_;
  const Catalog& catalog_;
  StatementModels& models_;
  std::vector<StepSlot> slots_;
  std::set<std::string> names_;
  TransactionModel result_;
};

}  // namespace

TransactionModel model_transaction(const Transaction& transaction, const Workload& workload,
                                   const Catalog& catalog, StatementModels& models) {
  return TransactionModeler{transaction, workload, catalog, models}.build();
}

}  // namespace shardsim::sql
