// Explains a program that could not be executed. Ask only then, because an emulator may run it.
#pragma once

#include <string>

namespace assay::agent {

// Empty unless the program, or a script's interpreter, is for another processor than the caller.
std::string architecture_mismatch(const std::string& program);

}  // namespace assay::agent
