#include "sim/tools/runs/study_document.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "sim/config/readable.h"
#include "sim/scenario/study_tables.h"
#include "sim/tools/output/table.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;
using Side = TextTable::Side;

double number_at(const Json& from, const std::string& pointer) {
  const Json::json_pointer at{pointer};
  const bool there = from.contains(at) && from.at(at).is_number();
  return there ? from.at(at).get<double>() : std::nan("");
}

std::string name_of(const Json& strategy) { return strategy.at("label").get<std::string>(); }

/// The metrics, in which each strategy gets a label. It is the strategy's name, with a number if
/// several entries have the same name.
Json labelled(const Result& result) {
  Json metrics = result.metrics.json();
  if (!metrics.contains("strategies")) return metrics;
  Json& strategies = metrics["strategies"];
  for (std::size_t i = 0; i < strategies.size(); ++i) {
    std::size_t before = 0;
    std::size_t all = 0;
    for (std::size_t j = 0; j < strategies.size(); ++j) {
      if (strategies[j].at("strategy") != strategies[i].at("strategy")) continue;
      ++all;
      before += j < i ? 1 : 0;
    }
    const auto name = strategies[i].at("strategy").get<std::string>();
    strategies[i]["label"] = all == 1 ? name : fmt::format("{} {}", name, before + 1);
  }
  return metrics;
}

/// The settings of the strategies. Each strategy has its own line.
std::string settings_lines(const Json& metrics, const Terminal& t) {
  std::string lines;
  for (const Json& s : metrics.at("strategies")) {
    const auto settings = s.at("settings").get<std::string>();
    if (settings.empty() && name_of(s) == s.at("strategy").get<std::string>()) continue;
    lines += wrapped(fmt::format("{}: {}", name_of(s), settings.empty() ? "defaults" : settings),
                     t.width, 2) +
             "\n";
  }
  return lines.empty() ? lines : "\n" + lines;
}

bool compares_placements(const Json& metrics) {
  return metrics.contains(Json::json_pointer{"/strategies/0/add/keys_moved_fraction"});
}

std::string balance_table(const Json& metrics, const std::string& what, const std::string& title,
                          const Terminal& t) {
  TextTable table{{{title},
                   {"max/mean", Side::right},
                   {"best", Side::right},
                   {"chance", Side::right},
                   {"cv", Side::right},
                   {"min", Side::right},
                   {"max", Side::right}}};
  for (const Json& s : metrics.at("strategies")) {
    const Json& b = s.at(what);
    table.row({name_of(s), readable_ratio(number_at(b, "/max_over_mean")),
               readable_ratio(number_at(b, "/best")), readable_ratio(number_at(b, "/chance")),
               readable_ratio(number_at(b, "/cv")), readable_percent(number_at(b, "/min")),
               readable_percent(number_at(b, "/max"))});
  }
  return "\n" + table.text(t, 2);
}

std::string moves_table(const Json& metrics, const std::string& change, const Terminal& t) {
  const double nodes = number_at(metrics, "/nodes");
  const double after = number_at(metrics, "/strategies/0/" + change + "/nodes");
  const bool weights = change == "reweight";
  if (weights ? number_at(metrics, "/strategies/0/reweight/least_fraction") == 0 : nodes == after) {
    return {};
  }
  TextTable table{{{weights ? "new weights" : fmt::format("{:.0f} to {:.0f} nodes", nodes, after)},
                   {"keys moved", Side::right},
                   {"exact", Side::right},
                   {"least", Side::right},
                   {"load", Side::right},
                   {"max/mean", Side::right},
                   {weights ? "between others" : "between survivors", Side::right}}};
  for (const Json& s : metrics.at("strategies")) {
    const Json& c = s.at(change);
    table.row({name_of(s), readable_percent(number_at(c, "/keys_moved_fraction")),
               readable_percent(number_at(c, "/exact_moved_fraction")),
               readable_percent(number_at(c, "/least_fraction")),
               readable_percent(number_at(c, "/load_moved_fraction")),
               readable_ratio(number_at(c, "/max_over_mean")),
               readable_percent(number_at(c, "/moved_between_survivors_fraction"))});
  }
  return "\n" + table.text(t, 2);
}

