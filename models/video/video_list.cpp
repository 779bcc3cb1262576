#include "models/video/video_list.h"

#include <fmt/format.h>

#include <algorithm>

#include "models/store/records/collections.h"
#include "sim/engine/error.h"
#include "sim/engine/memory.h"
#include "sim/engine/random.h"
#include "sim/records/descending.h"
#include "sim/records/file_read.h"
#include "sim/records/number_column.h"
#include "sim/records/table_reader.h"

namespace shardsim {

namespace {

/// Cache misses dominate, so names are numbered in batches.
constexpr std::size_t kNamesPerBatch = 64;
constexpr std::size_t kRowsBeforeReserve = 65'536;

/// Assigns ids to name hashes in order of first appearance, appends the ids to `numbers`, and
/// counts each name's occurrences. Clears `hashes`.
void assign_name_ids(std::vector<std::uint64_t>& hashes, NameIdTable& names,
                     std::vector<std::uint64_t>& occurrences, LargeVector<std::uint32_t>& numbers) {
  for (const std::uint64_t hash : hashes) names.prefetch_slot(hash);
  for (const std::uint64_t hash : hashes) names.prefetch_stored_hash(hash);
  const std::size_t first = numbers.size();
  for (const std::uint64_t hash : hashes) {
    const std::uint32_t number = names.add(hash);
    if (number == occurrences.size()) occurrences.push_back(0);
    prefetch_line(&occurrences[number]);
    numbers.push_back(number);
  }
  for (std::size_t i = first; i < numbers.size(); ++i) ++occurrences[numbers[i]];
  hashes.clear();
}

/// A tag without the quotes that some exports write around each: cats|"dogs".
std::string_view unquoted_tag(std::string_view text) {
  text = trimmed_field(text);
  if (text.size() > 1 && text.front() == text.back() && (text[0] == '"' || text[0] == '\'')) {
    text = trimmed_field(text.substr(1, text.size() - 2));
  }
  return text;
}

/// The text within the brackets of a list such as ['cats', 'music'], {cats,music} or ["cats"].
std::string_view without_brackets(std::string_view text) {
  text = trimmed_field(text);
  const bool list = text.size() > 1 && ((text.front() == '[' && text.back() == ']') ||
                                        (text.front() == '{' && text.back() == '}'));
  return list ? text.substr(1, text.size() - 2) : text;
}

/// The distinct tags in a text like "cats|music", up to the first beyond kMaxTags.
std::vector<std::string_view> parse_tags(std::string_view text, char separator) {
  std::vector<std::string_view> all;
  text = without_brackets(text);
  while (!text.empty() && all.size() <= VideoConfig::kMaxTags) {
    const std::string_view field = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(field.size() + 1, text.size()));
    const std::string_view tag = unquoted_tag(field);
    if (!tag.empty() && !std::ranges::contains(all, tag)) all.push_back(tag);
  }
  return all;
}

struct Row {
  std::string_view video{};
  std::string_view creator{};
  std::string_view tags{};
  std::uint64_t views{};
};

/// Reads the rows of a catalog file. A row's string views are valid until the next row is read.
class CatalogRowReader {
 public:
  CatalogRowReader(const std::string& path, const VideoConfig::Listed& config)
      : config_(config),
        table_(path, config.file, "catalog",
               {config.video, config.creator, config.tags, config.views}) {}

  bool read_next_row(Row& row) {
    const TableReader::Found found = table_.next();
    if (found == TableReader::Found::end) return false;
    if (found == TableReader::Found::bad_row) throw_row_error(table_.last_row_error());
    const auto fields = table_.fields();
    bytes_ += static_cast<std::uint64_t>(fields.back().data() - fields[0].data()) + 1;
    row.video = trimmed_field(fields[table_.file_column_of(0)]);
    row.creator = trimmed_field(fields[table_.file_column_of(1)]);
    row.tags = fields[table_.file_column_of(2)];
    if (row.video.empty()) throw_row_error(fmt::format("column \"{}\" is empty", config_.video));
    if (row.creator.empty())
      throw_row_error(fmt::format("column \"{}\" is empty", config_.creator));
    constexpr double kMaxViews = 0x1p40;
    double views = 0;
    const auto outcome = table_.read_field(views_, table_.file_column_of(3), views);
    if (outcome != NumberColumn::Outcome::number || views < 0 || views > kMaxViews) {
      throw_row_error(fmt::format(
          "column \"{}\": \"{}\" is not a view count; a whole number from 0 to 2^40", config_.views,
          field_excerpt(trimmed_field(fields[table_.file_column_of(3)]))));
    }
    row.views = static_cast<std::uint64_t>(views);
    return true;
  }
  [[noreturn]] void throw_row_error(const std::string& what) const {
    throw UsageError(fmt::format("{}:{}: {}", config_.file, table_.line_number(), what));
  }
  /// Detects the tag separator: '|', or ';' or ',' if no row contains '|'.
  char detect_tag_separator() const {
    bool semicolon = false;
    bool comma = false;
    const bool bar = table_.scan_column(table_.file_column_of(2), [&](std::string_view tags) {
      semicolon = semicolon || tags.find(';') != tags.npos;
      comma = comma || tags.find(',') != tags.npos;
      return tags.find('|') == tags.npos;
    });
    return bar ? '|' : semicolon ? ';' : comma ? ',' : '|';
  }
  std::string describe_file_format() const { return table_.describe_layout(); }
  std::uint64_t line_number() const { return table_.line_number(); }
  /// Extrapolates the file's row count from the length of the first `rows` rows.
  std::uint64_t estimate_total_rows(std::uint64_t rows) const {
    return std::min(table_.text_reader().input_file().uncompressed_size() / (bytes_ / rows),
                    std::uint64_t{1} << 28);
  }

