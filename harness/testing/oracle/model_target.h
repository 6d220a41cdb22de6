// The model store as a target. A program that links this file has no other target: it replaces
// targets/registry.cc.
#pragma once

#include "harness/testing/oracle/flawed_store.h"

namespace assay::oracle {

inline constexpr const char* kModelTarget = "model";

// Later runs have this design and add to `truth`, which must outlive them. Not thread-safe.
void use_model(const Design& design, Truth& truth);

}  // namespace assay::oracle
