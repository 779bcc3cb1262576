// Goal: user-supplied strings are escaped in all output, so they never become a spreadsheet
// formula, a LaTeX command or Markdown markup. Configs are read with a byte-order mark or as
// UTF-16, and oversized configs are rejected quickly.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>

#include "sim/records/csv_text.h"
#include "sim/records/whole_file.h"
#include "tests/cli/built_in.h"
#include "tests/sim/records/forms.h"

namespace shardsim {
namespace {

TEST(WrittenText, CsvOutputEscapesSpreadsheetFormulas) {
  EXPECT_EQ(format_csv_cell("=1+1"), "'=1+1");
  EXPECT_EQ(format_csv_cell("@SUM(A1)"), "'@SUM(A1)");
  EXPECT_EQ(format_csv_cell("+5"), "'+5");
  EXPECT_EQ(format_csv_cell("-5.25"), "-5.25");
  EXPECT_EQ(format_csv_cell("-"), "-");
  EXPECT_EQ(format_csv_cell("=\"a\",b"), "\"'=\"\"a\"\",b\"");
  const InFreshFolder folder{"formulas"};
  std::ofstream{"keys.txt"} << "=1+1\n=1+1\nuser:1\n";
  const Spoken said = say({"partition", "--key-file", "keys.txt", "--names", "--csv", "out"});
  EXPECT_EQ(said.status, 0) << said.err;
  EXPECT_NE(read_entire_file("out/hot_keys.csv").find("'=1+1"), std::string::npos);
}

TEST(WrittenText, TablesEscapeLatexMarkdownAndCsv) {
  const InFreshFolder folder{"markup"};
  std::ofstream{"c.json"} << R"({"system": "kv_store", "duration": "50ms", "replications": 1,
      "workload": {"arrivals": {"rate": "2k/s"}}, "sweep": {"list": [{"/name": "say \"hi\""},
      {"/name": "x^2 ~ y"}, {"/name": "<b>x</b>"}, {"/name": "`code` *it*"}]}})";
  const auto table = [](const char* format) {
    return say({"run", "c.json", "--format", format, "--out", format}).out;
  };
  const std::string latex = table("latex");
  EXPECT_NE(latex.find("x\\textasciicircum{}2 \\textasciitilde{} y"), std::string::npos) << latex;
  EXPECT_NE(latex.find("say \"hi\" "), std::string::npos) << latex;
  const std::string markdown = table("markdown");
  EXPECT_NE(markdown.find("\\<b>x\\</b>"), std::string::npos) << markdown;
  EXPECT_NE(markdown.find("\\`code\\` \\*it\\*"), std::string::npos) << markdown;
  const std::string csv = table("csv");
  EXPECT_NE(csv.find("\"say \"\"hi\"\"\""), std::string::npos) << csv;
}

TEST(WrittenText, ConfigIsReadWithByteOrderMarkOrAsUtf16) {
  const InFreshFolder folder{"saved"};
  const std::string config = "{ \"system\": \"kv_store\" }";
  const auto check = [](const std::string& text) {
    std::ofstream{"c.json", std::ios::binary} << text;
    return say({"check", "c.json"});
  };
  const Spoken plain = check(config);
  EXPECT_EQ(plain.status, 0) << plain.err;
  EXPECT_EQ(check("\xef\xbb\xbf" + config).err, plain.err);
  EXPECT_EQ(check("\xff\xfe" + forms::wide(config, false)).err, plain.err);
  EXPECT_EQ(check("\xfe\xff" + forms::wide(config, true)).err, plain.err);
  EXPECT_EQ(check(forms::wide(config, false)).status, 2) << "UTF-16 without its mark";
  EXPECT_EQ(check(config + '\0' + "more").status, 2);
}

TEST(WrittenText, OversizedConfigIsRejected) {
  const InFreshFolder folder{"no_config"};
  std::string keys = "{";
  for (int i = 0; i < 100'000; ++i) keys += fmt::format("\"k{}\": 1,\n", i);
  std::ofstream{"keys.json"} << keys + "\"system\": \"kv_store\"}";
  EXPECT_EQ(say({"check", "keys.json"}).err,
            "shardsim: error: keys.json:2001: an object has more than 2000 keys, too many for a "
            "config\n");
  std::ofstream{"long.json"} << "{\"name\": \"" << std::string(48 << 20, 'a') << "\"}";
  EXPECT_EQ(say({"check", "long.json"}).err,
            "shardsim: error: long.json: more than 8 MiB, too large for a config\n");
}

}  // namespace
}  // namespace shardsim
