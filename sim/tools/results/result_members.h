#pragma once

#include <optional>
#include <string_view>

// Reads single members from the text of a result file, without parsing all of it.

namespace shardsim {

/// The text of a member of a JSON object, byte for byte; nullopt if there is no
/// such member. `json_object_text` may be incomplete after that member.
std::optional<std::string_view> member_text(std::string_view json_object_text,
                                            std::string_view member_name);

/// Whether a file's text is a result rather than a config.
bool is_result_json(std::string_view json);

/// The model version (see version.h) in the text of a result file.
int model_version_of(std::string_view result);

}  // namespace shardsim
