#include "sim/records/decompress.h"

#include <fmt/format.h>
#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#include <algorithm>
#include <limits>
#include <new>
#include <span>
#include <utility>
#include <vector>

#include "sim/engine/error.h"

namespace shardsim {

namespace {

bool is_gzip(std::string_view magic_bytes) { return magic_bytes.starts_with("\x1f\x8b"); }

/// pzstd begins its files with a skippable frame, which has one of sixteen magic numbers.
bool is_zstd(std::string_view magic_bytes) {
  return magic_bytes.starts_with("\x28\xb5\x2f\xfd") ||
         (magic_bytes.size() >= 4 && (static_cast<unsigned char>(magic_bytes[0]) & 0xf0) == 0x50 &&
          magic_bytes.substr(1, 3) == "\x2a\x4d\x18");
}

/// Buffers the compressed input for a codec, and detects truncation.
class Decompressor : public ByteSource {
 public:
  Decompressor(std::unique_ptr<ByteSource> source, std::string name)
      : source_(std::move(source)), name_(std::move(name)) {}

  std::size_t read(char* to, std::size_t room) final {
    std::span<char> out{to, room};
    while (!out.empty()) {
      if (input_.empty()) input_ = {buffer_.data(), source_->read(buffer_.data(), buffer_.size())};
      const bool at_end = input_.empty();
      if (at_end && !within_frame_) break;
      const std::size_t before = out.size();
      within_frame_ = decompress_chunk(input_, out);
      if (at_end && within_frame_ && out.size() == before) fail("the compressed data is truncated");
    }
    return room - out.size();
  }
  void rewind() final {
    source_->rewind();
    input_ = {};
    within_frame_ = false;
    reset();
  }

 protected:
  /// Advances `in` and `out`. Returns whether a frame or member is still incomplete.
  virtual bool decompress_chunk(std::span<char>& in, std::span<char>& out) = 0;
  virtual void reset() = 0;

  bool is_within_frame() const { return within_frame_; }
  [[noreturn]] void fail(std::string_view what) const {
    throw UsageError(fmt::format("{}: {}", name_, what));
  }
  [[noreturn]] void damaged(std::string_view why) const {
    fail(fmt::format("the compressed data is damaged: {}", why));
  }

 private:
  std::unique_ptr<ByteSource> source_;
  std::string name_;
  std::vector<char> buffer_ = std::vector<char>(std::size_t{64} * 1024);
  std::span<char> input_{};  ///< the unread part of buffer_
  bool within_frame_{};
};

/// Uses inflate(), because gzread() silently drops whatever follows a member and has no gzip
/// header.
class GzipDecompressor final : public Decompressor {
 public:
  GzipDecompressor(std::unique_ptr<ByteSource> source, std::string name)
      : Decompressor(std::move(source), std::move(name)) {
    constexpr int kGzipWrapper = 16;
    if (inflateInit2(&stream_, kGzipWrapper + MAX_WBITS) != Z_OK) throw std::bad_alloc{};
  }
  ~GzipDecompressor() override { inflateEnd(&stream_); }

 private:
  bool decompress_chunk(std::span<char>& in, std::span<char>& out) override {
    if (!is_within_frame()) {
      while (!in.empty() && in.front() == '\0') in = in.subspan(1);  // padding, as tar adds it
      if (in.empty()) return false;
    }
    const std::size_t room = std::min<std::size_t>(out.size(), std::numeric_limits<uInt>::max());
    stream_.next_in = reinterpret_cast<Bytef*>(in.data());
    stream_.avail_in = static_cast<uInt>(in.size());
    stream_.next_out = reinterpret_cast<Bytef*>(out.data());
    stream_.avail_out = static_cast<uInt>(room);
    const int status = inflate(&stream_, Z_NO_FLUSH);
    in = in.last(stream_.avail_in);
    out = out.subspan(room - stream_.avail_out);
    if (status == Z_OK || status == Z_BUF_ERROR) return true;
    if (status == Z_MEM_ERROR) throw std::bad_alloc{};
    if (status != Z_STREAM_END) {
      if (members_ > 0 && stream_.total_out == 0) {
        damaged(fmt::format("what follows gzip member {} is not gzip data", members_));
      }
      damaged(stream_.msg != nullptr ? stream_.msg : "invalid gzip stream");
    }
    ++members_;
    inflateReset(&stream_);
    return false;
  }
  void reset() override {
    members_ = 0;
    inflateReset(&stream_);
  }

  z_stream stream_{};
  std::size_t members_{};  ///< complete members so far
};

class ZstdDecompressor final : public Decompressor {
 public:
  ZstdDecompressor(std::unique_ptr<ByteSource> source, std::string name)
      : Decompressor(std::move(source), std::move(name)) {
    if (!context_) throw std::bad_alloc{};
    // The default limit of 128 MiB rejects files of `zstd --long=28` and above.
    ZSTD_DCtx_setParameter(context_.get(), ZSTD_d_windowLogMax,
                           ZSTD_dParam_getBounds(ZSTD_d_windowLogMax).upperBound);
  }

 private:
  bool decompress_chunk(std::span<char>& in, std::span<char>& out) override {
    ZSTD_inBuffer from{in.data(), in.size(), 0};
    ZSTD_outBuffer to{out.data(), out.size(), 0};
    const std::size_t status = ZSTD_decompressStream(context_.get(), &to, &from);
    if (ZSTD_getErrorCode(status) == ZSTD_error_memory_allocation) {
      fail(
          "its zstd window needs more memory than is available; decompress the file, or compress "
          "it without --long");
    }
    if (ZSTD_isError(status) != 0) damaged(ZSTD_getErrorName(status));
    in = in.subspan(from.pos);
    out = out.subspan(to.pos);
    return status != 0;
  }
  void reset() override { ZSTD_DCtx_reset(context_.get(), ZSTD_reset_session_only); }

  std::unique_ptr<ZSTD_DCtx, std::size_t (*)(ZSTD_DCtx*)> context_{ZSTD_createDCtx(),
                                                                   &ZSTD_freeDCtx};
};

}  // namespace

bool is_compressed(std::string_view head) { return is_gzip(head) || is_zstd(head); }

std::unique_ptr<ByteSource> make_decompressor(std::unique_ptr<ByteSource> source,
                                              std::string_view head, const std::string& name) {
  if (is_gzip(head)) return std::make_unique<GzipDecompressor>(std::move(source), name);
  return std::make_unique<ZstdDecompressor>(std::move(source), name);
}

}  // namespace shardsim
