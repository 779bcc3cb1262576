#include "sim/records/input_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <map>
#include <mutex>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/config/readable.h"
#include "sim/engine/error.h"
#include "sim/engine/shared_values.h"
#include "sim/records/decompress.h"
#include "sim/records/whole_file.h"

namespace shardsim {

namespace {

constexpr std::size_t kFileHashBlockBytes = std::size_t{64} * 1024;
constexpr std::size_t kPipeBlockBytes = std::size_t{1} << 20;
/// Piped input is spooled to disk, so it needs a limit: an endless pipe would fill the disk.
constexpr std::size_t kMaxPipeBytes = std::size_t{16} << 30;
/// Piped input with this many bytes and no line break is not text.
constexpr std::size_t kMaxPipeBytesWithoutNewline = std::size_t{32} << 20;

struct UnsupportedFormat {
  std::string_view magic;
  const char* what;
  std::size_t offset{};
};
constexpr const char* kTarArchive = "a tar archive, not a text file; unpack it";
constexpr const char* kMarkup =
    "an HTML or XML document, as from a failed download; write the data as CSV";
/// Magic numbers of the formats that users are likely to pass by mistake.
constexpr std::array kUnsupportedFormats{
    UnsupportedFormat{{"PK\x03\x04", 4},
                      "a spreadsheet or a ZIP archive; save the sheet as CSV, or unpack it"},
    UnsupportedFormat{{"\xd0\xcf\x11\xe0", 4}, "a spreadsheet (xls); save it as CSV"},
    UnsupportedFormat{{"\xfd"
                       "7zXZ",
                       5},
                      "compressed by xz; unpack it, or compress it by gzip or zstd"},
    UnsupportedFormat{{"BZh91AY&SY", 10},
                      "compressed by bzip2; unpack it, or compress it by gzip or zstd"},
    UnsupportedFormat{{"PAR1\x15", 5}, "a Parquet file; write it as CSV"},
    UnsupportedFormat{{"SQLite format 3", 15}, "an SQLite database; write the table as CSV"},
    UnsupportedFormat{"%PDF-", "a PDF document; write the data as CSV"},
    UnsupportedFormat{"{\\rtf", "an RTF document; save it as plain text"},
    UnsupportedFormat{"<!DOCTYPE", kMarkup},
    UnsupportedFormat{"<!doctype", kMarkup},
    UnsupportedFormat{"<html", kMarkup},
    UnsupportedFormat{"<?xml", kMarkup},
    UnsupportedFormat{"version https://git-lfs", "a Git LFS pointer; `git lfs pull` gets the data"},
    UnsupportedFormat{{"ustar\0", 6}, kTarArchive, 257},    // POSIX
    UnsupportedFormat{{"ustar  \0", 8}, kTarArchive, 257},  // GNU
};

RunError unreadable_file_error(const std::string& name, int error) {
  return RunError(fmt::format("{}: can't be read: {}", name, std::strerror(error)));
}

/// Reads one block, retrying on EINTR. Returns 0 at the end of the file.
std::size_t read_file_block(const Descriptor& file, std::vector<char>& block,
                            const std::string& name) {
  for (;;) {
    const ssize_t n = ::read(file.get(), block.data(), block.size());
    if (n >= 0) return static_cast<std::size_t>(n);
    if (errno != EINTR) throw unreadable_file_error(name, errno);
  }
}

/// Spools a pipe to a temporary file. Stops early on an endless line, which LineReader rejects
/// anyway.
std::shared_ptr<const Descriptor> spool_pipe(const Descriptor& pipe, const std::string& name) {
  auto copy = anonymous_temp_file();
  std::vector<char> block(kPipeBlockBytes);
  std::size_t all = 0;
  bool lines = false;
  // Leave half of the temporary directory's free space to other programs.
  const std::filesystem::path folder = std::filesystem::temp_directory_path();
  const std::size_t max_bytes =
      std::min(kMaxPipeBytes, std::filesystem::space(folder).available / 2);
  while (const std::size_t n = read_file_block(pipe, block, name)) {
    const std::string_view text{block.data(), n};
    write_all(copy->get(), text, folder);
    lines = lines || text.find_first_of("\r\n") != text.npos;
    all += text.size();
    if (!lines && all > kMaxPipeBytesWithoutNewline) break;
    if (all > max_bytes) {
      throw RunError(
          fmt::format("{}: more than {} came through the pipe, and {} has no room for more; write "
                      "it to a file",
                      name, readable_bytes(static_cast<double>(max_bytes)), folder.string()));
    }
  }
  return copy;
}

/// The pipes that this process has already spooled, by device and inode.
struct SpooledPipes {
  std::mutex mutex{};
  std::map<std::pair<dev_t, ino_t>, std::shared_ptr<const Descriptor>> copies{};
};
SpooledPipes& spooled_pipes() {
  static SpooledPipes pipes;
  return pipes;
}

/// The spooled copy of the pipe that `open` opens. Each pipe is opened only once, because reopening
/// a named pipe would block until another writer appears.
template <class Open>
std::shared_ptr<const Descriptor> spool_pipe_once(const struct stat& status,
                                                  const std::string& name, const Open& open) {
  SpooledPipes& pipes = spooled_pipes();
  const std::lock_guard lock{pipes.mutex};
  std::shared_ptr<const Descriptor>& copy = pipes.copies[{status.st_dev, status.st_ino}];
  if (!copy) copy = spool_pipe(*open(), name);
  return copy;
}

/// Reads a regular file from `start` on. It uses pread(), because all readers of standard input or
/// of a spooled pipe share one descriptor offset.
class FileSource final : public ByteSource {
 public:
  FileSource(std::shared_ptr<const Descriptor> file, off_t start, std::string name)
      : file_(std::move(file)), name_(std::move(name)), start_(start), offset_(start) {}

