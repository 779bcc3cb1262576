#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string_view>
#include <vector>

#include "sim/products/product_omissions.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/output/document.h"

namespace shardsim {

/// An omission that matters in some run of a config.
struct AppliedOmission {
  const ProductOmission* omission{};
  std::vector<std::string_view> products{};  ///< those of the config that have it
};

/// The omissions of the products, or named databases, that matter at any point of the config.
std::vector<AppliedOmission> omissions_of(const ConfigFile& config);

/// One line for each: "Not modeled in PRODUCT: …".
Document not_modeled_document(const std::vector<AppliedOmission>& omissions);

/// [{"product", "what", "when", "errs"}], with an element for each product of an omission.
nlohmann::ordered_json not_modeled_json(const std::vector<AppliedOmission>& omissions);

/// Removes the member `not_modeled` from a setup_json() and returns it; null if there is none.
nlohmann::ordered_json take_not_modeled(nlohmann::ordered_json& setup);

}  // namespace shardsim
