// Goal: results do not depend on an input file's encoding, compression or CSV dialect. Method: a
// small sample of each kind of file is written in every variant, and its metrics are compared with
// those of the plain sample.
#include "tests/sim/records/forms.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <string>
#include <vector>

#include "sim/scenario/run.h"
#include "sim/tools/config/config_file.h"
#include "tests/cli/built_in.h"

namespace shardsim {
namespace {

using forms::Form;
using forms::replaced;

/// Writes `text` to the file `f` and runs the config. Returns the metrics or the error message.
std::string metrics_or_error(const std::string& config, const std::string& text) {
  std::ofstream{"f", std::ios::binary} << text;
  try {
    return run_scenario(config_from_text(config, "c.json", {}, built_in()).scenario(0)).metrics;
  } catch (const std::exception& e) {
    return e.what();
  }
}

void expect_same_metrics(const std::string& config, const std::string& sample,
                         const std::vector<Form>& all) {
  const std::string plain = metrics_or_error(config, sample);
  ASSERT_TRUE(plain.starts_with('{')) << plain;
  for (const Form& form : all) {
    const std::string found = metrics_or_error(config, form.write(sample));
    EXPECT_TRUE(found == plain) << form.name << ": "
                                << (found.starts_with('{') ? "different metrics" : found);
  }
}

std::vector<Form> joined(std::vector<Form> a, const std::vector<Form>& b) {
  a.insert(a.end(), b.begin(), b.end());
  return a;
}

std::string trace_config(const std::string& more = "") {
  return R"({"system": "kv_store", "cluster": {"nodes": 4}, "workload": {"trace": {"file": "f",
             "columns": {"time": "time", "key": "customer", "value_size": "amount"})" +
         more + "}}}";
}

constexpr const char* kOrders =
    "time,customer,amount\n1709287200,alice,1200\n1709287201,bob,35\n1709287203,carol,990\n"
    "1709287204,alice,12\n1709287206,dave,2500\n1709287209,erin,80\n1709373609,alice,45\n";

/// A variant whose timestamps are formatted by `write`, which gets Unix seconds.
Form with_timestamps(const std::string& name, std::string (*write)(std::int64_t s)) {
  return {name, [write](const std::string& text) {
            std::istringstream lines{text};
            std::string out;
            for (std::string line; std::getline(lines, line); out += line + "\n") {
              if (line[0] == 't') continue;
              const std::size_t comma = line.find(',');
              line = write(std::stoll(line.substr(0, comma))) + line.substr(comma);
            }
            return out;
          }};
}

/// The sample's days are 1 and 2 March 2024, which have the serial numbers 45352 and 45353.
int day(std::int64_t s) { return s < 1709337600 ? 1 : 2; }
std::string clock(std::int64_t s) {
  return fmt::format("{:02}:{:02}:{:02}", s / 3600 % 24, s / 60 % 60, s % 60);
}

std::vector<Form> timestamp_forms() {
  return {
      with_timestamps("iso",
                      [](auto s) { return fmt::format("2024-03-0{}T{}Z", day(s), clock(s)); }),
      with_timestamps(
          "iso_of_a_zone",
          [](auto s) { return fmt::format("2024-03-0{}T{}+01:00", day(s), clock(s + 3600)); }),
      with_timestamps("blank",
                      [](auto s) { return fmt::format("2024-03-0{} {}", day(s), clock(s)); }),
      with_timestamps("fraction",
                      [](auto s) { return fmt::format("2024-03-0{} {}.000", day(s), clock(s)); }),
      with_timestamps("shopify",
                      [](auto s) { return fmt::format("2024-03-0{} {} +0000", day(s), clock(s)); }),
      with_timestamps(
          "no_marks",
          [](auto s) { return fmt::format("2024030{}T{}Z", day(s), replaced(clock(s), ":", "")); }),
      with_timestamps("points",
                      [](auto s) { return fmt::format("0{}.03.2024 {}", day(s), clock(s)); }),
      with_timestamps("month_by_name",
                      [](auto s) { return fmt::format("{} Mar 2024 {}", day(s), clock(s)); }),
      with_timestamps("forenoon",
                      [](auto s) { return fmt::format("Mar {} 2024 {} AM", day(s), clock(s)); }),
      with_timestamps("milliseconds", [](auto s) { return fmt::format("{}000", s); }),
      with_timestamps("microseconds", [](auto s) { return fmt::format("{}000000", s); }),
      with_timestamps("nanoseconds", [](auto s) { return fmt::format("{}000000000", s); }),
      with_timestamps("decimals", [](auto s) { return fmt::format("{}.0", s); }),
      with_timestamps(
          "digits",
          [](auto s) { return fmt::format("2024030{}{}", day(s), replaced(clock(s), ":", "")); }),
      with_timestamps("ctime",
                      [](auto s) { return fmt::format("Fri Mar {} {} 2024", day(s), clock(s)); }),
      with_timestamps(
          "go", [](auto s) { return fmt::format("2024-03-0{} {} +0000 UTC", day(s), clock(s)); }),
      with_timestamps(
          "rfc850",
          [](auto s) { return fmt::format("Friday 0{}-Mar-24 {} GMT", day(s), clock(s)); }),
      with_timestamps("db2",
                      [](auto s) {
                        return fmt::format("2024-03-0{}-{}.000000", day(s),
                                           replaced(clock(s), ":", "."));
                      }),
      with_timestamps("oracle",
                      [](auto s) {
                        return fmt::format("0{}-MAR-24 {} AM", day(s),
                                           replaced(clock(s), ":", "."));
                      }),
      with_timestamps("short_year",
                      [](auto s) { return fmt::format("0{}.03.24 {}", day(s), clock(s)); }),
  };
}

TEST(Forms, TraceMetricsDoNotDependOnFileFormat) {
  const InFreshFolder folder{"trace_forms"};
  std::vector<Form> all =
      joined(joined(forms::text_file_forms(), forms::table_forms()), timestamp_forms());
  all.push_back({"latest_first", [](const std::string& text) {
                   std::istringstream lines{text};
                   std::string header;
                   std::getline(lines, header);
                   std::string rows;
                   for (std::string line; std::getline(lines, line);) rows.insert(0, line + "\n");
                   return header + "\n" + rows;
                 }});
  all.push_back({"thousands", [](const std::string& text) {
                   return replaced(replaced(text, ",1200", ",\"1,200\""), ",2500", ",\"2,500\"");
                 }});
  all.push_back({"decimal_commas", [](const std::string& text) {
                   return replaced(replaced(replaced(text, ",", ";"), ";1200", ";1.200,00"),
                                   ";2500", ";2.500");
                 }});
  // JSON Lines, or a JSON array of objects.
  const auto json = [](const std::string& text, const char* first, const char* between) {
    std::istringstream lines{text};
    std::string line;
    std::getline(lines, line);
    std::string out = first;
    while (std::getline(lines, line)) {
      const std::size_t name = line.find(',');
      const std::size_t amount = line.rfind(',');
      out +=
          fmt::format(R"({}{{"time": {}, "note": "a \"b\", c", "customer": "{}", "amount": {}}})",
                      out == first ? "" : between, line.substr(0, name),
                      line.substr(name + 1, amount - name - 1), line.substr(amount + 1));
    }
    return out + (*first == '[' ? "]" : "\n");
  };
  all.push_back({"json_lines", [=](const std::string& t) { return json(t, "", "\n"); }});
  all.push_back({"json_list", [=](const std::string& t) { return json(t, "[\n  ", ",\n  "); }});
  expect_same_metrics(trace_config(), kOrders, all);
}

