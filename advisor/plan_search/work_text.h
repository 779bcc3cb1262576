#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace shardsim {

inline constexpr std::size_t kMaxNamesInWorkItem = 5;

inline void add_work_text_once(std::vector<std::string>& texts, std::string text) {
  if (!std::ranges::contains(texts, text)) texts.push_back(std::move(text));
}

/// "a", "a and b", "a, b, c, d, e and 7 more".
inline std::string work_name_list(std::vector<std::string> names) {
  if (names.size() == 1) return names[0];
  std::string last = names.back();
  if (names.size() > kMaxNamesInWorkItem + 1) {
    last = fmt::format("{} more", names.size() - kMaxNamesInWorkItem);
    names.resize(kMaxNamesInWorkItem + 1);
  }
  names.pop_back();
  return fmt::format("{} and {}", fmt::join(names, ", "), last);
}

}  // namespace shardsim
