// What the stored forms of certificates share, and the schemas that follow from lists of fields.
#pragma once

#include "results/certificate.h"
#include "results/evidence_json.h"

namespace assay {

inline constexpr MapForm<MapForm<RangeForm>> kSpacesForm{{{0, 1'000'000'000'000}}};

void fields(JsonFields& f, CertificateCell& x);
void add_requirements(JsonFields& f, RequirementResults& x);

Value verdict_schema();
Value cell_schema();
Value certificate_schema();

}  // namespace assay
