#include "projections/tables/key_search.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cassert>
#include <string>

namespace keyledger { inline namespace projections {
namespace {

constexpr std::size_t keys_indexed_per_step = 1024;
constexpr std::size_t blocks_per_search = 64;

std::optional<KeyBlock> next_among(const std::vector<std::size_t>& places, KeyOrder order,
                                   std::size_t from) {
    const auto first_of = [&](std::size_t block) {
        return std::ranges::lower_bound(places, block * keys_per_block);
    };
    const bool ascends = order == KeyOrder::oldest;
    const auto edge = first_of(ascends ? from : from + 1);
    if (edge == (ascends ? places.end() : places.begin())) return {};
    KeyBlock block{.number = *(ascends ? edge : edge - 1) / keys_per_block};
    for (const std::size_t place : std::span(first_of(block.number), first_of(block.number + 1)))
        block.keys |= std::uint64_t{1} << place % keys_per_block;
    return block;
}

// Removes the first key from a block that has one, and returns its place.
std::size_t take_place(KeyBlock& block, KeyOrder order) {
    assert(block.keys != 0);
    const int bit = order == KeyOrder::oldest ? std::countr_zero(block.keys)
                                              : 63 - std::countl_zero(block.keys);
    block.keys &= ~(std::uint64_t{1} << bit);
    return block.number * keys_per_block + static_cast<std::size_t>(bit);
}

}  // namespace

Term owner_term(std::string_view owner) {
    return {TermField::owner, {std::string(owner)}};
}

Term account_term(const KeyId& account) {
    return {TermField::account, {to_text(account)}};
}

Term scope_term(std::string_view scope) {
    Term term{TermField::scope, {"", "*", std::string(scope)}};
    for (std::size_t i = 0; i < scope.size(); ++i)
        if (scope[i] == ':') term.values.push_back(std::string(scope.substr(0, i)) + ":*");
    return term;
}

bool index_terms(const Tables& tables, const WorkspaceEntry& workspace,
                 const std::vector<Term>& terms) {
    const ReadGuard reading = tables.read();
    return std::ranges::all_of(terms, [&](const Term& term) {
        return tables.terms().read_on(workspace, {&term.field, 1}, keys_indexed_per_step);
    });
}

void add_former_values(const Tables& tables, const WorkspaceEntry& workspace, std::uint64_t applied,
                       KeyQuery& query) {
    const FormerValues& former = tables.former_values();
    const std::uint64_t seq = query.moment.seq;
    for (Term& term : query.terms) term.former = former.lost_after(workspace, term, seq);
    FormerValues::Places redated = std::vector<std::size_t>();
    const auto is_dated = [](KeyStatus status) {
        return status == KeyStatus::expired || status == KeyStatus::pending;
    };
    if (query.status.expires_before || std::ranges::any_of(query.status.statuses, is_dated))
        redated = former.redated_after(workspace, seq);
    query.moment.redated_known_until = redated ? applied : 0;
    if (redated) query.redated = *std::move(redated);
    if (query.status.statuses == std::vector{KeyStatus::suspended})
        query.among = former.suspended_by(workspace, seq);
}

// A small workspace is indexed in one step when it is asked for. Scopes wait for that too, since a
// key can have very many.
bool update_key_indexes(const Tables& tables, const WorkspaceEntry& workspace,
                        StatusTree::Tally& pass) {
    if (workspace.keys.size() < keys_indexed_per_step) return true;
    constexpr std::array fields{TermField::owner, TermField::account, TermField::environment,
                                TermField::plan};
    const ReadGuard reading = tables.read();
    const bool has_terms = tables.terms().read_on(workspace, fields, keys_indexed_per_step);
    return workspace.statuses.count_on(pass, keys_indexed_per_step) && has_terms;
}

KeySearch::KeySearch(const Tables& tables, const WorkspaceEntry& workspace, const KeyQuery& query,
                     std::size_t position)
    : reading_(tables.read()),
      tables_(tables),
      workspace_(workspace),
      query_(query),
      end_(keys_created_by(workspace, query.moment.seq)) {
    (query.order == KeyOrder::oldest ? begin_ : end_) = std::min(position, end_);
    while (!index_terms(tables, workspace, query.terms)) continue;  // keys that have just come
}

std::optional<std::size_t> KeySearch::next() {
    while (block_.keys == 0) {
        if (begin_ >= end_ || ++steps_ > blocks_per_search) return {};
        advance();
    }
    return take_place(block_, query_.order);
}

std::optional<std::size_t> KeySearch::rest() const {
    if (begin_ >= end_) return {};
    return query_.order == KeyOrder::oldest ? begin_ : end_;
}

// A key that has changed since may have had a value that the index never saw. Only its environment
// is fixed.
std::optional<KeyBlock> KeySearch::next_of_term(const Term& term, std::size_t from) const {
    const auto block = tables_.terms().next(workspace_, term, query_.order, from);
    if (!query_.is_past || term.field == TermField::environment) return block;
    if (term.former)
        return union_of(block, next_among(*term.former, query_.order, from), query_.order);
    return union_of(block, workspace_.statuses.next(nullptr, query_.moment, query_.order, from),
                    query_.order);
}

std::optional<KeyBlock> KeySearch::next_with_text(std::size_t from) const {
    const auto may_match = [this](const TextIndex::Block& block) {
        return block.valid_from > query_.moment.seq || block.texts.may_contain(*query_.text);
    };
    const std::optional<std::uint64_t> place =
        query_.order == KeyOrder::oldest
            ? workspace_.texts.next(from * keys_per_block, may_match).from
            : workspace_.texts.previous(from * keys_per_block, may_match);
    if (!place) return {};
    return KeyBlock{*place / keys_per_block, ~std::uint64_t{0}};
}

// Asks each index in turn for its next block. If one skips ahead of those before it, they are asked
// again in the next step.
void KeySearch::advance() {
    const KeyOrder order = query_.order;
    const bool ascends = order == KeyOrder::oldest;
    KeyBlock found{(ascends ? begin_ : end_ - 1) / keys_per_block, ~std::uint64_t{0}};
    bool is_first = true, is_agreed = true;
    const auto narrow = [&](const std::optional<KeyBlock>& block) {
        if (!block) return false;
        if (!std::exchange(is_first, false) && block->number != found.number) is_agreed = false;
        found = {block->number, found.keys & block->keys};
        return found.number * keys_per_block < end_;
    };
    StatusFilter status = query_.status;
    if (query_.is_past) status.unused_since.reset();  // the tree knows only the newest uses
    bool has_more = !query_.among || narrow(next_among(*query_.among, order, found.number));
    for (const Term& term : query_.terms)
        has_more = has_more && narrow(next_of_term(term, found.number));
    if (query_.text) has_more = has_more && narrow(next_with_text(found.number));
    if (!has_more ||
        !narrow(union_of(workspace_.statuses.next(&status, query_.moment, order, found.number),
                         next_among(query_.redated, order, found.number), order))) {
        begin_ = end_;
        return;
    }
    const std::size_t first = found.number * keys_per_block, behind = first + keys_per_block;
    if (begin_ > first) found.keys &= ~std::uint64_t{0} << (begin_ - first);
    if (end_ < behind) found.keys &= ~std::uint64_t{0} >> (behind - end_);
    if (is_agreed) block_ = found;
    if (ascends)
        begin_ = is_agreed ? behind : first;
    else
        end_ = is_agreed ? first : behind;
}

std::vector<std::size_t> places_with(const Tables& tables, const WorkspaceEntry& workspace,
                                     const Term& term) {
    std::vector<std::size_t> places;
    any_place_with(tables, workspace, term, [&](std::size_t place) {
        places.push_back(place);
        return false;
    });
    return places;
}

bool any_place_with(const Tables& tables, const WorkspaceEntry& workspace, const Term& term,
                    const std::function<bool(std::size_t)>& holds) {
    while (!index_terms(tables, workspace, {term})) continue;
    std::size_t from = 0;
    while (auto block = tables.terms().next(workspace, term, KeyOrder::oldest, from)) {
        while (block->keys != 0) {
            const std::size_t place = take_place(*block, KeyOrder::oldest);
            // A value in another workspace may have the same hash.
            if (place < workspace.keys.size() && holds(place)) return true;
        }
        from = block->number + 1;
    }
    return false;
}

}}  // namespace keyledger::projections
