#include "sim/tools/output/product_explanation.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string>
#include <vector>

#include "sim/products/product_omissions.h"

namespace shardsim {

namespace {

std::string describe_product_rules(const DatabaseProduct& product) {
  std::vector<std::string> sentences{fmt::format(
      R"(Select it with "product": "{}"; explicit settings override its defaults.)", product.name)};
  if (!product.version.empty())
    sentences.push_back(fmt::format("The model follows version {}.", product.version));
  for (const std::string_view rule :
       {product.keys.why_one_hashed_column, product.keys.why_no_ordered_key,
        product.keys.why_no_split_by_sort_key, product.keys.why_no_lookup_index}) {
    if (!rule.empty()) sentences.push_back(fmt::format("It {}.", rule));
  }
  if (!product.refused_systems.empty()) {
    sentences.push_back(fmt::format("Since {}, it can't run these systems: {}.",
                                    product.why_refused, product.refused_systems));
  }
  std::vector<std::string_view> omitted;
  for (const ProductOmission& omission : product_omissions()) {
    if (std::ranges::contains(omission.product_names(), product.name))
      omitted.push_back(omission.what);
  }
  if (!omitted.empty())
    sentences.push_back(fmt::format("Not modeled: {}.", fmt::join(omitted, "; ")));
  return fmt::format("{}", fmt::join(sentences, " "));
}

}  // namespace

Explanation explain_product(const DatabaseProduct& product) {
  Explanation explanation{std::string{product.name}, "product", std::string{product.summary},
                          describe_product_rules(product)};
  const DataModel& model = product.data_model;
  for (const std::string_view lack :
       {model.no_local_index, model.no_key_order, model.no_synchronous_index}) {
    if (!lack.empty())
      explanation.theory += fmt::format("{}{}", explanation.theory.empty() ? "" : " ", lack);
  }
  for (const ProductFact& fact : product.facts) {
    std::string value{fact.value};
    if (!fact.condition.text.empty()) value += fmt::format(", {}", fact.condition.text);
    if (!fact.condition.unless_set.empty())
      value += fmt::format(", unless {} is set", fact.condition.unless_set);
    explanation.settings.push_back(
        {std::string{fact.setting}, value, "", "", std::string{fact.source}});
  }
  return explanation;
}

}  // namespace shardsim
