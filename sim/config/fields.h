#pragma once

// The config subsystem. Each setting is declared once, in a struct's describe() function, through
// the visitor interface Fields. Different visitors derive everything else from those declarations:
// the config reader with its error messages and value origins (reader.h), the JSON Schema
// (schema.h), and `explain`, shell completion and resolved configs (outline.h, explain.h).

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/engine/distribution.h"
#include "sim/engine/rate_steps.h"
#include "sim/engine/units.h"

namespace shardsim {

struct JsonValue;

/// The allowed range of a number: `least` (minimum) to `most` (maximum), both inclusive. If `above`
/// is set, the minimum is exclusive.
template <class T>
struct Range {
  T least{};
  T most{std::numeric_limits<T>::max()};
  bool above{false};
};

/// An enum value or the name of an alternative (such as a placement strategy), with its
/// description.
struct Option {
  std::string_view name;
  std::string_view meaning;
};

/// Describes a setting whose JSON is parsed by its owner instead of the config reader. All strings
/// must be literals.
struct JsonForm {
  std::string_view type;             ///< type name that `explain` prints: "list of texts"
  std::string_view schema;           ///< JSON Schema, without the nested fields
  std::string_view default_value{};  ///< default as JSON; empty if there is none
  std::string_view range{};          ///< allowed range as text
  /// JSON pointer to the object in `schema` that receives the nested fields.
  std::string_view fields_at{};
};

/// What a setting stands for, which decides how the points of a sweep are compared.
enum class SettingRole : std::uint8_t {
  design,    ///< a choice of the user's: designs are ranked against each other
  hardware,  ///< ranked separately, unless nothing else varies
  workload,  ///< the requests and the data; always ranked separately
  fault,     ///< likewise
  output,    ///< names the run, or controls how it is recorded
};

class Fields;

/// A struct that declares its fields in a member describe().
template <class Struct>
concept DescribesFields = requires(Struct& s, Fields& f) { s.describe(f); };

/// Receives the results of cross-field validation: values that are valid individually but conflict
/// with each other. Only the config reader reports them; other visitors ignore them.
class Objections {
 public:
  virtual ~Objections() = default;

  /// Reports an error: `field_name` conflicts with another setting, e.g. a read_quorum of 4 with 3
  /// replicas. `field_name` may be a relative path, "object/field".
  virtual void objection(std::string_view field_name, const std::string& error_message) {
    static_cast<void>(field_name);
    static_cast<void>(error_message);
  }

