#pragma once
// A long answer, made piece by piece.

#include <boost/asio/awaitable.hpp>

#include <string>

namespace keyledger { inline namespace http {

// Lives on the session's thread; destroyed when the client goes away or the server stops.
class BodyStream {
public:
    virtual ~BodyStream() = default;
    // The next piece; empty ends the answer. May wait, at most 15 seconds at a time (a stream that
    // has nothing to say sends a comment or a blank line, so that a dead client is noticed).
    virtual boost::asio::awaitable<std::string> next() = 0;
    // Whether it is known that the next piece would be empty, and the answer is whole.
    virtual bool is_finished() const { return false; }
    // After an empty piece: the answer is not whole, and its client is to see that.
    virtual bool is_cut() const { return false; }
    // Whether it ends as soon as an ordinary answer would. It is then treated like one: a server
    // that stops lets it finish, and it is cancelled if its client has gone.
    virtual bool is_brief() const { return false; }
    // The rest can't be sent. Ends whatever the stream has begun, before the session ends.
    virtual boost::asio::awaitable<void> abandon() { co_return; }
};

}}  // namespace keyledger::http
