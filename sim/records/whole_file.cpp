#include "sim/records/whole_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <cstring>
#include <fstream>
#include <mutex>
#include <optional>
#include <set>
#include <utility>

#include "sim/engine/error.h"

namespace shardsim {

namespace {

/// Whether the path still leads to the open file. Another process may have removed or replaced it
/// since it was opened.
bool path_refers_to_open_file(const std::filesystem::path& path, int file_descriptor) {
  struct stat opened{};
  struct stat info{};
  return ::fstat(file_descriptor, &opened) == 0 && ::lstat(path.c_str(), &info) == 0 &&
         opened.st_dev == info.st_dev && opened.st_ino == info.st_ino;
}

[[noreturn]] void throw_write_error(const std::filesystem::path& path, int error) {
  throw make_write_error(path, error);
}

void make_folder(const std::filesystem::path& folder,
                 const std::filesystem::path& path_for_errors) {
  if (folder.empty()) return;
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) throw_write_error(path_for_errors, error.value());
}

/// The input files of the current command, by device and inode.
struct InputFileSet {
  std::mutex mutex{};
  std::set<std::pair<dev_t, ino_t>> files{};
};
InputFileSet& protected_input_files() {
  static InputFileSet read;
  return read;
}

void throw_if_input_file(const std::filesystem::path& path) {
  struct stat info{};
  if (::stat(path.c_str(), &info) != 0) return;
  InputFileSet& read = protected_input_files();
  const std::lock_guard lock{read.mutex};
  if (!read.files.contains({info.st_dev, info.st_ino})) return;
  throw UsageError(fmt::format(
      "{}: refusing to overwrite an input file of this command; choose another output path",
      path.string()));
}

/// A new file may get the inode of an input file that was deleted after it was read.
void unprotect_inode_of(int new_file_descriptor) {
  struct stat info{};
  if (::fstat(new_file_descriptor, &info) != 0) return;
  InputFileSet& read = protected_input_files();
  const std::lock_guard lock{read.mutex};
  read.files.erase({info.st_dev, info.st_ino});
}

/// The descriptor of stdout or stderr if the path is a link to it, such as /dev/stdout; else -1.
int standard_stream_at(const std::filesystem::path& path) {
  struct stat target{};
  std::error_code unknown;
  if (!std::filesystem::is_symlink(path, unknown) || ::stat(path.c_str(), &target) != 0) return -1;
  for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) {
    struct stat open{};
    if (::fstat(stream, &open) == 0 && open.st_dev == target.st_dev && open.st_ino == target.st_ino)
      return stream;
  }
  return -1;
}

void write_in_place(const std::filesystem::path& path, std::string_view text) {
  // If the stream goes to a file, a second descriptor would have its own offset.
  if (const int stream = standard_stream_at(path); stream >= 0)
    return write_all(stream, text, path);
  struct Descriptor {
    int file;
    ~Descriptor() {
      if (file >= 0) ::close(file);
    }
  };
  const Descriptor special{::open(path.c_str(), O_WRONLY | O_CLOEXEC)};
  if (special.file < 0) throw_write_error(path, errno);
  write_all(special.file, text, path);
}

/// A temporary file is named .shardsim-draft-NUMBER@PID@HOST, which is unique on a shared disk.
constexpr std::string_view kTempFilePrefix = ".shardsim-draft-";

std::string host_name() {
  std::array<char, 128> name{};
  ::gethostname(name.data(), name.size() - 1);
  std::ranges::replace(name, '/', '_');
  return name.data();
}

