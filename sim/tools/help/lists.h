#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/scenario/registries.h"
#include "sim/tools/output/document.h"

namespace shardsim {

/// A line of `shardsim list`.
struct ListEntry {
  std::string name;
  std::string summary;
  std::string kind{};  ///< such as "preset"; empty if all entries of the list are of one kind
};

/// The list with this name, except for the gallery. Throws UsageError if there is none.
std::vector<ListEntry> list_entries(const std::string& list, const Registries& registries);

/// The output of `list`: wrapped on a terminal, and one line per entry in a pipe, for grep.
Document list_document(const std::vector<ListEntry>& entries, const Terminal& terminal);
nlohmann::ordered_json list_json(const std::vector<ListEntry>& entries);

/// A table that is never shortened or folded, whatever the width of the terminal.
Document unabridged_table(DataTable table, std::size_t indent = 0);

}  // namespace shardsim
