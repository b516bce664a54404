#include "http/verify/portal_sessions.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/keyed_hash.hpp"

#include <chrono>
#include <span>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

using namespace std::chrono_literals;

// The first line of what is signed. No log's name has a space, so it is the text of no checkpoint.
constexpr std::string_view first_line = "keyledger portal session\n";
constexpr std::size_t token_bytes_most = 64 * 1024;
// As much as a session of the console has.
constexpr RateLimit rate{.limit = 200, .window = 10s};

}  // namespace

// Up to which event the erasures are surely older than the session, going by its end alone.
std::uint64_t PortalSessions::erasures_before(const PortalSession& session) const {
    const std::uint64_t end = checker_.tables().retention()->erased_until;
    if (end == 0) return 0;
    const Timestamp opened_after = session.ends - portal_session_lasts_max - Duration(1);
    const std::optional<PastEvent> newest = checker_.history().event(end - 1);
    if (newest && newest->event.envelope.time <= opened_after) return end;
    const std::optional<std::uint64_t> last = checker_.history().seq_at(opened_after, end - 1);
    return last ? *last + 1 : 0;
}

std::optional<std::string> PortalSessions::token_for(PortalSession session) const {
    // Older nodes refuse a token with this number, so it is left out unless an erasure is recent.
    const std::uint64_t erased_until = checker_.tables().retention()->erased_until;
    if (erasures_before(session) < erased_until) session.bounds.erasures_cleared = erased_until;
    const auto keys = keys_.load();
    if (!keys->signing) return {};
    SignedNote note{.text = std::string(first_line) + to_json(session) + "\n", .signatures = {}};
    note.signatures.push_back(keys->signing->current.sign(note.text));
    return to_base64url(to_text(note));
}

std::optional<PortalSessions::Found> PortalSessions::find(std::string_view token,
                                                          std::string_view workspace) const {
    if (token.size() > token_bytes_most) return {};
    const auto bytes = from_base64url(token);
    const auto note = bytes ? parse_note(*bytes) : std::nullopt;
    if (!note || !note->text.starts_with(first_line)) return {};
    // By the newest key alone: whoever replaces one that leaked ends what it may have signed.
    const auto keys = keys_.load();
    const std::span newest(keys->verifiers.data(), keys->verifiers.empty() ? 0 : 1);
    if (check_signatures(*note, newest).verdict != NoteVerdict::good) return {};
    auto session = portal_session_in(std::string_view(note->text).substr(first_line.size()));
    if (!session || session->workspace != workspace) return {};
    OwnerBounds& bounds = session->bounds;
    if (bounds.erasures_cleared == 0) bounds.erasures_cleared = erasures_before(*session);
    if (checker_.tables().retention()->erased_until > bounds.erasures_cleared) {
        bounds.erasures_cleared =
            erasures_.cleared_for(bounds.owner, bounds.erasures_cleared, checker_.history().log());
        bounds.is_owner_erased = erasures_.has_erased(bounds.owner, bounds.erasures_cleared);
    }
    auto authority = authority_of(checker_.stored_keys(), *session, checker_.now());
    if (!authority) return {};
    return Found{std::make_shared<const PortalSession>(*std::move(session)), *std::move(authority)};
}

bool PortalSessions::take_rate(std::string_view token, Timestamp now) const {
    return rates_[keyed_hash(token) % rates_.size()].take(rate, now).has_value();
}

}}  // namespace keyledger::http
