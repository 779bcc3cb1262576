#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "sim/records/line_sample.h"

namespace shardsim::workloads {

/// The columns of a web server's log in the common log format of Apache and NCSA, or in a format
/// that adds fields at the end, such as the combined one: 10.0.0.1 - ann [05/Jan/2024:10:00:00
/// +0000] "GET /page?id=1 HTTP/1.1" 200 1977
inline constexpr std::array<std::string_view, 7> kWebLogColumns{"host", "user",   "time", "method",
                                                                "path", "status", "size"};

/// Splits a line into these columns. The path excludes the query string, and a missing size is 0.
/// The host is the client, also after a virtual host (www.example.com:80 10.0.0.1 - - [...) and at
/// the head of a proxy list (10.0.0.1, 192.0.2.7 - - [...). Returns false if the line has another
/// format or the client is ambiguous.
bool split_web_log_line(std::string_view line, std::span<std::string_view> fields);

/// The sample of a file that is an access log; nullopt for other files. A tenth of the sampled
/// lines suffices, because entries are unmistakable and a container's log mixes them with the
/// server's other output. Rewinds `lines`.
std::optional<LineSample> detect_web_log(LineReader& lines);

/// Converts a time such as "05/Jan/2024:10:00:00 +0000" to ns since 1970; nullopt if the text is
/// not a time or is before 1970.
std::optional<std::int64_t> parse_web_log_time_ns(std::string_view text);

}  // namespace shardsim::workloads
