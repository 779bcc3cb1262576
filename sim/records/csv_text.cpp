#include "sim/records/csv_text.h"

#include "sim/config/parse_double.h"
#include "sim/config/unicode.h"

namespace shardsim {

namespace {

bool is_spreadsheet_formula(std::string_view text) {
  if (text.empty() || std::string_view{"=+-@\t\r"}.find(text[0]) == std::string_view::npos) {
    return false;
  }
  return text.size() > 1 && !text_as_number<double>(text);
}

}  // namespace

std::string format_csv_cell(std::string_view text) {
  std::string cell = is_spreadsheet_formula(text) ? "'" : "";
  cell += escape_invalid_utf8(text);
  if (cell.find_first_of(",\"\n\r") == std::string::npos) return cell;
  std::string quoted = "\"";
  for (const char c : cell) {
    if (c == '"') quoted += '"';
    quoted += c;
  }
  return quoted + "\"";
}

}  // namespace shardsim
