#include "sim/tools/config/config_reader.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>
#include <memory>
#include <set>

#include "sim/config/nearest.h"
#include "sim/config/quantities.h"
#include "sim/engine/error.h"
#include "sim/plugins/plugin_names.h"
#include "sim/scenario/timed_events.h"
#include "sim/tools/config/advisor_hooks.h"
#include "sim/tools/config/challenge_errors.h"
#include "sim/tools/config/challenges.h"
#include "sim/tools/config/derived_load.h"
#include "sim/tools/config/designs.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/given_settings.h"
#include "sim/tools/config/implied_settings.h"
#include "sim/tools/config/impossible_settings.h"
#include "sim/tools/config/known_names.h"
#include "sim/tools/config/listed_defaults.h"
#include "sim/tools/config/load_forms.h"
#include "sim/tools/config/merged_config.h"
#include "sim/tools/config/missing_units.h"
#include "sim/tools/config/pinned_designs.h"
#include "sim/tools/config/point_challenges.h"
#include "sim/tools/config/point_selection.h"
#include "sim/tools/config/problem_fit.h"
#include "sim/tools/config/resolver.h"
#include "sim/tools/config/short_names.h"
#include "sim/tools/config/shorthands.h"
#include "sim/tools/config/strengths.h"
#include "sim/tools/config/sweep_alternatives.h"
#include "sim/tools/config/timeline_writer.h"
#include "sim/tools/config/top_values.h"
#include "sim/tools/config/unused_settings.h"
#include "sim/tools/results/declared_traits.h"
#include "sim/tools/results/schema_settings.h"
#include "sim/tools/results/shown_metric.h"
#include "sim/tools/results/top_settings.h"

namespace shardsim {

namespace {

class ConfigReader {
 public:
  ConfigReader(ConfigFile& config, const JsonValue& root, const ConfigOverrides& overrides,
               std::vector<Problem>& errors)
      : config_(config),
        known_(registries_, root),
        options_(overrides),
        overrides_(override_values(overrides, errors)),
        errors_{config.file, errors} {}

  void read(JsonValue written_config) {
    for (auto& [pointer, value] : overrides_) known_.respell(value, pointer);
    merged_ = resolver_.merge(std::move(written_config), overrides_, config_.without_effect);
    config_.resolution = resolution_;
    JsonValue& root = merged_.config;
    const JsonValue top_object = extract_top_level_settings(root);
    const auto top = settings_in<TopSettings>(top_object);
    read_plain_top_settings(top, config_, errors_);
    const std::size_t earlier_errors = errors_.list.size();
    PointSelector selector{top.select, config_, errors_};
    std::vector<SweepValues> combinations = read_combinations(top, root, selector);
    read_metric_top_settings(top, config_, errors_);
    for (SweepValues& values : combinations) keep_known_settings(values);
    SweepValues alternatives = alternative_setting_values_of_sweep(top.sweep);
    keep_known_settings(alternatives);
    const bool names_are_valid = errors_.list.size() == earlier_errors;
    const bool plugins_added =
        options_.add_plugins &&
        add_unused_plugins_to_sweep(root, combinations, alternatives, config_, errors_);
    // The config's `answer` may be false if the command line changes what is simulated.
    const bool same_simulation = std::ranges::all_of(overrides_, [](const auto& v) {
      return v.first == "/seed" || v.first == "/replications" || v.first == "/rank_by";
    });
    if (top.answer != nullptr && same_simulation && !plugins_added) {
      config_.answer = AnswerTemplate{read_string_setting(*top.answer, "/answer", errors_)};
    }
    names_metrics_ = top.expect || top.answer || top.show || top.rank_by;
    find_overridden_sweep_settings(combinations);
    const std::vector<SweepValues> written =
        pins_.empty() ? std::vector<SweepValues>{} : combinations;
    apply_pins_to_named_designs(pins_, combinations, config_.without_effect);
    if (!alternatives.empty()) {
      StatedSettings unswept = merged_;
      resolver_.apply_sweep_point(unswept, {});
      label_points_with_unswept_values(unswept.config, alternatives, combinations, config_);
    }
    for (const SweepValues& values : combinations) add_sweep_point(values);
    for (const auto& [setting, value] : alternatives) {
      for (const SweepValues& values :
           sweep_points_with_setting_replaced(combinations, setting, value))
        add_sweep_point(values, {{setting, value}});
    }
    fit_.finish(errors_.list);
    if (config_.points.empty() && !errors_.list.empty()) return;
    warn_of_idle_planner_plugins(config_);
    reject_unused_lab_section(root);
    for (const Problem& p : unused_.problems(selects_points_)) {
      if (p.kind != Problem::Kind::error) {
        (p.kind == Problem::Kind::note ? resolution_->notes : config_.without_effect).push_back(p);
      } else if (options_.trial.empty()) {  // a search finds out itself that a value has no effect
        refuse({p});
      }
    }
    if (!names_are_valid) return;
    selector.select_displayed_designs();
    for (std::size_t i = 0; i < config_.points.size(); i += config_.replications)
      selections_.push_back(config_.points[i].values);
    if (selects_points_) drop_expectations_of_unselected_points();
    for (const auto& e : config_.expectations) validate_metric_name(e.metric, e.where + "/metric");
    if (!pins_.empty()) drop_expectations_of_removed_sweep_points(written);
    drop_expectations_of_removed_plans();
    for (const std::string& text : unmatched_expectation_errors(config_.expectations, selections_))
      errors_.list.push_back({.what = text});
    if (top.sweep != nullptr) read_baseline_design(settings_in<SweepSettings>(*top.sweep).baseline);
    if (top.show != nullptr) validate_shown_metrics(*top.show);
    if (top.show == nullptr && (top.sweep != nullptr || compares_designs_))
      show_default_metrics_of_system();
    if (top.rank_by != nullptr) validate_ranking_metric(*top.rank_by);
    if (!config_.answer.empty()) validate_answer_template(*top.answer);
  }

