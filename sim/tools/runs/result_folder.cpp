#include "sim/tools/runs/result_folder.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>

#include "sim/engine/error.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/program_files.h"
#include "sim/tools/runs/kept_results.h"
#include "sim/tools/runs/own_files.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

std::string read_result_file_header(const std::filesystem::path& file) {
  constexpr std::streamsize kHead = 16'384;
  std::string head(kHead, '\0');
  std::ifstream text{file, std::ios::binary};
  head.resize(static_cast<std::size_t>(text.read(head.data(), kHead).gcount()));
  return head;
}

/// A string member at the start of a result file. Empty if there is no such member or no such file.
std::string read_result_header_string(const std::filesystem::path& file, std::string_view name) {
  const std::string json{member_text(read_result_file_header(file), name).value_or("")};
  return json.starts_with('"') ? value_text(json) : "";
}

}  // namespace

std::string point_name(const ConfigFile& config, std::size_t sweep_point_index) {
  const Point& p = config.points[sweep_point_index];
  std::string name;
  const bool named = selected_value(p.values, kPointName) != nullptr;
  for (const auto& [pointer, value] : p.values) {
    if (named && pointer != kPointName && pointer != kChallengeName) continue;
    if (!name.empty()) name += '_';
    // A number is prefixed with the name of its setting.
    if (!value.starts_with('"')) name += pointer.substr(pointer.rfind('/') + 1) + "-";
    for (const char c : value_text(value)) {
      const bool plain = is_plain_file_name_character(c);
      if (plain || (!name.empty() && name.back() != '-')) name += plain ? c : '-';
    }
  }
  while (!name.empty() && name.back() == '-') name.pop_back();
  constexpr std::size_t kMaxLength = 80;
  name = name.substr(0, kMaxLength);
  if (p.replication > 0) name += fmt::format("{}r{}", name.empty() ? "" : "_", p.replication);
  const std::size_t index = sweep_point_index / config.replications;
  return fmt::format("{:03}{}{}", index, name.empty() ? "" : "_", name);
}

std::string result_name(const ConfigFile& config, std::size_t sweep_point_index) {
  return point_name(config, sweep_point_index) + ".json";
}

std::set<std::string> result_names(const ConfigFile& config) {
  std::set<std::string> names;
  for (std::size_t i = 0; i < config.points.size(); ++i) names.insert(result_name(config, i));
  return names;
}

bool is_result_in_folder(const std::filesystem::path& folder, const std::string& name) {
  return name.find('/') == std::string::npos && name.ends_with(".json") &&
         is_result_json(file_text_or_empty(folder / name));
}

std::string result_config_hash(const std::filesystem::path& file) {
  return read_result_header_string(file, "config_hash");
}

std::optional<int> result_model_version(const std::filesystem::path& file) {
  const std::string head = read_result_file_header(file);
  if (!member_text(head, "config_hash")) return {};
  return model_version_of(head);
}

std::string scenario_name_in_folder(const std::filesystem::path& folder,
                                    std::set<std::string> results) {
  std::string name = read_result_header_string(folder / "summary.json", "name");
  results.merge(file_names_listed_in(folder / kSweepJournal));
  for (const std::string& file : results) {
    if (name.empty()) name = read_result_header_string(folder / file, "name");
  }
  return name;
}

bool has_unfinished_sweep(const std::filesystem::path& folder) {
  return !file_text_or_empty(folder / kSweepJournal).empty();
}

ResultFolder::ResultFolder(std::filesystem::path folder, std::set<std::string> results)
    : folder_(std::move(folder)), results_(std::move(results)) {
  check_writable(folder_ / "index.csv");
  journal_.emplace(folder_ / kSweepJournal, O_WRONLY | O_CREAT | O_APPEND);
  if (journal_->error() == EWOULDBLOCK) {
    throw RunError(fmt::format("{}: another sweep is writing into this folder; --out names another",
                               folder_.string()));
  }
  if (journal_->error() != 0) throw make_write_error(journal_->path(), journal_->error());
}

ResultFolder::~ResultFolder() {
  // The journal is needed only if this sweep or an earlier one has written to it.
  if (!begun_ && file_text_or_empty(journal_->path()).empty()) ::unlink(journal_->path().c_str());
}

void ResultFolder::copy_earlier_sweep() {
  const std::lock_guard lock{mutex_};
  if (!begun_) keep_finished_sweep(folder_);
}

void ResultFolder::clear_earlier_sweep() {
  const std::lock_guard lock{mutex_};
  if (begun_) return;
  earlier_ = result_files_in_summary(folder_);
  std::string journal;
  for (const auto* names : {&earlier_, &results_}) {
    for (const std::string& name : *names) journal += name + "\n";
  }
  earlier_.merge(file_names_listed_in(journal_->path()));
  write_all(journal_->descriptor(), journal, journal_->path());
  for (const char* name : kSweepSummaryFiles) ::unlink((folder_ / name).c_str());
  for (const std::string& name : results_) {
    if (earlier_.contains(name) && !kept_.contains(name)) remove_result(name);
  }
  begun_ = true;
}

void ResultFolder::add_results(const std::set<std::string>& result_file_names) {
  const std::lock_guard lock{mutex_};
  std::string journal;
  for (const std::string& name : result_file_names) {
    if (!results_.insert(name).second || !begun_) continue;
    journal += name + "\n";
    if (earlier_.contains(name) && !kept_.contains(name)) remove_result(name);
  }
  write_all(journal_->descriptor(), journal, journal_->path());
}

void ResultFolder::remove_result(const std::string& name) const {
  if (is_result_in_folder(folder_, name)) ::unlink((folder_ / name).c_str());
}

void ResultFolder::write(const std::string& name, std::string_view text) {
  copy_earlier_sweep();
  // Earlier results are removed only once the new text is on disk, so they survive a full disk.
  write_atomically(folder_ / name, text, [this] { clear_earlier_sweep(); });
}

void ResultFolder::finish(std::string_view index_csv_text, std::string_view points_csv_text,
                          std::string_view summary_json_text) {
  std::error_code unknown;
  if (!begun_ && kept_.empty() && std::filesystem::exists(folder_ / "summary.json", unknown)) {
    throw RunError(fmt::format("{}: no new result was written; its files are from an earlier sweep",
                               folder_.string()));
  }
  if (file_text_or_empty(folder_ / "summary.json") != summary_json_text) copy_earlier_sweep();
  write_atomically(folder_ / "index.csv", index_csv_text, [this] { clear_earlier_sweep(); });
  write_atomically(folder_ / "points.csv", points_csv_text);
  if (is_summary_of_selection(summary_json_text))
    keep_unselected_results(folder_, summary_json_text, results_, earlier_);
  write_atomically(folder_ / "summary.json", summary_json_text);
  earlier_.merge(discarded_);
  for (const std::string& name : earlier_) {
    if (!results_.contains(name)) remove_result(name);
  }
  remove_superseded_results(folder_);
  ::unlink(journal_->path().c_str());
}

}  // namespace shardsim
