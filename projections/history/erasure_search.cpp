#include "projections/history/erasure_search.hpp"

#include "ledger/base/unicode.hpp"
#include "ledger/rules/sign_in.hpp"
#include "ledger/rules/webhook.hpp"
#include "projections/history/owner_times.hpp"
#include "projections/history/past_erasures.hpp"
#include "projections/indexes/index_cursor.hpp"
#include "projections/indexes/index_rows.hpp"
#include "projections/indexes/review_rows.hpp"
#include "projections/tables/key_search.hpp"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t records_searched_per_step = 256;
constexpr std::size_t records_skimmed_per_step = 4096;

std::string record_id_of(const Event& event) {
    if (const auto* set = get_if<WebhookSet>(&event.body)) return to_text(set->webhook);
    const KeyId* key = key_of(event.body);
    return key ? to_text(*key) : std::string();
}

bool can_work(const KeyState& key, Timestamp now) {
    return !key.is_account() && !key.revoked_at && status_of(key, now) != KeyStatus::expired;
}

bool is_current_url(const Tables& tables, const Event& event, const PersonalValue& value) {
    const auto* set = get_if<WebhookSet>(&event.body);
    if (!set || value.name != "url") return false;
    const auto webhooks = tables.webhooks();
    const auto found = webhooks->find(set->webhook);
    return found != webhooks->end() && found->second.url == value.value;
}

SeqRange unindexed_events(const Tables& tables, SeqRange undeleted) {
    const std::uint64_t indexed = tables.event_index().end();
    if (indexed + events_per_segment >= tables.applied()) return undeleted;
    return {undeleted.from < undeleted.until ? std::min(undeleted.from, indexed) : indexed, no_end};
}

}  // namespace

std::string_view to_text(WhyLeft why) {
    constexpr std::array names{"in_use", "other_owner", "shared_account", "permanent", "uncertain"};
    return names.at(static_cast<std::size_t>(why));
}

ErasureSearch::ErasureSearch(const Tables& tables, const History& history,
                             const ErasureSubject& subject, DeletionProgress deleted, Timestamp now)
    : tables_(tables),
      history_(history),
      subject_(subject),
      mentions_(subject.owner, subject.mentions),
      sought_texts_(mentions_.sought_texts()),
      sought_addresses_(mentions_.addresses()),
      unindexed_(unindexed_events(tables, deleted.undeleted)),
      now_(now),
      place_(deleted.erased_until) {
    if (subject.webhook) sources_.push_back({.events = class_of(WebhookSet{})});
}

bool ErasureSearch::step() {
    switch (stage_) {
        case Stage::earlier_erasures:
            if (read_earlier_erasure()) return true;
            stage_ = Stage::values;
            break;
        case Stage::values:
            if (next_values()) return true;
            if (subject_.account) add_candidate(*subject_.account);
            all_keys_from_ = tables_.keys().size();
            stage_ = Stage::resources;
            break;
        case Stage::resources:
            if (next_resources()) return true;
            stage_ = Stage::keys;
            break;
        case Stage::keys:
            if (next_keys(&ErasureSearch::look_at_key)) return true;
            all_keys_from_ = no_end;
            stage_ = Stage::members;
            break;
        case Stage::members:
            if (next_members()) return true;
            stage_ = Stage::accounts;
            break;
        case Stage::accounts:
            if ((!accounts_.empty() || !customers_.empty()) &&
                next_keys(&ErasureSearch::look_for_sharing))
                return true;
            take_accounts();
            stage_ = Stage::reviews;
            break;
        case Stage::reviews:
            if (!workspaces_.empty() && next_review()) return true;
            if (sources_.empty()) unindexed_ = {};
            stage_ = Stage::sources;
            break;
        case Stage::sources:
            if (!sources_.empty() && next_indexed()) return true;
            stage_ = Stage::events;
            break;
        case Stage::events:
            return next_events();
    }
    place_ = 0;
    return true;
}

// Its values may still be on the disk, and must not be found a second time.
bool ErasureSearch::read_earlier_erasure() {
    std::vector<PastErasure> next = erasures_of(history_, place_, 1);
    if (next.empty()) return false;
    place_ = next.front().last + 1;
    taken_.add(ValuesErased{std::move(next.front().times), std::move(next.front().values)});
    return true;
}

