#include "http/responses/messages.hpp"

#include "http/responses/error_rows.hpp"
#include "http/wire/allowed_characters.hpp"
#include "http/wire/header_parser.hpp"
#include "http/wire/message.hpp"

#include <array>
#include <optional>

namespace keyledger { inline namespace http {
namespace {

// Follows the text of document_too_large, for a workspace that would fit with fewer scopes.
constexpr Translated fitting_scopes_text{
    ". Only the first {1} of these scopes fit; shorter names and descriptions make room.",
    ". Solo caben los primeros {1} de estos permisos; acorte sus nombres o descripciones."};
constexpr Translated more_text{"(and {0} more)", "(y {0} más)"};
constexpr Translated at_least_more_text{"(and at least {0} more)", "(y al menos {0} más)"};

// A quality value in thousandths: "0.8" is 800. RFC 9110 allows three digits and no more than one.
std::optional<int> quality(std::string_view text) {
    if (text.empty() || text.size() > 5 || (text[0] != '0' && text[0] != '1')) return std::nullopt;
    if (text.size() > 1 && text[1] != '.') return std::nullopt;
    int thousandths = text[0] == '1' ? 1000 : 0;
    int place = 100;
    for (std::size_t i = 2; i < text.size(); ++i, place /= 10) {
        if (text[i] < '0' || text[i] > '9') return std::nullopt;
        thousandths += (text[i] - '0') * place;
    }
    return thousandths > 1000 ? std::nullopt : std::optional(thousandths);
}

// Cuts off what is before the next `separator`, which goes too.
std::string_view next_part(std::string_view& text, char separator) {
    const std::size_t end = std::min(text.find(separator), text.size());
    const std::string_view part = trimmed(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
    return part;
}

struct LanguageRange {
    std::string_view primary;  // "es" of "es-AR"
    int quality = 1000;
};

std::optional<LanguageRange> parse_language(std::string_view element) {
    const std::string_view tag = next_part(element, ';');
    LanguageRange range{.primary = tag.substr(0, tag.find('-'))};
    if (range.primary.empty()) return std::nullopt;
    if (element.empty()) return range;
    const std::string_view weight = next_part(element, ';');
    if (!element.empty() || weight.size() < 3 || (weight[0] != 'q' && weight[0] != 'Q') ||
        weight[1] != '=') {
        return std::nullopt;
    }
    const std::optional<int> value = quality(weight.substr(2));
    if (!value) return std::nullopt;
    range.quality = *value;
    return range;
}

// Clients know these cases under one rule. The rejection's first argument tells them apart.
struct RefusalCase {
    Refusal refusal;
    std::string_view name;
    Translated text;
};

// clang-format off
constexpr auto refusal_cases = std::to_array<RefusalCase>({
    {Refusal::last_administrator, "*",
     {"This is the last administrator key with the scope `*`, and the other keys can't create "
      "one. To proceed anyway, use \"force\": true.",
      "Es la última clave de administrador con el permiso `*`, y las demás no pueden crear otra "
      "igual. Para continuar de todos modos, use \"force\": true."}},
    {Refusal::last_administrator, "unrestricted",
     {"Every remaining administrator key would have an expiry, a quota or allowed addresses. To "
      "proceed anyway, use \"force\": true.",
      "Todas las claves de administrador restantes tendrían caducidad, cuota o direcciones "
      "permitidas. Para continuar de todos modos, use \"force\": true."}},
    {Refusal::own_request, "rule",
     {"Another person must sign, because this review covers a sign-on rule or edge group that "
      "came from you (event {1}).",
      "Debe firmar otra persona, porque la revisión incluye una regla de inicio de sesión o un "
      "grupo de nodos ligeros que procede de usted (evento {1})."}},
});
// clang-format on

const Translated& refusal_text(Refusal refusal, std::span<const std::string> arguments) {
    for (const RefusalCase& one : refusal_cases) {
        if (one.refusal == refusal && !arguments.empty() && one.name == arguments.front())
            return one.text;
    }
    return error_row(refusal).text;
}

}  // namespace

std::string filled_in(std::string_view text, std::span<const std::string> arguments) {
    std::string out;
    std::size_t at = 0;
    while (at < text.size()) {
        const bool placeholder = text[at] == '{' && at + 2 < text.size() && text[at + 1] >= '0' &&
                                 text[at + 1] <= '9' && text[at + 2] == '}';
        if (!placeholder) {
            out.push_back(text[at++]);
            continue;
        }
        const auto index = static_cast<std::size_t>(text[at + 1] - '0');
        if (index < arguments.size())
            out.append(arguments[index]);
        else if (out.ends_with(": "))
            out.resize(out.size() - 2);
        at += 3;
    }
    return out;
}

std::string text_of(Locale locale, Refusal refusal, std::span<const std::string> arguments) {
    std::string text(refusal_text(refusal, arguments).in(locale));
    if (refusal == Refusal::document_too_large && arguments.size() > 1)
        text += fitting_scopes_text.in(locale);
    return filled_in(text, arguments);
}

std::string text_of(Locale locale, const ChangeWarning& warning) {
    return filled_in(error_row(warning.kind).text.in(locale), warning.arguments);
}

std::string text_of(Locale locale, FieldProblem problem, std::span<const std::string> arguments) {
    return filled_in(error_row(problem).text.in(locale), arguments);
}

std::string text_of(Locale locale, TransportFault fault, std::size_t body_bytes_max) {
    const std::array limits{std::to_string(body_bytes_max), std::to_string(target_bytes_max),
                            std::to_string(header_bytes_max), std::to_string(header_fields_max)};
    return filled_in(error_row(fault).text.in(locale), limits);
}

std::string_view text_of(Locale locale, ApiError error) {
    return error_row(error).text.in(locale);
}

std::string_view text_of(Locale locale, Outcome outcome) {
    return error_row(outcome).text.in(locale);
}

std::string lacking_scope_text(Locale locale, std::string_view scope,
                               std::string_view alternative) {
    constexpr Translated text{
        "Your API key lacks the required scope: {0}. Use a key or session of the workspace system "
        "that has it.",
        "La clave de API no tiene el permiso necesario: {0}. Use una clave o sesión del espacio de "
        "trabajo system que lo tenga."};
    std::string scopes(scope);
    if (!alternative.empty() && alternative != scope)
        scopes.append(Translated(" or ", " o ").in(locale)).append(alternative);
    return filled_in(text.in(locale), {&scopes, 1});
}

std::string_view title_of(Locale locale, ApiError error) {
    return error_row(error).title.in(locale);
}

std::string_view title_of(Locale locale, Outcome outcome) {
    const int status = status_of(outcome);
    if (status == 401) return Translated("Unauthorized", "No autorizado").in(locale);
    if (status == 403) return Translated("Forbidden", "Acceso denegado").in(locale);
    if (status == 429) return Translated("Too Many Requests", "Demasiadas solicitudes").in(locale);
    return Translated("OK", "Correcto").in(locale);
}

std::string more_faults(Locale locale, std::size_t count, bool at_least) {
    const std::string number = std::to_string(count);
    return filled_in((at_least ? at_least_more_text : more_text).in(locale), {&number, 1});
}

Locale preferred_locale(std::string_view accept_language) {
    struct Wish {
        std::string_view primary;
        int quality = 0;
        std::size_t named_at =
            static_cast<std::size_t>(-1);  // how-manieth element gave the quality
        bool named = false;
    };
    std::array<Wish, 2> wishes{Wish{.primary = "en"}, Wish{.primary = "es"}};
    int of_any_other = 0;
    for (std::size_t place = 0; !accept_language.empty(); ++place) {
        const auto range = parse_language(next_part(accept_language, ','));
        if (!range) continue;
        if (range->primary == "*") of_any_other = std::max(of_any_other, range->quality);
        for (Wish& wish : wishes) {
            if (!equal_ignoring_case(range->primary, wish.primary)) continue;
            if (!wish.named || range->quality > wish.quality) {
                wish.quality = range->quality;
                wish.named_at = place;
            }
            wish.named = true;
        }
    }
    for (Wish& wish : wishes) {
        if (!wish.named) wish.quality = of_any_other;
    }
    const auto& [english_wish, spanish_wish] = wishes;
    if (spanish_wish.quality != english_wish.quality) {
        return spanish_wish.quality > english_wish.quality ? Locale::es : Locale::en;
    }
    const bool first = spanish_wish.quality > 0 && spanish_wish.named_at < english_wish.named_at;
    return first ? Locale::es : Locale::en;
}

std::string_view to_text(Locale locale) {
    return locale == Locale::es ? "es" : "en";
}

}}  // namespace keyledger::http
