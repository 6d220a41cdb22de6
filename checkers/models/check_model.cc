#include "checkers/check_model.h"

#include <algorithm>
#include <optional>

#include "checkers/linearizable/register/key_history.h"
#include "checkers/models/registry.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

bool has_call(const Model& model, Symbol f) {
  const std::vector<ModelCall> calls = model.calls();
  return std::any_of(calls.begin(), calls.end(),
                     [&](const ModelCall& call) { return call.f == f.text(); });
}

bool has_calls(const Model& model, const std::vector<Symbol>& fs) {
  return std::all_of(fs.begin(), fs.end(), [&](Symbol f) { return has_call(model, f); });
}

bool is_register(const Model* model) {
  return model == &register_model() || model == &cas_register_model();
}

std::string quoted(Symbol name) {
  std::string out;
  append_json_string(out, name.text());
  return out;
}

Result<void> initial_fits(const HistoryHeader& header, const Model& model) {
  const auto wrong = [&](const Value& initial) -> Result<void> {
    const std::string what = model.wrong_initial(initial);
    if (what.empty()) return {};
    return input_error("initial: the model " + std::string(model.name()) + " " + what);
  };
  if (!header.initial.is_object()) return wrong(header.initial);
  for (const auto& [name, initial] : header.initial.as_object()) {
    if (auto fits = wrong(initial); !fits) return fits;
  }
  return {};
}

Result<void> operations_fit(const History& history, const Model& model) {
  std::vector<std::string> words;
  std::vector<Symbol> known;
  for (const ModelCall& call : model.calls()) {
    words.emplace_back(call.f);
    known.emplace_back(call.f);
  }
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation operation = history[id];
    const auto f = [&] { return std::string(operation.f().text()); };
    if (std::find(known.begin(), known.end(), operation.f()) == known.end()) {
      return history.error_at(operation, "the model " + std::string(model.name()) + " supports " +
                                             listed(words) + ", not " + f() + "; --rename maps other names");
    }
    if (const std::string wrong = model.wrong(operation); !wrong.empty())
      return history.error_at(operation, f() + " " + wrong);
    if (const std::string wrong = model.wrong_answer(operation); !wrong.empty())
      return history.error_at_answer(operation, f() + " " + wrong);
  }
  return {};
}

}  // namespace

Result<void> can_judge(const History& history, const Model& model) {
  if (auto fit = operations_fit(history, model); !fit) return fit;
  return initial_fits(history.header(), model);
}

Result<void> keys_fit(const History& history, const Model* model) {
  std::optional<size_t> with, without;  // the first of each
  for (size_t id = 0; id < history.size() && !(with && without); ++id) {
    const auto note = [&](Symbol name) {
      std::optional<size_t>& first = name.empty() ? without : with;
      if (!first) first = id;
    };
    if (!model) {
      note(history[id].key());
    } else {
      for (Symbol name : model->touches(history[id])) note(name);
    }
  }
  if (!with || !without) return {};
  const Symbol key = history[*with].key();
  return history.error_at(history[*without],
                          "expected a key because operation " +
                              std::to_string(history[*with].invoke_index()) + " has one" +
                              (key.empty() ? "" : ", " + quoted(key)) + ", found none");
}

Result<std::vector<Symbol>> initials_of_nothing(const History& history, const Model* model) {
  const Value& initial = history.header().initial;
  std::vector<Symbol> missing;
  if (!initial.is_object()) return missing;
  for (const auto& [name, value] : initial.as_object()) missing.push_back(name);
  for (size_t id = 0; id < history.size() && !missing.empty(); ++id) {
    const Operation operation = history[id];
    for (Symbol name : model ? model->touches(operation) : std::vector{operation.key()})
      std::erase(missing, name);
  }
  if (history.size() == 0 || missing.empty() || missing.size() < initial.as_object().size())
    return missing;
  return input_error(
      "initial: an object gives the initial value by key, and no operation has the key " +
      quoted(missing[0]));
}

void use_model_names(History& history) {
  using Renaming = std::pair<std::string_view, std::string_view>;
  constexpr Renaming kSynonyms[] = {{"get", "read"},   {"r", "read"},      {"put", "write"},
                                    {"set", "write"},  {"w", "write"},     {"del", "delete"},
                                    {"read", "get"},   {"r", "get"},       {"write", "put"},
                                    {"set", "put"},    {"w", "put"},       {"lock", "acquire"},
                                    {"unlock", "release"}};
  if (!history.header().checkers.empty()) return;
  const std::string& named = history.header().model;
  std::vector<const Model*> models = all_models();
  if (!named.empty()) std::erase_if(models, [&](const Model* m) { return m != find_model(named); });
  const std::vector<Symbol> fs = history.operation_names();
  if (std::ranges::any_of(models, [&](const Model* m) { return has_calls(*m, fs); })) return;
  for (const Model* model : models) {
    std::vector<Symbol> renamed = fs;
    for (const auto& [from, to] : kSynonyms) {
      if (has_call(*model, Symbol(to))) std::ranges::replace(renamed, Symbol(from), Symbol(to));
    }
    if (!has_calls(*model, renamed)) continue;
    for (size_t i = 0; i < fs.size(); ++i) history.rename_operations(fs[i], renamed[i]);
    return;
  }
}

Error no_model_fits(const History& history) {
  std::string hint = "; name one with --model (" + model_names() + ")";
  std::vector<std::string> names;
  std::vector<Symbol> seen;
  for (size_t id = 0; id < history.size(); ++id) {
    const Symbol f = history[id].f();
    if (std::ranges::count(seen, f) > 0) continue;
    seen.push_back(f);
    names.push_back(quoted(f).substr(0, 60));
    if (std::ranges::any_of(all_models(), [&](const Model* m) { return has_calls(*m, seen); })) continue;
    return history.error_at(history[id], "no model fits: none has the operation" +
                                             std::string(names.size() > 1 ? "s " : " ") +
                                             listed(names) + hint + ", or map its operations with --rename");
  }
  if (auto fit = linearizable::can_judge(history); !fit && has_calls(cas_register_model(), seen))
    return fit.error();
  for (const Model* model : all_models()) {
    if (!has_calls(*model, seen)) continue;
    Result<void> fit = operations_fit(history, *model);
    if (fit) continue;
    fit.error().message += ", so the model " + std::string(model->name()) +
                           " does not apply, and no model fits" + hint;
    return fit.error();
  }
  return input_error("no model fits" + hint);
}

Result<const Model*> general_model_of(const History& history) {
  const std::string& name = history.header().model;
  if (!name.empty()) {
    const Model* model = find_model(name);
    if (model == nullptr) {
      return input_error("unknown model " + name + ": expected one of " + model_names());
    }
    return is_register(model) ? nullptr : model;
  }
  std::vector<const Model*> able;
  for (const Model* model : all_models()) {
    if (!has_calls(*model, history.operation_names())) continue;
    if (is_register(model)) return nullptr;
    if (operations_fit(history, *model)) able.push_back(model);
  }
  return able.size() == 1 ? able[0] : nullptr;
}

}  // namespace assay
