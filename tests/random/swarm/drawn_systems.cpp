#include "tests/random/swarm/drawn_systems.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "models/systems.h"

namespace shardsim::swarm {

namespace {

template <std::size_t Count>
std::string one_of(Draws& d, const std::array<const char*, Count>& words) {
  return fmt::format("\"{}\"", words[d.below(Count)]);
}

}  // namespace

/// Selects `orders`: up to three tables, with any partition key and index type.
bool use_orders_system(Plan& p, Draws& d) {
  constexpr std::array<const char*, 3> kBy{"customer", "order", "time"};
  constexpr std::array<const char*, 3> kIndex{"local", "global", "async"};
  p.set("/system", "\"orders\"");
  p.non_kv_system = true;
  p.several_tables = true;
  const std::size_t by = d.below(kBy.size());
  p.set("/orders/partition_by", fmt::format("\"{}\"", kBy[by]));
  std::uint64_t tables = 1;
  bool in_step = false;
  for (std::size_t i = 0; i < kBy.size(); ++i) {
    const std::size_t index = d.below(kIndex.size());
    if (i == by) continue;
    p.set(fmt::format("/orders/by_{}", kBy[i]), fmt::format("\"{}\"", kIndex[index]));
    tables += index > 0 ? 1 : 0;
    in_step = in_step || index == 1;
  }
  if (in_step && d.chance(50)) p.set("/orders/commit", "\"two_phase\"");
  p.set_us("/orders/outbox_interval", p.draw_duration_us(d, 1, 100) + 1000);
  const std::string ids =
      one_of(d, std::array<const char*, 3>{"random", "time_ordered", "with_shard"});
  if (kBy[by] != std::string_view{"order"} || !ids.starts_with("\"with")) {
    p.set("/orders/order_ids", ids);
  }
  p.set("/orders/time_shards", fmt::format("{}", d.spread(1, 8)));
  p.set("/orders/lines", fmt::format("{}", d.below(3)));
  p.set("/orders/range_orders", fmt::format("{}", d.spread(1, 50)));
  if (d.chance(40)) {
    p.set("/orders/split", fmt::format("{{ \"customers\": {}, \"into\": {}, \"share\": 0.0{}, "
                                       "\"window\": \"{}us\" }}",
                                       d.between(1, 5), d.between(2, 8), d.between(1, 9),
                                       p.draw_duration_us(d, 10, 300)));
  }
  p.mix("place", d.spread(8, 64));
  for (const char* other : {"get", "list", "update", "range"}) {
    if (d.chance(60)) p.mix(other, d.spread(1, 32));
  }
  // Each additional table adds work, so lower the rate.
  p.rate = std::max<std::uint64_t>(100, p.rate / tables);
  p.set("/workload/arrivals/rate", fmt::format("{}", p.rate));
  return true;
}

/// Selects `time_series`. Each device has one partition and all data points are in one window, so
/// that the audits can treat a device as a key.
bool use_time_series_system(Plan& p, Draws& d) {
  if (p.non_kv_system) return false;
  constexpr std::array<const char*, 3> kBy{"device", "window", "device_and_window"};
  p.set("/system", "\"time_series\"");
  p.non_kv_system = true;
  p.set("/time_series/partition_by", one_of(d, kBy));
  for (const char* field : {"window", "retention", "interval", "resolution"}) {
    p.set(fmt::format("/time_series/{}", field), "\"2h\"");
  }
  p.set("/time_series/compression", "1");
  p.set("/workload/history/size", "\"1MB\"");  // so that a migration ends within the audit's wait
  p.set("/time_series/dashboard_devices", fmt::format("{}", d.spread(1, 20)));
  p.mix("write", d.spread(8, 64));
  for (const char* other : {"last", "recent", "dashboard"}) {
    if (d.chance(60)) p.mix(other, d.spread(1, 32));
  }
  return true;
}

/// Selects `video`, with any partition key and index type. There are few tags, so that edits give
/// videos back tags that they had lost.
bool use_video_system(Plan& p, Draws& d) {
  if (p.non_kv_system) return false;
  constexpr std::array<const char*, 3> kIndex{"local", "global", "async"};
  const auto number = [&](std::string_view name, std::uint64_t n) {
    p.set(fmt::format("/video/{}", name), fmt::format("{}", n));
  };
  p.set("/system", "\"video\"");
  p.non_kv_system = true;
  p.several_tables = true;
  const std::size_t by = d.below(3);
  p.set("/video/partition_by", fmt::format("\"{}\"", std::array{"video", "creator", "tag"}[by]));
  if (by > 0) {
    p.set("/video/by_video", one_of(d, std::array<const char*, 3>{"local", "lookup", "in_id"}));
  }
  if (by != 1) p.set("/video/by_creator", one_of(d, kIndex));
  if (by != 2) p.set("/video/by_tag", one_of(d, kIndex));
  p.set_us("/video/outbox_interval", p.draw_duration_us(d, 1, 100) + 1000);
  number("tags", d.between(4, 20));
  number("tags_per_video", d.between(2, 4));
  number("creator_salts", d.spread(1, 4));
  number("tag_salts", d.spread(1, 4));
  number("counter_shards", d.spread(1, 4));
  if (d.chance(50)) p.set_us("/video/view_batch", p.draw_duration_us(d, 1, 100));
  if (d.chance(50)) p.set("/video/rank_by_views", "true");
  if (d.chance(30)) p.set("/video/next_page", "0.5");
  for (const Operation& o : video_store.operations) {
    if (d.chance(60)) p.mix(o.name, d.spread(1, 64));
  }
  p.mix("edit", d.spread(8, 64));
  // Each request fans out into several node requests.
  p.rate = std::max<std::uint64_t>(100, p.rate / 4);
  p.set("/workload/arrivals/rate", fmt::format("{}", p.rate));
  return true;
}

namespace {

/// Gives `table` several tables with joins and transactions, and any role for each.
bool use_schema(Plan& p, Draws& d) {
  p.set("/table", R"({ "tables": {
      "users": { "rows": 50, "primary_key": ["id"], "columns": { "id": "unique", "mail": "unique" } },
      "posts": { "rows": 2000, "primary_key": ["id"],
        "columns": { "id": "unique", "user": { "distinct": 50, "distribution": { "zipf": 1 } } },
        "foreign_keys": [{ "columns": ["user"], "table": "users" }] } },
    "statements": {
      "login": { "calls": 3, "tables": [{ "table": "users", "where": { "mail": "$1" } }] },
      "list": { "calls": 3, "tables": [{ "table": "users", "where": { "id": "$1" } },
                                       { "table": "posts", "where": { "user": "$1" }, "rows": 5 }] },
      "edit": { "calls": 1, "tables": [{ "table": "users", "update": true, "where": { "id": "$u" } }] },
      "add": { "calls": 1, "tables": [{ "table": "posts", "insert": true, "where": { "user": "$u" } }] } },
    "transactions": { "reply": { "calls": 2, "remote": { "$v": { "of": "$u", "probability": 0.5 } },
      "steps": [{ "statement": "add" }, { "statement": "edit" },
                { "statement": "edit", "parameters": { "$u": "$v" }, "repeat": [0, 2] }] } } })");
  constexpr std::array<const char*, 4> kUsers{R"("reference")", R"("single_shard")", "{}",
                                              R"({ "lookups": ["mail"] })"};
  constexpr std::array<const char*, 3> kPosts{R"("single_shard")", "{}",
                                              R"({ "shard_key": "user", "lookups": ["id"] })"};
  const char* users = kUsers[d.below(kUsers.size())];
  p.set("/table/plan",
        fmt::format(R"({{ "users": {}, "posts": {} }})", users, kPosts[d.below(kPosts.size())]));
  // Each call takes several round trips.
  p.rate = std::max<std::uint64_t>(100, p.rate / 8);
  p.set("/workload/arrivals/rate", fmt::format("{}", p.rate));
  return true;
}

}  // namespace

