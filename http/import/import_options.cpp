#include "http/import/import_options.hpp"

#include "ledger/base/bytes.hpp"
#include "ledger/base/log_value.hpp"
#include "ledger/base/text_decoder.hpp"

namespace keyledger { inline namespace http {

Called<> choose_hash(ImportChoices& choices, const std::optional<std::string>& hash) {
    choices.hash = hash.value_or("");
    if (hash && !is_one_of(" sha256 sha512 sha512-unhex hmac-sha256 ", *hash)) {
        return call_failure(
            "--hash: must be sha256, sha512, sha512-unhex or hmac-sha256; bcrypt, PBKDF2, scrypt "
            "and Argon2 are recognized without it",
            FailureKind::usage);
    }
    if (choices.has_tokens && (hash || choices.hash_skips_prefix))
        return call_failure("--tokens can't be combined with --hash or --hash-skips-prefix",
                            FailureKind::usage);
    return {};
}

Called<> choose_columns(ImportChoices& choices, const std::vector<MappedColumn>& mapped,
                        std::span<const std::string> ignored) {
    for (const auto& [field, name] : mapped) {
        const std::optional<ColumnUse> use = parse_import_field(field);
        const std::string shown = name ? field + "=" + *name : field;
        if (!name || !use || !is_utf8(shown)) {
            return call_failure(
                "--column: must be FIELD=NAME, such as expiresAt=valid_through, not " +
                    log_value(shown) + "; keyledger help keys import lists the fields",
                FailureKind::usage);
        }
        if (use->is_of_customer && !choices.brings_customers)
            return call_failure("--column: " + log_value(field) + " needs --customers",
                                FailureKind::usage);
        choices.columns.emplace_back(*name, *use);
    }
    for (const std::string& name : ignored)
        choices.columns.emplace_back(name, ColumnUse{ColumnKind::ignored});
    std::set<std::string> named;
    for (const auto& [name, use] : choices.columns) {
        if (!named.insert(plain_word(name)).second)
            return call_failure("--column and --ignore-column name " + log_value(name) + " twice",
                                FailureKind::usage);
    }
    return {};
}

Called<> choose_encoding(ImportOptions& options, const std::optional<std::string>& name) {
    if (name && !is_known_encoding(*name))
        return call_failure(unknown_encoding_text, FailureKind::usage);
    options.encoding = name.value_or("");
    return {};
}

}}  // namespace keyledger::http
