#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cctype>
#include <cmath>
#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>
#include <nlohmann/json_fwd.hpp>
#include <ostream>
#include <span>
#include <sstream>
#include <string>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/config/readable.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"
#include "sim/tools/cli/command.h"
#include "sim/tools/cli/options.h"
#include "sim/tools/cli/run_config.h"
#include "sim/tools/compare/compare_measured.h"
#include "sim/tools/compare/comparison.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/find_configs.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/output/table.h"
#include "sim/tools/output/terminal.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

/// The comparison of one result with the baseline: the settings that differ, a table of what
/// changed, the limits that were broken, and the answer. With `answer_only`, the last two alone.
std::string comparison_text(const ComparedResult& compared, const Terminal& terminal,
                            bool answer_only);

/// The comparison of several results with the baseline: first a table with a column for each
/// result.
std::string comparisons_text(std::span<const ComparedResult> compared, const Terminal& terminal,
                             bool answer_only);

/// The table alone, for pasting elsewhere.
std::string comparison_table(std::span<const ComparedResult> compared, const Terminal& terminal);

nlohmann::ordered_json comparison_json(const ComparedResult& compared);

namespace {

using Json = nlohmann::ordered_json;

std::string with_letter(const std::string& figure, const std::string& letter) {
  return letter.empty() ? figure : figure + " " + letter;
}

std::string signed_percent(double times) { return fmt::format("{:+.1f}%", (times - 1) * 100); }

/// By how much a figure changed, with the interval: "+12.0% (+8.1% to +16.2%)". A large increase is
/// easier to read as "150 times (141 to 158)".
std::string size_of(const Change& c) {
  const double times = c.relative.value + 1;
  if (!std::isfinite(times)) return "-";
  constexpr double kLarge = 3;
  const bool large = times >= kLarge;
  const auto text = [&](double t) { return large ? readable_ratio(t) : signed_percent(t); };
  std::string size = text(times) + (large ? " times" : "");
  if (std::isnan(c.times.low)) return size;
  const std::string low = text(c.times.low);
  if (std::isinf(c.times.high)) return fmt::format("{} ({} or more)", size, low);
  const std::string high = text(c.times.high);
  return low == high ? size : fmt::format("{} ({} to {})", size, low, high);
}

std::string change_cell(const Change& c) {
  if (c.none()) return "none";
  if (!c.differs) return "can't tell";
  return size_of(c) + (c.luck ? " or luck" : "");
}

std::string sentence_of(const Change& c) {
  return fmt::format("{}{}{} goes from {} to {}", phrase(c.metric), c.point.empty() ? "" : " with ",
                     selection_text(c.point), readable_figure(c.metric, c.before),
                     readable_figure(c.metric, c.after));
}

/// The rows of a table that is not written yet. Each is about one metric at one point.
struct Rows {
  /// The titles of all columns except the first one, which names the metric.
  std::vector<std::string> columns;
  struct Row {
    std::string metric;
    Selection point;
    std::vector<std::string> cells;
  };
  std::vector<Row> rows{};

  void add(const Change& of, std::vector<std::string> cells) {
    rows.push_back({of.metric, of.point, std::move(cells)});
  }

