#include "http/api/keys/key_bodies.hpp"
#include "http/api/keys/key_patch.hpp"
#include "http/verify/key_document.hpp"
#include "ledger/values/secret.hpp"
#include "tests/http/faults.hpp"

#include <set>

namespace keyledger::change_bodies_test {
namespace {

using Problem = FieldProblem;

Timestamp at(std::string_view text) {
    const auto time = parse_rfc3339(text);
    REQUIRE(time);
    return *time;
}

std::string text_of(std::size_t bytes) {
    return "\"" + std::string(bytes, 'x') + "\"";
}

const std::string hex_digest(64, 'a');

KeySettings current_settings() {
    KeySettings current;
    current.name = "First";
    current.owner = "acme";
    current.metadata = R"({"a":1,"deep":{"x":1.0,"y":2}})";
    current.expires_at = at("2030-01-01T00:00:00Z");
    current.rate_limit = RateLimit{5, std::chrono::minutes(1)};
    current.quota = QuotaLimit{10, std::chrono::days(30)};
    current.allowed_ranges = {*parse_range("10.0.0.0/8")};
    return current;
}

const Timestamp now = *parse_rfc3339("2026-12-22T11:30:00Z");

// Used at 11:00, with 4 of its quota of 10 spent by then.
PastKey current_key(const KeySettings& settings = current_settings()) {
    PastKey key;
    key.state.id = *parse_key_id("key_01ARZ3NDEKTSV4RRFFQ69G5FAV");
    key.state.workspace = "acme";
    key.state.environment = "live";
    key.state.settings = settings;
    key.state.scopes = {"leads:read"};
    key.state.created_at = at("2026-12-01T00:00:00Z");
    key.state.secrets.push_back({.version = 1,
                                 .digest = {},
                                 .hint = "ac_live_12345678",
                                 .created_at = key.state.created_at,
                                 .valid_until = {}});
    key.state.revision = 3;
    key.state.seq = 70;
    key.use.last_used_at = at("2026-12-22T11:00:00Z");
    key.use.quota_spent = 4;
    if (settings.quota && settings.quota->window)
        key.use.quota_window = window_index(now, *settings.quota->window);
    return key;
}

Parsed<ChangeKeyBody> parse_change_key(std::string_view body, const KeySettings& current) {
    return keyledger::parse_change_key(body, current_key(current), now);
}

Parsed<ScopesBody> parse_scopes(std::string_view body) {
    return keyledger::parse_scopes(body, current_key(), now);
}

std::string replaced(std::string text, const std::string& part, const std::string& by) {
    const std::size_t place = text.find(part);
    REQUIRE(place != std::string::npos);
    return text.replace(place, part.size(), by);
}

std::string document_of(const PastKey& key) {
    std::string text;
    append_key(text, key.state, key.use, now);
    return text;
}

std::uint32_t bit(Setting setting) {
    return 1U << static_cast<unsigned>(setting);
}

TEST_CASE("a patch names what it changes, and null clears") {
    const auto one = parse_change_key(R"({"name":"Second","reason":"why"})", current_settings());
    REQUIRE(one);
    CHECK(one->command.changed == bit(Setting::name));
    CHECK(one->command.settings.name == "Second");
    CHECK(one->remarks.reason == "why");
    CHECK_FALSE(one->merged);
    const auto all =
        parse_change_key(R"({"owner":null,"metadata":null,"expiresAt":null,"rateLimit":null,
                                          "quota":null,"allowedIps":null,"resource":null,
                                          "notBefore":null})",
                         current_settings());
    REQUIRE(all);
    CHECK(all->command.changed ==
          (bit(Setting::owner) | bit(Setting::metadata) | bit(Setting::expires_at) |
           bit(Setting::rate_limit) | bit(Setting::quota) | bit(Setting::allowed_ranges) |
           bit(Setting::resource) | bit(Setting::not_before)));
    CHECK(all->command.settings == KeySettings{});
    CHECK_FALSE(all->merged);
    const auto nothing = parse_change_key("{}", current_settings());
    REQUIRE(nothing);
    CHECK(nothing->command.changed == 0);
}

