#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <vector>

#include "sim/config/explain.h"
#include "sim/metrics/metric_names.h"
#include "sim/scenario/registries.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/output/document.h"

namespace shardsim {

/// One entry of the output of `explain`.
struct Explanation {
  std::string name;
  std::string kind;
  std::string summary;
  std::string theory{};
  std::string source{};
  std::vector<FieldRow> settings{};
  std::vector<MetricName> metrics{};
  std::vector<Operation> operations{};
  std::string example{};  ///< a complete, runnable config
  std::vector<BuiltInScenario> scenarios{};
  std::string alias_note{};  ///< "cores is an alias of cluster.node.servers."; usually empty
  std::string problem{};     ///< see describe_problem_of()
  Document overview{};       ///< see problem_overview()
};

/// Looks up names and terms, ignoring case, by one rule:
///
/// 1. The name or alias of a strategy, system, mitigation, study, operation, workload part, setting
///    or metric is explained as such. One name may have several meanings: "range" is a placement
///    strategy and a distribution. A setting's alias comes before other settings that end in the
///    same word: "cores" means those of a node, and then those of a router.
/// 2. Anything else is looked up among column titles and the values of settings, and then searched
///    for in descriptions and built-in scenarios; see search_descriptions().
///
/// In both cases, a headline label or a glossary entry of that name is explained too.
class Explainer {
 public:
  explicit Explainer(const Registries& registries);

  /// The explanations that match a name or search query; empty if there are none.
  std::vector<Explanation> explain(const std::string& query) const;

  /// All known names, as candidates for a "did you mean" suggestion.
  std::vector<std::string> names() const;

 private:
  using Explanations = std::vector<Explanation>;

  Explanations explanations_by_name(const std::string& name) const;
  Explanation explain_system(const SystemKind& system) const;
  void add_short_name_explanations(const std::string& name, Explanations& found) const;
  void add_mitigation_explanation(const std::string& name, Explanations& found) const;
  void add_lab_study_explanations(const std::string& name, Explanations& found) const;
  /// Adds the setting with this full name, or the members of such an object. Returns whether the
  /// setting exists.
  bool add_setting_explanation(const std::string& name, Explanations& found) const;
  /// Adds the settings whose path ends in `name`, such as "virtual_nodes".
  void explain_settings_ending_in_name(const std::string& name, Explanations& found) const;
  /// Adds the metric with this full name, or else those whose path contains it: "hotspot.node".
  void add_metric_explanations(const std::string& name, Explanations& found) const;
  /// Adds the metric with this label of kHeadlineLabels. Returns whether there is one.
  bool add_headline_metric_explanation(const std::string& name, Explanations& found) const;
  /// Adds the metrics that have this column title, such as "get p99, worst of 20 runs".
  void add_metrics_with_column_title(const std::string& name, Explanations& found) const;
  /// Adds the settings that accept this value, as store.replication.read_from accepts "quorum".
  void add_settings_accepting_value(const std::string& name, Explanations& found) const;
  void add_glossary_explanations(const std::string& name, bool with_references,
                                 Explanations& found) const;

  const Registries& registries_;
  std::vector<FieldRow> rows_;
  std::vector<MetricName> metrics_;
};

Document explain_document(std::span<const Explanation> explanations);
nlohmann::ordered_json explain_json(std::span<const Explanation> explanations);

}  // namespace shardsim
