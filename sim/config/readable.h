#pragma once

#include <cstdint>
#include <string>

namespace shardsim {

// These format numbers with three significant digits for display. NaN becomes "-" and infinity
// "inf", both without a unit.

/// Formats with thousands separators ("37,400"), rounded to a multiple of `round_to_multiple_of`.
std::string format_with_thousands_separators(double value, double round_to_multiple_of);

/// Rounds to at most `digits` significant digits, without trailing zeros: "2000", "0.0000116".
/// Unlike the format `g`, it uses an exponent only below 1e-9 and from 1e15.
std::string plain_number(double value, int digits = 6);

/// Like readable_count(), but without trailing zeros below 100: "1.5", "16", "2.00k".
std::string brief_count(double count);

std::string readable_us(double microseconds);  ///< "840us", "1.24ms", "3.10s", "unbounded"
std::string readable_count(double count);      ///< "950", "12.4k", "1.20M", "1.00G"
std::string readable_bytes(double bytes);      ///< "512 B", "4.00 KiB", "1.50 GiB"
enum class SizeUnits : std::uint8_t { binary, decimal };
/// "2.65 TiB" or "2.91 TB".
std::string readable_size(double bytes, SizeUnits units);
std::string readable_percent(double ratio);    ///< "12.4%", "0.031%"
std::string readable_ratio(double ratio);      ///< "1.27", "0.0910"
std::string readable_seconds(double seconds);  ///< "0.4s", "12s", "3m 20s", "1h 05m"

}  // namespace shardsim
