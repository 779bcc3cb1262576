#include "sim/tools/compare/comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <nlohmann/json.hpp>
#include <optional>
#include <string_view>

#include "sim/config/json_text.h"
#include "sim/config/metric_bound.h"
#include "sim/config/nearest.h"
#include "sim/engine/error.h"
#include "sim/metrics/renamed_metrics.h"
#include "sim/scenario/version.h"
#include "sim/tools/help/settings.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

/// Whether `value` is the default of a setting.
bool is_default(const std::string& setting, const Json& value, const Registries& registries) {
  const std::vector<FieldRow> rows = setting_rows(registries);
  const auto row = std::ranges::find(rows, setting, &FieldRow::pointer);
  return row != rows.end() && row->default_value == json_text(value);
}

/// A workload default that differs between releases; values are JSON text.
struct ChangedDefault {
  std::string_view system;
  std::string_view setting;
  std::string_view before;
  std::string_view now;
  int model;  ///< the first released model version with the new value
};
constexpr std::array kChangedDefaults{
    ChangedDefault{"feed", "/workload/keys/distribution/zipf/exponent", "0.99", "0.24", 6}};

/// Whether a difference, as config_differences() words it, is only a default that changed between
/// the releases that wrote the two results.
bool is_changed_default(const std::string& difference, const Json& first, const Json& second) {
  const int from = first.value("model", kUnnamedModelVersion);
  const int to = second.value("model", kUnnamedModelVersion);
  return std::ranges::any_of(kChangedDefaults, [&](const ChangedDefault& d) {
    const auto value = [&](int model) { return model < d.model ? d.before : d.now; };
    return first.at("config").value("system", "") == d.system &&
           difference == fmt::format("{}: {}, then {}", d.setting, value(from), value(to));
  });
}

/// The settings in which two configs differ: "/cluster/nodes: 10, then 20". A setting that only one
/// of them has may be newer than the version that wrote the other: then its default is no
/// difference.
std::vector<std::string> config_differences(const Json& a, const Json& b,
                                            const Registries& registries) {
  std::vector<std::string> all;
  for (const Json& step : Json::diff(a, b)) {
    std::string path = step.at("path").get<std::string>();
    if (path == "/name" || path == "/question" || path == "/seed") continue;
    const bool added = step.at("op") == "add";
    if (added && is_default(path, step.at("value"), registries)) continue;
    if (step.at("op") == "remove" && is_default(path, a.at(Json::json_pointer{path}), registries)) {
      continue;
    }
    const std::string before = added ? "nothing" : json_text(a.at(Json::json_pointer{path}));
    const std::string after = step.contains("value") ? json_text(step.at("value")) : "nothing";
    if (path.ends_with("/-"))
      path.resize(path.size() - 2);  // "/-" is an element that was appended to a list
    all.push_back(fmt::format("{}: {}, then {}", path, before, after));
  }
  return all;
}

/// The versions of the program and of the simulated model that wrote a result.
std::string version_words(const Json& result) {
  return fmt::format("{}, model {}", result.at("shardsim").get<std::string>(),
                     result.value("model", kUnnamedModelVersion));
}

/// What was set otherwise in the second of two results. Throws UsageError if that is the workload,
/// unless `force` is true.
std::vector<std::string> settings_set_otherwise(const StoredResults& a, const StoredResults& b,
                                                bool force, const Registries& registries) {
  const Json first = result_json(a.files[0]);
  const Json second = result_json(b.files[0]);
  std::vector<std::string> settings =
      config_differences(first.at("config"), second.at("config"), registries);
  const std::string version = version_words(first);
  const std::string other = version_words(second);
  if (version != other) {  // another version may compute other results from the same config
    settings.insert(settings.begin(), fmt::format("shardsim itself: {}, then {}", version, other));
  }
  for (std::string& s : settings) {
    if (is_changed_default(s, first, second)) {
      s += kChangedDefaultMark;
    } else if (!force && (s.starts_with("/workload") || s.starts_with("/duration") ||
                          s.starts_with("/warmup"))) {
      throw UsageError(fmt::format(
          "{} and {} were asked different things ({}); --force compares them all the same", a.path,
          b.path, s));
    }
  }
  return settings;
}

