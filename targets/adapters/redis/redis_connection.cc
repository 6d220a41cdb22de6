#include "targets/adapters/redis/redis_connection.h"

#include <hiredis/hiredis.h>

#include <array>
#include <optional>

#include "targets/asio/asio_loop.h"
#include "targets/asio/request_socket.h"

namespace assay {
namespace {

namespace asio = boost::asio;
using Fate = RedisReply::Fate;
using Kind = RedisReply::Kind;

constexpr Nanos kQuestionDeadline = seconds(1);

std::string bytes_of(const RedisCommand& command) {
  std::vector<const char*> words;
  std::vector<size_t> lengths;
  for (const std::string& word : command) {
    words.push_back(word.data());
    lengths.push_back(word.size());
  }
  char* bytes = nullptr;
  const int length =
      redisFormatCommandArgv(&bytes, static_cast<int>(words.size()), words.data(), lengths.data());
  ASSAY_CHECK(length > 0, "a command of %zu words", words.size());
  std::string out(bytes, static_cast<size_t>(length));
  redisFreeCommand(bytes);
  return out;
}

void append_texts(const redisReply& array, std::vector<std::string>& texts) {
  for (size_t i = 0; i < array.elements; ++i) {
    const redisReply& element = *array.element[i];
    if (element.type == REDIS_REPLY_ARRAY) append_texts(element, texts);
    if (element.type == REDIS_REPLY_STRING) texts.emplace_back(element.str, element.len);
  }
}

RedisReply reply_of(const redisReply& answer) {
  RedisReply reply{.fate = Fate::kAnswered};
  const auto text = [&] { return std::string(answer.str, answer.len); };
  switch (answer.type) {
    case REDIS_REPLY_STATUS:
      reply.kind = Kind::kStatus;
      reply.text = text();
      break;
    case REDIS_REPLY_STRING:
      reply.kind = Kind::kString;
      reply.text = text();
      break;
    case REDIS_REPLY_ERROR:
      reply.kind = Kind::kError;
      reply.text = text();
      break;
    case REDIS_REPLY_INTEGER:
      reply.kind = Kind::kInteger;
      reply.integer = answer.integer;
      break;
    case REDIS_REPLY_ARRAY:
      reply.kind = Kind::kArray;
      append_texts(answer, reply.items);
      break;
    case REDIS_REPLY_NIL:
      reply.kind = Kind::kNull;
      break;
    default:
      break;
  }
  return reply;
}

// hiredis' parser, fed with what comes.
class Parser {
 public:
  void feed(const char* bytes, size_t count) { redisReaderFeed(reader_.get(), bytes, count); }
  // False: not a whole one yet. What is not Redis' protocol comes as a reply of kOther.
  bool next(RedisReply& reply) {
    void* found = nullptr;
    if (redisReaderGetReply(reader_.get(), &found) != REDIS_OK) {
      reply = {.fate = Fate::kAnswered};
      return true;
    }
    if (found == nullptr) return false;
    const std::unique_ptr<redisReply, void (*)(void*)> answer(static_cast<redisReply*>(found),
                                                              freeReplyObject);
    reply = reply_of(*answer);
    return true;
  }
  bool has_unread() const { return reader_->err != 0 || reader_->pos < reader_->len; }

 private:
  std::unique_ptr<redisReader, void (*)(redisReader*)> reader_{redisReaderCreate(),
                                                               redisReaderFree};
};

}  // namespace

struct RedisConnection::State : RequestSocket<State, RedisReply> {
  State(asio::io_context& io, std::string to, int at, RedisAccess access)
      : RequestSocket(io, std::move(to), at), access(std::move(access)) {}

  void send(const RedisCommand& command, std::function<void(RedisReply)> fn) {
    ASSAY_CHECK(!done, "a command is under way");
    done = std::move(fn);
    request = bytes_of(command);
    open ? transmit(request) : connect();
  }

  void connected() {
    parser.emplace();
    if (access.tls) tls = access.tls();
    tls ? received("") : log_in();
    read();
  }
  void dropped() {
    parser.reset();
    tls.reset();
    has_broken = has_answered;
  }

  bool is_open() const { return open; }

  bool has_answered = false, has_broken = false;

 private:
  void log_in() {
    greetings.clear();
    if (!access.login.empty()) greetings.push_back({access.login, "cannot log in: "});
    if (access.replica_reads) greetings.push_back({{"READONLY"}, "the server refuses READONLY: "});
    greet();
  }

