#include "sim/records/sorted_records.h"

#include <fmt/format.h>
#include <sys/mman.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "sim/engine/error.h"
#include "sim/records/whole_file.h"

namespace shardsim {

SortedRecords::Store::~Store() {
  if (data_ != nullptr) ::munmap(data_, size_);
}

void SortedRecords::Store::add(std::string_view bytes) {
  constexpr std::size_t kFlushBytes = std::size_t{1} << 20;
  unwritten_ += bytes;
  size_ += bytes.size();
  if (unwritten_.size() >= kFlushBytes) write();
}

void SortedRecords::Store::write() {
  write_all(file_->get(), unwritten_, std::filesystem::temp_directory_path());
  unwritten_.clear();
}

void SortedRecords::Store::map_into_memory() {
  write();
  if (size_ == 0) return;
  void* const data = ::mmap(nullptr, size_, PROT_READ | PROT_WRITE, MAP_SHARED, file_->get(), 0);
  if (data == MAP_FAILED) {
    throw RunError(
        fmt::format("the temporary file of sorted rows can't be read: {}", std::strerror(errno)));
  }
  data_ = static_cast<char*>(data);
}

std::span<SortedRecords::IndexEntry> SortedRecords::index_entries() const {
  return {reinterpret_cast<IndexEntry*>(index_.data()), index_.size() / sizeof(IndexEntry)};
}

void SortedRecords::add(std::int64_t sort_key, std::string_view bytes) {
  const IndexEntry entry{sort_key, bytes_.size(), bytes.size()};
  index_.add({reinterpret_cast<const char*>(&entry), sizeof entry});
  bytes_.add(bytes);
}

void SortedRecords::sort_records() {
  bytes_.map_into_memory();
  index_.map_into_memory();
  std::ranges::sort(index_entries(), [this](const IndexEntry& a, const IndexEntry& b) {
    if (a.number != b.number) return a.number < b.number;
    return reversed_ ? a.at > b.at : a.at < b.at;
  });
}

bool SortedRecords::Reader::next(std::int64_t& number, std::string_view& bytes) {
  const std::span<const IndexEntry> all = records_->index_entries();
  if (at_ == all.size()) return false;
  const IndexEntry& entry = all[at_++];
  number = entry.number;
  bytes = {records_->bytes_.data() + entry.at, entry.size};
  return true;
}

}  // namespace shardsim
