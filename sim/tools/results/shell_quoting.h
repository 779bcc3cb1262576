#pragma once

#include <string>
#include <string_view>

namespace shardsim {

/// Quotes a text, if necessary, so that a shell reads it as one word.
std::string quote_for_shell(std::string_view text);

}  // namespace shardsim
