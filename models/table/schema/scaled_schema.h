#pragma once

#include "models/table/schema/schema.h"

namespace shardsim {

/// The config of a valid `schema` with DeploymentConfig::scale times as many tenants of the same
/// sizes. All tables grow but lookup tables, and all columns gain values but categories.
SchemaConfig scaled_schema_config(const Schema& schema, Objections& problems);

}  // namespace shardsim
