// Uses names of the releases 732291e and 7c5b7a2 that now exist only as adapters.
#include <models/store/outbox.h>
#include <models/store/store_factory.h>
#include <models/store/table.h>
#include <sim/experiment/config_file.h>
#include <sim/records/byte_reader.h>
#include <sim/records/number_column.h>

#include <sstream>

using namespace shardsim;

struct CartsFactory : StoreFactory {
  using StoreFactory::StoreFactory;
  void describe_own(Fields& f) override {
    refuse_what_knows_keys(f, "carts", "carts");
    refuse_what_knows_keys(f, "carts", "carts", true);
    refuse_what_knows_keys(f, "carts", "carts", {});
    refuse_what_knows_keys(f, "carts", "carts", {.planners = true});
  }
};

void end_warm_up(Outbox& outbox, Table& table, std::vector<LoadCounters>& counters) {
  outbox.begin_measurement();
  table.begin_measurement();
  table.load_counters(counters);
}

std::size_t read_bytes(ByteReader& reader, char* to) { return reader.read(to, 1); }

int main() {
  Outcome outcome{.failure = Failure::timeout};
  const auto copied = outcome.silent;
  outcome.failure = Failure::none;
  if (!copied || outcome.silent || outcome.silent()) return 1;

  std::int64_t number = 0;
  if (NumberColumn{}.read("1 200", number) != NumberColumn::Outcome::number) return 2;
  if (number != 1200 || NumberColumn::both_readings("1.000") != "1 or 1000") return 3;

  const Problem problem{.setting = "/a", .what = "wrong"};
  std::ostringstream out;
  out << problem;
  if (out.str() != "/a: wrong" || "!" + problem + "!" != "!/a: wrong!") return 4;
  if (fmt::format("{}", problem) != out.str()) return 5;

  std::vector<std::string> errors;
  const JsonValue sweep = parse_json("{}", "c.json");
  sweep_points(&sweep, "c.json", errors);
  return errors.size() == 1 ? 0 : 6;
}
