#pragma once
// A KeyUse as the tables keep it for each key that was used. It fits the allocator's 48-byte class
// instead of the 64-byte one, because `beyond_limit` is spread over bits that others don't need.
// `ended` and `meters` follow the object only if they are set, which they never are for a session.

#include "ledger/rules/key_state.hpp"

#include <cstdint>
#include <cstring>
#include <memory>
#include <new>
#include <optional>

namespace keyledger { inline namespace projections {

class PackedUse {
public:
    static const PackedUse* make(const KeyUse& use) {
        const PackedUse packed(use);
        const std::size_t size = packed.meters_at() + (use.meters.empty() ? 0 : sizeof use.meters);
        char* const room = static_cast<char*>(::operator new(size));
        if (packed.has(with_ended)) std::memcpy(room + sizeof packed, &use.ended, sizeof use.ended);
        if (packed.has(with_meters)) new (room + packed.meters_at()) MeterBalances(use.meters);
        return ::new (room) PackedUse(packed);
    }
    // With a destructor, that of a session couldn't be copied to a file.
    static void operator delete(PackedUse* use, std::destroying_delete_t) {
        if (use && use->has(with_meters)) std::destroy_at(use->meters());
        ::operator delete(use);
    }

    KeyUse unpacked() const {
        const Timestamp used{Duration(last_used_at_.value())};
        EndedWindow ended;
        if (has(with_ended))
            std::memcpy(&ended, reinterpret_cast<const char*>(this + 1), sizeof ended);
        return {.total = total_,
                .last_used_at = used == never ? std::nullopt : std::optional(used),
                .last_seq = static_cast<std::uint64_t>(last_seq_.value() >> 2),
                .quota_spent = quota_spent_,
                .quota_window = quota_window_.value(),
                .credits = credits_.value(),
                .beyond_limit = last_used_at_.part() | quota_window_.part() | credits_.part() |
                                last_seq_.part(),
                .ended = ended,
                .meters = has(with_meters) ? *meters() : MeterBalances()};
    }

    [[gnu::always_inline]] void fetch_meters_ahead() const {
        if (has(with_meters)) meters()->fetch_ahead();
    }

private:
    static constexpr int with_ended = 1, with_meters = 2;

    explicit PackedUse(const KeyUse& use)
        : total_(use.total),
          quota_spent_(use.quota_spent),
          last_used_at_(use.last_used_at.value_or(never).time_since_epoch().count(), use),
          quota_window_(use.quota_window, use),
          credits_(use.credits, use),
          last_seq_(static_cast<std::int64_t>(use.last_seq << 2) |
                        (use.ended != EndedWindow{} ? with_ended : 0) |
                        (use.meters.empty() ? 0 : with_meters),
                    use) {}

    bool has(int part) const { return (last_seq_.value() & part) != 0; }
    std::size_t meters_at() const {
        return sizeof(PackedUse) + (has(with_ended) ? sizeof(EndedWindow) : 0);
    }
    const MeterBalances* meters() const {
        const char* const room = reinterpret_cast<const char*>(this) + meters_at();
        return std::launder(reinterpret_cast<const MeterBalances*>(room));
    }

    // A signed value, and below it `count` bits of `beyond_limit` from bit `first` on.
    template <unsigned first, unsigned count>
    class Word {
    public:
        Word(std::int64_t number, const KeyUse& use)
            : bits_(static_cast<std::uint64_t>(number) << count |
                    (use.beyond_limit >> first & mask)) {}
        std::int64_t value() const { return static_cast<std::int64_t>(bits_) >> count; }
        std::uint64_t part() const { return (bits_ & mask) << first; }

    private:
        static constexpr std::uint64_t mask = (std::uint64_t{1} << count) - 1;
        std::uint64_t bits_;
    };

    // Times end with the year 9999, so they need 48 bits and a sign.
    static constexpr Timestamp never{Duration(-(std::int64_t{1} << 48))};
    static_assert(quota_limit_max < std::uint64_t{1} << 50, "bounds credits and `beyond_limit`");

    std::uint64_t total_, quota_spent_;
    Word<0, 15> last_used_at_;
    Word<15, 15> quota_window_;
    Word<30, 12> credits_;
    Word<42, 8> last_seq_;  // its two lowest bits say what follows
};

}}  // namespace keyledger::projections
