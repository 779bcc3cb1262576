#include "sim/tools/runs/run_document.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>

#include "sim/config/readable.h"
#include "sim/tools/output/charts.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/output/table.h"
#include "sim/tools/runs/study_document.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;
using Side = TextTable::Side;

const Json* find(const Json& from, const std::string& pointer) {
  const Json::json_pointer at{pointer};
  return from.contains(at) ? &from.at(at) : nullptr;
}

/// The number at `pointer`; NaN where there is none.
double number(const Json& from, const std::string& pointer) {
  const Json* value = find(from, pointer);
  return value == nullptr ? std::nan("") : number_of_json(*value).value_or(std::nan(""));
}

std::string text_at(const Json& from, const std::string& pointer) {
  const Json* value = find(from, pointer);
  return value != nullptr && value->is_string() ? value->get<std::string>() : "";
}

std::string paragraph(const Terminal& t, const std::string& text) {
  return wrapped(text, t.width, 2) + "\n";
}

/// How far a metric of a run in samples may be off, as a part of its value; nullopt where that is
/// unknown, and for runs that leave out nothing.
std::optional<double> error_of(const Json& sampling, const std::string& metric) {
  const Json* errors = find(sampling, "/error");
  if (errors == nullptr || !errors->contains(metric)) return {};
  return number_of_json(errors->at(metric));
}

/// Whether the samples can't tell how far a metric may be off.
bool is_unsure(const Json& sampling, const std::string& metric) {
  const Json* errors = find(sampling, "/error");
  return errors != nullptr && errors->contains(metric) && errors->at(metric).is_null();
}

/// A latency of an operation with its interval: "9.40 ± 0.95ms", or "282ms ± ?" where too few
/// requests were simulated to tell.
std::string latency_text(const std::string& operation, const Json& of, const char* which,
                         const Batches& batches, const Json& sampling) {
  const std::string at = fmt::format("/latency_us/{}", which);
  const std::string metric = "/metrics/ops/" + operation + at;
  const double value = number(of, at);
  if (is_unsure(sampling, metric) && std::isfinite(value)) {
    return readable_figure(at, {.value = value}) + " ± ?";
  }
  if (const auto error = error_of(sampling, metric)) {
    return readable_figure(at, {.value = value, .within = *error * value});
  }
  Series s{.values = {value}};
  if (const auto found = batches.find(metric); found != batches.end()) s.batches = found->second;
  return readable_figure(at, mean_of(s, kUsualFalseAlarm));
}

std::string latency_of(const Json& metrics, const Batches& batches, const Json& sampling,
                       const Terminal& t) {
  TextTable table{{{"latency"},
                   {"p50", Side::right},
                   {"p99", Side::right},
                   {"p99.9", Side::right},
                   {"max", Side::right},
                   {"completed", Side::right},
                   {"failed", Side::right}}};
  const Json* ops = find(metrics, "/ops");
  if (ops == nullptr) return {};
  for (const auto& [name, op] : ops->items()) {
    if (!(number(op, "/offered") > 0)) continue;
    const double failed = number(op, "/failed/total");
    const double offered = number(op, "/offered");
    const auto latency = [&](const char* which) {
      return latency_text(name, op, which, batches, sampling);
    };
    table.row({name, latency("p50"), latency("p99"), latency("p999"), latency("max"),
               readable_count(number(op, "/completed")),
               failed > 0 ? readable_percent(failed / offered) : "0"});
  }
  return table.empty() ? "  No request was measured.\n" : table.text(t, 2);
}

Json sampling_of(const Result& result) {
  return result.sampling.empty() ? Json{} : Json::parse(result.sampling);
}

/// Says what the figures are based on, where the run has left out time.
std::string samples_of(const Json& metrics, const Json& sampling, const Terminal& t) {
  if (sampling.is_null()) return {};
  const double of = number(metrics, "/requests/offered");
  const double run = number(metrics, "/window/end_s");
  std::string text = fmt::format(
      "Simulated were {} samples: {} of {}, and {} of {} requests. Each stands for the time around "
      "it, and all totals are of the whole time. ± is a 95% interval, by how much the samples "
      "differ, and \"?\" where they have too few requests; another seed would place nodes and keys "
      "anew.",
      number(sampling, "/samples"), readable_seconds(number(sampling, "/simulated_s")),
      readable_seconds(run), readable_count(number(sampling, "/requests")), readable_count(of));
  if (const auto busy = error_of(sampling, "/metrics/hotspot/node/mean")) {
    text +=
        fmt::format(" The load of all nodes together is known to ±{}.", readable_percent(*busy));
  }
  return paragraph(t, text);
}