bool ErasureSearch::next_values() {
    if (subject_.owner.empty() && subject_.mentions.empty()) return false;
    // The log may be ahead of the tables, which tell whether a value is in use.
    const std::uint64_t newest = tables_.applied();
    constexpr std::size_t bytes_per_step = std::size_t{128} * 1024;
    const TextIndex::Range range =
        tables_.erasable_texts().next(place_, [this](const TextIndex::Block& block) {
            return block.texts.may_contain(sought_texts_) ||
                   block.others.may_contain(sought_addresses_);
        });
    std::size_t bytes = 0;
    bool has_more = false;
    const auto look = [&](std::uint64_t seq, std::string_view personal) {
        if (seq > newest) return false;
        place_ = seq;
        has_more = seq >= range.until || bytes >= bytes_per_step;
        if (!has_more) look_at_values(seq, personal);
        bytes += personal.size();
        return !has_more;
    };
    if (!history_.log().each_personal(range.from, look)) found_.is_unreadable = true;
    return has_more && !found_.is_unreadable;
}

// Reading the event costs much more than searching its values, and is seldom needed.
void ErasureSearch::look_at_values(std::uint64_t seq, std::string_view personal) {
    const bool is_sound = each_value(personal, [this, seq](const PersonalValue& value) {
        if (mention_in(value) == Mention::none) return;
        if (value.name == "owner") look_at_owner(seq);
        events_.insert(seq);
    });
    if (!is_sound) events_.insert(seq);
}

void ErasureSearch::look_at_owner(std::uint64_t seq) {
    const std::optional<PastEvent> read = history_.event(seq);
    const auto key = read ? state_of(read->event.envelope.stream.key) : std::nullopt;
    // An earlier erasure has taken this owner, though the value is still on the disk.
    if (key && taken_.contains({.key = key->id}, seq)) return;
    if (!key) {
        found_.is_unreadable = true;
    } else if (named_keys_.insert(key->id).second) {
        mentions_.tell_apart_from(key->settings.owner);
        add_candidate(key->id);
    }
}

// Resources aren't erasable, so the scan of values hasn't seen them. Console sessions have one too.
bool ErasureSearch::next_resources() {
    const auto may_match = [this](const TextIndex::Block& block) {
        return block.others.may_contain(sought_texts_);
    };
    const ReadGuard reading = tables_.read();
    KeyState key;
    for (std::size_t looked = 0; looked < records_skimmed_per_step; ++looked) {
        if (next_workspace_ == tables_.workspaces().size()) return false;
        const WorkspaceEntry& workspace = tables_.workspaces()[next_workspace_];
        if (place_ % keys_per_block == 0) place_ = workspace.texts.next(place_, may_match).from;
        if (place_ >= workspace.keys.size()) {
            ++next_workspace_;
            place_ = 0;
        } else if (const KeyEntry& entry = *workspace.keys[place_++];
                   entry.record().has_resource()) {
            entry.read(key);
            if (is_sign_in(key) || mentions_.in(key.settings.resource->id) != Mention::none ||
                (key.is_account() && tidied(key.settings.owner) == subject_.owner))
                add_candidate(key.id);
        }
    }
    return true;
}

void ErasureSearch::add_candidate(const KeyId& id) {
    const ReadGuard reading = tables_.read();
    if (const auto number = tables_.find_key_number(id)) candidates_.insert(*number);
}

bool ErasureSearch::next_keys(void (ErasureSearch::*look)(const KeyState&)) {
    KeyState key;
    for (std::size_t looked = 0; looked < records_searched_per_step; ++looked) {
        std::uint64_t number = all_keys_from_;
        if (!candidates_.empty()) number = std::min<std::uint64_t>(number, *candidates_.begin());
        if (number >= tables_.keys().size()) return false;
        candidates_.erase(number);
        if (number == all_keys_from_) ++all_keys_from_;
        {
            const ReadGuard reading = tables_.read();
            tables_.keys()[number].read(key);
        }
        (this->*look)(key);
    }
    return true;
}