  std::size_t read(char* to, std::size_t room) override {
    std::size_t size = 0;
    while (size < room) {
      const ssize_t n = ::pread(file_->get(), to + size, room - size, offset_);
      if (n == 0) break;
      if (n < 0 && errno == EINTR) continue;
      if (n < 0) throw unreadable_file_error(name_, errno);
      size += static_cast<std::size_t>(n);
      offset_ += n;
    }
    return size;
  }
  void rewind() override { offset_ = start_; }
  off_t bytes_read() const { return offset_ - start_; }

  std::uint64_t size() const {
    struct stat status{};
    if (::fstat(file_->get(), &status) != 0) return 0;
    return static_cast<std::uint64_t>(std::max<off_t>(0, status.st_size - start_));
  }

  /// A cache key that changes whenever the file does. Empty if the file was modified just now:
  /// timestamps may be as coarse as two seconds, so a second write could go unnoticed.
  std::string version() const {
    constexpr std::time_t kSettledAfterS = 3;
    struct stat status{};
    if (::fstat(file_->get(), &status) != 0 ||
        std::max(status.st_mtime, status.st_ctime) + kSettledAfterS > std::time(nullptr))
      return {};
    return fmt::format("{} {} {} {} {} {}", status.st_dev, status.st_ino, start_, status.st_size,
                       status.st_mtime, status.st_ctime);
  }