std::string failures_of(const Json& metrics, const Terminal& t) {
  const Json* ops = find(metrics, "/ops");
  if (ops == nullptr) return {};
  std::string lines;
  for (const auto& [name, op] : ops->items()) {
    std::string causes;
    const Json* failed = find(op, "/failed");
    if (failed == nullptr || !(number(op, "/failed/total") > 0)) continue;
    for (const auto& [cause, count] : failed->items()) {
      if (cause == "total" || !count.is_number() || !(count.get<double>() > 0)) continue;
      causes += fmt::format("{}{} {}", causes.empty() ? "" : ", ",
                            readable_count(count.get<double>()), cause);
    }
    lines += paragraph(t, fmt::format("Failed {}: {}.", name, causes));
  }
  return lines;
}

/// Says how balanced the load is: "The hottest node has 2.1 times the mean load; chance gives 1.3;
/// no placement can be below 1.7."
std::string balance_sentence(const Json& metrics) {
  const Json* node = find(metrics, "/hotspot/node");
  const double most = node == nullptr ? std::nan("") : number(*node, "/max_over_mean");
  if (!std::isfinite(most)) return {};
  std::string text =
      fmt::format("The hottest node has {} times the mean load", readable_ratio(most));
  const double chance = number(*node, "/chance");
  const double best = number(*node, "/best");
  if (std::isfinite(chance)) {
    text += fmt::format("; an ideal hash gives {} by chance", readable_ratio(chance));
  }
  if (std::isfinite(best)) {
    text += most > best ? fmt::format("; no placement can be below {}", readable_ratio(best))
                        : "; no placement can be better";
    // If one key is hot enough to explain the bound, name it. Otherwise the bound comes from the
    // rules for copies or from nodes of different sizes.
    const double share = number(metrics, "/hotspot/key/hottest/0/share");
    const double nodes = most / number(*node, "/hottest/0/share");
    if (best > 1.05 && share * nodes > best) {
      text += fmt::format(", since one key has {} of the requests", readable_percent(share));
    }
  }
  return text + ".";
}

struct LoadBar {
  std::string label;
  double load{};
};

/// One bar for each node if there are at most 20. Otherwise there are bars for the hottest node and
/// for quantiles.
std::vector<LoadBar> load_bars(const Json& metrics) {
  std::vector<LoadBar> bars;
  const Json* nodes = find(metrics, "/hotspot/node/loads");
  if (nodes == nullptr || !nodes->is_array() || nodes->empty()) return bars;
  std::vector<double> loads;
  for (const Json& n : *nodes) loads.push_back(n.is_number() ? n.get<double>() : 0);
  constexpr std::size_t kMostBars = 20;
  if (loads.size() <= kMostBars && text_at(metrics, "/hotspot/node/loads_by") == "id") {
    for (std::size_t i = 0; i < loads.size(); ++i) {
      bars.push_back({fmt::format("node {}", i), loads[i]});
    }
    return bars;
  }
  std::ranges::sort(loads);
  const auto quantile = [&](double q) {
    return loads[static_cast<std::size_t>(q * static_cast<double>(loads.size() - 1) + 0.5)];
  };
  bars.push_back({"hottest node", loads.back()});
  for (const auto& [label, q] :
       {std::pair{"top 1%", 0.99}, std::pair{"top 5%", 0.95}, std::pair{"top 10%", 0.9},
        std::pair{"top 25%", 0.75}, std::pair{"median node", 0.5}, std::pair{"last 25%", 0.25},
        std::pair{"last 10%", 0.1}}) {
    bars.push_back({label, quantile(q)});
  }
  bars.push_back({"coolest node", loads.front()});
  return bars;
}

