#include "http/responses/denial_cause.hpp"

#include "http/responses/error_rows.hpp"
#include "http/responses/messages.hpp"
#include "ledger/base/enum_table.hpp"

#include <algorithm>
#include <array>

namespace keyledger { inline namespace http {
namespace {

struct DenialRow {
    DenialKind value;
    std::string_view name;
    Outcome outcome;
    Translated text;
};

// Clients read these, and to a client, a customer is "your account".
// clang-format off
constexpr auto denial_rows = std::to_array<DenialRow>({
    {DenialKind::key_suspended, "key_suspended", Outcome::suspended,
     {"This API key is suspended",
      "Esta API key está suspendida"}},
    {DenialKind::account_suspended, "account_suspended", Outcome::suspended,
     {"Your account is suspended",
      "Su cuenta está suspendida"}},
    {DenialKind::key_pending, "key_pending", Outcome::pending,
     {"This API key is not valid yet",
      "Esta API key todavía no es válida"}},
    {DenialKind::key_expired, "key_expired", Outcome::expired,
     {"This API key has expired",
      "Esta API key ha caducado"}},
    {DenialKind::token_expired, "token_expired", Outcome::expired,
     {"This token has expired",
      "Este token ha caducado"}},
    {DenialKind::customer_expired, "customer_expired", Outcome::expired,
     {"Your account's trial or subscription has ended",
      "El período de prueba o la suscripción de su cuenta ha terminado"}},
    {DenialKind::key_scope, "key_scope", Outcome::insufficient_scope,
     {"This API key lacks a required scope: {0}",
      "A esta API key le falta un permiso necesario: {0}"}},
    {DenialKind::plan_scope, "plan_scope", Outcome::insufficient_scope,
     {"Your plan does not include a required scope: {0}",
      "Su plan no incluye un permiso necesario: {0}"}},
    {DenialKind::account_rate, "account_rate", Outcome::rate_limited,
     {"Too many requests from your account; try again later",
      "Demasiadas solicitudes de su cuenta; inténtelo de nuevo más tarde"}},
    {DenialKind::account_quota, "account_quota", Outcome::quota_exceeded,
     {"The quota of your account is used up",
      "La cuota de su cuenta se agotó"}},
    {DenialKind::named_quota, "named_quota", Outcome::quota_exceeded,
     {"A quota of your account is used up: {0}",
      "Una cuota de su cuenta se agotó: {0}"}},
    {DenialKind::key_quota_short, "key_quota_short", Outcome::quota_exceeded,
     {"This request needs more than is left of this API key's quota",
      "Esta solicitud necesita más de lo que queda de la cuota de esta API key"}},
    {DenialKind::account_quota_short, "account_quota_short", Outcome::quota_exceeded,
     {"This request needs more than is left of your account's quota",
      "Esta solicitud necesita más de lo que queda de la cuota de su cuenta"}},
    {DenialKind::named_quota_short, "named_quota_short", Outcome::quota_exceeded,
     {"This request needs more than is left of a quota of your account: {0}",
      "Esta solicitud necesita más de lo que queda de una cuota de su cuenta: {0}"}},
    {DenialKind::rate_too_small, "rate_too_small", Outcome::rate_limited,
     {"This request is larger than a whole rate limit, so waiting won't help: {0}",
      "Esta solicitud supera por sí sola un límite de frecuencia, así que esperar no sirve: {0}"}},
});
// clang-format on
static_assert(has_row_for_each_value(denial_rows));

}  // namespace

std::optional<DenialCause> usual_cause(Outcome outcome) {
    if (outcome == Outcome::suspended) return DenialCause{DenialKind::key_suspended};
    if (outcome == Outcome::pending) return DenialCause{DenialKind::key_pending};
    if (outcome == Outcome::expired) return DenialCause{DenialKind::key_expired};
    return {};
}

std::string text_of(Locale locale, const DenialCause& cause) {
    return filled_in(row_in(denial_rows, cause.kind).text.in(locale),
                     {&cause.subject, cause.subject.empty() ? 0U : 1U});
}

std::string header_value_of(const DenialCause& cause) {
    std::string value(row_in(denial_rows, cause.kind).name);
    if (!cause.subject.empty()) value.append(" ").append(cause.subject);
    return value;
}

std::optional<DenialCause> parse_denial_cause(std::string_view value, Outcome outcome) {
    const std::string_view name = value.substr(0, value.find(' '));
    const std::string_view subject = value.substr(std::min(name.size() + 1, value.size()));
    const auto* row = std::ranges::find(denial_rows, name, &DenialRow::name);
    const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
    if (row == denial_rows.end() || row->outcome != outcome ||
        subject.size() > denial_subject_bytes_max || !std::ranges::all_of(subject, is_printable))
        return {};
    return DenialCause{row->value, std::string(subject)};
}

}}  // namespace keyledger::http
