#include "sim/tools/stats/ranking.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>
#include <iterator>
#include <map>
#include <optional>

#include "sim/config/readable.h"
#include "sim/tools/output/metric_text.h"

namespace shardsim {

namespace {

/// The end of a metric's name: how many partitions a request of an operation asks.
constexpr std::string_view kPartitions = "/partitions_touched";

constexpr const char* kRanOnce = "Each ran once: another seed may order them otherwise.";

/// The indices of some designs.
using Designs = std::vector<std::size_t>;

/// How some designs compare by a metric.
struct Ranking {
  std::string metric{};
  Designs best{};     ///< equally good
  Designs worse{};    ///< worse than the first for certain, and by as much as matters
  Designs unknown{};  ///< their runs vary so much that they may be better or worse
  bool apart{};       ///< the means of some differ by as much as matters
  bool certain{};     ///< more runs would change nothing
};

/// Whether designs can be ranked by a metric. Some metrics tell what was asked of a design, or what
/// an ideal one would do.
bool tells_how_good(std::string_view metric) {
  constexpr std::array<std::string_view, 6> kNeutral{
      "/offered", "/offered_per_s", "/best", "/chance", "/least_over_all", "/least_fraction"};
  const bool mean_load = metric.starts_with("/metrics/hotspot/") && metric.ends_with("/mean");
  return !metric.starts_with("/metrics/workload/") && !mean_load &&
         std::ranges::none_of(kNeutral, [&](std::string_view n) { return metric.ends_with(n); });
}

/// Whether nobody can choose a setting: what is asked of the cluster, and what happens to it.
bool is_given(std::string_view setting) {
  constexpr std::array<std::string_view, 6> kGiven{"/workload", "/events", "/faults",
                                                   "/duration", "/warmup", "/seed"};
  return std::ranges::any_of(kGiven, [&](std::string_view g) { return setting.starts_with(g); });
}

/// "12,300" or "12,300 ± 400" for requests a second: whole numbers with three significant digits.
std::string requests_text(const Figure& figure) {
  const auto rounded = [](double x, double digits) {
    return with_commas(x, std::pow(10, std::max(0.0, std::floor(std::log10(x)) + 1 - digits)));
  };
  if (!(figure.value >= 10)) return readable_ratio(figure.value);
  const std::string value = rounded(figure.value, 3);
  return figure.within >= 0.5 ? fmt::format("{} ± {}", value, rounded(figure.within, 2)) : value;
}

/// "a", "a and b", "a, b and c"; a long list ends with how many others there are.
std::string joined(std::vector<std::string> texts) {
  constexpr std::size_t kListed = 4;
  if (texts.size() > kListed + 1) {
    const std::size_t others = texts.size() - kListed;
    texts.resize(kListed);
    texts.push_back(fmt::format("{} others", others));
  }
  const std::string last = texts.back();
  texts.pop_back();
  return texts.empty() ? last : fmt::format("{} and {}", fmt::join(texts, ", "), last);
}

class Choice {
 public:
  Choice(std::vector<JudgedPoint> points, const Demands& demands, double false_alarm)
      : points_(std::move(points)), demands_(demands), false_alarm_(false_alarm) {
    for (std::size_t i = 0; i < points_.size(); ++i) left_.push_back(i);
  }