 private:
  const VideoConfig::Listed& config_;
  TableReader table_;
  NumberColumn views_;
  std::uint64_t bytes_{};  ///< approximate size of the rows read so far
};

}  // namespace

VideoList::VideoList(const std::string& path, const VideoConfig::Listed& config,
                     NameHash hash_of_name) {
  CatalogRowReader rows{path, config};
  const char separator = rows.detect_tag_separator();
  NameIdTable creators;
  NameIdTable tags;
  struct Read {
    std::uint64_t hash{};
    std::uint64_t line{};
  };
  std::vector<Read> read;
  std::vector<std::uint64_t> creator_hashes;
  std::vector<std::uint64_t> tag_hashes;
  LargeVector<std::uint32_t> creator_numbers;
  const auto number_all = [&] {
    assign_name_ids(creator_hashes, creators, by_creator_, creator_numbers);
    assign_name_ids(tag_hashes, tags, by_tag_, tags_);
    for (const Read& r : read) numbers_.prefetch_slot(r.hash);
    for (const Read& r : read) numbers_.prefetch_stored_hash(r.hash);
    const std::size_t first = videos_.size() - read.size();
    for (std::size_t i = 0; i < read.size(); ++i) {
      videos_[first + i].creator = creator_numbers[i];
      if (numbers_.add(read[i].hash) == first + i) continue;
      throw UsageError(fmt::format("{}:{}: duplicate video \"{}\"; one row per video", config.file,
                                   read[i].line, field_excerpt(name(first + i))));
    }
    read.clear();
    creator_numbers.clear();
  };
  std::uint64_t all_tags = 0;
  std::uint64_t truncated_videos = 0;
  for (Row row; rows.read_next_row(row);) {
    videos_.push_back({.views = row.views, .first_tag = static_cast<std::uint32_t>(all_tags)});
    names_.add(row.video);
    read.push_back({hash_of_name(row.video), rows.line_number()});
    creator_hashes.push_back(xxhash_of_name(row.creator));
    std::vector<std::string_view> own_tags = parse_tags(row.tags, separator);
    if (own_tags.size() > VideoConfig::kMaxTags) {
      own_tags.pop_back();
      ++truncated_videos;
    }
    for (const std::string_view tag : own_tags) {
      tag_hashes.push_back(xxhash_of_name(tag));
      ++all_tags;
    }
    if (all_tags > UINT32_MAX) rows.throw_row_error("there are more than 2^32 tags");
    if (read.size() == kNamesPerBatch) number_all();
    if (videos_.size() == kRowsBeforeReserve) {
      // Reserve memory for the estimated number of videos.
      const std::uint64_t all = rows.estimate_total_rows(kRowsBeforeReserve);
      videos_.reserve(all);
      numbers_.reserve(all);
      names_.reserve(all, names_.bytes() / kRowsBeforeReserve * all);
      tags_.reserve(all_tags / kRowsBeforeReserve * all);
    }
  }
  number_all();
  if (videos_.empty()) throw UsageError(fmt::format("{}: the file has no videos", config.file));
  read_ = file_read_summary(config.file, rows.describe_file_format(),
                            format_count_with_noun(videos_.size(), "video"),
                            separator == '|' ? "" : fmt::format("tags between \"{}\"", separator));
  if (truncated_videos > 0) {
    read_ += fmt::format(", only the first {} tags of {}", VideoConfig::kMaxTags,
                         format_count_with_noun(truncated_videos, "video"));
  }
  sort_by_views();
}

void VideoList::sort_by_views() {
  const auto more_views = [](const VideoRecord& a, const VideoRecord& b) {
    return a.views > b.views;
  };
  if (std::ranges::is_sorted(videos_, more_views)) return;
  const LargeVector<std::uint32_t> order =
      indexes_by_descending_key(size(), [this](std::uint32_t i) { return videos_[i].views; });
  {
    LargeVector<std::uint32_t> ranks(order.size());
    for (std::uint32_t i = 0; i < order.size(); ++i) ranks[order[i]] = i;
    numbers_.renumber(ranks);
    numbers_.rebuild_hash_table();
  }
  names_.reorder(order);
  LargeVector<VideoRecord> videos;
  videos.reserve(order.size());
  LargeVector<std::uint32_t> tags;
  tags.reserve(tags_.size());
  for (std::size_t i = 0; i < order.size(); ++i) {
    // Cache misses dominate, so prefetch ahead.
    constexpr std::size_t kAhead = 16;
    if (i + 2 * kAhead < order.size()) prefetch_line(&videos_[order[i + 2 * kAhead]]);
    if (i + kAhead < order.size()) prefetch_line(this->tags(order[i + kAhead]).data());
    const auto own = this->tags(order[i]);
    videos.push_back(videos_[order[i]]);
    videos.back().first_tag = static_cast<std::uint32_t>(tags.size());
    tags.insert(tags.end(), own.begin(), own.end());
  }
  videos_.swap(videos);
  tags_.swap(tags);
}

Key VideoList::key(std::size_t video_index) const {
  const std::uint64_t hash = numbers_.hash(static_cast<std::uint32_t>(video_index));
  return {.hash = hash, .position = hash_integer(hash)};
}

std::size_t VideoList::index_of(const Key& video) const {
  return numbers_.find(video.hash)
      .value_or(uniform_int_below(hash_integer(video.hash), videos_.size()));
}

std::pair<std::size_t, std::size_t> VideoList::video_tag_pair(std::size_t pair_index) const {
  const auto after = std::ranges::upper_bound(videos_, pair_index, {}, &VideoRecord::first_tag);
  const auto video = static_cast<std::size_t>(after - videos_.begin()) - 1;
  return {video, pair_index - videos_[video].first_tag};
}

}  // namespace shardsim
