#include "http/import/import_columns.hpp"

#include "http/import/import_harmless.hpp"
#include "http/import/import_past.hpp"
#include "http/text/written_time.hpp"
#include "http/text/written_values.hpp"
#include "ledger/base/characters.hpp"
#include "ledger/base/unicode.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

// The fields that aren't simply a member of a key.
constexpr std::pair<std::string_view, ColumnKind> other_fields[] = {
    {"digest", ColumnKind::digest},
    {"token", ColumnKind::token},
    {"prefix", ColumnKind::prefix},
    {"hashSkipsPrefix", ColumnKind::skips_prefix},
    {"ownerType", ColumnKind::owner_type},
    {"fallbackOwner", ColumnKind::other_owner},
    {"createdAt", ColumnKind::created},
    {"lastUsedAt", ColumnKind::last_used},
    {"neverUsed", ColumnKind::never_used},
    {"hint", ColumnKind::hint},
    {"ttl", ColumnKind::ttl},
    {"rateLimit", ColumnKind::rate},
    {"rateLimit.window", ColumnKind::rate_window},
    {"rateLimit.enabled", ColumnKind::rate_enabled},
    {"quota", ColumnKind::quota},
    {"quota.window", ColumnKind::quota_window},
    {"quota.timeZone", ColumnKind::time_zone},
    {"quota.anchor", ColumnKind::quota_anchor},
    {"quota.overdraft", ColumnKind::overdraft},
    {"remaining", ColumnKind::remaining},
    {"used", ColumnKind::used},
    {"budget", ColumnKind::budget},
    {"spend", ColumnKind::spend},
    {"refillDay", ColumnKind::refill_day},
    {"refilledAt", ColumnKind::refilled_at},
    {"revoked", ColumnKind::ended},
    {"expired", ColumnKind::expired},
    {"revokedBy", ColumnKind::trace},
    {"enabled", ColumnKind::working},
    {"status", ColumnKind::standing},
};

constexpr WordList counter_columns =
    " usagecount usecount requestcount totalrequests timesused callcount hitcount accesscount ";
constexpr WordList secret_columns = " token key apikey apitoken accesstoken secret ";

// The column names that are accepted besides a member's own, as `plain_word` makes them.
constexpr std::pair<std::string_view, WordList> field_columns[] = {
    {"digest",
     " digest sha256 sha512 hash tokenhash tokendigest hashedtoken keyhash keydigest hashedkey "
     "apikeyhash secrethash hashedsecret "},
    {"prefix", " prefix keyprefix tokenprefix "},
    {"hashSkipsPrefix", " hashskipsprefix "},
    {"ownerType", " tokenabletype ownertype "},
    {"fallbackOwner", " referenceid consumerid identityid "},
    {"rateLimit", " ratelimit ratelimitlimit ratelimitmax "},
    {"rateLimit/1m", " rpmlimit "},
    {"rateLimit.window", " ratelimitwindow ratelimitduration ratelimittimewindow "},
    {"rateLimit.enabled", " ratelimitenabled "},
    {"quota", " quota quotalimit refillamount "},
    {"quota.window", " quotawindow refillinterval budgetduration "},
    {"quota.timeZone", " quotatimezone "},
    {"quota.anchor", " quotaanchor "},
    {"quota.overdraft", " quotaoverdraft "},
    {"remaining", " remaining remainingrequests remaininguses quotaremaining "},
    {"budget", " maxbudget "},
    {"spend", " spend "},
    {"used", " quotaused "},
    {"enabled", " isvalid "},
    {"name",
     " title label keyname description bezeichnung beschreibung nombre descripcion nom nome "
     "descrizione descricao naam omschrijving "},
    {"owner",
     " ownerid userid user email tokenableid besitzer inhaber eigentumer benutzer "
     "propietario "
     "usuario proprietaire utilisateur proprietario utente eigenaar gebruiker "},
    {"environment", " environment env umgebung entorno environnement ambiente omgeving "},
    {"scopes", " scopes scope abilities permissions "},
    {"expiresAt",
     " expire validuntil validto validtill "
     "notafter gultigbis ablauf ablaufdatum lauftab lauftabam ablaufam expira "
     "expiraen expiracion fechadeexpiracion caduca caducidad fechadecaducidad vence vencimiento "
     "fechadevencimiento validohasta expirele expirationle dateexpiration datedexpiration "
     "valablejusquau valablejusqua scade scadenza datadiscadenza validofinoa datadeexpiracao "
     "expiraem validade vencimento validoate verloopt verlooptop vervaldatum geldigtot "},
    {"notBefore",
     " validfrom gultigab gultigvon validodesde "
     "valableapartirdu validodal geldigvanaf "},
    {"allowedOrigins", " allowedorigin "},
    {"allowedIps", " allowedip ipwhitelist ipallowlist "},
};

