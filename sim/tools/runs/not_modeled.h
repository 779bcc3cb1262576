#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "sim/tools/config/config_file.h"

namespace shardsim {

/// A behavior of a product that matters in some run of a config, and that the model lacks.
struct AppliedOmission {
  std::vector<std::string> products;  ///< those of the config that have it
  std::string what;
  std::string when;  ///< the runs in which it matters
  std::string errs;  ///< the direction of the error, and its effect

  std::string line() const;  ///< "Not modeled in PRODUCT: …"
};

/// The omissions of the products, or named databases, that matter at any point of the config.
std::vector<AppliedOmission> omissions_of(const ConfigFile& config);

/// [{"product", "what", "when", "errs"}], with an element for each product of an omission.
nlohmann::ordered_json not_modeled_json(const std::vector<AppliedOmission>& omissions);
std::vector<AppliedOmission> omissions_from_json(const nlohmann::ordered_json& not_modeled);

/// Removes the member `not_modeled` from a setup_json() and returns it; null if there is none.
nlohmann::ordered_json take_not_modeled(nlohmann::ordered_json& setup);

}  // namespace shardsim
