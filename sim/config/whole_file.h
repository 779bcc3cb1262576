#pragma once

#include <filesystem>
#include <functional>
#include <shared_mutex>
#include <string>
#include <string_view>

#include "sim/engine/error.h"

struct stat;

namespace shardsim {

/// An open file that this object alone has locked (flock). The system releases the lock when the
/// process ends, even if it is killed. So whoever gets the lock of a file knows that its writer has
/// ended. Unlike a check of process ids, this works across containers.
class LockedFile {
 public:
  /// Opens `path` with the `flags` of open(2) and locks the file. error() says whether that failed.
  LockedFile(std::filesystem::path path, int flags);
  LockedFile(const LockedFile&) = delete;
  LockedFile& operator=(const LockedFile&) = delete;
  ~LockedFile();

  /// The errno of opening and locking the file: EWOULDBLOCK where another process has locked it, 0
  /// where it is open.
  int error() const { return error_; }
  /// True where this object has the lock. On a file system without locks, the file is open but not
  /// locked.
  bool locked() const { return locked_; }
  int descriptor() const { return file_; }
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
  int file_{-1};
  int error_{};
  bool locked_{};
};

/// Writes a file completely or not at all: the text goes to a temporary file beside it, which is
/// synchronised to the disk and then renamed. On any error (no folder, no permission, a full disk)
/// the earlier file stays as it was, and a RunError names the file and the reason. Missing folders
/// are created. A device or a pipe is written to directly and never replaced. `before_it_shows` is
/// called when the text is safe on the disk and before the file is renamed; it may be empty.
void write_atomically(const std::filesystem::path& path, std::string_view text,
                      const std::function<void()>& before_rename = {});

/// Keeps a file that the present command reads from being replaced: from now on, check_writable()
/// and write_atomically() refuse to write there, whatever name leads to it.
void mark_as_read(const struct stat& file);
void mark_as_read(const std::filesystem::path& file);
/// Begins a command, which has read nothing yet.
void forget_files_read();

/// Throws RunError where the file can't be written, so that a run fails at its start rather than
/// after an hour. Creates the folder where it is missing, and leaves no file of its own there.
/// Removes the temporary files of writers that were killed; those of living writers stay, even if
/// they run in another container or on another host.
void check_writable(const std::filesystem::path& file);

/// The error for a file that can't be written, with the reason that the system gives.
RunError cannot_write(const std::filesystem::path& path, int error);
/// Writes the whole text to an open file. Throws cannot_write(path).
void write_all(int file, std::string_view text, const std::filesystem::path& path);

/// The text of a file. Throws UsageError with the reason where it can't be read.
std::string read_whole(const std::filesystem::path& path);

/// A lock that every writer holds in shared mode while it writes a file. Code that ends the process
/// first takes it exclusively, so that no half-written file is left.
std::shared_mutex& files_being_written();

/// What this process has written last, for a message if it is interrupted; empty if nothing.
/// write_atomically() remembers its files, and who starts another program that writes must do it
/// too.
std::string last_written();
void remember_written(const std::filesystem::path& path);

// Compatibility aliases.
inline void write_whole(const std::filesystem::path& path, std::string_view text,
                        const std::function<void()>& before_rename = {}) {
  write_atomically(path, text, before_rename);
}

}  // namespace shardsim
