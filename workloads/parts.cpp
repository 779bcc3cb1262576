#include <array>

#include "workloads/arrivals.h"
#include "workloads/factory.h"
#include "workloads/generated.h"
#include "workloads/keys_config.h"
#include "workloads/profiles.h"

namespace shardsim {

namespace workloads {

namespace {

struct Theory {
  std::string_view theory;
  std::string_view source;
};

// Theory and source of each key distribution, in the order of KeyDistribution.
constexpr std::array<Theory, 7> kKeyDistributionTheory{{
    {"p_1 = 1 / H(n, s): with exponent 0.99 the hottest key has 6.5% of the requests to 1e6 keys, "
     "4.2% to 1e9. Beyond 1 / p_1 nodes, placement alone can't balance the load. Drawn exactly, in "
     "constant memory, for any exponent >= 0.",
     "Hörmann and Derflinger, Rejection-inversion to generate variates from monotone discrete "
     "distributions, TOMACS 1996"},
    {"Gray's approximation over 1e10 items, hashed onto the keys: the hottest key has 3.78%, the "
     "two hottest 5.7%, for any key count. Use it to reproduce papers that used YCSB; otherwise "
     "prefer zipf.",
     "YCSB, ScrambledZipfianGenerator; Gray et al., SIGMOD 1994; Cooper et al., SoCC 2010"},
    {"Each of n keys has 1 / n of the requests: any load imbalance comes from the placement or "
     "from sampling noise.",
     ""},
    {"The hot fraction q of the keys has the fraction r of the requests: a hot key is "
     "r (1 - q) / (q (1 - r)) times as popular as another.",
     "YCSB, HotspotIntegerGenerator"},
    {"Zipf in a key's age, counted back from the newest insert: the hot set moves with the "
     "inserts.",
     "YCSB, SkewedLatestGenerator"},
    {"The most popular fraction q of the keys has the share Phi(sigma - z), where z is the normal "
     "quantile of 1 - q. Sigma 3.1 approximates a random sample of videos, in which the top 3.7% "
     "have 94% of the views (91% in this model).",
     "Aitchison and Brown, The Lognormal Distribution, 1957; McGrady et al. 2023 for the fit"},
    {"Written by `shardsim fit`. Real data rarely follows one distribution, and the hottest keys "
     "bound the load balance, so they are listed explicitly and only the tail follows Zipf.",
     ""},
}};

// Theory and source of each arrival process, in the order of ArrivalProcess.
constexpr std::array<Theory, 5> kArrivalProcessTheory{{
    {"Exponential inter-arrival times, as in M/M/1 and M/G/1 queues.", ""},
    {"Fixed inter-arrival time: queues are shorter than with any random arrivals at the same rate.",
     ""},
    {"Interrupted Poisson process: the rate within bursts is rate (on + off) / (on + off_ratio "
     "off), so a burst may saturate nodes that the mean rate does not.",
     ""},
    {"rate (1 + amplitude sin(2 pi (t / period + phase))), drawn by thinning.",
     "Lewis and Shedler, Naval Research Logistics Quarterly 1979"},
    {"Each client has at most one outstanding request, so a slow system gets less load: throughput "
     "is clients / (latency + think time).",
     "Schroeder, Wierman, Harchol-Balter, Open versus closed, NSDI 2006"},
}};

}  // namespace

}  // namespace workloads

std::vector<WorkloadPart> built_in_workload_parts() {
  using namespace workloads;
  std::vector<WorkloadPart> parts;
  for (std::size_t i = 0; i < kKeyDistributionTheory.size(); ++i) {
    const Option& o = key_distributions()[i];
    parts.push_back({o.name, "keys", o.meaning, kKeyDistributionTheory[i].theory,
                     kKeyDistributionTheory[i].source});
  }
  for (std::size_t i = 0; i < kArrivalProcessTheory.size(); ++i) {
    const Option& o = arrival_processes()[i];
    parts.push_back({o.name, "arrivals", o.meaning, kArrivalProcessTheory[i].theory,
                     kArrivalProcessTheory[i].source});
  }
  parts.push_back(
      {"trace", "trace",
       "requests replayed from a table such as CSV or from a web log, plain or compressed",
       "Real keys, skew and times; a request starts at its recorded time divided by speed. Without "
       "named columns: the column order of Twitter's cache traces.",
       ""});
  for (const Preset& p : ycsb_presets()) {
    parts.push_back({p.name, "preset", p.summary,
                     "Records of 1,000 bytes. `zipfian` is YCSB's own generator (ycsb_scrambled).",
                     "Cooper et al., Benchmarking cloud serving systems with YCSB, SoCC 2010"});
  }
  for (const Option& o : profile_options().subspan(1)) {
    parts.push_back(
        {o.name, "profile", o.meaning,
         "get and gets are get; set, add, cas, incr, prepend and delete are put. Values "
         "of the mean size, exact Zipf keys, Poisson arrivals at the rate of one traced "
         "instance. The key count was not published: give /workload/keys/count.",
         profile_citation_text()});
  }
  return parts;
}

}  // namespace shardsim
