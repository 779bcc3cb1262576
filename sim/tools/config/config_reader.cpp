#include "sim/tools/config/config_reader.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <set>

#include "sim/config/nearest.h"
#include "sim/config/renamed.h"
#include "sim/engine/error.h"
#include "sim/scenario/run.h"
#include "sim/tools/config/known_names.h"
#include "sim/tools/config/shown_metric.h"
#include "sim/tools/config/sweep_points.h"
#include "sim/tools/config/top_settings.h"

namespace shardsim {

namespace {

/// Moves the settings that concern several runs, such as `sweep` and `expect`, out of a config's
/// root and returns them. TopSettings lists them.
JsonValue take_top_settings(JsonValue& root) {
  const std::vector<std::string> names = names_of_fields<TopSettings>();
  JsonValue top = JsonValue::of_object();
  std::vector<std::pair<std::string, JsonValue>> rest;
  for (auto& member : root.members) {
    const bool is_top = std::ranges::find(names, member.first) != names.end();
    (is_top ? top.members : rest).push_back(std::move(member));
  }
  root.members = std::move(rest);
  return top;
}

class ConfigReader {
 public:
  ConfigReader(ConfigFile& config, const JsonValue& root, const ConfigOverrides& overrides,
               std::vector<Problem>& errors)
      : config_(config),
        known_(*config.registries, root),
        overrides_(override_values(overrides, errors)),
        any_size_(overrides.any_size),
        built_in_(overrides.built_in && overrides.changes_settings()),
        errors_(errors) {}

  void read(JsonValue root) {
    for (const auto& [pointer, value] : overrides_) set(root, pointer, value);
    refuse_unknown_keys(root);
    const JsonValue top_object = take_top_settings(root);
    const auto top = settings_in<TopSettings>(top_object);
    if (top.source != nullptr) config_.source = text(*top.source, "/source");
    if (top.objective != nullptr) check_objective(*top.objective);
    if (top.matters != nullptr) read_matters(*top.matters);
    if (top.answer != nullptr && answer_applies()) {
      config_.answer = AnswerTemplate{text(*top.answer, "/answer")};
    }
    if (top.replications != nullptr) read_replications(*top.replications);
    config_.swept = top.sweep != nullptr || config_.replications > 1;
    if (top.sweep != nullptr) check_size(*top.sweep);
    std::vector<Problem> wrong;
    std::vector<SweepValues> combinations = sweep_points(top.sweep, config_.file, wrong);
    if (top.expect != nullptr) {
      config_.expectations =
          read_expectations(*top.expect, config_.file, *config_.registries, wrong);
    }
    if (top.show != nullptr) {
      config_.show = read_metrics(*top.show, "/show", config_.file, *config_.registries, wrong);
    }
    if (top.rank_by != nullptr) read_rank_by(*top.rank_by, wrong);
    drop_unknown_settings(combinations, wrong);
    errors_.insert(errors_.end(), wrong.begin(), wrong.end());
    find_pins(combinations);
    for (const SweepValues& values : combinations) add_point(root, values);
    refuse_unused_lab(root);
    report_without_effect();
    if (!wrong.empty()) return;
    check_expected(combinations);
    if (top.show != nullptr) check_show(*top.show);
    if (top.rank_by != nullptr) check_rank_by(*top.rank_by);
    if (!config_.answer.empty()) check_answer(*top.answer);
  }

 private:
  std::string place(const JsonValue& value) const { return source_of(value, config_.file); }
  void refuse(const JsonValue& value, std::string setting, std::string what,
              std::string instead = {}) {
    errors_.push_back({.setting = std::move(setting),
                       .what = std::move(what),
                       .instead = std::move(instead),
                       .place = place(value)});
  }

  /// Sets a value in a config, as the section `by` wants it.
  void set(JsonValue& config, const std::string& pointer, const JsonValue& value,
           const std::string& by = {}) {
    try {
      known_.set(config, pointer, value);
      apply_setting_renames(config, config_.file);
    } catch (const UsageError& e) {
      refuse(value, by, e.what());
    }
  }