void ErasureSearch::look_at_key(const KeyState& key) {
    if (!key.settings.resource && key.id != subject_.account && !named_keys_.contains(key.id))
        return;
    if (key.is_account()) look_at_account(key);
    const std::optional<Resource>& resource = key.settings.resource;
    if (is_sign_in(key)) {
        if (is_own_session(key)) add_credential(ErasedKey{.key = key.id});
    } else if (resource && mentions_.in(resource->id) != Mention::none) {
        leave({WhyLeft::permanent, key.seq, to_text(key.id), "resource"});
    }
    if (subject_.owner.empty() || !named_keys_.contains(key.id)) return;
    std::optional<OwnedKey> owned = times_of_owner(history_, key, subject_.owner);
    if (!owned) return;
    workspaces_.insert(key.workspace);
    for (const ErasedKey& time : owned->times) {
        taken_.add(time);
        if (key.workspace == system_slug) add_credential(time);
    }
    add_requests_of(key.id);
    add_accounts_of(history_, key, owned->times, accounts_);
    if (can_work(key, now_) && !owned->is_person && tidied(key.settings.owner) == subject_.owner)
        ++found_.working_keys;
    found_.keys[key.id] = *std::move(owned);
}

// An account without an owner may be only a limit that strangers share, so its keys stay unless
// the request speaks of them.
void ErasureSearch::look_at_account(const KeyState& account) {
    const bool is_named = account.id == subject_.account;
    found_.has_account |= is_named;
    const std::string owner = tidied(account.settings.owner);
    const bool is_customer = subject_.owner.empty()
                                 ? is_named && (!owner.empty() || subject_.settles_keys)
                                 : owner == subject_.owner;
    if (!is_customer) return;
    customers_.insert(account.id);
    accounts_.insert(account.id);
}

void ErasureSearch::add_credential(const ErasedKey& time) {
    credentials_.add(time);
    sources_.push_back({.events = EventClass::lasting, .actor = time.key});
}

// Any key can be the caller of a recorded request, if only of a refused one.
void ErasureSearch::add_requests_of(const KeyId& key) {
    if (tables_.known_format() >= RequestAnswered::event_kind.format)
        sources_.push_back({.events = class_of(RequestAnswered{}), .actor = key});
}

// Keys are visited in the order of their creation, so a session's admin key is known by now.
bool ErasureSearch::is_own_session(const KeyState& key) const {
    const std::optional<SignIn> sign_in = sign_in_of(key);
    if (sign_in && credentials_.contains({.key = sign_in->by}, key.created_seq)) return true;
    std::string_view person = key.settings.name;
    if (person.starts_with(link_name_prefix)) person.remove_prefix(link_name_prefix.size());
    return mentions_.in(person) == Mention::certain ||
           (!subject_.owner.empty() && tidied(person) == subject_.owner);
}

bool ErasureSearch::next_members() {
    if (place_ == accounts_.size()) return false;
    FormerValues& former = tables_.former_values();
    const FormerValues::Reading progress = former.read_on(history_.log(), tables_);
    if (progress == FormerValues::Reading::unfinished) return true;
    const KeyId& id = *std::next(accounts_.begin(), static_cast<std::ptrdiff_t>(place_));
    const Term term = account_term(id);
    const ReadGuard reading = tables_.read();
    const KeyEntry* account = tables_.find_key(id);
    FormerValues::Places left;
    if (account && progress == FormerValues::Reading::complete)
        left = former.lost_after(account->workspace, term, 0);
    if (!left) {
        all_keys_from_ = 0;
        return false;
    }
    const WorkspaceEntry& workspace = account->workspace;
    if (!index_terms(tables_, workspace, {term})) return true;
    for (const auto& places : {*left, places_with(tables_, workspace, term)})
        for (const std::size_t place : places)
            if (place < workspace.keys.size()) add_candidate(workspace.keys[place]->id);
    ++place_;
    return true;
}

void ErasureSearch::look_for_sharing(const KeyState& key) {
    if (key.settings.account && customers_.contains(*key.settings.account)) take_member(key);
    for (const KeyId& id : accounts_shared_by(history_, key, taken_, accounts_)) {
        accounts_.erase(id);
        leave_account(id);
    }
}

void ErasureSearch::take_accounts() {
    if (subject_.account && found_.has_account) accounts_.insert(*subject_.account);
    for (const KeyId& id : accounts_) {
        if (id != subject_.account && has_other_owner(history_, id, taken_))
            leave_account(id);
        else if (const std::optional<KeyState> account = state_of(id))
            take_whole(*account);
    }
}