TEST(Forms, SpreadsheetSerialDatesAreParsedAsDates) {
  const InFreshFolder folder{"days"};
  const std::string days = with_timestamps("days", [](auto s) {
                             return fmt::format("{:.10f}", static_cast<double>(s) / 86400 + 25569);
                           }).write(kOrders);
  for (const char* more : {"", R"(, "time_unit": "days")"}) {
    EXPECT_TRUE(metrics_or_error(trace_config(), kOrders) ==
                metrics_or_error(trace_config(more), days))
        << more;
  }
}

TEST(Forms, WebLogMetricsDoNotDependOnFileFormat) {
  const InFreshFolder folder{"log_forms"};
  std::string log;
  for (int i = 0; i < 9; ++i) {
    log += fmt::format(
        "10.0.0.{} - - [05/Jan/2024:10:00:0{} +0000] \"GET /p{}?a=1 HTTP/1.1\" 200 1{}\n", i % 4, i,
        i % 3, i);
  }
  const std::string config = R"({"system": "analytics", "cluster": {"nodes": 4}, "workload": {
      "trace": {"file": "f", "format": "common_log", "columns": {"key": "host", "page": "path"}},
      "mix": {"event": 1}}})";
  expect_same_metrics(
      config, log,
      joined(forms::text_file_forms(),
             {{"virtual_host",
               [](std::string t) {
                 return "www.example.com:80 " +
                        replaced(t.substr(0, t.size() - 1), "\n", "\nwww.example.com:80 ") + "\n";
               }},
              {"proxies",
               [](const std::string& t) {
                 return replaced(t, " - - [", ", 192.0.2.7, 192.0.2.8 - - [");
               }},
              {"combined", [](const std::string& t) {
                 return replaced(t, "\n", " \"-\" \"Mozilla/5.0 (X11)\"\n");
               }}}));
  const std::string said =
      metrics_or_error(config, replaced(log, "10.0.0.", "www.example.com client.net"));
  EXPECT_NE(said.find("f:1: the line is not in common log format"), std::string::npos) << said;
}