TEST_CASE("a patch merges objects with what is there") {
    const auto metadata = parse_change_key(
        R"({"metadata":{"a":null,"deep":{"y":3},"b":{"c":null}}})", current_settings());
    REQUIRE(metadata);
    CHECK(metadata->command.settings.metadata == R"({"deep":{"x":1.0,"y":3},"b":{}})");
    CHECK(metadata->merged);
    const auto limit = parse_change_key(R"({"rateLimit":{"limit":9},"quota":{"window":null}})",
                                        current_settings());
    REQUIRE(limit);
    CHECK(limit->command.settings.rate_limit == RateLimit{9, std::chrono::minutes(1)});
    CHECK(limit->command.settings.quota == QuotaLimit{10, std::nullopt});
    KeySettings large;
    large.quota = QuotaLimit{5000, std::nullopt, true};
    const auto leased = parse_change_key(R"({"quota":{"limit":6000}})", large);
    REQUIRE(leased);
    CHECK(leased->command.settings.quota == QuotaLimit{6000, std::nullopt, true});
    CHECK(limit->merged);
    KeySettings bound;
    bound.resource = Resource{"agent", "1"};
    CHECK(parse_change_key(R"({"resource":{"id":"2"}})", bound)->command.settings.resource ==
          Resource{"agent", "2"});
    CHECK(blames_of(parse_change_key(R"({"resource":{"id":"2"}})", KeySettings{})) ==
          std::vector<Blame>{{"/resource/kind", Problem::missing_field}});
    const auto fresh = parse_change_key(R"({"metadata":{"a":1,"b":null}})", KeySettings{});
    REQUIRE(fresh);
    CHECK(fresh->command.settings.metadata == R"({"a":1})");
    CHECK_FALSE(fresh->merged);
    CHECK(blames_of(parse_change_key(R"({"rateLimit":{"limit":9}})", KeySettings{})) ==
          std::vector<Blame>{{"/rateLimit/window", Problem::missing_field}});
    CHECK(blames_of(parse_change_key(R"({"rateLimit":{"limit":null}})", current_settings())) ==
          std::vector<Blame>{{"/rateLimit/limit", Problem::missing_field}});
    const auto grown = "{\"metadata\":{\"b\":" + text_of(metadata_bytes_max - 20) + "}}";
    CHECK(parse_change_key(grown, KeySettings{}));
    CHECK(blames_of(parse_change_key(grown, current_settings())) ==
          std::vector<Blame>{{"/metadata", Problem::too_large}});
}

TEST_CASE("a key can be sent back as it was read") {
    const PastKey key = current_key();
    const auto patch = keyledger::parse_change_key(document_of(key), key, now);
    CHECK(blames_of(patch).empty());
    REQUIRE(patch);
    CHECK(patch->command.settings == key.state.settings);
    CHECK(patch->revision == 3);
    const auto put = keyledger::parse_scopes(document_of(key), key, now);
    CHECK(blames_of(put).empty());
    REQUIRE(put);
    CHECK(put->scopes == key.state.scopes);
    CHECK(put->revision == 3);
    const std::string renamed = replaced(document_of(key), R"("First")", R"("Second")");
    CHECK(keyledger::parse_change_key(renamed, key, now)->command.settings.name == "Second");
}

TEST_CASE("a key that was used since it was read can be sent back") {
    const PastKey read = current_key();
    PastKey key = read;
    key.use.last_used_at = at("2026-12-22T11:20:00Z");
    key.use.quota_spent = 6;
    CHECK(blames_of(keyledger::parse_change_key(document_of(read), key, now)).empty());
    CHECK(blames_of(keyledger::parse_scopes(document_of(read), key, now)).empty());
    PastKey unused = read;
    unused.use = {};
    CHECK(blames_of(keyledger::parse_change_key(document_of(unused), key, now)).empty());
    // Nobody has used it since: then somebody wants to change what is left.
    const std::string refilled =
        replaced(document_of(read), R"("remaining":6)", R"("remaining":10)");
    CHECK(blames_of(keyledger::parse_change_key(refilled, read, now)) ==
          std::vector<Blame>{{"/quota/remaining", Problem::cannot_be_changed}});
}

TEST_CASE("a key that has changed since it was read is left to its revision") {
    PastKey key = current_key();
    const std::string read = document_of(key);
    key.state.revision = 4;
    key.state.seq = 80;
    key.state.suspended_at = now;
    const auto patch = keyledger::parse_change_key(read, key, now);
    CHECK(blames_of(patch).empty());
    REQUIRE(patch);
    CHECK(patch->revision == 3);
}

TEST_CASE("what a client writes in another way is the same") {
    const char* const patch = R"({
        "createdAt": "2026-12-01T01:00:00+01:00", "resource": null, "seq": 70.0,
        "secrets": [{"createdAt": "2026-12-01T00:00:00Z", "version": 1,
                     "hint": "ac_live_12345678"}]})";
    CHECK(blames_of(parse_change_key(patch, current_settings())).empty());
}

