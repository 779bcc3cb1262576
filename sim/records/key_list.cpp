#include "sim/records/key_list.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <set>
#include <utility>

#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/records/date_text.h"
#include "sim/records/line_sample.h"
#include "sim/records/printed_table.h"
#include "sim/records/record_reader.h"

namespace shardsim {

namespace {

std::optional<double> parse_plain_weight(std::string_view text) {
  const auto number = text_as_number<double>(without_enclosing_quotes(trimmed_field(text)));
  return number >= 0 && number < 1e300 ? number : std::nullopt;
}

/// Whether a word ends in punctuation, and is no abbreviation such as "Inc.".
bool ends_clause(std::string_view word) {
  if (word.ends_with('.')) return word.size() > 5 || word[0] < 'A' || word[0] > 'Z';
  return word.find_last_of(",;:!?({") + 1 == word.size();
}

std::optional<WeightedKeyList> try_key_weights(const std::vector<KeyListLine>& sample,
                                               char separator, bool weight_first) {
  WeightedKeyList list{.layout = {.separator = separator, .weight_first = weight_first}};
  KeyListLayout& layout = list.layout;
  std::size_t seen = 0;
  std::size_t weighted = 0;
  std::size_t missing = 0;  // weights such as n/a, which the reader rejects by their line
  std::size_t banner_lines = 0;
  std::size_t sentences = 0;  // lines that merely end in a number
  std::set<std::string_view> keys;
  for (const KeyListLine& line : sample) {
    if (layout.reason_to_skip(line.text, false) != nullptr) continue;
    // A single word is a key that lacks its weight.
    const bool may_be_banner = seen++ == banner_lines && line.text.contains(' ');
    std::string_view key;
    std::string_view weight;
    const bool is_split = layout.split(line.text, key, weight);
    if (is_split && !weight.empty() && is_missing_value(trimmed_field(weight))) {
      ++missing;
      continue;
    }
    // "March 3, 2024" is a date, whereas "2024-03-03 12" is a day with its count.
    if (!is_split || !layout.parse_weight(weight) ||
        (may_be_banner && parse_date(line.text) && !parse_date(key))) {
      if (may_be_banner) {
        ++banner_lines;
        list.last_banner_line = line.number;
      }
      continue;
    }
    layout.weights.infer_format_from(without_enclosing_quotes(trimmed_field(weight)));
    // Two numbers, such as 52.5,13.4, are coordinates rather than a weight and a key.
    if (weight_first && separator != ' ' && parse_plain_weight(key)) continue;
    if (key.find(' ') != key.npos) {
      list.possible_title.reset();
      if (weighted == 0 && !key.starts_with('"') && !line.is_indented)
        list.possible_title = KeyListLine{.number = line.number, .text = std::string{key}};
    }
    ++weighted;
    if (separator == ' ' && !weight_first && key.find(' ') != key.npos)
      sentences += is_evident_key(std::string{key} + ' ' + std::string{weight}) ? 0 : 1;
    if (keys.insert(key).second) continue;
    // Duplicate keys suggest that the separator is part of the key, as in 52.5,13.4 and 52.5,13.7.
    if (separator != '\t' || weight_first) return {};
    list.has_distinct_keys = false;
  }
  layout.weights.finish_format_inference();
  if (2 * weighted <= seen || 10 * (weighted + missing) < 9 * (seen - banner_lines)) return {};
  if (2 * sentences > weighted) return {};
  if (weighted == 1) list.possible_title.reset();
  return list;
}

}  // namespace

bool KeyListLayout::split(std::string_view line, std::string_view& key,
                          std::string_view& weight) const {
  line = trimmed_field(line);
  if (!weight_first && line.ends_with(separator)) line.remove_suffix(1);
  // A quoted weight may contain the separator: "9,000".
  const std::size_t quote = line.ends_with('"') ? line.rfind('"', line.size() - 2) : line.npos;
  const std::size_t at = weight_first ? line.find(separator) : line.rfind(separator, quote);
  if (at == line.npos || at == 0) return false;
  key = trimmed_field(weight_first ? line.substr(at + 1) : line.substr(0, at));
  weight = weight_first ? line.substr(0, at) : line.substr(at + 1);
  return !key.empty();
}

std::optional<double> KeyListLayout::parse_weight(std::string_view text) const {
  text = without_enclosing_quotes(trimmed_field(text));
  double weight = 0;
  NumberColumn::Outcome outcome = weights.read(text, weight);
  if (outcome == NumberColumn::Outcome::undecided) {
    NumberColumn by_convention = weights;
    by_convention.infer_format_from(separator == ';' ? "0,5" : "0.5");
    outcome = by_convention.read(text, weight);
  }
  if (outcome == NumberColumn::Outcome::number && weight >= 0) return weight;
  return parse_plain_weight(text);
}

const char* KeyListLayout::reason_to_skip(std::string_view line, bool is_above_keys) const {
  if (is_above_keys && (line == "#" || line.starts_with("# "))) return "comment";
  const bool is_empty_row = separator != '\0' && line.find_first_not_of(separator) == line.npos;
  return is_empty_row || is_table_markup(line) ? "table markup" : nullptr;
}

std::string_view strip_redis_cli_prefix(std::string_view line) {
  line = trimmed_field(line);
  const std::size_t digits = std::min(line.find_first_not_of("0123456789"), line.size());
  return digits > 0 && line.substr(digits).starts_with(") ") ? line.substr(digits + 2) : "";
}

bool is_evident_key(std::string_view text) {
  constexpr std::ptrdiff_t kMaxWords = 6;
  if (without_enclosing_quotes(text).size() < text.size()) return true;
  if (text.ends_with("。")) return false;  // Chinese and Japanese sentences have no spaces
  const std::size_t gap = text.find_last_of(" \t");
  if (gap == text.npos) return true;
  const auto has = [&](std::string_view mark) { return text.find(mark) != text.npos; };
  return std::ranges::count(text, ' ') < kMaxWords && !ends_clause(text.substr(gap + 1)) &&
         std::ranges::none_of(std::array{": ", "=", "\t", "  "}, has);
}

const KeyListLine* find_text_line(const std::vector<KeyListLine>& sample) {
  const auto keys = std::ranges::count_if(sample, is_evident_key, &KeyListLine::text);
  const auto others = std::ssize(sample) - keys;
  if (10 * others <= std::ssize(sample) || (others == 1 && keys > 2)) return nullptr;
  return &*std::ranges::find_if_not(sample, is_evident_key, &KeyListLine::text);
}

const KeyListLine* find_line_without_count(const std::vector<KeyListLine>& sample) {
  constexpr std::string_view kSeparators = ",;\t";
  const auto is_only_key = [&](std::string_view text) {
    return text.find_first_of(kSeparators) == text.npos && is_evident_key(text);
  };
  const auto has_count = [&](const KeyListLine& line) {
    const std::string_view text = line.text;
    const std::size_t at = text.find_first_of(kSeparators);
    // The comma of a URL such as /items?ids=1,2 belongs to the key.
    return at != text.npos && text.find('=') == text.npos &&
           is_evident_key(trimmed_field(text.substr(0, at))) &&
           is_all_digits(trimmed_field(text.substr(at + 1)));
  };
  const auto found = std::ranges::find_if(sample, is_only_key, &KeyListLine::text);
  return found != sample.end() && std::ranges::any_of(sample, has_count) ? &*found : nullptr;
}

std::vector<KeyListLine> sample_key_list(LineReader& lines) {
  constexpr std::size_t kMaxSampleBytes = std::size_t{16} << 20;
  std::vector<KeyListLine> sample;
  std::size_t bytes = 0;
  lines.rewind();
  for (TextLine line;
       sample.size() < LineSample::kMaxLines && bytes < kMaxSampleBytes && lines.next(line);) {
    const std::string_view text = trimmed_field(line.text());
    if (text.empty() || KeyListLayout{}.reason_to_skip(text, sample.empty()) != nullptr) continue;
    sample.push_back({line.number, std::string{text}, line.text().starts_with(' ')});
    bytes += text.size();
  }
  lines.rewind();
  return sample;
}

std::optional<WeightedKeyList> find_key_weights(const std::vector<KeyListLine>& sample) {
  // `sort | uniq -c` writes the number first.
  constexpr std::array<std::pair<char, bool>, 9> kLayouts{{{'\t', false},
                                                           {';', false},
                                                           {',', false},
                                                           {'|', false},
                                                           {' ', true},
                                                           {' ', false},
                                                           {'\t', true},
                                                           {',', true},
                                                           {';', true}}};
  for (const auto& [separator, weight_first] : kLayouts) {
    if (auto list = try_key_weights(sample, separator, weight_first)) return list;
  }
  return {};
}

}  // namespace shardsim
