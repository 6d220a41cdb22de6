// The command line: options in, exit code out. Bad arguments are one line on standard error, 254.
#pragma once

namespace assay {

int command_line(int argc, char** argv);

// Whether the command and its options exist and fit together. Runs nothing.
bool command_line_parses(int argc, char** argv);

}  // namespace assay
