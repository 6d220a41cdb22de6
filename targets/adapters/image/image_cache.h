// The cache of images, a private directory with an entry for each digest:
//   DIGEST/image   see Image::identity
//   DIGEST/root    the unpacked files; absent for a plain root directory
// Entries appear whole, and processes may share the cache.
#pragma once

#include <functional>
#include <string>

#include "targets/adapters/image/image_source.h"

namespace assay {

// The path of the entry, whether or not it exists.
Result<std::string> image_cache_entry(const std::string& digest);

// Creates the entry if it is missing. Returns the digest.
Result<std::string> import_image(const std::string& reference, const ImageSource& source);

// Unless `path` exists, calls `make` to create the file or directory that it is given, and moves
// that into place. `path` is in the cache.
Result<void> add_to_image_cache(const std::string& path,
                                const std::function<Result<void>(const std::string&)>& make);

constexpr int kImageToolTimeoutMs = 3'600'000;

}  // namespace assay
