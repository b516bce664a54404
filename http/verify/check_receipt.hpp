#pragma once
// A receipt lets the caller of a check take it back. Most checks leave no record of their own, so
// the receipt states what was spent, under a MAC that any node can make and the leader can verify.

#include "ledger/log/checkpoint_file.hpp"
#include "ledger/rules/command.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace keyledger { inline namespace http {

struct CheckReceipt {
    Timestamp time{};
    KeyId key{};
    std::uint64_t cost = 0;
    // Attempts with one Idempotency-Key share a charge, which `keyed` finds. Any other check is
    // identified by a nonce.
    std::optional<KeyedCheck> keyed{};
    std::array<std::uint8_t, 16> nonce{};
    std::optional<EdgeGroupId> group{};  // of the light edge that sealed it; `seal` sets this
    MeterAmounts meters{};
    bool is_further = false;  // as in ShownCheck
    friend bool operator==(const CheckReceipt&, const CheckReceipt&) = default;
};

// The key of one day. Edges get it from the leader, so one that is removed soon has none that
// works.
class ReceiptKey {
public:
    // Each group of light edges has its own.
    static ReceiptKey derived(const SignerKey& signer, Timestamp now,
                              const std::optional<EdgeGroupId>& group = {});
    static std::optional<ReceiptKey> parse(std::string_view text);
    // Secret.
    std::string text() const;

    bool is_of_day(Timestamp now) const;
    // Whether a leader accepts its receipts at that time.
    bool is_accepted(Timestamp now) const;
    // The result is base64url, and is valid only for `caller`.
    std::string seal(CheckReceipt receipt, const KeyId& caller) const;

    // Returns nothing if the text is damaged or forged, or was sealed for another caller.
    static std::optional<CheckReceipt> open(std::string_view text, const KeyId& caller,
                                            const SigningKeys& keys, Timestamp now);

private:
    using Group = std::optional<EdgeGroupId>;
    ReceiptKey(const SignerKey& signer, std::uint32_t day, const Group& group);
    ReceiptKey(std::uint32_t day, const Group& group, const Digest& secret);
    std::string tag_of(std::string_view content, const KeyId& caller) const;

    std::uint32_t day_;
    Group group_;
    Digest secret_;
    // HMAC's two padded keys. OpenSSL's one-shot HMAC would cost more than the check.
    std::string inner_, outer_;
};

}}  // namespace keyledger::http