/// Whether a metric is one by which the laboratory compares placements.
bool of_a_placement(const std::string& metric) {
  return metric.starts_with("/metrics/strategies/") &&
         (metric.ends_with("/max_over_mean") || metric.ends_with("/keys_moved_fraction"));
}

/// Whether a metric is compared by default. These metrics are in the summary of every sweep, and
/// each is easy to understand by itself.
bool telling(const std::string& metric) {
  return metric.ends_with("/latency_us/p99") || metric.ends_with("/latency_us/p50") ||
         metric.ends_with("/failed/total") || metric == "/metrics/hotspot/node/max_over_mean" ||
         metric == "/metrics/rebalance/keys_moved_over_all" || of_a_placement(metric);
}

/// Reads all metrics of each run. The summary of a sweep has only the main ones.
void read_all_metrics(StoredResults& read, const std::vector<std::string>& also) {
  for (std::size_t i = 0; i < read.runs.size(); ++i) {
    const Json result = result_json(read.files[i]);
    read.runs[i].numbers = with_current_metric_names(metric_numbers(result.at("metrics"), also));
  }
}

std::vector<std::uint64_t> seeds_of(const StoredResults& read) {
  std::vector<std::uint64_t> seeds = read.seeds;
  std::ranges::sort(seeds);
  const auto repeated = std::ranges::unique(seeds);
  seeds.erase(repeated.begin(), repeated.end());
  return seeds;
}

/// The results that are compared. The first is the baseline.
class Results {
 public:
  Results(const std::vector<std::string>& paths, const std::vector<ChangeLimit>& limits) {
    for (const std::string& path : paths) read_.push_back(load_results(path));
    for (const ChangeLimit& limit : limits) asked_.push_back(limit.metric);
    if (needs_all_metrics()) {
      for (StoredResults& read : read_) read_all_metrics(read, asked_);
    }
    keep_common_seeds();
    for (const StoredResults& read : read_) points_.push_back(group_by_point(read.runs));
  }

  const StoredResults& operator[](std::size_t result) const { return read_[result]; }
  std::size_t size() const { return read_.size(); }

  /// All metrics that are compared, at all points of the baseline.
  std::vector<Change> changes_to(std::size_t result) const {
    std::vector<Change> all;
    for (const PointRuns& p : points_[0]) {
      for (const auto& [metric, value] : p.runs.front()->numbers) {
        const bool wanted = std::ranges::find(asked_, metric) != asked_.end();
        if (!wanted && !telling(metric)) continue;
        std::optional<Change> c = change_of(result, p.values, metric);
        if (!c || (c->before.value == 0 && c->after.value == 0 && !wanted)) continue;
        all.push_back(std::move(*c));
      }
    }
    return all;
  }

  /// How a metric changed at a point; nullopt if one of the results lacks it.
  std::optional<Change> change_of(std::size_t result, const Selection& point,
                                  const std::string& metric) const {
    const Series x = series(0, point, metric);
    const Series y = series(result, point, metric);
    if (x.values.empty() || y.values.empty()) return std::nullopt;
    Change c{.point = point,
             .metric = metric,
             .before = mean_of(x, kDefaultAlpha),
             .after = mean_of(y, kDefaultAlpha)};
    if (std::isnan(c.before.value) && std::isnan(c.after.value)) return std::nullopt;
    c.relative = ratio_of(y, x, kDefaultAlpha);
    c.relative.value -= 1;
    c.chance = p_value(y, x);
    // If there is only one run and it has no batches, the uncertainty is unknown. Then any
    // difference counts.
    if (no_uncertainty(x, y) && c.before.value != c.after.value) c.chance = 0;
    c.luck = x.values.size() == 1 && c.before.value != c.after.value &&
             (metric.starts_with("/metrics/hotspot/") || of_a_placement(metric));
    return c;
  }

  /// Letters for each result at a point (see significance_letters()), if a p-value up to `chance`
  /// counts as a difference. They are empty if one of the results ran only once or lacks this
  /// point.
  std::vector<std::string> letters(const Selection& point, const std::string& metric,
                                   double chance) const {
    std::vector<Series> all;
    for (std::size_t i = 0; i < size(); ++i) all.push_back(series(i, point, metric));
    return significance_letters(all, chance);
  }

  RatioInterval times(std::size_t result, const Change& c) const {
    return ratio_interval(series(result, c.point, c.metric), series(0, c.point, c.metric),
                          kDefaultAlpha);
  }

