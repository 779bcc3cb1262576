#pragma once

#include "sim/products/products.h"
#include "sim/tools/output/explainer.h"

namespace shardsim {

/// A product's rules, and each default that it supplies with its source.
Explanation explain_product(const DatabaseProduct& product);

}  // namespace shardsim
