#pragma once

#include "models/table/schema/schema.h"

namespace shardsim {

/// Sets the domain of every column and variable, and returns the domains with their skew.
std::vector<KeyDomain> find_key_domains(const SchemaConfig& config,
                                        std::vector<SchemaTable>& tables,
                                        std::vector<SchemaCall>& calls, Objections& problems);

/// The domains of the columns that have this `key`, or else this name, or else are TABLE.COLUMN.
std::vector<std::size_t> key_domains_named(const std::vector<SchemaTable>& tables,
                                           const std::string& name);

/// kNoIndex, with an error at `path`, unless the name stands for one domain.
std::size_t find_named_key(const std::vector<SchemaTable>& tables, const std::string& name,
                           const std::string& path, Objections& problems);

/// The most common name of the domain's columns, the shortest among equals. "id" says nothing, so
/// it is the last resort and is qualified by its table.
std::string key_domain_name(const Schema& schema, std::size_t domain);

}  // namespace shardsim
