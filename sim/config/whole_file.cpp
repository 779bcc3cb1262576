#include "sim/config/whole_file.h"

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
bool still_at(const std::filesystem::path& path, int file) {
  struct stat opened {};
  struct stat there {};
  return ::fstat(file, &opened) == 0 && ::lstat(path.c_str(), &there) == 0 &&
         opened.st_dev == there.st_dev && opened.st_ino == there.st_ino;
}

[[noreturn]] void fail(const std::filesystem::path& path, int error) {
  throw cannot_write(path, error);
}

void make_folder(const std::filesystem::path& folder, const std::filesystem::path& reported) {
  if (folder.empty()) return;
  std::error_code error;
  std::filesystem::create_directories(folder, error);
  if (error) fail(reported, error.value());
}

/// The files that the present command reads, by device and inode.
struct FilesRead {
  std::mutex one_at_a_time{};
  std::set<std::pair<dev_t, ino_t>> files{};
};
FilesRead& files_read() {
  static FilesRead read;
  return read;
}

void refuse_file_read(const std::filesystem::path& path) {
  struct stat there {};
  if (::stat(path.c_str(), &there) != 0) return;
  FilesRead& read = files_read();
  const std::lock_guard lock{read.one_at_a_time};
  if (!read.files.contains({there.st_dev, there.st_ino})) return;
  throw UsageError(fmt::format(
      "{}: this command reads the file, so it does not write over it; write to another one",
      path.string()));
}

/// Whether the path is a device or a pipe, such as /dev/full or /dev/stdout.
bool is_special(const std::filesystem::path& path) {
  std::error_code error;
  const std::filesystem::file_status s = std::filesystem::status(path, error);
  return std::filesystem::exists(s) && std::filesystem::is_other(s);
}

void write_into(const std::filesystem::path& path, std::string_view text) {
  struct Descriptor {
    int file;
    ~Descriptor() {
      if (file >= 0) ::close(file);
    }
  };
  const Descriptor special{::open(path.c_str(), O_WRONLY | O_CLOEXEC)};
  if (special.file < 0) fail(path, errno);
  write_all(special.file, text, path);
}

/// A temporary file is named .shardsim-draft-NUMBER@PID@HOST, which is unique on a shared disk.
constexpr std::string_view kDraftName = ".shardsim-draft-";

std::string host_name() {
  std::array<char, 128> name{};
  ::gethostname(name.data(), name.size() - 1);
  std::ranges::replace(name, '/', '_');
  return name.data();
}

/// Whether the writer of an unlocked temporary file may still run. Locks are local to one host on
/// some shared file systems (NFS with nolock, Lustre with localflock), so a free lock is no proof.
bool writer_may_run(const std::filesystem::path& draft) {
  std::error_code unknown;
  const auto written = std::filesystem::last_write_time(draft, unknown);
  if (std::filesystem::file_time_type::clock::now() - std::chrono::hours{1} > written) return false;
  const std::string name = draft.filename().string();
  const std::size_t at = name.find('@');
  if (at == name.npos) return false;  // written by release 0.1
  pid_t process = 0;
  const char* const host = std::from_chars(&name[at + 1], &name[name.size()], process).ptr;
  if (process <= 0 || host != "@" + host_name()) return true;
  return ::kill(process, 0) == 0 || errno == EPERM;
}

/// The temporary file that later replaces the final one in the same folder. It is locked while it
/// is written, and deleted with this object unless it was renamed.
class Draft {
 public:
  /// Error messages name the final file, `reported`, rather than the temporary one.
  Draft(const std::filesystem::path& folder, std::filesystem::path reported)
      : reported_(std::move(reported)) {
    static std::atomic<std::uint32_t> counter{0};
    int error = EEXIST;
    // Containers may share a host name and a process id, so try numbers until a name is free.
    while (error == EEXIST || error == EWOULDBLOCK) {
      const std::string name =
          fmt::format("{}{}@{}@{}", kDraftName, counter++, ::getpid(), host_name());
      file_.emplace(folder / name, O_WRONLY | O_CREAT | O_EXCL);
      error = file_->error();
    }
    if (error != 0) fail(reported_, error);
  }
  Draft(const Draft&) = delete;
  Draft& operator=(const Draft&) = delete;
  ~Draft() {
    if (!finished_) ::unlink(file_->path().c_str());
  }
  void write(std::string_view text) { write_all(file_->descriptor(), text, reported_); }
  void make_safe() const {
    // Some file systems report a full disk only here.
    if (::fsync(file_->descriptor()) != 0 && errno != EINVAL && errno != EROFS)
      fail(reported_, errno);
  }
  void finish(const std::filesystem::path& final) {
    if (::rename(file_->path().c_str(), final.c_str()) != 0) fail(reported_, errno);
    finished_ = true;
  }

