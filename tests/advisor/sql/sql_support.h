#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <string>
#include <vector>

#include "advisor/sql/parse_tree.h"
#include "sim/config/json_value.h"
#include "tests/tools/fit/fit_support.h"

namespace shardsim::sql_support {

using fit_support::shows;

inline constexpr const char* kShop = R"(
  CREATE TABLE shops (id bigint PRIMARY KEY, name text);
  CREATE TABLE users (id bigint PRIMARY KEY, shop_id bigint REFERENCES shops, email text UNIQUE);
  CREATE TABLE orders (id bigserial PRIMARY KEY, shop_id bigint REFERENCES shops,
                       user_id bigint REFERENCES users, total numeric(9,2));
  CREATE TABLE items (order_id bigint REFERENCES orders, sku text, PRIMARY KEY (order_id, sku));
)";

/// Runs `fit` in a temporary folder.
class SqlFit : public testing::Test {
 protected:
  /// Fits files with these contents, and returns the screen.
  static std::string fit(const std::vector<std::string>& contents,
                         const std::vector<std::string>& options = {}) {
    std::filesystem::remove("app.json");
    std::vector<std::string> command{"fit", "-o", "app.json"};
    for (std::size_t i = 0; i < contents.size(); ++i) {
      command.push_back(fmt::format("file{}", i));
      std::ofstream{command.back(), std::ios::binary} << contents[i];
    }
    command.insert(command.end(), options.begin(), options.end());
    return fit_support::screen_of(command);
  }

  static bool wrote_config() { return std::filesystem::exists("app.json"); }
  static JsonValue config() { return parse_json(read_entire_file("app.json"), "app.json"); }

  /// A value without quotes and spaces, such as {id:$1}; empty if it is null.
  static std::string brief(const JsonValue* value) {
    std::string text = value == nullptr ? "" : compact_json_text(*value);
    std::erase_if(text, [](char c) { return c == '"' || c == ' '; });
    return text;
  }
  /// A setting below /table.
  static std::string at(const std::string& pointer) {
    const JsonValue all = config();
    return brief(value_at(all, "/table" + pointer));
  }

  /// The accesses of one statement, such as "update orders{id:$1} in:sku*3", without row counts.
  static std::string accesses(const std::string& statement, const std::string& schema = kShop) {
    const std::string screen = schema.empty() ? fit({statement}) : fit({schema, statement});
    if (!wrote_config()) return screen;
    const JsonValue all = config();
    std::string text;
    for (const JsonValue& access :
         value_at(all, "/table/statements")->members[0].second.find("tables")->elements) {
      if (!text.empty()) text += ' ';
      for (const char* flag : {"insert", "update", "aggregate"}) {
        if (access.find(flag) != nullptr) text += fmt::format("{} ", flag);
      }
      text += access.find("table")->text + brief(access.find("where"));
      if (access.find("in") == nullptr) continue;
      text += fmt::format(" in:{}*{}", brief(access.find("in")), brief(access.find("list_length")));
    }
    return text;
  }

  static std::string logged(int process, const std::string& statement) {
    return fmt::format("2026-01-05 10:00:00.000 UTC [{}] LOG:  statement: {}\n", process,
                       statement);
  }

 private:
  InFreshFolder folder_{"sql"};
};

}  // namespace shardsim::sql_support
