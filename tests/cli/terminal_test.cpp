// Terminal output: widths, bars, tables, documents, number formats and the progress line.

#include "sim/tools/output/terminal.h"

#include <gtest/gtest.h>

#include <limits>
#include <sstream>
#include <string>
#include <vector>

#include "sim/config/readable.h"
#include "sim/tools/output/document.h"
#include "sim/tools/output/progress.h"
#include "sim/tools/results/metric_text.h"
#include "sim/tools/results/metric_values.h"

namespace shardsim {
namespace {

TEST(Terminal, WidthCountsCodePointsWithoutStyleCodes) {
  EXPECT_EQ(display_width("abc"), 3U);
  EXPECT_EQ(display_width("日本\xe9"), 8U);
  EXPECT_EQ(display_width("a█…"), 3U);
  EXPECT_EQ(display_width(std::string{kMark} + "3red" + kMark + "0"), 3U);
}

TEST(Terminal, TruncatesWithEllipsis) {
  EXPECT_EQ(truncate_to_width("abcdef", 6, true), "abcdef");
  EXPECT_EQ(truncate_to_width("abcdef", 4, true), "abc…");
  EXPECT_EQ(truncate_to_width("abcdef", 4, false), "abc~");
  EXPECT_EQ(truncate_to_width("äöüß", 3, true), "äö…");
  EXPECT_EQ(truncate_to_width("日本語", 4, true), "日…");
}

TEST(TextTable, ExportsEscapeSpecialCharacters) {
  const DataTable table{.columns = {{"read_from"}, {"p99", Align::right}},
                        .rows = {{"a|b, \"c\"", "3 ± 1%"}}};
  EXPECT_EQ(markdown_table(table),
            "| read_from | p99 |\n| --- | --: |\n| a\\|b, \"c\" | 3 ± 1% |\n");
  EXPECT_EQ(latex_table(table),
            "\\begin{tabular}{lr}\n\\toprule\nread\\_from & p99 \\\\\n\\midrule\n"
            "a\\textbar{}b, \"c\" & 3 $\\pm$ 1\\% \\\\\n\\bottomrule\n\\end{tabular}\n");
  EXPECT_EQ(csv_table(table), "read_from,p99\n\"a|b, \"\"c\"\"\",3 ± 1%\n");
}

TEST(TextTable, ExportsEscapeFormulasAndLigatures) {
  EXPECT_EQ(csv_table({.columns = {{"name"}, {"change"}}, .rows = {{"+1+1", "-0.12"}}}),
            "name,change\n'+1+1,-0.12\n");
  EXPECT_EQ(csv_table({.columns = {{"+5%"}, {"note"}}, .rows = {{"+50%", "+50% load"}}}),
            "'+5%,note\n'+50%,'+50% load\n");
  const std::string dashes = latex_table({.columns = {{.title = "`--seed`"}}});
  EXPECT_NE(dashes.find("\\textasciigrave{}-{}-{}seed"), std::string::npos);
}

TEST(TextTable, ExportsKeepEmphasisMarksAndSignsAsText) {
  const DataTable table{.columns = {{"name"}}, .rows = {{"_old_ a_b ~c~ $d$"}, {"n ≥ 128, α = é"}}};
  EXPECT_EQ(markdown_table(table),
            "| name |\n| --- |\n| \\_old\\_ a_b \\~c\\~ \\$d\\$ |\n| n ≥ 128, α = é |\n");
  EXPECT_NE(latex_table(table).find("n $\\geq$ 128, $\\alpha$ = é"), std::string::npos);
}

TEST(TextTable, ShowsSignificanceLettersAndNarrowIntervalsOnlyIfVerbose) {
  NumberCell cell{.metric = kP99, .value = {1630, 10}, .letters = "a", .always_interval = false};
  EXPECT_EQ(cell_text(cell, false), "1.63ms");
  EXPECT_EQ(cell_text(cell, true), "1.63 ± 0.01ms a");
  cell.value.within = 500;
  EXPECT_EQ(cell_text(cell, false), "1.63 ± 0.50ms");
}

TEST(Document, RendersBlocksByVerbosityAndFormat) {
  Document doc;
  doc.title("t")
      .value("CPU", "58%")
      .value("Imbalance", "1.35x", Verbosity::quiet)
      .text("details", Verbosity::verbose)
      .blank_line()
      .blank_line()
      .table({.columns = {{"a"}, {"b"}}, .rows = {{"1", "2"}}})
      .summary("done");
  std::ostringstream out;
  Terminal t{.out = out, .err = out};
  const std::string values = "t\n  CPU        58%\n  Imbalance  1.35x\n";
  EXPECT_EQ(doc.render(t), values + "\n  a  b\n  1  2\ndone\n");
  EXPECT_EQ(doc.render(t, Verbosity::verbose), values + "details\n\n  a  b\n  1  2\ndone\n");
  EXPECT_EQ(doc.render(t, Verbosity::quiet), "Imbalance: 1.35x\ndone\n");
  t.tables = TableFormat::csv;
  EXPECT_EQ(doc.render(t), "a,b\n1,2\n");
}

TEST(Terminal, DrawsBarsInEighthsOrInAscii) {
  EXPECT_EQ(format_horizontal_bar(0, 4, true), "");
  EXPECT_EQ(format_horizontal_bar(1, 4, true), "████");
  EXPECT_EQ(format_horizontal_bar(0.53125, 4, true), "██▏");
  EXPECT_EQ(format_horizontal_bar(2, 2, true), "██");
  EXPECT_EQ(format_horizontal_bar(0.5, 4, false), "##");
}

TEST(Terminal, WrapsAtSpaces) {
  EXPECT_EQ(wrap_text("one two three", 9), "one two\nthree");
  EXPECT_EQ(wrap_text("one two three", 9, 2), "  one two\n  three");
  EXPECT_EQ(wrap_text("", 9), "");
}

TEST(Terminal, StylesTextOnlyWithColorSupport) {
  std::ostringstream out;
  Terminal t{.out = out, .err = out};
  EXPECT_EQ(with_text_style(t, Ink::red, "x"), "x");
  t.colour = true;
  VisibleText{t.out} << with_text_style(t, Ink::red, "x");
  EXPECT_EQ(out.str(), "\x1b[31mx\x1b[0m");
}

// Config names, trace keys and file names cannot inject escape sequences.
TEST(VisibleText, ReplacesControlCharacters) {
  const auto shown = [](std::string_view text) {
    std::ostringstream to;
    VisibleText{to} << text << std::flush;
    std::ostringstream one_by_one;
    VisibleText out{one_by_one};
    for (const char c : text) out.put(c);
    EXPECT_EQ(one_by_one.str(), to.str());
    return to.str();
  };
  EXPECT_EQ(shown("a\tb\nc"), "a\tb\nc");
  EXPECT_EQ(shown("\x1b[31mred\x1b[2J\a\r\b\x7f"), "?[31mred?[2J????");
  EXPECT_EQ(shown("caf\u00e9 \u00a9 \u009b2J"), "caf\u00e9 \u00a9 ?2J");
  EXPECT_EQ(shown("a \u2026 \u2581 \u202egpj.exe\u2066"), "a \u2026 \u2581 ?gpj.exe?");
  EXPECT_EQ(shown(std::string{kMark} + "x" + kMark + kMark + "1"), "\\xFFx\\xFF\x1b[1m");
  EXPECT_EQ(shown("caf\xe9 \x9b\xe2\x80\xc3\xa9\n"), "caf\\xE9 \\x9B\\xE2\\x80\u00e9\n");
}

TEST(TextTable, AlignsColumns) {
  std::ostringstream out;
  const Terminal t{.out = out, .err = out};
  const DataTable table{.columns = {{"name"}, {"p99", Align::right}},
                        .rows = {{"get", "1.2ms"}, {"put", "12.0ms"}}};
  EXPECT_EQ(terminal_table(table, t), "  name     p99\n  get    1.2ms\n  put   12.0ms\n");
}

TEST(TextTable, TruncatesWidestTextColumnToTerminalWidth) {
  std::ostringstream out;
  const Terminal t{.out = out, .err = out, .width = 20};
  const DataTable table{.columns = {{""}, {""}},
                        .rows = {{"ring", "consistent hashing with virtual nodes"}}};
  EXPECT_EQ(terminal_table(table, t, 0), "ring  consistent ha~\n");
}

TEST(TextTable, DropsOptionalColumnsThatDoNotFitUnlessVerbose) {
  std::ostringstream out;
  const Terminal t{.out = out, .err = out, .width = 20};
  const DataTable table{
      .columns = {{"name"}, {"p50", Align::right}, {"p99", Align::right, "", true}},
      .rows = {{"consistent", "1ms", "12.0ms"}}};
  EXPECT_EQ(terminal_table(table, t, 0), "name        p50\nconsistent  1ms\n");
  EXPECT_NE(terminal_table(table, t, 0, true).find("12.0ms"), std::string::npos);
}

TEST(TextTable, ColumnsBeyondTerminalWidthWrapIntoFurtherTables) {
  std::ostringstream out;
  const Terminal t{.out = out, .err = out, .width = 20};
  const DataTable table{
      .columns = {{"name"}, {"p50", Align::right}, {"p99", Align::right}, {"p99.9", Align::right}},
      .rows = {{"consistent", "1ms", "2ms", "3ms"}, {"jump", "1ms", "12.0ms"}}};
  EXPECT_EQ(terminal_table(table, t, 0),
            "name        p50\n"
            "consistent  1ms\n"
            "jump        1ms\n"
            "\n"
            "name           p99\n"
            "consistent     2ms\n"
            "jump        12.0ms\n"
            "\n"
            "name        p99.9\n"
            "consistent    3ms\n"
            "jump\n");
}

struct Reading {
  const char* text;
  std::string got;
};

constexpr double kInfinite = std::numeric_limits<double>::infinity();
constexpr double kUnknown = std::numeric_limits<double>::quiet_NaN();

TEST(Readable, FormattedValueHasThreeDigitsAndAUnit) {
  const Reading table[] = {
      {"0us", readable_us(0)},
      {"840us", readable_us(840)},
      {"1.24ms", readable_us(1240)},
      {"12.4ms", readable_us(12400)},
      {"1.00ms", readable_us(999.9)},
      {"3.10s", readable_us(3.1e6)},
      {"950", readable_count(950)},
      {"12.4k", readable_count(12400)},
      {"1.00G", readable_count(1e9)},
      {"2000", plain_number(1999.7, 3)},
      {"0.0000116", plain_number(1.157e-5, 3)},
      {"-0.5", plain_number(-0.5)},
      {"10", plain_number(9.9996, 3)},
      {"0", plain_number(0)},
      {"1.5", brief_count(1.5)},
      {"2.00k", brief_count(2000)},
      {"1 ops/day", format_rate(1.0 / 86'400)},
      {"512 B", readable_bytes(512)},
      {"4.00 KiB", readable_bytes(4096)},
      {"12.4%", readable_percent(0.124)},
      {"0.0910", readable_ratio(0.091)},
      {"1.27", readable_ratio(1.2689)},
      {"0.4s", readable_seconds(0.4)},
      {"12s", readable_seconds(12.3)},
      {"3m 20s", readable_seconds(200)},
      {"1h 05m", readable_seconds(3900)},
      {"inf", readable_ratio(kInfinite)},
      {"unbounded", readable_us(kInfinite)},
      {"unbounded", readable_metric("/metrics/ops/get/latency_us/p99", kInfinite)},
      {"-", readable_us(kUnknown)},
      {"-", readable_count(kUnknown)},
      {"-", readable_bytes(kUnknown)},
      {"-", readable_percent(kUnknown)},
      {"-", readable_ratio(kUnknown)},
      {"-", readable_metric("/metrics/ops/insert/latency_us/p99", kUnknown)},
      {"1.20ms", readable_metric("/metrics/ops/get/latency_us/p99", 1200)},
      {"2.00 KiB", readable_metric("/metrics/network/sent_bytes", 2048)},
      {"12.0k/s", readable_metric("/metrics/ops/get/throughput_per_s", 12000)},
      {"2.00s", readable_metric("/metrics/rebalance/duration_s", 2)},
      {"1.30", readable_metric("/metrics/hotspot/node/max_over_mean", 1.3)},
      {"3", readable_metric("/metrics/rebalance/most_at_once", 3)},
      {"2.50", readable_metric("/metrics/rebalance/most_at_once", 2.5)},
      {"20.8%", readable_metric("/metrics/hotspot/node/mean", 0.208)},
      {"87.3%", readable_metric("/metrics/hotspot/node/hottest/0/load", 0.873)},
      {"0.873", readable_metric("/metrics/hotspot/node_requests/mean", 0.873)},
  };
  for (const Reading& r : table) EXPECT_EQ(r.got, r.text);
}

TEST(Readable, TerminalHasOneFormatPerUnit) {
  const Reading table[] = {
      {"330k ops/s", format_value(kMaxThroughput, 330e3)},
      {"330k ± 22k ops/s", format_estimate(kMaxThroughput, {330e3, 22e3})},
      {"4.28ms", format_value(kP99, 4280)},
      {"2h 36m", format_value("/metrics/rebalance/duration_s", 9381)},
      {"<0.001%", format_value(kErrorRate, 3e-7)},
      {"1.35x", format_table_value(kImbalance, 1.35)},
      {"-", format_table_value(kImbalance, kUnknown)},
      {"1 node", format_counted_noun(1, "node")},
      {"3 nodes", format_counted_noun(3, "node")},
  };
  for (const Reading& r : table) EXPECT_EQ(r.got, r.text);
}

TEST(Titles, ColumnTitlesAreShortAndDistinct) {
  const std::vector<std::string> metrics{"/metrics/rebalance/operations/0/keys_moved_fraction",
                                         "/metrics/replication/acknowledged_writes_lost",
                                         "/metrics/hotspot/node/max_over_mean",
                                         "/metrics/hotspot/node_requests/max_over_mean",
                                         "/metrics/hotspot/node/hottest/0/load",
                                         "/metrics/ops/get/latency_us/p999",
                                         "/metrics/ops/get/latency_us/p9999",
                                         "/metrics/ops/get/latency_us/completed/p99",
                                         "/metrics/ops/get/service_time_us/p99",
                                         "/metrics/ops/scan/partitions_touched",
                                         "/metrics/requests/failed/total",
                                         "/metrics/requests/goodput_per_s"};
  EXPECT_EQ(column_titles(metrics),
            (std::vector<std::string>{"keys moved", "writes lost", "node max/mean", "reqs max/mean",
                                      "node max load", "get p99.9", "get p99.99",
                                      "get p99 completed", "get service p99", "scan partitions",
                                      "all failed", "all goodput/s"}));
}

TEST(Titles, ColumnTitlesFallBackToDottedNamesOnCollision) {
  const std::vector<std::string> metrics{"/metrics/window/start_s",
                                         "/metrics/rebalance/operations/0/start_s"};
  EXPECT_EQ(column_titles(metrics),
            (std::vector<std::string>{"window.start_s", "rebalance.operations.0.start_s"}));
}

TEST(Titles, ColumnHeadingsOfArrayMetricsGetOrdinals) {
  const std::vector<std::string> metrics{"/metrics/mitigations/split_for_heat/acted",
                                         "/metrics/rebalance/operations/0/sent_bytes",
                                         "/metrics/rebalance/operations/1/sent_bytes"};
  EXPECT_EQ(
      column_headings(metrics),
      (std::vector<std::string>{"interventions", "bytes sent (first)", "bytes sent (second)"}));
  EXPECT_EQ(column_titles(std::vector{metrics[0]}), std::vector<std::string>{"acted"});
}

TEST(Titles, SettingColumnTitlesUseShortestDistinctSuffix) {
  EXPECT_EQ(setting_titles(std::vector<std::string>{"/store/placement/virtual_nodes", "/seed"}),
            (std::vector<std::string>{"virtual_nodes", "seed"}));
  EXPECT_EQ(
      setting_titles(std::vector<std::string>{"/workload/keys/count", "/cluster/classes/0/count"}),
      (std::vector<std::string>{"keys.count", "0.count"}));
}

TEST(Progress, ShowsRateAndTimeLeft) {
  EXPECT_EQ(ProgressBar::line(0.5, 1e6, 2, "1 of 2", 100, false),
            "[############            ]  50%  500k requests/s  2.0s left  1 of 2");
}

TEST(Progress, IsSilentWhenPiped) {
  std::ostringstream out;
  const Terminal t{.out = out, .err = out};
  ProgressBar progress{t, false};
  progress.show(0.5, 1e6);
  progress.clear();
  EXPECT_EQ(out.str(), "");
}

}  // namespace
}  // namespace shardsim
