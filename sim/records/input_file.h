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

/// Creates an unlinked file in the temporary directory. It disappears when its descriptor is
/// closed, even if the process is killed. Throws RunError on failure.
std::shared_ptr<const Descriptor> anonymous_temp_file();

/// A stream of bytes that can be read again from its start.
class ByteSource {
 public:
  ByteSource() = default;
  ByteSource(const ByteSource&) = delete;
  ByteSource& operator=(const ByteSource&) = delete;
  virtual ~ByteSource() = default;

  /// Reads `room` bytes into `to`, or fewer at the end of the stream. Returns the number read.
  virtual std::size_t read(char* to, std::size_t room) = 0;
  virtual void rewind() = 0;
};

/// Reads a user's file, and decompresses gzip and zstd. "-" is standard input. Each reader has its
/// own offset, and a pipe is spooled to a temporary file, so any input can be read repeatedly.
/// Throws RunError, which calls the file `name`, for unreadable files and devices such as
/// /dev/zero; throws UsageError for corrupt compressed data and binary formats such as archives.
class InputFile {
 public:
  InputFile(const std::string& path, std::string name);

  /// Reads `room` bytes into `to`, or fewer at the end of the file. Returns the number read.
  std::size_t read(char* to, std::size_t room) { return source_->read(to, room); }
  void rewind() { source_->rewind(); }
  const std::string& name() const { return name_; }
  /// How many bytes the file has on disk.
  std::uint64_t size() const { return size_; }
  /// The uncompressed size; 0 if that is unknown.
  std::uint64_t uncompressed_size() const { return compressed_ ? 0 : size_; }
  /// The share of the file's bytes that have been read, from 0 to 1.
  double fraction_read() const;

 private:
  std::string name_;
  std::uint64_t size_{};
  bool compressed_{};
  std::unique_ptr<ByteSource> source_;
  const ByteSource* file_{};  ///< the bottom layer of source_
};

/// Marks the part of a message about a file that names options or commands. Returns it unchanged,
/// except in the laboratory, which has neither and omits it.
std::string command_advice(std::string advice);

/// Resolves a path from a config against the config's folder. "-" is returned unchanged.
std::string resolve_data_file_path(const std::string& folder, const std::string& file);

/// Whether the file definitely does not exist; false for other errors, such as denied access.
bool is_file_missing(const std::string& path);

/// The XXH64 hash of a file's bytes as they are on disk, in 16 hexadecimal digits. Throws
/// UsageError where the file can't be read; the message calls the file `name`.
std::string hash_of_file(const std::string& path, const std::string& name);

}  // namespace shardsim
