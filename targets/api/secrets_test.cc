#include "targets/api/secrets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace assay {
namespace {

TEST(Secrets, AreFoundByTheirNames) {
  for (const char* name :
       {"db.password", "passwd", "root-pwd", "requirepass", "client_secret", "token", "apiKey",
        "masterauth", "credentials", "dsn", "PGPASSWORD", "password2", "password-of-admin"})
    EXPECT_EQ(hide_secrets(name, "a b"), "***") << name;
  for (const char* name : {"password-file", "live-keys", "key-isolation", "author", "token.reads"})
    EXPECT_EQ(hide_secrets(name, "a b"), "a b") << name;
}

TEST(Secrets, AreFoundInsideOtherValues) {
  const std::vector<std::pair<const char*, const char*>> cases = {
      {"pg://u:p@ss@h:1/db,pg://u:x1@g", "pg://u:***@h:1/db,pg://u:***@g"},
      {"http://h:1,http://u:a/b@g/x", "http://h:1,http://u:***@g/x"},
      {"host=h password='a b' user=u", "host=h password='***' user=u"},
      {"--fsync=off --requirepass x1 -v", "--fsync=off --requirepass *** -v"},
      {"u:p@ss@tcp(h:1)/db", "u:***@tcp(h:1)/db"},
      {"http://h/?token=x1&tls=1", "http://h/?token=***&tls=1"},
      {"port 1\nmasterauth x1\n", "port 1\nmasterauth ***\n"},
      {R"({"secret": "x1"})", R"({"secret": "***"})"}};
  for (const auto& [value, hidden] : cases) EXPECT_EQ(hide_secrets("args", value), hidden);
  EXPECT_EQ(hide_secrets("--set=db.token=a b"), "--set=db.token=***");
}

TEST(Secrets, AreNotSwitchesCountsOrFiles) {
  for (const char* value : {"", "true", "32", "/dev/null"})
    EXPECT_EQ(hide_secrets("key", value), value);
  for (const char* value : {"--auth --port 1", "for key in a", "--key /k.pem", "http://u@h:1",
                            "docker://db:7.2.1@sha256:ab"})
    EXPECT_EQ(hide_secrets("args", value), value);
}

TEST(Secrets, ComeBackFromTheirReferences) {
  const std::string value = "a://u:first-1@h,a://u:second-2@g";
  const std::string sealed = seal_secrets("db.url", value);
  EXPECT_EQ(sealed, "a://u:$ASSAY_SECRET_DB_URL@h,a://u:$ASSAY_SECRET_DB_URL_2@g");
  EXPECT_EQ(seal_secrets("db.url", sealed), sealed);
  EXPECT_EQ(*unseal_secrets("db.url", sealed), value);
  EXPECT_THAT(unseal_secrets("db.x", "$ASSAY_SECRET_DB_X").error().message,
              testing::HasSubstr("expected --set db.x=VALUE or the variable ASSAY_SECRET_DB_X"));
}

TEST(Secrets, ThatAreWeakChangeNeitherOtherWordsNorAssaysTerms) {
  note_secrets("password", "power");
  note_secrets("password", R"(st"rong)");
  EXPECT_EQ(mask_secrets(R"(powerful power -pst"rong "st\"rong")"), R"(powerful *** -p*** "***")");
  EXPECT_EQ(mask_secrets("pg://u:st%22rong@h"), "pg://u:***@h");
  EXPECT_EQ(mask_secrets_in(Value::array({"power-loss", "bad login: power"})).to_json(),
            R"(["power-loss","bad login: ***"])");
}

}  // namespace
}  // namespace assay
