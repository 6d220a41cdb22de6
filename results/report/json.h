// The one JSON object that --json prints (`assay schema result`).
#pragma once

#include <string>

#include "results/report/report.h"

namespace assay {

// Indented, and ends with a newline. `more` are further members.
std::string json_report(const Report& report, const Value::Object& more = {});

}  // namespace assay
