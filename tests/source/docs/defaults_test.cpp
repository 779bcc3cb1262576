// Goal: docs/defaults.md lists every setting with its current default. Method: generate the tables
// from the setting declarations that `explain` uses, and compare them with the page. The text
// before the first generated heading and the source column are maintained manually, and copied from
// the page.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <regex>
#include <set>

#include "sim/config/explain.h"
#include "sim/config/quantities.h"
#include "sim/products/databases.h"
#include "sim/tools/output/settings.h"
#include "tests/source/docs/pages.h"
#include "tests/support/built_in.h"

namespace shardsim::docs {
namespace {

constexpr const char* kPage = "docs/defaults.md";
constexpr const char* kTableHeader =
    "| setting | meaning | default | source |\n"
    "|---|---|---|---|\n";

/// Escapes Markdown syntax in the text of a table cell.
std::string escape_cell(const std::string& text) {
  std::string all;
  for (const char c : text) {
    if (c == '|' || c == '<' || c == '*') all += '\\';
    all += c;
  }
  return all;
}

/// Extracts "cluster.nodes" from the row "| `cluster.nodes` | 10 | …"; empty for other lines.
std::string setting_in_row(const std::string& line) {
  return line.starts_with("| `") ? line.substr(3, line.find('`', 3) - 3) : "";
}

/// The page's source column, keyed by section heading and setting.
class SourceColumn {
 public:
  explicit SourceColumn(const std::string& page) {
    std::string section;
    std::istringstream lines{page};
    for (std::string line; std::getline(lines, line);) {
      if (line.starts_with("#")) section = line;
      const std::string setting = setting_in_row(line);
      if (setting.empty() || !line.ends_with(" |")) continue;
      line.resize(line.size() - 2);
      const std::size_t last = line.rfind(" | ");
      if (last != std::string::npos) sources_[section + setting] = line.substr(last + 3);
    }
  }
  /// Removes and returns the source of a setting's default; empty if there is none.
  std::string take(const std::string& section, const std::string& setting) {
    const auto source = sources_.extract(section + setting);
    return source.empty() ? "" : source.mapped();
  }
  /// The sources that take() has not removed, one per line.
  std::string unused() const {
    std::string all;
    for (const auto& [setting, source] : sources_) {
      if (!source.empty()) all += fmt::format("{}: {}\n", setting, source);
    }
    return all;
  }

 private:
  std::map<std::string, std::string> sources_;
};

/// The description that `explain` prints, with the values of a choice.
std::string meaning_of(const FieldRow& row) {
  std::string text = escape_cell(collapse_whitespace(row.meaning));
  for (const auto& option : row.options)
    text += fmt::format("{}`{}`", &option == row.options.data() ? " One of " : ", ", option.first);
  return row.options.empty() ? text : text + ".";
}

/// Renders a heading, an introduction and a table of `rows`; empty if there are no rows.
std::string section(const std::string& heading, const std::string& text,
                    const std::vector<FieldRow>& rows, SourceColumn& sources) {
  std::string table;
  std::set<std::string> seen;
  for (const FieldRow& r : rows) {
    const std::string setting = dotted_setting_name(r.pointer);
    const std::string row =
        fmt::format("| `{}` | {} | {} | ", setting, meaning_of(r), escape_cell(r.default_value));
    // Variants, such as the kinds of mitigation, may share a setting.
    if (seen.insert(setting + r.default_value).second)
      table += row + sources.take(heading, setting) + " |\n";
  }
  if (table.empty()) return "";
  return fmt::format("\n{}\n\n{}{}{}", heading, text, kTableHeader, table);
}

/// The first segment of a JSON pointer: "cluster" for "/cluster/nodes".
std::string first_segment(const std::string& pointer) {
  return pointer.substr(1, pointer.find('/', 1) - 1);
}

/// Parameters of placement strategies and of lab studies (untimed experiments) are listed in
/// separate sections.
bool has_own_section(const std::string& pointer) {
  return pointer.starts_with("/lab") ||
         (pointer.starts_with("/store/placement/") && pointer != "/store/placement/strategy");
}

/// The default operation mix of each system.
std::vector<FieldRow> default_mixes() {
  std::vector<FieldRow> rows;
  for (const SystemKind* s : built_in().systems) {
    double all = 0;
    for (const Operation& o : s->operations) all += o.share;
    std::string mix;
    for (const Operation& o : s->operations) {
      if (o.share == 0) continue;
      mix += fmt::format("{}{} {:.4g}", mix.empty() ? "" : ", ", o.name, o.share / all);
    }
    rows.push_back({fmt::format("/{}", s->name), "shares", mix, "", std::string{s->summary}});
  }
  return rows;
}

/// The rows of the databases' service times. The address of a source stands only in the first.
class CostRows {
 public:
  std::string row(std::string_view setting, const Cost& cost) {
    static const std::regex address{R"([\w.-]+\.(com|org|io|dev)/[^ ,;)]*[^ ,;).:])"};
    std::string source{cost.source};
    if (std::smatch found;
        std::regex_search(source, found, address) && !addresses_.insert(found.str()).second)
      source = found.prefix().str() + "as above" + found.suffix().str();
    return fmt::format("| {} | {} | {} |\n", setting,
                       text_of_nanoseconds(static_cast<double>(cost.mean.count())),
                       escape_cell(source));
  }

