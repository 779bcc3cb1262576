#include "sim/cluster/key_names.h"

#include <fmt/format.h>

#include "sim/config/unicode.h"

namespace shardsim {

namespace {

constexpr std::string_view kPlaceholderStart = "<key ";

}  // namespace

std::string KeyNames::reveal(std::string_view text) const {
  const std::lock_guard lock{mutex_};
  std::string revealed;
  for (;;) {
    const std::size_t begin = text.find(kPlaceholderStart);
    const std::size_t last = begin == text.npos ? begin : text.find('>', begin);
    if (last == text.npos) return revealed.append(text);
    const auto found = by_placeholder_.find(text.substr(begin, last + 1 - begin));
    if (found != by_placeholder_.end() && found->second) {
      revealed.append(text.substr(0, begin)).append(*found->second);
      text.remove_prefix(last + 1);
    } else {
      revealed.append(text.substr(0, begin + 1));
      text.remove_prefix(begin + 1);
    }
  }
}

bool keeps_key_names(const KeyNames* names) { return names != nullptr && names->are_kept_; }

std::string key_label(KeyNames* names, std::uint64_t index, std::string_view name) {
  std::string printable = escape_invalid_utf8(name);
  if (keeps_key_names(names)) return printable;
  std::string placeholder = fmt::format("{}{}>", kPlaceholderStart, index + 1);
  if (names == nullptr) return placeholder;
  const std::lock_guard lock{names->mutex_};
  std::optional<std::string>& known =
      names->by_placeholder_.try_emplace(placeholder, printable).first->second;
  if (known != printable) known.reset();
  return placeholder;
}

bool has_key_placeholder(std::string_view text) {
  return text.find(kPlaceholderStart) != text.npos;
}

}  // namespace shardsim