  /// Removes keys that no config can have. The error for each suggests the most similar key.
  void refuse_unknown_keys(JsonValue& root) {
    std::vector<std::string> names = names_of_fields<TopSettings>();
    std::ranges::copy(known_.top_names(), std::back_inserter(names));
    std::erase_if(root.members, [&](const auto& member) {
      const auto& [name, value] = member;
      if (name == "$schema" || std::ranges::find(names, name) != names.end()) return false;
      std::string hint = did_you_mean(name, names);
      if (hint.empty()) hint = known_.hint("/" + pointer_step(name));
      if (hint.empty()) hint = fmt::format("; there are {}", fmt::join(names, ", "));
      refuse(value, "/" + name, "there is no such setting" + hint);
      return true;
    });
  }

  std::string text(const JsonValue& value, std::string_view at) {
    if (!value.is_string()) refuse(value, std::string{at}, "must be text");
    return value.text;
  }

  void check_objective(const JsonValue& value) {
    if (!value.is_array() || value.elements.empty()) {
      return refuse(value, "/objective",
                    "must be a list such as [\"ops.get.p99 < 20ms\", \"failed < 0.1%\"]");
    }
    for (const JsonValue& v : value.elements) config_.objective.push_back(text(v, "/objective"));
    try {
      read_objective(config_.objective, place(value), *config_.registries);
    } catch (const UsageError& e) {
      errors_.insert(errors_.end(), e.problems().begin(), e.problems().end());
    }
  }

  void read_matters(const JsonValue& value) {
    const double part = value.is_number() ? value.number() : -1;
    if (part >= 0 && part < 1) {
      config_.matters = part;
    } else {
      refuse(value, "/matters", compact(value) + " is not a part from 0 to below 1, such as 0.1");
    }
  }

  void read_rank_by(JsonValue value, std::vector<Problem>& wrong) {
    for (const std::string_view direction : {"highest ", "lowest "}) {
      if (!value.text.starts_with(direction)) continue;
      config_.higher_is_better = direction == "highest ";
      value.text.erase(0, direction.size());
    }
    config_.rank_by =
        read_shown_metric(value, "/rank_by", config_.file, *config_.registries, wrong);
    if (config_.rank_by == kFailedShare) config_.rank_by = kErrorRate;
  }

  void check_rank_by(const JsonValue& value) {
    // A built-in scenario's metric may no longer exist after --set; the default ranking applies.
    if (built_in_ && value.origin.empty() &&
        !metrics_.objection(shown_metric(config_.rank_by)).empty()) {
      config_.rank_by.clear();
      return;
    }
    check_metric(shown_metric(config_.rank_by), place(value) + ": /rank_by");
    if (config_.swept) return;
    config_.without_effect.push_back(
        {.kind = Problem::Kind::warning,
         .setting = "/rank_by",
         .what = "it changes nothing here: a single run has no designs to rank",
         .place = place(value)});
  }

  void read_replications(const JsonValue& value) {
    constexpr double kMost = 10'000;
    const double n = value.is_number() ? value.number() : 0;
    if (!(n >= 1 && n <= kMost) || n != static_cast<double>(static_cast<std::uint32_t>(n))) {
      return refuse(
          value, "/replications",
          fmt::format("{} is not a whole number from 1 to {:.0f}", compact(value), kMost));
    }
    config_.replications = static_cast<std::uint32_t>(n);
    config_.replications_given = true;
  }

  /// Refuses a sweep with more runs than people usually want, because only reading their configs
  /// would take minutes.
  void check_size(const JsonValue& sweep) {
    constexpr double kSeldomMore = 100'000;
    const double runs = sweep_size(sweep) * config_.replications;
    if (any_size_ || runs <= kSeldomMore) return;
    refuse(sweep, "/sweep", fmt::format("makes {:.0f} runs", runs),
           "sweep fewer values, or --yes runs them");
    throw UsageError(errors_);
  }

  /// Removes values for settings that don't exist from `combinations`, and adds an error for each.
  void drop_unknown_settings(std::vector<SweepValues>& combinations, std::vector<Problem>& wrong) {
    std::map<std::string, bool> known;
    for (SweepValues& values : combinations) {
      std::erase_if(values, [&](const auto& value) {
        const auto [at, fresh] = known.emplace(value.first, false);
        if (fresh) {
          at->second = known_.has(value.first);
          if (!at->second) {
            wrong.push_back({.setting = "/sweep",
                             .what = fmt::format("there is no setting {}{}", value.first,
                                                 known_.hint(value.first)),
                             .place = place(value.second)});
          }
        }
        return !at->second;
      });
    }
  }

