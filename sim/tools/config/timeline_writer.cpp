#include "sim/tools/config/timeline_writer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "sim/config/parse_double.h"
#include "sim/config/quantities.h"
#include "sim/config/readable.h"
#include "sim/config/text.h"
#include "sim/config/value_origin.h"
#include "sim/scenario/run.h"
#include "sim/scenario/timed_events.h"
#include "sim/tools/config/expanding_point.h"
#include "sim/tools/config/point_challenges.h"
#include "sim/tools/config/point_selection.h"
#include "sim/tools/config/strengths.h"
#include "sim/tools/config/workload_shorthands.h"
#include "sim/tools/results/declared_traits.h"
#include "sim/tools/results/metric_labels.h"

namespace shardsim {

namespace {

constexpr const char* kExtraRequestsSetting = "/workload/extra";
constexpr const char* kFlashCrowdsSetting = "/workload/keys/flash";
/// The longest time that a run without a stated duration waits for its last event to settle.
constexpr Duration kMaxTimeToSettle = std::chrono::seconds{30};

JsonValue json_time(Duration time) { return JsonValue::of_string(text_of(time)); }
JsonValue json_real(double value) { return JsonValue::of_number(fmt::format("{:.10g}", value)); }
/// 3 for "3x"; nullopt for any other form.
std::optional<double> factor_in_text(std::string_view text) {
  if (!text.ends_with('x')) return {};
  return parse_real(JsonValue::of_string(std::string{text.substr(0, text.size() - 1)})).value;
}

class TimelineWriter {
 public:
  TimelineWriter(JsonValue& run, std::span<const NamedChallenge> challenges,
                 const JsonValue& strengths, ConfigFile& config, const ConfigErrors& errors)
      : run_(run),
        challenges_(challenges),
        strengths_(strengths),
        config_(config),
        errors_(errors) {}

  void add(const TimelineEntry& entry) {
    entry_ = &entry;
    lasts_ = entry.lasts;
    const std::size_t equals = entry.what.find('=');
    const std::string name{trimmed(entry.what.substr(0, equals))};
    const std::string value{equals == std::string::npos
                                ? ""
                                : trimmed(std::string_view{entry.what}.substr(equals + 1))};
    if (name == "rate") {
      change_rate(value);
    } else if (constexpr std::string_view kRates = "rates."; name.starts_with(kRates)) {
      refuse_overlap(name);
      raise_rate_of(name.substr(kRates.size()), value);
    } else if (name.starts_with("crash node") || name.starts_with("slow node")) {
      add_node_fault(split_at_any_of<std::string>(entry.what, " "));
    } else if (name.starts_with("restart ")) {
      return add_restart(split_at_any_of<std::string>(entry.what, " "));
    } else {
      add_challenge(name, equals == std::string::npos ? std::nullopt : std::optional{value});
    }
    add_name(entry.at, entry.what);
    if (lasts_) add_name(entry.at + *lasts_, "end of " + entry.what);
  }

  void finish(Duration first) {
    // The config's own events keep their rows, and the run must reach them.
    for (const EventName& event : events_of_endless_run(normal_.config))
      add_name(event.at, event.name);
    if (restart_ != nullptr) reach_last_restart();
    if (run_.find("duration") == nullptr) {
      set_value(run_, "/duration", json_time(last_ + kMaxTimeToSettle));
      set_value(run_, "/recovery/ends_run", JsonValue::of_bool(true));
    }
    if (run_.find("warmup") == nullptr)
      set_value(run_, "/warmup", json_time(std::min<Duration>(first / 2, std::chrono::seconds{1})));
    write_rate_steps();
    keep_normal_history(run_, normal_.config);
  }

  /// Refuses an entry that the run does not reach, or that has nothing before it to return to.
  void check_time(const TimelineEntry& entry) {
    constexpr Duration kMinTimeBefore = std::chrono::milliseconds{100};
    entry_ = &entry;
    if (entry.at < kMinTimeBefore)
      refuse("a recovery is judged against the time before the event", "begin at 1s or later");
    const std::optional<Duration> duration = stated_duration();
    if (duration && entry.at >= *duration)
      refuse(fmt::format("the run ends at {}", text_of(*duration)), "set a longer duration");
  }

 private:
  std::optional<Duration> stated_duration() const {
    const JsonValue* duration = run_.find("duration");
    return duration == nullptr ? std::nullopt : parse_duration(*duration).value;
  }

  void refuse(const std::string& what, std::string instead = {}) const {
    errors_.add(entry_->text, kTimelineSetting, fmt::format("\"{}\": {}", entry_->text.text, what),
                std::move(instead));
  }

