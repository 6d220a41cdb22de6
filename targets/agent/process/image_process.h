// What a child of the agent does to enter an image (image_roots.h).
#pragma once

#include <string>

#include "checkers/base/error.h"
#include "targets/agent/process/account.h"
#include "targets/agent/process/child.h"

namespace assay::agent {

struct ImageProcess {
  ChildSpec spec;
  Account account;
  std::string user_namespace, mount_namespace;  // paths; the first may be empty
};

Result<void> execute_in_image(const ImageProcess& process);  // returns only if it fails
Result<void> prepare_volumes(const ImageProcess& process);

}  // namespace assay::agent
