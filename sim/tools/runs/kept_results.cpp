#include "sim/tools/runs/kept_results.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdint>
#include <fstream>
#include <functional>
#include <nlohmann/json.hpp>

#include "sim/config/json_text.h"
#include "sim/config/json_value.h"
#include "sim/config/parse_double.h"
#include "sim/config/text.h"
#include "sim/records/whole_file.h"
#include "sim/tools/config/program_files.h"
#include "sim/tools/results/migrate.h"
#include "sim/tools/results/result_members.h"
#include "sim/tools/results/selection.h"

namespace shardsim {

namespace {

namespace fs = std::filesystem;

std::set<std::string> entry_names_in(const fs::path& folder) {
  std::set<std::string> names;
  std::error_code error;
  for (fs::directory_iterator at{folder.empty() ? "." : folder, error}, end; !error && at != end;
       at.increment(error))
    names.insert(at->path().filename().string());
  return names;
}

std::string without_point_number(const std::string& result_name) {
  return result_name.substr(leading_digits(result_name).size());
}

fs::path resolved_path(const fs::path& path) {
  std::error_code unknown;
  return fs::weakly_canonical(fs::absolute(path, unknown), unknown);
}

/// The paths `stem`.N`extension`.
struct NumberedPaths {
  fs::path stem;
  std::string extension{};

  std::map<std::uint32_t, fs::path, std::greater<>> existing() const {
    constexpr std::size_t kMaxDigits = 6;  // more are a user's date
    const std::string prefix = stem.filename().string() + ".";
    std::map<std::uint32_t, fs::path, std::greater<>> found;
    for (const std::string& name : entry_names_in(stem.parent_path())) {
      if (!name.starts_with(prefix)) continue;
      const std::string_view digits = leading_digits(std::string_view{name}.substr(prefix.size()));
      const auto number = text_as_number<std::uint32_t>(digits);
      if (number && digits.size() <= kMaxDigits && with(*number).filename() == name)
        found.emplace(*number, with(*number));
    }
    return found;
  }

  fs::path next() const {
    const auto taken = existing();
    return with(taken.empty() ? 1 : taken.begin()->first + 1);
  }

  fs::path with(std::uint32_t number) const {
    return fmt::format("{}.{}{}", stem.string(), number, extension);
  }
};

fs::path without_trailing_slash(const fs::path& folder) { return (folder / "").parent_path(); }

NumberedPaths siblings_inside(const fs::path& folder) { return {folder / "earlier"}; }

bool can_have_sibling_beside(const fs::path& folder) {
  const fs::path parent = folder.has_parent_path() ? folder.parent_path() : ".";
  struct stat own{};
  struct stat around{};
  return folder.filename() != "." && folder.filename() != ".." && folder.has_filename() &&
         ::access(parent.c_str(), W_OK) == 0 && ::stat(folder.c_str(), &own) == 0 &&
         ::stat(parent.c_str(), &around) == 0 && own.st_dev == around.st_dev;
}

}  // namespace

std::string result_config_hash(const fs::path& file) {
  constexpr std::streamsize kHead = 16'384;
  std::error_code unknown;
  if (!fs::is_regular_file(file, unknown)) return {};
  std::string head(kHead, '\0');
  std::ifstream text{file, std::ios::binary};
  head.resize(static_cast<std::size_t>(text.read(head.data(), kHead).gcount()));
  const std::string json{member_text(head, "config_hash").value_or("")};
  return json.starts_with('"') && !has_later_format(head) ? value_text(json) : "";
}

bool has_later_format(std::string_view text) {
  return text_as_number<double>(member_text(text, "format").value_or("")).value_or(0) >
         kStoredFormat;
}

std::string result_identity(std::string_view text) {
  if (!member_text(text, "config") || !member_text(text, "metrics_hash")) return hash_of_text(text);
  // The config_hash is left out, and the config's layout: a migration changes the config's text.
  const std::string current = migrate_if_possible(std::string{text}, {});
  const auto member = [&](const char* name) { return member_text(current, name).value_or(""); };
  const auto config = nlohmann::ordered_json::parse(member("config"), nullptr, false);
  return hash_of_text(fmt::format("{}{}{}{}", member("model"),
                                  config.is_discarded() ? member("config") : json_text(config),
                                  member("metrics_hash"), member("max_throughput_per_s")));
}

std::set<std::string> result_files_in_summary(std::string_view summary) {
  const auto json = nlohmann::ordered_json::parse(summary, nullptr, false, true);
  std::set<std::string> names;
  if (!json.contains("points")) return names;
  for (const auto& point : json["points"]) {
    if (point.contains("file") && point["file"].is_string() && point.contains("seed"))
      names.insert(point["file"].get<std::string>());
  }
  return names;
}

std::set<std::string> numbered_results_in(const fs::path& folder) {
  std::set<std::string> names = entry_names_in(folder);
  std::erase_if(names, [](const std::string& name) {
    return leading_digits(name).empty() || !name.ends_with(".json");
  });
  return names;
}

std::string result_text_for_folder(const fs::path& file, const fs::path& folder) {
  std::string text = file_text_or_empty(file);
  const auto stored = member_text(member_text(text, "run").value_or("{}"), "config_folder");
  if (!stored || !stored->starts_with('"') || !stored->ends_with('"')) return text;
  const fs::path relative = resolved_path(file.parent_path() / value_text(std::string{*stored}))
                                .lexically_relative(resolved_path(folder));
  return text.replace(static_cast<std::size_t>(stored->data() - text.data()), stored->size(),
                      compact_json_text(JsonValue::of_string(relative.generic_string())));
}

fs::path keep_file_as_sibling(const fs::path& file) {
  const NumberedPaths siblings{fs::path{file}.replace_extension(), file.extension().string()};
  const std::string identity = result_identity(file_text_or_empty(file));
  for (const auto& [number, sibling] : siblings.existing()) {
    if (result_identity(file_text_or_empty(sibling)) == identity) return sibling;
  }
  fs::path sibling = siblings.next();
  std::error_code error;
  fs::create_hard_link(file, sibling, error);
  if (error) fs::copy_file(file, sibling, error);
  if (error) throw make_write_error(sibling, error.value());
  return sibling;
}

std::vector<fs::path> sibling_folders(const fs::path& folder) {
  std::vector<fs::path> all;
  for (const NumberedPaths& paths :
       {NumberedPaths{without_trailing_slash(folder)}, siblings_inside(folder)}) {
    for (const auto& [number, sibling] : paths.existing()) all.push_back(sibling);
  }
  return all;
}

fs::path next_sibling_folder(const fs::path& folder) {
  const fs::path named = without_trailing_slash(folder);
  return (can_have_sibling_beside(named) ? NumberedPaths{named} : siblings_inside(folder)).next();
}

KeptResults::KeptResults(const fs::path& folder) {
  std::vector<fs::path> places = sibling_folders(folder);
  places.insert(places.begin(), folder);
  for (const fs::path& place : places) {
    for (const std::string& name : numbered_results_in(place))
      by_point_.emplace(without_point_number(name), place / name);
  }
}

bool KeptResults::has_point_of(const std::string& result_name) const {
  return by_point_.contains(without_point_number(result_name));
}

fs::path KeptResults::find(const std::string& result_name, const std::string& config_hash) const {
  for (auto [at, end] = by_point_.equal_range(without_point_number(result_name)); at != end; ++at) {
    if (result_config_hash(at->second) == config_hash) return at->second;
  }
  return {};
}

}  // namespace shardsim
