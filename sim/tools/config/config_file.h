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
#include "sim/tools/config/expectations.h"
#include "sim/tools/config/sweep_points.h"
#include "sim/tools/stats/answer_template.h"
#include "sim/tools/stats/ranking.h"

namespace shardsim {

/// One run of a config. Its own config has no sweep, no expectations, nor any other setting that
/// concerns several runs.
struct Point {
  JsonValue config;
  Selection values;  ///< the values of the swept settings, in the order of the config
  std::uint32_t replication{};
  std::uint64_t seed{};  ///< the seed of the run, which is also in `config`
  double cores{};        ///< nodes times cores per node
  bool closed_loop{};    ///< clients wait for each reply, so there is no offered rate
  bool stationary{};     ///< see Scenario::stationary(); false for a study
};

/// The point with the seed of its n-th replication.
Point replicated(const Point& first, std::uint32_t replication);

/// The value that a point has for a setting, as tables show it. Empty if the point's config does
/// not set it.
std::string setting_text(const Point& point, const std::string& setting);

/// A config file that was read and checked, and has no errors.
///
/// `sweep` has up to three blocks, and every combination of their values is a point: `grid` (every
/// combination of its lists), `zip` (lists of one length, taken together) and `list` (values
/// written out point by point). Points stand in the order of the config: the first pointer of a
/// grid changes slowest, the replication fastest. If the command line sets a setting, it has that
/// value at every point, whatever the sweep says.
struct ConfigFile {
  std::string file;
  std::string folder;  ///< the folder from which relative paths in the config start
  std::string name;
  std::string question;
  /// The whole config as JSON text, and what the command line has set in it, as SETTING=VALUE.
  std::string text{};
  std::vector<std::string> set{};
  std::string source;  ///< the publication whose figures `expect` repeats; may be empty
  std::vector<Point> points;
  /// The scenario of the first point, which was made to check the config. A single run needs no
  /// other. Only one thread may use it; scenario() makes a new one for each thread.
  std::shared_ptr<Scenario> first;
  std::uint32_t replications{1};
  /// The config says how often points run; otherwise they run as often as it takes to compare them.
  bool replications_given{};
  bool resolved{};    ///< the config is that of a result, with a value for every setting
  bool overridden{};  ///< the command line has changed a setting
  bool swept{};       ///< there is a sweep or replications: results go into a folder
  std::vector<Expectation> expectations;
  /// What the columns of tables show, as names of ShownMetric. If empty, compared_metrics()
  /// chooses.
  std::vector<std::string> show;
  AnswerTemplate answer;               ///< the config's own words, for when all expectations hold
  std::vector<std::string> objective;  ///< the config's objective, as texts for read_objective()
  double matters{RankingCriteria{}.matters};  ///< see RankingCriteria
  /// Warnings about settings that no point can use, and about expectations for points that the
  /// command line has removed. A result's config has all settings, so for it there are only
  /// warnings about settings from the command line.
  std::vector<Problem> without_effect;
  std::optional<std::string> earlier_metrics;  ///< if the file is a result: its metrics
  int earlier_model{};                         ///< the model version that gave `earlier_metrics`
  const Registries* registries{};
  /// The metric to rank designs by, as a ShownMetric; empty for the default. See RankingCriteria.
  std::string rank_by{};
  std::optional<bool> higher_is_better{};
  /// The metrics that the config has expectations for. They remain columns of its tables if
  /// ConfigOverrides::built_in has dropped the expectations.
  std::vector<std::string> expected_metrics{};

  /// Reads the scenario of a point, in order to run it. Several threads may do so at once.
  Scenario scenario(std::size_t point) const;
  /// The scenario of a point, to be looked at and not run. It does not read that of the first
  /// point again, so only one thread may call this.
  std::shared_ptr<const Scenario> known_scenario(std::size_t point) const;
  std::size_t runs() const { return points.size(); }
  /// The metrics that `answer`, `expect`, `show`, `objective` and `rank_by` name.
  std::vector<std::string> requested_metrics() const;
  /// Whether the ranking decides how many seeds are needed. Otherwise the config's own expectations
  /// do.
  bool recommends() const;
  RankingCriteria ranking_criteria() const;
  /// The same config with every point repeated `times` times, under different seeds. The config
  /// must have a single replication so far.
  ConfigFile repeated(std::uint32_t times) const;
  /// The settings that any point sets, in the order in which they first appear. They are the first
  /// columns of tables. The points of a `list` may set different ones.
  std::vector<std::string> swept_settings() const;
  /// The path that leads from the folder `other` to `folder`. A result stores it instead of an
  /// absolute path, so that its config still runs when both folders have moved together.
  std::string folder_from(const std::filesystem::path& other) const;

  // Compatibility aliases.
  Scenario experiment(std::size_t point) const { return scenario(point); }
  std::shared_ptr<const Scenario> known_experiment(std::size_t point) const {
    return known_scenario(point);
  }
  std::vector<std::string> named_metrics() const;
  RankingCriteria demands() const { return ranking_criteria(); }
};

/// Reads a config or a result file. Throws UsageError with all that is wrong, each message once.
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
                           const SettingHints* signposts = nullptr);

/// Turns a config's name into one that a file can have.
std::string file_name(const std::string& name);

/// Names a config that has no `name` after its file.
void give_default_name(const std::string& file, JsonValue& config);

/// The problem with the place where its setting got its value: "file:line", or an option. For a
/// setting that the config leaves out, that is the place of the nearest section around it.
Problem located(Problem problem, const JsonValue& config, const std::string& file);

}  // namespace shardsim