// Column names and values alike.
constexpr WordList ended_words =
    " revoked disabled inactive suspended blocked locked deleted removed deactivated cancelled "
    "canceled terminated banned archived compromised withdrawn retired discarded "
    "widerrufen gesperrt deaktiviert inaktiv geloscht geloescht entfernt ausgesetzt "
    "gekundigt gekuendigt blockiert archiviert zuruckgezogen stillgelegt entzogen "
    "revocado revocada suspendido suspendida bloqueado bloqueada deshabilitado deshabilitada "
    "inhabilitado inhabilitada desactivado desactivada inactivo inactiva eliminado eliminada "
    "borrado borrada cancelado cancelada "
    "anulado anulada archivado archivada "
    "revoque revoquee suspendu suspendue bloque bloquee desactive desactivee inactif "
    "supprime supprimee annule annulee archive archivee "
    "revocato revocata sospeso sospesa bloccato bloccata disattivato disattivata disabilitato "
    "disabilitata inattivo inattiva eliminato eliminata cancellato cancellata "
    "annullato annullata "
    "revogado revogada suspenso suspensa desativado desativada desabilitado desabilitada inativo "
    "inativa excluido excluida removido removida "
    "ingetrokken geblokkeerd uitgeschakeld gedeactiveerd inactief verwijderd opgeschort "
    "geannuleerd ";
constexpr WordList expired_words =
    " expired abgelaufen caducado caducada expirado expirada vencido vencida expire expiree "
    "scaduto scaduta verlopen ";
constexpr WordList working_words =
    " active enabled activated "
    "aktiv aktiviert freigegeben "
    "activo activa activado activada habilitado habilitada "
    "actif activee "
    "attivo attiva attivato attivata abilitato abilitata "
    "ativo ativa ativado ativada "
    "actief geactiveerd ingeschakeld ";
// Which are too general for the name of a column.
constexpr WordList ended_values =
    " invalid closed off notactive notvalid notenabled ungultig nichtaktiv invalido invalida "
    "nonvalide nonvalido nonattivo noactivo naoativo ongeldig nietactief baja debaja ";
constexpr WordList working_values =
    " valid ok good normal inuse gultig valido valida vigente valide geldig inordnung ";

// For the name of a column: "revocation date", "Sperrung".
constexpr WordList end_nouns =
    " revocation deactivation suspension deletion cancellation widerruf sperrung sperre "
    "deaktivierung loschung revocacion bloqueo desactivacion eliminacion anulacion cancelacion "
    "baja desactivation suppression blocage revoca sospensione blocco disattivazione revogacao "
    "suspensao bloqueio desativacao exclusao intrekking blokkering deactivering ";

constexpr WordList standing_columns =
    " status state standing lifecycle lifecyclestate zustand estado estatus situacion situacao "
    "statut etat stato toestand ";

constexpr WordList words_before =
    " is was has ist es esta est key apikey token apitoken date time datum fecha fechade data "
    "datade datadi datedela datede ";
constexpr WordList words_behind =
    " at atm ts on date time timestamp flag since am seit datum el fecha desde le depuis il dal "
    "data em "
    "desde op sinds ";