TEST_CASE("a patch of what can't change is refused by name") {
    CHECK(blames_of(parse_change_key(R"({"name":null})", current_settings())) ==
          std::vector<Blame>{{"/name", Problem::cannot_be_null}});
    CHECK(parse_change_key(R"({"name":null})", KeySettings{}));  // as a key is read that has none
    const std::vector<std::pair<std::string, Problem>> wrong{
        {R"("id":"key_01ARZ3NDEKTSV4RRFFQ69G5FAW")", Problem::cannot_be_changed},
        {R"("environment":"test")", Problem::fixed_at_creation},
        {R"("scopes":["leads:write"])", Problem::changed_elsewhere},
        {R"("status":"revoked")", Problem::changed_elsewhere},
        {R"("secrets":[])", Problem::changed_elsewhere},
        {R"("lastUsedAt":null)", Problem::cannot_be_changed},
        {R"("digest":null)", Problem::unknown_field}};
    for (const auto& [member, problem] : wrong) {
        INFO(member);
        const std::string name = member.substr(1, member.find('"', 1) - 1);
        CHECK(blames_of(parse_change_key("{" + member + "}", current_settings())) ==
              std::vector<Blame>{{"/" + name, problem}});
    }
    CHECK(blames_of(parse_scopes(R"({"scopes":[],"name":"Second"})")) ==
          std::vector<Blame>{{"/name", Problem::changed_elsewhere}});
    CHECK(blames_of(parse_change_key(R"({"metadata":{"a":1,"a":2}})", current_settings())) ==
          std::vector<Blame>{{"/metadata/a", Problem::duplicate_member}});
    CHECK(blames_of(parse_change_key(R"({"metadata":[],"owner":""})", current_settings())) ==
          sorted({{"/metadata", Problem::not_an_object}, {"/owner", Problem::empty_text}}));
}

TEST_CASE("scopes are read with what an empty list means") {
    const auto body = parse_scopes(R"({"scopes":[],"all":true,"reason":"r"})");
    REQUIRE(body);
    CHECK(body->scopes.empty());
    CHECK(body->all);
    const auto plain = parse_scopes(R"({"scopes":["a:b"]})");
    REQUIRE(plain);
    CHECK(plain->scopes == std::vector<std::string>{"a:b"});
    CHECK_FALSE(plain->all);
    CHECK(blames_of(parse_scopes("{}")) == std::vector<Blame>{{"/scopes", Problem::missing_field}});
    CHECK(blames_of(parse_scopes(R"({"scopes":[],"all":"yes"})")) ==
          std::vector<Blame>{{"/all", Problem::not_a_boolean}});
    CHECK(blames_of(parse_scopes("")) == std::vector<Blame>{{"", Problem::empty_body}});
}

TEST_CASE("a rotation and a bare remark need no body") {
    for (const char* text : {"", "{}"}) {
        const auto body = parse_rotate(text);
        REQUIRE(body);
        CHECK(body->grace == Duration::zero());
    }
    const auto day = parse_rotate(R"({"grace":"24h","force":true})");
    REQUIRE(day);
    CHECK(day->grace == std::chrono::hours(24));
    CHECK(day->remarks.force);
    CHECK(blames_of(parse_rotate(R"({"grace":null})")) ==
          std::vector<Blame>{{"/grace", Problem::not_a_string}});
    CHECK(blames_of(parse_rotate(R"({"grace":"367d"})")) ==
          std::vector<Blame>{{"/grace", Problem::duration_out_of_range}});
    CHECK(blames_of(parse_rotate(R"({"grace":0})")) ==
          std::vector<Blame>{{"/grace", Problem::not_a_string}});
    CHECK(blames_of(parse_rotate(R"({"grace":"-1s"})")) ==
          std::vector<Blame>{{"/grace", Problem::not_a_duration}});
    CHECK(parse_remarks(""));
    CHECK(parse_remarks("{}"));
    CHECK(blames_of(parse_remarks(" ")) == std::vector<Blame>{{"", Problem::malformed_json}});
    CHECK(blames_of(parse_remarks(R"({"grace":"0s"})")) ==
          std::vector<Blame>{{"/grace", Problem::unknown_field}});
    const auto reason = parse_remarks(R"({"reason":"leaked","force":false})");
    REQUIRE(reason);
    CHECK(reason->reason == "leaked");
    CHECK_FALSE(reason->force);
}

