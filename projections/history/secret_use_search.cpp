#include "projections/history/secret_use_search.hpp"

#include "projections/indexes/index_rows.hpp"

#include <algorithm>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t events_per_turn = 64;

}  // namespace

SecretUseSearch::SecretUseSearch(const History& history, const SecretUses& known,
                                 const PastKey& key, std::uint64_t seq)
    : history_(history),
      key_(key.state.id),
      end_(seq == no_end ? seq : seq + 1),
      times_(key.state.secrets.size()) {
    const std::vector<Secret>& secrets = key.state.secrets;
    // All that is said of its only secret, unless History::key_at gave up before it found a use.
    // An account has rows for its keys' checks, but no token whose use could be found in them.
    const bool is_told = key.state.is_account() || key.use.last_used_at ||
                         key.use.total <= History::uses_read_max || seq == no_end;
    if (secrets.size() == 1 && is_told) {
        times_.front() = key.use.last_used_at;
        return;
    }
    const auto uses = known.of(key_);
    // Of so many, the oldest are forgotten.
    const bool is_full = uses && uses->size() == secrets_kept_max;
    for (std::size_t place = 0; place < secrets.size(); ++place) {
        const Open open{place, secrets[place].version, secrets[place].created_at};
        if (!uses || (is_full && open.version < uses->front().version)) {
            open_.push_back(open);
            continue;
        }
        const auto use = std::ranges::find(*uses, open.version, &SecretUse::version);
        if (use == uses->end()) continue;  // never used, to this day
        if (use->seq <= seq)
            times_[place] = use->time;
        else
            open_.push_back(open);
    }
}

void SecretUseSearch::close_those_settled(Timestamp time) {
    std::erase_if(open_, [&](const Open& open) {
        return time < open.created_at || (times_[open.place] && time < *times_[open.place]);
    });
}

void SecretUseSearch::take(const KeysUsed& used) {
    for (const UseRow& row : used.rows) {
        if (row.key != key_ || !row.is_use()) continue;
        for (const Open& open : open_)
            if (open.version == row.secret_version)
                times_[open.place] = std::max(times_[open.place], std::optional(row.last));
    }
}

bool SecretUseSearch::go_on() {
    if (open_.empty()) return false;
    const std::vector<std::uint64_t> seqs =
        history_.newest_key_events(key_, end_, events_per_turn, KeyEvents::with_uses);
    for (auto seq = seqs.rbegin(); seq != seqs.rend(); ++seq) {
        end_ = *seq;
        const std::optional<PastEvent> read = history_.event(*seq);
        if (!read) continue;
        close_those_settled(read->event.envelope.time);
        if (open_.empty()) return false;
        if (const auto* used = get_if<KeysUsed>(&read->event.body)) take(*used);
    }
    return seqs.size() == events_per_turn;
}

SecretTimes secret_times_as_of(const History& history, const SecretUses& known, const PastKey& key,
                               std::uint64_t seq) {
    SecretUseSearch search(history, known, key, seq);
    std::size_t read = 0;
    while (search.go_on() && read < History::uses_read_max) read += events_per_turn;
    return search.times();
}

}}  // namespace keyledger::projections