  /// Finds settings that both the sweep and the command line set. The value from the command line
  /// wins at every point.
  void find_pins(const std::vector<SweepValues>& combinations) {
    for (const auto& [pointer, value] : overrides_) {
      for (const SweepValues& values : combinations) {
        const auto swept = std::ranges::find_if(values, [&](const auto& v) {
          return is_within(v.first, pointer) || is_within(pointer, v.first);
        });
        if (swept == values.end()) continue;
        if (!swept->second.origin.empty()) {
          refuse(value, pointer, swept->second.origin + " sweeps it as well", "one of the two");
        }
        pins_.emplace_back(pointer, value);
        break;
      }
    }
  }

  /// Reads and checks one combination of the sweep, and adds its replications to the points.
  void add_point(const JsonValue& root, const SweepValues& values) {
    JsonValue config = root;
    for (const auto& [pointer, value] : values) {
      // A name may be untrue of a point in which the command line has set something.
      if (pointer != kPointName || pins_.empty()) set(config, pointer, value, "/sweep");
    }
    for (const auto& [pointer, value] : pins_) set(config, pointer, value);
    // Some combinations may differ only in settings that the command line has fixed. They are now
    // the same point, which runs once.
    if (!pins_.empty() && !seen_.insert(compact(config)).second) return;
    Selection selection;
    for (const auto& [pointer, value] : values) {
      if (pointer == kPointName && !pins_.empty()) continue;
      const JsonValue* now = pins_.empty() ? &value : value_at(config, pointer);
      if (now != nullptr) selection.emplace_back(pointer, compact(*now));
    }
    auto [scenario, report] = read_scenario(config, config_.file, config_.folder,
                                            *config_.registries, &known_.signposts());
    errors_.insert(errors_.end(), report.errors.begin(), report.errors.end());
    ++combinations_;
    note_without_effect(report);
    if (report.errors.empty()) {
      for (Problem& p : scenario.problems()) {
        errors_.push_back(located(std::move(p), config, config_.file));
      }
      take_keys_of_files(config, scenario);
      end_with_trace(config, scenario);
    }
    check_accepted(config, scenario);
    has_study_ = has_study_ || scenario.study() != nullptr;
    if (!config_.expectations.empty() || !config_.answer.empty() || !config_.show.empty() ||
        !config_.rank_by.empty()) {
      metrics_.add(scenario);
    }
    const auto process =
        std::ranges::find(report.values, "/workload/arrivals/process", &ResolvedValue::pointer);
    const Point first{
        .config = config,
        .values = selection,
        .replication = 0,
        .seed = scenario.seed,
        .cores = static_cast<double>(scenario.cluster.nodes) * scenario.cluster.node.servers,
        .closed_loop = process != report.values.end() && process->value == R"("closed_loop")",
        .stationary = scenario.study() == nullptr && scenario.stationary()};
    for (std::uint32_t r = 0; r < config_.replications; ++r) {
      config_.points.push_back(replicated(first, r));
    }
    if (config_.first == nullptr) {
      const JsonValue* name = root.find("name");
      config_.name = name == nullptr ? scenario.name : name->text;
      config_.question = scenario.question;
      config_.first = std::make_shared<Scenario>(std::move(scenario));
    }
  }

  /// Counts at how many points a setting has no effect, since only a setting that no point can use
  /// gives a warning. The line and the reason may differ from point to point, so they are counted
  /// by setting.
  void note_without_effect(const ReadReport& report) {
    for (const Problem& p : report.without_effect) {
      ++without_effect_.emplace(p.setting, Unused{p, 0}).first->second.points;
    }
  }
  void report_without_effect() {
    for (const auto& [setting, unused] : without_effect_) {
      // The config of a result has every setting, used or not. So only settings from the command
      // line give a warning there.
      const bool given = !config_.resolved || unused.problem.place == "--set";
      if (given && unused.points == combinations_) config_.without_effect.push_back(unused.problem);
    }
  }