/// Selects `table`: several tables, or one with any shard key and index type, and a large tenant
/// that may be split or pinned.
bool use_table_system(Plan& p, Draws& d) {
  if (p.non_kv_system) return false;
  constexpr std::array<const char*, 6> kKeys{R"(["tenant"])",       R"(["tenant", "user"])",
                                             R"(["tenant", "at"])", R"(["id"])",
                                             R"(["serial"])",       R"(["at"])"};
  p.set("/system", "\"table\"");
  p.non_kv_system = true;
  p.several_tables = true;
  if (d.chance(35)) return use_schema(p, d);
  p.set("/table", R"({ "rows": 2000, "row_size": "200B", "history": "10s", "time_bucket": "1s",
    "columns": { "tenant": { "distinct": 20, "distribution": { "zipf": 1 } },
                 "user": { "distinct": 200, "within": "tenant" },
                 "id": "unique", "serial": "growing", "at": "time" },
    "queries": { "add": { "insert": true }, "find": { "where": ["tenant", "id"] },
                 "edit": { "update": true, "where": ["id"], "recent": 50 },
                 "list": { "where": ["tenant"], "last": "2s", "rows": 10 },
                 "of_user": { "where": ["user"], "rows": 5 } } })");
  const std::size_t key = d.below(kKeys.size());
  p.set("/table/shard_key", kKeys[key]);
  if (key < 3 && d.chance(40)) p.set("/table/split/into", fmt::format("{}", d.between(2, 8)));
  if (key < 3 && d.chance(40)) p.set("/table/pin", "{}");
  if (d.chance(60)) {
    const std::string column = one_of(d, std::array{"user", "id", "at"});
    const std::string kind = one_of(d, std::array{"global", "async", "local"});
    p.set("/table/indexes", fmt::format(R"([{{ "columns": [{}], "kind": {}, "covering": {} }}])",
                                        column, kind, d.chance(50)));
    p.set_us("/table/outbox_interval", p.draw_duration_us(d, 1, 100) + 1000);
  }
  p.mix("add", d.spread(8, 64));
  for (const char* other : {"find", "edit", "list", "of_user"}) {
    if (d.chance(60)) p.mix(other, d.spread(1, 32));
  }
  // Each request fans out into several node requests.
  p.rate = std::max<std::uint64_t>(100, p.rate / 4);
  p.set("/workload/arrivals/rate", fmt::format("{}", p.rate));
  return true;
}

/// Selects `feed` or `analytics`. Their own tests check individual records; here they run under all
/// kinds of cluster faults.
bool use_feed_or_analytics(Plan& p, Draws& d) {
  if (p.non_kv_system) return false;
  constexpr std::array<const SystemKind*, 2> kOthers{&feed, &analytics};
  const SystemKind& kind = *kOthers[d.below(kOthers.size())];
  p.set("/system", fmt::format("\"{}\"", kind.name));
  p.non_kv_system = true;
  p.several_tables = true;
  for (const Operation& o : kind.operations) {
    if (o.share > 0) p.mix(o.name, d.spread(1, 64));
  }
  // Each request fans out into several node requests.
  p.rate = std::max<std::uint64_t>(100, p.rate / 4);
  p.set("/workload/arrivals/rate", fmt::format("{}", p.rate));
  return true;
}

}  // namespace shardsim::swarm
