#include "sim/records/sorted_records.h"

#include <fmt/format.h>
#include <sys/mman.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "sim/config/whole_file.h"
#include "sim/engine/error.h"

namespace shardsim {

SortedRecords::Store::~Store() {
  if (data_ != nullptr) ::munmap(data_, size_);
}

void SortedRecords::Store::add(std::string_view bytes) {
  constexpr std::size_t kAtOnce = std::size_t{1} << 20;
  unwritten_ += bytes;
  size_ += bytes.size();
  if (unwritten_.size() >= kAtOnce) write();
}

void SortedRecords::Store::write() {
  write_all(file_->get(), unwritten_, std::filesystem::temp_directory_path());
  unwritten_.clear();
}

void SortedRecords::Store::map() {
  write();
  if (size_ == 0) return;
  void* const data = ::mmap(nullptr, size_, PROT_READ | PROT_WRITE, MAP_SHARED, file_->get(), 0);
  if (data == MAP_FAILED) {
    throw RunError(
        fmt::format("the temporary file of sorted rows can't be read: {}", std::strerror(errno)));
  }
  data_ = static_cast<char*>(data);
}

std::span<SortedRecords::Place> SortedRecords::places() const {
  return {reinterpret_cast<Place*>(places_.data()), places_.size() / sizeof(Place)};
}

void SortedRecords::add(std::int64_t number, std::string_view bytes) {
  const Place place{number, bytes_.size(), bytes.size()};
  places_.add({reinterpret_cast<const char*>(&place), sizeof place});
  bytes_.add(bytes);
}

void SortedRecords::finish() {
  bytes_.map();
  places_.map();
  std::ranges::sort(places(), [this](const Place& a, const Place& b) {
    if (a.number != b.number) return a.number < b.number;
    return reversed_ ? a.at > b.at : a.at < b.at;
  });
}

bool SortedRecords::Reader::next(std::int64_t& number, std::string_view& bytes) {
  const std::span<const Place> all = records_->places();
  if (at_ == all.size()) return false;
  const Place& place = all[at_++];
  number = place.number;
  bytes = {records_->bytes_.data() + place.at, place.size};
  return true;
}

}  // namespace shardsim
