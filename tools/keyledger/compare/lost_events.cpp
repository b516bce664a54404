#include "tools/keyledger/compare/lost_events.hpp"

#include "ledger/rules/event.hpp"
#include "tools/keyledger/compare/other_copy.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

constexpr std::size_t events_sifted_at_once = 1000;

// Two copies have the same events up to some point, and none after it. So one request settles a
// batch of shared events, and a binary search finds the point.
class LossSifter {
public:
    LossSifter(Api& api, std::uint64_t newest) : api_(api), newest_(newest) {}

    bool take(OtherEvent event) {
        if (is_bookkeeping(event.type)) return true;
        Batch& batch = event.type == KeysUsed::event_kind.name ? uses_ : changes_;
        batch.events.push_back(std::move(event));
        if (batch.events.size() == events_sifted_at_once) sift(batch);
        return !failed_;
    }

    Result<LostChanges, ExitCode> finish() {
        sift(changes_);
        sift(uses_);
        for (const auto& [seq, event] : lost_changes_) add_lost_event(lost_, document_of(event));
        if (failed_) return *failed_;
        if (lost_.is_exact && lost_.shared_until == 0)
            api_.fail(
                "the other copy has no event in common with this ledger; if it is an export, "
                "make sure that it begins no later than the backup",
                ExitCode::success);
        if (lost_.shared_until == 0) lost_.shared_until = changes_.lost_from;
        return std::move(lost_);
    }

private:
    struct Batch {
        std::vector<OtherEvent> events;
        std::uint64_t lost_from = std::numeric_limits<std::uint64_t>::max();
    };

    // An export may have the newest event first, or be put together from parts that overlap.
    void sift(Batch& batch) {
        std::vector<OtherEvent> events = std::exchange(batch.events, {});
        std::ranges::sort(events, {}, &OtherEvent::seq);
        const auto is_shared = [&](const OtherEvent& event) {
            if (event.seq < batch.lost_from && !failed_ && is_here(event)) return true;
            batch.lost_from = std::min(batch.lost_from, event.seq);
            return false;
        };
        if (events.empty() || is_shared(events.back())) return;
        for (auto at = std::ranges::partition_point(events, is_shared); at != events.end(); ++at) {
            const std::uint64_t seq = at->seq;
            if (&batch == &changes_)
                lost_changes_.emplace(seq, std::move(*at));
            else if (lost_.is_exact && lost_uses_.insert(seq).second)
                add_lost_event(lost_, document_of(*at));
        }
    }

    bool is_here(const OtherEvent& event) {
        HttpCall call = api_.call("GET", "/v1/ledger/entries/" + std::to_string(event.seq));
        call.headers.push_back({"Accept", "application/json"});
        const HttpAnswer answer = api_.ask_patiently(call);
        // Retention never removes a change. Checks are sifted apart from changes, so that this
        // guess can't hide one.
        if (answer.status == 410) return event.type == KeysUsed::event_kind.name;
        if (answer.status == 404 && event.seq > newest_) return false;
        if (answer.status == 403 || answer.status == 404) {
            lost_.is_exact = false;
            return false;
        }
        const Understood here = api_.understand(answer, {"id"});
        if (!here.value) failed_ = here.exit_code;
        const bool is_same =
            here.value && text_at(*here.value, "id") == text_at(document_of(event), "id");
        if (is_same) lost_.shared_until = std::max(lost_.shared_until, event.seq + 1);
        return is_same;
    }

    JsonValue document_of(const OtherEvent& event) {
        auto document = event.document();
        if (document) return *std::move(document);
        failed_ = api_.fail("event " + std::to_string(event.seq) + " of the other copy is damaged",
                            ExitCode::integrity);
        return {};
    }

    Api& api_;
    std::uint64_t newest_;  // a 404 for an event up to this one means that it is withheld
    Batch changes_, uses_;
    std::map<std::uint64_t, OtherEvent> lost_changes_;
    std::set<std::uint64_t> lost_uses_;
    LostChanges lost_;
    std::optional<ExitCode> failed_;
};

}  // namespace

Result<LostChanges, ExitCode> find_lost_changes(Api& api, const std::string& from) {
    const HttpAnswer first = api.ask_patiently(api.call("GET", "/v1/workspaces?limit=1"));
    if (first.status != 200) return api.fail(first);
    LossSifter sifter(api, decimal_number(first.header("X-Ledger-Seq")).value_or(0));
    const auto take = [&sifter](OtherEvent event) { return sifter.take(std::move(event)); };
    if (const auto failure = read_other_copy(from, take))
        return api.fail(failure->what, failure->exit_code);
    return sifter.finish();
}

}}  // namespace keyledger::tools