  /// What happened in the runs decides first, and then what the designs would carry.
  Recommendation recommend() {
    if (points_.empty()) return {};
    if (points_.size() == 1) return {as_it_is(), true};
    keep_to_objective();
    std::vector<std::string> deciding{kFailedRequests};
    for (const std::string& shown : demands_.shown) {
      if (tells_how_good(shown)) deciding.push_back(shown);
    }
    // Where requests come at a given rate, the goodput tells which design can't keep up. Clients
    // that wait for their answers send as many requests as are served.
    if (same_workload()) deciding.emplace_back(kGoodput);
    deciding.insert(deciding.end(), {kCarried, kOverallLatency});
    for (const std::string& metric : deciding) {
      if (left_.size() > 1) decide_by(rank(metric));
    }
    if (left_.size() > 1) say_what_else_differs();
    if (ran_once_ && !text_.empty()) say(kRanOnce);
    return {std::move(text_), certain_};
  }
  bool ran_once() const { return ran_once_; }
  /// What recommend() has found, in short: the best designs in the order of the config, or why
  /// there is none.
  std::string best() const {
    if (none_keeps_) return "nothing keeps to the objective";
    if (left_.size() == points_.size()) {
      return uncertain_ ? "no difference is certain" : "no difference matters";
    }
    Designs best = left_;
    std::ranges::sort(best);
    return fmt::format("{} {} the best", names(best), best.size() == 1 ? "is" : "are");
  }
  std::vector<std::string> each_of_the_best() const { return each_of(left_); }

 private:
  void say(const std::string& sentence) {
    if (!text_.empty()) text_ += ' ';
    text_ += sentence;
  }
  /// A name with commas in it stands in quotes, since sentences list names.
  std::string name(std::size_t design) const {
    std::string text = selection_text(points_[design].values);
    return text.find(',') == std::string::npos ? text : fmt::format("\"{}\"", text);
  }
  Figure figure(const std::string& metric, std::size_t design) const {
    return mean_of(points_[design].series(metric), false_alarm_);
  }
  std::string figure_text(const std::string& metric, std::size_t design) const {
    const Figure f = figure(metric, design);
    return metric == kCarried ? requests_text(f) : readable_figure(metric, f);
  }
  std::vector<std::string> each_of(const Designs& designs) const {
    std::vector<std::string> texts;
    for (const std::size_t d : designs) texts.push_back(name(d));
    return texts;
  }
  std::string names(const Designs& designs) const { return joined(each_of(designs)); }

  std::string as_it_is() const {
    if (std::isnan(figure(kOverallLatency, 0).value)) return {};
    const std::string where =
        points_[0].values.empty() ? "As it is," : fmt::format("With {}", name(0));
    const std::string latency =
        fmt::format("{} is {}", phrase(kOverallLatency), figure_text(kOverallLatency, 0));
    if (std::isnan(figure(kCarried, 0).value)) return fmt::format("{} {}.", where, latency);
    return fmt::format("{} the cluster carries {} requests a second, and {}.", where,
                       figure_text(kCarried, 0), latency);
  }

  bool same_workload() const {
    return std::ranges::none_of(points_.front().values,
                                [](const auto& value) { return is_given(value.first); });
  }

