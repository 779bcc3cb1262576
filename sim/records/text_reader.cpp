#include "sim/records/text_reader.h"

#include <fmt/format.h>
#include <utf8cpp/utf8.h>

#include <algorithm>
#include <utility>

#include "sim/engine/error.h"

namespace shardsim {

namespace {

constexpr std::size_t kTextBlockBytes = std::size_t{64} * 1024;
constexpr std::string_view kUtf8Mark = "\xef\xbb\xbf";
constexpr std::string_view kLittleEndianMark = "\xff\xfe";
constexpr std::string_view kBigEndianMark = "\xfe\xff";

/// Removes the byte-order mark and returns it; empty if there is none.
std::string_view take_byte_order_mark(std::string& bytes) {
  for (const std::string_view mark : {kUtf8Mark, kLittleEndianMark, kBigEndianMark}) {
    if (!bytes.starts_with(mark)) continue;
    bytes.erase(0, mark.size());
    return mark;
  }
  return {};
}

bool is_utf16_mark(std::string_view mark) { return mark.size() == 2; }

char16_t utf16_unit_at(std::string_view bytes, std::size_t offset, std::string_view mark) {
  const std::size_t high = mark[0] == kBigEndianMark[0] ? 0 : 1;
  return static_cast<char16_t>(static_cast<unsigned char>(bytes[offset + high]) << 8 |
                               static_cast<unsigned char>(bytes[offset + 1 - high]));
}

std::uint64_t count_line_breaks(std::string_view text) {
  return static_cast<std::uint64_t>(std::ranges::count(text, '\n'));
}

/// Converts `text` in place. It starts on `line` of the file `name`; `units` is a buffer.
void convert_from_utf16(std::string& text, std::string_view mark, const std::string& name,
                        std::uint64_t line, std::u16string& units) {
  const bool is_truncated = text.size() % 2 != 0;
  units.resize(text.size() / 2);
  for (std::size_t i = 0; i < units.size(); ++i) units[i] = utf16_unit_at(text, 2 * i, mark);
  text.assign(3 * units.size(), '\0');  // a unit takes at most three bytes
  const auto invalid = [&](const char* cause) {
    return UsageError(Problem{.what = fmt::format("invalid UTF-16: {}", cause),
                              .instead = "export the file again, preferably as UTF-8",
                              .place = fmt::format("{}:{}", name, line + count_line_breaks(text))});
  };
  try {
    text.erase(utf8::utf16to8(units.begin(), units.end(), text.begin()), text.end());
  } catch (const utf8::exception&) {
    throw invalid("a surrogate lacks its partner");
  }
  if (is_truncated) throw invalid("the file ends within a character");
}

}  // namespace

TextReader::TextReader(const std::string& path, std::string name, Json json)
    : bytes_(path, std::move(name)), converts_json_(json == Json::as_table) {
  start_file();
}

void TextReader::rewind() {
  converts_json_ = json_ != nullptr;  // looking for JSON again would allocate
  bytes_.rewind();
  start_file();
}

void TextReader::start_file() {
  json_.reset();
  next_line_ = 1;
  block_.clear();
  append_bytes(kTextBlockBytes);
  mark_ = take_byte_order_mark(block_);
  decode_block();
  if (!converts_json_) return;
  // The table takes over the first block, and then reads the following ones.
  const std::string first = std::exchange(block_, {});
  json_ = JsonTable::try_create(
      first, name(), [this](char* to, std::size_t room) { return read_decoded(to, room); });
  if (!json_) block_ = first;
}

void TextReader::append_bytes(std::size_t size) {
  const std::size_t before = block_.size();
  block_.resize(before + size);
  block_.resize(before + bytes_.read(block_.data() + before, size));
}

void TextReader::decode_block() {
  at_ = 0;
  if (is_utf16_mark(mark_)) {
    const bool ends_in_lead_surrogate =
        block_.size() >= 2 && (utf16_unit_at(block_, block_.size() - 2, mark_) & 0xfc00) == 0xd800;
    if (ends_in_lead_surrogate) append_bytes(2);
    convert_from_utf16(block_, mark_, name(), next_line_, units_);
  }
  const std::size_t nul = block_.find('\0');
  next_line_ += count_line_breaks(std::string_view{block_}.substr(0, nul));
  if (nul == std::string::npos) return;
  throw UsageError(
      Problem{.what = "a NUL byte, so this is not a text file, or it is damaged",
              .instead = "save it as UTF-8, or as UTF-16 with a byte-order mark" +
                         command_advice("; `tr '\\0' '\\n'` turns NUL separators into line breaks"),
              .place = fmt::format("{}:{}", name(), next_line_)});
}

std::size_t TextReader::read(char* to, std::size_t room) {
  return json_ ? json_->read(to, room) : read_decoded(to, room);
}

std::size_t TextReader::read_decoded(char* to, std::size_t room) {
  if (at_ == block_.size()) {
    block_.clear();
    append_bytes(kTextBlockBytes);
    decode_block();
  }
  const std::size_t size = block_.copy(to, room, at_);
  at_ += size;
  return size;
}

std::string TextReader::encoding() const {
  if (json_) return json_->describe_format();
  return is_utf16_mark(mark_) ? "UTF-16" : "";
}

std::string convert_to_utf8(std::string text, const std::string& name) {
  const std::string_view mark = take_byte_order_mark(text);
  std::u16string units;
  if (is_utf16_mark(mark)) convert_from_utf16(text, mark, name, 1, units);
  return text;
}

}  // namespace shardsim
