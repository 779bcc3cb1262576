#pragma once

#include <string>

#include "sim/tools/output/terminal.h"
#include "sim/tools/search/advise.h"

namespace shardsim {

// What `advise` prints. `so_far` is advice that may have no trials yet.

/// What a trial is called: "front cache + 4 salts", "as it is".
std::string name_of(const RemedyTrial& trial);

/// How well a trial did: "carries 47.3k requests/s, 2.4 times the load; p99 17.4ms", or how far the
/// metric nearest to its bound is from it.
std::string gain_text(const Advice& so_far, const RemedyTrial& trial);

/// The costs of a trial against the config as it is: "12% more messages; a value may be a second
/// old".
std::string price_text(const RemedyTrial& trial, const RemedyTrial& before);

/// The table of all trials. A cost that is the same for all of them has no column.
std::string trials_table(const Advice& found, const Terminal& t);

/// The three best trials with what each gains and costs.
std::string best_trials(const Advice& found, const Terminal& t);

/// The answer in a few sentences; if nothing has to be done, in two lines. `values` are those of
/// the config's sweep at its first point.
std::string advice_answer(const Advice& found, const Selection& values);

}  // namespace shardsim