std::string load_chart(const Json& metrics, const Terminal& t) {
  const std::vector<LoadBar> bars = load_bars(metrics);
  if (bars.empty()) return {};
  std::size_t label = 0;
  double most = 0;
  for (const LoadBar& b : bars) {
    label = std::max(label, b.label.size());
    most = std::max(most, b.load);
  }
  const std::size_t width = std::min<std::size_t>(50, t.width - label - 14);
  // The scale does not simply end at the hottest node's load. That node would then look busy even
  // in an idle cluster.
  double whole = 1;
  for (const double share : {0.5, 0.2, 0.1, 0.05, 0.02, 0.01}) {
    if (most <= share) whole = share;
  }
  std::string lines = heading(
      t, wrapped(fmt::format("Load of the nodes (busy time over capacity; a whole bar is {:g}%)",
                             100 * whole),
                 t.width));
  for (const LoadBar& b : bars) {
    const std::string drawn = bar(b.load / whole, width, t.utf8);
    const Ink ink = b.load > 0.95 ? Ink::red : (b.load > 0.8 ? Ink::yellow : Ink::green);
    lines += fmt::format("  {:<{}}  {} {}\n", b.label, label, inked(t, ink, drawn),
                         readable_percent(b.load));
  }
  return lines;
}

std::string hottest_of(const Json& metrics, const std::string& what, const std::string& title,
                       const Terminal& t) {
  const Json* hottest = find(metrics, "/hotspot/" + what + "/hottest");
  if (hottest == nullptr || !hottest->is_array() || hottest->empty()) return {};
  std::string list;
  constexpr std::size_t kShown = 5;
  for (std::size_t i = 0; i < std::min(kShown, hottest->size()); ++i) {
    const Json& h = (*hottest)[i];
    std::string name = text_at(h, "/name");
    // The name of a node only says where it is, so its number is put in front.
    if (name.empty() || what == "node") {
      name = fmt::format("{}{}{}", number(h, "/id"), name.empty() ? "" : " in ", name);
    }
    list +=
        fmt::format("{}{} ({})", i == 0 ? "" : ", ", name, readable_percent(number(h, "/share")));
  }
  const double error = number(metrics, "/hotspot/" + what + "/count_error");
  const bool unsure = error > 0.1 * number((*hottest)[0], "/share");
  if (unsure) list += fmt::format(", each known to ± {}", readable_percent(error));
  return paragraph(t, title + ": " + list + ".");
}

/// A warning if partitions moved on, or back, shortly after they had moved. Otherwise empty.
std::string thrash_of(const Json& metrics, const Terminal& t) {
  const double repeated = number(metrics, "/rebalance/repeated_moves");
  if (!(repeated > 0)) return {};
  return paragraph(
      t, fmt::format("Rebalancing thrashes: of {} moved copies {} had just come, and {} went back "
                     "to where they had been; {} of all that moved was undone.",
                     readable_count(number(metrics, "/rebalance/moves")), readable_count(repeated),
                     readable_count(number(metrics, "/rebalance/returned_moves")),
                     readable_percent(number(metrics, "/rebalance/thrash"))));
}

std::string moves_of(const Json& metrics, const Terminal& t) {
  const Json* operations = find(metrics, "/rebalance/operations");
  if (operations == nullptr || !operations->is_array() || operations->empty()) return {};
  std::string lines = heading(t, "What moved");
  constexpr std::size_t kShown = 6;
  for (std::size_t i = 0; i < std::min(kShown, operations->size()); ++i) {
    const Json& o = (*operations)[i];
    const double moved = number(o, "/keys_moved_fraction");
    const double least = number(o, "/least_fraction");
    std::string text =
        fmt::format("{}: {} of the keys", text_at(o, "/cause"), readable_percent(moved));
    if (std::isfinite(least)) {
      text += fmt::format(" (an even share is {})", readable_percent(least));
    }
    text += fmt::format(", {}", readable_bytes(number(o, "/moved_bytes")));
    const Json* finished = find(o, "/finished");
    const bool done = finished != nullptr && finished->is_boolean() && finished->get<bool>();
    const double took_s =
        done ? number(o, "/duration_s") : number(metrics, "/window/end_s") - number(o, "/start_s");
    text += (done ? " in " : ", not finished after ") + readable_us(took_s * 1e6);
    const Json* around = find(o, "/p99_us");
    if (around != nullptr && around->is_object()) {
      for (const auto& [op, p99] : around->items()) {
        const double before = number(p99, "/before");
        const double during = number(p99, "/during");
        if (std::isnan(before) || std::isnan(during)) continue;
        text += fmt::format("; p99 of {} {} before, {} during", op, readable_us(before),
                            readable_us(during));
      }
    }
    lines += paragraph(t, text + ".");
  }
  const double count = number(metrics, "/rebalance/count");
  if (count > kShown) {
    lines += paragraph(t, fmt::format("… and {} more.", readable_count(count - kShown)));
  }
  return lines + thrash_of(metrics, t);
}

