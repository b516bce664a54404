#include "ledger/values/old_hash_text.hpp"

#include "ledger/base/characters.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <map>

namespace keyledger { inline namespace ledger {
namespace {

using HashOutput = std::optional<std::string>;

// Accepts the standard, the URL-safe and Passlib's alphabet, with or without padding.
HashOutput from_any_base64(std::string_view text) {
    std::string plain(text.substr(0, text.find_last_not_of('=') + 1));
    std::ranges::replace(plain, '+', '-');
    std::ranges::replace(plain, '.', '-');
    std::ranges::replace(plain, '/', '_');
    return from_base64url(plain);
}

bool set_hash_scheme(std::string name, HashRecipe& recipe) {
    std::ranges::replace(name, '_', '-');
    const auto scheme = parse_hash_scheme(name == "pbkdf2" ? "pbkdf2-sha1" : name);
    if (scheme) recipe.scheme = *scheme;
    return scheme.has_value();
}

// $2b$12$, the salt and the output. The three variants agree on UTF-8 of up to 255 bytes.
HashOutput read_bcrypt(std::string_view text, HashRecipe& recipe) {
    constexpr std::size_t salt_characters = 22;
    if (!take_hash_field(text).empty()) return {};
    const std::string_view variant = take_hash_field(text);
    if (variant != "2a" && variant != "2b" && variant != "2y") return {};
    recipe.cost = hash_parameter(take_hash_field(text));
    if (text.size() != salt_characters + bcrypt_output_characters ||
        !are_all_in(letters_digits_and("./"), text))
        return {};
    recipe.salt = text.substr(0, salt_characters);
    return std::string(text.substr(salt_characters));
}

// Reads a list such as "m=65536,t=3,p=4". An unknown parameter may change the hash, so it fails.
bool read_phc_parameters(std::string_view list, std::map<std::string_view, std::uint32_t*> known) {
    while (!list.empty()) {
        std::string_view item = take_hash_field(list, ',');
        const auto parameter = known.extract(take_hash_field(item, '='));
        if (!parameter) return false;
        *parameter.mapped() = hash_parameter(item);
    }
    return true;
}

bool read_phc_scrypt(std::string_view list, HashRecipe& recipe) {
    std::uint32_t log = 0;
    const bool is_read = read_phc_parameters(
        list, {{"ln", &log}, {"n", &recipe.cost}, {"r", &recipe.memory}, {"p", &recipe.lanes}});
    if (!is_read || (log == 0) == (recipe.cost == 0)) return false;
    if (log != 0) recipe.cost = 1U << std::min(log, 31U);
    return true;
}

// name[$v=19]$parameters$salt$output, after the first dollar sign.
HashOutput read_phc(std::string_view text, HashRecipe& recipe) {
    const std::string_view name = take_hash_field(text);
    if (!set_hash_scheme(std::string(name), recipe)) return {};
    std::string_view list = take_hash_field(text);
    std::uint32_t stated_bytes = 0;
    bool is_read = false;
    if (name.starts_with("argon2")) {
        recipe.version = 16;  // the first version didn't state itself
        if (list.starts_with("v=")) {
            recipe.version = hash_parameter(list.substr(2));
            list = take_hash_field(text);
        }
        is_read = read_phc_parameters(
            list, {{"m", &recipe.memory}, {"t", &recipe.cost}, {"p", &recipe.lanes}});
    } else if (name == "scrypt") {
        is_read = read_phc_scrypt(list, recipe);
    } else if (name.starts_with("pbkdf2")) {
        recipe.cost = hash_parameter(list);  // Passlib writes the bare number
        is_read = recipe.cost != 0 ||
                  read_phc_parameters(list, {{"i", &recipe.cost}, {"l", &stated_bytes}});
    }
    const HashOutput salt = from_any_base64(take_hash_field(text));
    HashOutput output = from_any_base64(text);
    if (!is_read || !salt || !output || (stated_bytes != 0 && stated_bytes != output->size()))
        return {};
    recipe.salt = *salt;
    return output;
}

// `text` follows the name of the hasher and a dollar sign.
HashOutput read_django_hash(std::string_view name, std::string_view text, HashRecipe& recipe) {
    if (name == "argon2") return read_phc(text, recipe);
    if (!set_hash_scheme(std::string(name), recipe)) return {};
    if (name.starts_with("bcrypt")) return read_bcrypt(text, recipe);
    if (name == "sha512" && text.starts_with('$')) return from_hex(text.substr(1));
    if (name != "scrypt" && !name.starts_with("pbkdf2_")) return {};
    recipe.cost = hash_parameter(take_hash_field(text));
    recipe.salt = take_hash_field(text);
    if (name == "scrypt") {
        recipe.memory = hash_parameter(take_hash_field(text));
        recipe.lanes = hash_parameter(take_hash_field(text));
    }
    // Home-made imitations often have hexadecimal here, which would pass for Base64.
    return from_hex(text) ? std::nullopt : from_base64(text);
}

// `method` is like pbkdf2:sha256:600000 or scrypt:32768:8:1, and `text` is salt$output.
HashOutput read_werkzeug_hash(std::string_view method, std::string_view text, HashRecipe& recipe) {
    std::string name(take_hash_field(method, ':'));
    if (name == "pbkdf2") {
        name.append("-").append(take_hash_field(method, ':'));
        recipe.cost = hash_parameter(method);
    } else if (name == "scrypt") {
        recipe.cost = hash_parameter(take_hash_field(method, ':'));
        recipe.memory = hash_parameter(take_hash_field(method, ':'));
        recipe.lanes = hash_parameter(method);
    } else {
        return {};
    }
    recipe.salt = take_hash_field(text);
    return set_hash_scheme(name, recipe) ? from_hex(text) : std::nullopt;
}

// scheme:output, for the schemes without a salt.
HashOutput read_labelled_hash(std::string_view text, HashRecipe& recipe) {
    if (!set_hash_scheme(std::string(take_hash_field(text, ':')), recipe) || recipe.is_slow())
        return {};
    const HashOutput output = from_hex(text);
    return output ? output : from_any_base64(text);
}

}  // namespace

std::string_view take_hash_field(std::string_view& text, char separator) {
    const std::string_view field = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(text.size(), field.size() + 1));
    return field;
}

std::uint32_t hash_parameter(std::string_view digits) {
    if (digits.empty() || !std::ranges::all_of(digits, is_digit)) return 0;
    std::uint32_t number = std::numeric_limits<std::uint32_t>::max();  // kept on overflow
    std::from_chars(digits.data(), digits.data() + digits.size(), number);
    return number;
}

std::optional<std::string> read_hash_text(std::string_view text, HashRecipe& recipe) {
    if (text.find('$') == std::string_view::npos) return read_labelled_hash(text, recipe);
    if (text.starts_with("$2")) {
        recipe.scheme = HashScheme::bcrypt;
        return read_bcrypt(text, recipe);
    }
    const std::string_view name = take_hash_field(text);
    if (name.empty()) return read_phc(text, recipe);
    if (name.find(':') != std::string_view::npos) return read_werkzeug_hash(name, text, recipe);
    return read_django_hash(name, text, recipe);
}

}}  // namespace keyledger::ledger
