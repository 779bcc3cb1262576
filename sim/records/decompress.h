#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "sim/records/input_file.h"

namespace shardsim {

/// Whether a stream that begins with `head` is compressed by gzip or zstd.
bool is_compressed(std::string_view head);

/// Decompresses `source`, which begins with `head`. Concatenated gzip members and zstd frames are
/// one stream. Reading throws UsageError, which calls the file `name`, if the data is corrupt or
/// truncated, or if anything but zero padding follows the last gzip member.
std::unique_ptr<ByteSource> make_decompressor(std::unique_ptr<ByteSource> source,
                                              std::string_view head, const std::string& name);

}  // namespace shardsim
