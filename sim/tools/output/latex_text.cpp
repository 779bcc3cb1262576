#include "sim/tools/output/latex_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace shardsim {

namespace {

using LatexRule = std::pair<std::string_view, std::string_view>;

constexpr auto kLatexTextRules = std::to_array<LatexRule>({
    {"\\", "\\textbackslash{}"},
    {"{", "\\{"},
    {"}", "\\}"},
    {"_", "\\_"},
    {"%", "\\%"},
    {"&", "\\&"},
    {"#", "\\#"},
    {"$", "\\$"},
    {"^", "\\textasciicircum{}"},
    {"<", "\\textless{}"},
    {">", "\\textgreater{}"},
    {"~", "\\textasciitilde{}"},
    {"|", "\\textbar{}"},
    {"`", "\\textasciigrave{}"},
    {"--", "-{}-{}"},  // otherwise they become one dash
    {"[", "{[}"},      // otherwise an argument of the previous row's end
    {"\n", " "},
});

// clang-format off
constexpr auto kLatexMathRules = std::to_array<LatexRule>({
    {"±", "\\pm"}, {"×", "\\times"}, {"÷", "\\div"}, {"·", "\\cdot"}, {"µ", "\\mu"},
    {"≥", "\\geq"}, {"≤", "\\leq"}, {"≠", "\\neq"}, {"≈", "\\approx"}, {"∼", "\\sim"},
    {"≡", "\\equiv"}, {"≪", "\\ll"}, {"≫", "\\gg"}, {"∞", "\\infty"}, {"√", "\\surd"},
    {"∑", "\\sum"}, {"∈", "\\in"}, {"∝", "\\propto"}, {"→", "\\rightarrow"}, {"←", "\\leftarrow"},
    {"↔", "\\leftrightarrow"}, {"⇒", "\\Rightarrow"}, {"α", "\\alpha"}, {"β", "\\beta"},
    {"γ", "\\gamma"}, {"δ", "\\delta"}, {"ε", "\\epsilon"}, {"ζ", "\\zeta"}, {"η", "\\eta"},
    {"θ", "\\theta"}, {"ι", "\\iota"}, {"κ", "\\kappa"}, {"λ", "\\lambda"}, {"μ", "\\mu"},
    {"ν", "\\nu"}, {"ξ", "\\xi"}, {"π", "\\pi"}, {"ρ", "\\rho"}, {"ς", "\\varsigma"},
    {"σ", "\\sigma"}, {"τ", "\\tau"}, {"υ", "\\upsilon"}, {"φ", "\\phi"}, {"χ", "\\chi"},
    {"ψ", "\\psi"}, {"ω", "\\omega"}, {"Γ", "\\Gamma"}, {"Δ", "\\Delta"}, {"Θ", "\\Theta"},
    {"Λ", "\\Lambda"}, {"Ξ", "\\Xi"}, {"Π", "\\Pi"}, {"Σ", "\\Sigma"}, {"Φ", "\\Phi"},
    {"Ψ", "\\Psi"}, {"Ω", "\\Omega"}, {"−", "-"}});
// clang-format on

}  // namespace

std::string latex_escaped(const std::string& text) {
  std::string out;
  for (std::string_view rest = text; !rest.empty();) {
    const auto applies = [&](const LatexRule& rule) { return rest.starts_with(rule.first); };
    std::size_t length = 1;
    if (const auto rule = std::ranges::find_if(kLatexTextRules, applies);
        rule != kLatexTextRules.end()) {
      out += rule->second;
      length = rule->first.size();
    } else if (const auto sign = std::ranges::find_if(kLatexMathRules, applies);
               sign != kLatexMathRules.end()) {
      out += fmt::format("${}$", sign->second);
      length = sign->first.size();
    } else {
      out += rest.front();
    }
    rest.remove_prefix(length);
  }
  return out;
}

}  // namespace shardsim