 private:
  std::string source_location(const JsonValue& v) const {
    return value_origin_text(v, config_.file);
  }

  void warn_once(const Problem& warning) {
    if (!std::ranges::contains(config_.without_effect, warning))
      config_.without_effect.push_back(warning);
  }

  bool is_stored() const { return config_.resolved || config_.file.ends_with("summary.json"); }

  /// Refuses ambiguous or impossible input, once per setting. A stored result that has it must
  /// still run, so that gets a warning.
  void refuse(const std::vector<Problem>& problems) {
    for (Problem p : problems) {
      const bool may_be_stored = is_stored() && !(config_.resolved && p.place.starts_with("--"));
      if (may_be_stored) p.kind = Problem::Kind::warning;
      std::vector<Problem>& list = may_be_stored ? config_.without_effect : errors_.list;
      if (!std::ranges::contains(list, p.setting, &Problem::setting)) list.push_back(std::move(p));
    }
  }

  void warn_unless_swept(const JsonValue& value, const char* setting, const std::string& why) {
    if (config_.swept || is_inherited(value)) return;
    config_.without_effect.push_back({Problem::Kind::warning, setting,
                                      "it changes nothing here: " + why, "",
                                      source_location(value)});
  }

  /// Leaves only the settings of a run in `root`, and returns those of TopSettings. The error for
  /// an unknown key suggests the most similar one.
  JsonValue extract_top_level_settings(JsonValue& root) {
    const std::vector<std::string> top_names = names_of_fields<TopSettings>();
    std::vector<std::string> names = top_names;
    std::ranges::copy(known_.top_names(), std::back_inserter(names));
    JsonValue top = JsonValue::of_object();
    for (auto& [name, value] : std::exchange(root.members, {})) {
      if (name == "$schema" || std::ranges::contains(names, name)) {
        (std::ranges::contains(top_names, name) ? top : root).members.emplace_back(name, value);
        continue;
      }
      std::string hint = did_you_mean(name, names);
      if (hint.empty()) hint = known_.hint("/" + escape_pointer_segment(name));
      if (hint.empty()) hint = fmt::format("; there are {}", fmt::join(names, ", "));
      errors_.add(value, "/" + name, "there is no such setting" + hint);
    }
    return top;
  }

