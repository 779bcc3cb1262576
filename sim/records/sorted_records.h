#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "sim/records/input_file.h"

namespace shardsim {

/// Sorts byte records by an integer key. The records live in memory-mapped temporary files, so they
/// may exceed RAM.
class SortedRecords {
 public:
  /// Records with equal keys keep their insertion order, or the opposite order if `reversed`.
  explicit SortedRecords(bool reversed) : reversed_(reversed) {}

  void add(std::int64_t sort_key, std::string_view bytes);
  /// Sorts the records. Call it after the last add() and before creating a Reader.
  void sort_records();

  /// Iterates over the records in sorted order. Several readers may share the same records.
  class Reader {
   public:
    explicit Reader(std::shared_ptr<const SortedRecords> records) : records_(std::move(records)) {}
    bool next(std::int64_t& number, std::string_view& bytes);
    void rewind() { at_ = 0; }

   private:
    std::shared_ptr<const SortedRecords> records_;
    std::size_t at_{};
  };

 private:
  /// A temporary file that is written first, and then mapped into memory.
  class Store {
   public:
    Store() : file_(anonymous_temp_file()) {}
    Store(const Store&) = delete;
    Store& operator=(const Store&) = delete;
    ~Store();
    std::uint64_t size() const { return size_; }
    void add(std::string_view bytes);
    void map_into_memory();
    char* data() const { return data_; }

   private:
    void write();
    std::shared_ptr<const Descriptor> file_;
    std::string unwritten_{};
    std::uint64_t size_{};
    char* data_{};  ///< start of the memory mapping; null until the file is mapped
  };
  struct IndexEntry {
    std::int64_t number{};
    std::uint64_t at{};  ///< offset of the record in bytes_
    std::uint64_t size{};
  };
  std::span<IndexEntry> index_entries() const;

  bool reversed_;
  Store bytes_;
  Store index_;
};

}  // namespace shardsim
