// Goal: `fit` gives a YCSB workload file the meaning that CoreWorkload gives it, and says what it
// leaves out. Method: compare fitted configs with the values that follow from YCSB's defaults.
#include <gtest/gtest.h>

#include "tests/tools/fit/fit_support.h"

namespace shardsim {
namespace {

class YcsbFile : public testing::Test {
 protected:
  using Json = nlohmann::json;

  /// The fitted config's workload. The config must run without a setting that has no effect.
  Json workload_of(const std::string& properties) {
    screen_ = fit_support::fit_text(properties);
    EXPECT_TRUE(fit_support::shows(screen_, {"Wrote fitted.json: system kv_store"}));
    EXPECT_EQ(fit_support::screen_of({"check", "fitted.json"}).find("no effect"), screen_.npos);
    return fit_support::fitted_json()["workload"];
  }

  InFreshFolder folder_{"ycsb_file"};
  std::string screen_;
};

TEST_F(YcsbFile, BecomesAConfigAndUnusedPropertiesAreNamedWithoutTheirValues) {
  EXPECT_EQ(workload_of("# Update-heavy\nrecordcount=3000000\noperationcount=1000\n"
                        "workload=site.ycsb.workloads.CoreWorkload\nreadallfields=true\n"
                        "readproportion=0.5\nupdateproportion=0.5\nscanproportion=0\n"
                        "requestdistribution=zipfian\ntarget=5000\ndb.passwd=secret\n"),
            Json::parse(R"({"arrivals": {"rate": "5k/s"}, "mix": {"get": 0.5, "put": 0.5},
                "keys": {"count": 3000000, "distribution": "ycsb_scrambled"},
                "value_size": "1000B", "update_share": 0.1})"));
  EXPECT_TRUE(fit_support::shows(screen_, {"Not used operationcount, db.passwd "}));
  EXPECT_EQ(screen_.find("secret"), screen_.npos);
}

TEST_F(YcsbFile, MissingPropertiesHaveYcsbsDefaults) {
  const Json workload = workload_of("recordcount=1000\nscanproportion=0.5\n");
  EXPECT_EQ(workload["mix"], Json::parse(R"({"get": 0.95, "put": 0.05, "scan": 0.5})"));
  EXPECT_EQ(workload["keys"]["distribution"], "uniform");
  EXPECT_EQ(workload["scan_length"], Json::parse(R"({"uniform": {"least": 1, "most": 1000}})"));
  EXPECT_TRUE(fit_support::shows(screen_, {"readproportion=0.95", "(30.0% CPU utilization)"}));
}

TEST_F(YcsbFile, HasJavasPropertySyntax) {
  const Json workload = workload_of(
      "! comment \\\r\nrecordcount = 5\r\n  recordcount: 7\r\nrequestdistribution=hot\\\r\n  "
      "spot\r\nhotspotdatafraction 0.01\r\ninsertorder=ordered\r\nthreadcount=8\r\n"
      "fieldcount=4\r\nfieldlength=50\r\nwriteallfields=TRUE\r\n");
  EXPECT_EQ(workload, Json::parse(R"({"arrivals": {"process": "closed_loop", "clients": 8},
      "mix": {"get": 0.95, "put": 0.05}, "value_size": "200B",
      "keys": {"count": 7, "locality": "text",
               "distribution": {"hotspot": {"hot_keys": 0.01, "hot_requests": 0.8}}}})"));
}

TEST_F(YcsbFile, ApproximationsCauseWarnings) {
  const Json workload = workload_of(
      "recordcount=1000\nrequestdistribution=zipfian\nzipfianconstant=1.2\ntarget=100\n"
      "fieldlengthdistribution=uniform\nfieldlength=99\ninsertproportion=1\nscanproportion=1\n"
      "scanlengthdistribution=zipfian\nmaxscanlength=100\n");
  EXPECT_EQ(workload["keys"]["distribution"]["zipf"], 1.2);
  EXPECT_EQ(workload["keys"]["new_keys"], "anywhere");
  EXPECT_EQ(workload["value_size"], "500B");
  EXPECT_EQ(workload["scan_length"]["constant"], 20);  // about 100 / H(100)
  EXPECT_TRUE(fit_support::shows(screen_, {"target without threadcount", "Only forks of YCSB",
                                           "mean length, 50 bytes", "mean length, 20 records"}));
}

TEST_F(YcsbFile, TargetLimitsTheRateOfItsThreads) {
  EXPECT_EQ(workload_of("recordcount=1000\nfieldcount=1\nthreadcount=8\ntarget=500\n")["arrivals"],
            Json::parse(R"({"process": "closed_loop", "clients": 8, "max_rate": "500/s"})"));
  EXPECT_TRUE(fit_support::shows(screen_, {"8 closed-loop clients at up to 500"}));
}

TEST_F(YcsbFile, OrderedKeysSortAsTextUnlessAllArePadded) {
  const std::string ordered =
      "recordcount=1000\nrequestdistribution=hotspot\ninsertorder=ordered\nthreadcount=1\n";
  EXPECT_EQ(workload_of(ordered + "zeropadding=3")["keys"]["locality"], "adjacent");
  EXPECT_EQ(workload_of(ordered + "zeropadding=2")["keys"]["locality"], "text");
  EXPECT_TRUE(fit_support::shows(screen_, {"zeropadding=2 is shorter"}));
}

TEST_F(YcsbFile, PropertiesOfTheSkewOrMixAreAppliedOrCauseWarnings) {
  const Json workload = workload_of(
      "recordcount=1000\nrequestdistribution=zipfian\nzipfian_const=0.6\ndeleteproportion=0.4\n"
      "theta=0.5\ninsertcount=10\nthreadcount=1\n");
  EXPECT_EQ(workload["keys"]["distribution"]["zipf"], 0.6);
  EXPECT_TRUE(fit_support::shows(screen_, {"log.txt:4: deleteproportion is not applied",
                                           "theta is not applied", "insertcount is not applied"}));
  workload_of(
      "recordcount=1000\noperationcount=5\ndeleteproportion=0.0\ninsertstart=0\ninsertcount=1000\n"
      "hotspotdatafraction=0.2\nscanlengthdistribution=uniform\nthreadcount=1\n");
  EXPECT_EQ(screen_.find("not applied"), screen_.npos) << screen_;
}

TEST_F(YcsbFile, LaterFilesOverrideEarlierOnes) {
  std::ofstream{"a"} << "recordcount=1000\nrequestdistribution=latest\ntarget=10\n";
  std::ofstream{"large.dat"} << "recordcount=2000000\n";
  EXPECT_TRUE(fit_support::shows(
      fit_support::screen_of({"fit", "a", "large.dat", "--rate", "2k/s", "-o", "fitted.json"}),
      {"Not used target"}));
  const Json workload = fit_support::fitted_json()["workload"];
  EXPECT_EQ(workload["keys"], Json::parse(R"({"count": 2000000, "distribution": "latest"})"));
  EXPECT_EQ(workload["arrivals"]["rate"], "2k/s");
}

TEST_F(YcsbFile, InvalidAndUnsupportedValuesAreErrorsWithTheirLine) {
  for (const auto& [line, error] :
       {std::pair{"recordcount=1M", "log.txt:3: recordcount: \"1M\" is not a whole number"},
        std::pair{"readproportion=0,5", "log.txt:3: readproportion: \"0,5\" is not a number"},
        std::pair{"readproportion=0", "leaves no operation"},
        std::pair{"requestdistribution=exponential", "has no equivalent"},
        std::pair{"workload=site.ycsb.workloads.TimeSeriesWorkload", "only the properties of"}}) {
    EXPECT_TRUE(fit_support::shows(
        fit_support::fit_text(std::string{"operationcount=1\nupdateproportion=0\n"} + line),
        {"error", error}));
  }
  EXPECT_FALSE(std::filesystem::exists("fitted.json"));
}

TEST_F(YcsbFile, IsNoKeyFileButKeysWithEqualsSignsAre) {
  std::ofstream{"workloada"} << "recordcount=1000\nreadproportion=0.5\n";
  const Spoken said = say({"partition", "--key-file", "workloada"});
  EXPECT_EQ(said.status, 2);
  EXPECT_TRUE(fit_support::shows(said.err, {"YCSB workload file", "shardsim fit workloada"}));
  EXPECT_TRUE(fit_support::shows(say({"run", "workloada"}).err, {"shardsim fit workloada"}));
  std::ofstream{"keys"} << "workload=a\nworkload=b\nuser=c\n";
  EXPECT_EQ(say({"partition", "--key-file", "keys"}).status, 0);
}

}  // namespace
}  // namespace shardsim
