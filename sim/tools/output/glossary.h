#pragma once

#include <span>
#include <string_view>
#include <vector>

namespace shardsim {

/// A term of the field, or a label in the output, that is not the name of a setting or metric.
struct GlossaryEntry {
  std::vector<std::string_view> terms;  ///< synonyms, compared by stemmed_search_text()
  std::string_view meaning;
  /// The JSON pointers of the settings and metrics ("/metrics/…") that model it.
  std::vector<std::string_view> references{};
};

std::span<const GlossaryEntry> glossary();

}  // namespace shardsim