  /// Whether a change is surely beyond a limit (true) or surely not (false). Nullopt if only more
  /// runs can tell. `points` is at how many points the limit is judged.
  std::optional<bool> beyond(const ChangeLimit& limit, std::size_t result, const Change& c,
                             std::size_t points) const {
    if (c.before.value == c.after.value && c.chance == 1) return false;
    const Series x = series(0, c.point, c.metric);
    const Series y = series(result, c.point, c.metric);
    const double bound = limit.times * c.before.value;
    const bool is_beyond = limit.above ? c.after.value > bound : c.after.value < bound;
    const double allowed = kDefaultAlpha / static_cast<double>(points);
    const bool sure = !c.luck && (no_uncertainty(x, y) || p_value(y, x, limit.times) <= allowed);
    return sure ? std::optional{is_beyond} : std::nullopt;
  }

  /// What to know about the numbers of runs of the baseline and another result.
  std::string about_runs(std::size_t result) const {
    const std::size_t a = ran_[0];
    const std::size_t b = ran_[result];
    const std::string& first = read_[0].path;
    const std::string& other = read_[result].path;
    if (a == b) return {};
    if (a == 1 || b == 1) {
      return fmt::format(
          "{} ran once, so nobody can tell a difference from luck (--set replications={} runs it "
          "as often as {}).",
          a == 1 ? first : other, std::max(a, b), a == 1 ? other : first);
    }
    const std::string both = fmt::format("{} ran {} times and {} {} times", first, a, other, b);
    return common_ == 0
               ? both + ", not under the same seeds."
               : fmt::format("{}: compared are the {} runs under the same seeds.", both, common_);
  }

 private:
  /// Whether the results ran once and have no batches, so that a difference has no interval.
  static bool no_uncertainty(const Series& x, const Series& y) {
    return x.values.size() == 1 && y.values.size() == 1 &&
           (x.batches.size() < 2 || y.batches.size() < 2);
  }

  Series series(std::size_t result, const Selection& point, const std::string& metric) const {
    const auto found = std::ranges::find(points_[result], point, &PointRuns::values);
    return found == points_[result].end() ? Series{} : found->series(metric);
  }

  /// Whether the summary of a sweep lacks something: a metric that a limit is about, or the share
  /// of requests that never came back, by which infinite latencies are judged.
  bool needs_all_metrics() const {
    const auto lacks = [&](const std::string& metric) {
      return std::ranges::any_of(read_, [&](const StoredResults& read) {
        return std::ranges::any_of(read.runs, [&](const RunRecord& run) {
          const auto found = run.numbers.find(metric);
          return found == run.numbers.end() || std::isinf(found->second);
        });
      });
    };
    return std::ranges::any_of(asked_, lacks);
  }

  /// Drops the runs under seeds that not all results have, if that leaves as many as the shortest
  /// result has. The others then meet the same requests and failures, and differ far less by luck.
  void keep_common_seeds() {
    std::vector<std::uint64_t> common = seeds_of(read_[0]);
    std::size_t fewest = common.size();
    for (const StoredResults& read : read_) {
      const std::vector<std::uint64_t> seeds = seeds_of(read);
      ran_.push_back(seeds.size());
      fewest = std::min(fewest, seeds.size());
      std::erase_if(common, [&](std::uint64_t s) { return !std::ranges::binary_search(seeds, s); });
    }
    if (common.size() < fewest || fewest < 2) return;
    common_ = fewest;
    for (StoredResults& read : read_) {
      std::erase_if(read.runs, [&](const RunRecord& run) {
        return !std::ranges::binary_search(common, run.seed);
      });
    }
  }

  std::vector<StoredResults> read_;
  std::vector<std::vector<PointRuns>> points_;  ///< for each result: its points
  std::vector<std::string> asked_;              ///< the metrics that limits are about
  std::vector<std::size_t> ran_;                ///< for each result: how many seeds it has
  std::size_t common_{};  ///< how many seeds all results have; 0 if they have too few in common
};