  /// The combinations of the sweep and the designs. Also reads the challenges.
  std::vector<SweepValues> read_combinations(TopSettings top, JsonValue& root,
                                             PointSelector& selector) {
    if (top.extends != nullptr)
      errors_.add(*top.extends, "/extends", "only a config file can extend another");
    if (top.origins != nullptr)
      errors_.add(*top.origins, "/origins", "only stored configs have it");
    selects_points_ = top.select != nullptr || std::ranges::any_of(overrides_, [](const auto& v) {
                        return v.first == "/design" || is_within(v.first, "/designs") ||
                               is_within(v.first, "/challenges");
                      });
    selects_designs_ = top.select != nullptr && top.select->find("designs") != nullptr;
    slo_ = top.objective;
    challenges_ = point_challenges_.read(top, root);
    read_timeline_in_place_of_challenges(top, root);
    selector.select_challenges(challenges_);
    if (auto stored = take_stored_challenge(root); stored && challenges_.empty())
      challenges_.push_back(std::move(*stored));
    selector.choose_design(top);
    check_run_count(top);
    if (top.sweep != nullptr) {
      read_columns(top.sweep->find("columns"));
      refuse(unit_on_last_value_errors(*top.sweep, config_.file));
    }
    DesignedSweep sweep = apply_designs(sweep_points(top.sweep, config_.file, errors_.list), top,
                                        root, config_.columns, known_, errors_);
    unrecorded_ = std::move(sweep.unrecorded);
    config_.notes.by_simplicity = std::move(sweep.by_simplicity);
    std::ranges::move(sweep.overridden, std::back_inserter(merged_.overridden));
    compares_designs_ = sweep.compares_all_designs;
    if (!sweep.replaces_designs.empty()) {
      config_.without_effect.push_back(
          {Problem::Kind::warning, "/designs",
           fmt::format("the swept values of {} are compared instead of the designs",
                       sweep.replaces_designs),
           "--set design=NAME sweeps one design", config_.file});
    }
    config_.swept = top.sweep || top.challenges || compares_designs_ || config_.replications > 1;
    selector.select_named_designs(sweep.combinations);
    return std::move(sweep.combinations);
  }

  void read_timeline_in_place_of_challenges(TopSettings& top, JsonValue& root) {
    timeline_ = read_timeline(top.timeline, root, challenges_, known_, registries_, errors_);
    if (timeline_.empty()) return;
    const JsonValue* system = root.find("system");
    if (system != nullptr && system->text == kLab.name) {
      errors_.add(timeline_[0].text, kTimelineSetting,
                  "a study of the lab has no requests or events");
      throw UsageError(errors_.list);
    }
    if (const JsonValue* selected =
            top.select != nullptr ? top.select->find("challenges") : nullptr) {
      errors_.add(*selected, kSelectedChallenges, "a timeline replaces the challenges",
                  "give the challenge a time, as in --at '10s: NAME'");
      throw UsageError(errors_.list);
    }
    timeline_challenges_ =
        challenges_for_timeline(std::exchange(challenges_, {}), root, known_, registries_);
    selects_points_ |= std::exchange(top.challenges, nullptr) != nullptr;
    take_setting_from_config(root, "/challenge");
  }

  /// The result keeps the timeline among its given settings, to be written again after a change.
  void add_point_with_timeline(Point point, StatedSettings given, const SweepValues& swept) {
    JsonValue strengths = *point_challenges_.written().find("strengths");
    for (const auto& [setting, value] : swept) {
      if (!is_within(setting, kStrengthsSetting)) continue;
      const std::string name = setting.substr(kStrengthsSetting.size() + 1);
      set_value(strengths, "/" + name, value);
      for (const TimelineEntry& entry : timeline_) {
        if (entry.what.starts_with(name + "="))
          errors_.add(entry.text, kTimelineSetting, name + " is swept too",
                      "name its challenge in the event, without a strength");
      }
    }
    write_timeline(point.config, timeline_, timeline_challenges_, strengths, config_, errors_);
    JsonValue texts{.kind = JsonValue::Kind::array};
    for (const TimelineEntry& entry : timeline_)
      texts.elements.push_back(JsonValue::of_string(entry.text.text));
    set_value(given.config, kTimelineSetting, std::move(texts));
    if (const JsonValue* challenges = point_challenges_.written().find("challenges")) {
      set_value(given.config, "/challenges", *challenges);
      set_value(given.config, kStrengthsSetting, std::move(strengths));
    }
    add_point(std::move(point), given_settings_json(given.config, swept), given.overridden);
  }

  /// The core judges the recovery from events, so a run that has any needs the SLO.
  void add_slo_for_recovery(JsonValue& config, Scenario& scenario) const {
    if (slo_ == nullptr || slo_->is_null() || scenario.challenge.on ||
        scenario.study() != nullptr || timed_events_of(scenario).empty())
      return;
    JsonValue bounds{.kind = JsonValue::Kind::array};
    for (const std::string& text : config_.objective)
      bounds.elements.push_back(JsonValue::of_string(text));
    set_value(config, "/recovery/slo", std::move(bounds));
    scenario.recovery.on = true;
    scenario.recovery.slo = config_.objective;
  }

