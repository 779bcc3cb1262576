// Goal: a replayed trace has the recorded times, keys and operations, also at another speed, in a
// loop, and from a compressed file. Messages about bad rows name the line and column, or count the
// rows.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <xxhash.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <string>
#include <vector>

#include "sim/engine/random.h"
#include "sim/records/line_reader.h"
#include "sim/records/sorted_records.h"
#include "tests/support/paths.h"
#include "tests/workloads/workload_world.h"

namespace shardsim {
namespace {

using namespace workload_tests;

std::string trace_section(const std::string& file, const std::string& more = "") {
  return R"({ "trace": { "file": ")" + file + "\"" + (more.empty() ? "" : ", ") + more + "} }";
}

const std::string kNamedColumns = R"("columns": { "time": "t", "key": "k" })";

std::vector<double> times_s(const std::vector<Request>& all) {
  std::vector<double> times;
  for (const Request& r : all) times.push_back(seconds(r.intended_start.time_since_epoch()));
  return times;
}

TEST(Trace, IsScannedOnceUnlessItsContentOrItsColumnsDiffer) {
  const Folder folder;
  const auto replay = [](const std::string& file, const std::string& key_column,
                         std::uint64_t seed) {
    return make(trace_section(
                    file, fmt::format(R"("columns": {{ "time": "t", "key": "{}" }})", key_column)),
                {.seed = seed});
  };
  const std::string file = folder.file("t.csv", "t,k,other\n1,a,x\n2,b,x\n3,c,y\n");
  const auto first = replay(file, "k", 1);
  const auto second = replay(file, "k", 2);
  EXPECT_EQ(&first->popularity(), &second->popularity());
  EXPECT_EQ(times_s(requests(*first, 9)), (std::vector<double>{0, 1, 2}));
  EXPECT_EQ(times_s(requests(*second, 9)), (std::vector<double>{0, 1, 2}));
  EXPECT_EQ(first->key_count(), 3);
  EXPECT_EQ(replay(file, "other", 1)->key_count(), 2);
  EXPECT_EQ(replay(folder.file("t.csv", "t,k,other\n1,a,x\n2,a,x\n3,a,y\n"), "k", 1)->key_count(),
            1);
}

TEST(Trace, UsesTwitterColumnOrderByDefault) {
  const Folder folder;
  const auto w = make(trace_section(folder.file("t.csv",
                                                "10,aa,2,100,c1,get,0\n"
                                                "10,bb,2,7,c2,set,3600\n"
                                                "12,with,commas,2,0,c1,gets,0\n"
                                                "13,aa,2,50,c1,delete,0\n")));
  const std::vector<Request> all = requests(*w, 100);
  ASSERT_EQ(all.size(), 4u);
  EXPECT_EQ(all[0].key.hash, XXH64("aa", 2, 0));
  EXPECT_EQ(all[0].key, all[3].key);
  EXPECT_EQ(all[2].key.hash, XXH64("with,commas", 11, 0));
  EXPECT_EQ(all[0].operation, kGet);
  EXPECT_EQ(all[1].operation, kPut);
  EXPECT_EQ(all[2].operation, kGet);
  EXPECT_EQ(all[3].operation, kPut);
  EXPECT_EQ(all[0].value_size, Bytes{100});
  EXPECT_EQ(all[2].value_size, Bytes{0});
  EXPECT_EQ(all[3].id, RequestId{3});
  EXPECT_EQ(w->key_count(), 3);
  EXPECT_EQ(w->name_of(all[1].key), "bb");
  EXPECT_EQ(w->operation_shares(), (std::vector<double>{0.5, 0.5, 0, 0, 0}));
  EXPECT_EQ(w->mean_value_size(), Bytes{39});
  EXPECT_FALSE(w->key(0));
}

TEST(Trace, UsesThePlacementsKeyHash) {
  const Folder folder;
  const Section section{trace_section(folder.file("t.csv",
                                                  "1,aaa,3,1,c,get,0\n"
                                                  "1,b,1,1,c,get,0\n"
                                                  "1,b,1,1,c,get,0\n"))};
  const auto w = section.factory->build(
      {.seed = 1,
       .duration = Duration{60'000'000'000},
       .operations = kOperations,
       .hash_of_name = [](std::string_view name) { return std::uint64_t{name.size()}; },
       .key_names = kept_key_names()});
  const std::vector<Request> all = requests(*w, 100);
  ASSERT_EQ(all.size(), 3u);
  EXPECT_EQ(all[0].key.hash, 3u);
  EXPECT_EQ(all[1].key.hash, 1u);
  EXPECT_EQ(w->name_of(all[0].key), "aaa");
  EXPECT_EQ(w->last_rank(), 0u) << "b is asked for most often";
  EXPECT_EQ(w->key_count(), 2);
}

TEST(Trace, ReadsNamedColumnsInAnyOrderWithQuotesAndCrlf) {
  const Folder folder;
  const auto w =
      make(trace_section(folder.file("t.csv",
                                     "\xef\xbb\xbf"
                                     "k,note,\"the op\",t\r\n"
                                     "\"a,\"\"b\"\"\",x,GET,1.5\r\n"
                                     "\r\n"
                                     "c,\"\",put,1.75"),
                         R"("columns": { "time": "t", "key": "k", "operation": "the op" })"));
  const std::vector<Request> all = requests(*w, 100);
  ASSERT_EQ(all.size(), 2u);
  EXPECT_EQ(all[0].key.hash, XXH64("a,\"b\"", 5, 0));
  EXPECT_EQ(all[0].operation, kGet);
  EXPECT_EQ(all[1].operation, kPut);
  EXPECT_EQ(times_s(all), (std::vector<double>{0, 0.25}));
}

TEST(Trace, EachClientStaysInOneZone) {
  const Folder folder;
  std::string text;
  for (int i = 0; i < 300; ++i) text += "1,k,1,1,client" + std::to_string(i % 30) + ",get,0\n";
  const auto w = make(trace_section(folder.file("t.csv", text)), {.zones = 3});
  const std::vector<Request> all = requests(*w, 300);
  std::map<ZoneId, int> zones;
  for (std::size_t i = 0; i < all.size(); ++i) {
    EXPECT_EQ(all[i].zone, all[i % 30].zone);
    ++zones[all[i].zone];
  }
  EXPECT_EQ(zones.size(), 3u);
}

TEST(Trace, SpeedAndTimeUnitScaleTimestamps) {
  const Folder folder;
  const std::string text = "t,k\n1000,a\n1500,b\n3000,a\n";
  const std::string file = folder.file("t.csv", text);
  EXPECT_EQ(times_s(requests(*make(trace_section(file, kNamedColumns + R"(, "speed": 1000)")), 9)),
            (std::vector<double>{0, 0.5, 2}));
  EXPECT_EQ(
      times_s(requests(*make(trace_section(file, kNamedColumns + R"(, "time_unit": "ms")")), 9)),
      (std::vector<double>{0, 0.5, 2}));
  EXPECT_EQ(
      times_s(requests(
          *make(trace_section(file, kNamedColumns + R"(, "time_unit": "ms", "speed": 0.5)")), 9)),
      (std::vector<double>{0, 1, 4}));
}

TEST(Trace, EqualTimestampsAreJitteredInRowOrder) {
  const Folder folder;
  const std::string twitter =
      folder.file("t.csv", "10,a,1,1,c,get,0\n10,b,1,1,c,get,0\n12,c,1,1,c,get,0\n");
  const auto whole_seconds = [](const std::vector<Request>& all) {
    std::vector<double> seconds;
    for (const double t : times_s(all)) seconds.push_back(std::floor(t));
    return seconds;
  };
  const auto w = make(trace_section(twitter, R"("loop": true)"));
  const std::vector<Request> all = requests(*w, 7);
  EXPECT_EQ(w->spread_over(), 1s);
  // The trace covers the seconds 10, 11 and 12 before it starts again.
  EXPECT_EQ(whole_seconds(all), (std::vector<double>{0, 0, 2, 3, 3, 5, 6}));
  EXPECT_LT(all[0].intended_start, all[1].intended_start);
  EXPECT_EQ(all[1].key.hash, XXH64("b", 1, 0));
  EXPECT_NE(all[3].intended_start - all[0].intended_start, 3s) << "each loop has its own jitter";
  const std::vector<Request> fast = requests(*make(trace_section(twitter, R"("speed": 4)")), 3);
  EXPECT_NEAR(times_s(fast)[1] * 4, times_s(all)[1], 1e-8);

  const auto exact = make(trace_section(twitter, R"("equal_times": "keep")"));
  EXPECT_EQ(times_s(requests(*exact, 9)), (std::vector<double>{0, 0, 2}));
  EXPECT_EQ(exact->spread_over(), 0s);
}

TEST(Trace, DetectsTimestampResolution) {
  const Folder folder;
  const auto spread = [&](const std::string& times, const std::string& more = "") {
    std::string text = "t,k\n";
    for (const char c : times) text += c == ' ' ? std::string{",a\n"} : std::string{c};
    return make(trace_section(folder.file("t.csv", text + ",a\n"), kNamedColumns + more))
        ->spread_over();
  };
  EXPECT_EQ(spread("1 2 3"), 0s) << "no two rows share a time: they are taken as they are";
  EXPECT_EQ(spread("5 5 5"), 1s);
  EXPECT_EQ(spread("60 60 180"), 1min);
  EXPECT_EQ(spread("7200 7200 10800"), 1h);
  EXPECT_EQ(spread("60 60 90"), 1s);
  EXPECT_EQ(spread("1.25 1.25 3.50"), 10ms);
  EXPECT_EQ(spread("1.25 1.25 3.501"), 1ms);
  EXPECT_EQ(spread("1000 1000 4000", R"(, "time_unit": "ms")"), 1s);
  EXPECT_EQ(spread("1000 1000 4001", R"(, "time_unit": "ms")"), 1ms);
  EXPECT_EQ(spread("0 0", R"(, "time_unit": "ms")"), 1ms) << "all that is known is the unit";
}

TEST(Trace, RoundsOutlierTimestampsToTheCommonResolution) {
  const Folder folder;
  std::string text = "t,k\n";
  for (int i = 0; i < 400; ++i) text += i == 299 ? "2.25,a\n" : fmt::format("{},a\n", i / 100);
  const auto w = make(trace_section(folder.file("t.csv", text), kNamedColumns));
  EXPECT_EQ(w->spread_over(), 1s);
  const std::vector<double> times = times_s(requests(*w, 400));
  for (std::size_t i = 0; i < 400; ++i) EXPECT_EQ(std::floor(times[i]), i / 100) << i;
  EXPECT_TRUE(std::ranges::is_sorted(times));
}

// Poisson arrivals at a server with exponential service times and 10% utilization form an M/M/1
// queue: the response time is exponential with rate mu - lambda. The trace records arrivals in
// whole seconds.
TEST(Trace, JitteredWholeSecondArrivalsReproduceMm1Latency) {
  constexpr int kSeconds = 1000;
  constexpr double kRate = 400;
  constexpr double kService = 4000;
  const RandomStream stream{7, Purpose::test};
  std::string text = "t,k\n";
  double at = 0;
  for (std::uint64_t i = 0;; ++i) {
    at += exponential(stream.bits({.request = i}).a) / kRate;
    if (at >= kSeconds) break;
    text += fmt::format("{},a\n", static_cast<int>(at));
  }
  const Folder folder;
  const auto w =
      make(trace_section(folder.file("t.csv", text), kNamedColumns + R"(, "from": "start")"));
  // The test ignores the last few of about 400,000 Poisson arrivals; the bound is 15 sigma.
  constexpr std::size_t kRequests = 390'000;
  const std::vector<double> starts = times_s(requests(*w, kRequests));
  ASSERT_EQ(starts.size(), kRequests);

  const double p99 = std::log(100) / (kService - kRate);
  double free_at = 0;
  double before = 0;
  int later = 0;
  std::vector<double> gaps;
  for (std::size_t i = 0; i < kRequests; ++i) {
    gaps.push_back(starts[i] - before);
    before = starts[i];
    free_at = std::max(free_at, starts[i]) + exponential(stream.bits({.request = i}).b) / kService;
    // Sample every tenth request; at this load, those are practically independent.
    if (i % 10 == 0 && free_at - starts[i] > p99) ++later;
  }
  // 4.9 sigma of a binomial count: false-positive probability 1e-6.
  const double sampled = kRequests / 10.0;
  EXPECT_NEAR(later / sampled, 0.01, 4.9 * std::sqrt(0.01 * 0.99 / sampled));
  // Inter-arrival times must be exponential. The Dvoretzky-Kiefer-Wolfowitz bound has a
  // false-positive probability of 1e-6.
  std::ranges::sort(gaps);
  double max_cdf_gap = 0;
  for (std::size_t i = 0; i < kRequests; ++i) {
    const double expected = 1 - std::exp(-gaps[i] * kRate);
    max_cdf_gap =
        std::max(max_cdf_gap, std::abs(expected - (static_cast<double>(i) + 0.5) / kRequests));
  }
  EXPECT_LT(max_cdf_gap, std::sqrt(std::log(2e6) / (2 * kRequests)));
}

TEST(Trace, LoopRestartsAfterOneMeanInterarrivalTime) {
  const Folder folder;
  const std::string file = folder.file("t.csv", "t,k\n10,a\n12,b\n14,c\n");
  const auto once = make(trace_section(file, kNamedColumns));
  EXPECT_EQ(requests(*once, 100).size(), 3u);
  Request r{};
  EXPECT_FALSE(once->next(r));
  // The trace starts again after its 4 s and one mean gap of 2 s.
  const auto w = make(trace_section(file, kNamedColumns + R"(, "loop": true, "speed": 2)"));
  const std::vector<Request> all = requests(*w, 7);
  EXPECT_EQ(times_s(all), (std::vector<double>{0, 1, 2, 3, 4, 5, 6}));
  EXPECT_EQ(all[3].key, all[0].key);
  EXPECT_EQ(all[6].id, RequestId{6});
  EXPECT_DOUBLE_EQ(w->mean_rate().per_second, 1);
}

TEST(Trace, MeanArrivalRateIsAveragedOverTheRunDuration) {
  const Folder folder;
  const std::string file = folder.file("t.csv", "t,k\n10,a\n12,b\n14,c\n");
  EXPECT_DOUBLE_EQ(
      make(trace_section(file, kNamedColumns), {.duration = 60s})->mean_rate().per_second, 0.05);
  EXPECT_DOUBLE_EQ(
      make(trace_section(file, kNamedColumns), {.duration = 2s})->mean_rate().per_second, 0.5);
}

TEST(Trace, ZstdAndPlainFilesGiveTheSameRequests) {
  const Folder folder;
  std::string text = "t,k\n";
  // The text is longer than a block of the decompressor and than a block of the reader.
  for (int i = 0; i < 100'000; ++i) {
    text += std::to_string(i / 7) + ",key" + std::to_string((i * 7919LL) % 3001) + "-" +
            std::string(static_cast<std::size_t>(i % 23), 'x') + "\n";
  }
  const std::size_t half = text.find('\n', text.size() / 2) + 1;
  const auto plain = make(trace_section(folder.file("a.csv", text), kNamedColumns));
  const auto packed =
      make(trace_section(folder.file("a.csv.zst", compressed(text)), kNamedColumns));
  const auto frames = make(trace_section(
      folder.file("b.zst", compressed(text.substr(0, half)) + compressed(text.substr(half))),
      kNamedColumns));
  const std::vector<Request> a = requests(*plain, 200'000);
  const std::vector<Request> b = requests(*packed, 200'000);
  const std::vector<Request> c = requests(*frames, 200'000);
  ASSERT_EQ(a.size(), 100'000u);
  ASSERT_EQ(b.size(), a.size());
  ASSERT_EQ(c.size(), a.size());
  for (std::size_t i = 0; i < a.size(); ++i) {
    ASSERT_EQ(a[i].key, b[i].key);
    ASSERT_EQ(a[i].key, c[i].key);
    ASSERT_EQ(a[i].intended_start, b[i].intended_start);
  }
  EXPECT_EQ(plain->key_count(), packed->key_count());
}

TEST(Trace, RejectsCorruptAndTruncatedCompressedData) {
  const Folder folder;
  std::string text = "t,k\n";
  for (int i = 0; i < 5'000; ++i) text += std::to_string(i) + "," + std::to_string(i * 7919) + "\n";
  std::string packed = compressed(text);
  const std::string cut = folder.file("cut.zst", packed.substr(0, packed.size() - 10));
  EXPECT_NE(build_error(trace_section(cut, kNamedColumns), "").find("the compressed data "),
            std::string::npos);
  packed[packed.size() / 2] = static_cast<char>(~packed[packed.size() / 2]);
  packed.resize(packed.size() / 2 + 100);
  const std::string damaged = folder.file("damaged.zst", packed);
  EXPECT_NE(build_error(trace_section(damaged, kNamedColumns), "").find("the compressed data "),
            std::string::npos);
}

TEST(Trace, EveryBadRowIsNamedByLineAndColumn) {
  const Folder folder;
  const std::string file = folder.file("bad.csv",
                                       "t,k,op,size\n"
                                       "1,a,get,5\n"
                                       "x,a,get,5\n"
                                       "2,,get,5\n"
                                       "3,a,jump,5\n"
                                       "3,a,get,-5\n"
                                       "4,a,get\n"
                                       "4,\"a,get,5\n"
                                       "5,a,get,5\n");
  const std::string columns =
      R"("columns": { "time": "t", "key": "k", "operation": "op", "value_size": "size" })";
  EXPECT_EQ(build_error(trace_section("bad.csv", columns), folder.path()),
            "bad.csv:3: column \"t\": \"x\" is not a time; expected a date like 2024-03-01 "
            "10:00:00 or a non-negative number of seconds\n"
            "bad.csv:4: column \"k\": the key is empty\n"
            "bad.csv:5: column \"op\": \"jump\" is not an operation; the system has get, put, "
            "insert, scan, read_modify_write\n"
            "bad.csv:6: column \"size\": \"-5\" is not a size; expected bytes from 0 to 2^40\n"
            "bad.csv:7: the row has 3 columns, the header 4\n"
            "bad.csv:8: a quote is not closed (\"bad_rows\": \"skip\" leaves bad rows out and "
            "counts them)");
  const auto w = make(trace_section(file, columns + R"(, "bad_rows": "skip", "loop": true)"));
  EXPECT_EQ(w->bad_rows(), 0u);
  // The rows at 1 and 5 s are valid: the trace starts again after 4 s and the mean gap of 4 s.
  const std::vector<Request> all = requests(*w, 5);
  EXPECT_EQ(times_s(all), (std::vector<double>{0, 4, 8, 12, 16}));
  EXPECT_EQ(w->bad_rows(), 6u);
}

TEST(Trace, SortsRowsThatAreNotInOrder) {
  const Folder folder;
  const std::string file = folder.file("t.csv", "t,k\n5,a\n1,b\n?,x\n5,c\n3.5,d\n");
  const auto w =
      make(trace_section(file, kNamedColumns + R"(, "equal_times": "keep", "bad_rows": "skip")"));
  const std::vector<Request> all = requests(*w, 10);
  EXPECT_EQ(times_s(all), (std::vector<double>{0, 2.5, 4, 4}));
  std::string names;
  for (const Request& r : all) names += w->name_of(r.key);
  EXPECT_EQ(names, "bdac") << "rows of one time keep their order";
  EXPECT_EQ(w->bad_rows(), 1u);
  EXPECT_EQ(w->files_read().at(0).text,
            file + ": commas, 4 rows, 1 to 5 s, sorted by time, 1 row left out");
}

TEST(Trace, SortsManyRowsThroughATemporaryFile) {
  constexpr std::int64_t kRows = 3'000'000;
  const auto sorted = std::make_shared<SortedRecords>(false);
  for (std::int64_t i = 0; i < kRows; ++i) sorted->add(i * 7'368'787 % kRows, "k");
  sorted->sort_records();
  SortedRecords::Reader reader{sorted};
  std::int64_t number = 0;
  std::string_view bytes;
  for (std::int64_t i = 0; i < kRows; ++i) {
    ASSERT_TRUE(reader.next(number, bytes));
    ASSERT_EQ(number, i);
    ASSERT_EQ(bytes, "k");
  }
  EXPECT_FALSE(reader.next(number, bytes));
}

TEST(Trace, InfersDateFormatFromOtherRowsAndRejectsAmbiguity) {
  const Folder folder;
  const auto span = [&](const std::string& rows) {
    const std::string file = folder.file("t.csv", "t,k\n" + rows);
    return times_s(requests(*make(trace_section(file, kNamedColumns)), 9)).back() / 86'400;
  };
  EXPECT_EQ(span("03/04/2024,a\n04/04/2024,b\n13/04/2024,c\n"), 10) << "the day comes first";
  EXPECT_EQ(span("03/04/2024,a\n03/05/2024,b\n03/14/2024,c\n"), 10) << "the month comes first";
  EXPECT_EQ(span("20240229,a\n20240301,b\n"), 1) << "all are dates";
  EXPECT_DOUBLE_EQ(span("20240229,a\n20240301,b\n20240399,c\n") * 86'400, 170) << "all are seconds";
  folder.file("t.csv", "t,k\n03/04/2024 10:00,a\n04/04/2024 10:00,b\n");
  EXPECT_EQ(build_error(trace_section("t.csv", kNamedColumns), folder.path()),
            "t.csv:2: column \"t\": \"03/04/2024 10:00\" is 3 Apr 2024 or 4 Mar 2024, and no other "
            "row resolves the ambiguity; write dates as 2024-04-03, and numbers as "
            "1234.5");
  const std::string sizes = folder.file("s.csv", "t,k,s\n1,a,1.000\n2,a,999\n");
  const auto w =
      make(trace_section(sizes, R"("columns": {"time": "t", "key": "k", "value_size": "s"})"));
  EXPECT_EQ(requests(*w, 1).at(0).value_size, Bytes{1000}) << "999 has no decimals";
  folder.file("t.csv", "t,k,s\n1,a,1.000\n2,a,2.000\n");
  EXPECT_EQ(build_error(trace_section("t.csv",
                                      R"("columns": {"time": "t", "key": "k", "value_size": "s"})"),
                        folder.path()),
            "t.csv:2: column \"s\": \"1.000\" is 1 or 1000, and no other row resolves the "
            "ambiguity; write "
            "numbers without thousands separators");
}

TEST(Trace, NewlineInQuotedFieldDoesNotStartARow) {
  const Folder folder;
  const std::string file =
      folder.file("t.csv", "t,k,note\n1,a,x\n2,b,\"call\n3,gate,7\"\n4,c,\"5\"\" wide\"\n");
  EXPECT_EQ(
      times_s(requests(*make(trace_section(file, kNamedColumns + R"(, "bad_rows": "skip")")), 9)),
      (std::vector<double>{0, 1, 3}));
}

TEST(Trace, ErrorMessageGivesTheCountOfManyMalformedRows) {
  const Folder folder;
  std::string text = "t,k\n";
  for (int i = 0; i < 1000; ++i) text += "?,a\n";
  folder.file("bad.csv", text);
  const std::string message = build_error(trace_section("bad.csv", kNamedColumns), folder.path());
  EXPECT_EQ(std::ranges::count(message, '\n'), 10);
  EXPECT_NE(message.find("bad.csv: and 990 more bad rows (\"bad_rows\": \"skip\""),
            std::string::npos);
  EXPECT_EQ(build_error(trace_section("bad.csv", kNamedColumns + R"(, "bad_rows": "skip")"),
                        folder.path()),
            "bad.csv: none of the trace's 1000 rows can be read; the first: bad.csv:2: column "
            "\"t\": \"?\" is not a time; expected a date like 2024-03-01 10:00:00 or a "
            "non-negative number of seconds");
}

TEST(Trace, RowCorruptedDuringReplayThrowsRunError) {
  const Folder folder;
  const auto w = make(
      trace_section(folder.file("t.csv", "t,k\n1,a\n2,b\n"), kNamedColumns + R"(, "loop": true)"));
  requests(*w, 2);
  folder.file("t.csv", "t,k\n1,a\n?,b\n");
  Request r{};
  try {
    for (int i = 0; i < 2; ++i) w->next(r);
    FAIL() << "no RunError";
  } catch (const RunError& e) {
    EXPECT_NE(std::string{e.what()}.find("t.csv:3: column \"t\": \"?\" is not a time"),
              std::string::npos)
        << e.what();
  }
}

TEST(Trace, ReplaysWebLogsWithOutOfOrderLines) {
  const Folder folder;
  const std::string file = folder.file(
      "access.log",
      "10.0.0.1 - - [29/Feb/2024:23:59:58 +0000] \"GET /a?x=1 HTTP/1.1\" 200 1977\n"
      "10.0.0.2 - ann b [01/Mar/2024:01:00:00 +0100] \"POST /b HTTP/1.1\" 302 -\n"
      "10.0.0.1 - - [29/Feb/2024:18:59:59 -0500] \"GET /a HTTP/1.1\" 200 5 \"-\" \"Mozilla\"\n"
      "10.0.0.3 - - [01/Mar/2024:00:00:04 +0000] \"\\x16\\\"\" 400 0\n");
  const auto w = make(trace_section(file, R"("format": "common_log", "equal_times": "keep")"));
  const std::vector<Request> all = requests(*w, 10);
  ASSERT_EQ(all.size(), 4u);
  EXPECT_EQ(times_s(all), (std::vector<double>{0, 2, 2, 6}));
  EXPECT_EQ(w->name_of(all[0].key), "/a");
  EXPECT_EQ(all[0].key, all[2].key);
  EXPECT_EQ(w->name_of(all[3].key), "\\x16\\\"");
  EXPECT_EQ(all[0].value_size, Bytes{1977});
  EXPECT_EQ(all[1].value_size, Bytes{0});

  const auto hosts = make(trace_section(file, R"("format": "common_log",
                           "columns": { "key": "host", "page": "path", "operation": "method" },
                           "bad_rows": "skip")"));
  const std::vector<Request> by_host = requests(*hosts, 10);
  ASSERT_EQ(by_host.size(), 3u) << "the last has no method";
  EXPECT_EQ(hosts->name_of(by_host[0].key), "10.0.0.1");
  EXPECT_EQ(by_host[0].last_key.hash, XXH64("/a", 2, 0));
  EXPECT_EQ(by_host[0].operation, kGet);
  EXPECT_EQ(by_host[1].operation, kPut);

  const std::string front = folder.file(
      "front.log", "10.0.0.1 - - [01/Mar/2024:00:00:04 +0000] \"GET / HTTP/1.1\" 200 0\n");
  const auto pages = make(trace_section(
      front, R"("format": "common_log", "columns": { "key": "path", "page": "path" })"));
  const Request page = requests(*pages, 1).at(0);
  EXPECT_NE(page.last_key, page.key) << "a page key must differ from the row's key";
}

TEST(Trace, ReportsMalformedWebLogLines) {
  const Folder folder;
  folder.file("access.log",
              "10.0.0.1 - - [05/Jan/2024:10:02:00 +0000] \"GET /a HTTP/1.1\" 200 1\n"
              "1,2,3\n"
              "www.example.com:80 - - [05/Jan/2024:10:00:59 +0000] \"GET /a HTTP/1.1\" 200 1\n"
              "10.0.0.1 - - [31/Feb/2024:10:02:00 +0000] \"GET /a HTTP/1.1\" 200 1\n"
              "10.0.0.1 - - [05/Jan/2024:10:02:00 +0000] \"GET /a HTTP/1.1\" 200 one\n");
  EXPECT_EQ(build_error(trace_section("access.log", R"("format": "common_log")"), folder.path()),
            "access.log:2: the line is not in common log format; example: 10.0.0.1 - - "
            "[05/Jan/2024:10:00:00 +0000] \"GET /page HTTP/1.1\" 200 1977\n"
            "access.log:3: the line is not in common log format; example: 10.0.0.1 - - "
            "[05/Jan/2024:10:00:00 +0000] \"GET /page HTTP/1.1\" 200 1977\n"
            "access.log:4: column \"time\": \"31/Feb/2024:10:02:00 +0000\" is not a time; expected "
            "a time like 05/Jan/2024:10:00:00 +0000\n"
            "access.log:5: column \"size\": \"one\" is not a size; expected bytes from 0 to 2^40 "
            "(\"bad_rows\": \"skip\" leaves bad rows out and counts them)");
  EXPECT_EQ(
      build_error(
          trace_section("access.log", R"("format": "common_log", "columns": { "key": "site" })"),
          folder.path()),
      "access.log: there is no column \"site\" in a web log; it has host, user, time, method, "
      "path, status, size");
}

TEST(Trace, RejectsMissingEmptyAndMismatchedFiles) {
  const Folder folder;
  folder.file("empty.csv", "");
  folder.file("header.csv", "t,k\n");
  folder.file("blank.csv", "\n\n\n");
  EXPECT_EQ(build_error(trace_section("nowhere.csv"), folder.path()),
            "nowhere.csv: there is no such file");
  EXPECT_EQ(build_error(trace_section("."), folder.path()), ".: is a folder, not a file");
  EXPECT_EQ(build_error(trace_section("empty.csv"), folder.path()),
            "empty.csv: the trace has no rows");
  EXPECT_EQ(build_error(trace_section("blank.csv"), folder.path()),
            "blank.csv: the trace has no rows");
  EXPECT_EQ(build_error(trace_section("empty.csv", kNamedColumns), folder.path()),
            "empty.csv: the trace is empty: not even a header");
  EXPECT_EQ(build_error(trace_section("header.csv", kNamedColumns), folder.path()),
            "header.csv: the trace has no rows");
  EXPECT_EQ(build_error(trace_section("header.csv", R"("columns": { "time": "time", "key": "k" })"),
                        folder.path()),
            "header.csv:1: there is no column \"time\" in the trace's header; it has t, k");
  EXPECT_EQ(
      build_error(trace_section("header.csv"), folder.path()),
      "header.csv:1: the row has fewer than the 7 columns of Twitter's cache traces; for other "
      "traces name the columns (/workload/trace/columns), for web logs the format "
      "(/workload/trace/format) (\"bad_rows\": \"skip\" leaves bad rows out and counts them)");
}

TEST(Trace, LinesOfAnyLengthTakeBoundedMemory) {
  const Folder folder;
  const std::string longest(LineReader::kMaxLineBytes, 'k');
  const std::string file =
      folder.file("long.csv", "t,k\n1,a\n2," + longest + longest + longest + "\n3," +
                                  longest.substr(0, 900'000) + "\n4,b\n5," + longest + longest);
  EXPECT_NE(build_error(trace_section("long.csv", kNamedColumns), folder.path())
                .find("long.csv:3: the row is longer than 1 MiB\nlong.csv:6: the row is longer"),
            std::string::npos);
  const auto w = make(trace_section(file, kNamedColumns + R"(, "bad_rows": "skip")"));
  const std::vector<Request> all = requests(*w, 10);
  EXPECT_EQ(times_s(all), (std::vector<double>{0, 2, 3}));
  EXPECT_EQ(w->bad_rows(), 2u);
}

// Reading /dev/zero, or a pipe that nobody writes to, would never end.
TEST(Trace, RejectsDevicesAndFilesWithEndlessLines) {
  EXPECT_EQ(build_error(trace_section("/dev/zero"), ""),
            "/dev/zero: is a device, not a file: it may have no end");
  const Folder folder;
  const std::string endless(LineReader::kMaxSkippedBytes + 2 * LineReader::kMaxLineBytes, '0');
  folder.file("zeros.csv", "t,k\n1,a\n" + endless);
  folder.file("zeros.csv.zst", compressed("t,k\n1,a\n" + endless));
  for (const std::string file : {"zeros.csv", "zeros.csv.zst"}) {
    EXPECT_EQ(
        build_error(trace_section(file, kNamedColumns + R"(, "bad_rows": "skip")"), folder.path()),
        file + ":3: this line has no end within 16 MiB: it is not text");
  }
}

TEST(Trace, DistinctKeyEstimateStaysWithinSketchErrorForLargeTraces) {
  const Folder folder;
  constexpr int kKeys = 200'000;
  std::string text = "t,k\n";
  for (int i = 0; i < kKeys; ++i) text += "1,user:" + std::to_string(i) + "\n1,user:7\n";
  const auto w = make(trace_section(folder.file("t.csv", text), kNamedColumns));
  // The k-minimum-values sketch has a relative standard error of 1 / sqrt(k - 2).
  EXPECT_NEAR(w->key_count() / kKeys, 1, 5.5 / std::sqrt(65534.0));
  EXPECT_TRUE(w->popularity().groups.empty());
  EXPECT_LE(w->sorted_positions().size(), 65'536u);
  EXPECT_GE(w->sorted_positions().size(), 60'000u);
  EXPECT_TRUE(std::ranges::is_sorted(w->sorted_positions()));
}

TEST(Trace, NumericKeyPositionsPreserveLexicographicOrderAfterTheCommonPrefix) {
  const Folder folder;
  const auto w = make(trace_section(
      folder.file("t.csv", "t,k\n1,customer:0001\n1,customer:0002\n1,customer:1\n1,customer:\n"),
      kNamedColumns));
  const std::vector<Request> all = requests(*w, 4);
  EXPECT_EQ(all[0].key.position, 0x3030303100000000u);  // "0001"
  EXPECT_LT(all[0].key.position, all[1].key.position);
  EXPECT_LT(all[1].key.position, all[2].key.position);
  EXPECT_EQ(all[3].key.position, 0u);
}

TEST(Trace, PopularityIsExactWhenAllKeysAreTracked) {
  const Folder folder;
  const auto w =
      make(trace_section(folder.file("t.csv", "t,k\n1,a\n1,b\n2,a\n3,c\n4,a\n"), kNamedColumns));
  EXPECT_DOUBLE_EQ(w->popularity().request_share_of_top_keys(1), 0.6);
  EXPECT_DOUBLE_EQ(w->popularity().request_share_of_top_keys(2), 0.8);
  EXPECT_DOUBLE_EQ(w->popularity().request_share_of_top_keys(3), 1);
  Request r{};
  std::vector<std::uint64_t> ranks;
  while (w->next(r)) ranks.push_back(*w->last_rank());
  EXPECT_EQ(ranks[0], 0u);
  EXPECT_EQ(ranks[2], 0u);
  EXPECT_EQ(ranks[1] + ranks[3], 3u);
}

TEST(Trace, ContentHashIsXxh64OfTheFile) {
  const Folder folder;
  const std::string text = "t,k\n1,a\n";
  Section section{trace_section(folder.file("t.csv", text), kNamedColumns)};
  EXPECT_EQ(section.factory->content_hash(),
            fmt::format("{:016x}", XXH64(text.data(), text.size(), 0)));
  EXPECT_EQ(Section{"{}"}.factory->content_hash(), "");
}

TEST(Trace, ReplaysTheBundledFlightsData) {
  const auto w =
      make(trace_section(source_path("workloads/data/us_flights_2001q1.csv"),
                         R"("columns": { "time": "time_s", "key": "origin" }, "from": "start")"));
  EXPECT_EQ(w->key_count(), 220);
  EXPECT_NEAR(w->popularity().request_share_of_top_keys(1), 0.055, 5e-4);
  const std::vector<Request> all = requests(*w, 30'000);
  EXPECT_EQ(all.size(), 20'000u);
  EXPECT_EQ(w->name_of(all[0].key), "DTW");
  EXPECT_TRUE(std::ranges::is_sorted(all, {}, &Request::intended_start));
}

}  // namespace
}  // namespace shardsim