constexpr WordList words_of_traces =
    " by reason von durch grund por motivo par raison da causa door reden ";

std::optional<ColumnKind> kind_of(std::string_view word) {
    if (is_one_of(ended_words, word) || is_one_of(end_nouns, word)) return ColumnKind::ended;
    if (is_one_of(expired_words, word)) return ColumnKind::expired;
    if (is_one_of(working_words, word)) return ColumnKind::working;
    if (is_one_of(standing_columns, word)) return ColumnKind::standing;
    return std::nullopt;
}

// "expires", "expire_time", "token_expiry_utc". A bare "expired" holds true or false.
bool names_expiry(std::string_view word) {
    constexpr WordList times = " at on ts date time datetime timestamp ";
    for (const std::string_view unit : {"utc", "ms"})
        if (word.ends_with(unit)) word.remove_suffix(unit.size());
    for (const std::string_view stem : {"expiration", "expiry", "expires", "expired", "expire"}) {
        const std::size_t at = word.find(stem);
        if (at == word.npos) continue;
        if (at > 0 && !is_one_of(secret_columns, word.substr(0, at))) return false;
        const std::string_view behind = word.substr(at + stem.size());
        if (behind.empty() ? stem != "expired" : is_one_of(times, behind)) return true;
    }
    return false;
}

// "is_revoked", "revoked_at", "api key status".
std::optional<ColumnKind> kind_within(std::string_view word) {
    constexpr std::size_t name_max = 64;
    if (word.size() > name_max) return std::nullopt;
    for (std::size_t begin = 0; begin < word.size(); ++begin) {
        if (begin > 0 && !is_one_of(words_before, word.substr(0, begin))) continue;
        for (std::size_t end = word.size(); end > begin; --end) {
            const std::string_view behind = word.substr(end);
            const bool is_trace = is_one_of(words_of_traces, behind);
            if (!behind.empty() && !is_trace && !is_one_of(words_behind, behind)) continue;
            const auto kind = kind_of(word.substr(begin, end - begin));
            if (is_trace && kind != ColumnKind::ended) continue;
            if (kind == ColumnKind::standing && !behind.empty()) continue;  // "status date"
            if (kind) return is_trace ? ColumnKind::trace : *kind;
        }
    }
    return std::nullopt;
}

// A date, a time or a number of seconds since 1970.
bool is_time(std::string_view cell) {
    constexpr std::size_t digits_of_year = 4, digits_of_date = 6;
    std::size_t digits = 0, together = 0, separators = 0;
    for (const char c : cell) {
        digits += is_digit(c) ? 1 : 0;
        together = is_digit(c) ? together + 1 : 0;
        separators += c == '/' || c == '.' || c == '-' ? 1 : 0;
        if (together == digits_of_year || digits == digits_of_date) return true;
    }
    return separators == 2 && digits > 2;  // "1/2/26"
}

// A column such as deleted_at that can't be null has the start of 1970 instead.
bool has_not_happened(std::string_view cell) {
    if (says_no_time(cell) || (cell.starts_with('0') && says_no_start(cell))) return true;
    const std::string time = read_foreign_time(cell, DayOrder::unknown).text;
    return time == "1970-01-01" || parse_rfc3339(time) == Timestamp{};
}

RowStanding standing_in_word(std::string_view word) {
    const auto is_in = [&](std::initializer_list<WordList> lists) {
        return std::ranges::any_of(lists, [&](WordList words) { return is_one_of(words, word); });
    };
    if (is_in({ended_words, expired_words, ended_values})) return RowStanding::ended;
    return is_in({working_words, working_values}) ? RowStanding::works : RowStanding::unclear;
}

std::optional<ColumnUse> member_named(std::string_view word) {
    if (word == "scopes") return ColumnUse{ColumnKind::member, "scopes", MemberForm::list};
    if (word == "environment") return ColumnUse{ColumnKind::member, "environment"};
    for (const KeyMember& member : key_members) {
        // Workloads aren't imported, so a column `trust` is the user's own.
        if (member.setting != Setting::trust && plain_word(member.name) == word)
            return ColumnUse{ColumnKind::member, member.name, member.form};
    }
    return std::nullopt;
}

}  // namespace