  /// Ranks the designs that are left. Nullopt if a design has no figure, since nobody knows then
  /// which is the best, or if the best is infinite.
  std::optional<Ranking> rank(const std::string& metric) {
    const bool more = more_is_better(metric);
    std::vector<Series> series(points_.size());
    std::vector<Figure> figures(points_.size());
    for (const std::size_t d : left_) {
      series[d] = points_[d].series(metric);
      figures[d] = mean_of(series[d], false_alarm_);
      if (std::isnan(figures[d].value)) return {};
    }
    // A design that varies much is the first only if all do.
    constexpr double kVariesMuch = 0.5;
    const auto order = [&](std::size_t d) {
      const Figure& f = figures[d];
      return std::pair{f.within > kVariesMuch * std::abs(f.value), more ? -f.value : f.value};
    };
    Designs sorted = left_;
    std::ranges::stable_sort(sorted, std::less{}, order);
    const bool once =
        std::ranges::all_of(left_, [&](std::size_t d) { return series[d].values.size() < 2; });
    // The first may be any design, so all pairs count.
    const auto designs = static_cast<double>(left_.size());
    const double false_alarm = false_alarm_ / (designs * (designs - 1) / 2);
    const auto beaten = [&](std::size_t d) {
      return std::ranges::any_of(left_, [&](std::size_t other) {
        const double ahead = figures[other].value - figures[d].value;
        return (more ? ahead : -ahead) > 0 && chance_of(series[d], series[other]) <= false_alarm;
      });
    };
    // What varies much may still be better for certain.
    const std::size_t first = once ? sorted.front() : *std::ranges::find_if_not(sorted, beaten);
    const double best = figures[first].value;
    if (std::isinf(best)) return {};
    // One failure in a thousand requests is no difference, however many times fewer others have.
    const double least = metric == kFailedRequests ? 0.001 : 0;
    Ranking r{.metric = metric, .best = {first}, .certain = true};
    for (const std::size_t d : sorted) {
      if (d == first) continue;
      const double other = figures[d].value;
      const double larger = std::max(std::abs(best), std::abs(other));
      const double behind = more ? best - other : other - best;
      // At most so much apart for certain, as a part of the larger figure.
      const auto within = [&](double part) {
        const Figure f = difference_of(series[first], series[d], false_alarm);
        return std::abs(f.value) + (once ? 0 : f.within) <= std::max(part * larger, least);
      };
      const bool differs = once || chance_of(series[first], series[d]) <= false_alarm;
      // Few runs can't tell that two designs are alike to a tenth.
      constexpr double kAlike = 0.3;
      if (behind > std::max(demands_.matters * larger, least)) {
        (differs ? r.worse : r.unknown).push_back(d);
        r.apart = true;
        r.certain = r.certain && differs;
      } else {
        (within(std::max(kAlike, demands_.matters)) ? r.best : r.unknown).push_back(d);
        r.apart = r.apart || -behind > std::max(demands_.matters * larger, least);
        r.certain = r.certain && within(demands_.matters);
      }
    }
    ran_once_ = ran_once_ || (once && !r.worse.empty());
    return r;
  }

  void decide_by(const std::optional<Ranking>& ranking) {
    if (!ranking) return;
    const Ranking& r = *ranking;
    certain_ = certain_ && r.certain;
    if (!r.worse.empty()) {
      say(r.metric == kCarried ? carried_text(r) : metric_text(r));
      left_ = r.best;
    } else if (!r.unknown.empty()) {
      uncertain_ = true;
      const std::string figures = figures_text(r.metric, left_);
      say(r.apart ? fmt::format("Only more runs can tell with which {} is the {}: {}.",
                                phrase(r.metric), better(r.metric), figures)
                  : capital(fmt::format("{} differs more between seeds than between these: {}.",
                                        phrase(r.metric), figures)));
    } else if (r.metric != kFailedRequests && r.metric != kGoodput) {
      alike_.push_back(r.metric);
    }
  }

  static const char* better(const std::string& metric) {
    return more_is_better(metric) ? "highest" : "lowest";
  }
  /// "2.00ms with a and 3.00ms with b"
  std::string figures_text(const std::string& metric, const Designs& designs) const {
    std::vector<std::string> figures;
    for (const std::size_t d : designs) {
      figures.push_back(fmt::format("{} {}", figure_text(metric, d), with_point(name(d))));
    }
    return joined(std::move(figures));
  }
  /// The end of a sentence about a metric, for designs whose runs vary too much.
  std::string unknown_text(const Ranking& r) const {
    if (r.unknown.empty()) return ".";
    return fmt::format("; too uncertain to tell: {}.", figures_text(r.metric, r.unknown));
  }

  std::string carried_text(Ranking r) const {
    std::ranges::sort(r.best);  // in the order of the config, since they are equally good
    std::vector<std::string> most;
    for (const std::size_t d : r.best) most.push_back(figure_text(kCarried, d));
    std::vector<std::string> less;
    for (const std::size_t d : r.worse) {
      less.push_back(fmt::format("{} {}{}", name(d), less.empty() ? "carries " : "",
                                 requests_text({.value = figure(kCarried, d).value})));
    }
    const std::string who = r.best.size() == 1
                                ? fmt::format("With {} the cluster carries", name(r.best.front()))
                                : fmt::format("{} carry", names(r.best));
    return fmt::format("{} the most: {} requests a second; {}{}", who, joined(std::move(most)),
                       joined(std::move(less)), unknown_text(r));
  }