  /// Reports that `field_name` has no effect in this config, and why. If the config sets the field,
  /// every run prints a warning and `check --strict` fails.
  virtual void without_effect(std::string_view field_name, const std::string& reason) {
    static_cast<void>(field_name);
    static_cast<void>(reason);
  }
};

/// A visitor over the settings of a config. Each settings struct has up to two functions.
/// `describe` declares every field once, with its description and range; the struct's initial
/// values are the defaults. The optional `check` then reports conflicts between fields.
///
///   struct RingParameters {
///     std::uint32_t virtual_nodes = 128;
///     std::uint32_t partitions = 4096;
///
///     void describe(Fields& f) {
///       f.field("virtual_nodes", virtual_nodes, "Points on the ring that a node owns.", {1, 999});
///       f.field("partitions", partitions, "Equal parts of the hash space.", {1, 9999});
///     }
///     void check(Objections& o) const {
///       if (partitions < virtual_nodes) o.objection("partitions", "…");
///     }
///   };
class Fields : public Objections {
 public:
  // Scalar values. A config gives a bare number, or a string with a unit: "60s", "4KiB",
  // "10Gbit/s", "200k/s", "1G".
  virtual void field(std::string_view setting_name, bool& value, std::string_view help_text) = 0;
  virtual void field(std::string_view setting_name, std::uint32_t& value,
                     std::string_view help_text, Range<std::uint32_t> range = {}) = 0;
  virtual void field(std::string_view setting_name, std::uint64_t& value,
                     std::string_view help_text, Range<std::uint64_t> range = {}) = 0;
  virtual void field(std::string_view setting_name, double& value, std::string_view help_text,
                     Range<double> range = {}) = 0;
  virtual void field(std::string_view setting_name, std::string& value,
                     std::string_view help_text) = 0;
  virtual void field(std::string_view setting_name, Duration& value, std::string_view help_text,
                     Range<Duration> range = {Duration{0}, Duration::max()}) = 0;
  virtual void field(std::string_view setting_name, Bytes& value, std::string_view help_text,
                     Range<Bytes> range = {Bytes{0}, Bytes{INT64_MAX}}) = 0;
  virtual void field(std::string_view setting_name, Rate& value, std::string_view help_text,
                     Range<Rate> range = {Rate{0}, Rate{1e12}, true}) = 0;
  virtual void field(std::string_view setting_name, Bandwidth& value, std::string_view help_text,
                     Range<Bandwidth> range = {Bandwidth{0}, Bandwidth{1e15}}) = 0;
  virtual void field(std::string_view setting_name, Durations& value,
                     std::string_view help_text) = 0;
  virtual void field(std::string_view setting_name, Sizes& value, std::string_view help_text) = 0;
  /// A constant rate (`value`) or a piecewise-constant one (`steps`): `[["0s", "10k/s"], ["1h",
  /// "30k/s"]]`, or the name of a CSV file with the steps. With steps, `value` keeps its default.
  virtual void field(std::string_view setting_name, Rate& value, RateSteps& steps,
                     std::string_view help_text) {
    static_cast<void>(steps);
    field(setting_name, value, help_text);
  }

  /// Declares a setting that is an integer or a keyword: "all" sets `value` to kAll, and "auto" to
  /// kAuto.
  virtual void count_or_all(std::string_view setting_name, std::uint64_t& value,
                            std::string_view help_text, Range<std::uint64_t> range) {
    field(setting_name, value, help_text, range);
  }
  static constexpr std::uint64_t kAll = std::numeric_limits<std::uint64_t>::max();
  static constexpr std::uint64_t kAuto = 0;

  /// Declares an optional setting that is an integer, or a percentage such as "10%". Its owner
  /// derives `count` from `percent`, if that is set.
  virtual void count_or_percent(std::string_view setting_name, std::optional<std::uint32_t>& count,
                                std::optional<double>& /*percent*/, std::string_view help_text,
                                Range<std::uint32_t> range) {
    field(setting_name, count, help_text, range);
  }

  /// When the challenge of the config being read begins, so that defaults can depend on it. Empty
  /// without a challenge, and for visitors that read no config.
  virtual std::optional<Duration> challenge_start() const { return {}; }
  virtual void set_challenge_start(Duration /*start*/) {}
  /// Declares a time of the run whose default, in a challenge, is the challenge's start.
  void start_time(std::string_view setting_name, Duration& value, std::string_view help_text) {
    value = challenge_start().value_or(value);
    field(setting_name, value, help_text);
  }

  /// Declares a size per second, which a config may write as "25MB/s" or "25MB".
  virtual void size_per_second(std::string_view setting_name, Bytes& value,
                               std::string_view help_text, Range<Bytes> range) {
    field(setting_name, value, help_text, range);
  }

  /// Declares an enum setting, whose value is one of the names in `options`; `selected_index` is
  /// the position of the selected one.
  virtual void choice(std::string_view setting_name, std::size_t& selected_index,
                      std::span<const Option> options, std::string_view help_text) = 0;

  /// Declares a setting of an enum type whose values are 0, 1, 2 … in the order of `options`.
  template <class E>
  void choice(std::string_view setting_name, E& value, std::span<const Option> options,
              std::string_view help_text) {
    auto index = static_cast<std::size_t>(value);
    choice(setting_name, index, options, help_text);
    value = static_cast<E>(index);
  }

