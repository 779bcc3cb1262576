#include "sim/tools/output/document.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "sim/cluster/key_names.h"

namespace shardsim {

namespace {

bool is_table_shown_in_format(TableIn formats, TableFormat format) {
  if (formats == TableIn::terminal) return format == TableFormat::text;
  if (formats == TableIn::exports) return format != TableFormat::text;
  if (formats == TableIn::markup) return format != TableFormat::text && format != TableFormat::csv;
  return formats == TableIn::all || (formats == TableIn::csv) == (format == TableFormat::csv);
}

std::string wrap_with_hanging_indent(const std::string& prefix, const std::string& text,
                                     const Terminal& terminal) {
  const std::size_t indent = display_width(prefix);
  const std::string lines = wrap_text(text, terminal.width, indent);
  return prefix + lines.substr(std::min(indent, lines.size())) + "\n";
}

}  // namespace

Document& Document::add(Kind kind, Verbosity level, std::string text, std::string label) {
  if (!text.empty()) blocks_.push_back({kind, level, std::move(text), std::move(label)});
  return *this;
}

Document& Document::heading(std::string text, Verbosity level) {
  blocks_.push_back({Kind::gap, std::max(level, Verbosity::normal)});
  return title(std::move(text), level);
}

Document& Document::table(DataTable table, TableIn formats, Verbosity level) {
  blocks_.push_back({Kind::table, level, {}, {}, std::move(table), formats});
  return *this;
}

Document& Document::chart(std::function<std::string(const Terminal&)> draw, Verbosity level) {
  blocks_.push_back({.kind = Kind::chart, .level = level, .draw = std::move(draw)});
  return *this;
}

Document& Document::blank_line() {
  blocks_.push_back({Kind::gap, Verbosity::normal});
  return *this;
}

Document& Document::append(const Document& other) {
  blocks_.insert(blocks_.end(), other.blocks_.begin(), other.blocks_.end());
  return *this;
}

std::vector<std::string> Document::summary_lines(Verbosity level) const {
  std::vector<std::string> lines;
  for (const Block& b : blocks_) {
    if (b.level > level || b.text.empty() || b.kind == Kind::warning) continue;
    lines.push_back(b.label.empty() ? b.text : b.label + ": " + b.text);
  }
  return lines;
}

nlohmann::ordered_json Document::findings_json() const {
  nlohmann::ordered_json all = nlohmann::ordered_json::array();
  for (const Block& b : blocks_) {
    if (b.level == Verbosity::verbose || b.kind == Kind::warning) continue;
    if (!b.table.rows.empty() && is_table_shown_in_format(b.formats, TableFormat::text)) {
      all.push_back({{"table", data_table_json(b.table)}});
    } else if (!b.label.empty()) {
      all.push_back({{"label", b.label}, {"text", b.text}});
    } else if (!b.text.empty()) {
      all.push_back({{"text", b.text}});
    }
  }
  return all;
}

std::vector<std::string> Document::warnings() const {
  std::vector<std::string> all;
  for (const Block& b : blocks_) {
    if (b.kind == Kind::warning) all.push_back(b.text);
  }
  return all;
}

std::string Document::Block::terminal_text(const Terminal& t, Verbosity shown,
                                           std::size_t label_width) const {
  switch (kind) {
    case Kind::title:
      return with_text_style(t, Ink::bold, wrap_text(text, t.width)) + "\n";
    case Kind::text:
    case Kind::note:
      return wrap_text(text, t.width, kind == Kind::note ? 2 : 0) + "\n";
    case Kind::value:
      return wrap_with_hanging_indent(fmt::format("  {:<{}}  ", label, label_width), text, t);
    case Kind::warning:
      return {};
    case Kind::table:
      if (!is_table_shown_in_format(formats, TableFormat::text)) return {};
      return terminal_table(table, t, 2, shown == Verbosity::verbose);
    case Kind::chart:
      return draw(t);
    default:  // a verbatim line, or a gap, which has no text
      return text + "\n";
  }
}

Document Document::with_key_names(const KeyNames* names) const {
  Document named = *this;
  if (names == nullptr) return named;
  for (Block& b : named.blocks_) {
    b.text = names->reveal(b.text);
    for (std::vector<TableCell>& row : b.table.rows) {
      for (TableCell& cell : row) {
        if (auto* text = std::get_if<std::string>(&cell)) *text = names->reveal(*text);
      }
    }
    if (b.draw)
      b.draw = [names, draw = b.draw](const Terminal& t) { return names->reveal(draw(t)); };
  }
  return named;
}

std::pair<std::string, std::string> Document::terminal_text(const Terminal& terminal,
                                                            Verbosity level) const {
  std::string text;
  if (level == Verbosity::quiet) {
    for (const std::string& line : summary_lines()) text += line + "\n";
    return {"", text};
  }
  std::size_t label_width = 0;
  for (const Block& b : blocks_) {
    if (b.level <= level) label_width = std::max(label_width, display_width(b.label));
  }
  std::size_t split = std::string::npos;
  for (const Block& b : blocks_) {
    if (b.level > level) continue;
    if (b.kind == Kind::warning) split = std::min(split, text.size());
    const std::string lines = b.terminal_text(terminal, level, label_width);
    const bool after_gap = text.empty() || text.ends_with("\n\n");
    text += after_gap && lines.starts_with('\n') ? lines.substr(1) : lines;
  }
  if (text.ends_with("\n\n")) text.pop_back();
  return {text.substr(0, split), text.substr(std::min(split, text.size()))};
}

void Document::print(const Terminal& terminal, Verbosity level) const {
  if (terminal.tables != TableFormat::text) {
    terminal.out << render(terminal, level);
    return;
  }
  const Document named = with_key_names(terminal.key_names);
  const auto [before, after] = named.terminal_text(terminal, level);
  terminal.out << before << std::flush;
  for (const std::string& warning : named.warnings())
    print_message(terminal, "warning: " + warning);
  terminal.out << after << std::flush;
}

std::string Document::render(const Terminal& terminal, Verbosity level) const {
  const TableFormat format = terminal.tables;
  if (format == TableFormat::text) {
    const auto [before, after] = with_key_names(terminal.key_names).terminal_text(terminal, level);
    return before + after;
  }
  std::string text;
  const bool verbose = level == Verbosity::verbose;
  for (const Block& b : blocks_) {
    if (b.kind != Kind::table || !is_table_shown_in_format(b.formats, format)) continue;
    if (!text.empty()) text += "\n";
    text += format == TableFormat::csv     ? csv_table(b.table)
            : format == TableFormat::latex ? latex_table(b.table, verbose)
                                           : markdown_table(b.table, verbose);
  }
  return text;
}

std::string as_sentences(const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) {
    text += (text.empty() ? "" : " ") + line + (line.ends_with('.') ? "" : ".");
  }
  return text;
}

}  // namespace shardsim
