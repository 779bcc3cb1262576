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

/// Stands for a number that is not known, or for which nothing was measured. Results have null in
/// its place.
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

// Ranges for the values of metrics. A metric without a range is 0 or more. Any number may also be
// unknown.
inline constexpr Range<double> kFraction{.most = 1};
inline constexpr Range<double> kAtLeastOne{.least = 1};
/// The range of latencies, which are infinite for requests that never got an answer.
inline constexpr Range<double> kLatency{.most = std::numeric_limits<double>::infinity()};

/// Receives the description of a result's metrics. describe_metrics() names each metric once, with
/// its value and its meaning. Different sinks make the result's JSON, its schema, the list of
/// names, or a row of a table out of it.
class MetricSink {
 public:
  virtual ~MetricSink() = default;

  virtual void integer(std::string_view name, std::uint64_t value, std::string_view meaning) = 0;
  /// Describes a number. In a result, a value that is not a number becomes null, and an infinite
  /// one "Infinity".
  virtual void number(std::string_view name, double value, std::string_view meaning,
                      Range<double> range = {}) = 0;
  virtual void text(std::string_view name, std::string_view value, std::string_view meaning) = 0;
  virtual void flag(std::string_view name, bool value, std::string_view meaning) = 0;
  virtual void numbers(std::string_view name, const std::vector<double>& values,
                       std::string_view meaning, Range<double> range = {}) = 0;
  virtual void integers(std::string_view name, const std::vector<std::uint64_t>& values,
                        std::string_view meaning) = 0;
  /// Describes a list of rows of numbers. The result has a line for each row, but rows of two
  /// numbers all stand on one line.
  virtual void rows(std::string_view name, const std::vector<std::vector<double>>& values,
                    std::string_view meaning) = 0;

  /// Optional words for the metric that was described last, for tables, sentences and reports.
  /// `phrase` says in a sentence what the metric is ("the goodput of <operation>"), and `title`
  /// names a column in files ("<operation> goodput/s"). `heading` stands over that column on a
  /// screen, where the title says too little. A placeholder such as <operation> is replaced by what
  /// the metric's own name has in that place. For a metric within a list, words without "<index>"
  /// are for the first entry alone. A metric without a phrase is called by its dotted name, one
  /// without a title by the last part of its name.
  virtual void called(std::string_view phrase, std::string_view title = {},
                      std::string_view heading = {}) {
    static_cast<void>(phrase);
    static_cast<void>(title);
    static_cast<void>(heading);
  }
  /// Says that higher values of the metric described last are better. Of all others, lower ones
  /// are.
  virtual void more_is_better() {}
  /// Says that people read the metric described last in percent, although it may exceed the whole,
  /// as the error of an estimate may. Those with the range kFraction are read so anyway.
  virtual void in_percent() {}
  /// Words for all metrics in the object that is open, if they are described after this call.
  /// `title` begins the titles of those that have none of their own ("node" in "node gini"), and
  /// `phrase` ends all phrases (" with the <index> strategy").
  virtual void members_called(std::string_view title, std::string_view phrase = {}) {
    static_cast<void>(title);
    static_cast<void>(phrase);
  }

  template <class Body>
  void object(std::string_view name, std::string_view meaning, const Body& body) {
    open(Shape::object, name, meaning);
    body();
    close();
  }
  /// Describes an object that a result has only if it is `there`, since it is about a setting that
  /// few configs have.
  template <class Body>
  void object_if(bool present, std::string_view name, std::string_view meaning, const Body& body) {
    if (!present && !one_sample()) return;
    object(name, meaning, body);
    may_be_missing();
  }
  /// Describes an object with one member for each item, all with the same fields. `key_of(item)` is
  /// the member's name, and `body(item)` describes its fields. In lists of metric names,
  /// `placeholder` stands for all the members' names.
  template <class T, class KeyOf, class Body>
  void map(std::string_view name, std::string_view placeholder, const std::vector<T>& items,
           std::string_view meaning, const KeyOf& key_of, const Body& body) {
    open(Shape::map, name, meaning);
    for_each(items, [&](const T& item) {
      const std::string key = one_sample() ? std::string(placeholder) : std::string(key_of(item));
      open(Shape::object, key, "");
      body(item);
      close();
    });
    close();
  }
  /// A list of objects.
  template <class T, class Body>
  void list(std::string_view name, const std::vector<T>& items, std::string_view meaning,
            const Body& body) {
    open(Shape::list, name, meaning);
    for_each(items, [&](const T& item) {
      open(Shape::object, "", "");
      body(item);
      close();
    });
    close();
  }

 protected:
  enum class Shape : std::uint8_t { object, map, list };
  virtual void open(Shape shape, std::string_view name, std::string_view meaning) = 0;
  virtual void close() = 0;
  /// Says that a result may lack the object described last.
  virtual void may_be_missing() {}
  /// Whether the sink needs only names, as for a schema. One item then stands for all items of a
  /// list.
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

/// Writes a number with six significant digits, the same on all machines; "null" if it is not a
/// number, or "Infinity".
std::string number_text(double value);

}  // namespace shardsim