  /// Declares a nested config object, whose fields `describe` declares.
  using Describe = std::function<void(Fields&)>;
  virtual void object(std::string_view setting_name, std::string_view help_text,
                      const Describe& describe) = 0;
  template <DescribesFields Struct>
  void field(std::string_view setting_name, Struct& value, std::string_view help_text) {
    object(setting_name, help_text, [&value](Fields& f) { f.add(value); });
  }

  /// Adds the fields of `settings` to the current object, without nesting, then calls
  /// `settings.check()` if it exists.
  template <DescribesFields Struct>
  void add(Struct& settings) {
    settings.describe(*this);
    if constexpr (requires { &Struct::check; }) {
      std::as_const(settings).check(static_cast<Objections&>(*this));
    }
  }

  /// Declares an optional config object. The config reader sets `present` before it reads the
  /// fields.
  virtual void optional_object(std::string_view setting_name, bool& present,
                               std::string_view help_text, const Describe& describe) = 0;

  /// Declares a list of config objects. The config reader calls `resize` with the length of the
  /// list in the config, then `describe(i, fields)` for each object.
  virtual void list(std::string_view setting_name, std::size_t size, std::string_view help_text,
                    const std::function<void(std::size_t)>& resize,
                    const std::function<void(std::size_t, Fields&)>& describe) = 0;
  template <DescribesFields Struct>
  void field(std::string_view setting_name, std::vector<Struct>& values,
             std::string_view help_text) {
    list(
        setting_name, values.size(), help_text, [&values](std::size_t n) { values.resize(n); },
        // The schema needs an element even if the list is empty, so use a default-constructed one.
        [&values](std::size_t i, Fields& f) {
          Struct blank{};
          f.add(i < values.size() ? values[i] : blank);
        });
  }

  /// Declares config objects under names that the user chooses: `{ "user": { … }, "day": "time" }`.
  /// The config reader replaces `names` and calls `reset` with their number, then calls
  /// `describe(i, fields)` for each object; the schema calls it with i = names.size(). If
  /// `short_form` names a field, a string may replace an object and sets that field.
  virtual void named_objects(
      [[maybe_unused]] std::string_view setting_name,
      [[maybe_unused]] std::vector<std::string>& names,
      [[maybe_unused]] std::string_view short_form, [[maybe_unused]] std::string_view help_text,
      [[maybe_unused]] const std::function<void(std::size_t)>& reset,
      [[maybe_unused]] const std::function<void(std::size_t, Fields&)>& describe) {}

  /// A list of node ids, such as `[3, 17]`, followed by the overloads for optional values, which
  /// are absent by default.
  virtual void field(std::string_view setting_name, std::vector<std::uint32_t>& values,
                     std::string_view help_text, Range<std::uint32_t> range = {}) = 0;
  virtual void field(std::string_view setting_name, std::optional<std::uint32_t>& value,
                     std::string_view help_text, Range<std::uint32_t> range = {}) = 0;
  virtual void field(std::string_view setting_name, std::optional<double>& value,
                     std::string_view help_text, Range<double> range = {}) = 0;
  virtual void field(std::string_view setting_name, std::optional<Duration>& value,
                     std::string_view help_text,
                     Range<Duration> range = {Duration{0}, Duration::max()}) = 0;
  virtual void optional_size(std::string_view setting_name, std::optional<Bytes>& value,
                             std::string_view help_text, Range<Bytes> range) {
    if (value) field(setting_name, *value, help_text, range);
  }

  /// A list of names, `["region0/zone1", 7]`; integers need no quotes.
  virtual void field(std::string_view setting_name, std::vector<std::string>& values,
                     std::string_view help_text) = 0;

