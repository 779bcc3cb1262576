#pragma once

#include <nlohmann/json_fwd.hpp>
#include <span>

#include "sim/tools/help/explainer.h"
#include "sim/tools/output/document.h"

namespace shardsim {

Document explain_document(std::span<const Explanation> explanations);
nlohmann::ordered_json explain_json(std::span<const Explanation> explanations);

}  // namespace shardsim
