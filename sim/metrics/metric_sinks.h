#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/metrics/metric_sink.h"
#include "sim/metrics/metrics_json.h"

namespace shardsim {

/// Writes the metrics as JSON text, with one line per object member and each list of numbers on one
/// line. Aborts on a duplicate key.
class JsonSink final : public MetricSink {
 public:
  JsonSink() { open(Shape::object, "", ""); }
  /// Returns the finished JSON text. The sink must not be used afterwards.
  std::string take() {
    close();
    return std::move(text_);
  }
  /// Changes a number that has been written. `metric` is its JSON pointer, from "/metrics" on.
  void replace_number(std::string_view metric, double value);

  void integer(std::string_view metric_name, std::uint64_t value,
               std::string_view /*description*/) override;
  void number(std::string_view metric_name, double value, std::string_view /*description*/,
              Range<double> /*range*/) override;
  void text(std::string_view metric_name, std::string_view value,
            std::string_view /*description*/) override;
  void flag(std::string_view metric_name, bool value, std::string_view /*description*/) override;
  void numbers(std::string_view metric_name, const std::vector<double>& values,
               std::string_view /*description*/, Range<double> /*range*/) override;
  void integers(std::string_view metric_name, const std::vector<std::uint64_t>& values,
                std::string_view /*description*/) override;
  void rows(std::string_view metric_name, const std::vector<std::vector<double>>& values,
            std::string_view /*description*/) override;

 private:
  void open(Shape container_shape, std::string_view container_name,
            std::string_view description) override;
  void close() override;
  /// Begins a member of an object: writes the comma, the line break and the key.
  void begin_json_member(std::string_view name);
  std::string text_;
  struct Level {
    Shape shape{};
    bool empty{true};
    std::vector<std::string> keys{};
  };
  std::vector<Level> levels_;
};

/// Replaces adjacent members of an object in the text of a JsonSink: that at the pointer `first`,
/// and all others before the one called `end`. `describe` emits the new ones.
void replace_metrics(std::string& json, std::string_view first, std::string_view end,
                     const std::function<void(MetricSink&)>& describe);

/// Collects the names of metrics, with their units, descriptions and labels.
class NamesSink final : public MetricSink {
 public:
  std::vector<MetricName> take() { return std::move(names_); }

  void integer(std::string_view metric_name, std::uint64_t /*value*/,
               std::string_view description) override {
    add_metric_name(metric_name, "count", description);
  }
  void number(std::string_view metric_name, double /*value*/, std::string_view description,
              Range<double> range) override {
    // sampled or estimated counts, which may be fractional
    const bool keys = metric_name == "keys" || metric_name == "planned_replicas";
    add_metric_name(metric_name, keys ? "count" : "ratio", description, range);
  }
  void text(std::string_view metric_name, std::string_view /*value*/,
            std::string_view description) override {
    add_metric_name(metric_name, "text", description);
  }
  void flag(std::string_view metric_name, bool /*value*/, std::string_view description) override {
    add_metric_name(metric_name, "flag", description);
  }
  void numbers(std::string_view metric_name, const std::vector<double>& /*values*/,
               std::string_view description, Range<double> range) override {
    add_metric_name(metric_name, "ratio", description, range);
  }
  void integers(std::string_view metric_name, const std::vector<std::uint64_t>& /*values*/,
                std::string_view description) override {
    add_metric_name(metric_name, "count", description);
  }
  void rows(std::string_view metric_name, const std::vector<std::vector<double>>& /*matrix_rows*/,
            std::string_view description) override {
    add_metric_name(metric_name, "count", description);
  }
  void called(std::string_view prose_label, std::string_view column_title,
              std::string_view screen_heading) override;
  void more_is_better() override { names_.back().more_is_better = true; }
  void in_percent() override { names_.back().in_percent = true; }
  void mark_as_background_work(Background kind, std::string_view label) override {
    names_.back().background = kind;
    names_.back().heading = label;
  }
  void mark_as_harm(const HarmDeclaration& harm) override { names_.back().harm = harm; }
  void members_called(std::string_view title_prefix, std::string_view prose_label_suffix) override;

 private:
  void open(Shape container_shape, std::string_view container_name,
            std::string_view description) override;
  void close() override;
  bool one_sample() const override { return true; }
  void add_metric_name(std::string_view name, std::string_view default_unit,
                       std::string_view description, Range<double> range = {});
  std::string default_column_title(std::string_view name) const;
  /// The title prefix and label suffix for the metrics of an open object; see members_called().
  struct Labels {
    std::size_t depth{};  ///< size of path_ when the labels were set
    std::string title{};
    std::string phrase{};
  };
  std::vector<std::string> path_;
  std::vector<Labels> labels_;  ///< one per labeled open object, innermost last
  std::vector<MetricName> names_;
};

/// Flattens the scalar metrics of one object into a table row. Names of nested objects are joined
/// by '_'.
class RowSink final : public MetricSink {
 public:
  std::vector<std::string> columns;
  std::vector<std::string> cells;

  void integer(std::string_view metric_name, std::uint64_t value,
               std::string_view /*description*/) override;
  void number(std::string_view metric_name, double value, std::string_view /*description*/,
              Range<double> /*range*/) override;
  void text(std::string_view metric_name, std::string_view value,
            std::string_view /*description*/) override;
  void flag(std::string_view metric_name, bool value, std::string_view /*description*/) override;
  void numbers(std::string_view /*metric_name*/, const std::vector<double>& /*values*/,
               std::string_view /*description*/, Range<double> /*range*/) override {}
  void integers(std::string_view /*metric_name*/, const std::vector<std::uint64_t>& /*values*/,
                std::string_view /*description*/) override {}
  void rows(std::string_view /*metric_name*/,
            const std::vector<std::vector<double>>& /*matrix_rows*/,
            std::string_view /*description*/) override {}

 private:
  void open(Shape container_shape, std::string_view container_name,
            std::string_view description) override;
  void close() override;
  void add_cell(std::string_view name, std::string cell);
  std::vector<std::string> path_;
  /// Nesting depth inside lists and maps, whose contents are omitted from the row.
  std::size_t in_lists_{};
};

}  // namespace shardsim
