#pragma once
// Links to the other nodes of the cluster. Bytes go in for a node and come out there; what they
// mean is for whoever stands above.

#include "ledger/values/ledger_format.hpp"
#include "replication/net/certificates.hpp"
#include "replication/net/node_id.hpp"

#include <spdlog/fwd.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace keyledger { inline namespace replication {

// What peers say to each other. The numbers are part of the format: none is used twice.
enum class PeerSubject : std::uint8_t {
    raft = 1,         // notice: a message for the engine
    raft_state = 2,   // question: the same, with where the state is that it speaks of
    events = 3,       // question: stored events from a seq on
    base = 4,         // question: where a node that has all events may go on from
    request = 5,      // question: a client's request, for who leads
    commands = 6,     // question: what a node itself has to say, for who leads
    checkpoint = 7,   // question: the newest checkpoint; the answer is a cosignature
    signing_key = 8,  // question: for the log's newest key, which the asker lacks
    lease = 9,        // question: for a read lease
    applied = 10,     // notice: how far a node shows the ledger
    address = 11,     // question: where another node is; the answer says nothing
    clocks = 12,      // notice: what a node's clocks say
    report = 13,      // notice: a node's disk, version and certificate
    lease_back = 14,  // notice: a node that stops returns its read lease
    probe = 15,       // notice: bytes to send back, which measures the round trip
    echo = 16,        // notice: those bytes
};

struct PeerAddress {
    NodeId node = no_node;
    std::string address;  // "host:port"
    bool operator==(const PeerAddress&) const = default;
};

struct PeerSettings {
    std::string listen_host;  // an address, or a name: its first address
    std::uint16_t port = 0;   // 0: any that is free
    // Files of PEM: this node's certificate and key, and the authority of all nodes' certificates.
    // Whoever has a certificate of that authority belongs to the cluster, whatever names stand in
    // it: so it signs for nobody else. Both ends of a link show theirs (TLS 1.3); one that is
    // limited to a purpose needs that of a client and that of a server.
    // All empty: no TLS, which is for loopback alone.
    std::string certificate, key, authority;
    std::string cluster_id;  // of at most 255 bytes
    NodeId node = no_node;
    std::string address;  // "host:port" where others reach it, of at most 300 bytes; may be empty
    // The oldest and the newest form of frames, entries and events that this program reads. Two
    // nodes talk if their ranges meet.
    std::uint32_t format_min = ledger_format_oldest_written, format_max = ledger_format_newest;

