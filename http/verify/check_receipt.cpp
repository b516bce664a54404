#include "http/verify/check_receipt.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/fields.hpp"
#include "ledger/base/sha256.hpp"
#include "ledger/values/meter_codec.hpp"

#include <openssl/crypto.h>

#include <chrono>
#include <utility>

namespace keyledger { inline namespace http {
namespace {

constexpr std::uint64_t receipt_version = 1;
constexpr std::size_t receipt_tag_bytes = 16, receipt_characters_max = 720;

struct DatedReceipt {
    std::uint32_t day = 0;  // of its key
    CheckReceipt receipt{};
};

void fields(auto& io, MaybeConst<DatedReceipt> auto& dated) {
    auto& receipt = dated.receipt;
    io.constant(receipt_version);
    io(dated.day, receipt.time, receipt.key, receipt.cost, receipt.group);
    io.require(receipt.cost <= cost_max);
    const auto [is_keyed, has_meters, is_further] =
        io.flags(receipt.keyed.has_value(), !receipt.meters.empty(), receipt.is_further);
    io.derive(receipt.is_further, is_further);
    if (has_meters) io(receipt.meters);
    if (is_keyed) {
        auto& keyed = io.present(receipt.keyed);
        io(keyed.slot, keyed.seq);
    } else {
        io(receipt.nonce);
    }
}

struct SentReceiptKey {
    std::uint32_t day = 0;
    std::optional<EdgeGroupId> group{};
    Digest secret{};
};

void fields(auto& io, MaybeConst<SentReceiptKey> auto& key) {
    io(key.day, key.group, key.secret);
}

std::uint32_t receipt_day(Timestamp time) {
    const auto days = std::chrono::floor<std::chrono::days>(time).time_since_epoch();
    return static_cast<std::uint32_t>(days.count());
}

std::string padded_hmac_key(const Digest& secret, std::uint8_t pad) {
    constexpr std::size_t block_bytes = 64;
    std::string block(block_bytes, static_cast<char>(pad));
    for (std::size_t i = 0; i < secret.size(); ++i) block[i] = static_cast<char>(secret[i] ^ pad);
    return block;
}

}  // namespace

ReceiptKey::ReceiptKey(std::uint32_t day, const Group& group, const Digest& secret)
    : day_(day),
      group_(group),
      secret_(secret),
      inner_(padded_hmac_key(secret, 0x36)),
      outer_(padded_hmac_key(secret, 0x5c)) {}

ReceiptKey::ReceiptKey(const SignerKey& signer, std::uint32_t day, const Group& group)
    : ReceiptKey(day, group,
                 signer.derive("check receipts\n" + encode_fields(std::pair(day, group)))) {}

ReceiptKey ReceiptKey::derived(const SignerKey& signer, Timestamp now, const Group& group) {
    return {signer, receipt_day(now), group};
}

std::optional<ReceiptKey> ReceiptKey::parse(std::string_view text) {
    const auto sent = decode_fields<SentReceiptKey>(from_base64url(text).value_or(""));
    if (!sent) return {};
    return ReceiptKey(sent->day, sent->group, sent->secret);
}

std::string ReceiptKey::text() const {
    return to_base64url(encode_fields(SentReceiptKey{day_, group_, secret_}));
}

bool ReceiptKey::is_of_day(Timestamp now) const {
    return day_ == receipt_day(now);
}

// Around midnight, clocks disagree on the day.
bool ReceiptKey::is_accepted(Timestamp now) const {
    const std::int64_t age = std::int64_t{receipt_day(now)} - std::int64_t{day_};
    return age >= -1 && age <= 1;
}

std::string ReceiptKey::tag_of(std::string_view content, const KeyId& caller) const {
    const Digest inner = sha256({inner_, encode_fields(caller), content});
    const Digest tag = sha256({outer_, ledger::view_of(inner)});
    return std::string(ledger::view_of(tag).substr(0, receipt_tag_bytes));
}

std::string ReceiptKey::seal(CheckReceipt receipt, const KeyId& caller) const {
    receipt.group = group_;
    std::string bytes = encode_fields(DatedReceipt{day_, std::move(receipt)});
    bytes += tag_of(bytes, caller);
    return to_base64url(bytes);
}

std::optional<CheckReceipt> ReceiptKey::open(std::string_view text, const KeyId& caller,
                                             const SigningKeys& keys, Timestamp now) {
    if (text.size() > receipt_characters_max) return {};
    const std::string bytes = from_base64url(text).value_or("");
    if (bytes.size() < receipt_tag_bytes) return {};
    const std::string_view content(bytes.data(), bytes.size() - receipt_tag_bytes);
    const std::optional<DatedReceipt> dated = decode_fields<DatedReceipt>(content);
    if (!dated) return {};
    const auto is_sealed_by = [&](const SignerKey& signer) {
        const ReceiptKey key(signer, dated->day, dated->receipt.group);
        const std::string tag = key.tag_of(content, caller);
        return key.is_accepted(now) &&
               CRYPTO_memcmp(tag.data(), bytes.data() + content.size(), tag.size()) == 0;
    };
    const bool has_previous = keys.previous && now < keys.previous->until;
    if (!is_sealed_by(keys.current) && !(has_previous && is_sealed_by(keys.previous->key)))
        return {};
    return dated->receipt;
}

}}  // namespace keyledger::http