/// Notes on a replayed trace, if requests with equal times were spread, or if rows could not be
/// read.
std::string trace_notes(double spread_over_s, double bad_rows, const Terminal& t) {
  std::string notes;
  if (spread_over_s > 0) {
    notes += paragraph(t, fmt::format("Rows of the trace share times, which are rounded to {:g} s: "
                                      "their requests came at random moments of it "
                                      "(/workload/trace/equal_times).",
                                      spread_over_s));
  }
  if (bad_rows > 0) {
    notes += paragraph(t, fmt::format("Rows of the trace that can't be read and were left out: {}.",
                                      readable_count(bad_rows)));
  }
  return notes;
}

/// Says how many nodes were down at the end of the run, and how much data could not be reached.
/// Empty if none was down.
std::string end_of(const Json& metrics, const Terminal& t) {
  const double down = number(metrics, "/faults/nodes_down_at_end");
  if (!(down > 0)) return {};
  const double lost = number(metrics, "/faults/keys_without_replica_fraction");
  std::string text = fmt::format("At the end {} node{} down", down, down == 1 ? " was" : "s were");
  text += lost > 0
              ? fmt::format("; {} of the keys had no replica that was up.", readable_percent(lost))
              : "; every key had a replica that was up.";
  return paragraph(t, inked(t, lost > 0 ? Ink::red : Ink::yellow, text));
}

std::string verdict_lines(const std::vector<Verdict>& verdicts, const Terminal& t) {
  if (verdicts.empty()) return {};
  std::string lines = heading(t, "Expected");
  for (const Verdict& v : verdicts) {
    const std::string mark = v.passed ? inked(t, Ink::green, t.utf8 ? "✓" : "ok  ")
                                      : inked(t, Ink::red, t.utf8 ? "✗" : "FAIL");
    std::string text = wrapped(v.text, t.width, t.utf8 ? 4 : 7);
    text.erase(0, text.find_first_not_of(' '));
    lines += fmt::format("  {} {}\n", mark, text);
  }
  return lines;
}

/// The doubtful settings in short. For each setting, this shows the first doubt and how many more
/// there are.
std::string doubt_lines(const std::vector<Doubt>& doubts, const Terminal& t) {
  std::vector<const Doubt*> first;
  std::map<std::string_view, std::size_t> count;
  for (const Doubt& d : doubts) {
    if (d.kind != Problem::Kind::warning) continue;
    if (count[d.setting]++ == 0) first.push_back(&d);
  }
  std::string lines;
  for (const Doubt* d : first) {
    std::string text = fmt::format("{}: {}", d->setting, d->sentence());
    if (!d->point.empty()) text += fmt::format(" ({})", full_selection_text(d->point));
    const std::size_t more = count[d->setting] - 1;
    if (more > 0) text += fmt::format("; and {} more (shardsim check)", more);
    const std::string wrapped_text = wrapped(text, t.width, 4).substr(4);
    lines += fmt::format("  {} {}\n", inked(t, Ink::yellow, "!"), wrapped_text);
  }
  return lines.empty() ? lines : heading(t, "Doubtful") + lines;
}

std::string title_of(const std::string& name, const std::string& question, const Terminal& t) {
  return inked(t, Ink::bold, wrapped(name, t.width)) + "\n" +
         (question.empty() ? "" : paragraph(t, question));
}