// The erasure of a person spares other people's keys in that person's account.
void ErasureSearch::take_member(const KeyState& key) {
    if (!subject_.owner.empty() && !key.settings.owner.empty()) return;
    take_whole(key);
    add_requests_of(key.id);
    workspaces_.insert(key.workspace);
    if (can_work(key, now_)) ++found_.working_keys;
}

void ErasureSearch::take_whole(const KeyState& key) {
    const ErasedKey time{.key = key.id,
                         .from = key.created_seq,
                         .lost = present_settings(key.settings) & personal_settings};
    taken_.add(time);
    found_.keys[key.id] = {
        .key = key.id, .revision = key.revision, .times = {time}, .is_member = !key.is_account()};
    const std::string owner = tidied(key.settings.owner);
    if (!owner.empty() && owner != subject_.owner) found_.owners.insert(owner);
}

void ErasureSearch::leave_account(const KeyId& id) {
    const std::optional<KeyState> account = state_of(id);
    if (account && id != subject_.account && !customers_.contains(id))
        leave({WhyLeft::shared_account, account->seq, to_text(id), ""});
}

// A decision has a reason about its keys, but isn't among their events.
bool ErasureSearch::next_review() {
    const auto review = review_opened_before(history_.log(), place_ == 0 ? no_end : place_);
    if (!review) return false;
    place_ = review->opened_seq;
    if (!workspaces_.contains(review->workspace)) return true;
    const std::vector<std::uint64_t> seqs = review_seqs(history_.log(), review->id, no_end);
    events_.insert(seqs.begin(), std::ranges::upper_bound(seqs, tables_.applied()));
    return true;
}

bool ErasureSearch::next_indexed() {
    const IndexTerm source = sources_.back();
    const std::uint64_t end = unindexed_.until == no_end ? unindexed_.from : tables_.applied() + 1;
    IndexCursor cursor(tables_.event_index());
    cursor.add(source);
    std::uint64_t until = end;
    if (source.events == EventClass::lasting) {
        for (const EventClass group : {EventClass::reads, EventClass::leases, class_of(KeysUsed{})})
            cursor.add({.events = group, .actor = source.actor});
        const std::vector<std::uint64_t> own = history_.key_events(
            source.actor, place_, records_searched_per_step, KeyEvents::with_uses);
        events_.insert(own.begin(), std::ranges::lower_bound(own, end));
        if (own.size() == records_searched_per_step) until = std::min(end, own.back() + 1);
    }
    for (std::size_t listed = 0; listed < records_skimmed_per_step && place_ < until; ++listed) {
        const std::optional<std::uint64_t> seq = cursor.first_in({place_, until});
        if (seq) events_.insert(*seq);
        place_ = seq ? *seq + 1 : until;
    }
    if (place_ < end) return true;
    sources_.pop_back();
    place_ = 0;
    return true;
}

void ErasureSearch::next_unindexed() {
    const std::uint64_t end = std::min(unindexed_.until, tables_.applied() + 1);
    std::size_t looked = 0;
    const auto look = [&](std::uint64_t seq, std::string_view) {
        if (seq >= end) return false;
        events_.insert(seq);
        unindexed_.from = seq + 1;
        return ++looked < records_searched_per_step;
    };
    if (!history_.log().each_personal(unindexed_.from, look)) found_.is_unreadable = true;
    if (looked < records_searched_per_step) unindexed_ = {};
}

// Looks at each event once, in ascending order.
bool ErasureSearch::next_events() {
    for (std::size_t looked = 0; looked < records_searched_per_step; ++looked) {
        if (unindexed_.from < unindexed_.until &&
            (events_.empty() || *events_.begin() >= unindexed_.from))
            next_unindexed();
        if (events_.empty()) return false;
        look_at_event(events_.extract(events_.begin()).value());
    }
    return !found_.is_unreadable;
}

void ErasureSearch::look_at_event(std::uint64_t seq) {
    const std::optional<StoredEvent> stored = history_.log().read(seq);
    if (stored && stored->personal.empty()) return;
    LeafLinks links;
    const bool has_links = stored && read_links(stored->leaf, links);
    if (has_links && links.is_removed) return;
    const auto event = has_links ? decode(stored->leaf, stored->personal) : std::nullopt;
    if (!event) {
        found_.is_unreadable = true;
        return;
    }
    each_value(stored->personal,
               [&](const PersonalValue& value) { look_at_value(*event, links, value); });
}

