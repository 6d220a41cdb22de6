#include "harness/cli/reference.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/json_text.h"
#include "checkers/testing/testing_paths.h"
#include "harness/cli/help.h"
#include "results/files/files.h"
#include "results/files/schema.h"
#include "results/spec/run_options.h"

namespace assay {
namespace {

TEST(Reference, IsCurrentAndExplainsEveryEntry) {
  for (const auto& [name, text] : reference_pages(describe_command_line())) {
    const auto stored = read_file(source_dir() + "/docs/reference/generated/" + name);
    ASSERT_TRUE(stored.ok()) << name;
    EXPECT_TRUE(*stored == text)
        << name << " is stale: run ./assay man --reference docs/reference/generated";
    EXPECT_EQ(text.find("|  |\n"), std::string::npos) << name << " has a row without a meaning";
  }
}

TEST(Reference, EachRunOptionIsInTheHelpTheSchemaAndTheReference) {
  const CommandInfo program = describe_command_line();
  const std::string help =
      command_help(*std::ranges::find(program.commands, "run", &CommandInfo::name));
  const std::string page = reference_pages(program).at("commands.md");
  const Value schema = *parse_json(find_schema("spec")->text, "schema");
  for (const RunOption& option : run_options()) {
    EXPECT_THAT(help, testing::HasSubstr("\n  --" + option.name));
    EXPECT_THAT(page, testing::HasSubstr("| `--" + option.name));
    EXPECT_EQ(schema["properties"][option.key].text_or("description", ""), option.help);
  }
  EXPECT_THAT(help, testing::HasSubstr("\nFaults:\n  --nemesis"));
}

}  // namespace
}  // namespace assay