  /// Writes the table. On a terminal each point has its own table, because the names of points may
  /// be long. In other formats all points are in one table.
  std::string text(const Terminal& t) const {
    const bool one = t.tables != TableFormat::text;
    const auto name_of = t.tables == TableFormat::csv ? &column_titles : &column_headings;
    std::string all;
    for (std::size_t i = 0; i < rows.size();) {
      const Selection& point = rows[i].point;
      std::vector<TextTable::Column> titles{{"metric"}};
      if (one) titles.push_back({"at"});
      for (const std::string& c : columns) titles.push_back({c, TextTable::Side::right});
      TextTable table{titles};
      std::vector<std::string> metrics;  // each once, since their names are told apart
      for (const Row& row : rows) {
        if (std::ranges::find(metrics, row.metric) == metrics.end()) metrics.push_back(row.metric);
      }
      const std::vector<std::string> names = name_of(metrics, 0);
      for (; i < rows.size() && (one || rows[i].point == point); ++i) {
        const auto metric = std::ranges::find(metrics, rows[i].metric) - metrics.begin();
        std::vector<std::string> cells{names[static_cast<std::size_t>(metric)]};
        if (one) cells.push_back(selection_text(rows[i].point));
        cells.insert(cells.end(), rows[i].cells.begin(), rows[i].cells.end());
        table.row(std::move(cells));
      }
      if (!one)
        all += point.empty() ? "\n" : heading(t, fmt::format("With {}", selection_text(point)));
      all += table.text(t, one ? 0 : 2);
    }
    return all;
  }
};

std::string table_of(const std::vector<Change>& changes, const Terminal& t) {
  Rows table{{"before", "after", "change"}};
  for (const Change& c : changes) {
    table.add(c, {with_letter(readable_figure(c.metric, c.before), c.letter_before),
                  with_letter(readable_figure(c.metric, c.after), c.letter_after), change_cell(c)});
  }
  return table.text(t);
}

/// A table with a column for each result.
std::string side_by_side(std::span<const ComparedResult> all, const Terminal& t) {
  std::vector<std::string> paths{all[0].before};
  for (const ComparedResult& c : all) paths.push_back(c.after);
  Rows table;
  for (const std::string& path : paths) {
    table.columns.push_back(std::filesystem::path{path}.stem().string());
  }
  std::vector<std::string> names = table.columns;
  std::ranges::sort(names);
  if (std::ranges::adjacent_find(names) != names.end()) table.columns = paths;
  for (const Change& first : all[0].changes) {
    std::vector<std::string> row{
        with_letter(readable_figure(first.metric, first.before), first.letter_before)};
    for (const ComparedResult& c : all) {
      const auto same = std::ranges::find_if(c.changes, [&](const Change& other) {
        return other.metric == first.metric && other.point == first.point;
      });
      row.push_back(
          same == c.changes.end()
              ? "-"
              : with_letter(readable_figure(same->metric, same->after), same->letter_after));
    }
    table.add(first, std::move(row));
  }
  return table.text(t);
}

std::string settings_text(const std::vector<std::string>& settings, const Terminal& t) {
  constexpr std::size_t kShown = 12;
  std::string text =
      heading(t, settings.empty() ? "The configs are the same" : "What was set otherwise");
  for (std::size_t i = 0; i < std::min(settings.size(), kShown); ++i) {
    text += wrapped(settings[i], t.width, 2) + "\n";
  }
  if (settings.size() > kShown) text += fmt::format("  … and {} more\n", settings.size() - kShown);
  return text;
}

std::string about_letters(const std::vector<Change>& changes, const Terminal& t) {
  const auto has = [](const Change& c) { return !c.letter_after.empty(); };
  if (std::ranges::none_of(changes, has)) return "";
  return wrapped("Results that share a letter can't be told apart; ± is a 95% interval.", t.width,
                 2) +
         "\n";
}

std::string limit_text(const JudgedLimit& limit) {
  if (!limit.needs_runs) {
    return fmt::format("Failed: {}: {}.", limit.text, sentence_of(limit.change));
  }
  const RatioInterval& times = limit.change.times;
  const std::string range = std::isfinite(times.low) && std::isfinite(times.high)
                                ? fmt::format(", a change of {} to {}", signed_percent(times.low),
                                              signed_percent(times.high))
                                : "";
  return fmt::format("Undecided: {}: {}{}. More runs of both would tell (--set replications=N).",
                     limit.text, sentence_of(limit.change), range);
}

std::string answer_of(const ComparedResult& compared) {
  std::vector<const Change*> known;
  for (const Change& c : compared.changes) {
    // Both are infinite: "from never to never" says nothing.
    if (c.before.value == INFINITY && c.after.value == INFINITY) continue;
    if (c.differs && !c.luck) known.push_back(&c);
  }
  if (compared.changes.empty()) return "They have no point and metric in common.";
  if (known.empty()) {
    if (compared.fails()) return "What else changed is not known to differ.";
    return std::ranges::any_of(compared.changes, &Change::luck)
               ? "Nothing is known to differ: each ran once, and another seed would place nodes "
                 "and keys anew (--set replications=8 in both)."
               : "Nothing is known to differ.";
  }
  const auto size = [](const Change* c) {
    return std::isfinite(c->relative.value) ? std::abs(c->relative.value) : INFINITY;
  };
  std::ranges::stable_sort(known, std::greater{}, size);
  std::string text = sentence_of(*known[0]);
  text[0] = static_cast<char>(std::toupper(text[0]));
  if (known.size() == 2) text += "; " + sentence_of(*known[1]);
  if (known.size() > 2) text += fmt::format("; and {} more figures differ", known.size() - 1);
  return text + ".";
}

std::string conclusion(const ComparedResult& compared, const Terminal& t) {
  std::string text;
  for (const JudgedLimit& limit : compared.limits)
    text += wrapped(limit_text(limit), t.width) + "\n";
  return text + wrapped(answer_of(compared), t.width) + "\n";
}

/// The settings that differ, and a table of `changes`.
std::string details(const ComparedResult& compared, const std::vector<Change>& changes,
                    const Terminal& t) {
  const std::string runs = compared.runs.empty() ? "" : wrapped(compared.runs, t.width, 2) + "\n";
  return settings_text(compared.settings, t) + table_of(changes, t) + "\n" + runs;
}

}  // namespace

