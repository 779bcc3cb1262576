#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "sim/cluster/system_costs.h"
#include "sim/cluster/system_model.h"
#include "sim/cluster/system_parts.h"

namespace shardsim {

class MetricSink;
struct FitInput;
struct SystemFit;

using MakeSystemModel = std::unique_ptr<SystemModel> (*)(const SystemContext&);

/// Hints by which `fit` matches a user's table to a system, and what it then compares. Keywords are
/// singular and are matched against column and file names.
struct TableHints {
  std::string_view keys{};   ///< keywords of key column names, best first: "customer buyer"
  std::string_view about{};  ///< keywords that indicate a matching table: "order invoice"
  /// The sharding setting and the values to compare, as a JSON object like a sweep's `grid`.
  std::string_view compare{};
  std::string_view product{};  ///< the default of --product; empty for a generic store
};

/// The description of a system for `list`, `explain` and configs.
struct SystemKind {
  std::string_view name;
  std::string_view summary;
  std::string_view theory;
  std::string_view source;
  std::span<const Operation> operations;  ///< the operations, in the order of OperationId
  MakeSystemModel make{};
  /// A short, runnable example config.
  std::string_view example;
  /// Whether configs may have a section with the system's name; see
  /// SystemModel::describe_section().
  bool has_settings{};
  /// Describes metrics that only this system has, without values. In a result they form an object
  /// with the system's name. Null if there are none; see System::describe_metrics().
  void (*describe_metrics)(MetricSink& sink){};
  TableHints tables{};
  /// The default of `cluster.node.database`: the database most commonly used for such a system.
  std::string_view database{"cassandra"};
  /// The default Zipf exponent of key popularity.
  double key_exponent{0.99};
  /// The default of `show` in a sweep, as JSON pointers. "<operation>" stands for each operation
  /// that has requests.
  std::span<const std::string_view> shown_metrics{};
  /// The system's part of a config that `fit` writes; may be null. See system_fit.h.
  SystemFit (*fit)(const FitInput& input){};
  SystemCosts costs{};
};

}  // namespace shardsim
