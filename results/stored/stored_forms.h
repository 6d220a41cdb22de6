// What the stored forms of results share, and the schemas that follow from lists of fields.
#pragma once

#include "results/assessment/certificate.h"
#include "results/stored/evidence_json.h"

namespace assay {

inline constexpr MapForm<MapForm<RangeForm>> kSpacesForm{{{0, 1'000'000'000'000}}};

struct IndexLine;

// The first two fields of a file of this format, in version 1.
void add_format(JsonFields& f, const char* format);
void fields(JsonFields& f, IndexLine& x);
void fields(JsonFields& f, CertificateCell& x);
void add_requirements(JsonFields& f, RequirementResults& x);

Value verdict_schema();
Value cell_schema();
Value certificate_schema();
Value history_header_schema();
Value history_line_schema();

}  // namespace assay
