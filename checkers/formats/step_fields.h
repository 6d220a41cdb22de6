// Reads the steps of transactions that a file has as objects. Each
// step is a small record, with the entries after "step." as its mapping. Private to the readers of
// histories.
#pragma once

#include "checkers/formats/record_fields.h"

namespace assay {

class StepFields {
 public:
  // `options` must outlive it.
  StepFields(const RecordMapping& mapping, const ReadOptions& options);

  // Makes each step [name, key, value]. Anything but a list of steps stays as it is.
  std::optional<JsonError> convert(Value& steps);

 private:
  Value step_name() const;

  const ReadOptions& options_;
  RecordFields step_;
};

}  // namespace assay
