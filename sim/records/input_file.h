#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace shardsim {

/// An open file descriptor, which the destructor closes.
class Descriptor {
 public:
  explicit Descriptor(int file) : file_(file) {}
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;
  ~Descriptor();
  int get() const { return file_; }

 private:
  int file_;
};

/// A new file without a name in the folder for temporary files. It is gone when its descriptor is
/// closed, even if the process is killed. Throws RunError where there can be none.
std::shared_ptr<const Descriptor> anonymous_temp_file();

/// A stream of bytes that can be read again from its start.
class ByteSource {
 public:
  ByteSource() = default;
  ByteSource(const ByteSource&) = delete;
  ByteSource& operator=(const ByteSource&) = delete;
  virtual ~ByteSource() = default;

  /// Fills `to` with `room` bytes, or with fewer at the end of the stream. Returns their number.
  virtual std::size_t read(char* to, std::size_t room) = 0;
  virtual void rewind() = 0;
};

/// Reads a user's file, and decompresses gzip and zstd. "-" is standard input. Each reader has its
/// own offset, and a pipe is spooled to a temporary file, so any input can be read repeatedly.
/// Throws RunError, which calls the file `name`, for unreadable files, devices such as /dev/zero
/// and known binary formats such as spreadsheets; throws UsageError for corrupt compressed data.
class InputFile {
 public:
  InputFile(const std::string& path, std::string name);

  /// Reads the next bytes: as many as there is room for, or fewer at the end of the file.
  std::size_t read(char* to, std::size_t room) { return source_->read(to, room); }
  void rewind() { source_->rewind(); }
  const std::string& name() const { return name_; }
  /// How many bytes the file has on disk.
  std::uint64_t size() const { return size_; }
  /// The uncompressed size; 0 if that is unknown.
  std::uint64_t plain_size() const { return compressed_ ? 0 : size_; }

 private:
  std::string name_;
  std::uint64_t size_{};
  bool compressed_{};
  std::unique_ptr<ByteSource> source_;
};

/// Where a file is that a config names: relative paths start from the config's folder.
std::string path_from(const std::string& folder, const std::string& file);

/// Whether there is certainly no file of this name.
bool is_missing(const std::string& path);

/// The XXH64 hash of a file's bytes as they are on disk, in 16 hexadecimal digits. Throws
/// UsageError where the file can't be read; the message calls the file `name`.
std::string hash_of_file(const std::string& path, const std::string& name);

// Compatibility aliases.
inline constexpr auto& nameless_file = anonymous_temp_file;
using ByteReader = InputFile;

}  // namespace shardsim
