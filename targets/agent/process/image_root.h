// The root file system of an image (image_roots.h).
#pragma once

#include "checkers/base/error.h"
#include "targets/api/file_view.h"

namespace assay::agent {

// Moves the caller into a new mount namespace with a writable overlay of the image as its root, and
// with /dev, /sys, /tmp and /etc/hosts. Without root it enters a user namespace first.
Result<void> build_image_root(const FileView& view);

}  // namespace assay::agent
