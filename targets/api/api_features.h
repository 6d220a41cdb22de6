// The features of the key-value API that a run may use.
#pragma once

#include "checkers/claims/claims.h"
#include "checkers/history/api_call.h"
#include "targets/api/target.h"

namespace assay {

// A setting that takes away ordered tokens or watches also takes away the features built on them.
inline ApiFeatures api_features_of(const Claims& claims) {
  ApiFeatures features = claims.api;
  if (!claims.orderable) features.erase(ApiFeature::kRevisions);
  if (!claims.watch) features.erase(ApiFeature::kWatch);
  return usable_api_features(std::move(features));
}

}  // namespace assay