 private:
  std::set<std::string> addresses_;
};

std::string space_rows(const SpaceNeeds& space) {
  const auto row = [](const char* name, const std::string& value, std::string_view source) {
    return source.empty()
               ? ""
               : fmt::format("| {} | {} | {} |\n", name, value, escape_cell(std::string{source}));
  };
  return row("record_overhead", text_of(space.record_overhead), space.overhead_source) +
         row("series_memory", text_of(space.series_memory), space.series_source) +
         row("reserve for compaction", fmt::format("{:g}%", 100 * space.compaction_reserve),
             space.reserve_source);
}

/// One section per database, with its defaults for cluster.node.service and cluster.node.log.
std::string database_sections() {
  std::string all =
      "\n## Databases\n\n`cluster.node.database` selects these defaults for the service times in "
      "`cluster.node.service`. Per-record service times are means of exponential distributions, "
      "except for `append` and `scan_row`. The `log` values are defaults for `cluster.node.log`, "
      "which is disabled unless the config sets it.\n";
  CostRows rows;
  for (const Database& d : database_presets()) {
    std::string users;
    for (const SystemKind* s : built_in().systems) {
      if (s->database == d.name) users += fmt::format("{}`{}`", users.empty() ? "" : ", ", s->name);
    }
    all += fmt::format(
        "\n### `{}`\n\n{}.{}\n\n| setting | default | source |\n"
        "|---|---|---|\n",
        d.name, d.summary, users.empty() ? "" : fmt::format(" The default database of {}.", users));
    for (const NamedCost& c : service_times_of(d)) all += rows.row(c.setting, c.cost);
    if (const LogCosts* const log = write_ahead_log_timings_of(d)) {
      all += rows.row("log.flush", log->flush) + rows.row("log.stall", log->stall) +
             rows.row("log.stall_every", log->stall_every);
    }
    all += space_rows(d.space);
  }
  return all;
}

std::string generated_sections(SourceColumn& sources) {
  std::vector<FieldRow> single;
  std::vector<std::pair<FieldRow, std::vector<FieldRow>>> objects;
  for (const FieldRow& r : setting_rows(built_in())) {
    if (has_own_section(r.pointer)) continue;
    const auto is_parent = [&](const auto& o) {
      return first_segment(o.first.pointer) == first_segment(r.pointer);
    };
    const auto object = std::ranges::find_if(objects, is_parent);
    if (object != objects.end()) {
      object->second.push_back(r);
    } else if (r.type == "object" || r.type == "list of objects") {
      objects.push_back({r, {}});
    } else {
      single.push_back(r);
    }
  }
  std::string all = section("## Top-level settings", "", single, sources);
  for (const auto& [object, rows] : objects) {
    all += section(fmt::format("## `{}`", first_segment(object.pointer)), object.meaning + "\n\n",
                   rows, sources);
  }
  all += section("## Default operation mix", "The default of `workload.mix` for each system.\n\n",
                 default_mixes(), sources);
  all += database_sections();
  all +=
      "\n## Parameters of placement strategies\n\nSet these parameters next to "
      "`store.placement.strategy`.\n";
  for (const PlacementStrategy* p : built_in().placements) {
    const auto strategy = p->make();
    all += section(fmt::format("### `{}`", p->name), "",
                   list_all_settings([&](Fields& f) { strategy->describe(f); }), sources);
  }
  all += "\n## Parameters of lab studies\n\nSet these parameters next to `lab.study`.\n";
  for (const StudyKind* s : built_in().studies) {
    const auto study = s->make(built_in().placements);
    std::vector<FieldRow> rows = list_all_settings([&](Fields& f) { study->describe(f); });
    std::erase_if(rows, [](const FieldRow& r) {
      return r.pointer.starts_with("/strategies/#/") && r.pointer != "/strategies/#/strategy";
    });
    all +=
        section(fmt::format("### `{}`", s->name), fmt::format("{}\n\n", s->summary), rows, sources);
  }
  return all;
}

TEST(Defaults, DefaultsPageMatchesSettingDeclarations) {
  const std::string page = read_entire_file(kRoot / kPage);
  const std::size_t begin = page.find("\n## Top-level settings");
  ASSERT_NE(begin, std::string::npos);
  SourceColumn sources{page};
  const std::string expected = page.substr(0, begin) + generated_sections(sources);
  EXPECT_EQ(sources.unused(), "") << "the page has sources for settings that do not exist";
  if (regenerating_docs()) {
    write_page(kPage, expected);
  } else {
    EXPECT_TRUE(page == expected) << kPage << " is out of date." << kRegenerateHint;
  }
}

}  // namespace
}  // namespace shardsim::docs