std::string closing(const std::vector<Doubt>& doubts, const std::string& where,
                    const std::string& answer, const Terminal& t) {
  std::string files;
  for (const Doubt& d : doubts) {
    if (d.kind != Problem::Kind::file) continue;
    files += wrapped("Read " + d.sentence(), t.width) + "\n";
  }
  return doubt_lines(doubts, t) + "\n" + files + where + "\n" +
         (answer.empty() ? "" : wrapped(with_assumption(answer, doubts), t.width) + "\n");
}

/// The terminal shows the first rows of a large sweep; the other formats have all.
std::span<const std::vector<std::string>> shown_rows(const FinishedSweep& sweep,
                                                     const Terminal& t) {
  constexpr std::size_t kMaxTerminalRows = 40;
  const std::span all{sweep.rows};
  return t.tables == TableFormat::text ? all.first(std::min(all.size(), kMaxTerminalRows)) : all;
}

/// A table with a row for each point. Its columns are the metrics from number `first` on, as many
/// as fit the terminal. Returns the table, and the number of the first metric that did not fit.
std::pair<TextTable, std::size_t> table_from(const FinishedSweep& sweep, std::size_t first,
                                             const Terminal& t) {
  for (std::size_t last = sweep.metrics.size();; --last) {
    std::vector<TextTable::Column> columns;
    for (const std::string& title : setting_titles(sweep.settings)) columns.push_back({title});
    for (std::size_t i = first; i < last; ++i) {
      columns.push_back({sweep.headings[i], Side::right, sweep.titles[i]});
    }
    TextTable table{columns};
    for (const std::vector<std::string>& cells : shown_rows(sweep, t)) {
      std::vector<std::string> row;
      for (std::size_t i = 0; i < sweep.settings.size(); ++i) {
        row.push_back(table_label(cells[i], sweep.settings.size() == 1 ? 40 : 24, t));
      }
      for (std::size_t i = first; i < last; ++i) row.push_back(cells[sweep.settings.size() + i]);
      table.row(std::move(row));
    }
    const bool fits = t.tables != TableFormat::text || table.width(2) <= t.width;
    if (last <= first + 1 || fits) return {std::move(table), last};
  }
}

/// The table of all points. If the config names metrics that don't fit into it, they follow in
/// further tables.
std::string points_table(const FinishedSweep& sweep, const Terminal& t) {
  auto [table, shown] = table_from(sweep, 0, t);
  std::string text = table.text(t, 2);
  while (sweep.shows && shown < sweep.metrics.size()) {
    auto [next, end] = table_from(sweep, shown, t);
    text += "\n" + next.text(t, 2);
    shown = end;
  }
  return text;
}

}  // namespace

std::string table_of_run(const Result& result, const Terminal& terminal) {
  return latency_of(result.metrics.json(), result.batches(), sampling_of(result), terminal);
}

std::string table_of_sweep(const FinishedSweep& sweep, const Terminal& terminal) {
  return points_table(sweep, terminal);
}

std::string with_assumption(const std::string& answer, std::span<const Doubt> doubts) {
  const bool assumed =
      std::ranges::any_of(doubts, [](const Doubt& d) { return d.setting == kNewKeysSetting; });
  if (!assumed) return answer;
  return fmt::format("{} This assumes that new records lie at the end of the key order ({}).",
                     answer, kNewKeysSetting);
}

