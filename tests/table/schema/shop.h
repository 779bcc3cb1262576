#pragma once

#include "tests/systems/products/product_runs.h"

namespace shardsim::schema_test {

using products_test::contains;
using products_test::errors_of;
using products_test::Metrics;
using products_test::scenario_of;
using products_test::Settings;

/// Four shards of one node behind routers. Every message takes 100 us, a read 50 us and a write
/// 70 us, however many records it has. No statement is called until a test sets its `calls`.
inline constexpr const char* kShop = R"({ "system": "table", "duration": "4s", "warmup": "0s",
  "cluster": { "nodes": 4, "topology": { "zones": 1 },
    "network": { "same_rack": "100us", "jitter": "0s", "bandwidth": 0 },
    "node": { "servers": 64, "service": { "get": "50us", "scan": "50us", "put": "70us",
      "multi_get": "0s", "multi_put": "0s", "multi_scan": "0s", "scan_row": "0s",
      "read_kib": "0s", "write_kib": "0s" } },
    "routers": { "per_request": "0s", "per_shard": "0s", "per_row": "0s" } },
  "store": { "placement": "modulo", "replication": { "scheme": "raft", "replicas": 1 } },
  "workload": { "arrivals": { "rate": "2k/s" } },
  "table": {
    "tables": {
      "plans": { "rows": 4, "columns": { "id": "unique" }, "primary_key": ["id"] },
      "accounts": { "rows": "1M", "primary_key": ["id"],
        "columns": { "id": "unique", "email": "unique", "plan_id": { "distinct": 4 } },
        "foreign_keys": [{ "columns": ["plan_id"], "table": "plans" }] },
      "orders": { "rows": "20M", "primary_key": ["id"],
        "columns": { "id": "unique", "account_id": { "distinct": "1M" } },
        "foreign_keys": [{ "columns": ["account_id"], "table": "accounts" }] },
      "items": { "rows": "60M", "primary_key": ["id"],
        "columns": { "id": "unique", "order_id": { "distinct": "20M" } },
        "foreign_keys": [{ "columns": ["order_id"], "table": "orders" }] } },
    "statements": {
      "account": { "calls": 0, "tables": [
        { "table": "accounts", "where": { "id": "$1", "plan_id": "p" } },
        { "table": "plans", "where": { "id": "p" } }] },
      "login": { "calls": 0, "tables": [{ "table": "accounts", "where": { "email": "$1" } }] },
      "latest": { "calls": 0, "tables": [
        { "table": "accounts", "where": { "id": "$1" } },
        { "table": "orders", "where": { "account_id": "$1" }, "rows": 10 }] },
      "spent": { "calls": 0, "tables": [
        { "table": "orders", "where": { "account_id": "$1" }, "aggregate": true }] },
      "some": { "calls": 0, "tables": [
        { "table": "accounts", "in": "id", "list_length": 5, "rows": 5 }] },
      "reprice": { "calls": 0, "tables": [
        { "table": "plans", "update": true, "where": { "id": "$1" } }] },
      "charge": { "tables": [{ "table": "accounts", "update": true, "where": { "id": "$a" } }] },
      "add_order": { "tables": [{ "table": "orders", "insert": true,
        "where": { "account_id": "$a" }, "returns": { "id": "$o" } }] },
      "add_item": { "tables": [{ "table": "items", "insert": true, "where": { "order_id": "$o" } }] }
    },
    "transactions": {
      "checkout": { "calls": 0, "steps": [{ "statement": "charge" }, { "statement": "add_order" },
                                          { "statement": "add_item", "repeat": [2] }] },
      "transfer": { "calls": 0, "steps": [{ "statement": "charge" },
        { "statement": "charge", "parameters": { "$a": "$b" } }] } },
    "plan": { "plans": "reference", "orders": { "shard_key": "account_id" },
              "items": { "through": "order_id" } } } })";

inline constexpr const char* kOnlyTransfers = "table.transactions.transfer.calls=1";

}  // namespace shardsim::schema_test
