#pragma once

#include "sim/engine/alias.h"
#include "sim/tools/output/charts.h"
#include "sim/tools/output/metric_labels.h"
#include "sim/tools/output/metric_text.h"
#include "sim/tools/output/terminal.h"

// Released names of sim/tools/output; see cmake/moved_headers.cmake.

namespace shardsim {

inline constexpr auto& heat_strip SHARDSIM_ALIAS_OF(format_key_heat_map);
inline constexpr auto& inked SHARDSIM_ALIAS_OF(with_text_style);
inline constexpr auto& cut_to SHARDSIM_ALIAS_OF(truncate_to_width);
inline constexpr auto& readable_figure SHARDSIM_ALIAS_OF(format_csv_estimate);
inline constexpr auto& waterfall SHARDSIM_ALIAS_OF(format_waterfall_chart);
// These are functions, since a user's local variable of the same name would shadow a reference.
inline std::string bar(double share, std::size_t width, bool utf8) {
  return format_horizontal_bar(share, width, utf8);
}
inline std::string heading(const Terminal& terminal, std::string_view text) {
  return format_heading(terminal, text);
}
inline std::string wrapped(std::string_view text, std::size_t width, std::size_t indent = 0) {
  return wrap_text(text, width, indent);
}
inline constexpr auto& is_share SHARDSIM_ALIAS_OF(is_percentage_metric);
inline constexpr auto& process_terminal SHARDSIM_ALIAS_OF(detect_stdio_terminal);

}  // namespace shardsim
