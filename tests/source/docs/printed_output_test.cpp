// Goal: the command output in README.md and docs/ matches the real output. Method: the commands of
// "```console" blocks run in order, in a temporary folder that has ./shardsim and configs/, and
// their output is compared word by word. "```console slow" blocks take seconds and run with the
// slow tests. "```console long" blocks take minutes, so they are stopped after one second, which is
// enough to detect an invalid option or config.
#include <gtest/gtest.h>
#include <sys/wait.h>

#include <array>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <regex>
#include <set>

#include "sim/tools/output/terminal.h"
#include "tests/cli/built_in.h"
#include "tests/source/docs/pages.h"
#include "tests/support/paths.h"

namespace shardsim::docs {
namespace {

/// A command after the prompt "$ ", with its continuation lines, and its documented output.
struct ConsoleExample {
  std::string command;
  std::string output;
};

std::vector<ConsoleExample> parse_console_block(const std::string& block) {
  std::vector<ConsoleExample> all;
  std::istringstream lines{block};
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("$ ")) {
      all.push_back({line.substr(2), ""});
    } else if (!all.empty() && all.back().command.ends_with('\\')) {
      all.back().command += "\n" + line;
    } else if (!all.empty()) {
      all.back().output += line + "\n";
    }
  }
  return all;
}

/// Runs a shell command and returns its stdout and stderr, without progress; `status` receives the
/// exit status.
std::string capture_output(const std::string& command, int& status) {
  std::FILE* const pipe = popen(("exec 2>&1; " + command).c_str(), "r");
  std::string all;
  std::array<char, 4096> part{};
  while (const std::size_t n = std::fread(part.data(), 1, part.size(), pipe)) {
    all.append(part.data(), n);
  }
  status = WEXITSTATUS(pclose(pipe));
  static const std::regex progress{
      "shardsim: (progress:|note: this takes|note: so far,|note: .* is the simplest) .*\n"};
  return std::regex_replace(all, progress, "");
}

/// Collapses whitespace and masks run time estimates, which depend on the machine.
std::string normalize_output(const std::string& text) {
  static const std::regex estimate{"about [0-9.]+ ?[a-z]+ on [0-9]+ cores?"};
  return collapse_whitespace(std::regex_replace(text, estimate, "about a while"));
}

/// Wraps prose at the page width. Table rows, recognized by double spaces, are left intact.
std::string wrap_long_lines(const std::string& printed) {
  constexpr std::size_t kWidth = 100;
  std::string all;
  std::istringstream lines{printed};
  for (std::string line; std::getline(lines, line);) {
    const bool text = !line.contains("  ");
    all += (text && display_width(line) > kWidth ? wrap_text(line, kWidth, 0) : line) + "\n";
  }
  return all;
}

/// Runs a block's commands and returns the block with their actual output. Fails the test on a
/// mismatch, unless the docs are being regenerated.
std::string check_console_block(const std::string& page, const Block& block) {
  constexpr int kTimedOut = 124;
  const bool start_only = block.info == "console long" && !regenerating_docs();
  std::string updated;
  for (const ConsoleExample& shown : parse_console_block(block.text)) {
    int status = 0;
    const std::string printed =
        capture_output((start_only ? "timeout 1 " : "") + shown.command, status);
    const bool same = normalize_output(printed) == normalize_output(shown.output) ||
                      (start_only && status == kTimedOut);
    updated += "$ " + shown.command + "\n" + (same ? shown.output : wrap_long_lines(printed));
    EXPECT_TRUE(same || regenerating_docs())
        << page << " documents this output for\n  " << shown.command << "\n"
        << shown.output << "\nActual output:\n"
        << printed << kRegenerateHint;
  }
  return updated;
}

/// Checks or regenerates the page's code blocks whose info string is in `marks`.
void check_console_blocks(const std::string& page, const std::set<std::string>& marks) {
  const InFreshFolder folder{"docs_" + page_test_name(page)};
  std::filesystem::create_symlink(kBinaryPath, "shardsim");
  std::filesystem::create_directory_symlink(kRoot / "configs", "configs");
  std::filesystem::create_directory_symlink(kRoot / "workloads", "workloads");
  setenv("LC_ALL", "C.UTF-8", 1);
  const std::string text = read_entire_file(kRoot / page);
  std::string updated;
  std::size_t at = 0;
  for (const Block& block : blocks(text)) {
    // A block whose first line is a comment with a file name is saved under that name.
    static const std::regex file_name{R"(^(?://|#) (\w+\.\w+)\n)"};
    if (std::smatch name; std::regex_search(block.text, name, file_name))
      std::ofstream{name.str(1)} << block.text;
    if (!marks.contains(block.info)) continue;
    updated += text.substr(at, block.begin - at) + check_console_block(page, block);
    at = block.begin + block.text.size();
  }
  if (regenerating_docs()) write_page(page, updated + text.substr(at));
}

/// The pages that have a code block whose info string is in `marks`.
std::vector<std::string> pages_with(const std::set<std::string>& marks) {
  std::vector<std::string> all = pages();
  std::erase_if(all, [&](const std::string& page) {
    const auto marked = [&](const Block& b) { return marks.contains(b.info); };
    return std::ranges::none_of(blocks(read_entire_file(kRoot / page)), marked);
  });
  return all;
}

const std::set<std::string> kQuick{"console", "console long"};
const std::set<std::string> kSlow{"console slow"};

class PrintedOutput : public testing::TestWithParam<std::string> {};
class PrintedOutputSlow : public testing::TestWithParam<std::string> {};
std::string page_name(const testing::TestParamInfo<std::string>& i) {
  return page_test_name(i.param);
}
INSTANTIATE_TEST_SUITE_P(Of, PrintedOutput, testing::ValuesIn(pages_with(kQuick)), page_name);
INSTANTIATE_TEST_SUITE_P(Of, PrintedOutputSlow, testing::ValuesIn(pages_with(kSlow)), page_name);

TEST_P(PrintedOutput, OutputQuotedInDocsMatchesActualOutput) {
  check_console_blocks(GetParam(), kQuick);
}

/// Runs `check` in place of each `run` of a built-in scenario that the page shows without output.
void check_run_commands(const std::string& page) {
  static const std::regex run{R"(\n\./shardsim run (\w+(?: --(?:set|challenge) [^\n]+)?)(?=\s))"};
  const std::string text = read_entire_file(kRoot / page);
  std::sregex_iterator at{text.begin(), text.end(), run};
  const std::sregex_iterator end;
  EXPECT_TRUE(at != end) << page << " has no command";
  for (; at != end; ++at) {
    int status = 0;
    const std::string printed =
        capture_output(std::string{kBinaryPath} + " check " + at->str(1), status);
    EXPECT_EQ(status, 0) << at->str() << "\n" << printed;
  }
}

TEST(RunCommands, OfReadmeAreValid) { check_run_commands("README.md"); }
TEST(RunCommandsSlow, OfDesignGuideAreValid) { check_run_commands("docs/designs.md"); }

// The script docs/pictures draws the images. It takes a minute and needs Node.js.
TEST(Pictures, AreRedrawnWhenDocsAreRegenerated) {
  if (!regenerating_docs()) GTEST_SKIP();
  const std::string draw = (kRoot / "docs/pictures").string() + " " + kBinaryPath;
  EXPECT_EQ(std::system(draw.c_str()), 0);
}

TEST_P(PrintedOutputSlow, OutputQuotedInDocsMatchesActualOutput) {
  check_console_blocks(GetParam(), kSlow);
}

}  // namespace
}  // namespace shardsim::docs
