#include "targets/adapters/exec/number_options.h"

#include "checkers/base/rng.h"

namespace assay::exec {

Result<TargetSettings> settle_numbers(const std::string& store, const Value& options, uint64_t seed,
                                      TargetSettings& settings) {
  SettingsReader reader(store, settings);
  TargetSettings drawn;
  for (auto& [name, value] : settings) {
    const Value &draw = options[name]["draw"], &range = options[name]["range"];
    if (draw.is_array() && asks_for_random(value)) {
      Rng own = Rng(seed).stream(store).stream(name);
      value = std::to_string(own.between(draw.as_array()[0].as_int(), draw.as_array()[1].as_int()));
      drawn.emplace_back(name, value);
    } else if (range.is_array()) {
      reader.number(name, range.as_array()[0].as_int(), range.as_array()[1].as_int());
    }
  }
  return reader.unless_mistaken(std::move(drawn));
}

}  // namespace assay::exec
