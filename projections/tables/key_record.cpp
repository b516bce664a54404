#include "projections/tables/key_record.hpp"

#include "projections/tables/record_buffer.hpp"
#include "projections/tables/record_codec.hpp"
#include "projections/tables/record_flags.hpp"

#include <algorithm>
#include <cassert>
#include <new>
#include <string>

namespace keyledger { inline namespace projections {
namespace {

using namespace record_flags;

constexpr std::size_t digest_bytes = sizeof(Digest);

// Most times are close to another one. Any two have a distance: it may wrap around.
std::int64_t distance(Timestamp from, Timestamp to) {
    const auto count = [](Timestamp time) {
        return static_cast<std::uint64_t>(time.time_since_epoch().count());
    };
    return static_cast<std::int64_t>(count(to) - count(from));
}

Timestamp at_distance(Timestamp from, std::int64_t distance) {
    const auto count = static_cast<std::uint64_t>(from.time_since_epoch().count());
    return Timestamp(
        Duration(static_cast<std::int64_t>(count + static_cast<std::uint64_t>(distance))));
}

// An id begins with the milliseconds since the epoch at which it was made.
Timestamp minted_at(const KeyId& id) {
    return Timestamp(std::chrono::milliseconds(half(id.uuid, 0) >> 16));
}

void append_secrets(RecordBuffer& out, const std::vector<Secret>& secrets, Timestamp key_made) {
    out.number(secrets.size());
    for (const Secret& secret : secrets) {
        out.number(secret.version);
        out.text(secret.hint);
        out.signed_number(distance(key_made, secret.created_at));
        out.number(secret.valid_until ? 1 : 0);
        if (secret.valid_until) out.signed_number(secret.valid_until->time_since_epoch().count());
        if (&secret != &secrets.back()) out.bytes(view_of(secret.digest));
    }
}

void read_secrets(ByteReader& in, std::vector<Secret>& secrets, std::string_view current,
                  Timestamp key_made) {
    secrets.resize(in.count());
    for (Secret& secret : secrets) {
        secret.version = in.number_u32();
        in.text(secret.hint);
        secret.created_at = at_distance(key_made, in.signed_number());
        secret.valid_until.reset();
        if (in.number(1) != 0) secret.valid_until = in.time();
        const bool is_current = &secret == &secrets.back();
        const std::string_view digest = is_current ? current : in.bytes(digest_bytes);
        secret.digest = digest_from_bytes(digest).value_or(Digest{});
    }
}

void append_grant(RecordBuffer& out, const KeyState& key) {
    out.text(key.environment);
    out.number(key.scopes.size());
    for (const std::string& scope : key.scopes) out.text(scope);
}

[[gnu::flatten]] void read_grant(ByteReader& in, KeyState& key) {
    in.text(key.environment);
    key.scopes.resize(in.count());
    for (std::string& scope : key.scopes) in.text(scope);
}

// Whether all of it was there, and nothing more. But for environment and scopes where it names a
// grant: `grant` is that one's number, else 0. Every check runs this, so its calls are inlined.
[[gnu::flatten]] bool read_all(std::string_view bytes, KeyState& key, std::uint64_t& grant) {
    ByteReader in(bytes);
    const std::string_view digest = in.bytes(digest_bytes);
    key.head = digest_from_bytes(in.bytes(digest_bytes)).value_or(Digest{});
    key.revision = in.number();
    key.seq = in.number();
    const std::uint64_t flags = in.number(flags_end - 1);
    key.created_at = at_distance(minted_at(key.id), in.signed_number());
    key.created_seq = key.seq - in.number();
    grant = in.number(Grants::grants_max);
    if (grant == 0) read_grant(in, key);
    in.text(key.settings.name);
    in.text(key.settings.owner);
    in.text(key.settings.metadata);
    read_flagged(in, flags, key);
    read_secrets(in, key.secrets, digest, key.created_at);
    return !in.failed() && in.at_end() && !key.secrets.empty();
}

// The view lasts until the next call on this thread. `grant` is as in read_all.
std::string_view encode_record(const KeyState& key, std::uint64_t grant) {
    thread_local RecordBuffer record;
    thread_local std::string flagged;
    flagged.clear();
    const std::uint64_t flags = append_flagged(flagged, key);
    record.clear();
    record.bytes(view_of(key.secrets.back().digest));
    record.bytes(view_of(key.head));
    record.number(key.revision);
    record.number(key.seq);
    record.number(flags);
    record.signed_number(distance(minted_at(key.id), key.created_at));
    record.number(key.seq - key.created_seq);
    record.number(grant);
    if (grant == 0) append_grant(record, key);
    record.text(key.settings.name);
    record.text(key.settings.owner);
    record.text(key.settings.metadata);
    record.bytes(flagged);
    append_secrets(record, key.secrets, key.created_at);
    return record.view();
}

void pass_text(ByteReader& in) {
    in.bytes(in.number());
}

void pass_grant(ByteReader& in) {
    pass_text(in);
    for (std::size_t scopes = in.count(); scopes > 0; --scopes) pass_text(in);
}

// The same of a plain key with one secret, without reading more than it must: nearly all are. False
// says nothing.
bool is_plain(std::string_view bytes, std::uint64_t& grant) {
    ByteReader in(bytes);
    in.bytes(2 * digest_bytes);
    in.number();
    in.number();
    const std::uint64_t flags = in.number(flags_end - 1);
    in.number();
    in.number();
    grant = in.number(Grants::grants_max);
    if (grant == 0) pass_grant(in);
    for (int text = 0; text < 3; ++text) pass_text(in);
    if ((flags & ~imported) != 0 || in.count() != 1) return false;
    in.number_u32();
    pass_text(in);
    in.number();
    return in.number(1) == 0 && !in.failed() && in.at_end();
}

}  // namespace

KeyRecord::KeyRecord(std::string_view bytes) : size_(static_cast<std::uint32_t>(bytes.size())) {
    std::copy(bytes.begin(), bytes.end(), reinterpret_cast<char*>(this + 1));
}

const KeyRecord* KeyRecord::copy(std::string_view bytes) {
    return new (::operator new(sizeof(KeyRecord) + bytes.size())) KeyRecord(bytes);
}

const KeyRecord* KeyRecord::make(const KeyState& key, Grants& grants) {
    assert(!key.secrets.empty());
    thread_local RecordBuffer grant;
    grant.clear();
    append_grant(grant, key);
    // Consecutive keys mostly have the same grant, and comparing is cheaper than hashing.
    thread_local std::size_t kept = 0;
    if (kept == 0 || kept > grants.size() || grants[kept] != grant.view())
        kept = grants.keep(grant.view());
    return copy(encode_record(key, kept));
}

const KeyRecord* KeyRecord::from_bytes(std::string_view bytes, Contents& contents) {
    contents.secrets.clear();
    if (is_plain(bytes, contents.grant)) {
        contents.secrets.push_back(*digest_from_bytes(bytes.substr(0, digest_bytes)));
        return copy(bytes);
    }
    thread_local KeyState key;
    if (!read_all(bytes, key, contents.grant)) return nullptr;
    for (const Secret& secret : key.secrets) contents.secrets.push_back(secret.digest);
    return copy(bytes);
}

std::optional<std::uint64_t> KeyRecord::created_seq_in(std::string_view bytes) {
    KeyState key;
    std::uint64_t grant = 0;
    return read_all(bytes, key, grant) ? std::optional(key.created_seq) : std::nullopt;
}

std::optional<std::string> KeyRecord::scrubbed(std::string_view bytes, const KeySettings& current) {
    KeyState key;  // its times are stored as distances, which any ID preserves
    std::uint64_t grant = 0;
    if (!read_all(bytes, key, grant)) return {};
    const std::uint32_t outdated = settings_where(
        [&](const auto& field) { return field.of(key.settings) != field.of(current); });
    assign_settings(key.settings, {}, outdated & personal_settings);
    return std::string(encode_record(key, grant));
}

bool KeyRecord::is_grant(std::string_view bytes) {
    ByteReader in(bytes);
    KeyState key;
    read_grant(in, key);
    return !in.failed() && in.at_end();
}

void KeyRecord::read(KeyState& key, const Grants& grants) const {
    std::uint64_t grant = 0;
    [[maybe_unused]] const bool whole = read_all(bytes(), key, grant);
    assert(whole && "its bytes were looked at when it was made");
    if (grant == 0) return;
    ByteReader in(grants[grant]);
    read_grant(in, key);
}

KeyRecord::Head KeyRecord::head() const {
    ByteReader in(bytes().substr(2 * digest_bytes));
    const std::uint64_t revision = in.number();
    return {revision, in.number(), *digest_from_bytes(bytes().substr(digest_bytes, digest_bytes))};
}

KeyRecord::Creation KeyRecord::creation(const KeyId& id) const {
    ByteReader in(bytes().substr(2 * digest_bytes));
    in.number();
    const std::uint64_t seq = in.number();
    in.number();
    const Timestamp time = at_distance(minted_at(id), in.signed_number());
    return {time, seq - in.number()};
}

std::uint64_t KeyRecord::flags() const {
    ByteReader in(bytes().substr(2 * digest_bytes));
    in.number();
    in.number();
    return in.number();
}

bool KeyRecord::has_imported_hash() const {
    return (flags() & imported_hash) != 0;
}

bool KeyRecord::has_past() const {
    return (flags() & with_past) != 0;
}

std::optional<KeyId> KeyRecord::account() const {
    if ((flags() & extension_flag(Setting::account)) == 0) return {};
    thread_local KeyState key;
    std::uint64_t grant = 0;
    read_all(bytes(), key, grant);
    return key.settings.account;
}

bool KeyRecord::is_account() const {
    return (flags() & of_account) != 0;
}

bool KeyRecord::is_customer() const {
    constexpr std::uint64_t both = of_account | extension_flag(Setting::customer_since);
    return (flags() & both) == both;
}

bool KeyRecord::is_identity() const {
    return (flags() & of_identity) != 0;
}

bool KeyRecord::may_have_overdraft() const {
    return (flags() & (quota_overdraft | extension_flag(Setting::quota_override))) != 0;
}

bool KeyRecord::has_named_limits() const {
    return (flags() & extension_flag(Setting::named_limits)) != 0;
}

bool KeyRecord::has_plan() const {
    return (flags() & (extension_flag(Setting::plan) | extension_flag(Setting::next_plan))) != 0;
}

bool KeyRecord::has_resource() const {
    return (flags() & with_resource) != 0;
}

bool KeyRecord::has_allowed_origins() const {
    return (flags() & extension_flag(Setting::allowed_origins)) != 0;
}

// Nearly all are asked for their current one.
bool KeyRecord::has_secret(const Digest& digest) const {
    if (bytes().starts_with(view_of(digest))) return true;
    thread_local KeyState key;
    std::uint64_t grant = 0;
    return read_all(bytes(), key, grant) && find_secret(key, digest) != nullptr;
}

}}  // namespace keyledger::projections
