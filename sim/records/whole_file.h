#pragma once

#include <filesystem>
#include <functional>
#include <shared_mutex>
#include <string>
#include <string_view>

#include "sim/engine/error.h"

struct stat;

namespace shardsim {

/// An open file with an exclusive flock. The kernel releases the lock when the process exits, even
/// if it is killed, so acquiring the lock shows that the previous writer is gone. Unlike a PID
/// check, this works across containers.
class LockedFile {
 public:
  /// Opens `path` with the `flags` of open(2) and locks the file. error() says whether that failed.
  LockedFile(std::filesystem::path path, int flags);
  LockedFile(const LockedFile&) = delete;
  LockedFile& operator=(const LockedFile&) = delete;
  ~LockedFile();

  /// The errno from opening or locking: 0 on success, EWOULDBLOCK if another process holds the
  /// lock.
  int error() const { return error_; }
  /// Whether the lock is held. On a file system without locks, the file is open but not locked.
  bool locked() const { return locked_; }
  int descriptor() const { return file_; }
  const std::filesystem::path& path() const { return path_; }

 private:
  std::filesystem::path path_;
  int file_{-1};
  int error_{};
  bool locked_{};
};

/// Whether the path is a device or a pipe, or leads to stdout or stderr wherever these go.
bool is_device_or_pipe(const std::filesystem::path& path);

/// Writes a file atomically: writes a temporary file in the same folder, fsyncs it and renames it.
/// On any error (permissions, full disk) the existing file is untouched, and a RunError names the
/// file and the reason. Creates missing folders. A device or pipe is written directly, never
/// replaced; a link to a file is replaced, and that file stays. `before_rename`, if set, is called
/// between the fsync and the rename.
void write_atomically(const std::filesystem::path& path, std::string_view text,
                      const std::function<void()>& before_rename = {});

/// Protects an input file of the current command: from now on, check_writable() and
/// write_atomically() refuse to overwrite it under any path (matched by device and inode).
void protect_input_file(const struct stat& file);
void protect_input_file(const std::filesystem::path& file);
/// Clears the set of protected input files, at the start of a command.
void clear_protected_input_files();

/// Throws RunError if the file is not writable, so that a run fails at startup instead of at the
/// end. Creates the folder if missing, and leaves no file behind. Removes temporary files left by
/// killed writers, but keeps those of live writers, even in another container or on another host.
void check_writable(const std::filesystem::path& file);

/// The error for a failed write, with the text of the errno `errno_value`.
RunError make_write_error(const std::filesystem::path& path, int errno_value);
/// Writes the whole text to an open file. Throws make_write_error(path).
void write_all(int file_descriptor, std::string_view text, const std::filesystem::path& path);

/// Reads an entire file. Throws UsageError with the reason if it is unreadable.
std::string read_entire_file(const std::filesystem::path& path);

/// The mutex that guards file writes in progress. Every writer holds it in shared mode. Code that
/// terminates the process takes it exclusively first, so that no partial file is left.
std::shared_mutex& file_write_mutex();

/// The path of the last file written, for the message after an interrupt; empty if none.
/// write_atomically() records it; code that spawns a writing subprocess must call
/// set_last_written_path().
std::string last_written_path();
void set_last_written_path(const std::filesystem::path& path);

}  // namespace shardsim
