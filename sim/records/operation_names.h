#pragma once

#include <cstdint>
#include <string_view>

namespace shardsim {

/// What an operation does to the data. A delete is an update.
enum class OperationEffect : std::uint8_t { unknown, read, insert, update };

/// The effect that an operation's name states. The name is a Redis command, or begins with an HTTP
/// method or SQL verb, or contains a verb such as get, create or cancel; the first verb counts.
/// Words that are also nouns, such as post, count only if the name has no other verb.
OperationEffect classify_operation_by_name(std::string_view name);

/// Whether the whole name is a Redis command, an HTTP method, an SQL verb or an operation of YCSB,
/// so that its effect is known rather than inferred from one of its words.
bool is_standard_operation_name(std::string_view name);

/// The operation of a key-value store with the same effect: "get", "put", or empty if unknown.
std::string_view map_to_get_or_put(std::string_view name);

}  // namespace shardsim