// A part of an address is another address.
Mention ErasureSearch::mention_in(const PersonalValue& value) const {
    if (!value.is_address()) return mentions_.in(value.value);
    return mentions_.is_address(value.value) ? Mention::certain : Mention::none;
}

// Whether the value belongs to the subject because of where it stands.
bool ErasureSearch::is_of_subject(const Event& event, const LeafLinks& links,
                                  const PersonalValue& value) const {
    const Envelope& envelope = event.envelope;
    if (value.name == "actorAddress") {
        if (holds_alternative<RequestAnswered>(event.body) &&
            taken_.contains({.key = envelope.actor.id}, links.seq))
            return true;
        const auto* created = get_if<KeyCreated>(&event.body);
        const bool signs_in = created && is_sign_in(envelope.workspace, created->settings.resource);
        return credentials_.contains({.key = envelope.actor.id}, links.seq) ||
               (signs_in && credentials_.contains({.key = created->key}, links.seq));
    }
    if (const auto* set = get_if<WebhookSet>(&event.body))
        return set->webhook == subject_.webhook && !is_current_url(tables_, event, value);
    // A reason that also covers other owners' keys stays, as it does after a bulk revocation.
    if (const auto* decided = get_if<ReviewDecided>(&event.body)) {
        return std::ranges::all_of(decided->items, [&](const KeyDecision& item) {
            return taken_.contains({.key = item.id}, links.seq);
        });
    }
    if (value.name == "reason" && envelope.request_id.starts_with(portal_request_prefix))
        return !subject_.owner.empty() &&
               (tidied(value.value) + ": ").starts_with(subject_.owner + ": ");
    // A session's owner and metadata are the server's: its admin key, and when it ends.
    if (value.name == "owner" || value.name == "metadata") return false;
    const auto of_key = erasable_value(links, value.name, value.row);
    return of_key && credentials_.contains(*of_key, links.seq);
}

void ErasureSearch::look_at_value(const Event& event, const LeafLinks& links,
                                  const PersonalValue& value) {
    if (taken_.contains(links, value.name, value.row)) return;
    const auto* erased = get_if<ValuesErased>(&event.body);
    if (erased && erased->holds_marks() && value.name == "reason") return;
    const Mention mention =
        is_of_subject(event, links, value) ? Mention::certain : mention_in(value);
    if (mention == Mention::none) return;
    const auto leave_as = [&](WhyLeft why) {
        leave({why, links.seq, record_id_of(event), value.name});
    };
    // Without its owner, no later erasure would find the key's other values.
    if (value.name.starts_with("owner")) return leave_as(WhyLeft::other_owner);
    if (mention == Mention::possible) return leave_as(WhyLeft::uncertain);
    if (is_current_url(tables_, event, value)) return leave_as(WhyLeft::in_use);
    const std::optional<KeyState> key = state_of(links.stream.key);
    const std::uint32_t lost = key ? setting_lost_with(history_, *key, links.seq, value.name) : 0;
    // Applications act on metadata: without it, somebody else's key might be allowed more.
    if (key && !key->revoked_at && lost != 0 && lost != bit_of(Setting::name))
        return leave_as(WhyLeft::in_use);
    if (key && lost != 0) {
        const OwnedKey read{.key = key->id, .revision = key->revision, .times = {}};
        OwnedKey& owned = found_.keys.try_emplace(key->id, read).first->second;
        owned.times.push_back(loss_of_settings(*key, lost));
    }
    found_.values.push_back(single_value(links, value.name, value.row));
}

void ErasureSearch::leave(LeftValue value) {
    ++found_.left_count;
    found_.left.insert(std::move(value));
    if (found_.left.size() > ErasureFindings::left_max)
        found_.left.erase(std::prev(found_.left.end()));
}

std::optional<KeyState> ErasureSearch::state_of(const KeyId& id) const {
    const ReadGuard reading = tables_.read();
    const KeyEntry* entry = tables_.find_key(id);
    return entry ? std::optional(entry->state()) : std::nullopt;
}

}}  // namespace keyledger::projections
