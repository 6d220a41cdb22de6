#include "checkers/linearizable/proof.h"

#include "checkers/check_model.h"
#include "checkers/linearizable/linearizable.h"
#include "checkers/judging/registry.h"

namespace assay {

Result<Proof> prove(const History& history, const Budget& budget) {
  if (!linearizable_checker().applies(history))
    return input_error("--proof: expected a model that is checked for linearizability, found one "
                       "that is checked against invariants or for isolation");
  if (auto accepted = linearizable_checker().accepts(history); !accepted) return accepted.error();
  Proof proof;
  if (const Model* model = *general_model_of(history)) {
    prove_model(history, *model, budget, proof);
  } else {
    linearizable::prove_registers(history, budget, proof);
  }
  return proof;
}

}  // namespace assay