  void read_columns(const JsonValue* columns) {
    constexpr const char* kAt = "/sweep/columns";
    if (columns == nullptr) return;
    if (columns->elements.empty()) errors_.add(*columns, kAt, "must be a list of settings");
    for (const JsonValue& column : columns->elements) {
      const std::string setting = to_json_pointer(read_string_setting(column, kAt, errors_));
      if (known_.check(setting, column, kAt, errors_)) append_unique(config_.columns, setting);
    }
  }

  void read_baseline_design(const JsonValue* value) {
    if (value == nullptr) return;
    config_.baseline = to_selection(value->members);
    const auto selected = [&](const Selection& s) {
      return selection_matches_sweep_point(config_.baseline, s);
    };
    const auto count = std::ranges::count_if(selections_, selected);
    if (count > 0 && count < std::ssize(selections_)) return;
    config_.baseline.clear();
    // The command line may have removed the baseline or its rivals.
    if (options_.changes_settings() || selects_points_ || !errors_.list.empty()) return;
    errors_.add(*value, "/sweep/baseline", "must select some of the points, but not all",
                R"(give swept settings with values, such as {"/cluster/nodes": 10})");
  }

  /// Refuses a very large sweep at once, because merely reading its points would take minutes.
  void check_run_count(const TopSettings& top) {
    constexpr double kMaxRuns = 100'000;
    const auto at_least_one = [](std::size_t n) { return std::max(1.0, static_cast<double>(n)); };
    std::size_t designs = top.designs && !top.design ? top.designs->members.size() : 1;
    if (selects_designs_) designs = std::min(designs, top.select->find("designs")->elements.size());
    const double runs = (top.sweep != nullptr ? sweep_size(*top.sweep) : 1) *
                        at_least_one(designs) * at_least_one(challenges_.size()) *
                        config_.replications;
    if (options_.any_size || runs <= kMaxRuns) return;
    const std::string what = fmt::format("makes {:.0f} runs", runs);
    if (top.sweep != nullptr) {
      errors_.add(*top.sweep, "/sweep", what, "sweep fewer values, or --yes runs them");
    } else {
      errors_.add({}, "", what, "use fewer seeds, designs or challenges, or --yes runs them");
    }
    throw UsageError(errors_.list);
  }

  /// Removes the values of unknown settings from `values`, with one error per setting, and respells
  /// the others.
  void keep_known_settings(SweepValues& values) {
    for (auto& [pointer, value] : values) known_.respell(value, pointer);
    std::erase_if(values, [&](const auto& value) {
      const auto [entry, is_new] = setting_exists_.try_emplace(value.first);
      if (is_new)
        entry->second = is_setting_of_challenges(value.first) ||
                        known_.check(value.first, value.second, "/sweep", errors_);
      return !entry->second;
    });
  }

  void find_overridden_sweep_settings(const std::vector<SweepValues>& combinations) {
    for (const auto& override_value : overrides_) {
      const std::string& pointer = override_value.first;
      const auto overlaps = [&](const auto& v) { return settings_overlap(v.first, pointer); };
      const auto linked = [&](const auto& v) {
        return is_either_shorthand_for_other(v.first, pointer);
      };
      for (const SweepValues& values : combinations) {
        const auto swept = std::ranges::find_if(values, overlaps);
        if (swept == values.end() && std::ranges::none_of(values, linked)) continue;
        if (swept != values.end() &&
            (is_from_option(swept->second) || is_setting_of_challenges(swept->first))) {
          errors_.add(override_value.second, pointer,
                      source_location(swept->second) + " also sweeps it", "keep only one");
        }
        pins_.push_back(override_value);
        break;
      }
    }
  }