  void greet() {
    open = greetings.empty();
    transmit(open ? request : bytes_of(greetings.front().command));
  }

  // An empty text sends only what the TLS handshake has to say.
  void transmit(const std::string& bytes) {
    auto sent = tls ? tls->encrypt(bytes) : Result(bytes);
    if (!sent) return deny(Fate::kNotSent, sent.error().message);
    output = std::move(*sent);
    write_output();
  }

  void deny(Fate fate, std::string why) {
    done ? answer_later({.fate = fate, .error = std::move(why), .denied = true}) : drop();
  }

  // One read is always waiting: an idle connection that the server closes is noticed before the
  // next command, which then finds out by connecting whether the server is there.
  void read() {
    if (!parser) return;  // dropped meanwhile
    socket->async_read_some(asio::buffer(input), unless_dropped([this](ErrorCode error, size_t count) {
      if (error) return done ? lose(open ? Fate::kLost : Fate::kNotSent, error) : drop();
      received({input.data(), count});
      read();
    }));
  }

  void received(std::string_view bytes) {
    if (!tls) return parse(bytes);
    const bool was_established = tls->established();
    const auto plaintext = tls->decrypt(bytes);
    if (!plaintext) return deny(open ? Fate::kLost : Fate::kNotSent, plaintext.error().message);
    if (!was_established) return tls->established() ? log_in() : transmit("");
    if (!plaintext->empty()) parse(*plaintext);
  }

  void parse(std::string_view bytes) {
    if (!done) return drop();  // the server speaks unasked
    parser->feed(bytes.data(), bytes.size());
    RedisReply reply;
    if (!parser->next(reply)) return;
    if (!open) {
      // Only the first word: an error may quote the command, and with it the password.
      if (reply.kind != Kind::kStatus)
        return deny(Fate::kNotSent, greetings.front().refusal + reply.text.substr(0, reply.text.find(' ')));
      greetings.erase(greetings.begin());
      return greet();
    }
    has_answered = true;
    if (parser->has_unread() || writing) drop();
    std::exchange(done, nullptr)(std::move(reply));
  }

  struct Greeting {
    RedisCommand command;
    const char* refusal;
  };

  const RedisAccess access;
  std::vector<Greeting> greetings;  // still to be answered before the first request
  std::string request;  // the command under way
  std::array<char, 16 * 1024> input;
  std::optional<Parser> parser;
  std::unique_ptr<TlsSession> tls;
};

RedisConnection::RedisConnection(asio::io_context& context, std::string address, int port, RedisAccess access)
    : state_(std::make_shared<State>(context, std::move(address), port, std::move(access))) {}

RedisConnection::~RedisConnection() { state_->abandon(); }

void RedisConnection::send(const RedisCommand& command, std::function<void(RedisReply)> done) {
  state_->send(command, std::move(done));
}

bool RedisConnection::is_open() const { return state_->is_open(); }

bool RedisConnection::has_broken() const { return state_->has_broken; }

namespace {

// One command, and whoever waits for it. The timer owns it; the connection's callback only looks.
struct Question {
  Question(asio::io_context& context, const NodeInfo& node, const RedisAccess& access, Callback<RedisReply> d)
      : connection(context, node.address, node.client_port, access), done(std::move(d)) {}
  RedisConnection connection;
  Callback<RedisReply> done;

  void answer(Result<RedisReply> reply) {
    if (auto first = std::exchange(done, nullptr)) first(std::move(reply));
  }
};

Result<RedisReply> answered(RedisReply reply) {
  if (reply.denied) return environment_error(reply.error);
  if (reply.fate == Fate::kNotSent) return environment_error("refused");
  if (reply.fate == Fate::kLost) return environment_error("reset");
  return reply;
}

}  // namespace

void ask_redis(Loop& loop, const NodeInfo& node, const RedisCommand& command,
               Callback<RedisReply> done, const RedisAccess& access) {
  asio::io_context* context = context_of(loop);
  if (context == nullptr) {
    return loop.post([done = std::move(done)] {
      done(environment_error(
          "this target uses sockets and cannot run in virtual time"));
    });
  }
  auto question = std::make_shared<Question>(*context, node, access, std::move(done));
  question->connection.send(command, [weak = std::weak_ptr(question)](RedisReply reply) {
    if (const auto q = weak.lock()) q->answer(answered(std::move(reply)));
  });
  loop.at(loop.now() + kQuestionDeadline,
          [question] { question->answer(environment_error("timeout")); });
}

}  // namespace assay
