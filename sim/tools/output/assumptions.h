#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <span>
#include <string>
#include <string_view>

#include "sim/tools/output/document.h"

namespace shardsim {

/// How much an assumption matters to a run, the most first.
enum class Relevance : std::uint8_t { decisive, likely, possible, routine };

/// A value that the user has not stated.
struct Assumption {
  std::string text{};
  std::string setting{};  ///< a JSON pointer at or above it, which gives its topic
  Relevance relevance{Relevance::likely};
};

/// `Assumed:` with as many of the most relevant as fit three lines, and with --verbose a table of
/// the others.
Document assumptions_document(std::span<const Assumption> all);

std::string assumptions_text(std::span<const Assumption> all);
/// A list of {"topic", "values"}.
nlohmann::ordered_json assumptions_json(std::span<const Assumption> all);

}  // namespace shardsim
