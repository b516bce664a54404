#include "ledger/rules/event.hpp"

#include <array>
#include <type_traits>

namespace keyledger { inline namespace ledger {

namespace {

template <class Fact>
constexpr EventKind checked_kind() {
    constexpr EventKind kind = Fact::event_kind;
    static_assert(!kind.name.empty());
    static_assert(kind.format >= ledger_format_oldest && kind.format <= ledger_format_newest);
    static_assert(kind.notice.has_value() == OfOneKey<Fact>, "a key's event needs a notice");
    static_assert(kind.notice != NoticeType::updated || !kind.changes.empty() ||
                      std::is_same_v<Fact, KeyChanged>,
                  "an update must name what it changes");
    return kind;
}

template <class... Facts>
const EventKind& kind_among(TypeList<Facts...> /*list*/, std::size_t index) {
    static constexpr std::array kinds{checked_kind<Facts>()...};
    return kinds.at(index);
}

}  // namespace

template class WideVariant<AnyFact>;

bool operator==(const EventBody& one, const EventBody& other) {
    const auto is_same = [&]<class Fact>(const Fact& fact) { return fact == other.as<Fact>(); };
    return one.index() == other.index() && visit(is_same, one);
}

const EventKind& event_kind_of(const EventBody& body) {
    return kind_among(AnyFact{}, body.index());
}

std::string_view type_name(const EventBody& body) {
    return event_kind_of(body).name;
}

const KeyId* key_of(const EventBody& body) {
    return visit(
        [](const auto& fact) -> const KeyId* {
            if constexpr (OfOneKey<std::decay_t<decltype(fact)>>)
                return &fact.key;
            else
                return nullptr;
        },
        body);
}

const KeyId* key_of_lease(const EventBody& body) {
    if (const auto* recounted = get_if<QuotaRecounted>(&body)) return &recounted->of_key;
    if (const auto* leased = get_if<QuotaLeased>(&body)) return &leased->of_key;
    if (const auto* returned = get_if<QuotaReturned>(&body)) return &returned->of_key;
    return nullptr;
}

std::string_view plan_given_by(const EventBody& body) {
    if (const auto* created = get_if<KeyCreated>(&body)) return created->settings.plan;
    if (const auto* changed = get_if<KeyChanged>(&body)) return changed->after.plan;
    return {};
}

}}  // namespace keyledger::ledger