 private:
  std::shared_ptr<const Descriptor> file_;
  std::string name_;
  off_t start_;
  off_t offset_;
};

/// The first bytes of a stream, enough for any magic number. Rewinds the stream.
std::string magic_bytes(ByteSource& source) {
  std::string head(512, '\0');
  head.resize(source.read(head.data(), head.size()));
  source.rewind();
  return head;
}

std::unique_ptr<FileSource> open_file_source(const std::string& path, const std::string& name) {
  const bool standard_input = path == "-" || path == "/dev/stdin";
  const auto open = [&] {
    return std::make_shared<const Descriptor>(standard_input
                                                  ? ::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 3)
                                                  : ::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  };
  struct stat status{};
  if (!standard_input && ::stat(path.c_str(), &status) == 0 && S_ISFIFO(status.st_mode)) {
    return std::make_unique<FileSource>(spool_pipe_once(status, name, open), 0, name);
  }
  std::shared_ptr<const Descriptor> file = open();
  if (file->get() < 0 || ::fstat(file->get(), &status) != 0) {
    throw RunError(errno == ENOENT
                       ? fmt::format("{}: there is no such file", name)
                       : fmt::format("{}: can't be opened: {}", name, std::strerror(errno)));
  }
  if (S_ISREG(status.st_mode)) {
    protect_input_file(status);
    // An earlier program may have consumed the beginning of standard input.
    const off_t start = std::max<off_t>(0, ::lseek(file->get(), 0, SEEK_CUR));
    return std::make_unique<FileSource>(std::move(file), start, name);
  }
  if (S_ISDIR(status.st_mode)) throw RunError(fmt::format("{}: is a folder, not a file", name));
  if (S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode) || ::isatty(file->get()) == 1) {
    return std::make_unique<FileSource>(spool_pipe_once(status, name, [&] { return file; }), 0,
                                        name);
  }
  throw RunError(fmt::format("{}: is a device, not a file: it may have no end", name));
}

std::string hash_of_bytes(ByteSource& source) {
  const std::unique_ptr<XXH64_state_t, XXH_errorcode (*)(XXH64_state_t*)> state{XXH64_createState(),
                                                                                &XXH64_freeState};
  XXH64_reset(state.get(), 0);
  std::vector<char> block(kFileHashBlockBytes);
  while (const std::size_t n = source.read(block.data(), block.size()))
    XXH64_update(state.get(), block.data(), n);
  return fmt::format("{:016x}", XXH64_digest(state.get()));
}

}  // namespace

Descriptor::~Descriptor() {
  if (file_ >= 0) ::close(file_);
}

std::shared_ptr<const Descriptor> anonymous_temp_file() {
  std::error_code unknown;
  const std::filesystem::path folder = std::filesystem::temp_directory_path(unknown);
  std::string name = (folder / "shardsim-XXXXXX").string();
  auto file = std::make_shared<const Descriptor>(::mkostemp(name.data(), O_CLOEXEC));
  if (file->get() < 0) {
    throw RunError(
        fmt::format("{}: can't create a temporary file: {} (set TMPDIR to use another folder)",
                    folder.string(), std::strerror(errno)));
  }
  ::unlink(name.c_str());
  return file;
}

InputFile::InputFile(const std::string& path, std::string name) : name_(std::move(name)) {
  std::unique_ptr<FileSource> file = open_file_source(path, name_);
  size_ = file->size();
  file_ = file.get();
  source_ = std::move(file);
  std::string head = magic_bytes(*source_);
  // A download may compress a compressed file again. The limit stops self-reproducing archives.
  constexpr int kMaxLayers = 2;
  for (int layer = 0; layer < kMaxLayers && is_compressed(head); ++layer) {
    source_ = make_decompressor(std::move(source_), head, name_);
    compressed_ = true;
    head = magic_bytes(*source_);
  }
  for (const UnsupportedFormat& f : kUnsupportedFormats) {
    if (head.size() > f.offset && head.compare(f.offset, f.magic.size(), f.magic) == 0)
      throw UsageError(fmt::format("{}: is {}", name_, f.what));
  }
}

double InputFile::fraction_read() const {
  const auto bytes = static_cast<double>(static_cast<const FileSource*>(file_)->bytes_read());
  return std::min(1.0, bytes / static_cast<double>(std::max<std::uint64_t>(size_, 1)));
}

std::string command_advice(std::string advice) { return advice; }

std::string resolve_data_file_path(const std::string& folder, const std::string& file) {
  return file == "-" ? file : (std::filesystem::path{folder} / file).lexically_normal().string();
}

bool is_file_missing(const std::string& path) {
  std::error_code unknown;
  return std::filesystem::status(path, unknown).type() == std::filesystem::file_type::not_found;
}

std::string hash_of_file(const std::string& path, const std::string& name) {
  try {
    const std::unique_ptr<FileSource> file = open_file_source(path, name);
    std::string version = file->version();
    if (version.empty()) return hash_of_bytes(*file);
    static SharedValues<std::string> hashes{64};
    return *hashes.get(std::move(version),
                       [&] { return std::make_shared<std::string>(hash_of_bytes(*file)); });
  } catch (const RunError& e) {
    throw UsageError(e.what());
  }
}

}  // namespace shardsim
