#pragma once

#include <string>

namespace shardsim {

/// Escapes a text for pdfLaTeX. Greek letters and mathematical signs become commands. Accented
/// Latin letters stay, since LaTeX knows them, and so do other scripts, which need XeLaTeX.
std::string latex_escaped(const std::string& text);

}  // namespace shardsim
