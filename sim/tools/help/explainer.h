#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/config/explain.h"
#include "sim/metrics/metric_names.h"
#include "sim/scenario/registries.h"

namespace shardsim {

/// All that shardsim can say about a name.
struct Explanation {
  std::string name;
  std::string kind;
  std::string summary;
  std::string theory{};
  std::string source{};
  std::vector<FieldRow> settings{};
  std::vector<MetricName> metrics{};
  std::vector<Operation> operations{};
  std::string example{};  ///< a complete config that can be run
};

/// Finds what names and words mean that configs, results and screens have.
class Explainer {
 public:
  explicit Explainer(const Registries& registries);

  /// Explains everything that has this name: "range", for example, is a placement strategy and also
  /// a distribution.
  std::vector<Explanation> explain(const std::string& name) const;

  std::vector<std::string> names() const;

 private:
  /// Whether `written` names a metric that the pattern describes, as "/ops/<operation>/offered"
  /// describes "ops.get.offered".
  static bool named(const std::string& pattern, const std::string& written);

  /// The settings of a system, or those of the store if the system has none of its own.
  std::vector<FieldRow> settings_of(const SystemKind& system) const;

  void add_lab(const std::string& name, std::vector<Explanation>& found) const;

  /// Adds the setting with this full name. If it is an object, adds the settings in it. Returns
  /// false if there is no such setting.
  bool add_setting(const std::string& name, std::vector<Explanation>& found) const;

  /// The shares of operations differ between systems, so this lists the default shares of each
  /// system.
  FieldRow mix_by_system(FieldRow mix) const;

  /// Adds the settings below `name`. If there are none, adds all settings whose name ends like
  /// this, such as "virtual_nodes". If one of these is an object, adds the settings in it.
  void add_settings(const std::string& name, std::vector<Explanation>& found) const;

  /// Adds the metric with this full name. If there is none, adds all metrics whose names contain
  /// it, such as "best" or "hotspot.node".
  void add_metrics(const std::string& name, std::vector<Explanation>& found) const;

  /// Whether a column has this title if it shows the metric: "get p99" for "<operation> p99".
  static bool is_title(std::string_view pattern, std::string_view title);

  /// Adds the metrics that are shown under this title, such as "node max/mean".
  void add_titles(const std::string& name, std::vector<Explanation>& found) const;

  /// Adds what the title of a column says that shows a share of the runs, or the worst of them.
  void add_shown_figure(const std::string& name, std::vector<Explanation>& found) const;

  /// Adds the settings that accept this word as a value, as store.replication.read_from accepts
  /// "quorum".
  void add_words(const std::string& name, std::vector<Explanation>& found) const;

  const Registries& registries_;
  std::vector<FieldRow> rows_;
  std::vector<MetricName> metrics_;
};

}  // namespace shardsim
