#include "sim/records/input_file.h"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>
#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <map>
#include <mutex>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/config/readable.h"
#include "sim/config/whole_file.h"
#include "sim/engine/error.h"

namespace shardsim {

namespace {

constexpr std::size_t kBytesAtOnce = std::size_t{64} * 1024;
constexpr std::size_t kBlockOfPipe = std::size_t{1} << 20;
/// What comes through a pipe is kept, so a pipe without an end would fill the disk.
constexpr std::size_t kMostOfPipe = std::size_t{16} << 30;
/// A pipe that has sent so much without a line break sends no text.
constexpr std::size_t kEndlessLine = std::size_t{32} << 20;

struct Foreign {
  std::string_view begins;
  const char* what;
};
/// Files that people take for text, or have unpacked with another program until now.
constexpr std::array kForeign{
    Foreign{{"PK\x03\x04", 4},
            "a spreadsheet or a ZIP archive; save the sheet as CSV, or unpack it"},
    Foreign{{"\xd0\xcf\x11\xe0", 4}, "a spreadsheet (xls); save it as CSV"},
    Foreign{{"\xfd"
             "7zXZ",
             5},
            "compressed by xz; unpack it, or compress it by gzip or zstd"},
    Foreign{{"BZh91AY&SY", 10}, "compressed by bzip2; unpack it, or compress it by gzip or zstd"},
    Foreign{{"PAR1\x15", 5}, "a Parquet file; write it as CSV"},
    Foreign{{"SQLite format 3", 15}, "an SQLite database; write the table as CSV"},
};

/// pzstd begins its files with a frame that has only sizes in it, one of sixteen kinds.
bool is_zstd(std::string_view text) {
  return text.starts_with(std::string_view{"\x28\xb5\x2f\xfd", 4}) ||
         (text.size() >= 4 && (static_cast<unsigned char>(text[0]) & 0xf0) == 0x50 &&
          text.substr(1, 3) == std::string_view{"\x2a\x4d\x18", 3});
}

RunError unreadable(const std::string& name, int error) {
  return RunError(fmt::format("{}: can't be read: {}", name, std::strerror(error)));
}

/// Reads the next bytes; 0 at the end.
std::size_t read_some(const Descriptor& file, std::vector<char>& block, const std::string& name) {
  for (;;) {
    const ssize_t n = ::read(file.get(), block.data(), block.size());
    if (n >= 0) return static_cast<std::size_t>(n);
    if (errno != EINTR) throw unreadable(name, errno);
  }
}

/// Copies what comes through a pipe to a temporary file. The rest of an endless line is left out,
/// since whoever reads the lines refuses it.
std::shared_ptr<const Descriptor> kept(const Descriptor& pipe, const std::string& name) {
  auto copy = nameless_file();
  std::vector<char> block(kBlockOfPipe);
  std::size_t all = 0;
  bool lines = false;
  // Other programs need the folder, too.
  const std::filesystem::path folder = std::filesystem::temp_directory_path();
  const std::size_t most = std::min(kMostOfPipe, std::filesystem::space(folder).available / 2);
  while (const std::size_t n = read_some(pipe, block, name)) {
    const std::string_view text{block.data(), n};
    write_all(copy->get(), text, folder);
    lines = lines || text.find_first_of("\r\n") != text.npos;
    all += text.size();
    if (!lines && all > kEndlessLine) break;
    if (all > most) {
      throw RunError(
          fmt::format("{}: more than {} came through the pipe, and {} has no room for more; write "
                      "it to a file",
                      name, readable_bytes(static_cast<double>(most)), folder.string()));
    }
  }
  return copy;
}

/// What was read from pipes before, in this process.
struct KeptPipes {
  std::mutex one_at_a_time{};
  std::map<std::pair<dev_t, ino_t>, std::shared_ptr<const Descriptor>> copies{};
};
KeptPipes& kept_pipes() {
  static KeptPipes pipes;
  return pipes;
}

/// What comes through a pipe, which `open` opens. That happens once: a second time, a named pipe
/// would wait for another writer.
template <class Open>
std::shared_ptr<const Descriptor> kept_once(const struct stat& status, const std::string& name,
                                            const Open& open) {
  KeptPipes& pipes = kept_pipes();
  const std::lock_guard lock{pipes.one_at_a_time};
  std::shared_ptr<const Descriptor>& copy = pipes.copies[{status.st_dev, status.st_ino}];
  if (!copy) copy = kept(*open(), name);
  // Each reader has a place of its own in the copy.
  const std::string path = fmt::format("/proc/self/fd/{}", copy->get());
  auto again = std::make_shared<const Descriptor>(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (again->get() < 0) throw unreadable(name, errno);
  return again;
}

std::shared_ptr<const Descriptor> opened(const std::string& path, const std::string& name) {
  const bool standard_input = path == "-" || path == "/dev/stdin";
  const auto open = [&] {
    return std::make_shared<const Descriptor>(standard_input
                                                  ? ::fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, 3)
                                                  : ::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  };
  struct stat status {};
  if (!standard_input && ::stat(path.c_str(), &status) == 0 && S_ISFIFO(status.st_mode)) {
    return kept_once(status, name, open);
  }
  std::shared_ptr<const Descriptor> file = open();
  if (file->get() < 0 || ::fstat(file->get(), &status) != 0) {
    throw RunError(errno == ENOENT
                       ? fmt::format("{}: there is no such file", name)
                       : fmt::format("{}: can't be opened: {}", name, std::strerror(errno)));
  }
  if (S_ISREG(status.st_mode)) {
    mark_as_read(status);
    return file;
  }
  if (S_ISDIR(status.st_mode)) throw RunError(fmt::format("{}: is a folder, not a file", name));
  if (S_ISFIFO(status.st_mode) || S_ISSOCK(status.st_mode) || ::isatty(file->get()) == 1) {
    return kept_once(status, name, [&] { return file; });
  }
  throw RunError(fmt::format("{}: is a device, not a file: it may have no end", name));
}

}  // namespace

Descriptor::~Descriptor() {
  if (file_ >= 0) ::close(file_);
}

std::shared_ptr<const Descriptor> nameless_file() {
  std::error_code unknown;
  const std::filesystem::path folder = std::filesystem::temp_directory_path(unknown);
  std::string name = (folder / "shardsim-XXXXXX").string();
  auto file = std::make_shared<const Descriptor>(::mkostemp(name.data(), O_CLOEXEC));
  if (file->get() < 0) {
    throw RunError(
        fmt::format("{}: there can be no temporary file: {} (TMPDIR names another "
                    "folder)",
                    folder.string(), std::strerror(errno)));
  }
  ::unlink(name.c_str());
  return file;
}

void InputFile::Free::operator()(ZSTD_DCtx_s* z) const { ZSTD_freeDCtx(z); }
void InputFile::Free::operator()(gzFile_s* z) const { gzclose_r(z); }

InputFile::InputFile(const std::string& path, std::string name)
    : name_(std::move(name)), block_(kBytesAtOnce) {
  const std::shared_ptr<const Descriptor> file = opened(path, name_);
  struct stat status {};
  if (::fstat(file->get(), &status) == 0) size_ = static_cast<std::uint64_t>(status.st_size);
  gzip_.reset(gzdopen(::fcntl(file->get(), F_DUPFD_CLOEXEC, 3), "rb"));
  if (!gzip_) throw unreadable(name_, errno);
  gzbuffer(gzip_.get(), kBytesAtOnce);
  begin();
}

void InputFile::begin() {
  at_ = 0;
  end_ = 0;
  end_ = read_gzip(block_.data(), block_.size());
  const std::string_view text{block_.data(), end_};
  for (const Foreign& f : kForeign) {
    if (text.starts_with(f.begins)) throw RunError(fmt::format("{}: is {}", name_, f.what));
  }
  within_frame_ = false;
  zstd_.reset(is_zstd(text) ? ZSTD_createDCtx() : nullptr);
}

void InputFile::rewind() {
  gzrewind(gzip_.get());
  begin();
}

std::uint64_t InputFile::plain_size() const {
  return !zstd_ && gzdirect(gzip_.get()) == 1 ? size_ : 0;
}

std::size_t InputFile::read(char* to, std::size_t room) {
  return zstd_ ? read_zstd(to, room) : read_gzip(to, room);
}

std::size_t InputFile::read_gzip(char* to, std::size_t room) {
  std::size_t all = std::min(room, end_ - at_);
  std::memcpy(to, block_.data() + at_, all);
  at_ += all;
  while (all < room) {
    const int n = gzread(gzip_.get(), to + all, static_cast<unsigned>(room - all));
    if (n > 0) {
      all += static_cast<std::size_t>(n);
      continue;
    }
    int error = Z_OK;
    const char* const why = gzerror(gzip_.get(), &error);
    if (error == Z_ERRNO) throw unreadable(name_, errno);
    if (error == Z_BUF_ERROR) {
      throw UsageError(fmt::format("{}: the compressed data breaks off", name_));
    }
    if (error < 0)
      throw UsageError(fmt::format("{}: the compressed data is damaged: {}", name_, why));
    break;
  }
  return all;
}

std::size_t InputFile::read_zstd(char* to, std::size_t room) {
  ZSTD_outBuffer out{to, room, 0};
  while (out.pos < out.size) {
    if (at_ == end_) {
      end_ = 0;  // so that nothing of the block is taken again
      at_ = 0;
      end_ = read_gzip(block_.data(), block_.size());
    }
    if (end_ == 0 && !within_frame_) break;
    ZSTD_inBuffer in{block_.data(), end_, at_};
    const std::size_t before = out.pos;
    const std::size_t wants = ZSTD_decompressStream(zstd_.get(), &out, &in);
    at_ = in.pos;
    if (ZSTD_isError(wants) != 0) {
      throw UsageError(
          fmt::format("{}: the compressed data is damaged: {}", name_, ZSTD_getErrorName(wants)));
    }
    within_frame_ = wants != 0;
    if (end_ == 0 && within_frame_ && out.pos == before) {
      throw UsageError(fmt::format("{}: the compressed data breaks off", name_));
    }
  }
  return out.pos;
}

std::string path_from(const std::string& folder, const std::string& file) {
  return file == "-" ? file : (std::filesystem::path{folder} / file).lexically_normal().string();
}

bool is_missing(const std::string& path) {
  std::error_code unknown;
  return std::filesystem::status(path, unknown).type() == std::filesystem::file_type::not_found;
}

std::string hash_of_file(const std::string& path, const std::string& name) {
  const std::unique_ptr<XXH64_state_t, XXH_errorcode (*)(XXH64_state_t*)> state{XXH64_createState(),
                                                                                &XXH64_freeState};
  XXH64_reset(state.get(), 0);
  try {
    const std::shared_ptr<const Descriptor> file = opened(path, name);
    std::vector<char> block(kBytesAtOnce);
    while (const std::size_t n = read_some(*file, block, name)) {
      XXH64_update(state.get(), block.data(), n);
    }
  } catch (const RunError& e) {
    throw UsageError(e.what());
  }
  return fmt::format("{:016x}", XXH64_digest(state.get()));
}

}  // namespace shardsim