  /// Adds the points of one combination of the sweep: one, or one for each plan of a search.
  /// `alternative` is the value from `also` that it has, if any; the command line cannot override
  /// it.
  void add_sweep_point(const SweepValues& values, const SweepValues& alternative = {}) {
    StatedSettings given = merged_;
    resolver_.apply_sweep_point(given, values, pins_, alternative);
    if (alternative.empty() && !fit_.admit_design(given.config, values, selects_designs_)) return;
    if (const std::uint32_t replicas =
            keep_records_of_data_size(given.config, merged_.config, config_))
      resolution_->data_size_replicas = replicas;
    take_assumed_cores_from_classes(given.config);
    if (const std::uint32_t cores = keep_core_speed_of_node_rate(given.config, merged_.config))
      resolution_->node_rate_cores = cores;
    Selection selection;
    for (const auto& swept : values) {
      if (unrecorded_.contains(swept.first)) continue;
      const auto changes_it = [&](const auto& pin) {
        return settings_overlap(pin.first, swept.first);
      };
      const bool is_as_written =
          pins_.empty() || is_setting_of_challenges(swept.first) ||
          (is_short_form(swept.first, swept.second) && std::ranges::none_of(pins_, changes_it));
      const JsonValue* now = is_as_written ? &swept.second : value_at(given.config, swept.first);
      if (now != nullptr) selection.emplace_back(swept.first, compact_json_text(*now));
    }
    refuse(implausible_size_errors(given.config, known_.rows(), config_.file));
    refuse(retention_in_minutes_errors(given.config, config_.file));
    resolution_->states_load |= value_at(given.config, kLoadSetting) != nullptr;
    apply_derived_load(config_.derived_load, resolver_, given);
    resolver_.apply_trial(given, options_.trial);
    JsonValue config = resolver_.expand(given);
    resolution_->min_share_of_problem_cores =
        std::min(resolution_->min_share_of_problem_cores, share_of_problem_cores(given, config));
    if (config_.first == nullptr) resolution_->first = given;
    if (!pins_.empty()) {
      std::erase_if(selection, [&](const auto& swept) {
        const JsonValue* now = value_at(config, swept.first);
        return !is_setting_of_challenges(swept.first) &&
               value_at(given.config, swept.first) == nullptr &&
               (now == nullptr || !now->is_number());
      });
      // Combinations that differ only in overridden settings are duplicates and run once.
      std::string identity = compact_json_text(config);
      for (const auto& [pointer, text] : selection)
        identity += is_setting_of_challenges(pointer) ? pointer + text : "";
      if (!seen_.insert(identity).second) return;
      for (auto& [pointer, text] : selection) {  // a pinned shorthand overrides swept numbers
        const JsonValue* now = value_at(config, pointer);
        if (now != nullptr && now->is_number()) text = now->text;
      }
    }
    const std::vector<PlanChoice> plans = plans_->resolve(config, selection);
    if (plans.empty()) {
      plans_->name_written_plan(selection);
      return add_point_per_challenge({std::move(config), std::move(selection)}, std::move(given),
                                     values);
    }
    compares_designs_ = config_.swept = true;
    for (const PlanChoice& plan : plans)
      add_point_per_challenge(point_with_plan(config, selection, plan), given, values);
  }

  static Point point_with_plan(JsonValue config, Selection selection, const PlanChoice& plan) {
    set_value(config, kPlanSetting, plan.setting);
    std::erase_if(selection, [](const auto& v) { return v.first == kPlanSetting; });
    for (auto& [setting, json] : selection) {
      if (setting != kPointName) continue;
      const JsonValue name = JsonValue::of_string(value_text(json) + ": " + plan.name);
      json = compact_json_text(name);
      set_value(config, kPointName, name);
    }
    selection.emplace_back(kPlanSetting, compact_json_text(JsonValue::of_string(plan.name)));
    return {std::move(config), std::move(selection)};
  }

  /// `given` has the settings of `plain` before their expansion.
  void add_point_per_challenge(Point plain, StatedSettings given, const SweepValues& swept) {
    // A plan counts as given, so that a change of the result does not start another search.
    if (const JsonValue* plan = value_at(plain.config, kPlanSetting))
      set_value(given.config, kPlanSetting, *plan);
    if (!timeline_.empty())
      return add_point_with_timeline(std::move(plain), std::move(given), swept);
    const std::vector<NamedChallenge> challenges =
        point_challenges_.of_point(plain, swept, challenges_);
    if (challenges.empty())
      return add_point(std::move(plain), given_settings_json(given.config, swept),
                       given.overridden);
    for (const NamedChallenge& challenge : challenges) {
      refuse(challenge.unit_errors);
      const std::size_t earlier_errors = errors_.list.size();
      JsonValue own = given.config;
      write_challenge_section(own, challenge, slo_);
      StatedSettings changed{own, given.overridden};
      resolver_.apply_challenge(changed, challenge);
      if (states_own_load(challenge.changes))
        append_unique(resolution_->challenges_with_own_load, challenge.name);
      Point point{.config = resolver_.expand(changed),
                  .values = with_challenge_name(plain.values, challenge.name),
                  .challenge = challenge.name};
      for (const std::string_view of_plan : {kPointName, std::string_view{kSqlSetting}}) {
        if (const JsonValue* value = value_at(plain.config, of_plan))
          set_value(point.config, of_plan, *value);
      }
      if (setting_text(point, kRateTarget) != setting_text(plain, kRateTarget)) {
        const double factor = constant_rate_of(point, config_) / constant_rate_of(plain, config_);
        if (std::isnormal(factor)) point.challenge_rate_factor = factor;
      }
      keep_normal_history(point.config, plain.config);
      store_challenge_changes(own, challenge);
      add_point(std::move(point), given_settings_json(own, swept), changed.overridden);
      name_challenge_in_errors(errors_.list, earlier_errors, challenge, challenges_);
    }
  }

