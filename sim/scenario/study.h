#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/cluster/placement.h"
#include "sim/config/fields.h"
#include "sim/metrics/metric_sink.h"
#include "sim/records/file_read.h"

namespace shardsim {

class KeyNames;

/// The seed, thread count and callbacks for one run of a study.
struct StudyInput {
  std::uint64_t seed{1};
  /// How many threads the study may use; its results do not depend on this.
  std::size_t threads{1};
  /// Called periodically with the completed fraction, from 0 to 1. It may throw to stop the study.
  /// May be empty.
  std::function<void(double)> progress{};
  /// Microbenchmark: calls `work`, which returns how many items it processed, repeatedly for about
  /// 20 ms. The nanoseconds per item are stored under `name` in the result file's `run` object,
  /// which may differ between machines. May be empty.
  std::function<void(const std::string& name, const std::function<std::size_t()>& work)> measure{};
  /// Whether to simulate the random-hash baselines of placements, which can take most of the time.
  bool chance{true};
  KeyNames* key_names{};  ///< for key_label(); may be null
};

/// A scenario without simulated time. It places keys, throws balls into bins or routes streams,
/// for example. A study holds its parameters, which are the settings in a config's `lab` section.
class Study {
 public:
  virtual ~Study() = default;
  /// Declares the parameters with their ranges and descriptions.
  virtual void describe(Fields& fields) = 0;
  /// Errors for values that are valid alone but contradict each other, in the form "/lab/…:
  /// problem; suggested fix".
  virtual std::vector<std::string> objections() const { return {}; }
  /// Sets the config's folder, against which relative paths are resolved. Called before run().
  virtual void set_base_folder(const std::string& folder) { static_cast<void>(folder); }
  /// Hash of the names and contents of the input files. It is part of the config's hash.
  virtual std::string content_hash() const { return {}; }
  /// One line per input file that tells the user how it was parsed.
  virtual std::vector<FileRead> files_read() const { return {}; }
  /// Describes the names and meanings of the metrics, without values. `list`, the JSON Schema and
  /// `expect` need these.
  virtual void describe_metrics(MetricSink& metrics) const = 0;
  /// Runs the study and describes its metrics with their values, which depend on the parameters and
  /// the seed alone. Throws RunError for files that can't be read.
  virtual void run(const StudyInput& input, MetricSink& metrics) const = 0;
};

/// The value of a config's `system` that chooses a study.
inline constexpr Option kLab{"lab",
                             "studies without simulated time: keys placed, balls thrown, streams "
                             "routed"};

/// A kind of study, with the texts that `list` and `explain` show.
struct StudyKind {
  std::string_view name;     ///< the name by which configs choose it, e.g. "placements"
  std::string_view summary;  ///< what it does, in one line
  std::string_view theory;   ///< known theoretical results, in a line or two
  std::string_view source;   ///< the papers on which it is based
  std::unique_ptr<Study> (*make)(std::span<const PlacementStrategy* const> placements);
  /// The JSON pointer of the metric that a sweep shows if its config names none. "{}" stands for
  /// the index of each entry of a list.
  std::string_view main_metric{};
};

}  // namespace shardsim
