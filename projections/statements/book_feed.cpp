#include "projections/statements/book_feed.hpp"

#include "ledger/base/thread_pace.hpp"
#include "ledger/rules/evolve.hpp"
#include "ledger/rules/overloaded.hpp"
#include "projections/history/running_period.hpp"
#include "projections/indexes/meter_notes.hpp"
#include "projections/statements/customer_book.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

// In rows of KeysUsed.
constexpr std::uint64_t book_step_work = 16'384, book_event_work = 32;

}  // namespace

BookFeed::BookFeed(const EventLog& log, const Tables& tables, std::uint64_t needed_from)
    : tables_(tables),
      history_(log, tables.use_tail()),
      events_(tables.event_index()),
      position_{.needed_from = needed_from} {
    events_.add({.events = class_of(UsageGap{})});
    events_.add({.events = class_of(DetailsRemoved{})});
    for (const EventClass events :
         {class_of(KeysUsed{}), class_of(KeyCredited{}), class_of(KeyChanged{}),
          class_of(PlanSet{}), class_of(StatementsPosted{}), class_of(KeySuspended{}),
          class_of(KeyResumed{})})
        events_.add({.events = events}, needed_from);
}

bool BookFeed::read_on(std::uint64_t until) {
    std::uint64_t& end = position_.end;
    if (end >= until) return true;
    const EventLog& log = history_.log();
    if (split_seq_ == no_end) split_seq_ = split_format_seq(log);
    // A step can't take more than these.
    const auto customers = new_customers(log, {end, until}, book_step_work / book_event_work);
    auto customer = customers.begin();
    std::optional<Event> event;
    for (std::uint64_t work = 0; work < book_step_work && end < until; ++end) {
        give_way();
        std::uint64_t bound = customer == customers.end() ? until : customer->seq;
        if (split_seq_ >= std::max(end, position_.needed_from)) bound = std::min(bound, split_seq_);
        events_.seek(end, bound);
        if (end == until) break;
        std::uint64_t rows = book_event_work;
        if (end == bound && end != split_seq_) {
            if (!take_customer(*customer++, until)) return false;
        } else {
            const std::optional<StoredEvent> stored = log.read(end);
            if (!stored) return false;
            decode_into(stored->leaf, {}, event);
            if (!event || !take_event(*event)) return false;
            if (const auto* used = get_if<KeysUsed>(&event->body)) rows += used->rows.size();
        }
        work += rows;
        if (end >= position_.needed_from) position_.unsaved_work += rows;
    }
    return true;
}

bool BookFeed::take_customer(const NewCustomer& customer, std::uint64_t until) {
    std::optional<SavedBook> saved = saved_book(history_.log(), customer.id, until);
    if (!saved) return false;
    if (saved->as_of == 0) {
        if (customer.seq < position_.needed_from) return false;
        const std::optional<KeyState> state = customer_after(customer.id, customer.seq);
        if (!state || !state->is_customer()) return false;
        saved->book = first_book(customer.id, book_terms_of(*state, customer.seq > split_seq_),
                                 *state->settings.customer_since);
    }
    const ReadGuard reading = tables_.read();
    const KeyEntry* entry = tables_.find_key(customer.id);
    if (!entry) return false;
    shelves_[entry->workspace.slug].add(*std::move(saved), customer.seq);
    ++position_.customers;
    return true;
}

bool BookFeed::take_event(const Event& event) {
    const Envelope& envelope = event.envelope;
    position_.time = envelope.time;
    if (const auto* gap = get_if<UsageGap>(&event.body))
        gaps_.add({envelope.seq, gap->from, gap->until});
    if (const auto* removed = get_if<DetailsRemoved>(&event.body))
        return take_removal(envelope, *removed);
    if (envelope.seq < position_.needed_from) return true;
    if (envelope.seq == split_seq_) return take_split_format(envelope);
    return visit(
        [&]<class Fact>(const Fact& fact) {
            if constexpr (OneOf<Fact, KeysUsed, KeyCredited, KeyChanged, PlanSet, StatementsPosted>)
                return take(envelope, fact);
            if constexpr (OneOf<Fact, KeySuspended, KeyResumed>)
                return envelope.seq < split_seq_ || take_terms(envelope, fact.key, {});
            return true;
        },
        event.body);
}