std::string comparison_text(const ComparedResult& compared, const Terminal& terminal,
                            bool answer_only) {
  if (answer_only) return conclusion(compared, terminal);
  const std::string notes = about_letters(compared.changes, terminal);
  return details(compared, compared.changes, terminal) + notes +
         (notes.empty() && compared.runs.empty() ? "" : "\n") + conclusion(compared, terminal);
}

std::string comparisons_text(std::span<const ComparedResult> compared, const Terminal& terminal,
                             bool answer_only) {
  std::string text;
  if (!answer_only) {
    text = side_by_side(compared, terminal) + "\n" + about_letters(compared[0].changes, terminal) +
           "\n";
  }
  for (const ComparedResult& c : compared) {
    if (&c != compared.data()) text += "\n";
    text += inked(terminal, Ink::bold, c.after) + " as against " + c.before + "\n";
    if (!answer_only) {
      std::vector<Change> shown = c.changes;
      std::erase_if(shown, [](const Change& one) { return !one.differs; });
      text += details(c, shown, terminal) + (c.runs.empty() ? "" : "\n");
    }
    text += conclusion(c, terminal);
  }
  return text;
}

std::string comparison_table(std::span<const ComparedResult> compared, const Terminal& terminal) {
  return compared.size() == 1 ? table_of(compared[0].changes, terminal)
                              : side_by_side(compared, terminal);
}

Json comparison_json(const ComparedResult& compared) {
  Json all{{"before", compared.before}, {"after", compared.after}, {"settings", compared.settings}};
  all["changes"] = Json::array();
  for (const Change& change : compared.changes) {
    Json values = Json::object();
    for (const auto& [setting, value] : change.point) values[setting] = Json::parse(value);
    all["changes"].push_back({{"values", std::move(values)},
                              {"metric", change.metric},
                              {"before", json_of_number(change.before.value)},
                              {"after", json_of_number(change.after.value)},
                              {"change", json_of_number(change.relative.value)},
                              {"within", json_of_number(change.relative.within)},
                              {"at_least", json_of_number(change.times.low - 1)},
                              {"at_most", json_of_number(change.times.high - 1)},
                              {"differs", change.differs},
                              {"letters", {change.letter_before, change.letter_after}}});
  }
  all["broken"] = Json::array();
  all["undecided"] = Json::array();
  for (const JudgedLimit& limit : compared.limits) {
    all[limit.needs_runs ? "undecided" : "broken"].push_back(limit.text + ": " +
                                                             sentence_of(limit.change));
  }
  all["answer"] = answer_of(compared);
  return all;
}

namespace {

struct CompareArguments {
  std::vector<std::string>
      results;           ///< result files, folders of sweeps, or configs, which run first
  std::string baseline;  ///< the result with which all others are compared; empty for the first one
  std::vector<std::string> fail_if;  ///< changes that make the command fail: "ops.get.p99 > +5%"
  bool force{false};                 ///< also compare results of different workloads
  std::string out;                   ///< a file for `report`, of a comparison with measurements
  bool json{false};
  bool quiet{false};

