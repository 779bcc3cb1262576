#pragma once

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <vector>

#include "sim/records/whole_file.h"
#include "tests/support/paths.h"

namespace shardsim::docs {

inline const std::filesystem::path kRoot{kSourceDir};

/// README.md and the pages in results/ and docs/, as paths relative to the repository root.
inline std::vector<std::string> pages() {
  std::vector<std::string> all{"README.md", "results/README.md", "results/scenarios.md"};
  for (const auto& file : std::filesystem::directory_iterator{kRoot / "docs"}) {
    if (file.path().extension() == ".md") all.push_back("docs/" + file.path().filename().string());
  }
  std::ranges::sort(all);
  return all;
}

/// A fenced Markdown code block.
struct Block {
  std::string info;     ///< the text after the opening fence, such as "console slow"
  std::string text;     ///< the content; every line ends in a newline
  std::size_t begin{};  ///< the offset of `text` in the page
};

inline std::vector<Block> blocks(const std::string& page) {
  std::vector<Block> all;
  std::size_t end = 0;
  for (std::size_t at = 0; at < page.size(); at = end + 1) {
    end = std::min(page.find('\n', at), page.size());
    if (page.compare(at, 3, "```") != 0) continue;
    const std::size_t begin = end + 1;
    const std::size_t close = page.find("\n```", end);
    if (close == std::string::npos) break;  // unterminated block
    all.push_back(
        {page.substr(at + 3, end - at - 3), page.substr(begin, close + 1 - begin), begin});
    end = page.find('\n', close + 1);
    if (end == std::string::npos) break;
  }
  return all;
}

/// Replaces each run of whitespace with one space, so that comparisons ignore line wrapping.
inline std::string collapse_whitespace(std::string_view text) {
  std::string all;
  for (const char c : text) {
    const bool space = c == ' ' || c == '\n' || c == '\t';
    if (!space) {
      all += c;
    } else if (!all.empty() && all.back() != ' ') {
      all += ' ';
    }
  }
  if (all.ends_with(' ')) all.pop_back();
  return all;
}

/// Whether the tests rewrite the generated parts of the pages instead of comparing them.
inline bool regenerating_docs() { return std::getenv("SHARDSIM_WRITE_DOCS") != nullptr; }
inline constexpr const char* kRegenerateHint =
    "\nRegenerate the page and review the diff:\n"
    "  SHARDSIM_WRITE_DOCS=1 build/release/tests/source_test\n";

inline void write_page(const std::string& page, const std::string& text) {
  std::ofstream{kRoot / page} << text;
}

/// Converts "docs/tutorial.md" to "docs_tutorial".
inline std::string page_test_name(std::string page) {
  page.resize(page.size() - std::string_view{".md"}.size());
  std::ranges::replace(page, '/', '_');
  return page;
}

}  // namespace shardsim::docs