    std::chrono::milliseconds hello_deadline{5'000};
    std::chrono::milliseconds redial_after{100};  // doubled at each failure, up to the next
    std::chrono::milliseconds redial_after_max{1'000};
    // Of one message, question or answer; the same in all nodes, since more ends a link.
    std::size_t frame_bytes_max = std::size_t{64} * 1024 * 1024;
    std::size_t queue_bytes_max = std::size_t{64} * 1024 * 1024;  // that wait for one node
    std::size_t links_max = 256;                                  // that others have opened
    std::size_t questions_max = 16'384;                           // without an answer, a node
    // So often each end of a link says that it is there; whoever is not heard for more than so many
    // of these has gone, and so has who takes nothing.
    std::chrono::milliseconds beat{1'000};
    std::uint32_t silent_beats_max = 3;
};

enum class PeerFailure : std::uint8_t {
    not_sent,   // it surely never arrived
    no_answer,  // it may have arrived
};
using PeerAnswer = std::variant<std::string, PeerFailure>;

// What comes from others. Called on the network's thread: it hands on, and returns at once.
class PeerReceiver {
public:
    virtual ~PeerReceiver() = default;
    // It has dialled this node, and says where it can be dialled; nowhere if it is of an older
    // program. Until that link has ended, and it has none that is newer.
    virtual void entered(const PeerAddress&) {}
    virtual void left(NodeId) {}
    virtual void receive(NodeId from, PeerSubject subject, std::string bytes) = 0;
    // `answer` may be called later, once, on any thread, also after link and network have gone. Not
    // called: the asker's deadline ends it.
    virtual void answer(NodeId from, PeerSubject subject, std::string question,
                        std::function<void(std::string)> answer) = 0;
};

// Has a thread of its own. A node dials all that it knows, and says and asks on the link that it
// dialled; on one that it accepted it answers. `receiver` and `log` outlive it.
//
// The log tells why two nodes don't come together, on both, once for each change of the reason.
class PeerNetwork {
public:
    PeerNetwork(PeerSettings settings, PeerReceiver& receiver, spdlog::logger& log);
    // Stops. A look-up of a name that is under way can't be ended, and is waited for.
    ~PeerNetwork();
    PeerNetwork(const PeerNetwork&) = delete;
    PeerNetwork& operator=(const PeerNetwork&) = delete;

    // Listens, and begins to dial. Empty, or why it can't. Once.
    std::string start();
    // The port that it listens on, after start().
    std::uint16_t port() const;
    // Ends all links; nobody is called any more when it returns. Questions end with their failure.
    // Not on the network's thread, that is, not in what it calls.
    void stop();
    // Reads the files of TLS again, for links from then on; those whose authority is not among them
    // any more end. Empty, or what is wrong with the files; then nothing changes.
    std::string reload_certificates();
    // What links are made with since the start, or the last reload that went well. Any thread.
    std::vector<CertificateInUse> certificates() const;

    // All of the following on any thread.

    // Whom to dial from now on; links that were dialled to others end. This node itself is passed
    // over.
    void know(const std::vector<PeerAddress>& peers);
    // Who dials this node is let in if `may_enter` says so; it is called on the network's thread.
    // It also ends the links of those whom it refuses by then, as each `know` does. By
    // default, or if it is empty, everybody with a certificate and the cluster's id may enter.
    void set_entry(std::function<bool(NodeId)> may_enter);

    // Of which format the ledger is from now on: whoever can't read it gets no link any more.
    void set_ledger_format(std::uint32_t format);
    // `left_behind` is called where another node says that the ledger of their cluster is beyond
    // what this one reads: on the network's thread, with the ledger's format.
    void set_left_behind(std::function<void(std::uint32_t)> left_behind);

    // In order, but lost where there is no link, its queue is full, or the link ends. False: it is
    // lost already.
    bool say(NodeId to, PeerSubject subject, std::string bytes);
    // `answered` is called once, on the network's thread, at most 50 ms after the deadline. Waits
    // for a link until then, if the node is known. Before start() and after stop() there is no such
    // thread: then it is `not_sent` within this call.
    void ask(NodeId to, PeerSubject subject, std::string question,
             std::chrono::milliseconds deadline, std::function<void(PeerAnswer)> answered);

    // The same, but only on the link that stands now: `not_sent` where there is none, or it ends
    // before.
    void ask_now(NodeId to, PeerSubject subject, std::string question,
                 std::chrono::milliseconds deadline, std::function<void(PeerAnswer)> answered);

    // The link that this node dialled stands.
    bool is_linked(NodeId node) const;
    // Why it does not, in the log's words; empty if it does, or was not tried yet.
    std::string problem_with(NodeId node) const;
    // The last node that was dialled says that this one is no member of the cluster.
    bool is_turned_away() const;
    // A node that dials this one, and runs on the ledger of another cluster: one from before a
    // recovery, for example. Nothing where none has tried of late.
    std::optional<PeerAddress> stranger() const;
    struct Counts {
        std::uint64_t links = 0;  // that stand, dialled and accepted
        std::uint64_t frames_sent = 0, frames_received = 0;
        std::uint64_t bytes_sent = 0, bytes_received = 0;  // of frames, without TLS
        std::uint64_t lost = 0;  // that were to be said or answered, and never left this node
    };
    Counts counts() const;

private:
    class Links;
    std::unique_ptr<Links> links_;
};

}}  // namespace keyledger::replication
