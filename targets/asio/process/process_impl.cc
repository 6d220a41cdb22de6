// The one unit that compiles Boost.Process (its separate compilation). Apart from Asio's: it needs
// Boost.Filesystem, which programs that are linked statically do without.
// From Boost 1.86 on it is a library of its own.
#include <boost/version.hpp>

#if BOOST_VERSION < 108600
#include <boost/asio/detail/throw_error.hpp>  // which 1.81's Process forgets to include
#include <boost/process/v2/src.hpp>
#endif
