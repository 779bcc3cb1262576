#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/config/json_value.h"
#include "sim/config/reader.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/results/answer_template.h"
#include "sim/tools/results/expectations.h"
#include "sim/tools/results/ranking.h"
#include "sim/tools/results/sweep_points.h"

namespace shardsim {

struct Resolution;

/// One run of a config. Its own config has no TopSettings, and its shorthands are expanded.
struct Point {
  JsonValue config;
  Selection values;  ///< the values of the swept settings, in the order of the config
  std::uint32_t replication{};
  std::uint64_t seed{};   ///< the seed of the run, which is also in `config`
  double cores{};         ///< nodes times cores per node
  bool closed_loop{};     ///< clients wait for each reply, so there is no offered rate
  bool stationary{};      ///< see Scenario::has_steady_state(); false for a study
  bool has_events{};      ///< it has events or random faults
  bool has_controller{};  ///< a planner or the autoscaler changes the cluster as the load requires
  /// The result's member `given`, as JSON text; null if the user's settings are unknown.
  std::shared_ptr<const std::string> given{};
  std::string challenge{};  ///< the name of its challenge; empty if it has none
  /// Its arrival rate over that of the same point without the challenge.
  double challenge_rate_factor{1};
};

/// A copy of a sweep point with the seed of its n-th replication.
Point replicated(const Point& first_replication, std::uint32_t replication);

/// The value of a setting or swept shorthand at a sweep point; nullopt if it is unset.
std::optional<JsonValue> setting_value(const Point& point, const std::string& setting);
/// setting_value() formatted for a table cell; empty if the setting is unset.
std::string setting_text(const Point& point, const std::string& setting);

/// A validated config, expanded into its runs.
///
/// `sweep` has up to three blocks, and every combination of their values is a point: `grid` (every
/// combination of its lists), `zip` (lists of one length, taken together) and `list` (values
/// written out point by point). Points are in the order of the config: the first setting of a grid
/// changes slowest, the replication fastest. A value from the command line overrides the sweep at
/// every point.
struct ConfigFile {
  std::string file;
  std::string folder;  ///< the folder from which relative paths in the config start
  std::string name;
  std::string question;
  /// The whole config as JSON text, with those that it extends, and what the command line has set
  /// in it, as SETTING=VALUE.
  std::string text{};
  std::vector<std::string> set{};
  std::string source;  ///< the publication whose results `expect` reproduces; may be empty
  std::vector<Point> points;
  /// The scenario of the first point. It is not thread-safe; scenario() makes a new one.
  std::shared_ptr<Scenario> first;
  std::uint32_t replications{1};
  /// The config sets `replications` or has a challenge; otherwise `run` adds seeds as needed.
  bool replications_given{};
  bool resolved{};    ///< the config is that of a result
  bool overridden{};  ///< the command line has changed a setting
  bool swept{};       ///< there is a sweep or replications: results go into a folder
  std::vector<Expectation> expectations;
  /// The columns of tables, as names of ShownMetric; empty for the default.
  std::vector<std::string> show;
  AnswerTemplate answer;               ///< the author's answer, printed if all expectations pass
  std::vector<std::string> objective;  ///< the SLO, as texts for read_objective()
  double matters{RankingCriteria{}.matters};  ///< see RankingCriteria
  /// Warnings about settings that have no effect at any point, and about skipped expectations.
  std::vector<Problem> without_effect;
  std::optional<std::string> earlier_metrics;  ///< the stored metrics, if the file is a result
  int earlier_model{};                         ///< the model version that gave `earlier_metrics`
  const Registries* registries{};
  /// The metric to rank designs by, as a ShownMetric; empty for the default. See RankingCriteria.
  std::string rank_by{};
  std::optional<bool> higher_is_better{};
  /// The metrics that the config has expectations for. They remain columns of its tables if
  /// ConfigOverrides::built_in has dropped the expectations.
  std::vector<std::string> expected_metrics{};
  Selection baseline{};  ///< see RankingCriteria
  /// The names of the challenges that run, in order. Each combination of the sweep has one point
  /// for each, and these points are consecutive.
  std::vector<std::string> challenges{};
  /// The names that --challenge and --design have left out.
  std::vector<std::string> omitted_challenges{};
  std::vector<std::string> omitted_designs{};
  std::vector<std::string> columns{};  ///< the settings of `sweep.columns`
  ProblemNotes notes{};
  std::shared_ptr<const Resolution> resolution{};  ///< internal; may be null
  DerivedLoad derived_load{};                      ///< internal

  /// Reads the scenario of a sweep point. Thread-safe.
  Scenario scenario(std::size_t point) const;
  /// The scenario of a point, for inspection only. It reuses `first`, so it is not thread-safe.
  std::shared_ptr<const Scenario> known_scenario(std::size_t sweep_point_index) const;
  std::size_t runs() const { return points.size(); }
  /// The metrics that `answer`, `expect`, `show`, `objective` and `rank_by` name.
  std::vector<std::string> requested_metrics() const;
  /// Whether the ranking decides how many seeds are needed. Otherwise the config's own expectations
  /// do.
  bool is_seed_count_set_by_ranking() const;
  RankingCriteria ranking_criteria() const;
  /// The same config with every point repeated `seed_count` times, under different seeds. The
  /// config must have a single replication so far.
  ConfigFile repeated(std::uint32_t seed_count) const;
  /// `columns`, and the settings that the sweep sets at any point, in order of first appearance.
  std::vector<std::string> swept_settings() const;
  /// swept_settings(), and the settings that differ between points because of a shorthand.
  std::vector<std::string> settings_varying_across_sweep() const;
  /// The relative path from `base_of_relative_path` to `folder`. Results store it, so that they can
  /// be rerun after both folders have moved together.
  std::string folder_from(const std::filesystem::path& base_of_relative_path) const;
};

/// Reads a config or a result file. Throws UsageError with all distinct errors.
ConfigFile load_config(const std::string& path, const ConfigOverrides& overrides,
                       const Registries& registries);

/// Reads a config or a result from a text. Messages call it `file`.
ConfigFile config_from_text(const std::string& text, const std::string& file,
                            const ConfigOverrides& overrides, const Registries& registries);

/// A scenario, and the errors and warnings found while reading it. If there are errors, the
/// scenario must not be used.
struct ReadScenario {
  Scenario scenario;
  ReadReport report;
};
/// Reads the config of one run. Messages call it `file`, and relative paths in it start from
/// `folder`.
ReadScenario read_scenario(const JsonValue& config, const std::string& file,
                           const std::string& folder, const Registries& registries,
                           const SettingHints* hints = nullptr);

/// Whether a character is an ASCII letter, a digit, '-' or '.'.
bool is_plain_file_name_character(char c);
/// Sanitizes a config's name for use as a file name.
std::string file_name(const std::string& config_name);

/// Names a config that has no `name` after its file.
void set_default_config_name(const std::string& file, JsonValue& config);

/// Sets the source location of a problem: the "file:line" or the option of its setting or, if the
/// config omits the setting, of the nearest enclosing section.
Problem with_source_location(Problem problem, const JsonValue& config, const std::string& file);

}  // namespace shardsim