  /// Two changes of one load would add up, although the later one reads like the new value.
  void refuse_overlap(const std::string& load) {
    const TimelineEntry* earlier = std::exchange(last_change_of_[load], entry_);
    if (earlier != nullptr && (!earlier->lasts || earlier->at + *earlier->lasts > entry_->at))
      refuse(fmt::format("\"{}\" has not ended by then", earlier->text.text),
             "end that with 'for'");
  }

  /// Empty if the config has errors, which the reader reports.
  std::vector<EventName> events_of_endless_run(JsonValue config) const {
    set_value(config, "/duration", json_time(stated_duration().value_or(std::chrono::hours{24})));
    const ReadScenario read =
        read_scenario(config, config_.file, config_.folder, *config_.registries);
    return read.report.errors.empty() ? timed_events_of(read.scenario) : std::vector<EventName>{};
  }

  void note_unreached_restarts() {
    const std::optional<Duration> duration = stated_duration();
    if (!duration) return;
    const ReadScenario read =
        read_scenario(run_, config_.file, config_.folder, *config_.registries);
    for (const EventConfig& event : read.scenario.events) {
      std::size_t turns = 0;
      while (turns < event.restarted.size() && event.time_of_restart(turns) < *duration) ++turns;
      if (turns < event.restarted.size())
        append_unique(config_.notes.lines,
                      fmt::format("the duration ends the run after {} of {} restarts", turns,
                                  event.restarted.size()));
    }
  }

  /// The turns of a restart are known only with the cluster's size at its time.
  void reach_last_restart() {
    entry_ = restart_;
    const std::vector<EventName> events = events_of_endless_run(run_);
    if (events.empty()) return;
    last_ = std::max(last_, events.back().at);
    if (events.size() > kMaxMeasuredEvents)
      refuse(fmt::format("its {} events take {}, and a timeline has at most {}", events.size(),
                         readable_seconds(seconds(last_)), kMaxMeasuredEvents),
             "'restart node 3' shows one turn, and a duration the first ones");
    note_unreached_restarts();
    // Each turn has its own name; this one marks the run as a timeline.
    const auto first = std::ranges::find(events, restart_->at, &EventName::at);
    if (first != events.end() && value_at(run_, "/recovery/names") == nullptr)
      add_name(first->at, first->name);
  }

  /// Errors in the value then point to the entry.
  void write(const std::string& setting, JsonValue value) {
    for_each_json_value(value, [&](JsonValue& part) { part.copy_location_from(entry_->text); });
    set_value(run_, setting, value_after_change(run_, setting, std::move(value)));
  }

  void add_name(Duration at, const std::string& name) {
    JsonValue entry = JsonValue::of_object();
    entry.members = {{"at", json_time(at)}, {"name", JsonValue::of_string(name)}};
    set_value(run_, "/recovery/names",
              value_after_change(run_, "/recovery/names", JsonValue::of_array({entry})));
    last_ = std::max(last_, at);
  }

  /// Gives each object of a list the entry's times, and appends them to the run's list.
  void add_timed_list(const std::string& setting, JsonValue list) {
    for (JsonValue& object : list.elements) {
      set_value(object, "/at", json_time(entry_->at));
      const bool is_fault = std::ranges::none_of(
          std::array{"add_nodes", "remove", "remove_random", "flush_caches", "resize", "restore"},
          [&](const char* kind) { return object.find(kind) != nullptr; });
      if (entry_->lasts && !is_fault) refuse("it has no duration", "remove 'for'");
      if (entry_->lasts) {
        set_value(object, "/for", json_time(*entry_->lasts));
      } else if (const JsonValue* own = object.find("for")) {
        lasts_ = parse_duration(*own).value;
      } else if (setting == kFlashCrowdsSetting) {
        set_value(object, "/for", json_time(std::chrono::hours{24 * 366}));
      }
    }
    write(setting, std::move(list));
  }

  /// "crash node 3", "slow node 3 6x"
  void add_node_fault(std::vector<std::string> words) {
    std::erase(words, "");
    const bool is_slow = words[0] == "slow";
    const std::optional<double> factor = factor_in_text(words.back());
    if (words.size() != (is_slow ? 4U : 3U) || (is_slow && !factor))
      return refuse("it is no fault of one node", "write 'crash node 3' or 'slow node 3 6x'");
    JsonValue event = JsonValue::of_object();
    set_value(event, "/" + words[0], JsonValue::of_array({option_value(words[2], "")}));
    if (is_slow) set_value(event, "/factor", json_real(*factor));
    add_timed_list("/events", JsonValue::of_array({event}));
    if (is_slow && !entry_->lasts) lasting_slowdown_ = entry_;
  }

