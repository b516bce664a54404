#include "http/import/import_credential.hpp"

#include "http/import/import_digest.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/unicode.hpp"
#include "ledger/values/old_hash.hpp"
#include "ledger/values/secret.hpp"
#include "ledger/values/token_finder.hpp"
#include "ledger/values/token_text.hpp"

#include <cassert>

namespace keyledger { inline namespace http {

namespace {

bool names_its_algorithm(std::string_view text) {
    const std::string folded = case_folded(text.substr(0, 8));
    return folded.starts_with("sha256") || folded.starts_with("sha-256") || folded == "{sha256}" ||
           is_other_hash(text);
}

void refuse_credential(RowParts& parts, const std::string& what) {
    const ImportColumn* const column = credential_in(parts).column;
    assert(column);
    parts.refuse("column " + log_value(column->name) + " " + what);
}

void add_token_digest(RowParts& parts, std::string_view token, ImportItem& key) {
    if (names_its_algorithm(token))
        return refuse_credential(parts, "holds a hash, which must not become a token");
    if (token.size() > token_bytes_max) {
        return refuse_credential(
            parts, "holds a token of more than " + std::to_string(token_bytes_max) + " bytes");
    }
    if (!can_be_token(token)) {
        return refuse_credential(
            parts, "holds no token, but a masked one, a placeholder, a comment or other text");
    }
    const std::string_view secret = sanctum_secret(token);
    key.add_text("digest", api_digest(digest_of_token(secret.empty() ? token : secret)));
}

std::string problem_of_hash(HashFault fault) {
    switch (fault) {
        case HashFault::unreadable:
            return "holds no hash of that algorithm";
        case HashFault::too_costly:
            return "holds a hash that would take too long to check";
        case HashFault::needs_prefix:
            return "holds a salted hash, which is found by the first characters of its token: use "
                   "--column prefix=NAME";
        case HashFault::bad_prefix:
            break;
    }
    return "needs a prefix that is the first 1 to " + std::to_string(token_prefix_bytes_max) +
           " characters of its token";
}

void add_other_hash(RowParts& parts, std::string_view hash, bool skips_prefix, ImportItem& key) {
    // A hash that can be looked up needs no prefix, and the column may only be for display.
    const bool needs_prefix = skips_prefix || !parse_old_hash(hash, "", false);
    const std::string_view prefix = needs_prefix ? parts[ColumnKind::prefix].text : "";
    const auto read = parse_old_hash(hash, prefix, skips_prefix);
    if (!read) return refuse_credential(parts, problem_of_hash(read.error()));
    if (has_mask(prefix) || prefix.contains("•") || has_placeholder(prefix))
        return refuse_credential(parts, problem_of_hash(HashFault::bad_prefix));
    key.add_text("hash", hash);
    if (needs_prefix) key.add_text("prefix", prefix);
    if (skips_prefix) key.add_value("hashSkipsPrefix", json_truth(true));
}

bool could_be_either(const RowCell& cell, const RowCell& prefix, const ImportSource& source) {
    if (cell.column->is_chosen) return false;
    const ColumnKind kind = cell.column->use.kind;
    if (kind == ColumnKind::token)
        return read_foreign_digest(cell.text).problem.empty() || is_bare_sha512(cell.text);
    if (kind == ColumnKind::secret)
        return !names_its_algorithm(cell.text) && sanctum_secret(cell.text).empty();
    // A table may only resemble a product's, so the value must have that product's encoding too.
    if (source.credential == "key" || source.credential == "token") {
        constexpr std::size_t base64_size = 43, hex_size = 64;
        const std::size_t size = source.name == "better-auth" ? base64_size : hex_size;
        if (without_binary_mark(cell.text).size() != size && !names_its_algorithm(cell.text) &&
            sanctum_secret(cell.text).empty())
            return true;
    }
    // better-auth can be told not to hash its keys.
    constexpr std::size_t prefix_bytes_min = 6;
    return prefix.text.size() >= prefix_bytes_min && cell.text.starts_with(prefix.text) &&
           use_of_column(cell.column->name).kind == ColumnKind::secret;
}

}  // namespace

RowCell credential_in(RowParts& parts) {
    RowCell found;
    for (const ColumnKind kind : {ColumnKind::digest, ColumnKind::token, ColumnKind::secret}) {
        if (!found && parts[kind].column) found = parts[kind];
    }
    return found;
}

void add_credential(RowParts& parts, const ImportPlan& plan, ImportItem& key) {
    const RowCell cell = credential_in(parts), prefix = parts[ColumnKind::prefix];
    assert(cell.column);
    if (plan.choices().has_tokens && !cell.column->is_chosen) {
        return refuse_credential(
            parts, "is named like a hash: leave out --tokens; adding --column token=" +
                       log_value(cell.column->name) + " would make these values work as tokens");
    }
    if (could_be_either(cell, prefix, plan.source())) {
        return refuse_credential(
            parts,
            "could hold tokens in the clear or their hashes: use --hash, such as --hash sha256; "
            "--tokens is only for the very values that clients send");
    }
    if (cell.column->use.kind == ColumnKind::token) return add_token_digest(parts, cell.text, key);
    const std::string& algorithm = plan.choices().hash;
    const RowCell skips = parts[ColumnKind::skips_prefix];
    const bool skips_prefix =
        skips ? standing_of(ColumnKind::working, skips.text) == RowStanding::works
              : plan.choices().hash_skips_prefix;
    if (is_api_digest(cell.text) && !skips_prefix) return key.add_text("digest", cell.text);
    if (is_other_hash(cell.text)) return add_other_hash(parts, cell.text, skips_prefix, key);
    const std::string_view bare = without_binary_mark(cell.text);
    if (!algorithm.empty() && algorithm != "sha256")
        return add_other_hash(parts, algorithm + ":" + std::string(bare), skips_prefix, key);
    if (algorithm.empty() && is_bare_sha512(bare)) {
        constexpr std::size_t knox_4_prefix_bytes = 8;
        if (plan.source().name != "django-rest-knox" || prefix.text.size() != knox_4_prefix_bytes)
            return add_other_hash(parts, "sha512:" + std::string(bare), skips_prefix, key);
        return refuse_credential(parts,
                                 "holds a hash of knox 4: use --hash sha512-unhex if you run "
                                 "that version; knox 5 rejects its token, so leave the row out");
    }
    const ForeignDigest digest = read_foreign_digest(cell.text);
    if (!digest.problem.empty()) return parts.refuse(digest.problem);
    if (skips_prefix)
        return refuse_credential(parts, "holds SHA-256, which must be of the whole token");
    key.add_text("digest", digest.digest);
}

std::string digest_of_item(const JsonValue& item) {
    if (!item.find("hash")) return text_at(item, "digest");
    const auto read = parse_old_hash(text_at(item, "hash"), text_at(item, "prefix"),
                                     item.find("hashSkipsPrefix") != nullptr);
    return read ? api_digest(read->stand_in) : std::string();
}

}}  // namespace keyledger::http
