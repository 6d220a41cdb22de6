#include "results/files/schema.h"

#include "checkers/base/json_forms.h"
#include "checkers/base/json_text.h"

namespace assay {

std::string schema_document(const char* title, const Value& schema) {
  return pretty_json(with_first_field(with_first_field(schema, "title", title), "$schema",
                                      "https://json-schema.org/draft/2020-12/schema"));
}

const Schema* find_schema(std::string_view name) {
  for (const Schema& schema : all_schemas()) {
    if (schema.name == name) return &schema;
  }
  return nullptr;
}

const Schema& schema_named(std::string_view name) {
  const Schema* schema = find_schema(name);
  ASSAY_CHECK(schema != nullptr, "no schema %.*s", static_cast<int>(name.size()), name.data());
  return *schema;
}

Result<void> validate_form(const Value& document, std::string_view name, std::string_view text,
                           const std::string& file) {
  return validate(document, schema_named(name).text, text, file);
}

}  // namespace assay
