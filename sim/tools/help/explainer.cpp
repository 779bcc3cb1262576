#include "sim/tools/help/explainer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <span>
#include <string_view>

#include "sim/metrics/metric_path.h"
#include "sim/scenario/scenario.h"
#include "sim/tools/help/settings.h"
#include "sim/tools/output/metric_text.h"

namespace shardsim {

/// A word that tables or sentences show, and that is no name of a setting or of a metric.
struct ScreenWord {
  std::string_view word;
  std::string_view where;  ///< the command that shows it
  std::string_view meaning;
};

/// These words, for `explain`. Titles of metrics, such as "node max/mean", are not among them:
/// their descriptions have them.
std::span<const ScreenWord> screen_words();

std::span<const ScreenWord> screen_words() {
  static constexpr auto kWords = std::to_array<ScreenWord>({
      {"±", "run", "Half the width of a 95% interval: the mean over all seeds lies within it."},
      {"max/mean", "partition", "What the fullest node has, over the mean of all nodes."},
      {"cv", "partition", "The standard deviation of what the nodes have, over their mean."},
      {"min", "partition", "The share of the emptiest node."},
      {"max", "partition", "The share of the fullest node."},
      {"keys moved", "partition", "The share of the keys that get another node."},
      {"exact", "partition",
       "The share of the whole key space that moves, computed and not counted; keys are a sample."},
      {"least", "partition", "The smallest share that has to move for all nodes to have the same."},
      {"load", "partition", "The share of the requests whose keys moved, or that a node gets."},
      {"load, salted", "partition", "The load after hot keys were spread over several names."},
      {"between survivors", "partition",
       "The share of the keys that moved between nodes that were there before and after."},
      {"between others", "partition",
       "The share of the keys that moved between nodes whose weights stayed the same."},
      {"new weights", "partition", "What moves when nodes get other weights."},
      {"cost", "partition", "What a strategy costs: memory, and the time of a look-up."},
      {"memory", "partition", "What the tables of a strategy take on each machine that looks up."},
      {"a look-up, on this machine", "partition", "How long it took to find the node of a key."},
      {"hottest keys", "partition", "The keys with the most requests."},
      {"share of the load", "partition", "The share of all requests that a key gets."},
      {"of each salt", "partition", "The same of each name that salting gives a hot key."},
      {"names a read asks", "partition", "Under how many names a read looks a salted key up."},
      {"p99.9", "run", "999 of 1,000 requests took at most this long."},
      {"never", "run",
       "So many requests failed, or were open at the end, that the percentile falls on one of "
       "them."},
      {"hottest node", "run", "The node that is busy for the largest part of the time."},
      {"coolest node", "run", "The node that is busy for the smallest part of the time."},
      {"median node", "run", "Half of the nodes are busier."},
      {"busiest node", "capacity",
       "For how much of the time the busiest node is busy at the load that was found."},
      {"mean node", "capacity", "For how much of the time a node is busy then, on average."},
      {"requests/s", "capacity",
       "The highest rate at which the objective holds; without one, the rate up to which every "
       "node, network interface and consumer has time left."},
      {"remedies", "advise",
       "What was tried, alone or together; \"as it is\" is the config itself."},
      {"of the limit", "advise",
       "What was measured, over what the objective allows: the objective holds up to 1."},
      {"breaks first", "advise", "The part of the objective that is nearest to its limit."},
      {"node-hours", "advise", "The time of all nodes together, against the config as it is."},
      {"worth its cost", "advise",
       "A star where no other does clearly better and costs no more in any way."},
      {"turns at", "breakeven", "The value from which on another point is the best."},
      {"before", "compare", "The baseline's mean over its runs."},
      {"after", "compare", "The other result's mean over its runs."},
      {"change", "compare",
       "By how much the mean changed, with its 95% interval; \"can't tell\" if that may be luck."},
      {"can't tell", "compare", "The runs differ by no more than luck explains: run more of them."},
      {"slowest", "why", "The slowest requests of the run."},
      {"took", "why", "The time from the intended start of a request to its answer."},
      {"client", "why", "How long the request waited at its client before it was sent."},
      {"at", "why", "When the request was to start, or the point of the sweep."},
      {"point", "why", "The point of the sweep in which the request ran."},
      {"published", "list gallery", "The figure in the publication."},
      {"measured", "list gallery", "The figure that shardsim measures."},
      {"allowed", "list gallery", "The bounds that the config sets for the measured figure."},
      {"from", "list gallery",
       "The table, the figure or the formula; or what gave a setting its value."},
      {"predicted", "compare", "The figure of the simulated run, beside one from a real system."},
      {"difference", "compare", "How far the predicted figure is from the measured one."},
      {"measurements differ by", "compare",
       "How far two measurements of the same load are apart: no prediction can be surer."},
      {"throughput", "compare", "Requests that were answered, a second."},
      {"costs", "fit",
       "The processor time that a message, a record or a KiB takes, with its error."},
      {"in the config", "fit", "The setting that has this cost."},
      {"busy", "fit", "The part of the time for which the server's processors worked."},
      {"metric", "compare",
       "The short title of what was measured; list metrics has the full names."},
      {"setting", "check", "The name that a config uses."},
      {"value", "check", "What the setting is in this config."},
      {"operation", "explain", "What a client asks of the system."},
      {"error", "sweep", "Why a run failed: a column of index.csv."},
  });
  return kWords;
}

namespace {

/// The settings below `pointer`, with their full pointers.
std::vector<FieldRow> rows_below(const std::vector<FieldRow>& rows, std::string_view pointer) {
  std::vector<FieldRow> below;
  for (const FieldRow& r : rows) {
    if (r.pointer.size() > pointer.size() && r.pointer.starts_with(pointer) &&
        r.pointer[pointer.size()] == '/') {
      below.push_back(r);
    }
  }
  return below;
}

/// Whether the steps of `name`, such as "/best" or "/node/best", occur one after the other in
/// `pointer`.
bool holds(std::string_view pointer, std::string_view name) {
  for (std::size_t at = pointer.find(name); at != std::string_view::npos;
       at = pointer.find(name, at + 1)) {
    const std::size_t end = at + name.size();
    if (end == pointer.size() || pointer[end] == '/') return true;
  }
  return false;
}

/// The settings of a part of the workload, such as "zipf". They have its name as a step of their
/// pointer.
std::vector<FieldRow> rows_of_part(const std::vector<FieldRow>& rows, std::string_view name) {
  std::vector<FieldRow> found;
  const std::string step = fmt::format("/{}", name);
  for (const FieldRow& r : rows) {
    if (holds(r.pointer, step)) found.push_back(r);
  }
  return found;
}

}  // namespace

Explainer::Explainer(const Registries& registries)
    : registries_(registries),
      rows_(setting_rows(registries)),
      metrics_(metric_names(registries)) {}

std::vector<Explanation> Explainer::explain(const std::string& name) const {
  std::vector<Explanation> found;
  for (const PlacementStrategy* p : registries_.placements) {
    if (p->name != name) continue;
    const auto factory = p->make();
    found.push_back({std::string{p->name}, "placement strategy", std::string{p->summary},
                     std::string{p->theory}, std::string{p->source},
                     field_rows([&](Fields& f) { factory->describe(f); })});
  }
  for (const SystemKind* s : registries_.systems) {
    if (s->name != name) continue;
    found.push_back({std::string{s->name},
                     "system",
                     std::string{s->summary},
                     std::string{s->theory},
                     std::string{s->source},
                     settings_of(*s),
                     own_metric_names(*s),
                     {s->operations.begin(), s->operations.end()},
                     std::string{s->example}});
    return found;  // the system's settings and metrics have the same name and are in its
                   // explanation
  }
  for (const SystemKind* s : registries_.systems) {
    for (const Operation& o : s->operations) {
      if (o.name != name) continue;
      found.push_back({name, fmt::format("operation of {}", s->name), std::string{o.meaning}});
    }
  }
  add_lab(name, found);
  for (const WorkloadPart& w : registries_.workload_parts) {
    if (w.name != name) continue;
    found.push_back({std::string{w.name}, std::string{w.kind} + " of a workload",
                     std::string{w.summary}, std::string{w.theory}, std::string{w.source},
                     rows_of_part(rows_, w.name)});
  }
  if (!add_setting(name, found) && found.empty()) add_settings(name, found);
  add_metrics(name, found);
  if (found.empty()) add_titles(name, found);
  if (found.empty()) add_shown_figure(name, found);
  if (found.empty()) add_words(name, found);
  for (const ScreenWord& w : screen_words()) {
    if (w.word != name) continue;
    found.push_back({name, fmt::format("shown by {}", w.where), std::string{w.meaning}});
  }
  return found;
}

std::vector<std::string> Explainer::names() const {
  std::vector<std::string> all;
  all.reserve(2 * (rows_.size() + metrics_.size()));  // an estimate of their number
  for (const PlacementStrategy* p : registries_.placements) all.emplace_back(p->name);
  for (const SystemKind* s : registries_.systems) all.emplace_back(s->name);
  if (!registries_.studies.empty()) all.emplace_back(kLab.name);
  for (const StudyKind* s : registries_.studies) all.emplace_back(s->name);
  for (const WorkloadPart& w : registries_.workload_parts) all.emplace_back(w.name);
  for (const FieldRow& r : rows_) {
    all.push_back(dotted(r.pointer));
    all.push_back(r.pointer.substr(r.pointer.rfind('/') + 1));
    for (const auto& [word, meaning] : r.options) all.push_back(word);
  }
  for (const MetricName& m : metrics_) {
    all.push_back(dotted_name(m.pointer));
    all.push_back(m.pointer.substr(m.pointer.rfind('/') + 1));
  }
  for (const ScreenWord& w : screen_words()) all.emplace_back(w.word);
  return all;
}

bool Explainer::named(const std::string& pattern, const std::string& written) {
  return metric_matches_pattern(metric_pointer(written), "/metrics" + pattern);
}

std::vector<FieldRow> Explainer::settings_of(const SystemKind& system) const {
  std::vector<FieldRow> all =
      rows_below(rows_, system.has_settings ? fmt::format("/{}", system.name) : "/store");
  for (const FieldRow& r : rows_) {
    if (r.pointer != "/cluster/node/database") continue;
    all.push_back(r);
    all.back().default_value = fmt::format("\"{}\"", system.database);
  }
  return all;
}

void Explainer::add_lab(const std::string& name, std::vector<Explanation>& found) const {
  std::string all;
  for (const StudyKind* s : registries_.studies) {
    all += fmt::format("{}{}", all.empty() ? "" : ", ", s->name);
    if (s->name != name) continue;
    const auto study = s->make(registries_.placements);
    found.push_back({std::string{s->name}, "study of the lab", std::string{s->summary},
                     std::string{s->theory}, std::string{s->source},
                     field_rows([&](Fields& f) { study->describe(f); }),
                     metric_names(registries_, *s)});
  }
  if (all.empty() || name != kLab.name) return;
  found.push_back({std::string{kLab.name}, "system", std::string{kLab.meaning},
                   "Its studies: " + all + ". A config chooses one by /lab/study."});
}

bool Explainer::add_setting(const std::string& name, std::vector<Explanation>& found) const {
  const std::size_t before = found.size();
  for (const FieldRow& r : rows_) {
    if (r.pointer != as_pointer(name)) continue;
    std::vector<FieldRow> members =
        rows_below(rows_, r.pointer + "/#");  // the settings of the objects in a list
    if (members.empty()) members = rows_below(rows_, r.pointer);
    const auto steps = [](const FieldRow& m) { return std::ranges::count(m.pointer, '/'); };
    if (members.empty()) members.push_back(r);
    const auto fewest = steps(std::ranges::min(members, {}, steps));
    std::erase_if(members, [&](const FieldRow& m) { return steps(m) > fewest; });
    if (r.pointer == "/workload/mix") members = {mix_by_system(r)};
    found.push_back({r.pointer, "setting", r.meaning, {}, {}, std::move(members)});
  }
  return found.size() > before;
}

FieldRow Explainer::mix_by_system(FieldRow mix) const {
  mix.type = "shares";
  mix.range.clear();
  mix.default_value.clear();
  mix.options.clear();
  for (const SystemKind* s : registries_.systems) {
    std::string usual;
    double all = 0;
    for (const Operation& o : s->operations) all += o.share;
    for (const Operation& o : s->operations) {
      usual += fmt::format("{}{} {:.4g}", usual.empty() ? "" : ", ", o.name, o.share / all);
    }
    mix.options.emplace_back(std::string{s->name}, usual);
  }
  return mix;
}

void Explainer::add_settings(const std::string& name, std::vector<Explanation>& found) const {
  const std::string pointer = as_pointer(name);
  std::vector<FieldRow> rows = rows_below(rows_, pointer);
  if (rows.empty()) {
    // Alternatives have rows with the same pointer, one after the other; an object is shown once.
    const std::string* shown = nullptr;
    for (const FieldRow& r : rows_) {
      if (!r.pointer.ends_with(pointer)) continue;
      const bool object = !rows_below(rows_, r.pointer).empty();
      if (!object) rows.push_back(r);
      if (object && (shown == nullptr || *shown != r.pointer)) add_setting(r.pointer, found);
      shown = &r.pointer;
    }
  }
  // Several alternatives, such as placement strategies, may have the same setting. It is shown
  // only once.
  std::vector<FieldRow> once;
  for (FieldRow& r : rows) {
    const auto same = [&](const FieldRow& o) {
      return o.pointer == r.pointer && o.range == r.range && o.meaning == r.meaning &&
             o.default_value == r.default_value;
    };
    if (std::ranges::none_of(once, same)) once.push_back(std::move(r));
  }
  rows = std::move(once);
  if (rows.empty()) return;
  const char* kind = rows.size() == 1 ? "setting" : "settings";
  found.push_back({dotted(pointer), kind, "", {}, {}, std::move(rows)});
}

void Explainer::add_metrics(const std::string& name, std::vector<Explanation>& found) const {
  std::vector<MetricName> some;
  const std::string pointer = metric_pointer(name);
  const std::string_view steps = std::string_view{pointer}.substr(
      pointer.starts_with("/metrics/") ? std::string_view{"/metrics"}.size() : 0);
  // A single word may be the full name of one metric and the last step of many others.
  const bool whole = name.find_first_of("./") != std::string::npos;
  const MetricName* exact = nullptr;
  for (const MetricName& m : metrics_) {
    const bool it = dotted_name(m.pointer) == name || m.pointer == name || named(m.pointer, name);
    if (it && exact == nullptr) exact = &m;
    if (it || holds(m.pointer, steps)) some.push_back(m);
  }
  if (exact != nullptr && (whole || some.size() == 1)) {
    found.push_back(
        {dotted_name(exact->pointer), "metric, in " + exact->unit_and_range(), exact->meaning});
    return;
  }
  if (some.empty()) return;
  const char* kind = some.size() == 1 ? "metric" : "metrics";
  found.push_back({name, kind, "", {}, {}, {}, std::move(some)});
}

bool Explainer::is_title(std::string_view pattern, std::string_view title) {
  while (!pattern.empty() && !title.empty()) {
    const std::size_t one = std::min(pattern.find(' '), pattern.size());
    const std::size_t other = std::min(title.find(' '), title.size());
    if (pattern.substr(0, one) != title.substr(0, other) && !pattern.starts_with('<')) {
      return false;
    }
    pattern.remove_prefix(std::min(one + 1, pattern.size()));
    title.remove_prefix(std::min(other + 1, title.size()));
  }
  return pattern.empty() && title.empty();
}

void Explainer::add_titles(const std::string& written, std::vector<Explanation>& found) const {
  // "keys moved (first)" is the title "keys moved" of the first entry of a list.
  const std::string name =
      written.substr(0, written.ends_with(')') ? written.find(" (") : written.npos);
  std::vector<MetricName> shown;
  for (const MetricName& m : metrics_) {
    const bool title = is_title(m.title.empty() ? m.usual_title : m.title, name);
    if (title || is_title(m.heading, name)) shown.push_back(m);
  }
  if (!shown.empty()) {
    const char* kind = shown.size() == 1 ? "title of a metric" : "title of metrics";
    found.push_back({name, kind, "", {}, {}, {}, std::move(shown)});
  }
}

void Explainer::add_shown_figure(const std::string& name, std::vector<Explanation>& found) const {
  if (name.starts_with("runs with ")) {
    found.push_back({name, "column of a sweep's table",
                     "The share of a point's runs in which this holds, with its 95% interval. An "
                     "entry of `show` such as \"failed.unavailable > 0\" makes it."});
  }
  const std::size_t worst = name.find(", worst ");
  if (worst == std::string::npos) return;
  add_titles(name.substr(0, worst), found);
  found.push_back(
      {name, "column of a sweep's table",
       "The worst that the metric was in any run of the point. An entry of `show` such as "
       "\"worst ops.get.p99\" makes it."});
}

void Explainer::add_words(const std::string& name, std::vector<Explanation>& found) const {
  for (const FieldRow& r : rows_) {
    for (const auto& [word, meaning] : r.options) {
      if (word == name) found.push_back({word, "word of " + dotted(r.pointer), meaning});
    }
  }
}

}  // namespace shardsim
