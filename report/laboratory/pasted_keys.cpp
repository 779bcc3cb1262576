// Files, for a module that has none: the classes that read the command's files give the text that
// was pasted into the page.

#include "report/laboratory/pasted_keys.h"

#include <fmt/core.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "sim/cluster/types.h"
#include "sim/records/text_reader.h"

namespace shardsim {

std::string& pasted_keys() {
  static std::string text;
  return text;
}

bool is_missing(const std::string&) { return false; }
std::string path_from(const std::string&, const std::string& file) { return file; }
std::string hash_of_file(const std::string&, const std::string&) {
  return fmt::format("{:016x}", xxhash_of_name(pasted_keys()));
}

void InputFile::Free::operator()(ZSTD_DCtx_s*) const {}
void InputFile::Free::operator()(gzFile_s*) const {}
InputFile::InputFile(const std::string&, std::string name)
    : name_(std::move(name)), size_(pasted_keys().size()) {}
std::size_t InputFile::read(char* to, std::size_t room) {
  const std::size_t size = std::min<std::size_t>(room, pasted_keys().size() - at_);
  std::memcpy(to, pasted_keys().data() + at_, size);
  at_ += size;
  return size;
}
void InputFile::rewind() { at_ = 0; }
std::uint64_t InputFile::plain_size() const { return size_; }

void TextReader::Close::operator()(void*) const {}
TextReader::TextReader(const std::string& path, std::string name) : bytes_(path, std::move(name)) {}
std::size_t TextReader::read(char* to, std::size_t room) { return bytes_.read(to, room); }
void TextReader::rewind() { bytes_.rewind(); }
std::string TextReader::encoding() const { return ""; }

}  // namespace shardsim
