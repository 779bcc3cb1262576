#include "sim/records/file_read.h"

#include <fmt/format.h>

namespace shardsim {

std::string format_with_commas(std::uint64_t number) {
  std::string text = fmt::format("{}", number);
  for (std::size_t at = text.size(); at > 3;) text.insert(at -= 3, 1, ',');
  return text;
}

std::string format_count_with_noun(std::uint64_t number, const std::string& noun) {
  return format_with_commas(number) + " " + noun + (number == 1 ? "" : "s");
}

}  // namespace shardsim
