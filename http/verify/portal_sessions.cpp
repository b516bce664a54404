#include "http/verify/portal_sessions.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/keyed_hash.hpp"
#include "ledger/base/unicode.hpp"

#include <charconv>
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

// Marks change with time, so that those in a new token can't be used to guess whom an old erasure
// concerned. Two periods cover the ends of all open sessions, even if clocks are an hour apart.
constexpr Duration mark_period = 3 * portal_session_lasts_max;

std::string session_mark(const SignerKey& key, Timestamp ends, const std::string& name) {
    const std::string period = std::to_string(ends.time_since_epoch() / mark_period);
    const auto hash_of = [&](const std::string& text, std::size_t bytes) {
        const Digest hash = key.derive("portal session mark\n" + period + text);
        return to_hex(ledger::view_of(hash).substr(0, bytes));
    };
    return "m" + hash_of("", 4) + "." + hash_of("\n" + name, 8);
}

std::vector<std::string> session_marks(const SignerKey& key, const PortalSession& session) {
    std::vector<std::string> marks{session_mark(key, session.ends, session.bounds.owner)};
    if (const std::string person = tidied(session.person); !person.empty())
        marks.push_back(session_mark(key, session.ends, person));
    return marks;
}

// The moment of the opening travels as a further mark, which matches no erasure: the label of the
// others, this, and the seq.
constexpr std::string_view opening_infix = ".at";

std::string opening_mark(std::string_view other, std::uint64_t seq) {
    std::string mark(other.substr(0, other.find('.')));
    return mark.append(opening_infix).append(std::to_string(seq));
}

std::uint64_t opening_in(std::string_view mark) {
    std::uint64_t seq = 0;
    if (const std::size_t at = mark.find(opening_infix); at != std::string_view::npos)
        std::from_chars(mark.data() + at + opening_infix.size(), mark.data() + mark.size(), seq);
    return seq;
}

bool has_ended_by_closing(const Checker& checker, const Authority& session) {
    const Tables& tables = checker.tables();
    const ReadGuard reading = tables.read();
    const WorkspaceEntry* workspace = tables.find_workspace(*session.bound_workspace);
    const KeyEntry* customer =
        workspace ? tables.find_customer(*workspace, session.bound_owner->owner) : nullptr;
    return customer &&
           was_closed_since(checker.stored_keys(), customer->state(), opening_of(session));
}

// A jump of the clock that is held back may be real, so the key that opened the portal must also be
// valid by the wall clock. The link's own end counts from the ledger's time.
bool outlasts_held_jump(const Checker& checker, const PortalGrant& grant) {
    const Duration held = checker.clock_jumps() ? checker.clock_jumps()->held.load() : Duration();
    if (held == Duration::zero()) return true;
    PortalGrant later = grant;
    later.ends += held;
    return authority_of(checker.stored_keys(), later, checker.now() + held).has_value();
}

}  // namespace

std::string PortalSessions::erasure_marks(const std::vector<std::string>& names) const {
    const auto keys = keys_.load();
    std::string marks;
    if (!keys->signing) return marks;
    const Timestamp earliest = checker_.now() - portal_session_lasts_max;
    for (const Timestamp ends : {earliest, earliest + mark_period})
        for (const std::string& name : names)
            marks += ' ' + session_mark(keys->signing->current, ends, name);
    return marks;
}

std::optional<std::string> PortalSessions::token_for(PortalSession session) const {
    const auto keys = keys_.load();
    if (!keys->signing) return {};
    // Edges can't compute the marks, so the token carries them.
    const Tables& tables = checker_.tables();
    session.bounds.erasures_cleared = tables.retention()->erased_until;
    std::vector<std::string>& marks = session.bounds.marks;
    marks = session_marks(keys->signing->current, session);
    marks.push_back(opening_mark(marks.front(), tables.applied() + 1));
    SignedNote note{.text = std::string(first_line) + to_json(session) + "\n", .signatures = {}};
    note.signatures.push_back(keys->signing->current.sign(note.text));
    return to_base64url(to_text(note));
}

std::optional<PortalSession> PortalSessions::read(std::string_view token) const {
    if (token.size() > token_bytes_most) return {};
    const auto bytes = from_base64url(token);
    const auto note = bytes ? parse_note(*bytes) : std::nullopt;
    if (!note || !note->text.starts_with(first_line)) return {};
    // By the newest key alone: whoever replaces one that leaked ends what it may have signed.
    const auto keys = keys_.load();
    const std::span newest(keys->verifiers.data(), keys->verifiers.empty() ? 0 : 1);
    if (check_signatures(*note, newest).verdict != NoteVerdict::good) return {};
    return portal_session_in(std::string_view(note->text).substr(first_line.size()));
}

std::optional<PortalSessions::Found> PortalSessions::find(std::string_view token,
                                                          std::string_view workspace) const {
    auto session = read(token);
    if (!session || session->workspace != workspace || session->bounds.marks.empty()) return {};
    OwnerBounds& bounds = session->bounds;
    // An erasure that is still being applied has no marks yet.
    const std::uint64_t shown_until = checker_.tables().applied() + 1;
    const auto state = checker_.tables().retention();
    bounds.opened_seq = opening_in(bounds.marks.back());
    const WasErased erased =
        was_erased(state->recent_erasures, bounds.marks, bounds.erasures_cleared, shown_until);
    if (erased == WasErased::unknown) return {};
    bounds.is_owner_erased = erased == WasErased::yes;
    auto authority = authority_of(checker_.stored_keys(), *session, checker_.now());
    if (!authority || !outlasts_held_jump(checker_, *session)) return {};
    if (has_ended_by_closing(checker_, *authority)) return {};
    return Found{std::make_shared<const PortalSession>(*std::move(session)), *std::move(authority)};
}

bool PortalSessions::take_rate(std::string_view token, Timestamp now) const {
    return rates_[keyed_hash(token) % rates_.size()].take(rate, now).has_value();
}

}}  // namespace keyledger::http