  std::string metric_text(const Ranking& r) const {
    const std::string first =
        fmt::format("{} is the {} {}: {}, against {}{}", phrase(r.metric), better(r.metric),
                    with_point(names(r.best)), figure_text(r.metric, r.best.front()),
                    figures_text(r.metric, r.worse), unknown_text(r));
    if (std::ranges::find(alike_, kCarried) == alike_.end()) return capital(first);
    return fmt::format("All carry about {} requests a second, but {}",
                       requests_text({.value = figure(kCarried, r.best.front()).value}), first);
  }
  static std::string capital(std::string text) {
    if (!text.empty()) text[0] = static_cast<char>(std::toupper(text[0]));
    return text;
  }

  void keep_to_objective() {
    if (demands_.objective.empty()) return;
    Designs good;
    std::vector<std::string> broken;
    std::size_t nearest = 0;
    double least = 0;
    std::string how;  // the nearest design breaks it
    for (const std::size_t d : left_) {
      const auto [beyond, text] = worst_part(d);
      if (beyond <= 1) {
        good.push_back(d);
        continue;
      }
      broken.push_back(fmt::format("{} {}", with_point(name(d)), text));
      if (broken.size() == 1 || beyond < least) {
        least = beyond;
        nearest = d;
        how = broken.back();
      }
    }
    if (good.empty()) {
      say(fmt::format("Nothing keeps to the objective; the nearest to it: {}.", how));
      left_ = {nearest};
      none_keeps_ = true;
      return;
    }
    if (broken.empty()) {
      say("All keep to the objective.");
    } else {
      say(fmt::format("Only {} {} to the objective: {}.", names(good),
                      good.size() == 1 ? "keeps" : "keep", joined(std::move(broken))));
    }
    left_ = good;
  }

  /// How far a design is beyond the part of the objective that it breaks the most, as a ratio to
  /// the bound, and a text that says so.
  std::pair<double, std::string> worst_part(std::size_t design) const {
    std::pair<double, std::string> worst{0, ""};
    for (const Expectation& e : demands_.objective) {
      const bool failures = e.metric == kFailedShare;
      const double value = figure(failures ? kFailedRequests : e.metric, design).value;
      const double bound = e.at_most.value_or(e.at_least.value_or(0));
      double beyond = e.at_most ? value / bound : bound / value;
      if (value == bound) beyond = 1;
      if (std::isnan(beyond)) beyond = HUGE_VAL;
      if (beyond <= worst.first) continue;
      worst = {beyond, failures ? fmt::format("{} of the requests fail", readable_percent(value))
                                : fmt::format("{} is {}", phrase(e.metric),
                                              readable_metric(e.metric, value))};
    }
    return worst;
  }

  /// Says that several designs are equally good, and in what they differ most.
  void say_what_else_differs() {
    std::vector<std::string> same;
    for (const std::string& metric : alike_) {
      const double value = figure(metric, left_.front()).value;
      same.push_back(
          metric == kCarried
              ? fmt::format("all carry about {} requests a second", requests_text({.value = value}))
              : fmt::format("{} is about {}", phrase(metric), readable_metric(metric, value)));
    }
    if (same.empty() && text_.empty()) return;
    if (left_.size() == points_.size() && !same.empty() && !uncertain_) {
      say(fmt::format("No difference matters: {}.", joined(std::move(same))));
    }
    const std::optional<Ranking> r = largest_difference();
    if (!r) return;
    if (r->metric.ends_with(kPartitions)) {
      std::string text = "What else differs: " + partitions_text(*r);
      // An operation for which it is the other way round belongs to the same decision.
      if (const std::optional<Ranking> other = largest_difference(&*r)) {
        text += "; " + partitions_text(*other);
      }
      say(text + ".");
    } else {
      say(fmt::format("What else differs: {} is {} {}, and {} {}.", phrase(r->metric),
                      figure_text(r->metric, r->best.front()), with_point(names(r->best)),
                      figure_text(r->metric, r->worse.front()),
                      with_point(name(r->worse.front()))));
    }
  }