TEST_CASE("keys are revoked by an owner or by ids, never both") {
    const std::string id = "key_01ARZ3NDEKTSV4RRFFQ69G5FAV";
    const auto owner = parse_revoke_keys(R"({"owner":"acme"})");
    REQUIRE(owner);
    CHECK(owner->owner == "acme");
    CHECK(owner->keys.empty());
    const auto ids = parse_revoke_keys("{\"ids\":[\"" + id + "\"],\"reason\":\"leak\"}");
    REQUIRE(ids);
    CHECK_FALSE(ids->owner);
    REQUIRE(ids->keys.size() == 1);
    CHECK(to_text(ids->keys[0]) == id);
    CHECK(ids->remarks.reason == "leak");
    CHECK(blames_of(parse_revoke_keys("{\"owner\":\"a\",\"ids\":[\"" + id + "\"]}")) ==
          std::vector<Blame>{{"", Problem::both_fields}});
    CHECK(blames_of(parse_revoke_keys("{}")) == std::vector<Blame>{{"", Problem::neither_field}});
    CHECK(blames_of(parse_revoke_keys(R"({"owner":null})")) ==
          std::vector<Blame>{{"", Problem::neither_field}});
    CHECK(blames_of(parse_revoke_keys(R"({"owner":""})")) ==
          std::vector<Blame>{{"/owner", Problem::empty_text}});
    CHECK(blames_of(parse_revoke_keys(R"({"ids":[]})")) ==
          std::vector<Blame>{{"/ids", Problem::empty_list}});
    CHECK(blames_of(parse_revoke_keys("{\"ids\":[\"" + id + "\",\"key_x\",5]}")) ==
          sorted({{"/ids/1", Problem::not_a_key_id}, {"/ids/2", Problem::not_a_key_id}}));
}

TEST_CASE("tokens are hashed at once, and digests are read") {
    const auto tokens = parse_revoke_tokens(R"({"tokens":["secret-1","\u00e9"]})");
    REQUIRE(tokens);
    CHECK(tokens->digests ==
          std::vector<Digest>{digest_of_token("secret-1"), digest_of_token("é")});
    const auto digests = parse_revoke_tokens("{\"digests\":[\"sha256:" + hex_digest + "\"]}");
    REQUIRE(digests);
    REQUIRE(digests->digests.size() == 1);
    CHECK(to_hex(view_of(digests->digests[0])) == hex_digest);
    CHECK(blames_of(parse_revoke_tokens("{}")) == std::vector<Blame>{{"", Problem::neither_field}});
    CHECK(blames_of(parse_revoke_tokens(R"({"tokens":["a"],"digests":[]})")) ==
          std::vector<Blame>{{"", Problem::both_fields}});
    CHECK(blames_of(parse_revoke_tokens("{\"tokens\":[\"\"," + text_of(leaked_text_bytes_max + 1) +
                                        ",1]}")) == sorted({{"/tokens/0", Problem::empty_text},
                                                            {"/tokens/1", Problem::too_long},
                                                            {"/tokens/2", Problem::not_a_string}}));
    CHECK(blames_of(parse_revoke_tokens(R"({"digests":["sha256:"]})")) ==
          std::vector<Blame>{{"/digests/0", Problem::not_a_digest}});
}

TEST_CASE("known tokens take the places of the texts around them, and others come behind") {
    const std::set<Digest> keys{digest_of_token("imported-secret-1"),
                                digest_of_token("imported-secret-2"),
                                digest_of_token("imported-secret-3")};
    const auto found =
        parse_find_tokens(R"({"tokens":["a=imported-secret-1&b=imported-secret-2","nothing known",)"
                          R"("imported-secret-3\n"]})",
                          [&](std::string_view token) {
                              const Digest digest = digest_of_token(token);
                              return keys.contains(digest) ? std::optional(digest) : std::nullopt;
                          });
    REQUIRE(found);
    CHECK(*found == std::vector<Digest>{digest_of_token("imported-secret-1"),
                                        digest_of_token("nothing known"),
                                        digest_of_token("imported-secret-3"),
                                        digest_of_token("imported-secret-2")});
}

TEST_CASE("an owner is stored without what nobody sees") {
    const auto body = parse_change_key(R"({"owner":" jose\u0301\u200b "})", {});
    REQUIRE(body);
    CHECK(body->command.settings.owner == "jos\u00e9");
    CHECK(blames_of(parse_revoke_keys(R"({"owner":"\u200b "})")) ==
          std::vector<Blame>{{"/owner", Problem::empty_text}});
}

}  // namespace
}  // namespace keyledger::change_bodies_test
