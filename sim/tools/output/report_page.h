#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "sim/scenario/registries.h"
#include "sim/tools/runs/own_files.h"

namespace shardsim {

// Renders a report's JSON data with the JavaScript from `report/`, which is bundled in the binary,
// installed beside it, or built with node and npm on first use. If it is unavailable, all functions
// throw a RunError that says what to install.

/// A self-contained HTML file. `laboratory` embeds the interactive laboratory, if its
/// WebAssembly module was compiled.
std::string render_html_report(const std::string& data, bool laboratory = false);
/// Throws RunError if the laboratory's WebAssembly module is missing. In a checkout, it first
/// installs the compiler and builds the module.
void require_laboratory_wasm_module();

struct FigureFiles {
  bool pdf{};     ///< also write PDF files
  bool narrow{};  ///< 3.5 inches wide instead of 7.5, with title and caption
  bool paper{};   ///< the chosen charts at 3.3 by at most 2.5 inches, without title and caption
  OutputRules outputs{};
};

// Both functions need node, but no browser. They write each file atomically, and return the charts'
// paths. A chart gets another name if a different Markdown report shows the file of its usual one.

/// Writes the charts as SVG files into a folder: the chosen ones of a section, or else all.
std::vector<std::string> write_svgs(const std::string& data, const std::filesystem::path& folder,
                                    const FigureFiles& files);

/// Writes each question's record into a Markdown file, and its chart beside it. If `chart_folder`
/// is not empty, the charts of write_svgs() go there instead.
std::vector<std::string> write_markdown_report(const std::string& data,
                                               const std::filesystem::path& file,
                                               const std::filesystem::path& chart_folder,
                                               const FigureFiles& files);

/// Writes the atlas: an HTML page for each folder of built-in scenarios, with their reference
/// results, and index.html. Returns the scenarios without a reference result. Throws UsageError if
/// none has one, and RunError as render_html_report() does.
std::vector<std::string> write_scenario_html_pages(const std::filesystem::path& folder,
                                                   const Registries& registries,
                                                   const OutputRules& rules = {});

}  // namespace shardsim