  /// "restart node 3", "restart all"
  void add_restart(std::vector<std::string> words) {
    std::erase(words, "");
    if (words.size() != (words[1] == EventConfig::kAllNodes ? 2U : 3U) ||
        (words.size() == 3 && words[1] != "node"))
      return refuse("it names no node", "write 'restart node 3' or 'restart all'");
    JsonValue event = JsonValue::of_object();
    set_value(event, "/restart", JsonValue::of_array({JsonValue::of_string(words.back())}));
    add_timed_list("/events", JsonValue::of_array({event}));
    restart_ = entry_;
    if (lasting_slowdown_ != nullptr)
      append_unique(config_.notes.lines,
                    fmt::format("no restart ends \"{}\"; give it a time with 'for'",
                                lasting_slowdown_->what));
  }

  /// A multiple of `normal_per_s`, or a rate, as a multiple of that; NaN after an error.
  double factor_of_rate(const std::string& value, double normal_per_s) const {
    const double factor = factor_in_text(value).value_or(
        parse_rate(JsonValue::of_string(value)).value.value_or(Rate{NAN}).per_second /
        normal_per_s);
    if (!(rate_ > 0)) {
      refuse("only a constant rate can be changed, and no trace, closed loop, cycle or steps");
    } else if (!(factor > 0) || std::isinf(factor)) {
      refuse(fmt::format("\"{}\" is no rate above 0", value),
             "write a factor such as 3x, or a rate such as 50k/s");
    } else {
      return factor;
    }
    return NAN;
  }

  void change_rate(const std::string& value) {
    const double factor = factor_of_rate(value, rate_);
    if (!std::isnan(factor))
      rate_changes_.push_back(
          {entry_->at, entry_->lasts ? entry_->at + *entry_->lasts : Duration::max(), factor});
  }

  void raise_rate_of(const std::string& operation, const std::string& value) {
    const ReadScenario read =
        read_scenario(normal_.config, config_.file, config_.folder, *config_.registries);
    if (!read.report.errors.empty() || !read.scenario.validation_errors().empty())
      return;  // the reader reports it
    std::vector<std::string> names;
    for (const Operation& o : read.scenario.operations()) names.emplace_back(o.name);
    const auto index =
        static_cast<std::size_t>(std::ranges::find(names, operation) - names.begin());
    if (index == names.size())
      return refuse(unknown_selection_text("operation", JsonValue::of_string(operation), names));
    const double share = build_scenario_workload(read.scenario)->operation_shares()[index] *
                         read.scenario.operations()[index].records_per_request *
                         read.scenario.workload().requests_per_arrival();
    const double new_share =
        factor_in_text(value) ? share * factor_of_rate(value, 1) : factor_of_rate(value, rate_);
    if (std::isnan(new_share)) return;
    if (new_share <= share)
      return refuse(
          fmt::format("one operation's rate can only rise, here from {:.3g}/s", share * rate_));
    JsonValue extra = JsonValue::of_object();
    extra.members = {{"operation", JsonValue::of_string(operation)},
                     {"share", json_real(new_share - share)}};
    add_timed_list(kExtraRequestsSetting, JsonValue::of_array({extra}));
  }

  void add_challenge(const std::string& name, const std::optional<std::string>& strength) {
    const auto name_of = [&](const NamedChallenge& c) {
      return strength ? c.strength.name : c.name;
    };
    const auto found = std::ranges::find(challenges_, name, name_of);
    if (found == challenges_.end() || name.empty()) return refuse_unknown_event(name);
    NamedChallenge challenge = *found;
    if (find_swept_value(challenge.changes, "/events") == nullptr) refuse_overlap(challenge.name);
    JsonValue strengths = strengths_;
    if (strength)
      set_value(strengths, "/" + name,
                with_source_location_of(option_value(*strength, ""), entry_->text));
    apply_strength(challenge, strengths,
                   {normal_.config, rate_, [this] { return write_share_of(normal_, config_); }},
                   errors_);
    errors_.list.append_range(challenge.unit_errors);
    bool can_end = false;
    for (const auto& [setting, value] : challenge.changes)
      can_end |= add_change_of_challenge(setting, value);
    if (entry_->lasts && !can_end) refuse("it has no duration", "remove 'for'");
  }

