#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/config/fields.h"
#include "sim/metrics/histogram.h"

namespace shardsim {

/// An unknown or unmeasured value (NaN). Written as null in results.
inline constexpr double kUnknown = std::numeric_limits<double>::quiet_NaN();

inline constexpr double kInfinite = std::numeric_limits<double>::infinity();

/// `part` divided by `whole`; unknown if `whole` is 0.
template <class Part, class Whole>
double ratio(Part part, Whole whole) {
  return whole > 0 ? static_cast<double>(part) / static_cast<double>(whole) : kUnknown;
}

/// Converts a latency to microseconds: unknown for nullopt, infinite for kForever.
inline double microseconds(std::optional<Duration> d) {
  if (!d) return kUnknown;
  return *d == kForever ? kInfinite : microseconds(*d);
}

// Value ranges of metrics. The default range is non-negative, and any number may also be kUnknown.
inline constexpr Range<double> kFraction{.most = 1};
inline constexpr Range<double> kAtLeastOne{.least = 1};
/// The range of latencies, which are infinite for requests that never got a response.
inline constexpr Range<double> kLatency{.most = std::numeric_limits<double>::infinity()};

/// How a metric measures background work, which continues after the reply to a request.
enum class Background : std::uint8_t {
  none,
  backlog,  ///< background work pending at the end of the run; used to rank designs
  lag,      ///< the time until background work completes
};

/// What a harm does to users, the worst first.
enum class HarmKind : std::uint8_t {
  data_loss,  ///< a design with more of it than its rivals is ranked last
  incomplete_writes,
  failed_requests,
  stale_reads,
  unbalanced_cluster,
};

/// Declares that a metric measures a harm, which every summary then states. Texts must be literals.
struct HarmDeclaration {
  HarmKind kind{};
  const char* label{};       ///< "data lost"
  double harmless{};         ///< the highest value that is no harm
  const char* implied_by{};  ///< the path of a harm that makes this one redundant; may be null
  const char* only_with{};   ///< the path of a metric that must be above zero too; may be null
  const char* remedy{};      ///< may be null
};

/// A visitor for the metrics of a result. describe_metrics() emits each metric once, with its value
/// and description; different sinks produce the result JSON, its schema, the list of metric names
/// or a CSV row.
class MetricSink {
 public:
  virtual ~MetricSink() = default;

  /// Whether it reads nothing but background work, so that other costly values may be omitted.
  virtual bool wants_only_background_work() const { return false; }

  virtual void integer(std::string_view metric_name, std::uint64_t value,
                       std::string_view description) = 0;
  /// Emits a number. In a result, NaN becomes null and infinity becomes "Infinity".
  virtual void number(std::string_view metric_name, double value, std::string_view description,
                      Range<double> range = {}) = 0;
  virtual void text(std::string_view metric_name, std::string_view value,
                    std::string_view description) = 0;
  virtual void flag(std::string_view metric_name, bool value, std::string_view description) = 0;
  virtual void numbers(std::string_view metric_name, const std::vector<double>& values,
                       std::string_view description, Range<double> range = {}) = 0;
  virtual void integers(std::string_view metric_name, const std::vector<std::uint64_t>& values,
                        std::string_view description) = 0;
  /// Emits a matrix of numbers. The JSON has one line per row, except that a list of pairs is
  /// written on a single line.
  virtual void rows(std::string_view metric_name, const std::vector<std::vector<double>>& values,
                    std::string_view description) = 0;

  /// Sets optional labels for the last emitted metric. `prose_label` names it in a sentence ("the
  /// goodput of <operation>"), `column_title` is its column name in files ("<operation>
  /// goodput/s"), and `screen_heading` overrides the title on screen. A placeholder such as
  /// <operation> is replaced by the matching segment of the metric's path. For a metric inside a
  /// list, labels without "<index>" apply only to the first element. The default prose label is the
  /// dotted name, and the default title is the last path segment.
  virtual void called(std::string_view prose_label, std::string_view column_title = {},
                      std::string_view screen_heading = {}) {
    static_cast<void>(prose_label);
    static_cast<void>(column_title);
    static_cast<void>(screen_heading);
  }
  /// Marks the last emitted metric as higher-is-better. The default is lower-is-better.
  virtual void more_is_better() {}
  /// Displays the last emitted metric as a percentage even though it may exceed 100%, as a relative
  /// error may. Metrics with the range kFraction are always displayed as percentages.
  virtual void in_percent() {}
  /// Declares the last emitted metric as a measure of background work. Summaries show it under
  /// `label`, which also becomes its heading.
  virtual void mark_as_background_work(Background kind, std::string_view label) {
    static_cast<void>(kind);
    static_cast<void>(label);
  }
  /// Declares the last emitted metric as a harm. It must be outside of lists and maps.
  virtual void mark_as_harm(const HarmDeclaration& harm) { static_cast<void>(harm); }
  /// Sets labels for the metrics emitted later in the current object. `title_prefix` is the prefix
  /// of default titles ("node" in "node gini"), and `prose_label_suffix` is the suffix of all prose
  /// labels (" with the <index> strategy").
  virtual void members_called(std::string_view title_prefix,
                              std::string_view prose_label_suffix = {}) {
    static_cast<void>(title_prefix);
    static_cast<void>(prose_label_suffix);
  }

  template <class Body>
  void object(std::string_view metric_name, std::string_view description, const Body& body) {
    open(Shape::object, metric_name, description);
    body();
    close();
  }
  /// Emits an optional object: results contain it only if `present`, but the schema always lists
  /// it.
  template <class Body>
  void object_if(bool present, std::string_view metric_name, std::string_view description,
                 const Body& body) {
    if (!present && !one_sample()) return;
    object(metric_name, description, body);
    may_be_missing();
  }
  /// Emits an object with one member per item, all with the same fields. `key_of(item)` is the
  /// member's name, and `body(item)` emits its fields. Lists of metric names show `placeholder`
  /// instead of the member names.
  template <class T, class KeyOf, class Body>
  void map(std::string_view metric_name, std::string_view placeholder, const std::vector<T>& items,
           std::string_view description, const KeyOf& key_of, const Body& body) {
    open(Shape::map, metric_name, description);
    for_each(items, [&](const T& item) {
      const std::string key = one_sample() ? std::string(placeholder) : std::string(key_of(item));
      open(Shape::object, key, "");
      body(item);
      close();
    });
    close();
  }
  /// Emits a list with one object per item; `body(item)` emits the object's fields.
  template <class T, class Body>
  void list(std::string_view metric_name, const std::vector<T>& items, std::string_view description,
            const Body& body) {
    open(Shape::list, metric_name, description);
    for_each(items, [&](const T& item) {
      open(Shape::object, "", "");
      body(item);
      close();
    });
    close();
  }

 protected:
  enum class Shape : std::uint8_t { object, map, list };
  virtual void open(Shape container_shape, std::string_view container_name,
                    std::string_view description) = 0;
  virtual void close() = 0;
  /// Marks the last emitted object as optional.
  virtual void may_be_missing() {}
  /// Whether the sink needs only the structure, as a schema does. Each list or map is then visited
  /// with one representative item.
  virtual bool one_sample() const { return false; }

 private:
  template <class T, class Body>
  void for_each(const std::vector<T>& items, const Body& body) {
    if (one_sample()) {
      body(items.empty() ? T{} : items.front());
      return;
    }
    for (const T& item : items) body(item);
  }
};

/// Formats a number with six significant digits, identically on all machines; "null" for NaN and
/// "Infinity" for infinity.
std::string number_text(double value);

}  // namespace shardsim