/// Whether the writer of an unlocked temporary file may still run. Locks are local to one host on
/// some shared file systems (NFS with nolock, Lustre with localflock), so a free lock is no proof.
bool temp_file_writer_may_run(const std::filesystem::path& temp) {
  std::error_code unknown;
  const auto written = std::filesystem::last_write_time(temp, unknown);
  if (std::filesystem::file_time_type::clock::now() - std::chrono::hours{1} > written) return false;
  const std::string name = temp.filename().string();
  const std::size_t at = name.find('@');
  if (at == name.npos) return false;  // the 0.1 name format has no PID
  pid_t process = 0;
  const char* const host = std::from_chars(&name[at + 1], &name[name.size()], process).ptr;
  if (process <= 0 || host != "@" + host_name()) return true;
  return ::kill(process, 0) == 0 || errno == EPERM;
}

/// A temporary file that is renamed over the target in the same folder. It is locked while being
/// written, and the destructor deletes it unless it was renamed.
class TempOutputFile {
 public:
  /// Error messages name the final file, `reported`, rather than the temporary one.
  TempOutputFile(const std::filesystem::path& folder, std::filesystem::path reported)
      : reported_(std::move(reported)) {
    static std::atomic<std::uint32_t> counter{0};
    int error = EEXIST;
    // Containers may share a host name and a process id, so try numbers until a name is free.
    while (error == EEXIST || error == EWOULDBLOCK) {
      const std::string name =
          fmt::format("{}{}@{}@{}", kTempFilePrefix, counter++, ::getpid(), host_name());
      file_.emplace(folder / name, O_WRONLY | O_CREAT | O_EXCL);
      error = file_->error();
    }
    if (error != 0) throw_write_error(reported_, error);
    unprotect_inode_of(file_->descriptor());
  }
  TempOutputFile(const TempOutputFile&) = delete;
  TempOutputFile& operator=(const TempOutputFile&) = delete;
  ~TempOutputFile() {
    if (!finished_) ::unlink(file_->path().c_str());
  }
  void write(std::string_view text) { write_all(file_->descriptor(), text, reported_); }
  void sync_to_disk() const {
    // Some file systems report a full disk only here.
    if (::fsync(file_->descriptor()) != 0 && errno != EINVAL && errno != EROFS)
      throw_write_error(reported_, errno);
  }
  void rename_to(const std::filesystem::path& final) {
    if (::rename(file_->path().c_str(), final.c_str()) != 0) throw_write_error(reported_, errno);
    finished_ = true;
  }

 private:
  std::filesystem::path reported_;
  std::optional<LockedFile> file_;
  bool finished_{};
};

/// The path that last_written_path() returns. Intentionally leaked, because an interrupt may arrive
/// during process exit.
struct LastFile {
  std::mutex mutex;
  std::string path;
};
LastFile& last_written_file_state() {
  static LastFile& last = *new LastFile;
  return last;
}

/// Removes the temporary files of writers that were killed.
void remove_stale_temp_files(const std::filesystem::path& folder) {
  std::error_code error;
  for (std::filesystem::directory_iterator at{folder.empty() ? "." : folder, error}, end;
       !error && at != end; at.increment(error)) {
    if (!at->path().filename().native().starts_with(kTempFilePrefix)) continue;
    if (temp_file_writer_may_run(at->path())) continue;
    const LockedFile temp{at->path(), O_WRONLY};
    if (temp.locked()) ::unlink(temp.path().c_str());
  }
}

}  // namespace

LockedFile::LockedFile(std::filesystem::path path, int flags) : path_(std::move(path)) {
  for (;;) {
    file_ = ::open(path_.c_str(), flags | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, 0666);
    if (file_ < 0) {
      error_ = errno;
      return;
    }
    locked_ = ::flock(file_, LOCK_EX | LOCK_NB) == 0;
    if (!locked_ && errno == EWOULDBLOCK) {
      error_ = EWOULDBLOCK;
    } else if (!path_refers_to_open_file(path_, file_)) {
      // The previous lock holder removed the file in the meantime; reopen the path.
      ::close(file_);
      continue;
    }
    return;
  }
}

LockedFile::~LockedFile() {
  if (file_ >= 0) ::close(file_);
}

