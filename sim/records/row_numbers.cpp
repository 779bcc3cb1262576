#include "sim/records/row_numbers.h"

#include <algorithm>
#include <string>

#include "sim/config/parse_double.h"

namespace shardsim {

bool starts_with_row_numbers(const TablePreview& preview) {
  constexpr std::size_t kMinNumberedRows = 5;
  constexpr double kMinUnixSeconds = 1e9;
  if (preview.columns.size() < 2) return false;
  const ColumnPreview& column = preview.columns[0];
  if (!column.whole || column.filled < kMinNumberedRows || column.ascents + 1 != column.filled ||
      column.last >= kMinUnixSeconds) {
    return false;
  }
  double first = column.last;
  for (const std::string& text : column.values)
    first = std::min(first, leading_double(text).value_or(first));
  return column.last - first < 1.1 * static_cast<double>(column.filled - 1);
}

}  // namespace shardsim