  /// Reads and checks the config of one point, and adds its replications.
  void add_point(Point point, std::string given, const OverriddenValues& overridden) {
    JsonValue& config = point.config;
    ReadScenario reading =
        read_scenario(config, config_.file, config_.folder, registries_, &known_.hints());
    // PointChallenges decides this for the entries of `challenges`.
    if (reading.report.errors.empty() && reading.scenario.challenge.on && challenges_.empty() &&
        !config_.resolved && hold_judged_peak(config, reading.scenario))
      reading = read_scenario(config, config_.file, config_.folder, registries_, &known_.hints());
    for (const Problem& p : apply_shard_list_defaults(config, reading, config_)) warn_once(p);
    auto& [scenario, report] = reading;
    if (report.errors.empty()) {
      if (!fit_.admit_challenge(point, scenario)) return;
      fit_.fit_to_data_model(point, reading, selects_designs_);
      fit_.note_read_guarantees(point, scenario);
      fit_.note_kind_of_challenge(point);
      fit_.allow_for_failover(point, reading);
      fit_.place_window_of(point, reading);
      add_slo_for_recovery(config, scenario);
    }
    suggest_plugin_options(report.errors, config, registries_, is_stored());
    errors_.list.insert(errors_.list.end(), report.errors.begin(), report.errors.end());
    unused_.add(point, report.without_effect, overridden);
    if (report.errors.empty()) {
      const std::vector<Problem> contradictions = scenario.validation_errors();
      for (const Problem& p : contradictions)
        errors_.list.push_back(with_source_location(p, config, config_.file));
      if (contradictions.empty()) refuse(impossible_setting_errors(config, scenario, config_.file));
      apply_input_file_defaults(config, scenario, config_, trace_lengths_);
      warn_of_tables_exempt_from_swept_placement(scenario, point.values);
    }
    for (std::size_t i = 0; i < scenario.accept.size(); ++i) {
      const std::string at = fmt::format("/accept/{}", i);
      known_.check(to_json_pointer(scenario.accept[i]), *value_at(config, at), at, errors_);
    }
    has_study_ = has_study_ || scenario.study() != nullptr;
    if (names_metrics_) metrics_.add(scenario);
    const auto process =
        std::ranges::find(report.values, "/workload/arrivals/process", &ResolvedValue::pointer);
    const Point first{
        .config = std::move(config),
        .values = std::move(point.values),
        .seed = scenario.seed,
        .cores = static_cast<double>(scenario.cluster.nodes) * scenario.cluster.node.servers,
        .closed_loop = process != report.values.end() && process->value == R"("closed_loop")",
        .stationary = scenario.study() == nullptr && scenario.has_steady_state(),
        .has_events = !scenario.events.empty() || !scenario.faults.empty(),
        .has_controller = scenario.study() == nullptr && (scenario.cluster.autoscaling.on ||
                                                          scenario.system_properties().has_planner),
        .given = std::make_shared<const std::string>(std::move(given)),
        .challenge = std::move(point.challenge),
        .challenge_rate_factor = point.challenge_rate_factor};
    for (std::uint32_t r = 0; r < config_.replications; ++r)
      config_.points.push_back(replicated(first, r));
    if (config_.first == nullptr) {
      const JsonValue* name = merged_.config.find("name");
      config_.name = name == nullptr ? scenario.name : name->text;
      if (!may_be_outdated_question(scenario.question)) config_.question = scenario.question;
      if (scenario.challenge.on || scenario.recovery.is_timeline())
        config_.replications_given = true;
      config_.first = std::make_shared<Scenario>(std::move(scenario));
    }
  }

  void warn_of_tables_exempt_from_swept_placement(const Scenario& scenario,
                                                  const Selection& selection) {
    constexpr const char* kPlacement = "/store/placement";
    const auto is_placement = [&](const auto& swept) { return is_within(swept.first, kPlacement); };
    if (scenario.study() != nullptr || std::ranges::none_of(selection, is_placement)) return;
    const auto [what, instead] = scenario.system_properties().placement_exemption;
    if (what.empty() || std::ranges::contains(config_.without_effect, what, &Problem::what)) return;
    config_.without_effect.push_back(
        {Problem::Kind::warning, kPlacement, std::string{what}, std::string{instead}});
  }

