#pragma once

#include "tests/random/swarm/plan.h"

namespace shardsim::swarm {

// Features that select a system other than the key-value store; see Feature::add().
bool use_orders_system(Plan& plan, Draws& draws);
bool use_time_series_system(Plan& plan, Draws& draws);
bool use_video_system(Plan& plan, Draws& draws);
bool use_table_system(Plan& plan, Draws& draws);
bool use_feed_or_analytics(Plan& plan, Draws& draws);

}  // namespace shardsim::swarm