  /// Makes a run without a `duration` end soon after its trace. Otherwise nodes would be idle after
  /// the trace, and their mean utilisation would be too low. If the trace is longer than the
  /// default duration, the run ends before the trace does.
  void end_with_trace(JsonValue& config, Scenario& scenario) {
    const JsonValue* workload = config.find("workload");
    if (workload == nullptr || workload->find("trace") == nullptr ||
        config.find("duration") != nullptr) {
      return;
    }
    const auto [known, first] = trace_lengths_.try_emplace(compact(*workload));
    if (first) {
      try {
        known->second = workload_of(scenario)->length();
      } catch (const UsageError&) {  // doubts_of() and the run report what is wrong with the trace
      }
    }
    if (!known->second) return;
    constexpr Duration kLastAnswers = std::chrono::milliseconds{100};
    const auto end = std::chrono::ceil<std::chrono::milliseconds>(*known->second + kLastAnswers);
    if (end >= scenario.duration) return;
    // The run can't be shortened if the config has events or a warm-up that last longer than the
    // trace.
    change(config, scenario, "/duration", JsonValue::of_string(fmt::format("{}ms", end.count())));
  }

  /// Gives a workload as many keys as the user's own file has, unless the config says how many.
  void take_keys_of_files(JsonValue& config, Scenario& scenario) {
    constexpr const char* kCount = "/workload/keys/count";
    if (scenario.study() != nullptr || value_at(config, kCount) != nullptr ||
        value_at(config, "/workload/trace") != nullptr) {
      return;
    }
    std::optional<std::uint64_t> keys;
    try {
      keys = scenario.store().keys_in_files();
    } catch (const UsageError&) {  // doubts_of() and the run report what is wrong with the file
    }
    if (keys) change(config, scenario, kCount, JsonValue::of_number(fmt::format("{}", *keys)));
  }

  /// Changes a setting and reads the config again. If it is wrong then, it stays as it was.
  void change(JsonValue& config, Scenario& scenario, const char* setting, JsonValue value) {
    JsonValue changed = config;
    set_value(changed, setting, std::move(value));
    auto [other, report] =
        read_scenario(changed, config_.file, config_.folder, *config_.registries);
    if (!report.errors.empty() || !other.problems().empty()) return;
    config = std::move(changed);
    scenario = std::move(other);
  }

  void check_accepted(const JsonValue& config, const Scenario& scenario) {
    for (std::size_t i = 0; i < scenario.accept.size(); ++i) {
      const std::string pointer = as_pointer(scenario.accept[i]);
      if (known_.has(pointer)) continue;
      const std::string at = fmt::format("/accept/{}", i);
      refuse(*value_at(config, at), at,
             fmt::format("there is no setting {}{}", pointer, known_.hint(pointer)));
    }
  }

  /// Refuses a `lab` section if the config chooses another system. Its author wants a study, but
  /// would get the simulation of a store.
  void refuse_unused_lab(const JsonValue& root) {
    const JsonValue* lab = root.find(kLab.name);
    if (lab == nullptr || config_.resolved || has_study_) return;
    refuse(*lab, "/lab", "studies need \"system\": \"lab\"", "set it, or leave this section out");
  }

  /// The values of the swept settings at each point. Replications of a point are left out.
  std::vector<Selection> selections() const {
    std::vector<Selection> all;
    for (const Point& p : config_.points) {
      if (p.replication == 0) all.push_back(p.values);
    }
    return all;
  }

  void check_expected(const std::vector<SweepValues>& combinations) {
    for (const Expectation& e : config_.expectations) check_metric(e.metric, e.where + "/metric");
    const std::vector<Selection> points = selections();
    if (!pins_.empty()) drop_pinned_expectations(combinations, points);
    for (std::string& text : unmatched_selections(config_.expectations, points)) {
      errors_.push_back({.what = std::move(text)});
    }
  }
  void check_metric(const std::string& metric, const std::string& where) {
    const std::string objection = metrics_.objection(metric);
    if (!objection.empty()) errors_.push_back({.what = objection, .place = where});
  }

