#include "sim/tools/config/config_file.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/config/quantities.h"
#include "sim/config/renamed.h"
#include "sim/config/text.h"
#include "sim/config/value_origin.h"
#include "sim/engine/check.h"
#include "sim/engine/error.h"
#include "sim/scenario/product_defaults.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/config_reader.h"
#include "sim/tools/config/config_text.h"
#include "sim/tools/config/derived_load.h"
#include "sim/tools/config/extended_files.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/config/given_settings.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/config/stored_origins.h"
#include "sim/tools/config/strengths.h"
#include "sim/tools/results/result_members.h"
#include "sim/tools/results/schema_settings.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/slo.h"

namespace shardsim {

namespace {

/// Whether the scenario is refused for one of `settings`.
bool refuses_any_of(const std::vector<std::string_view>& settings, const ReadScenario& read) {
  if (settings.empty()) return false;
  try {
    return std::ranges::any_of(
        read.report.errors.empty() ? read.scenario.validation_errors() : read.report.errors,
        [&](const Problem& p) { return std::ranges::contains(settings, p.setting); });
  } catch (const std::runtime_error&) {
    return false;  // an unreadable input file, which the caller's validation reports
  }
}

ReadScenario read_with_product_defaults(const JsonValue& config, const std::string& file,
                                        const std::string& folder, const Registries& registries,
                                        const SettingHints* hints) {
  const auto read = [&](const JsonValue& complete) {
    Scenario scenario{registries};
    scenario.set_base_folder(folder);
    ReadReport report = read_fields(complete, file, [&](Fields& f) { f.add(scenario); }, hints);
    return ReadScenario{std::move(scenario), std::move(report)};
  };
  const JsonValue complete = with_product_defaults(config);
  ReadScenario first = read(complete);
  if (!refuses_any_of(optional_product_defaults(complete), first)) return first;
  return read(with_product_defaults(config, false));
}

}  // namespace

Point replicated(const Point& first_replication, std::uint32_t replication) {
  Point p = first_replication;
  p.replication = replication;
  p.seed = replication_seed(first_replication.seed, replication);
  if (replication > 0) {
    set_value(p.config, "/seed", option_value(fmt::format("{}", p.seed), "replication"));
  }
  return p;
}

ReadScenario read_scenario(const JsonValue& config, const std::string& file,
                           const std::string& folder, const Registries& registries,
                           const SettingHints* hints) {
  auto [scenario, report] = read_with_product_defaults(config, file, folder, registries, hints);
  // The config's own settings may have replaced the part of the product that a default belongs to.
  std::erase_if(report.without_effect, [](const Problem& p) { return is_product_origin(p.place); });
  const JsonValue* nodes = value_at(config, "/cluster/nodes");
  if (nodes != nullptr && scenario.cluster.product->is_unsharded &&
      parse_count(*nodes).value != scenario.cluster.nodes) {
    // An option or an extending file may choose this product to compare a cluster with one server.
    const JsonValue* product = config.find("product");
    const bool is_tried = product != nullptr && is_written_after(*product, *nodes);
    report.without_effect.push_back(with_source_location(
        {is_tried ? Problem::Kind::warning : Problem::Kind::error, "/cluster/nodes",
         fmt::format("has no effect, because {} has one primary", scenario.cluster.product->name),
         "remove it; /store/replication/replicas adds standbys"},
        config, file));
  }
  // Only the first reading tells which product printed a shard list.
  const ProductBehavior* listed = report.errors.empty() && scenario.study() == nullptr
                                      ? scenario.system_part<InputFiles>().listed_product()
                                      : nullptr;
  for (const Database& database : database_presets()) {
    if (&database.behavior != listed) continue;
    JsonValue with_product = config;
    if (select_product_of_shard_list(with_product, database.name))
      return read_scenario(with_product, file, folder, registries, hints);
  }
  return {std::move(scenario), std::move(report)};
}

Scenario ConfigFile::scenario(std::size_t point) const {
  ReadScenario read = read_scenario(points.at(point).config, file, folder, *registries);
  if (!read.report.errors.empty()) throw UsageError(read.report.errors);
  return std::move(read.scenario);
}

std::shared_ptr<const Scenario> ConfigFile::known_scenario(std::size_t sweep_point_index) const {
  return sweep_point_index == 0 ? first : std::make_shared<Scenario>(scenario(sweep_point_index));
}

bool is_plain_file_name_character(char c) { return is_alphanumeric(c) || c == '-' || c == '.'; }

std::string file_name(const std::string& config_name) {
  constexpr std::size_t kMaxLength = 200;  // a file system's limit is 255
  std::string safe = config_name.substr(0, kMaxLength);
  for (char& c : safe) {
    if (!is_plain_file_name_character(c)) c = '_';
  }
  return safe.empty() || safe.front() == '.' ? "_" + safe : safe;
}

void set_default_config_name(const std::string& file, JsonValue& config) {
  if (!config.is_object() || config.find("name") != nullptr) return;
  const std::filesystem::path path{file};
  // A config from a pipe has no meaningful file name.
  std::error_code unknown;
  const bool named = std::filesystem::is_regular_file(path, unknown);
  JsonValue name = JsonValue::of_string(named ? file_name(path.stem().string()) : "unnamed");
  set_origin(name, file);
  config.members.emplace_back("name", std::move(name));
}

Problem with_source_location(Problem problem, const JsonValue& config, const std::string& file) {
  std::string pointer = problem.setting.starts_with('/') ? problem.setting : "";
  while (value_at(config, pointer) == nullptr) pointer.resize(pointer.rfind('/'));
  problem.place = value_origin_text(*value_at(config, pointer), file);
  return problem;
}

ConfigFile ConfigFile::repeated(std::uint32_t seed_count) const {
  SHARDSIM_CHECK(replications == 1, "the config has no replications yet");
  ConfigFile more = *this;
  more.replications = seed_count;
  more.points.clear();
  for (const Point& p : points) {
    for (std::uint32_t r = 0; r < seed_count; ++r) more.points.push_back(replicated(p, r));
  }
  return more;
}

std::vector<std::string> ConfigFile::requested_metrics() const {
  std::vector<std::string> names;
  for (const std::string& metric : answer.metrics()) names.push_back(column_metric(metric));
  for (const Expectation& e : expectations) names.push_back(e.metric);
  for (const std::string& column : show) names.push_back(column_metric(column));
  if (!rank_by.empty()) names.push_back(column_metric(rank_by));
  if (objective.empty()) return names;
  for (const auto& e : read_objective(objective, file, *registries)) names.push_back(slo_metric(e));
  return names;
}

bool ConfigFile::is_seed_count_set_by_ranking() const {
  return !objective.empty() || (expectations.empty() && answer.empty());
}

RankingCriteria ConfigFile::ranking_criteria() const {
  RankingCriteria criteria{.shown = show,
                           .matters = matters,
                           .rank_by = rank_by,
                           .higher_is_better = higher_is_better,
                           .closed_loop = std::ranges::all_of(points, &Point::closed_loop),
                           .baseline = baseline,
                           .roles = Scenario::setting_roles(*registries)};
  criteria.is_timeline = first->recovery.is_timeline();
  if (!objective.empty()) criteria.objective = read_objective(objective, file, *registries);
  if (first->study() == nullptr && std::ranges::any_of(swept_settings(), is_cluster_size)) {
    for (std::size_t i = 0; i < points.size(); i += replications) {
      criteria.cores[points[i].values] = points[i].cores;
    }
  }
  return criteria;
}

std::vector<std::string> ConfigFile::swept_settings() const {
  std::vector<std::string> settings = columns;
  for (const Point& p : points) {
    for (const auto& [pointer, value] : p.values) append_unique(settings, pointer);
  }
  return settings;
}

std::vector<std::string> ConfigFile::settings_varying_across_sweep() const {
  std::vector<std::string> settings = swept_settings();
  for (const std::string target : kShorthandTargets) {
    const auto differs = [&](const Point& p) {
      return setting_text(p, target) != setting_text(points.front(), target);
    };
    if (std::ranges::any_of(points, differs)) append_unique(settings, target);
  }
  return settings;
}

std::optional<JsonValue> setting_value(const Point& point, const std::string& setting) {
  const JsonValue* value = value_at(point.config, setting);
  // Shorthands are expanded in the point's config, also inside a swept object. So are the names
  // of plans.
  const std::string* swept = selected_value(point.values, setting);
  if (swept != nullptr) {
    JsonValue written = parse_json(*swept, setting);
    if (value == nullptr || setting == kPlanSetting || contains_shorthand_setting(setting, written))
      return written;
  }
  return value == nullptr ? std::nullopt : std::optional{*value};
}

std::string setting_text(const Point& point, const std::string& setting) {
  const std::optional<JsonValue> value = setting_value(point, setting);
  return value ? value_text(compact_json_text(*value)) : "";
}

std::string ConfigFile::folder_from(const std::filesystem::path& base_of_relative_path) const {
  const auto canonical_path = [](const std::filesystem::path& p) {
    std::error_code error;
    const std::filesystem::path there = std::filesystem::absolute(p.empty() ? "." : p, error);
    const std::filesystem::path canonical = std::filesystem::weakly_canonical(there, error);
    return error ? there.lexically_normal() : canonical;
  };
  return canonical_path(folder)
      .lexically_relative(canonical_path(base_of_relative_path))
      .generic_string();
}

ConfigFile config_from_text(const std::string& text, const std::string& file,
                            const ConfigOverrides& options, const Registries& registries) {
  // Systems declare their own harms, which a program that only calls the library has not
  // registered.
  register_default_metric_declarations([&] { return metric_names(registries); });
  ConfigFile config;
  config.file = file;
  config.registries = &registries;
  JsonValue root = parse_json(text, file);
  const std::filesystem::path own_folder = std::filesystem::path{file}.parent_path();
  config.folder = own_folder.string();
  const bool is_result = is_result_json(text);
  if (!is_result) inline_extended_files(root, file);
  if (options.is_design_problem) mark_all_settings_as_assumed(root);
  ConfigOverrides overrides =
      with_full_setting_names(options, is_result ? *root.find("config") : root, registries,
                              usable_strength_names(root, registries));
  config.overridden = overrides.changes_settings() || overrides.seed;
  JsonValue given;
  if (is_result) {
    config.resolved = true;
    // A rerun is compared with the stored metrics, unless the command line changes the config.
    if (!config.overridden) config.earlier_metrics = std::string{*member_text(text, "metrics")};
    config.earlier_model = model_version_of(text);
    // A result stores the folder of its config relative to its own.
    if (const JsonValue* relative = value_at(root, "/run/config_folder"))
      config.folder = (own_folder / relative->text).lexically_normal().string();
    if (JsonValue* member = root.find("given")) given = std::move(*member);
    root = JsonValue{std::move(*root.find("config"))};
    if (root.find("cluster") != nullptr && root.find("product") == nullptr)
      set_value(root, "/product", JsonValue::of_string("generic"));  // also with a shard list
  }
  if (!root.is_object()) {
    throw UsageError(fmt::format("{}:{}: a config is an object: {{ … }}", file, root.line));
  }
  if (root.find("sections") != nullptr && root.find("left_out") != nullptr) {
    const JsonValue* name = value_at(root, "/sections/0/name");
    throw UsageError(fmt::format(
        "{}: is the data of a report, and has no config; run its scenario: shardsim run {}", file,
        name == nullptr ? "NAME" : name->text));
  }
  if (root.find("strategies") != nullptr && root.find("format") != nullptr)
    throw UsageError(file + ": is the output of `capacity`, and has no config; `report` opens it");
  apply_setting_renames(root, file);
  locate_files_of_options(overrides, config.folder);
  std::optional<JsonValue> as_given;
  if (overrides.changes_settings()) as_given = config_of_given_settings(given, root, config);
  if (as_given) root = *as_given;
  set_default_config_name(file, root);
  config.text = compact_json_text(without_expectations_and_answer(root, overrides));
  config.set = overrides.set;
  for (const auto& [setting, value] : overrides.values) {
    config.set.push_back(setting + "=" + compact_json_text(value));
  }
  if (!overrides.rank_by.empty()) config.set.push_back("/rank_by=" + overrides.rank_by);
  if (overrides.seed) config.set.push_back("/seed=" + *overrides.seed);
  std::vector<Problem> errors;
  config.derived_load = options.derived_load.value_or(DerivedLoad{});
  read_config(config, root, overrides, errors);
  if (!errors.empty()) throw UsageError(errors);
  if (!options.derived_load) {
    ConfigOverrides again = options;
    again.derived_load = derive_load(config, options.keeps_problem_rate || is_result);
    if (again.derived_load != DerivedLoad{}) return config_from_text(text, file, again, registries);
  } else if (std::string line = derived_load_line(config); !line.empty()) {
    config.notes.lines.insert(config.notes.lines.begin(), std::move(line));
  }
  if (!config.resolved || as_given) return config;
  // The points have every setting, but only those that the result records count as given.
  const bool keeps_given = given.is_object() && !overrides.changes_settings();
  for (Point& point : config.points)
    point.given =
        keeps_given ? std::make_shared<const std::string>(compact_json_text(given)) : nullptr;
  if (!overrides.changes_settings()) return config;
  if (auto warning = fixed_settings_warning(root, config))
    config.without_effect.push_back(std::move(*warning));
  return config;
}

ConfigFile load_config(const std::string& path, const ConfigOverrides& overrides,
                       const Registries& registries) {
  const std::string text = read_config_text(path);
  ConfigOverrides options = overrides;
  options.is_design_problem = is_built_in_config_of_problem(path, text);
  return config_from_text(text, path, options, registries);
}

}  // namespace shardsim
