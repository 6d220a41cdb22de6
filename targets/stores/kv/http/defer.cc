#include "targets/stores/kv/http/defer.h"

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <memory>

namespace assay {

Defer defer_on(boost::asio::io_context& context) {
  return [&context](std::chrono::milliseconds delay, std::function<void()> fn) {
    if (delay.count() == 0) return boost::asio::post(context, std::move(fn));
    const auto timer = std::make_shared<boost::asio::steady_timer>(context, delay);
    timer->async_wait([timer, fn = std::move(fn)](const boost::system::error_code& error) {
      if (!error) fn();
    });
  };
}

}  // namespace assay