TEST(Forms, FollowerGraphMetricsDoNotDependOnFileFormat) {
  const InFreshFolder folder{"graph_forms"};
  const std::string config = R"({"system": "feed", "duration": "100ms", "cluster": {"nodes": 4},
                                 "feed": {"graph": {"file": "f"}}})";
  const auto put_first = [](const char* first) {
    return [=](const std::string& t) { return first + t; };
  };
  expect_same_metrics(
      config, "ann\tbob\nann\tcarol\nbob\tcarol\ncarol\tann\ndan\tann\n",
      joined(forms::text_file_forms(),
             {{"commas", [](const std::string& t) { return replaced(t, "\t", ","); }},
              {"semicolons", [](const std::string& t) { return replaced(t, "\t", ";"); }},
              {"blanks", [](const std::string& t) { return replaced(t, "\t", "  "); }},
              {"quotes", [](const std::string& t) { return replaced(t, "\tcarol", ",\"carol\""); }},
              {"weights", [](const std::string& t) { return replaced(t, "\n", "\t0.5\n"); }},
              {"header", put_first("source\ttarget\n")},
              {"header_of_ids", put_first("Follower_ID\tFollowed_ID\n")},
              {"title", put_first("Follower graph\n")},
              {"long_title", put_first("Followers of our users in 2024\n")},
              {"comments", put_first("# FromNodeId\tToNodeId\n% 5 5\n")},
              {"arrows", [](const std::string& t) { return replaced(t, "\t", " -> "); }},
              {"rows_of_commas",
               [](const std::string& t) { return replaced(t, "\t", ",") + ",\n,\n"; }},
              {"table",
               [](const std::string& t) {
                 return "id,follower_id,followed_id,created_at\n" +
                        replaced(replaced("7," + t.substr(0, t.size() - 1), "\t", ","), "\n",
                                 ",2024-03-01 10:00\n7,") +
                        ",2024-03-01 10:00\n";
               }},
              {"followed_first",
               [](const std::string& t) {
                 std::istringstream words{t};
                 std::string turned = "USER\tFOLLOWER\n";
                 for (std::string a, b; words >> a >> b;) turned += b + "\t" + a + "\n";
                 return turned;
               }},
              {"themselves", [](const std::string& t) { return t + "bob\tbob\nann\tann\n"; }}}));
  std::ofstream{"c.json"} << config;
  std::ofstream{"f"} << "1 2 7\n2 3 7\n3 1 7\n3 3 7\n";
  EXPECT_NE(say({"check", "c.json"})
                .err.find("f: 1 extra column ignored, 1 self-loop ignored, 3 edges, 3 users"),
            std::string::npos);
}

TEST(Forms, OneWordAboveAFollowerGraphIsATitleAndNamesNoColumns) {
  const InFreshFolder folder{"graph_title"};
  std::ofstream{"c.json"} << R"({"system": "feed", "feed": {"graph": {"file": "f"}}})";
  std::ofstream{"f"} << "edges\n5 3\n";
  const std::string notes = say({"check", "c.json"}).err;
  EXPECT_NE(notes.find("f: from line 2 on, 1 edge, 2 users"), std::string::npos) << notes;
}

TEST(Forms, VideoCatalogMetricsDoNotDependOnFileFormat) {
  const InFreshFolder folder{"catalogue_forms"};
  std::string videos = "video,creator,tags,views\n";
  for (int i = 0; i < 12; ++i) {
    videos += fmt::format("v{},c{},dogs|sport {}|cats,{}\n", i, i % 3, i % 4, 2000 - 100 * i);
  }
  const std::string config = R"({"system": "video", "duration": "100ms", "cluster": {"nodes": 4},
      "video": {"partition_by": "tag", "catalog": {"file": "f"}}, "workload": {"mix": {"tag": 1}}})";
  expect_same_metrics(
      config, videos,
      joined(
          joined(forms::text_file_forms(), forms::table_forms()),
          {{"tags_with_semicolons", [](const std::string& t) { return replaced(t, "|", ";"); }},
           {"tags_with_commas",
            [](const std::string& t) {
              return replaced(replaced(replaced(t, "dogs", "\"dogs"), "cats,", "cats\","), "|",
                              ", ");
            }},
           {"tags_in_quotes",
            [](const std::string& t) {
              return replaced(replaced(t, "dogs|", "\"dogs|\"\""), "|cats,",
                              "\"\"|\"\"cats\"\"\",");
            }},
           {"views_of_pandas", [](const std::string& t) { return replaced(t, "00\n", "00.0\n"); }},
           {"views_with_thousands", [](const std::string& t) {
              return replaced(replaced(t, ",1", ",1 "), ",2000", ",\"2,000\"");
            }}}));
}

