#pragma once
// What an auditor asks about what happened: pure folds of events, as the API answers them, into
// items of reports.

#include "http/json/json_document.hpp"
#include "http/reports/unknown_periods.hpp"
#include "ledger/base/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// Hints by the version of their secret. A token that was stated again has several versions.
using OldTokens = std::map<std::uint64_t, std::string>;
// The hints of the tokens that a KeyRotated has ended without issuing a new one. `key` is as of any
// later time.
std::set<std::string> tokens_ended_by(const JsonValue& rotation, const JsonValue& key);

// A revocation, and how often its credentials were refused and accepted afterwards. A check that
// was under way during the commit can be accepted after the event's time.
class RevocationFold {
public:
    // A KeyRevoked, or a KeyRotated that ended these versions of the key's secret.
    explicit RevocationFold(JsonValue event, OldTokens old_tokens = {});

    std::string key() const;
    std::uint64_t seq() const;
    Timestamp time() const { return revoked_; }
    // Takes a KeysUsed event for the key, or for one of its sessions. False if it is malformed.
    bool take(const JsonValue& uses, const std::string& session = "");
    // A count that may be too low becomes null.
    void doubt(UnknownReasons refused, UnknownReasons accepted);
    // With owner, name and last good use from `key`, which is the key as it stood then; null where
    // that can't be seen.
    JsonValue item(const JsonValue& key) const;

private:
    struct After {
        std::uint64_t count = 0;
        std::optional<Timestamp> first, last;
        UnknownReasons unknown;
        bool is_folded = false;  // a row has checks from both sides of the revocation
    };
    // Counts the row's checks from the time `from` on.
    static void take_row(After& after, Timestamp from, Timestamp first, Timestamp last,
                         std::uint64_t count);

    JsonValue event_;
    Timestamp revoked_;
    After refused_, accepted_;
    OldTokens old_tokens_;
};

// A reading of the history (HistoryRead), flat: who, from where, what of, how many. Nothing for one
// that asked for another workspace than `workspace` alone (empty: each is shown).
std::optional<JsonValue> access_log_item(const JsonValue& event, std::string_view workspace);

inline constexpr const char* why_pending = "not valid yet";
inline constexpr const char* why_limited = "limited wildcard";

// An item of GET /v1/access, if it is privileged: `why` is `asked` where scopes were asked for, and
// else `wildcard`, `empty list` (which grants all in its workspace) or `administers` (any scope of
// `system`). For a key whose `notBefore` is still to come, it is `why_pending` instead.
std::optional<JsonValue> privileged_item(const JsonValue& access, const std::string& workspace,
                                         bool was_asked_for);

// Whether `shown` says of an event what `proved` says, which was decoded from the bytes that were
// hashed. What stands there as a commitment alone, and is listed as erased, may be anything.
// `undisclosed` is the proved event with all its values erased: `shown` may lack these, because of
// an erasure since the proof.
bool agrees(const JsonValue& proved, const JsonValue& shown, const JsonValue& undisclosed = {});
// The places of such values that `shown` has nevertheless: they are the server's word.
std::vector<std::string> shown_without_proof(const JsonValue& proved, const JsonValue& shown);

}}  // namespace keyledger::http