/// Decides which of the changes are differences. There are many, so some would differ by chance.
void find_differences(std::vector<Change>& changes, const Results& results, std::size_t result) {
  std::vector<double> chances;
  for (const Change& c : changes) chances.push_back(c.chance);
  const double largest = p_value_threshold(std::move(chances), kDefaultAlpha);
  for (Change& c : changes) {
    const std::vector<std::string> letters = results.letters(c.point, c.metric, largest);
    c.letter_before = letters[0];
    c.letter_after = letters[result];
    c.differs = c.letter_before.empty()
                    ? c.chance <= largest
                    : c.letter_after.find_first_of(c.letter_before) == std::string::npos;
    c.luck = c.luck && c.differs;
    if (c.differs) c.times = results.times(result, c);
  }
}

/// The change by which a limit is judged. From never to never a percentile changes by nothing, so
/// the part of the requests that never came back takes its place. Results of earlier versions have
/// the number of failed requests instead.
Change judged_change(const Results& results, std::size_t result, const Change& c) {
  if (c.before.value != INFINITY || c.after.value != INFINITY) return c;
  const std::string times = c.metric.substr(0, c.metric.rfind('/'));
  const std::string whose = times.substr(0, times.rfind('/'));
  for (const std::string& instead : {times + "/never_fraction", whose + "/failed/total"}) {
    if (const auto change = results.change_of(result, c.point, instead)) return *change;
  }
  return c;
}

std::vector<JudgedLimit> judged(const ChangeLimit& limit, const Results& results,
                                std::size_t result, std::vector<Change>& changes) {
  const auto points =
      static_cast<std::size_t>(std::ranges::count(changes, limit.metric, &Change::metric));
  if (points == 0) {
    std::vector<std::string> metrics;
    for (const auto& [name, number] : results[0].runs.front().numbers) metrics.push_back(name);
    throw UsageError(fmt::format("--fail-if {}: the results have no {} in common{}", limit.text,
                                 dotted_name(limit.metric),
                                 did_you_mean_path(limit.metric, metrics)));
  }
  std::vector<JudgedLimit> found;
  for (Change& limited : changes) {
    if (limited.metric != limit.metric) continue;
    Change change = judged_change(results, result, limited);
    const std::optional<bool> beyond = results.beyond(limit, result, change, points);
    if (beyond && !*beyond) continue;
    // The answer must not say that nothing differs beside a limit that is broken.
    if (beyond) change.differs = limited.differs = true;
    change.times = results.times(result, change);
    found.push_back({.text = limit.text, .change = std::move(change), .needs_runs = !beyond});
  }
  return found;
}

}  // namespace

ChangeLimit change_limit(const std::string& text) {
  const std::optional<MetricBound> parts = split_metric_bound(text);
  const std::string bound{parts ? parts->bound : ""};
  char* end = nullptr;
  const double percent = std::strtod(bound.c_str(), &end);
  if (!parts || parts->sign == '=' || std::string_view{end} != "%") {
    throw UsageError(fmt::format(
        "--fail-if {}: must be a metric, < or >, and a change, such as \"ops.get.p99 > +5%\"",
        text));
  }
  return {.text = text,
          .metric = parts->metric == kFailedShare ? kFailedShare : metric_pointer(parts->metric),
          .times = 1 + percent / 100,
          .above = parts->sign == '>'};
}

bool ComparedResult::fails() const {
  return std::ranges::any_of(limits, [](const JudgedLimit& l) { return !l.needs_runs; });
}

std::vector<ComparedResult> compare_with_first(const std::vector<std::string>& paths,
                                               const std::vector<ChangeLimit>& limits, bool force,
                                               const Registries& registries) {
  const Results results{paths, limits};
  for (std::size_t i = 0; i < results.size() && !force; ++i) {
    if (!results[i].edited) continue;
    throw UsageError(
        fmt::format("{}: its metrics were edited since shardsim wrote them; --force "
                    "compares them all the same",
                    results[i].path));
  }
  std::vector<ComparedResult> all;
  for (std::size_t i = 1; i < results.size(); ++i) {
    ComparedResult& c = all.emplace_back();
    c.before = results[0].path;
    c.after = results[i].path;
    c.settings = settings_set_otherwise(results[0], results[i], force, registries);
    c.changes = results.changes_to(i);
    c.runs = results.about_runs(i);
    find_differences(c.changes, results, i);
    for (const ChangeLimit& limit : limits) {
      for (JudgedLimit& j : judged(limit, results, i, c.changes)) c.limits.push_back(std::move(j));
    }
  }
  return all;
}

}  // namespace shardsim