/// Which key is on which node, and where it goes in a change; empty if the result lists no keys. If
/// no node joins, the table of "add" has the nodes at the start alone.
std::string each_key_table(const Json& metrics, const std::string& change, const Terminal& t) {
  const Json& strategies = metrics.at("strategies");
  const std::size_t keys = strategies[0].value("each_key", Json::array()).size();
  const double nodes = number_at(metrics, "/nodes");
  const double after = number_at(strategies[0].at(change), "/nodes");
  if (keys == 0 || (after == nodes && change != "add")) return {};
  std::vector<TextTable::Column> columns{
      {after == nodes ? "node of each key"
                      : fmt::format("each key, {:.0f} to {:.0f} nodes", nodes, after)}};
  for (const Json& s : strategies) columns.push_back({name_of(s)});
  TextTable table{columns};
  for (std::size_t k = 0; k < keys; ++k) {
    std::vector<std::string> row{strategies[0].at("each_key")[k].at("name").get<std::string>()};
    for (const Json& s : strategies) {
      const auto was = s.at("each_key")[k].at("nodes").get<std::vector<int>>();
      const auto is = s.at("each_key")[k].at(change).get<std::vector<int>>();
      row.push_back(fmt::format("{}", fmt::join(was, ",")));
      if (std::ranges::is_permutation(was, is)) continue;
      row.back() += fmt::format(" {} {}", t.utf8 ? "→" : "->", fmt::join(is, ","));
    }
    table.row(std::move(row));
  }
  return "\n" + table.folded(t, 2);
}

std::string cost_table(const Result& result, const Json& metrics, const Terminal& t) {
  const bool timed = !result.measured.empty();
  std::vector<TextTable::Column> columns{{"cost"}, {"memory", Side::right}};
  if (timed) columns.push_back({"a look-up, on this machine", Side::right});
  TextTable table{columns};
  std::size_t i = 0;
  for (const Json& s : metrics.at("strategies")) {
    std::vector<std::string> row{name_of(s), readable_bytes(number_at(s, "/memory_bytes"))};
    const std::string name = fmt::format("/strategies/{}/lookup_ns", i++);
    for (const auto& [measured, value] : result.measured) {
      if (measured == name) row.push_back(fmt::format("{:.0f} ns", value));
    }
    table.row(std::move(row));
  }
  return "\n" + table.text(t, 2);
}

struct ShareBar {
  std::string label;
  double share{};
};

/// One bar for each node if there are at most 20. Otherwise the bars show quantiles, such as the
/// top 10%.
std::vector<ShareBar> share_bars(const Json& list) {
  std::vector<ShareBar> bars;
  std::vector<double> shares;
  for (const Json& x : list) shares.push_back(x.is_number() ? x.get<double>() : 0);
  constexpr std::size_t kMostBars = 20;
  if (shares.size() <= kMostBars) {
    for (std::size_t i = 0; i < shares.size(); ++i) {
      bars.push_back({fmt::format("node {}", i), shares[i]});
    }
    return bars;
  }
  std::ranges::sort(shares);
  for (const auto& [label, q] :
       {std::pair{"fullest", 1.0}, std::pair{"top 1%", 0.99}, std::pair{"top 10%", 0.9},
        std::pair{"top 25%", 0.75}, std::pair{"median", 0.5}, std::pair{"last 25%", 0.25},
        std::pair{"last 10%", 0.1}, std::pair{"emptiest", 0.0}}) {
    const double at = q * static_cast<double>(shares.size() - 1) + 0.5;
    bars.push_back({label, shares[static_cast<std::size_t>(at)]});
  }
  return bars;
}

/// Bar charts of the keys and of the load of each node. All strategies have the same scale.
std::string charts(const Json& metrics, const Terminal& t) {
  double most = 0;
  for (const Json& s : metrics.at("strategies")) {
    most = std::max({most, number_at(s, "/keys/max"), number_at(s, "/load/max")});
  }
  constexpr std::size_t kLabel = 9;
  constexpr std::size_t kNumber = 7;
  const std::size_t taken = 2 + kLabel + 2 * (kNumber + 2);
  const std::size_t width =
      t.width > taken + 16 ? std::min<std::size_t>((t.width - taken) / 2, 40) : std::size_t{8};
  std::string lines;
  for (const Json& s : metrics.at("strategies")) {
    lines += heading(t, name_of(s));
    lines += fmt::format("  {:<{}}{:<{}}load\n", "", kLabel, "keys", width + kNumber + 2);
    const std::vector<ShareBar> keys = share_bars(s.at("keys").at("shares"));
    const std::vector<ShareBar> load = share_bars(s.at("load").at("shares"));
    for (std::size_t i = 0; i < keys.size() && i < load.size(); ++i) {
      lines += fmt::format("  {:<{}}", keys[i].label, kLabel);
      for (const auto& [share, ink] :
           {std::pair{keys[i].share, Ink::green}, std::pair{load[i].share, Ink::yellow}}) {
        const std::string drawn = bar(most > 0 ? share / most : 0, width, t.utf8);
        const std::size_t blank = width - std::min(width, display_width(drawn));
        lines += inked(t, ink, drawn) + std::string(blank, ' ') +
                 fmt::format(" {:>{}} ", readable_percent(share), kNumber);
      }
      lines.erase(lines.find_last_not_of(' ') + 1);
      lines += "\n";
    }
  }
  return lines;
}