  std::string partitions_text(const Ranking& r) const {
    const double fewest = figure(r.metric, r.best.front()).value;
    return fmt::format("a request for \"{}\" asks {:.3g} partition{} with {}, and {:.3g} with {}",
                       pointer_steps(r.metric).at(2), fewest, fewest == 1 ? "" : "s", names(r.best),
                       figure(r.metric, r.worse.front()).value, name(r.worse.front()));
  }

  /// The metric by which the designs that are left differ most: the latency of an operation, or how
  /// many partitions it asks. With `first`, the number of partitions in which the best and the
  /// worst of that one have changed places.
  std::optional<Ranking> largest_difference(const Ranking* first = nullptr) {
    std::optional<Ranking> largest;
    double most = 0;
    const bool ran_once = ran_once_;
    const auto has = [](const Designs& all, std::size_t one) {
      return std::ranges::find(all, one) != all.end();
    };
    for (const auto& [metric, value] : points_[left_.front()].runs.front()->numbers) {
      if (!metric.starts_with("/metrics/ops/") ||
          (!metric.ends_with("/latency_us/p99") && !metric.ends_with(kPartitions))) {
        continue;
      }
      const std::optional<Ranking> r = rank(metric);
      if (!r || r->worse.empty()) continue;
      if (first != nullptr &&
          (!metric.ends_with(kPartitions) || !has(r->best, first->worse.front()) ||
           !has(r->worse, first->best.front()))) {
        continue;
      }
      const double ratio =
          figure(metric, r->worse.front()).value / figure(metric, r->best.front()).value;
      if (!(ratio > most)) continue;
      most = ratio;
      largest = r;
    }
    ran_once_ = ran_once;
    return largest;
  }