std::string result_answer(const Result& result) {
  if (!result.answer.empty()) return result.answer;
  const std::vector<JudgedRun> runs{{.values = {}, .numbers = result.metrics.numbers()}};
  std::string answer = verdict_sentence(result.expect, runs);
  if (!result.expect.empty()) return answer;
  if (is_of_study(result)) return study_conclusion(result);
  const Json& metrics = result.metrics.json();
  std::string text;
  const Json* ops = find(metrics, "/ops");
  if (ops != nullptr) {
    // The sentence is about the operation with the most requests. If another one takes ten times as
    // long, it is mentioned too.
    double most = 0;
    double of_most = NAN;
    double slowest = 0;
    std::string slowest_name;
    std::string slowest_text;
    // Samples may have few requests of an operation, so their errors belong to the sentence.
    const Json sampling = sampling_of(result);
    const auto time = [&](const std::string& name, const Json& op) {
      return sampling.is_null() ? readable_us(number(op, "/latency_us/p99"))
                                : latency_text(name, op, "p99", {}, sampling);
    };
    for (const auto& [name, op] : ops->items()) {
      const double p99 = number(op, "/latency_us/p99");
      if (p99 > slowest) {
        slowest = p99;
        slowest_name = name;
        slowest_text = time(name, op);
      }
      if (std::isnan(p99) || !(number(op, "/offered") > most)) continue;
      most = number(op, "/offered");
      of_most = p99;
      text = std::isinf(p99)
                 ? fmt::format("fewer than 99 of 100 requests of {} completed", name)
                 : fmt::format("{} takes at most {} for 99 of 100 requests", name, time(name, op));
    }
    if (slowest > 10 * of_most) text += fmt::format(", {} {}", slowest_name, slowest_text);
  }
  const double most = number(metrics, "/hotspot/node/max_over_mean");
  if (std::isfinite(most)) {
    text += fmt::format("{}the hottest node has {} times the mean load",
                        text.empty() ? "" : ", and ", readable_ratio(most));
  }
  if (text.empty()) return "Nothing was measured.";
  if (text[0] >= 'a' && text[0] <= 'z') text[0] = static_cast<char>(text[0] - 'a' + 'A');
  return text + "." + (answer.empty() ? "" : " ") + answer;
}

std::string summary_of_run(const Result& result, const std::string& where,
                           const Terminal& terminal) {
  const Json& metrics = result.metrics.json();
  std::string text = title_of(result.name, result.question, terminal) + "\n";
  if (is_of_study(result)) {
    text.pop_back();
    text += study_text(result, terminal) + verdict_lines(result.expect, terminal);
    return text + closing(result.doubts, where, result_answer(result), terminal);
  }
  const Batches batches = result.batches();
  const Json sampling = sampling_of(result);
  text += latency_of(metrics, batches, sampling, terminal);
  if (!batches.empty()) {
    text += paragraph(terminal,
                      "± is a 95% interval, by how the run's own time varied; another seed would "
                      "place nodes and keys anew (--set replications=8).");
  }
  text += samples_of(metrics, sampling, terminal);
  text += failures_of(metrics, terminal);
  text += trace_notes(number(metrics, "/workload/spread_over_s"),
                      number(metrics, "/workload/bad_rows"), terminal);
  text += latency_chart(metrics, terminal);
  text += load_chart(metrics, terminal);
  const std::string balance = balance_sentence(metrics);
  if (!balance.empty()) text += paragraph(terminal, balance);
  text += hottest_of(metrics, "node", "Hottest nodes, by share of the busy time", terminal);
  text += hottest_of(metrics, "key", "Hottest keys, by share of the requests", terminal);
  text += heat_strip(metrics, terminal);
  if (!result.held_back.empty()) {
    text += heading(terminal, "What holds it back") + paragraph(terminal, result.held_back);
  }
  text += moves_of(metrics, terminal);
  text += end_of(metrics, terminal);
  text += verdict_lines(result.expect, terminal);
  return text + closing(result.doubts, where, result_answer(result), terminal);
}

std::string summary_of_sweep(const FinishedSweep& sweep, const std::string& where,
                             const Terminal& terminal) {
  std::string text = title_of(sweep.name, sweep.question, terminal);
  text += "\n" + points_table(sweep, terminal);
  if (const std::size_t shown = shown_rows(sweep, terminal).size(); sweep.points > shown) {
    text += paragraph(terminal, fmt::format("… and {} more, in index.csv.", sweep.points - shown));
  }
  if (!sweep.certainty.empty()) text += "\n" + paragraph(terminal, sweep.certainty);
  text += trace_notes(sweep.spread_over_s, sweep.bad_rows, terminal);
  text += verdict_lines(sweep.verdicts, terminal);
  return text + closing(sweep.doubts, where, sweep.answer, terminal);
}

}  // namespace shardsim
