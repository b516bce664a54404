#include "tools/keyledger/audit/actor_names.hpp"

#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/leaf_links.hpp"

namespace keyledger { inline namespace tools {

void ActorNames::name(Envelope& envelope) {
    std::optional<ActingIdentity>& identity = envelope.actor.identity;
    if (!identity) return;
    if (!cursor_) cursor_ = scan_(0);
    while (next_seq_ <= envelope.seq) {
        const auto item = cursor_->next();
        if (!item) break;
        next_seq_ = item->seq + 1;
        if (stream_kind_of(item->leaf) != StreamKind::key ||
            leaf_workspace(item->leaf) != system_slug)
            continue;
        const std::optional<Event> event = decode(item->leaf, item->personal);
        if (!event) continue;
        const auto* created = get_if<KeyCreated>(&event->body);
        if (created && is_identity(created->origin))
            names_[created->key] = created->settings.name.value;
        const auto* changed = get_if<KeyChanged>(&event->body);
        if (changed && changed->has(Setting::name) && names_.contains(changed->key))
            names_[changed->key] = changed->after.name.value;
    }
    identity->name = names_[identity->id];
}

}}  // namespace keyledger::tools
