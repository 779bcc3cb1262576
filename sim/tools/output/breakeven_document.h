#pragma once

#include <nlohmann/json_fwd.hpp>

#include "sim/tools/output/document.h"
#include "sim/tools/search/breakeven.h"

namespace shardsim {

/// The output of `breakeven`: the metric at each value, or with two settings the best design.
Document breakeven_document(const ConfigFile& config, const BreakevenMap& map);

/// What `breakeven --json` prints.
nlohmann::ordered_json breakeven_json(const BreakevenMap& map);

/// The input of format_search_report_file(), with each design and value as a point of a sweep.
nlohmann::ordered_json breakeven_report(const ConfigFile& config, const BreakevenMap& map);

}  // namespace shardsim