  /// Whether the command line may have changed what the question says. A built-in question
  /// describes its scenario, and any other may do so if it has a number.
  bool may_be_outdated_question(const std::string& question) const {
    const auto is_harmless = [](const auto& value) {
      return std::ranges::any_of(
          std::array{"/seed", "/replications", "/duration", "/warmup", "/rank_by", "/show",
                     "/expect", "/objective", "/matters", "/name", "/accept", "/detail", "/metrics",
                     "/select"},
          [&](const char* setting) { return is_within(value.first, setting); });
    };
    const auto is_question = [](const auto& value) { return value.first == "/question"; };
    return (options_.built_in || question.find_first_of("0123456789") != std::string::npos) &&
           !std::ranges::all_of(overrides_, is_harmless) &&
           std::ranges::none_of(overrides_, is_question);
  }

  /// A `lab` section under another system would silently simulate a store instead of the study.
  void reject_unused_lab_section(const JsonValue& root) {
    const JsonValue* lab = root.find(kLab.name);
    if (lab == nullptr || config_.resolved || has_study_) return;
    errors_.add(*lab, "/lab", "studies need \"system\": \"lab\"",
                "set it, or leave this section out");
  }

  void validate_metric_name(const std::string& metric, const std::string& where) {
    std::string error = metrics_.validate(metric);
    if (!error.empty()) errors_.list.push_back({.what = std::move(error), .place = where});
  }

  void drop_expectations_of_unselected_points() {
    const auto dropped = std::erase_if(config_.expectations, [&](const Expectation& e) {
      return !unmatched_expectation_errors({&e, 1}, selections_).empty();
    });
    if (dropped > 0) config_.answer = {};
  }

  /// Drops, with a warning, the expectations about points that the command line has removed.
  void drop_expectations_of_removed_sweep_points(const std::vector<SweepValues>& combinations) {
    std::vector<Selection> written;
    for (const SweepValues& values : combinations) {
      if (config_.challenges.empty()) written.push_back(to_selection(values));
      for (const std::string& challenge : config_.challenges)
        written.push_back(with_challenge_name(to_selection(values), challenge));
    }
    std::erase_if(config_.expectations, [&](const Expectation& e) {
      const std::vector<std::string> missing = unmatched_expectation_errors({&e, 1}, selections_);
      if (missing.empty() || !unmatched_expectation_errors({&e, 1}, written).empty()) return false;
      config_.without_effect.push_back(
          {.kind = Problem::Kind::warning,
           .what = missing.front(),
           .instead = fmt::format("the expectation is skipped, since {} removed these points",
                                  pins_.front().second.origin)});
      return true;
    });
  }

  /// Drops, with a warning, the expectations that name a plan if the command line sets the plan.
  void drop_expectations_of_removed_plans() {
    const auto set = std::ranges::find_if(
        overrides_, [](const auto& v) { return is_within(v.first, kPlanSetting); });
    if (set == overrides_.end()) return;
    const auto dropped = std::erase_if(config_.expectations, [&](const Expectation& e) {
      return (selected_value(e.of, kPlanSetting) || selected_value(e.than, kPlanSetting)) &&
             !unmatched_expectation_errors({&e, 1}, selections_).empty();
    });
    if (dropped == 0) return;
    config_.without_effect.push_back({Problem::Kind::warning, "/expect",
                                      "the expectations that name a plan are skipped", "",
                                      set->second.origin});
  }

  /// Sets `show` to SystemKind::shown_metrics, or to the metrics that compare plans.
  void show_default_metrics_of_system() {
    if (config_.first == nullptr || config_.first->study() != nullptr) return;
    if (has_several_tables(config_.points.front().config)) {
      config_.show = plan_comparison_metrics();
      return;
    }
    const Scenario& scenario = *config_.first;
    constexpr std::string_view kOperation = "<operation>";
    for (const std::string_view metric : scenario.system().shown_metrics) {
      const std::size_t at = metric.find(kOperation);
      if (at == metric.npos) config_.show.emplace_back(metric);
      for (const Operation& o : scenario.operations()) {
        if (at == metric.npos || !scenario.workload().may_have(o.name)) continue;
        config_.show.push_back(
            std::string{metric}.replace(at, kOperation.size(), escape_pointer_segment(o.name)));
      }
    }
  }

