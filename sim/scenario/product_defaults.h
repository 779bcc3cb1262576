#pragma once

#include <string_view>
#include <vector>

#include "sim/config/json_value.h"

namespace shardsim {

/// Whether this origin of a value (JsonValue::origin, Problem::place) is a product's default.
bool is_product_origin(std::string_view origin);

/// The config of one run, plus each fact of its `product` for which it has no value of its own. A
/// config that names only a database gets the limits of that database's product. An
/// invalid config is left for the reader to report.
JsonValue with_product_defaults(JsonValue config, bool with_optional_facts = true);

/// The settings that optional facts gave to this result of with_product_defaults().
std::vector<std::string_view> optional_product_defaults(const JsonValue& config);
/// Those, which may be invalid at another cluster size, and the default number of slots.
std::vector<std::string_view> size_dependent_product_defaults(const JsonValue& config);

/// Makes `database`, whose shard list the config reads, its product; or its database preset if it
/// is no product. Returns false and changes nothing if the config names that itself.
bool select_product_of_shard_list(JsonValue& config, std::string_view database);

}  // namespace shardsim