  /// Drops expectations for points that the command line has removed. They can't be judged, but the
  /// config itself is right.
  void drop_pinned_expectations(const std::vector<SweepValues>& combinations,
                                const std::vector<Selection>& points) {
    std::vector<Selection> written;
    for (const SweepValues& values : combinations) {
      Selection& one = written.emplace_back();
      for (const auto& [pointer, value] : values) one.emplace_back(pointer, compact(value));
    }
    std::erase_if(config_.expectations, [&](const Expectation& e) {
      const std::vector<std::string> lacking = unmatched_selections({&e, 1}, points);
      if (lacking.empty() || !unmatched_selections({&e, 1}, written).empty()) return false;
      config_.without_effect.push_back(
          {.kind = Problem::Kind::warning,
           .what = lacking.front(),
           .instead = fmt::format("it is not judged, since {} took these points away",
                                  pins_.front().second.origin)});
      return true;
    });
  }

  void check_show(const JsonValue& show) {
    for (std::size_t i = 0; i < config_.show.size(); ++i) {
      check_metric(shown_metric(config_.show[i]),
                   fmt::format("{}: /show/{}", place(show.elements[i]), i));
    }
    if (config_.swept) return;
    config_.without_effect.push_back(
        {.kind = Problem::Kind::warning,
         .setting = "/show",
         .what = "it changes nothing here: a single run has no table of points",
         .place = place(show)});
  }

  /// Whether the config's own text may be the answer. The text may be untrue if the command line
  /// changes more than seeds and replications.
  bool answer_applies() const {
    return std::ranges::all_of(overrides_, [](const auto& value) {
      return value.first == "/seed" || value.first == "/replications" || value.first == "/rank_by";
    });
  }
  void check_answer(const JsonValue& answer) {
    std::vector<std::string> wrong =
        config_.answer.objections(config_.expectations.size(), selections());
    for (const std::string& figure : config_.answer.metrics()) {
      if (std::string text = metrics_.unknown(shown_metric(figure)); !text.empty()) {
        wrong.push_back(std::move(text));
      }
    }
    for (std::string& text : wrong) refuse(answer, "/answer", std::move(text));
  }

  /// A warning about a setting without effect, and the number of points to which it applies.
  struct Unused {
    Problem problem;
    std::size_t points{};
  };

  ConfigFile& config_;
  KnownSettings known_;
  SweepValues overrides_;
  SweepValues pins_;  ///< values from the command line for settings that the sweep also sets
  bool any_size_;     ///< a sweep may have very many runs; see ConfigOverrides
  bool built_in_;     ///< a built-in scenario with changed settings
  std::vector<Problem>& errors_;
  NamedMetrics metrics_;
  bool has_study_{};            ///< some point is a study of the lab
  std::size_t combinations_{};  ///< how many combinations of the sweep were read
  std::set<std::string> seen_;  ///< the configs of all points so far as text, to find equal ones
  /// For each workload, as text: how long its trace is.
  std::map<std::string, std::optional<Duration>> trace_lengths_;
  /// For each setting: the warning that it has no effect.
  std::map<std::string, Unused> without_effect_;
};

}  // namespace

JsonValue without_authored_answer(JsonValue root, const ConfigOverrides& overrides) {
  if (!overrides.built_in || !overrides.changes_settings()) return root;
  const bool own_expect = std::ranges::any_of(overrides.set, [](const std::string& set) {
    return is_within(as_pointer(set.substr(0, set.find('='))), "/expect");
  });
  std::erase_if(root.members, [&](const auto& member) {
    return member.first == "answer" || (member.first == "expect" && !own_expect);
  });
  return root;
}

void read_config(ConfigFile& config, JsonValue root, const ConfigOverrides& overrides,
                 std::vector<Problem>& errors) {
  const JsonValue authored = std::exchange(root, without_authored_answer(root, overrides));
  ConfigReader reader{config, root, overrides, errors};
  const bool dropped = authored.find("expect") != nullptr && root.find("expect") == nullptr;
  reader.read(std::move(root));
  std::vector<Problem> ignored;
  for (const Expectation& e : dropped ? read_expectations(*authored.find("expect"), config.file,
                                                          *config.registries, ignored)
                                      : config.expectations) {
    config.expected_metrics.push_back(e.metric);
  }
}

}  // namespace shardsim