  /// Declares a setting that maps names to weights, `{ "get": 0.95, "put": 0.05 }`. All names must
  /// be in `allowed_names`.
  virtual void shares(std::string_view setting_name,
                      std::map<std::string, double, std::less<>>& weight_by_name,
                      std::span<const Option> allowed_names, std::string_view help_text) = 0;

  /// A tagged union: a "family" is a set of alternatives ("members"), such as the placement
  /// strategies. The key `tag_key` selects the member, and the member's settings are its siblings:
  /// `"placement": { "strategy": "ring", "virtual_nodes": 256 }`. The reader calls
  /// `select_alternative(selected_index)`, which creates that member with its defaults and returns
  /// the description of its fields. A setting of an unselected member is a warning, not an error,
  /// because another point of a sweep may select that member.
  virtual void family(std::string_view setting_name, std::string_view tag_key,
                      std::size_t& selected_index, std::span<const Option> alternatives,
                      std::string_view help_text,
                      const std::function<Describe(std::size_t)>& select_alternative) = 0;

  /// A list of tagged unions as in family(). Each element is an object with the key `tag_key`, or
  /// just the member's name: `[ "modulo", { "strategy": "ring", "virtual_nodes": 256 } ]`. The
  /// reader sets `selected_indices` to the selected members and calls `select_alternative(position,
  /// member)` for each.
  virtual void families(
      std::string_view setting_name, std::string_view tag_key,
      std::vector<std::size_t>& selected_indices, std::span<const Option> alternatives,
      std::string_view help_text,
      const std::function<Describe(std::size_t, std::size_t)>& select_alternative) = 0;

  /// A tagged union as in family(), but the member's name is the object's only key: `{"zipf":
  /// 0.99}`, `{"hotspot": {…}}`, `{"uniform": {}}`. If the member has a single field, that field's
  /// value may replace the inner object.
  virtual void keyed_family(std::string_view setting_name, std::size_t& selected_index,
                            std::span<const Option> alternatives, std::string_view help_text,
                            const std::function<Describe(std::size_t)>& select_alternative) = 0;

  /// Declares a setting that holds raw JSON, such as the lists of a sweep. The reader sets `value`
  /// to the unvalidated JSON, or to null if the key is absent. `inside` declares the fields of the
  /// value, or of its list elements, for `explain` and the schema.
  virtual void json(std::string_view setting_name, const JsonValue*& value, const JsonForm& form,
                    std::string_view help_text, const Describe& inside = {}) {
    static_cast<void>(setting_name);
    static_cast<void>(value);
    static_cast<void>(form);
    static_cast<void>(help_text);
    static_cast<void>(inside);
  }

  /// Declares the role of these fields of the current object. Nested fields inherit it unless they
  /// declare another. A setting without a role counts as a design.
  virtual void role(SettingRole /*role*/, std::initializer_list<std::string_view> /*field_names*/) {
  }

  /// Declares the smallest plausible value of the size that was just declared. A smaller number
  /// without a unit is refused, unless it is 0.
  virtual void plausible_from(Bytes /*min*/) {}

  /// Reports that the field, such as a preset or a file, gives a value to the setting at a JSON
  /// pointer. If the config sets the field, a built-in problem's value for that setting yields.
  virtual void supplies(std::string_view field_name, std::string_view setting_pointer) {
    static_cast<void>(field_name);
    static_cast<void>(setting_pointer);
  }
  /// Whether the config being read sets the field explicitly, so that other defaults can depend on
  /// it. False for visitors that read no config.
  virtual bool sets(std::string_view field_name) const {
    static_cast<void>(field_name);
    return false;
  }

  /// Declares fields that exist only if `is_selected` is true. Otherwise they belong to the
  /// unselected `alternative`, and the reader warns that they have no effect instead of rejecting
  /// them as unknown.
  virtual void only_where(bool is_selected, std::string_view alternative,
                          const Describe& describe) {
    static_cast<void>(alternative);
    if (is_selected) describe(*this);
  }
};

}  // namespace shardsim
