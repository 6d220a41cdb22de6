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

TEST(Secrets, AreFoundInADescriptionsText) {
  const std::vector<std::pair<const char*, const char*>> cases = {
      {"pg://u:p@ss@h:1/db,pg://u:x1@g", "pg://u:***@h:1/db,pg://u:***@g"},
      {"http://h:1,http://u:a/b@g/x", "http://h:1,http://u:***@g/x"},
      {"host=h password='a b' user=u", "host=h password='***' user=u"},
      {"--fsync=off --requirepass x1 -v", "--fsync=off --requirepass *** -v"},
      {"u:p@ss@tcp(h:1)/db", "u:***@tcp(h:1)/db"},
      {"http://h/?token=x1&tls=1", "http://h/?token=***&tls=1"},
      {"port 1\nmasterauth x1\n", "port 1\nmasterauth ***\n"},
      {R"({"secret": "x1"})", R"({"secret": "***"})"},
      {"ctl --user root:x1 -u a:x2 get", "ctl --user root:*** -u a:*** get"},
      {"CREATE USER app PASSWORD 'x 1';", "CREATE USER app PASSWORD '***';"},
      {"CREATE USER a IDENTIFIED WITH p BY 'x1'", "CREATE USER a IDENTIFIED WITH p BY '***'"},
      {"SET x = PASSWORD('x1')", "SET x = PASSWORD('***')"},
      {"<a><password>x 1</password></a>", "<a><password>***</password></a>"},
      {"password = x9;a b\nport = 1", "password = ***\nport = 1"},
      {"Host=h;Password=x1;Port=1", "Host=h;Password=***;Port=1"},
      {"host=h password=/Xk9;q user=u", "host=h password=*** user=u"},
      {"curl -H 'Authorization: Bearer x1' h", "curl -H 'Authorization: ***' h"},
      {"nats://a-long-token@h:1", "nats://***@h:1"}};
  for (const auto& [value, hidden] : cases) EXPECT_EQ(hide_secrets("args", value), hidden);
  EXPECT_EQ(hide_secrets("--set=db.token=a b"), "--set=db.token=***");
}

TEST(Secrets, AreNotSwitchesCountsOrFiles) {
  for (const char* value : {"", "true", "32", "/dev/null"})
    EXPECT_EQ(hide_secrets("key", value), value);
  for (const char* value :
       {"--auth --port 1", "for key in a", "--key /etc/absent/k.pem", "http://u@h:1",
        "--user mysql:mysql", "ORDER BY 'a'", "cat key >f", "docker://db:7.2.1@sha256:ab"})
    EXPECT_EQ(hide_secrets("args", value), value);
}

TEST(Secrets, OfACommandAreMaskedAlone) {
  note_secrets({"db", "--user", "root:of-user-1", "--secret-key", "/of-slash-2", "--token=of 3",
                "--password", "{option:pw}", "--auth", "--verbose"});
  note_secrets("DB_USER", "root:of-env-4");
  note_secrets("", "password = of-line-5 # a comment");
  EXPECT_EQ(mask_secrets("of-user-1 /of-slash-2 of 3 of-env-4 of-line-5 root --verbose comment"),
            "*** *** *** *** *** root --verbose comment");
}

TEST(Secrets, AreNoPartsOfPlaceholders) {
  note_secrets({"db", "--user={option:account}", "pg://{option:role}:of-url-6@h"});
  EXPECT_EQ(mask_secrets("account role of-url-6"), "account role ***");
}

TEST(PrivateValues, AreAllButWordsAndPaths) {
  for (const char* value :
       {"", "fast", "1.5", "20ms-50ms", "80%", "a+b,c", "stale-from=20+every=0.25+refuses=read",
        "/dev/null", "/usr/lib/absent/*/bin", "./absent", "/usr/a.jar:/usr/b.jar",
        "$ASSAY_SECRET_X#0a1b2c3d", "pg://u:$ASSAY_SECRET_X@h"})
    EXPECT_FALSE(is_private("db.x", value)) << value;
  for (const char* value :
       {"a b", "x://h/p", "u:p", "X-Sig: v", "a=1;b=2", "host=db,sig=Xk9q2L", "sig=abcdefgh",
        "password=abc", "/Xk9q2Lm7", "QUJD/w==", "x://u:$ASSAY_SECRET_X@h?token=abc"})
    EXPECT_TRUE(is_private("db.x", value)) << value;
  EXPECT_TRUE(is_private("db.password", "fast"));
  EXPECT_FALSE(is_private("db.password", "/dev/null"));
  EXPECT_EQ(hide_private("db.x=a b"), "db.x=***");
}

TEST(PrivateValues, ComeBackFromTheirReferences) {
  EXPECT_EQ(seal_secret("db.url", "a://first"), "$ASSAY_SECRET_DB_URL");
  EXPECT_EQ(seal_secret("db.url", "a://second"), "$ASSAY_SECRET_DB_URL_2");
  EXPECT_EQ(*unseal_secrets("db.url", "$ASSAY_SECRET_DB_URL#0a1b2c3d"), "a://first");
  EXPECT_EQ(*unseal_secrets("db.url", "<$ASSAY_SECRET_DB_URL,$ASSAY_SECRET_DB_URL_2>"),
            "<a://first,a://second>");
  EXPECT_THAT(unseal_secrets("db.x", "$ASSAY_SECRET_DB_X").error().message,
              testing::HasSubstr("expected --set db.x=VALUE or the variable ASSAY_SECRET_DB_X"));
}

TEST(PrivateValues, AreMaskedWholeAndInPiecesButTheirOrdinaryWordsStay) {
  const std::string url = "postgres://10.77.0.1:5432/Zq81LmX0?sslmode=verify-full&pin=abc";
  note_private("db.x", url);
  EXPECT_EQ(mask_secrets("to " + url + " now"), "to *** now");
  EXPECT_EQ(mask_secrets("postgres 10.77.0.1 5432 verify-full: bad Zq81LmX0"),
            "postgres 10.77.0.1 5432 verify-full: bad ***");
}

TEST(PrivateValues, AreMaskedAfterTheStoreHasDecodedTheirUrl) {
  note_private("s.x", "https://bob:Zq8%40Hx41@db/p?sig=Yt7%2FKd93%3d");
  EXPECT_EQ(mask_secrets("login Zq8@Hx41, signed Yt7/Kd93="), "login ***, signed ***");
}

TEST(PrivateValues, LeaveTheNamesInAHistoryAlone) {
  note_private("db.x", "--seeds db-east-1:7000");
  EXPECT_EQ(mask_secrets_in(Value::array({"db-east-1"})).to_json(), R"(["db-east-1"])");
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