// Only a restore to an earlier point can lack both the details and the books that replaced them.
bool BookFeed::take_removal(const Envelope& envelope, const DetailsRemoved& removed) {
    const auto needed = stored_book_marks(history_.log(), envelope.seq).needed_from;
    if (removed.details != Details::uses || !needed || removed.until <= *needed) return true;
    const std::optional<PastEvent> first = history_.event(*needed);
    if (first) gaps_.add({envelope.seq, first->event.envelope.time, removed.before});
    return first.has_value();
}

bool BookFeed::take_split_format(const Envelope& envelope) {
    bool is_read = true;
    const auto begin = [&](CustomerBook& book) {
        const std::optional<KeyState> state = customer_after(book.customer, envelope.seq);
        if (state) begin_split(book, book_terms_of(*state, true), envelope.time);
        is_read = state.has_value();
    };
    for (auto& [workspace, shelf] : shelves_) {
        for (std::size_t place = 0; is_read && place < shelf.size(); ++place) {
            shelf.change(shelf[place].customer, envelope.seq, begin);
            give_way();
        }
    }
    return is_read;
}

bool BookFeed::take_use(const Envelope& envelope, const UseRow& row, CustomerBook& book) {
    const Timestamp now = envelope.time;
    const auto find_plan = [&](Timestamp time) {
        return find_plan_at(history_, tables_.find_key(row.key)->state(), time, envelope.seq);
    };
    std::optional<std::string> plan = plan_in_book(book, row, now);
    if (!plan) plan = find_plan(time_of_units(row, now));
    if (!plan) return false;
    book_use(book, row, now, *plan);
    for (const MeterUse& use : row.meters->uses) {
        const BookedUnits units{use.units, use.from_credits, use.overage};
        if (use.meter == cost_meter || units == BookedUnits{}) continue;
        const PaidUnits line = metered_units(row, use);
        const Timestamp used_at = std::min(line.is_change() ? line.used_at : row.first, now);
        plan = plan_in_book(book, used_at);
        if (!plan) plan = find_plan(used_at);
        if (!plan) return false;
        book_meter(book, {use.meter, *plan, units}, used_at, now);
    }
    return true;
}

bool BookFeed::take(const Envelope& envelope, const KeysUsed& used) {
    const ReadGuard reading = tables_.read();
    BookShelf* shelf = nullptr;
    bool is_read = true;
    for (const UseRow& row : used.rows) {
        if (!row.billed) continue;
        const auto add = [&](CustomerBook& book) { is_read &= take_use(envelope, row, book); };
        if (shelf && shelf->change(row.key, envelope.seq, add)) continue;
        const KeyEntry* entry = tables_.find_key(row.key);
        if (!entry) return false;
        const bool is_first = std::exchange(shelf, &shelves_[entry->workspace.slug]) == nullptr;
        if (is_first) shelf->expect(used.rows);
        if (!shelf->change(row.key, envelope.seq, add)) return false;
    }
    return is_read;
}

bool BookFeed::take(const Envelope& envelope, const KeyCredited& credited) {
    if (!credited.meter.empty()) return true;
    shelves_[envelope.workspace].change(credited.key, envelope.seq, [&](CustomerBook& book) {
        book_credits(book, credited.net_units(), envelope.time);
    });
    return true;
}

bool BookFeed::take(const Envelope& envelope, const KeyChanged& changed) {
    const std::uint32_t expiry = envelope.seq > split_seq_ ? bit_of(Setting::expires_at) : 0;
    constexpr std::uint32_t terms =
        limit_settings | bit_of(Setting::named_limits) | bit_of(Setting::closed_at);
    if ((changed.changed & (terms | expiry)) == 0) return true;
    return take_terms(envelope, changed.key, changed.effective_at);
}

