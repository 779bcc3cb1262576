#include "sim/tools/runs/result_folder.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <fstream>
#include <nlohmann/json.hpp>
#include <thread>
#include <utility>

#include "sim/config/json_text.h"
#include "sim/config/text.h"
#include "sim/engine/error.h"
#include "sim/scenario/version.h"
#include "sim/tools/config/config_file.h"
#include "sim/tools/config/program_files.h"
#include "sim/tools/runs/folder_contents.h"
#include "sim/tools/runs/output_claims.h"
#include "sim/tools/runs/result_file.h"

namespace shardsim {

namespace {

namespace fs = std::filesystem;

// The journal's lines that are not names of results. After "made" and "found" follow the
// fingerprint of the sibling with the earlier sweep.
constexpr std::string_view kSweepLine = "sweep ";
constexpr std::string_view kMadeSiblingLine = "made ";
constexpr std::string_view kFoundSiblingLine = "found ";

/// "003_ring.json" for "003_ring_r2.json".
std::string name_of_first_replication(const std::string& result_name) {
  const std::size_t at = result_name.rfind("_r");
  if (at == result_name.npos) return result_name;
  const std::size_t digits = leading_digits(std::string_view{result_name}.substr(at + 2)).size();
  return result_name.substr(0, at) + result_name.substr(at + 2 + digits);
}

/// The existing files that have the name of a run of the config, under any number of seeds.
std::set<std::string> files_in_the_way(const fs::path& folder, const ConfigFile& config) {
  std::set<std::string> names = numbered_results_in(folder);
  if (names.empty()) return names;
  std::set<std::string> points;
  for (std::size_t run = 0; run < config.runs(); run += config.replications)
    points.insert(result_name(config, run));
  std::erase_if(names, [&](const std::string& name) {
    return !points.contains(name) && !points.contains(name_of_first_replication(name));
  });
  return names;
}

/// The line after a journal's title, and the rest.
std::string_view after_title(std::string_view journal) {
  return journal.substr(journal.find('\n') + 1);
}

/// The sibling with the earlier sweep that a folder's journal names; empty if there is none.
fs::path sibling_in_journal(const fs::path& folder, std::string_view journal) {
  const std::string_view line = after_title(journal);
  if (!line.starts_with(kMadeSiblingLine) && !line.starts_with(kFoundSiblingLine)) return {};
  const std::string_view fingerprint = line.substr(line.find(' ') + 1);
  for (const fs::path& sibling : sibling_folders(folder)) {
    if (fingerprint.starts_with(FolderContents{sibling}.fingerprint())) return sibling;
  }
  return {};
}

std::string moved_sweep_text(const fs::path& sibling) {
  return "the earlier results are now in " + (sibling / "").string();
}

RunError another_sweep_error(const fs::path& folder) {
  return RunError(fmt::format("{}: another sweep is writing into this folder; --out names another",
                              folder.string()));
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

std::optional<int> result_model_version(const fs::path& file) {
  const std::string text = file_text_or_empty(file);
  if (!member_text(text, "config_hash")) return {};
  return model_version_of(text);
}

bool has_unfinished_sweep(const fs::path& folder) {
  return !file_text_or_empty(folder / kSweepJournal).empty();
}

std::string note_on_moved_sweep(const fs::path& folder) {
  const fs::path sibling = sibling_in_journal(folder, file_text_or_empty(folder / kSweepJournal));
  return sibling.empty() ? "" : moved_sweep_text(sibling);
}

void check_sweep_tables(const ConfigFile& config, const fs::path& csv, const OutputRules& rules) {
  if (csv.empty()) return;
  OutputClaims::claim(csv / "operations.csv", Output::sweep_table);
  check_writable(csv / "operations.csv");
  std::set<std::string> points;
  for (std::size_t run = 0; run < config.runs(); run += config.replications)
    points.insert(point_name(config, run));
  std::error_code error;
  for (fs::directory_iterator at{csv, error}, end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename().string();
    if (points.contains(name) || points.contains(name_of_first_replication(name)))
      check_tables(at->path(), config.first->study() != nullptr, rules);
  }
}

ResultFolder::ResultFolder(fs::path folder, const ConfigFile& config, OutputRules rules,
                           Share share)
    : folder_(std::move(folder)),
      rules_(std::move(rules)),
      share_(share),
      settings_(fmt::format(R"({{"config": {}, "set": {}}})",
                            config.text.empty() ? "{}" : config.text,
                            json_text(nlohmann::ordered_json(config.set)))),
      journal_title_(
          fmt::format("{}{}\n", kSweepLine, config_hash(settings_, config.first->content_hash()))),
      in_the_way_(files_in_the_way(folder_, config)),
      stored_(folder_) {
  for (const std::string_view name : kSweepSummaryFiles)
    check_replaceable(folder_ / name,
                      name.ends_with(".csv") ? Output::sweep_table : Output::summary, rules_);
  for (const std::string& name : in_the_way_)
    check_replaceable(folder_ / name, Output::result, {.overwrite = rules_.overwrite});
  check_writable(folder_ / kSweepSummaryFiles[0]);
  if (share_ == Share::whole) lock_journal();
}

ResultFolder::~ResultFolder() {
  if (journal_ && !has_unfinished_sweep(folder_) && !begun_) ::unlink(journal_->path().c_str());
}

void ResultFolder::lock_journal() {
  const int error =
      journal_.emplace(folder_ / kSweepJournal, O_WRONLY | O_CREAT | O_APPEND).error();
  if (error == 0) return;
  journal_.reset();
  if (error != EWOULDBLOCK) throw make_write_error(folder_ / kSweepJournal, error);
  if (share_ == Share::whole) throw another_sweep_error(folder_);
}

bool ResultFolder::is_own_journal() const {
  std::ifstream journal{folder_ / kSweepJournal};
  std::string title;
  return std::getline(journal, title) && title + "\n" == journal_title_;
}

void ResultFolder::begin() {
  if (begun_) {
    if (share_ == Share::part && has_unfinished_sweep(folder_) && !is_own_journal())
      throw another_sweep_error(folder_);
    return;
  }
  // The first part to get the lock starts the journal, and the others wait for that.
  while (!journal_ && !is_own_journal()) {
    lock_journal();
    if (!journal_) std::this_thread::sleep_for(std::chrono::milliseconds{20});
  }
  if (!is_own_journal()) start_journal();
  for (const std::string_view name : kSweepSummaryFiles) ::unlink((folder_ / name).c_str());
  if (share_ == Share::part) journal_.reset();
  stored_ = KeptResults{folder_};
  begun_ = true;
}

void ResultFolder::start_journal() {
  const FolderContents earlier{folder_, in_the_way_};
  std::string text = journal_title_;
  if (!earlier.is_empty()) {
    const std::vector<fs::path> siblings = sibling_folders(folder_);
    const auto found = std::ranges::find_if(
        siblings, [&](const fs::path& sibling) { return FolderContents{sibling}.covers(earlier); });
    const bool is_new = found == siblings.end();
    const fs::path sibling = is_new ? next_sibling_folder(folder_) : *found;
    if (is_new) earlier.copy_to(sibling);
    text += fmt::format("{}{}\n", is_new ? kMadeSiblingLine : kFoundSiblingLine,
                        FolderContents{sibling}.fingerprint());
  }
  for (const std::string& name : earlier.results()) text += name + "\n";
  if (::ftruncate(journal_->descriptor(), 0) != 0) throw make_write_error(journal_->path(), errno);
  write_all(journal_->descriptor(), text, journal_->path());
  ::unlink((folder_ / kSweepSummaryFiles[0]).c_str());
  if (share_ == Share::part) return;  // other parts may be reading the results
  for (const std::string& name : earlier.results()) {
    if (!reused_.contains(name)) ::unlink((folder_ / name).c_str());
  }
}

void ResultFolder::append_to_journal(const std::string& name) const {
  // A part does not hold the journal, and finds none if the sweep has finished in the meantime.
  const int file = ::open((folder_ / kSweepJournal).c_str(), O_WRONLY | O_APPEND | O_CLOEXEC);
  if (file < 0) return;
  const std::string line = name + "\n";
  const int error = ::write(file, line.data(), line.size()) < 0 ? errno : 0;
  ::close(file);
  if (error != 0) throw make_write_error(folder_ / kSweepJournal, error);
}

void ResultFolder::write(const std::string& name, std::string_view text) {
  if (const std::lock_guard lock{mutex_}; !is_late_part_with(name, text)) {
    begin();
    append_to_journal(name);
  }
  write_atomically(folder_ / name, text);
}

bool ResultFolder::is_late_part_with(const std::string& name, std::string_view text) const {
  if (share_ == Share::whole || begun_ || !FolderContents{folder_}.is_finished_with(settings_))
    return false;
  const std::string earlier = file_text_or_empty(folder_ / name);
  return earlier.empty() || result_identity(earlier) == result_identity(text);
}

bool ResultFolder::reuse(const std::string& name, const std::string& config_hash) {
  std::unique_lock lock{mutex_};
  if (result_config_hash(folder_ / name) == config_hash) return true;
  const std::string text = result_text_for_folder(stored_.find(name, config_hash), folder_);
  lock.unlock();
  // Long names are truncated, so another run may just have replaced that file.
  if (member_text(text, "config_hash") != '"' + config_hash + '"') return false;
  write(name, text);
  return true;
}

void ResultFolder::withdraw(const std::string& name) {
  if (result_config_hash(folder_ / name).empty()) return;
  const std::lock_guard lock{mutex_};
  begin();
  ::unlink((folder_ / name).c_str());
}

void ResultFolder::finish(std::string_view index_csv_text, std::string_view points_csv_text,
                          std::string_view summary_json_text) {
  const std::string earlier_summary = file_text_or_empty(folder_ / "summary.json");
  if (!begun_ && reused_.empty() && !earlier_summary.empty()) {
    throw RunError(fmt::format("{}: no new result was written; its files are from an earlier sweep",
                               folder_.string()));
  }
  if (earlier_summary != summary_json_text) begin();
  write_atomically(folder_ / "index.csv", index_csv_text);
  write_atomically(folder_ / "points.csv", points_csv_text);
  write_atomically(folder_ / "summary.json", summary_json_text);
  if (is_own_journal()) {
    const std::string journal = file_text_or_empty(journal_->path());
    const std::set<std::string> listed = result_files_in_summary(summary_json_text);
    for (const std::string& name : split_at_each(journal, '\n')) {
      if (!listed.contains(name) && is_result_in_folder(folder_, name))
        ::unlink((folder_ / name).c_str());
    }
    resolve_earlier_sweep(journal);
  }
  ::unlink(journal_->path().c_str());
  begun_ = true;
}

void ResultFolder::resolve_earlier_sweep(std::string_view journal) const {
  const fs::path sibling = sibling_in_journal(folder_, journal);
  if (sibling.empty()) return;
  const bool is_made = after_title(journal).starts_with(kMadeSiblingLine);
  const FolderContents now{folder_};
  const FolderContents earlier{sibling};
  const bool is_redundant = now.covers(earlier);
  const bool is_replaced = is_made && !rules_.is_default && now.may_replace(earlier);
  if (is_made && (is_redundant || is_replaced)) earlier.remove();
  if (is_redundant || !rules_.note) return;
  rules_.note(
      fmt::format("{}: {}", folder_.string(),
                  is_replaced ? "replaced results of other settings" : moved_sweep_text(sibling)));
}

}  // namespace shardsim
