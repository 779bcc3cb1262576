#pragma once

#include <cstdint>
#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>
#include <vector>

#include "sim/tools/output/data_table.h"
#include "sim/tools/output/terminal.h"

namespace shardsim {

/// How much a command prints. A block appears at its own level and at all higher ones.
enum class Verbosity : std::uint8_t { quiet, normal, verbose };

/// The output formats in which a table appears. `markup` is Markdown and LaTeX.
enum class TableIn : std::uint8_t { all, terminal, exports, csv, all_but_csv, markup };

/// What a command has to say, independent of the output format: labeled values, text, warnings,
/// tables and charts. `--json` is not derived from it.
class Document {
 public:
  /// Adds a bold title line; heading() puts an empty line before it.
  Document& title(std::string text, Verbosity level = Verbosity::normal) {
    return add(Kind::title, level, std::move(text));
  }
  Document& heading(std::string text, Verbosity level = Verbosity::normal);
  /// Adds a word-wrapped paragraph; note() indents it.
  Document& text(std::string text, Verbosity level = Verbosity::normal) {
    return add(Kind::text, level, std::move(text));
  }
  Document& note(std::string text, Verbosity level = Verbosity::normal) {
    return add(Kind::note, level, std::move(text));
  }
  /// A line of the summary, which --quiet prints too.
  Document& summary(std::string line) { return text(std::move(line), Verbosity::quiet); }
  /// A line that is never wrapped, such as a path or a command to copy.
  Document& verbatim(std::string line, Verbosity level = Verbosity::normal) {
    return add(Kind::verbatim, level, std::move(line));
  }
  /// Adds a labeled value, aligned with adjacent ones. --quiet prints it as "label: value".
  Document& value(std::string label, std::string text, Verbosity level = Verbosity::normal) {
    return add(Kind::value, level, std::move(text), std::move(label));
  }
  /// A warning goes to stderr, at every level.
  Document& warning(std::string text) {
    return add(Kind::warning, Verbosity::quiet, std::move(text));
  }
  Document& table(DataTable table, TableIn formats = TableIn::all,
                  Verbosity level = Verbosity::normal);
  /// Adds a text chart. `draw` returns whole lines, and is called only for terminal output.
  Document& chart(std::function<std::string(const Terminal&)> draw,
                  Verbosity level = Verbosity::normal);
  /// Adds an empty line. Consecutive ones collapse into one, and --quiet omits them.
  Document& blank_line();
  Document& append(const Document& other);

  /// The document in the terminal's format, without its warnings. Markdown, LaTeX and CSV get only
  /// the tables, in which the placeholders of keys stay.
  std::string render(const Terminal& terminal, Verbosity level = Verbosity::normal) const;
  /// Writes render() to stdout. Beside text, the warnings go to stderr, in the place of the first.
  void print(const Terminal& terminal, Verbosity level = Verbosity::normal) const;
  std::vector<std::string> warnings() const;
  /// The unwrapped text up to a level, without warnings; by default what --quiet prints.
  std::vector<std::string> summary_lines(Verbosity level = Verbosity::quiet) const;
  /// What the terminal shows by default, without charts and warnings, for reports: a list of
  /// {"text"}, {"label", "text"} and {"table"}. Its wording may change like the terminal's.
  nlohmann::ordered_json findings_json() const;

 private:
  enum class Kind : std::uint8_t { title, text, note, verbatim, value, warning, table, chart, gap };
  struct Block {
    Kind kind{};
    Verbosity level{};
    std::string text{};
    std::string label{};
    DataTable table{};
    TableIn formats{};
    std::function<std::string(const Terminal&)> draw{};

    std::string terminal_text(const Terminal& t, Verbosity shown, std::size_t label_width) const;
  };
  /// Appends a block; a text block with empty text is skipped.
  Document& add(Kind kind, Verbosity level, std::string text, std::string label = {});
  /// `names` may be null.
  Document with_key_names(const KeyNames* names) const;
  /// The text before the first warning, and the rest.
  std::pair<std::string, std::string> terminal_text(const Terminal& terminal,
                                                    Verbosity level) const;

  std::vector<Block> blocks_;
};

/// Joins summary lines into sentences, for the `answer` of a result.
std::string as_sentences(const std::vector<std::string>& lines);

}  // namespace shardsim
