#pragma once

#include <vector>

#include "models/table/schema/schema.h"

// What an application is assumed to know when it migrates: a statement that names a row of a
// tenant's family can be given the tenant, and rows that refer to each other have the same one.

namespace shardsim {

/// Whether the column equals a parameter or is in a list.
bool client_supplies_column(const SchemaCall& call, const SchemaAccess& access, std::size_t column);

/// Whether the table is distributed by a key of one column that is a tenant; see KeyDomain.
bool has_tenant_key(const Schema& schema, const SchemaPlan& plan, std::size_t table);

/// Whether a row has the tenant of the row that its foreign key with this index refers to. It does
/// not if the tables name their keys differently, as a post's author and a repository's owner, or
/// if the row links two tenants, as a like does. Requires has_tenant_key().
bool shares_tenant_with_parent(const Schema& schema, const SchemaPlan& plan, std::size_t table,
                               std::size_t foreign_key);

/// By access: whether it lacks its tenant, and a change can supply it.
std::vector<bool> accesses_given_tenant(const Schema& schema, const SchemaPlan& plan,
                                        const SchemaCall& call, const SchemaStep& step);

/// The rule of these functions, for users.
inline constexpr const char* kTenantAssumption =
    "Statements by a family's primary or foreign key can be given the tenant; logins and reports "
    "cannot. A statement's knows_tenant overrides this.";

}  // namespace shardsim
