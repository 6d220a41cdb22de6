// Defer: runs a function later on the caller's thread, never inside the call.
#pragma once

#include <chrono>
#include <functional>

namespace boost::asio {
class io_context;
}

namespace assay {

using Defer = std::function<void(std::chrono::milliseconds delay, std::function<void()> fn)>;

Defer defer_on(boost::asio::io_context& context);

}  // namespace assay