TEST(Forms, KeyFileMetricsDoNotDependOnFileFormat) {
  const InFreshFolder folder{"key_forms"};
  std::string keys;
  for (int i = 0; i < 40; ++i) keys += fmt::format("user:{}\n", i % 31);
  const std::string config = R"({"system": "lab", "lab": {"study": "placements", "key_file": "f",
                                 "strategies": ["slots", "ring"], "nodes": 5}})";
  expect_same_metrics(
      config, keys,
      joined(forms::text_file_forms(),
             {{"blanks", [](const std::string& t) { return replaced(t, "\n", " \n"); }},
              {"quotes",
               [](const std::string& t) {
                 return "\"" + replaced(t.substr(0, t.size() - 1), "\n", "\"\n\"") + "\"\n";
               }},
              {"comment", [](const std::string& t) { return "# our keys\n" + t; }},
              {"redis_cli",
               [](const std::string& t) {
                 std::istringstream lines{t};
                 std::string out;
                 int n = 0;
                 for (std::string line; std::getline(lines, line);) {
                   out += fmt::format("{}) \"{}\"\n", ++n, line);
                 }
                 return out;
               }},
              {"uniq",
               [](const std::string&) {
                 std::string counted;
                 for (int i = 0; i < 31; ++i)
                   counted += fmt::format("      {} user:{}\n", i < 9 ? 2 : 1, i);
                 return counted;
               }},
              {"counts_first",
               [](const std::string&) {
                 std::string counted = "requests,key\n";
                 for (int i = 0; i < 31; ++i)
                   counted += fmt::format("{},user:{}\n", i < 9 ? 2 : 1, i);
                 return counted;
               }},
              {"counts", [](const std::string&) {
                 std::string counted = "key,requests\n";
                 for (int i = 0; i < 31; ++i)
                   counted += fmt::format("user:{},{}\n", i, i < 9 ? 2 : 1);
                 return counted;
               }}}));
  const auto m = nlohmann::json::parse(metrics_or_error(config, "a\t1\nb\t2.5\nc\t0.5\nb\t1\n"));
  EXPECT_EQ(m["keys"], 3);
  EXPECT_EQ(m["hot_keys"][0]["name"], "<key 1>");
  EXPECT_NEAR(m["hot_keys"][0]["share"], 0.7, 1e-6);
}

struct AmbiguousInput {
  const char* config;
  const char* text;
  const char* answer;
};

TEST(Forms, AmbiguousOrMalformedFilesAreRejected) {
  const InFreshFolder folder{"unclear"};
  const std::string graph = R"({"system": "feed", "feed": {"graph": {"file": "f"}}})";
  const std::string keys = R"({"system": "lab", "lab": {"study": "placements", "key_file": "f"}})";
  const std::string trace = trace_config();
  const std::string rate = R"({"system": "kv_store", "workload": {"arrivals": {"rate": "f.CSV"}}})";
  const AmbiguousInput all[] = {
      {graph.c_str(), "7,ann,bob\n8,ann,cid\n9,bob,ann\n10,bob,cid\n11,cid,bob\n",
       "name them follower and followed"},
      {keys.c_str(), "id,time,customer\n1,2024-03-01,ann\n2,2024-03-02,bob\n",
       "selects the key column"},
      {keys.c_str(), "key,requests\na,5\nb,\nc,7\n", "f:3: column \"requests\""},
      {trace.c_str(), "time;customer;amount\n1,591;ann;5\n2,045;bob;5\n", "is 1.591 or 1591"},
      {rate.c_str(), "time;rate\n09:00;1.200\n10:00;1.370\n", "is 1.2 or 1200"},
  };
  for (const AmbiguousInput& u : all) {
    std::ofstream{"f.CSV", std::ios::binary} << u.text;
    const std::string said = metrics_or_error(u.config, u.text);
    EXPECT_NE(said.find(u.answer), std::string::npos) << said.substr(0, 300);
  }
}

}  // namespace
}  // namespace shardsim