std::string hot_keys_table(const Json& metrics, const Terminal& t) {
  const bool salted = number_at(metrics, "/salted_keys") > 0;
  std::vector<TextTable::Column> columns{{"hottest keys"}, {"share of the load", Side::right}};
  if (salted) {
    columns.push_back({"of each salt", Side::right});
    columns.push_back({"names a read asks", Side::right});
  }
  TextTable table{columns};
  for (const Json& k : metrics.at("hot_keys")) {
    std::vector<std::string> row{table_label(k.at("name").get<std::string>(), 40, t),
                                 readable_percent(number_at(k, "/share"))};
    if (salted) {
      row.push_back(readable_percent(number_at(k, "/share_after_salting")));
      row.push_back(fmt::format("{:.0f}", number_at(k, "/reads_after_salting")));
    }
    table.row(std::move(row));
  }
  return "\n" + table.text(t, 2);
}

std::string text_of_lists(const Result& result, const Terminal& t) {
  std::string text;
  for (const CsvTable& list : tables_of_lists(result.metrics.json())) {
    std::vector<TextTable::Column> columns;
    for (const std::string& c : list.columns) {
      columns.push_back({c, columns.empty() ? Side::left : Side::right});
    }
    TextTable table{columns};
    for (const std::vector<std::string>& row : list.rows) table.row(row);
    text += heading(t, list.name) + table.text(t, 2);
  }
  return text;
}

/// The smallest and the largest value that a metric has for any strategy: "9.1% (jump) to 90.9%
/// (modulo)".
std::string least_and_most(const Json& strategies, const std::string& pointer,
                           std::string (*readable)(double)) {
  const Json* least = nullptr;
  const Json* most = nullptr;
  for (const Json& s : strategies) {
    if (!std::isfinite(number_at(s, pointer))) continue;
    if (least == nullptr || number_at(s, pointer) < number_at(*least, pointer)) least = &s;
    if (most == nullptr || number_at(s, pointer) > number_at(*most, pointer)) most = &s;
  }
  if (least == nullptr) return {};
  std::string text = fmt::format("{} ({})", readable(number_at(*least, pointer)), name_of(*least));
  if (readable(number_at(*most, pointer)) != readable(number_at(*least, pointer))) {
    text += fmt::format(" to {} ({})", readable(number_at(*most, pointer)), name_of(*most));
  }
  return text;
}

}  // namespace

bool is_of_study(const Result& result) {
  const Json& metrics = result.metrics.json();
  return metrics.is_object() && !metrics.contains("ops");
}

std::string study_text(const Result& result, const Terminal& terminal) {
  const Json metrics = labelled(result);
  if (!compares_placements(metrics)) return text_of_lists(result, terminal);
  std::string text = settings_lines(metrics, terminal);
  text += each_key_table(metrics, "add", terminal);
  text += each_key_table(metrics, "remove", terminal);
  text += balance_table(metrics, "keys", "keys", terminal);
  text += balance_table(metrics, "load", "load", terminal);
  if (number_at(metrics, "/salted_keys") > 0) {
    text += balance_table(metrics, "salted_load", "load, salted", terminal);
  }
  text += moves_table(metrics, "add", terminal);
  text += moves_table(metrics, "remove", terminal);
  text += moves_table(metrics, "reweight", terminal);
  text += cost_table(result, metrics, terminal);
  text += charts(metrics, terminal);
  return text + hot_keys_table(metrics, terminal);
}

std::string study_conclusion(const Result& result) {
  const Json metrics = labelled(result);
  if (!compares_placements(metrics)) return {};
  const Json& strategies = metrics.at("strategies");
  const double nodes = number_at(metrics, "/nodes");
  std::string text = fmt::format(
      "The fullest node has {} times its share of the load; no placement can be "
      "below {}.",
      least_and_most(strategies, "/load/max_over_mean", &readable_ratio),
      readable_ratio(number_at(strategies[0], "/load/best")));
  if (number_at(metrics, "/salted_keys") > 0) {
    text += fmt::format(" After salting it has {}, and a read asks {} keys on average.",
                        least_and_most(strategies, "/salted_load/max_over_mean", &readable_ratio),
                        readable_ratio(number_at(metrics, "/reads_per_read")));
  }
  for (const std::string change : {"add", "remove"}) {
    const double after = number_at(strategies[0].at(change), "/nodes");
    if (after == nodes) continue;
    const std::string at = "/" + change;
    text += fmt::format(
        " From {:.0f} to {:.0f} nodes, {} of the keys move, where an even share is {}; then the "
        "fullest node has {} times its share.",
        nodes, after, least_and_most(strategies, at + "/keys_moved_fraction", &readable_percent),
        readable_percent(number_at(strategies[0].at(change), "/least_fraction")),
        least_and_most(strategies, at + "/max_over_mean", &readable_ratio));
  }
  return text;
}

}  // namespace shardsim
