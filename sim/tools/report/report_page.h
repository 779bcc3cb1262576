#pragma once

#include <filesystem>
#include <string>

namespace shardsim {

// These functions create the page and the figures of a report from its data, which is JSON text. A
// program in `report/` does the work. It is inside the binary, was installed with it, or is built
// with node and npm when it is first needed. All functions throw RunError if it is missing or can't
// be built. The message gives the reason and says what to install.

/// Returns the text of an HTML file that needs no other file. With `laboratory` it also has the
/// laboratory, if there is one: few machines can compile it.
std::string report_page(const std::string& data, bool laboratory = false);
/// Throws RunError if there is no laboratory, and says how to get it.
void check_laboratory();

struct FigureFiles {
  bool pdf{};     ///< also write PDF files
  bool narrow{};  ///< draw figures 3.5 inches wide, for one column of a two-column paper, instead
                  ///< of 7.5 inches
};
/// Writes the figures as SVG files into a folder. This needs no browser.
void draw_figures(const std::string& data, const std::filesystem::path& folder, FigureFiles files);

}  // namespace shardsim