  /// Returns whether the change can end.
  bool add_change_of_challenge(const std::string& setting, const JsonValue& value) {
    if (setting == "/events" || setting == kExtraRequestsSetting ||
        setting == kFlashCrowdsSetting) {
      add_timed_list(setting, value);
      return true;
    }
    if (setting == kRateFactorSetting || (setting == kRateTarget && !value.is_array())) {
      change_rate(value.text + (setting == kRateTarget || value.text.ends_with('x') ? "" : "x"));
      return true;
    }
    for (const SettingTraits::TimedSetting& timed : traits_for_setting(setting).timed_settings) {
      if (!is_within(setting, timed.setting)) continue;
      if (timed_by_.try_emplace(timed.setting, entry_).first->second != entry_)
        refuse("it can happen only once in a run");
      write(setting, value);
      write(std::string{timed.start}, json_time(entry_->at));
      if (entry_->lasts && !timed.end.empty())
        write(std::string{timed.end}, json_time(entry_->at + *entry_->lasts));
      return !timed.end.empty();
    }
    if (is_within(setting, "/workload") || setting == "/faults") {
      refuse(fmt::format("its challenge sets {}, which cannot change during a run", setting),
             "test it with --challenge");
    } else {
      write(setting, value);
      append_unique(config_.notes.lines,
                    fmt::format("\"{}\" sets {}={} for the whole run", entry_->what,
                                dotted_name(setting), compact_json_text(value)));
    }
    return false;
  }

  void refuse_unknown_event(const std::string& name) const {
    std::vector<std::string> names;
    for (const NamedChallenge& challenge : challenges_) {
      append_unique(names, challenge.name);
      if (!challenge.strength.name.empty()) append_unique(names, challenge.strength.name + "=N");
    }
    names.insert(names.end(), {"crash node N", "slow node N 6x", "restart node N", "restart all",
                               "rate=3x", "rates.OPERATION=3x"});
    refuse(fmt::format("there is no event \"{}\"", name), "one of " + join_with_commas(names));
  }

  /// Of changes that overlap, the latest applies. Shares of extra requests refer to the mean rate,
  /// so they are scaled to stay shares of the normal one.
  void write_rate_steps() {
    if (rate_changes_.empty() || !stated_duration()) return;
    std::map<Duration, double> factors{{Duration{0}, 1}};
    for (const RateChange& change : rate_changes_) factors[change.from] = factors[change.until] = 1;
    const Duration duration = *stated_duration();
    factors.erase(factors.lower_bound(duration), factors.end());
    JsonValue steps = JsonValue::of_array({});
    double mean_factor = 0;
    double earlier = 0;
    for (auto& [time, factor] : factors) {
      for (const RateChange& change : rate_changes_)
        factor = change.from <= time && time < change.until ? change.factor : factor;
      steps.elements.push_back(JsonValue::of_array({json_time(time), json_real(factor * rate_)}));
      mean_factor +=
          (factor - std::exchange(earlier, factor)) * seconds(duration - time) / seconds(duration);
    }
    write(kRateTarget, std::move(steps));
    if (std::optional<JsonValue> extra = take_setting_from_config(run_, kExtraRequestsSetting)) {
      for (JsonValue& entry : extra->elements) {
        if (const JsonValue* share = entry.find("share"))
          set_value(entry, "/share", json_real(parse_real(*share).value.value_or(0) / mean_factor));
      }
      set_value(run_, kExtraRequestsSetting, std::move(*extra));
    }
  }

  struct RateChange {
    Duration from{};
    Duration until{};
    double factor{};
  };

  JsonValue& run_;
  std::span<const NamedChallenge> challenges_;
  const JsonValue& strengths_;
  ConfigFile& config_;
  const ConfigErrors& errors_;
  const Point normal_{.config = run_, .values = {}};
  const double rate_{constant_rate_of(normal_, config_)};
  const TimelineEntry* entry_{};             ///< the one that is being written
  std::optional<Duration> lasts_;            ///< its duration, or that of its challenge
  const TimelineEntry* restart_{};           ///< the last one
  const TimelineEntry* lasting_slowdown_{};  ///< the last one without an end
  Duration last_{};
  std::vector<RateChange> rate_changes_;
  std::map<std::string_view, const TimelineEntry*> timed_by_;
  std::map<std::string, const TimelineEntry*> last_change_of_;
};

}  // namespace

void write_timeline(JsonValue& run, std::span<const TimelineEntry> entries,
                    std::span<const NamedChallenge> challenges, const JsonValue& strengths,
                    ConfigFile& config, const ConfigErrors& errors) {
  TimelineWriter writer{run, challenges, strengths, config, errors};
  for (const TimelineEntry& entry : entries) {
    writer.check_time(entry);
    writer.add(entry);
  }
  writer.finish(entries.front().at);
}

}  // namespace shardsim
