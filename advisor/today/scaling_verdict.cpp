// The verdict on the ScalingOptions, and their JSON and text.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>

#include "advisor/plan/plan_tables.h"
#include "advisor/today/scaling_options.h"
#include "sim/config/readable.h"
#include "sim/tools/results/metric_text.h"

namespace shardsim {

namespace {

using OptionsJson = nlohmann::ordered_json;

/// Today's server is enough for now if it lasts this long or, without a growth rate, if it is at
/// most this busy.
constexpr double kEnoughMonths = 12;
constexpr double kEnoughUtilization = 0.5;

const ScalingOption& fastest_option(const std::vector<ScalingOption>& options) {
  return *std::ranges::max_element(options, {}, [](const ScalingOption& option) {
    return option.max_throughput > 0 && option.why_ignored.empty() ? option.max_throughput : 0;
  });
}

/// NaN without a growth rate.
double months_until_full(const ScalingOptions& all, const ScalingOption& option) {
  if (!all.growth_per_year || !all.calls_per_s || !(option.max_throughput > 0)) return NAN;
  return std::max(0.0, 12 * std::log(option.max_throughput / *all.calls_per_s) /
                           std::log(*all.growth_per_year));
}

std::string months_text(double months) {
  constexpr double kMaxMonths = 120;
  return months > kMaxMonths ? "over 10 years" : format_counted_noun(std::floor(months), "month");
}

std::string describe_break_even(const ScalingOptions& all) {
  if (all.shards_to_beat_today == 0) {
    return fmt::format("No size up to {} shards was found at which the plan beats today's server.",
                       kMaxShardsToBeatToday);
  }
  return fmt::format("The plan beats today's server from about {}.",
                     format_counted_noun(all.shards_to_beat_today, "shard"));
}

std::string describe_largest_value_limit(const ScalingOptions& all) {
  constexpr double kNegligibleShare = 1e-3;
  if (all.largest_share < kNegligibleShare) return {};
  return fmt::format("The largest {} ({} of the data) limits scaling to about {}, or {}.",
                     all.largest_key, format_percent(all.largest_share),
                     format_counted_noun(std::round(1 / all.largest_share), "shard"),
                     format_rate(all.limit_by_largest));
}

/// The SQL on one line, without a long list of columns.
std::string sql_without_select_list(std::string sql) {
  constexpr std::size_t kShownWidth = 150;
  constexpr std::size_t kShownStart = 30;
  std::ranges::replace(sql, '\n', ' ');
  std::erase(sql, '"');
  const std::size_t from = sql.find(" FROM ");
  if (sql.size() > kShownWidth && sql.starts_with("SELECT ") && from != std::string::npos &&
      from > kShownStart)
    sql = "SELECT ..." + sql.substr(from);
  const std::size_t where = sql.find(" WHERE ");
  const std::size_t join = std::min(sql.find(" INNER JOIN "), sql.find(" LEFT OUTER JOIN "));
  if (sql.size() > kShownWidth && where != std::string::npos && join < where)
    sql.replace(join, where - join, " ...");
  return truncate_to_width(sql, kShownWidth, false);
}

/// The notes that weaken the verdict.
std::vector<std::string> scaling_caveats(const ScalingOptions& all, const OptionsJson& options) {
  constexpr double kLargeServerBytes = 1e12;
  std::vector<std::string> notes;
  if (all.today.bytes_per_node > kLargeServerBytes)
    notes.emplace_back("Disk space and memory are not compared, and may force sharding earlier.");
  if (!all.has_measured_costs)
    notes.emplace_back(
        "The statements have no measured times, so only the ratios between plans and options mean "
        "something.");
  if (!all.has_measured_overheads)
    notes.push_back(
        fmt::format("The overheads of {} were never measured against PostgreSQL's.", all.product));
  if (std::ranges::any_of(options,
                          [](const OptionsJson& o) { return !o["confirmed"].get<bool>(); }))
    notes.emplace_back(
        "Expensive calls are too rare for a run to confirm some rates, so these are upper "
        "estimates (~).");
  return notes;
}

std::vector<std::string> scaling_notes(const ScalingOptions& all, const OptionsJson& options) {
  std::vector<std::string> notes{
      fmt::format("Cores include routers{}; twice the cores is an upper bound.",
                  all.standbys == 0 ? "" : " and " + format_counted_noun(all.standbys, "standby"))};
  std::vector<std::string> given;
  if (all.scale != 1)
    given.push_back(fmt::format("{}x the exported data", plain_number(all.scale)));
  if (all.cost_factor != 1)
    given.push_back(fmt::format("costs calibrated by {}x", plain_number(all.cost_factor, 3)));
  if (all.growth_per_year)
    given.push_back(fmt::format("growth of {}x per year", plain_number(*all.growth_per_year, 3)));
  if (!given.empty()) notes.push_back(fmt::format("Given: {}.", fmt::join(given, ", ")));
  std::ranges::move(scaling_caveats(all, options), std::back_inserter(notes));
  for (const ScalingOption& option : all.sharded) {
    if (!option.why_ignored.empty())
      notes.push_back(
          fmt::format("The verdict ignores \"{}\": {}.", option.name, option.why_ignored));
  }
  if (!all.costliest_call.empty()) {
    notes.push_back(fmt::format("{} of today's CPU time is for {}{}{}",
                                format_percent(all.costliest_share), all.costliest_call,
                                all.costliest_sql.empty() ? "." : ": ",
                                sql_without_select_list(all.costliest_sql)));
  }
  if (std::string limit = describe_largest_value_limit(all); !limit.empty())
    notes.push_back(std::move(limit));
  return notes;
}

}  // namespace

std::string scaling_verdict(const ScalingOptions& all) {
  const double today = all.today.max_throughput;
  const ScalingOption& plan = fastest_option(all.sharded);
  const ScalingOption& upgrade = fastest_option(all.upgrades);
  if (!(today > 0 && plan.max_throughput > 0))
    return "No verdict: calls fail at every rate, so there is no max throughput to compare.";
  const double months = months_until_full(all, all.today);
  const double utilization = all.calls_per_s.value_or(NAN) / today;
  // The ranking of the plans assumes enough routers, so its value may be higher.
  const std::string of_plan = fmt::format("{} ({})", format_rate(plan.max_throughput), plan.name);
  const ScalingOption& fastest = plan.max_throughput > upgrade.max_throughput ? plan : upgrade;
  if (all.calls_per_s > std::max(today, fastest.max_throughput)) {
    return fmt::format(
        "Today's load of {} exceeds every option: the fastest sustains {} ({}). If the real server "
        "keeps up, calibrate the costs with `fit --cpu`. {}",
        format_rate(*all.calls_per_s), format_rate(fastest.max_throughput), fastest.name,
        describe_break_even(all));
  }
  std::string verdict;
  if (plan.max_throughput <= kMarginToBeat * today) {
    verdict = fmt::format("Do not shard yet: today's server sustains {}, and the best plan {}.",
                          format_rate(today), of_plan);
  } else if (months >= kEnoughMonths) {
    verdict = fmt::format("Do not shard yet: today's server lasts {} at this growth.",
                          months_text(months));
  } else if (std::isnan(months) && utilization <= kEnoughUtilization) {
    verdict = fmt::format("Do not shard yet: today's load is {} of what its server sustains.",
                          format_percent(utilization));
  } else if (plan.max_throughput <= kMarginToBeat * upgrade.max_throughput) {
    verdict = fmt::format(
        "Do not shard yet: with {}, today's server sustains up to {}, and the best plan {}.",
        upgrade.name, format_rate(upgrade.max_throughput), of_plan);
  } else if (months_until_full(all, upgrade) >= kEnoughMonths) {
    verdict =
        fmt::format("Do not shard yet: with {}, today's server lasts up to {} at this growth.",
                    upgrade.name, months_text(months_until_full(all, upgrade)));
  } else {
    verdict = fmt::format(
        "Shard for more than {}, the limit with {}: the best plan sustains {}, {:.1f}x today's "
        "server.",
        format_rate(upgrade.max_throughput), upgrade.name, of_plan, plan.max_throughput / today);
  }
  if (utilization > 1) {
    verdict += " Today's load exceeds what its server sustains.";
  } else if (months < kEnoughMonths) {
    verdict += months < 1 ? " Today's server is full within a month."
                          : fmt::format(" Today's server is full in {}.", months_text(months));
  }
  return verdict + ' ' + describe_break_even(all);
}

OptionsJson scaling_options_json(const ScalingOptions& all) {
  const auto number_or_null = [](double value) {
    return std::isfinite(value) ? OptionsJson(value) : OptionsJson();
  };
  std::vector<ScalingOption> rows{all.today};
  rows.insert(rows.end(), all.upgrades.begin(), all.upgrades.end());
  rows.insert(rows.end(), all.sharded.begin(), all.sharded.end());
  OptionsJson options = OptionsJson::array();
  for (const ScalingOption& row : rows) {
    options.push_back({{"name", row.name},
                       {"max_throughput_per_s", number_or_null(row.max_throughput)},
                       {"confirmed", row.is_confirmed},
                       {"total_cores", row.total_cores},
                       {"router_cores", row.router_cores},
                       {"bytes_per_node", row.bytes_per_node},
                       {"bottleneck", row.bottleneck},
                       {"months_until_full", number_or_null(months_until_full(all, row))}});
  }
  const std::vector<std::string> notes = scaling_notes(all, options);
  return {{"verdict", scaling_verdict(all)},
          {"notes", notes},
          {"caveats", scaling_caveats(all, options)},
          {"options", std::move(options)},
          {"calls_per_s", number_or_null(all.calls_per_s.value_or(NAN))},
          {"shards_to_beat_today",
           number_or_null(all.shards_to_beat_today > 0 ? 1.0 * all.shards_to_beat_today : NAN)},
          {"largest_value_share", all.largest_share},
          {"largest_value_limit_per_s", number_or_null(all.limit_by_largest)}};
}

Document scaling_options_document(const OptionsJson& today, Verbosity level) {
  Document doc;
  if (level != Verbosity::verbose) {
    for (const OptionsJson& caveat : today.at("caveats")) doc.note(caveat.get<std::string>());
    return doc.summary(today.at("verdict").get<std::string>());
  }
  const bool has_growth = today.at("options").at(0).at("months_until_full").is_number();
  const OptionsJson& calls_per_s = today.at("calls_per_s");
  const double load = calls_per_s.is_number() ? calls_per_s.get<double>() : NAN;
  doc.heading(load > 0 ? fmt::format("Options, at {} today{}", format_rate(load),
                                     has_growth ? "; months until full" : "")
                       : "Options");
  doc.table(scaling_options_table(today.at("options"), false), TableIn::terminal);
  for (const OptionsJson& note : today.at("notes")) doc.note(note.get<std::string>());
  return doc.summary(today.at("verdict").get<std::string>());
}

}  // namespace shardsim
