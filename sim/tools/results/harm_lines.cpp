#include "sim/tools/results/harm_lines.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

constexpr std::size_t kMaxListedDesigns = 4;

/// Drops the points that repeat an earlier one's design under other conditions.
std::vector<std::size_t> first_of_each_design(const Ranking& ranking, const DesignNames& names,
                                              std::vector<std::size_t> points) {
  std::vector<std::string> design_of(ranking.points.size());
  for (const RankedGroup& group : ranking.groups) {
    for (const std::size_t d : group.order) design_of[d] = names.name(d, group.conditions);
  }
  std::set<std::string> seen;
  std::erase_if(points, [&](std::size_t d) { return !seen.insert(design_of[d]).second; });
  return points;
}

/// Empty if no design has the harm.
std::string line_of_harm(const Harm& harm, const Ranking& ranking, const DesignNames& names,
                         const StatesErrors& states_errors) {
  const auto measured = [&](std::size_t d) {
    return std::ranges::find(ranking.harms[d], harm.metric, &Harm::metric);
  };
  std::vector<std::size_t> harmed;
  for (std::size_t d = 0; d < ranking.points.size(); ++d) {
    const bool is_stated = harm.metric == kErrorRate && states_errors && states_errors(d);
    if (!is_stated && measured(d) != ranking.harms[d].end()) harmed.push_back(d);
  }
  if (harmed.empty()) return {};
  std::ranges::stable_sort(harmed, std::greater{},
                           [&](std::size_t d) { return measured(d)->value; });
  // A long list has each design once, under its worst condition, so that it hides no other design.
  const std::size_t all = harmed.size();
  if (all > kMaxListedDesigns) harmed = first_of_each_design(ranking, names, harmed);
  const std::string common_rate = at_rate_of_designs(ranking, harmed);
  const auto with_value = [&](std::size_t d) {
    return fmt::format("{} ({}{})", names.noun_in({}, d), measured(d)->value_text(),
                       common_rate.empty() ? at_rate_of_designs(ranking, {&d, 1}) : "");
  };
  return fmt::format("{}{}{}: {}{}", capitalized(harm.label), common_rate,
                     harmed.size() < all ? " (worst condition)" : "",
                     format_design_list(harmed, with_value), measured(harmed[0])->remedy_text());
}

/// Empty if no design breaks a limit.
std::string line_of_broken_limits(const Ranking& ranking, const DesignNames& names) {
  std::vector<std::size_t> broken;
  for (std::size_t d = 0; d < ranking.points.size(); ++d) {
    if (ranking.flags[d] == DesignFlag::breaks_limit) broken.push_back(d);
  }
  if (broken.empty()) return {};
  const bool by_all =
      std::ssize(broken) + std::ranges::count(ranking.flags, DesignFlag::baseline) ==
      std::ssize(ranking.flags);
  const auto with_limits = [&](std::size_t d) {
    return fmt::format("{} ({})", names.noun_in({}, d), join_with_commas(ranking.broken_limits[d]));
  };
  return fmt::format("Limit exceeded{}: {}", by_all ? " by all" : "",
                     format_design_list(broken, with_limits));
}

}  // namespace

std::vector<std::string> harm_lines(const Ranking& ranking, const DesignNames& names,
                                    const StatesErrors& states_errors) {
  if (ranking.points.size() == 1)
    return harm_lines_of_design(ranking, 0, states_errors && states_errors(0));
  std::vector<std::string> lines;
  for (const Harm& harm : harms())
    lines.push_back(line_of_harm(harm, ranking, names, states_errors));
  lines.push_back(line_of_broken_limits(ranking, names));
  std::erase(lines, "");
  return lines;
}

std::vector<std::string> harm_lines_of_design(const Ranking& ranking, std::size_t design,
                                              bool omits_errors) {
  std::vector<std::string> lines;
  for (const MeasuredHarm& harm : ranking.harms[design]) {
    if (omits_errors && harm.metric == kErrorRate) continue;
    lines.push_back(fmt::format("{}{}: {}{}", capitalized(harm.label),
                                at_rate_of_designs(ranking, {&design, 1}), harm.value_text(),
                                harm.remedy_text()));
  }
  if (!ranking.broken_limits[design].empty())
    lines.push_back("Limit exceeded: " + join_with_commas(ranking.broken_limits[design]));
  return lines;
}

std::vector<std::string> describe_harms(const Ranking& ranking, std::size_t design,
                                        bool omits_errors) {
  std::vector<std::string> texts;
  for (const MeasuredHarm& harm : ranking.harms[design]) {
    if (!omits_errors || harm.metric != kErrorRate)
      texts.push_back(fmt::format("{} {}{}", harm.label, harm.value_text(), harm.remedy_text()));
  }
  return texts;
}

std::string at_rate_of_designs(const Ranking& ranking, std::span<const std::size_t> designs) {
  constexpr double kSameRate = 1.05;  // arrivals are random, so equal rates differ between seeds
  const auto rate = [&](std::size_t d) { return ranking.points[d].mean(kOfferedRate); };
  const auto has_limit = [](const PointRuns& p) { return p.mean(kMaxThroughput) > 0; };
  const auto [slowest, fastest] = std::ranges::minmax(designs, {}, rate);
  if (!(rate(fastest) <= kSameRate * rate(slowest)) ||
      std::ranges::none_of(ranking.points, has_limit))
    return {};
  return " at " + format_rate(rate(designs.front()));
}

std::string format_design_list(std::span<const std::size_t> designs,
                               const std::function<std::string(std::size_t)>& describe,
                               const char* separator) {
  std::vector<std::string> items;
  const std::size_t shown =
      designs.size() > kMaxListedDesigns + 1 ? kMaxListedDesigns : designs.size();
  for (const std::size_t design : designs.first(shown)) items.push_back(describe(design));
  if (shown < designs.size()) items.push_back(fmt::format("{} more", designs.size() - shown));
  return fmt::format("{}", fmt::join(items, separator));
}

}  // namespace shardsim
