#pragma once
// The JSON bodies of requests that change keys, as typed values. All that is wrong with a body is
// told at once. Pure: whether a workspace, a scope or a key exists is not asked here.

#include "http/api/keys/own_names.hpp"
#include "http/json/field_fault.hpp"
#include "http/requests/bodies.hpp"
#include "http/requests/field_reader.hpp"
#include "ledger/base/time.hpp"
#include "ledger/rules/command.hpp"
#include "ledger/values/token_finder.hpp"

#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

inline constexpr Duration grace_max = std::chrono::days(366);

// `command` lacks what the door fills in: key, workspace, digest and hint.
struct CreateKeyBody {
    CreateKey command;
    Remarks remarks;
};

// Each item lacks key and workspace, has its digest, and says Origin::imported.
struct ImportBody {
    std::vector<CreateKey> items;
    Remarks remarks;
    std::vector<ImportedCustomer> customers{};
    bool is_dry_run = false;
};

// Either an owner or ids.
struct RevokeKeysBody {
    std::optional<std::string> owner;
    std::vector<KeyId> keys;
    bool partial = false;
    bool skip_unknown = false;
    Remarks remarks;
};

// Of texts in which tokens leaked: nothing of a text is kept but digests.
inline constexpr std::size_t leaked_text_bytes_max = 8 * 1024;
// Returns the digest by which the tables know a token, if a key has it. Without a look-up, texts
// are not searched.
using TokenLookup = std::function<std::optional<Digest>(std::string_view token)>;
// The digests of the known tokens that stand in a text, each once.
std::vector<Digest> known_tokens_in(std::string_view text, const TokenLookup& lookup);

// One for each text or digest, in their order: the first known token that stands in the text, else
// the whole text. Behind them all other known tokens of the texts.
struct RevokeTokensBody {
    std::vector<Digest> digests;
    Shown shown = Shown::digests;
    Remarks remarks;
    std::vector<TokenRemains> remains{};  // of each text
};

// `now` is what relative times such as "30d" count from.
Parsed<CreateKeyBody> parse_create_key(std::string_view body, OwnNames& names, Timestamp now);
Parsed<ImportBody> parse_import(std::string_view body, Timestamp now);
// An empty body is as good as {}.
Parsed<RotateBody> parse_rotate(std::string_view body);
Parsed<RevokeKeysBody> parse_revoke_keys(std::string_view body);
Parsed<RevokeTokensBody> parse_revoke_tokens(std::string_view body, const TokenLookup& lookup = {});
// Like those of the tokens to revoke.
Parsed<std::vector<Digest>> parse_find_tokens(std::string_view body, const TokenLookup& lookup = {},
                                              std::vector<TokenRemains>* remains = nullptr);

// "sha256:" and 64 hexadecimal digits.
std::optional<Digest> read_token_digest(const JsonField& field);
// The same, for a digest that is to become a key's.
Digest read_imported_digest(const JsonField& field);
// Whether it is a text in which tokens may be looked for. Any other value is a fault.
bool is_leaked_text(const JsonField& field);

}}  // namespace keyledger::http
