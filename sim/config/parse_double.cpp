#include "sim/config/parse_double.h"

#include <fast_float/fast_float.h>

#include <cmath>
#include <cstddef>
#include <system_error>

namespace shardsim {

std::optional<double> consume_double(std::string_view& text) {
  double number = 0;
  const auto read = fast_float::from_chars(text.data(), text.data() + text.size(), number);
  if (read.ec != std::errc{} || !std::isfinite(number)) return {};
  text.remove_prefix(static_cast<std::size_t>(read.ptr - text.data()));
  return number;
}

}  // namespace shardsim
