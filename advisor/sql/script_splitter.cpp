#include "advisor/sql/script_splitter.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/engine/error.h"
#include "sim/records/text_reader.h"

namespace shardsim::sql {

namespace {

bool is_copy_from_stdin(std::string_view command) {
  Lexer lexer{command};
  if (!lexer.next().is("copy")) return false;
  for (Token token = lexer.next(); token.kind != Token::Kind::end; token = lexer.next()) {
    if (token.is("from")) return lexer.next().is("stdin");
  }
  return false;
}

/// Splits a script that arrives in blocks.
class ScriptSplitter {
 public:
  ScriptSplitter(const ScriptSink& sink, Dialect dialect, bool has_copy_data)
      : sink_(sink), dialect_(dialect), has_copy_data_(has_copy_data) {}

  /// The line of a COPY whose data has begun but not ended; 0 if there is none.
  std::uint64_t unfinished_copy_line() const {
    return is_in_copy_data_ && has_copied_rows_ ? statement_line_ : 0;
  }

  /// Passes on the complete statements of `text`, and returns how many bytes they have.
  std::size_t split(std::string_view text, bool is_last) {
    std::size_t done = 0;
    for (;;) {
      const std::size_t end = is_in_copy_data_ ? skip_copy_line(text, done, is_last)
                                               : take_statement(text, done, is_last);
      if (end == done) return done;
      line_ += line_breaks(text.substr(done, end - done));
      done = end;
    }
  }

 private:
  static std::uint64_t line_breaks(std::string_view text) {
    return static_cast<std::uint64_t>(std::ranges::count(text, '\n'));
  }

  std::size_t skip_copy_line(std::string_view text, std::size_t from, bool is_last) {
    const std::size_t end = text.find_first_of("\r\n", from);
    if (end == text.npos && !is_last) return from;
    const std::string_view row = trimmed(text.substr(from, end - from));
    is_in_copy_data_ = row != "\\.";
    has_copied_rows_ = is_in_copy_data_ && (has_copied_rows_ || !row.empty());
    return end == text.npos ? text.size() : end + 1;
  }

  std::size_t take_statement(std::string_view text, std::size_t from, bool is_last) {
    Lexer lexer{text, from, dialect_};
    const Token first = lexer.next();
    if (first.kind == Token::Kind::end) return from;
    const auto start = static_cast<std::size_t>(first.text.data() - text.data());
    std::size_t open_blocks = 0;  // BEGIN ATOMIC, and CASE within it
    Token previous;
    for (Token token = first;; previous = token, token = lexer.next()) {
      if (token.kind == Token::Kind::end && !is_last) return from;
      if (previous.is("begin") && token.is("atomic")) ++open_blocks;
      if (open_blocks > 0 && token.is("case")) ++open_blocks;
      if (open_blocks > 0 && token.is("end")) --open_blocks;
      if (token.kind != Token::Kind::end && !token.is("\\") && (!token.is(";") || open_blocks > 0))
        continue;
      std::size_t end = lexer.offset();
      const std::size_t size = end - token.text.size() - start;
      if (token.is("\\")) end = text.find_first_of("\r\n", end);
      if (end == text.npos && !is_last) return from;
      statement_line_ = line_ + line_breaks(text.substr(from, start - from));
      if (size > 0) sink_(text.substr(start, size), statement_line_);
      const std::size_t command = size > 0 ? start : start + 1;
      is_in_copy_data_ = has_copy_data_ && is_copy_from_stdin(text.substr(command, end - command));
      return std::min(end, text.size());
    }
  }

  const ScriptSink& sink_;
  Dialect dialect_;
  bool has_copy_data_;
  bool is_in_copy_data_{};
  bool has_copied_rows_{};
  std::uint64_t line_{1};
  std::uint64_t statement_line_{};
};

}  // namespace

void split_statements(std::string_view text, const std::function<void(std::string_view)>& sink,
                      Dialect dialect) {
  if (text.find(';') == text.npos) return sink(text);
  const ScriptSink without_line = [&](std::string_view statement, std::uint64_t) {
    sink(statement);
  };
  ScriptSplitter{without_line, dialect, false}.split(text, true);
}

void split_script_start(std::string_view text, const ScriptSink& sink, Dialect dialect) {
  ScriptSplitter{sink, dialect, true}.split(text, true);
}

void split_script_file(const std::string& path, const ScriptSink& sink, Dialect dialect) {
  constexpr std::size_t kBlockBytes = std::size_t{1} << 20;
  TextReader reader{path, path, TextReader::Json::as_text};
  ScriptSplitter splitter{sink, dialect, true};
  std::string text;
  for (bool is_last = false; !is_last;) {
    std::size_t size = text.size();
    text.resize(size + kBlockBytes);
    while (!is_last && size < text.size()) {
      const std::size_t read = reader.read(text.data() + size, text.size() - size);
      is_last = read == 0;
      size += read;
    }
    text.resize(size);
    text.erase(0, splitter.split(text, is_last));
    if (text.size() > kMaxStatementBytes) {
      throw UsageError(
          fmt::format("{}: a statement has no end within {} MiB; look for an unclosed quote, or "
                      "dump without data (pg_dump --schema-only)",
                      path, kMaxStatementBytes >> 20));
    }
  }
  if (const std::uint64_t line = splitter.unfinished_copy_line()) {
    throw UsageError(fmt::format(
        "{}:{}: the data of this COPY has no end; add the line \\. after it", path, line));
  }
}

}  // namespace shardsim::sql
