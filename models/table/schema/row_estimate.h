#pragma once

#include "models/table/schema/schema.h"

namespace shardsim {

/// Sets the join order of a statement and the estimate of each access. The filtered table with the
/// fewest matching rows comes first, and its rows supply the values of its join variables.
///
/// Filters are independent, unless one column lies `within` another or determines it.
void estimate_rows(const Schema& schema, const std::vector<SchemaVariable>& variables,
                   SchemaStep& step);

std::vector<SelectivityFactor> selectivity_factors(const SchemaTable& table,
                                                   const ColumnList& columns);

}  // namespace shardsim
