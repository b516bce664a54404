#pragma once
// Where the past is read for those who ask over HTTP: a thread of its own with a lower priority, so
// that a check never waits behind a long look into the log. Another one makes backups.

#include "ledger/base/thread_pace.hpp"

#include <boost/asio/awaitable.hpp>

#include <cstdint>
#include <memory>
#include <stdexcept>

namespace keyledger { inline namespace projections {
class PinnedUses;
}}  // namespace keyledger::projections

namespace keyledger { inline namespace http {

// Ends a request whose result would be incomplete, because a file of the ledger can't be read.
class UnreadableLedger : public std::runtime_error {
public:
    using std::runtime_error::runtime_error;
};

// Whether `run` and `once` throw UnreadableLedger after a turn in which a read has failed.
enum class OnReadFault : std::uint8_t { fail, go_on };

// `run` and `once` on any HTTP thread. What they call must last until they resume.
class HistoryThread {
public:
    // `name` is shown where the system lists threads; at most 15 characters.
    explicit HistoryThread(const char* name = "history", Pace pace = Pace::patient,
                           OnReadFault on_read_fault = OnReadFault::fail);
    ~HistoryThread();  // stops
    HistoryThread(const HistoryThread&) = delete;
    HistoryThread& operator=(const HistoryThread&) = delete;

    // Calls `turn` on the history thread again and again, until it returns false, with the turns
    // of all other readers in between. Resumes on the caller's thread. Where the caller is
    // cancelled, no further turn is begun, and operation_aborted is thrown.
    template <class Turn>
    boost::asio::awaitable<void> run(const Turn& turn) {
        return take({&turn, [](const void* it) { return (*static_cast<const Turn*>(it))(); }});
    }
    // Calls `turn` there once.
    template <class Turn>
    boost::asio::awaitable<void> once(const Turn& turn) {
        return take({&turn, [](const void* it) {
                         (*static_cast<const Turn*>(it))();
                         return false;
                     }});
    }

    // On the history thread: the uses that are pinned for a long list, if any. There is one such
    // set at a time, and it is dropped 10 seconds after the last call of `pin`.
    const std::shared_ptr<PinnedUses>& pinned() const;
    void pin(std::shared_ptr<PinnedUses> uses);

    // Lets go of `held` there, since that may wait for the disk; any thread. Here, where it has
    // stopped.
    void destroy_there(std::shared_ptr<void> held);

    // After the HTTP threads have ended, and before what they belong to is destroyed: whoever still
    // waits here is handed back, to be destroyed there.
    void stop();

private:
    struct Reading;
    struct Reader;
    struct Turns {
        const void* it;
        bool (*call)(const void* it);
    };
    boost::asio::awaitable<void> take(Turns turns);
    void take_turn(Reader reader);

    OnReadFault on_read_fault_;
    std::unique_ptr<Reading> reading_;
};

}}  // namespace keyledger::http
