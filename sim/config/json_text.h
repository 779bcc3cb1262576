#pragma once

#include <string>

namespace shardsim {

/// Serializes a nlohmann::json, replacing invalid UTF-8, which names, paths and trace rows may
/// contain. The default dump() would throw on such bytes and lose the result of a run.
template <class Json>
std::string json_text(const Json& json, int indent = -1) {
  return json.dump(indent, ' ', false, Json::error_handler_t::replace);
}

}  // namespace shardsim
