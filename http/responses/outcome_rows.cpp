// The text of each outcome of a check, where the workspace has none of its own.

#include "http/responses/error_rows.hpp"
#include "ledger/base/enum_table.hpp"

namespace keyledger { inline namespace http {
namespace {

constexpr Translated bad_credential_text{"Invalid or missing API key",
                                         "API key inválida o faltante"};

// clang-format off
constexpr auto outcome_rows = std::to_array<OutcomeRow>({
    {Outcome::valid,
     {"Valid API key",
      "API key válida"}},
    {Outcome::malformed, bad_credential_text},
    {Outcome::unknown, bad_credential_text},
    {Outcome::revoked, bad_credential_text},
    {Outcome::suspended, bad_credential_text},
    {Outcome::pending, bad_credential_text},
    {Outcome::expired, bad_credential_text},
    {Outcome::wrong_workspace, bad_credential_text},
    {Outcome::wrong_environment,
     {"This API key belongs to another environment",
      "Esta API key pertenece a otro entorno"}},
    {Outcome::ip_not_allowed,
     {"This API key is not allowed from this address",
      "Esta API key no se puede usar desde esta dirección"}},
    {Outcome::wrong_resource,
     {"This API key belongs to another resource",
      "Esta API key pertenece a otro recurso"}},
    {Outcome::insufficient_scope,
     {"This API key lacks a required scope",
      "A esta API key le falta un permiso necesario"}},
    {Outcome::rate_limited,
     {"Too many requests; try again later",
      "Demasiadas solicitudes; inténtelo de nuevo más tarde"}},
    {Outcome::quota_exceeded,
     {"The quota of this API key is used up",
      "La cuota de esta API key se agotó"}},
    {Outcome::missing, bad_credential_text},
    {Outcome::origin_not_allowed,
     {"This API key is not allowed from this origin",
      "Esta API key no se puede usar desde este origen"}},
});
// clang-format on
static_assert(has_row_for_each_value(outcome_rows));

}  // namespace

const OutcomeRow& error_row(Outcome outcome) {
    return row_in(outcome_rows, outcome);
}

}}  // namespace keyledger::http