bool BookFeed::take(const Envelope& envelope, const PlanSet& set) {
    past_plans_.erase(plan_id(envelope.workspace, set.slug));
    if (set.before.quota == set.after.quota && set.before.named_limits == set.after.named_limits)
        return true;
    const BookShelf& shelf = shelves_[envelope.workspace];
    for (std::size_t place = 0; place < shelf.size(); ++place) {
        const CustomerBook& book = shelf[place];
        if (book.terms.is_closed || book.terms.stated.plan != set.slug) continue;
        if (!take_terms(envelope, book.customer, {})) return false;
        give_way();
    }
    return true;
}

bool BookFeed::take(const Envelope& envelope, const StatementsPosted& posted) {
    BookShelf& shelf = shelves_[envelope.workspace];
    for (const FinalStatement& one : posted.statements) {
        const auto close = [&](CustomerBook& book) {
            book_final(book, one.statement, posted.as_of, envelope.time, posted.as_of > split_seq_);
        };
        if (!shelf.change(one.customer, envelope.seq, close)) return false;
    }
    position_.unsaved_work += posted.statements.size() * book_event_work;
    for (const CustomerBook& book : posted.books) shelf.note_saved(book.customer, posted.as_of);
    if (posted.saved_until > position_.needed_from) {
        position_.needed_from = posted.saved_until;
        position_.unsaved_work = 0;
    }
    return true;
}

bool BookFeed::take_terms(const Envelope& envelope, const KeyId& customer,
                          std::optional<Timestamp> effective_at) {
    bool is_read = true;
    shelves_[envelope.workspace].change(customer, envelope.seq, [&](CustomerBook& book) {
        const std::optional<KeyState> state = customer_after(customer, envelope.seq);
        is_read = state.has_value();
        if (!state) return;
        if (book.terms.is_closed && book.terms.has_split)
            effective_at =
                find_joined_start(history_, *state, billing_period(*state, envelope.time).until);
        change_book_terms(book, book_terms_of(*state, book.terms.has_split), envelope.time,
                          effective_at);
    });
    return is_read;
}

std::optional<KeyState> BookFeed::customer_after(const KeyId& id, std::uint64_t seq) {
    KeyState state;
    {
        const ReadGuard reading = tables_.read();
        const KeyEntry* entry = tables_.find_key(id);
        if (!entry) return {};
        entry->read(state);
    }
    if (state.seq <= seq) past_customers_.erase(id);
    if (state.seq <= seq && state.plan.seq <= seq) return state;
    if (state.seq > seq && !rewind_customer(state, seq)) return {};
    const std::string& slug = state.settings.plan;
    Plan* const plan = slug.empty() ? nullptr : &past_plans_[plan_id(state.workspace, slug)];
    if (plan && plan->revision == 0)
        *plan = history_.plan_at(state.workspace, slug, seq).value_or(Plan{});
    if (plan && plan->revision == 0) return {};
    apply_plan(state, plan);
    return state;
}

bool BookFeed::rewind_customer(KeyState& state, std::uint64_t seq) {
    constexpr std::uint64_t changes_replayed_max = 16;
    const KeyId id = state.id;
    const std::uint64_t newest = state.revision;
    const auto kept = past_customers_.extract(id);
    state = kept ? std::move(kept.mapped()) : KeyState{};
    for (std::uint64_t revision = state.revision + 1; revision < newest; ++revision) {
        const std::optional<PastEvent> past = event_of_revision(history_, id, revision);
        if (!past) return false;
        if (past->event.envelope.seq > seq) break;
        if (const auto* created = get_if<KeyCreated>(&past->event.body))
            state = born(past->event.envelope, *created, past->leaf);
        else
            evolve(state, past->event, past->leaf);
    }
    if (newest - state.revision > changes_replayed_max) past_customers_.emplace(id, state);
    return true;
}

}}  // namespace keyledger::projections
