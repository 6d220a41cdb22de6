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
  using RequestSocket::RequestSocket;

  void send(const RedisCommand& command, std::function<void(RedisReply)> fn) {
    ASSAY_CHECK(!done, "a command is under way");
    done = std::move(fn);
    output = bytes_of(command);
    open ? write_output() : connect();
  }

  void connected() {
    open = true;
    parser.emplace();
    read();
    write_output();
  }
  void dropped() { parser.reset(); }

 private:
  // One read is always waiting: an idle connection that the server closes is noticed before the
  // next command, which then finds out by connecting whether the server is there.
  void read() {
    socket->async_read_some(asio::buffer(input), unless_dropped([this](ErrorCode error, size_t count) {
      if (error) return done ? lose(Fate::kLost, error) : drop();
      parser->feed(input.data(), count);
      parse();
    }));
  }

  void parse() {
    if (!done) return drop();  // the server speaks unasked
    RedisReply reply;
    if (!parser->next(reply)) return read();
    if (parser->has_unread() || writing) {
      drop();
    } else {
      read();
    }
    std::exchange(done, nullptr)(std::move(reply));
  }

  std::array<char, 16 * 1024> input;
  std::optional<Parser> parser;
};

RedisConnection::RedisConnection(asio::io_context& context, std::string address, int port)
    : state_(std::make_shared<State>(context, std::move(address), port)) {}

RedisConnection::~RedisConnection() { state_->abandon(); }

void RedisConnection::send(const RedisCommand& command, std::function<void(RedisReply)> done) {
  state_->send(command, std::move(done));
}

namespace {

// One command, and whoever waits for it. The timer owns it; the connection's callback only looks.
struct Question {
  Question(asio::io_context& context, const NodeInfo& node, Callback<RedisReply> d)
      : connection(context, node.address, node.client_port), done(std::move(d)) {}
  RedisConnection connection;
  Callback<RedisReply> done;

  void answer(Result<RedisReply> reply) {
    if (auto first = std::exchange(done, nullptr)) first(std::move(reply));
  }
};

Result<RedisReply> answered(RedisReply reply) {
  if (reply.fate == Fate::kNotSent) return environment_error("refused");
  if (reply.fate == Fate::kLost) return environment_error("reset");
  return reply;
}

}  // namespace

void ask_redis(Loop& loop, const NodeInfo& node, const RedisCommand& command,
               Callback<RedisReply> done) {
  asio::io_context* context = context_of(loop);
  if (context == nullptr) {
    return loop.post([done = std::move(done)] {
      done(environment_error(
          "this target uses sockets and cannot run in virtual time"));
    });
  }
  auto question = std::make_shared<Question>(*context, node, std::move(done));
  question->connection.send(command, [weak = std::weak_ptr(question)](RedisReply reply) {
    if (const auto q = weak.lock()) q->answer(answered(std::move(reply)));
  });
  loop.at(loop.now() + kQuestionDeadline,
          [question] { question->answer(environment_error("timeout")); });
}

}  // namespace assay