  void add_options(CLI::App& c) {
    c.add_option("results", results,
                 "Results' files, sweeps' folders, or configs, which run first: all are compared "
                 "with the first. Or one of them, and a table or log of what was measured")
        ->required()
        ->type_name("");
    c.add_option("--baseline", baseline, "Compare them with this one instead")->type_name("PATH");
    c.add_option("--fail-if", fail_if,
                 "Exit with 3 where a metric has changed so, such as 'ops.get.p99 > +5%'; may be "
                 "given many times")
        ->type_name("TEXT")
        ->allow_extra_args(false);
    c.add_flag("--force", force, "Compare them though their workloads differ, or one was edited");
    c.add_option("-o,--out", out,
                 "With measurements: write a file of which `report` draws them beside the "
                 "predictions")
        ->type_name("FILE");
    add_format_option(c);
    c.add_flag("--json", json, "Print JSON instead of a table");
    c.add_flag("-q,--quiet", quiet, "Print the answer only");
  }
};

/// The path of the result that an argument of the command stands for. Result files and folders of
/// sweeps are taken as they are. A config runs first, and its result gets `number`, the position of
/// the argument, in its name.
std::string result_meant(const Session& session, const std::string& given, std::size_t number) {
  std::error_code unknown;
  if (std::filesystem::is_directory(given, unknown)) return given;
  std::string file = config_meant(given, &session.terminal);
  if (is_result(read_whole(file))) return file;
  const ConfigFile config = load_config(file, {}, session.registries);
  std::filesystem::path out =
      std::filesystem::path{"results"} / "compared" /
      fmt::format("{}_{}", number, std::filesystem::path{file}.stem().string());
  if (config.points.size() == 1) out += ".json";
  std::ostringstream
      own_answer;  // dropped: it answers the config's question, and this command has its own
  const Terminal silent{.out = own_answer,
                        .err = session.terminal.err,
                        .err_is_terminal = session.terminal.err_is_terminal};
  RunArguments a;
  a.config = file;
  a.out = out.string();
  a.alone = true;
  run_config({session.registries, silent}, a);
  return a.out;
}

int compare_results(const Session& session, const CompareArguments& a) {
  std::vector<std::string> all = a.results;
  if (!a.baseline.empty()) all.insert(all.begin(), a.baseline);
  if (all.size() < 2) {
    throw UsageError(
        "compare: there is nothing to compare it with; give two results or more, or "
        "--baseline and one");
  }
  if (all.size() == 2 && may_be_measured(all[0])) std::swap(all[0], all[1]);
  if (all.size() == 2 && may_be_measured(all[1])) {
    if (!a.fail_if.empty()) {
      throw UsageError("--fail-if: it has limits for results, and not for measurements");
    }
    compare_with_measured(session, result_meant(session, all[0], 1), all[1], a.json, a.out);
    return kGood;
  }
  if (!a.out.empty()) {
    throw UsageError(
        "--out: it is for a comparison with measurements; `report` draws results side by side");
  }
  std::vector<ChangeLimit> limits;
  for (const std::string& text : a.fail_if) limits.push_back(change_limit(text));
  for (std::size_t i = 0; i < all.size(); ++i) all[i] = result_meant(session, all[i], i + 1);
  const std::vector<ComparedResult> found =
      compare_with_first(all, limits, a.force, session.registries);

  const Terminal& t = session.terminal;
  // These outputs do not list the settings.
  const bool brief = !a.json && (a.quiet || t.tables != TableFormat::text);
  for (const ComparedResult& c : found) {
    for (const std::string& setting : c.settings) {
      if (brief && setting.ends_with(kChangedDefaultMark)) tell(t, "note: " + setting);
    }
  }
  if (a.json) {
    nlohmann::ordered_json comparisons = nlohmann::ordered_json::array();
    for (const ComparedResult& c : found) comparisons.push_back(comparison_json(c));
    t.out << json_text(comparisons.size() == 1 ? comparisons[0] : comparisons, 1) << "\n";
  } else if (t.tables != TableFormat::text) {
    t.out << comparison_table(found, t);
  } else {
    t.out << (found.size() == 1 ? comparison_text(found[0], t, a.quiet)
                                : comparisons_text(found, t, a.quiet));
  }
  return std::ranges::any_of(found, &ComparedResult::fails) ? kExpectFailed : kGood;
}

}  // namespace

constinit const Command commands::compare{
    .name = "compare",
    .summary = "Say what differs between results, sweeps or configs",
    .examples = R"(Examples:
  shardsim compare results/before results/after
  shardsim compare ring.json jump.json modulo.json     configs run first
  shardsim compare branch.json --baseline main.json --fail-if 'ops.get.p99 > +5%'
                                                       exits with 3, for a build pipeline
  shardsim compare results/shop measured.csv           predicted beside measured)",
    .add_options = &add_options<CompareArguments, compare_results>};

}  // namespace shardsim
