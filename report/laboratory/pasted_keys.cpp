// Files, for a module that has none: the classes that read the command's files give the text that
// was pasted into the page.

#include "report/laboratory/pasted_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <utility>

#include "sim/cluster/types.h"
#include "sim/engine/error.h"
#include "sim/records/input_file.h"

namespace shardsim {

std::string& pasted_keys() {
  static std::string text;
  return text;
}

std::string command_advice(std::string) { return {}; }
bool is_file_missing(const std::string& path) { return path != "-"; }
std::string resolve_data_file_path(const std::string&, const std::string& file) { return file; }
std::string hash_of_file(const std::string&, const std::string&) {
  return fmt::format("{:016x}", xxhash_of_name(pasted_keys()));
}

namespace {

class PastedSource final : public ByteSource {
 public:
  std::size_t read(char* to, std::size_t room) override {
    const std::size_t size = std::min<std::size_t>(room, pasted_keys().size() - at_);
    std::memcpy(to, pasted_keys().data() + at_, size);
    at_ += size;
    return size;
  }
  void rewind() override { at_ = 0; }

 private:
  std::size_t at_{};
};

}  // namespace

InputFile::InputFile(const std::string& path, std::string name)
    : name_(std::move(name)),
      size_(pasted_keys().size()),
      source_(std::make_unique<PastedSource>()) {
  if (is_file_missing(path)) throw UsageError(name_ + ": the page cannot read files");
}

}  // namespace shardsim