bool is_device_or_pipe(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::is_other(path, error) || standard_stream_at(path) >= 0;
}

RunError make_write_error(const std::filesystem::path& path, int errno_value) {
  return RunError{
      fmt::format("{}: can't be written: {}", path.string(), std::strerror(errno_value))};
}

void write_all(int file_descriptor, std::string_view text, const std::filesystem::path& path) {
  while (!text.empty()) {
    const ssize_t n = ::write(file_descriptor, text.data(), text.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) throw_write_error(path, errno);
    text.remove_prefix(static_cast<std::size_t>(n));
  }
}

void protect_input_file(const struct stat& file) {
  InputFileSet& read = protected_input_files();
  const std::lock_guard lock{read.mutex};
  read.files.emplace(file.st_dev, file.st_ino);
}

void protect_input_file(const std::filesystem::path& file) {
  struct stat info{};
  if (::stat(file.c_str(), &info) == 0) protect_input_file(info);
}

void clear_protected_input_files() {
  InputFileSet& read = protected_input_files();
  const std::lock_guard lock{read.mutex};
  read.files.clear();
}

std::shared_mutex& file_write_mutex() {
  static std::shared_mutex mutex;
  return mutex;
}

void set_last_written_path(const std::filesystem::path& path) {
  const std::lock_guard lock{last_written_file_state().mutex};
  last_written_file_state().path = path.string();
}

std::string last_written_path() {
  const std::lock_guard lock{last_written_file_state().mutex};
  return last_written_file_state().path;
}

std::string read_entire_file(const std::filesystem::path& path) {
  const auto unreadable = [&](int error) {
    return UsageError(fmt::format("{}: can't be read: {}", path.string(), std::strerror(error)));
  };
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) {
    throw UsageError(fmt::format("{}: is a folder, not a file", path.string()));
  }
  errno = 0;
  std::ifstream file{path, std::ios::binary};
  if (!file) throw unreadable(errno);
  // Some files, such as /dev/zero, have no end, so there is a limit.
  const std::size_t max_bytes =
      std::size_t{std::filesystem::is_character_file(path, error) ? 1u : 256u} << 20;
  std::string text;
  std::array<char, 1 << 16> block{};
  while (file.read(block.data(), block.size()) || file.gcount() > 0) {
    text.append(block.data(), static_cast<std::size_t>(file.gcount()));
    if (text.size() > max_bytes) {
      throw UsageError(fmt::format("{}: more than {} MiB, too large for a config or result",
                                   path.string(), max_bytes >> 20));
    }
  }
  if (file.bad()) throw unreadable(errno);
  return text;
}

void write_atomically(const std::filesystem::path& path, std::string_view text,
                      const std::function<void()>& before_rename) {
  if (is_device_or_pipe(path)) return write_in_place(path, text);
  throw_if_input_file(path);
  const std::shared_lock lock{file_write_mutex()};
  make_folder(path.parent_path(), path);
  TempOutputFile temp{path.parent_path(), path};
  temp.write(text);
  temp.sync_to_disk();
  if (before_rename) before_rename();
  temp.rename_to(path);
  set_last_written_path(path);
}

void check_writable(const std::filesystem::path& file) {
  if (is_device_or_pipe(file)) return;
  throw_if_input_file(file);
  const std::filesystem::path folder = file.parent_path();
  const std::filesystem::path reported = folder.empty() ? "." : folder;
  const std::shared_lock lock{file_write_mutex()};
  make_folder(folder, reported);
  remove_stale_temp_files(folder);
  const TempOutputFile probe{folder, reported};
  struct stat info{};
  const bool exists = ::lstat(file.c_str(), &info) == 0;
  if (!exists && errno != ENOENT)
    throw_write_error(file, errno);  // for example, a name that is too long
  if (exists && S_ISDIR(info.st_mode)) throw_write_error(file, EISDIR);
}

}  // namespace shardsim