  std::vector<JudgedPoint> points_;
  const Demands& demands_;
  double false_alarm_;
  Designs left_{};                    ///< the designs that may still be the best
  std::vector<std::string> alike_{};  ///< metrics by which these are equally good
  std::string text_{};
  bool certain_{true};
  bool uncertain_{};   ///< only more runs can tell which design is the best by some metric
  bool none_keeps_{};  ///< no design keeps to the objective
  bool ran_once_{};    ///< a difference decided that a single run of each design has shown
};

/// The settings whose values nobody can choose in a sweep that also has some to choose from. More
/// and larger machines are no free choice either, so they count as given beside one that is.
std::vector<std::string> given_settings(const std::vector<JudgedPoint>& points) {
  std::vector<std::string> given;
  std::vector<std::string> hardware;
  std::size_t free = 0;
  for (const auto& [setting, value] : points.front().values) {
    if (setting == kPointName) return {};  // the config names its designs
    if (is_given(setting)) {
      given.push_back(setting);
    } else if (setting.starts_with("/cluster/")) {
      hardware.push_back(setting);
    } else {
      ++free;
    }
  }
  if (free > 0) given.insert(given.end(), hardware.begin(), hardware.end());
  return free > 0 || !hardware.empty() ? given : std::vector<std::string>{};
}

/// The designs that have met the same values of what nobody can choose.
struct GivenCase {
  Selection given{};
  std::vector<JudgedPoint> points{};
  std::string best{};  ///< as Choice::best() says it
};

/// Conditions, such as ", zipf 0 or 0.6, nodes 10", each with what is the best under them.
using BestWhere = std::vector<std::pair<std::string, std::string>>;

/// Tells cases apart by their given settings from number `setting` on, as far as another design is
/// the best. Values under which the same holds are named together.
BestWhere best_where(std::vector<const GivenCase*> cases, std::size_t setting = 0) {
  const std::string& first = cases.front()->best;
  if (std::ranges::all_of(cases, [&](const GivenCase* c) { return c->best == first; })) {
    return {{"", first}};
  }
  const auto value_of = [&](const GivenCase* c) {
    return setting < c->given.size() ? Selection{c->given[setting]} : Selection{};
  };
  std::vector<std::pair<std::string, BestWhere>> alike;  // some values, and what holds for each
  while (!cases.empty()) {
    const Selection value = value_of(cases.front());
    const auto has_it = [&](const GivenCase* c) { return value_of(c) == value; };
    std::vector<const GivenCase*> some;
    std::ranges::copy_if(cases, std::back_inserter(some), has_it);
    std::erase_if(cases, has_it);
    BestWhere below = best_where(std::move(some), setting + 1);
    const std::string text = value.empty() ? "the usual values" : full_selection_text(value);
    const auto same = std::ranges::find(alike, below, &decltype(alike)::value_type::second);
    if (same == alike.end()) {
      alike.emplace_back(text, std::move(below));
    } else {
      const std::size_t name = text.find(' ') + 1;  // which need not be said again
      same->first += " or " + text.substr(same->first.starts_with(text.substr(0, name)) ? name : 0);
    }
  }
  BestWhere all;
  for (const auto& [values, below] : alike) {
    for (const auto& [where, best] : below)
      all.emplace_back(fmt::format(", {}{}", values, where), best);
  }
  return all;
}

/// Recommends a design for each combination of the values that nobody can choose.
Recommendation recommend_for_each(std::vector<GivenCase> cases, const Demands& demands,
                                  double false_alarm) {
  bool certain = true;
  bool ran_once = false;
  std::map<std::string, std::size_t> times;  // in how many cases a design is one of the best
  std::vector<const GivenCase*> all;
  for (GivenCase& c : cases) {
    Choice choice{std::move(c.points), demands, false_alarm};
    certain = choice.recommend().certain && certain;
    ran_once = ran_once || choice.ran_once();
    c.best = choice.best();
    for (const std::string& design : choice.each_of_the_best()) ++times[design];
    all.push_back(&c);
  }
  const BestWhere best = best_where(all);
  std::vector<std::string> everywhere;
  for (const auto& [design, n] : times) {
    if (n == cases.size()) everywhere.push_back(design);
  }
  std::vector<std::string> sentences;
  if (best.size() > 1 && !everywhere.empty()) {
    sentences.push_back(fmt::format("In all {} cases, {} {} the best or as good as the best.",
                                    cases.size(), joined(everywhere),
                                    everywhere.size() == 1 ? "is" : "are"));
  }
  constexpr std::size_t kMostSaid = 12;
  for (std::size_t i = 0; i < std::min(best.size(), kMostSaid); ++i) {
    const auto& [where, what] = best[i];
    sentences.push_back(where.empty() ? fmt::format("In all {} cases, {}.", cases.size(), what)
                                      : fmt::format("With {}: {}.", where.substr(2), what));
  }
  if (best.size() > kMostSaid) sentences.emplace_back("The other cases are in the table.");
  if (ran_once) sentences.emplace_back(kRanOnce);
  return {fmt::format("{}", fmt::join(sentences, " ")), certain};
}

}  // namespace

Recommendation recommend(std::span<const JudgedRun> runs, const Demands& demands,
                         double false_alarm) {
  std::vector<JudgedPoint> points = judged_points(runs);
  if (points.empty()) return {};
  const std::vector<std::string> given = given_settings(points);
  std::vector<GivenCase> cases;  // in the order of the config
  for (const JudgedPoint& point : points) {
    Selection same;
    JudgedPoint design{.values = {}, .runs = point.runs};
    for (const auto& value : point.values) {
      const bool is_same = std::ranges::find(given, value.first) != given.end();
      (is_same ? same : design.values).push_back(value);
    }
    auto known = std::ranges::find(cases, same, &GivenCase::given);
    if (known == cases.end()) known = cases.insert(cases.end(), {.given = std::move(same)});
    known->points.push_back(std::move(design));
  }
  const bool compares =
      std::ranges::all_of(cases, [](const GivenCase& c) { return c.points.size() > 1; });
  if (cases.size() > 1 && compares) {
    return recommend_for_each(std::move(cases), demands, false_alarm);
  }
  return Choice{std::move(points), demands, false_alarm}.recommend();
}

}  // namespace shardsim