  void validate_shown_metrics(const JsonValue& show) {
    for (std::size_t i = 0; i < config_.show.size(); ++i) {
      validate_metric_name(column_metric(config_.show[i]),
                           fmt::format("{}: /show/{}", source_location(show.elements[i]), i));
    }
    // Naming max throughput makes a single run measure it.
    if (std::ranges::contains(config_.show, kMaxThroughput)) return;
    warn_unless_swept(show, "/show", "a single run has no table of points");
  }

  void validate_ranking_metric(const JsonValue& value) {
    const std::string metric = column_metric(config_.rank_by);
    // A built-in scenario's metric may no longer exist after --set; the default ranking applies.
    if (options_.built_in && options_.changes_settings() && !is_from_option(value) &&
        !metrics_.validate(metric).empty()) {
      return config_.rank_by.clear();
    }
    validate_metric_name(metric, source_location(value) + ": /rank_by");
    warn_unless_swept(value, "/rank_by", "a single run has no designs to rank");
  }

  void validate_answer_template(const JsonValue& answer) {
    for (std::string& error : config_.answer.objections(config_.expectations.size(), selections_))
      errors_.add(answer, "/answer", std::move(error));
    for (const std::string& metric : config_.answer.metrics()) {
      const std::string error = metrics_.validate_name(column_metric(metric));
      if (!error.empty()) errors_.add(answer, "/answer", error);
    }
  }

  ConfigFile& config_;
  const Registries& registries_{*config_.registries};
  KnownSettings known_;
  const ConfigOverrides& options_;
  SweepValues overrides_;
  /// Command-line overrides of swept settings. They take precedence at every sweep point.
  SweepValues pins_;
  ConfigErrors errors_;
  SettingResolver resolver_{config_, known_, errors_};
  StatedSettings merged_;  ///< what all points have in common
  std::shared_ptr<Resolution> resolution_{std::make_shared<Resolution>()};
  std::unique_ptr<advisor::PlanExpander> plans_{advisor::make_plan_expander(config_, errors_.list)};
  bool compares_designs_{};           ///< the points are all `designs`, or the plans of a search
  bool selects_points_{};             ///< some designs or challenges of the config may not run
  std::set<std::string> unrecorded_;  ///< see DesignedSweep
  std::vector<NamedChallenge> challenges_;
  std::vector<TimelineEntry> timeline_;
  std::vector<NamedChallenge> timeline_challenges_;  ///< those that it may name
  PointChallenges point_challenges_{config_, known_, errors_};
  ProblemFit fit_{config_, challenges_};
  bool selects_designs_{};
  const JsonValue* slo_{};
  TraceLengths trace_lengths_;
  std::map<std::string, bool> setting_exists_;
  KnownMetrics metrics_;
  bool names_metrics_{};  ///< only then is metrics_ filled, which is slow
  bool has_study_{};
  std::vector<Selection> selections_;  ///< the swept values of each point, without replications
  std::set<std::string> seen_;         ///< the configs of the points so far, to find duplicates
  UnusedSettings unused_{config_};
};

}  // namespace

JsonValue without_expectations_and_answer(JsonValue root, const ConfigOverrides& overrides) {
  if (!overrides.built_in || !(overrides.changes_settings() || overrides.add_plugins)) return root;
  const bool own_expect = std::ranges::any_of(overrides.set, [](const std::string& set) {
    return is_within(to_json_pointer(set.substr(0, set.find('='))), "/expect");
  });
  std::erase_if(root.members, [&](const auto& member) {
    return member.first == "answer" || (member.first == "expect" && !own_expect);
  });
  return root;
}

void read_config(ConfigFile& config, const JsonValue& root, const ConfigOverrides& overrides,
                 std::vector<Problem>& errors) {
  register_setting_traits(*config.registries);
  const JsonValue kept = without_expectations_and_answer(root, overrides);
  ConfigReader{config, root, overrides, errors}.read(kept);
  std::vector<Expectation> authored = config.expectations;
  if (const JsonValue* expect = root.find("expect"); expect && !kept.find("expect")) {
    std::vector<Problem> ignored;
    authored = read_expectations(*expect, config.file, *config.registries, ignored);
    if (config.first && config.first->recovery.is_timeline()) {  // it has replaced the challenges
      std::erase_if(authored,
                    [](const Expectation& e) { return is_within(e.metric, "/metrics/challenge"); });
    }
  }
  for (const Expectation& e : authored) config.expected_metrics.push_back(e.metric);
}

}  // namespace shardsim