 private:
  std::filesystem::path reported_;
  std::optional<LockedFile> file_;
  bool finished_{};
};

/// The path that last_written() returns. It is never destroyed, since somebody may interrupt
/// the process while it ends.
struct LastFile {
  std::mutex mutex;
  std::string path;
};
LastFile& last_file() {
  static LastFile& last = *new LastFile;
  return last;
}

/// Removes the temporary files of writers that were killed.
void remove_dead_drafts(const std::filesystem::path& folder) {
  std::error_code error;
  for (std::filesystem::directory_iterator at{folder.empty() ? "." : folder, error}, end;
       !error && at != end; at.increment(error)) {
    if (!at->path().filename().native().starts_with(kDraftName)) continue;
    if (writer_may_run(at->path())) continue;
    const LockedFile draft{at->path(), O_WRONLY};
    if (draft.locked()) ::unlink(draft.path().c_str());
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
    } else if (!still_at(path_, file_)) {
      // The process that had the lock has removed the file meanwhile, so open the path again.
      ::close(file_);
      continue;
    }
    return;
  }
}

LockedFile::~LockedFile() {
  if (file_ >= 0) ::close(file_);
}

RunError cannot_write(const std::filesystem::path& path, int error) {
  return RunError{fmt::format("{}: can't be written: {}", path.string(), std::strerror(error))};
}

void write_all(int file, std::string_view text, const std::filesystem::path& path) {
  while (!text.empty()) {
    const ssize_t n = ::write(file, text.data(), text.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) fail(path, errno);
    text.remove_prefix(static_cast<std::size_t>(n));
  }
}

void mark_as_read(const struct stat& file) {
  FilesRead& read = files_read();
  const std::lock_guard lock{read.one_at_a_time};
  read.files.emplace(file.st_dev, file.st_ino);
}

void mark_as_read(const std::filesystem::path& file) {
  struct stat there {};
  if (::stat(file.c_str(), &there) == 0) mark_as_read(there);
}

void forget_files_read() {
  FilesRead& read = files_read();
  const std::lock_guard lock{read.one_at_a_time};
  read.files.clear();
}

std::shared_mutex& files_being_written() {
  static std::shared_mutex mutex;
  return mutex;
}

void remember_written(const std::filesystem::path& path) {
  const std::lock_guard lock{last_file().mutex};
  last_file().path = path.string();
}

std::string last_written() {
  const std::lock_guard lock{last_file().mutex};
  return last_file().path;
}

std::string read_whole(const std::filesystem::path& path) {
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
  const std::size_t most = std::size_t{std::filesystem::is_character_file(path, error) ? 1u : 256u}
                           << 20;
  std::string text;
  std::array<char, 1 << 16> block{};
  while (file.read(block.data(), block.size()) || file.gcount() > 0) {
    text.append(block.data(), static_cast<std::size_t>(file.gcount()));
    if (text.size() > most) {
      throw UsageError(
          fmt::format("{}: more than {} MiB: no config or result", path.string(), most >> 20));
    }
  }
  if (file.bad()) throw unreadable(errno);
  return text;
}

void write_whole(const std::filesystem::path& path, std::string_view text,
                 const std::function<void()>& before_it_shows) {
  if (is_special(path)) return write_into(path, text);
  refuse_file_read(path);
  const std::shared_lock lock{files_being_written()};
  make_folder(path.parent_path(), path);
  Draft draft{path.parent_path(), path};
  draft.write(text);
  draft.make_safe();
  if (before_it_shows) before_it_shows();
  draft.finish(path);
  remember_written(path);
}

void check_writable(const std::filesystem::path& file) {
  if (is_special(file)) return;
  refuse_file_read(file);
  const std::filesystem::path folder = file.parent_path();
  const std::filesystem::path reported = folder.empty() ? "." : folder;
  const std::shared_lock lock{files_being_written()};
  make_folder(folder, reported);
  remove_dead_drafts(folder);
  const Draft never_finished{folder, reported};
  struct stat there {};
  const bool exists = ::lstat(file.c_str(), &there) == 0;
  if (!exists && errno != ENOENT) fail(file, errno);  // for example, a name that is too long
  if (exists && S_ISDIR(there.st_mode)) fail(file, EISDIR);
}

}  // namespace shardsim
