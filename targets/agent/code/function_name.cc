#include "targets/agent/code/function_name.h"

#include <cxxabi.h>
#define HAVE_DECL_BASENAME 1  // or libiberty declares one that conflicts with glibc's
#include <libiberty/demangle.h>

#include <algorithm>
#include <cstdlib>
#include <memory>

namespace assay::agent {
namespace {

constexpr size_t kNowhere = std::string_view::npos;

constexpr std::string_view kGoStandardLibrary =
    "archive|bufio|bytes|cmp|compress|container|context|crypto|database|debug|embed|encoding|"
    "errors|expvar|flag|fmt|go|hash|html|image|index|internal|io|iter|log|maps|math|mime|net|os|"
    "path|plugin|reflect|regexp|runtime|slices|sort|strconv|strings|sync|syscall|testing|text|time|"
    "unicode|unique|vendor|weak";
constexpr std::string_view kCommonGoModules =
    "golang.org/*|google.golang.org/*|go.uber.org/*|go.opentelemetry.io/*|*/protobuf*|*yaml*|"
    "*json*|*msgpack*|github.com/prometheus/*|github.com/spf13/*|github.com/grpc-ecosystem/*|"
    "github.com/klauspost/*|github.com/modern-go/*|github.com/sirupsen/*|github.com/go-logr/*";
constexpr std::string_view kCommonNamespaces =
    "_*|std|boost|asio|absl|fmt|google|grpc*|nlohmann|spdlog|tcmalloc|icu*|CLI|YAML|"
    "core|alloc|hashbrown|tokio*|futures*|mio|serde*|tracing*|log|hyper*|h2|tonic|prost|clap*|"
    "regex*|gimli|addr2line|object|miniz_oxide|rustc_demangle|panic_unwind|compiler_builtins";
constexpr std::string_view kCommonCFunctions =
    "|_*|operator*|x_cgo_*|rust_*|je_*|mi_*|uv_*|LZ4*|XXH*|ZSTD*|HUF*|FSE*|ZBUFF*|SSL_*|EVP_*|ossl_"
    "*";

bool matches_glob(std::string_view pattern, std::string_view name) {
  size_t star = pattern.find('*');
  if (star == kNowhere) return pattern == name;
  if (!name.starts_with(pattern.substr(0, star))) return false;
  name.remove_prefix(star);
  while (pattern.remove_prefix(star + 1), (star = pattern.find('*')) != kNowhere) {
    const size_t at = name.find(pattern.substr(0, star));
    if (at == kNowhere) return false;
    name.remove_prefix(at + star);
  }
  return name.ends_with(pattern);
}

// "github.com/nats-io" or "go.etcd.io".
std::string_view owner_of_package(std::string_view path) {
  const size_t slash = path.find('/');
  const bool is_shared_host =
      matches_any("github.com|gitlab.com|codeberg.org|bitbucket.org", path.substr(0, slash));
  return path.substr(0, is_shared_host ? path.find('/', slash + 1) : slash);
}

void replace_every(std::string& text, std::string_view from, std::string_view to) {
  for (size_t at = 0; (at = text.find(from, at)) != kNowhere; at += to.size())
    text.replace(at, from.size(), to);
}

std::string take_text(char* allocated) {
  const std::unique_ptr<char, void (*)(void*)> text(allocated, std::free);
  return text ? text.get() : "";
}

// Rust's "<T as Trait>::f::<U>" becomes "T::f<U>".
std::string demangled(const std::string& symbol) {
  std::string name = take_text(rust_demangle(symbol.c_str(), 0));
  if (name.empty())
    return take_text(abi::__cxa_demangle(symbol.c_str(), nullptr, nullptr, nullptr));
  replace_every(name, "::<", "<");
  replace_every(name, "->", "");
  if (!name.starts_with('<')) return name;
  size_t end = 1;
  for (int depth = 1; depth > 0 && end < name.size(); ++end)
    depth += (name[end] == '<') - (name[end] == '>');
  const std::string type = name.substr(1, name.find_first_of(" <>&[(", 1) - 1);
  return (type.find("::") == kNowhere ? "core" : type) + name.substr(end);
}

// Without the return type, the qualifiers and everything in brackets.
std::string bare_name(std::string full) {
  replace_every(full, "(anonymous namespace)::", "");
  std::string bare;
  int depth = 0;
  for (size_t i = 0; i < full.size(); ++i) {
    if (depth == 0 && bare.ends_with("operator") && full[i] != '_') {
      const size_t end = std::min(full.find('(', i + 1), full.size());
      bare += full.substr(i, std::min(end, full.find_first_not_of("()[]<>=!+-*/%&^~", i)) - i);
      if ((i = end) == full.size()) break;
    }
    const char c = full[i];
    if (c == '<' || c == '(' || c == '[') ++depth;
    if (depth == 0) bare += c;
    if (depth > 0 && (c == '>' || c == ')' || c == ']')) --depth;
  }
  for (const char* qualifier : {" const::", " &::"}) replace_every(bare, qualifier, "::");
  bare.erase(bare.find_last_not_of(" &") + 1);
  if (bare.ends_with(" const")) bare.erase(bare.rfind(' '));
  return bare.substr(bare.rfind(' ') + 1);
}

// At most two levels. A capital most likely begins a class.
std::string namespace_of(const std::string& name) {
  const size_t first = name.find("::"), second = name.find("::", first + 2);
  const bool is_nested = second != kNowhere && name[first + 2] >= 'a' && name[first + 2] <= 'z' &&
                         name[second + 2] != '{';
  return name.substr(0, is_nested ? second : first);
}

}  // namespace

FunctionName name_go_function(std::string_view symbol, std::string_view source,
                              std::string_view main_path) {
  FunctionName named{std::string(symbol)};
  std::string& name = named.name;
  if (const size_t open = name.find('['); open != kNowhere)
    name.erase(open, name.rfind(']') + 1 - open);
  const size_t dot = name.find('.', name.rfind('/') + 1);
  const std::string_view package = named.package = name.substr(0, dot);
  const bool is_own = package == "main" || owner_of_package(package) == owner_of_package(main_path);
  if (dot == kNowhere || !source.ends_with(".go") ||
      matches_any("*.pb.*|*zz_generated*|*_cgo_*", source) ||
      matches_any(".init|.init.*|*.deferwrap*|*.gowrap*", name.substr(dot)) ||
      matches_any(kGoStandardLibrary, package.substr(0, package.find('/'))) ||
      (!is_own && matches_any(kCommonGoModules, package))) {
    named.origin = CodeOrigin::kCommon;
  } else if (!is_own) {
    named.origin = CodeOrigin::kDependency;
  }
  return named;
}

FunctionName name_native_function(const std::string& symbol, std::string_view file) {
  FunctionName named{symbol.substr(0, symbol.find('.')), std::string(file), CodeOrigin::kCommon};
  // Most symbols of a C++ program are of the standard library, and not worth demangling.
  if (matches_any("_ZSt*|_ZNSt*|_ZNKSt*|_ZT*|_ZG*|*.cold*", symbol)) return named;
  if (matches_any("_Z*|_R*", symbol))
    named.name = bare_name(demangled(symbol.substr(0, symbol.find(".llvm."))));
  const size_t scope = named.name.find("::");
  if (scope != kNowhere) named.package = namespace_of(named.name);
  if (!matches_any(scope == kNowhere ? kCommonCFunctions : kCommonNamespaces,
                   named.name.substr(0, scope)))
    named.origin = CodeOrigin::kStore;
  return named;
}

bool synchronizes(std::string_view symbol) {
  return matches_any(
      "*Lock*|*nlock*|*_lock*|*4lock*|*rwlock*|*trylock*|pthread_cond_*|*condition_variable*|sem_*|"
      "sync.*|runtime.chansend*|runtime.chanrecv*|runtime.select*|runtime.closechan|runtime."
      "newproc",
      symbol);
}

bool matches_any(std::string_view patterns, std::string_view name) {
  for (size_t bar = 0; bar != kNowhere; patterns.remove_prefix(bar + 1))
    if (bar = patterns.find('|'); matches_glob(patterns.substr(0, bar), name)) return true;
  return false;
}

}  // namespace assay::agent
