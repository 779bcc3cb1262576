#include "sim/tools/results/migrate.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <xxhash.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <nlohmann/json.hpp>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "sim/config/json_text.h"
#include "sim/config/json_value.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/records/whole_file.h"
#include "sim/tools/results/migration_steps.h"
#include "sim/tools/results/result_members.h"

namespace shardsim {

namespace {

using Json = nlohmann::ordered_json;

constexpr int kFirstFormat = 2;
constexpr std::array kMigrationSteps{&migrate_from_format_2, &migrate_from_format_3,
                                     &migrate_from_format_4, &migrate_from_format_5};
static_assert(kFirstFormat + kMigrationSteps.size() == kStoredFormat);

std::optional<StoredFile::Kind> kind_of_stored_json(std::string_view text) {
  if (is_result_json(text)) return StoredFile::Kind::result;
  if (member_text(text, "points") && member_text(text, "answer")) return StoredFile::Kind::summary;
  if (member_text(text, "sections")) return StoredFile::Kind::report_data;
  if (member_text(text, "strategies") && member_text(text, "objective"))
    return StoredFile::Kind::capacity;
  return {};
}

void apply_migration_steps(const StoredFile& file, int format) try {
  for (const auto step :
       std::span{kMigrationSteps}.subspan(static_cast<std::size_t>(format - kFirstFormat)))
    step(file);
} catch (const Json::exception& e) {
  throw UsageError(
      fmt::format("{}: was edited since shardsim wrote it: {}", file.path.string(), e.what()));
}

bool is_nested_deeper_than(const Json& json, std::size_t levels) {
  const auto is_too_deep = [&](const Json& inner) {
    return levels == 0 || is_nested_deeper_than(inner, levels - 1);
  };
  return json.is_structured() && std::any_of(json.begin(), json.end(), is_too_deep);
}

/// The text of `after`, in which the members that equal those of `before` keep their `stored` text.
std::string migrated_json_text(std::string_view stored, const Json& before, Json after) {
  const auto text_of = [&](const std::string& name) {
    const auto kept = member_text(stored, name);
    if (kept && before.at(name) == after.at(name)) return std::string{*kept};
    return json_text(after.at(name), name == "config" ? 2 : -1);
  };
  const auto metrics = member_text(stored, "metrics");
  if (metrics && before.value("metrics_hash", Json{}) == hash_of_text(*metrics))
    after["metrics_hash"] = hash_of_text(text_of("metrics"));
  after.erase("format");
  // The format adds no line, so that errors in a result's config have the lines of the file.
  std::string text = fmt::format("{{\"format\": {}", kStoredFormat);
  for (const auto& member : after.items())
    text += fmt::format(",\n{}: {}", json_text(Json(member.key())), text_of(member.key()));
  return text + "\n}\n";
}

Json rows_of_stored_table(std::string_view text) {
  Json rows = Json::array();
  Json row = Json::array();
  std::string cell;
  bool is_quoted = false;
  for (const char c : text) {
    if (c == '"') is_quoted = !is_quoted;
    if (is_quoted || (c != ',' && c != '\n')) {
      cell += c;
      continue;
    }
    row.push_back(std::exchange(cell, {}));
    if (c == '\n') rows.push_back(std::exchange(row, Json::array()));
  }
  return rows;
}

}  // namespace

int stored_format(std::string_view text, const std::string& path) {
  const std::optional<std::string_view> stated = member_text(text, "format");
  if (!stated) return kFirstFormat;
  int format = kStoredFormat + 1;  // stays if the number is too large
  std::from_chars(stated->data(), stated->data() + stated->size(), format);
  if (!is_all_digits(*stated) || format < kFirstFormat) {
    throw UsageError(fmt::format(
        "{}: was edited since shardsim wrote it: /format must be a whole number, at least {}", path,
        kFirstFormat));
  }
  if (format <= kStoredFormat) return format;
  throw UsageError(Problem{
      .what = fmt::format("has format {}, but this version of shardsim reads formats up to {}",
                          *stated, kStoredFormat),
      .instead = "upgrade shardsim",
      .place = path});
}

bool is_stored_json(std::string_view text) {
  return is_all_digits(member_text(text, "format").value_or("")) ||
         kind_of_stored_json(text).has_value();
}

std::string migrate(std::string text, const std::filesystem::path& path) {
  if (!is_stored_json(text)) return text;
  const int format = stored_format(text, path.string());
  if (format == kStoredFormat) return text;
  const std::optional<StoredFile::Kind> kind = kind_of_stored_json(text);
  if (!kind) return text;
  Json before = Json::parse(text, nullptr, false, /*ignore_comments=*/true);
  if (before.is_discarded() || is_nested_deeper_than(before, kMaxJsonDepth)) {
    // Users may edit a result's config. Its parser allows trailing commas, and locates errors.
    text = pretty_json_text(parse_json(text, path.string()));
    before = Json::parse(text, nullptr, false);
  }
  Json after = before;
  apply_migration_steps({*kind, path, after}, format);
  return migrated_json_text(text, before, std::move(after));
}

std::string migrate_if_possible(const std::string& text, const std::filesystem::path& path) try {
  return migrate(text, path);
} catch (const UsageError&) {
  return text;
}

std::string read_stored_json(const std::filesystem::path& file) {
  return migrate(read_entire_file(file), file);
}

std::string read_stored_table(const std::filesystem::path& file) {
  const std::filesystem::path summary = file.parent_path() / "summary.json";
  const int format = stored_format(read_entire_file(summary), summary.string());
  if (format == kStoredFormat) return read_entire_file(file);
  std::error_code unknown;
  std::string stored = std::filesystem::exists(file, unknown) ? read_entire_file(file) : "";
  if (!stored.empty() && !stored.ends_with('\n')) stored += '\n';
  Json rows = rows_of_stored_table(stored);
  apply_migration_steps({StoredFile::Kind::table, file, rows}, format);
  if (rows.empty()) return read_entire_file(file);  // throws if it is missing
  std::string text;
  for (const Json& row : rows)
    text += fmt::format("{}\n", fmt::join(row.get<std::vector<std::string>>(), ","));
  return text;
}

std::string hash_of_text(std::string_view text) {
  return fmt::format("{:016x}", XXH64(text.data(), text.size(), 0));
}

}  // namespace shardsim
