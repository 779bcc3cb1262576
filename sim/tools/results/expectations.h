#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/engine/error.h"
#include "sim/scenario/registries.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

struct JsonValue;

/// A published value with which a metric is compared.
struct Published {
  double value{};
  std::string in;  ///< its location: a table or figure of the config's `source`, or a formula
};

/// One entry of a config's `expect`: a bound on a metric, or on its ratio to the same metric at
/// another point. It must hold at every point that `of` selects, or at all points if `of` is empty.
/// For a ratio, each of these points is compared with the point that `than` selects and that has
/// the same values for all other settings. The values are means over the replications. The bound
/// applies to the mean itself: if it were widened by the uncertainty, noisy results would pass more
/// easily.
struct Expectation {
  std::string metric;  ///< the JSON pointer of the metric in a result: "/metrics/…"
  Selection of{};      ///< selects the points at which the bound must hold
  Selection than{};    ///< selects the points with which those are compared, for a ratio
  std::optional<double> at_most{};
  std::optional<double> at_least{};
  std::optional<double> at_most_times{};  ///< an upper bound for the ratio to the point of `than`
  std::optional<double> at_least_times{};
  std::optional<double> equals{};
  /// The published value in the metric's unit, or a ratio if the bound is one.
  std::optional<Published> published{};
  std::string where{};  ///< the entry's location for messages: "file:line: /expect/0"
  /// The assumed unit of a bare bound on a time: "20 was taken as 20 µs".
  std::string assumed{};
};

/// Reads a config's `expect`, and appends errors to `errors`.
std::vector<Expectation> read_expectations(const JsonValue& list, const std::string& file,
                                           const Registries& registries,
                                           std::vector<Problem>& errors);

/// Reads a list of table columns, such as a config's `show`, as names of ShownMetric. Errors are
/// appended to `errors`, under the list's `json_pointer`.
std::vector<std::string> read_metrics(const JsonValue& list, const std::string& json_pointer,
                                      const std::string& file, const Registries& registries,
                                      std::vector<Problem>& errors);

/// Reads one table column specification, as read_metrics() does for a list.
std::string read_shown_metric(const JsonValue& value, const std::string& json_pointer,
                              const std::string& file, const Registries& registries,
                              std::vector<Problem>& errors);

/// Reads an SLO: bounds such as "ops.get.p99 < 20ms" or
/// "failed < 0.1%". Throws UsageError, whose messages say that the texts came from `origin`.
std::vector<Expectation> read_objective(const std::vector<std::string>& texts,
                                        const std::string& origin, const Registries& registries);

}  // namespace shardsim