std::optional<ColumnUse> use_for_customer(ColumnUse use) {
    use.is_of_customer = is_one_of(" name plan billingAnchor metadata expiresAt ", use.member) ||
                         use.kind == ColumnKind::metadata_member ||
                         (use.kind >= ColumnKind::rate && use.kind <= ColumnKind::used) ||
                         use.kind == ColumnKind::budget || use.kind == ColumnKind::spend;
    return use.is_of_customer ? std::optional(std::move(use)) : std::nullopt;
}

std::optional<ColumnUse> parse_import_field(std::string_view field) {
    if (constexpr std::string_view customer = "customer."; field.starts_with(customer)) {
        field.remove_prefix(customer.size());
        const auto use = field.starts_with(customer) ? std::nullopt : parse_import_field(field);
        return use ? use_for_customer(*use) : std::nullopt;
    }
    constexpr std::string_view metadata = "metadata.";
    if (field.starts_with(metadata) && field != metadata) {
        return ColumnUse{.kind = ColumnKind::metadata_member,
                         .detail = std::string(field.substr(metadata.size()))};
    }
    const std::size_t slash = field.find('/');
    const std::string word = plain_word(field.substr(0, slash));
    std::optional<ColumnUse> use = member_named(word);
    for (const auto& [name, kind] : other_fields) {
        if (plain_word(name) == word) use = ColumnUse{kind};
    }
    if (slash == field.npos) return use;
    if (!is_one_of(" ratelimit quota budget scopes ", word)) return std::nullopt;
    use->detail = field.substr(slash + 1);
    return use;
}

std::string field_text(const ColumnUse& use) {
    const std::string of = use.is_of_customer ? "customer." : "";
    if (use.kind == ColumnKind::metadata_member) return of + "metadata." + use.detail;
    std::string text(use.member);
    for (const auto& [name, kind] : other_fields) {
        if (kind == use.kind) text = name;
    }
    return of + (use.detail.empty() ? text : text + "/" + use.detail);
}

ColumnUse use_of_column(std::string_view name) {
    const std::string word = plain_word(name);
    if (is_one_of(secret_columns, word)) return {ColumnKind::secret};
    if (is_one_of(counter_columns, word)) return {ColumnKind::counter};
    for (const auto& [field, words] : field_columns) {
        if (is_one_of(words, word)) return *parse_import_field(field);
    }
    if (const auto member = member_named(names_expiry(word) ? "expiresat" : word)) return *member;
    if (const auto kind = kind_within(word)) return {*kind};
    if (const auto kind = kind_of_past_column(word)) return {*kind};
    return {is_harmless_column(name) ? ColumnKind::harmless : ColumnKind::unknown};
}

RowStanding standing_of(ColumnKind kind, std::string_view cell) {
    if (without_blanks(cell).empty()) return RowStanding::works;
    const std::string word = plain_word(cell);
    if (kind == ColumnKind::trace)
        return says_no_time(cell) ? RowStanding::works : RowStanding::unclear;
    // Nobody knows which state a number is.
    if (kind == ColumnKind::standing) return standing_in_word(word);
    const bool is_of_working = kind == ColumnKind::working;
    if (const std::optional<bool> truth = written_truth(cell))
        return *truth == is_of_working ? RowStanding::works : RowStanding::ended;
    const RowStanding said = standing_in_word(word);
    if (said != RowStanding::unclear) return said;
    if (is_of_working)
        return is_time(cell) && !has_not_happened(cell) ? RowStanding::works : RowStanding::unclear;
    if (kind == ColumnKind::ended ? has_not_happened(cell) : says_no_time(cell))
        return RowStanding::works;
    return is_time(cell) && kind == ColumnKind::ended ? RowStanding::ended : RowStanding::unclear;
}

}}  // namespace keyledger::http
