// The code and the text of each warning about a change.

#include "http/responses/error_rows.hpp"
#include "ledger/base/enum_table.hpp"

namespace keyledger { inline namespace http {
namespace {

// clang-format off
constexpr auto warning_rows = std::to_array<WarningRow>({
    {WarningKind::limit_raised, "limit_raised",
     {"Raising the limit of `{0}` from {1} to {2} permanently pays the current window's overage. "
      "Lowering the limit again doesn't put it back on the bill.",
      "Subir el límite de `{0}` de {1} a {2} cubre de forma definitiva el exceso del período "
      "actual. Aunque vuelva a bajar el límite, ya no se facturará."}},
    {WarningKind::exception_kept, "exception_kept",
     {"The customer keeps their exception for `{0}`, which overrides the new plan too. Remove it "
      "if the plan's terms should apply.",
      "El cliente conserva su excepción para `{0}`, que también prevalece sobre el nuevo plan. "
      "Elimínela si deben aplicarse las condiciones del plan."}},
    {WarningKind::limit_removed, "limit_removed",
     {"The plan loses the limit `{0}`, which then no longer restricts its customers.",
      "El plan pierde el límite `{0}`, que deja de restringir a sus clientes."}},
    {WarningKind::period_differs, "period_differs",
     {"The months of `{0}` aren't the billing period, so one statement can include its limit "
      "more than once. Billing periods follow the plan's `quota`, or else are months in UTC.",
      "Los meses de `{0}` no coinciden con el período de facturación, así que un extracto puede "
      "incluir su límite más de una vez. Los períodos siguen la `quota` del plan o, si no la "
      "hay, son meses en UTC."}},
    {WarningKind::meter_removed, "meter_removed",
     {"Without the meter `{0}`, checks and charges that still name it fail, and guards answer "
      "those requests with 500.",
      "Sin el medidor `{0}`, las comprobaciones y los cargos que aún lo nombren fallan, y las "
      "bibliotecas responden a esas solicitudes con 500."}},
    {WarningKind::grace_cut_short, "grace_cut_short",
     {"The old token ends at {0}, before the grace period does, because it keeps the expiry that "
      "the key had.",
      "El token anterior termina el {0}, antes que el período de gracia, porque conserva el "
      "vencimiento que tenía la clave."}},
    {WarningKind::outlives_maximum, "outlives_maximum",
     {"The new token outlives the workspace's maxKeyLifetime of {0}, because a rotation only "
      "renews an expiry that came from a maximum. To comply, set the expiry to {1} or earlier.",
      "El nuevo token dura más que el maxKeyLifetime de {0}, porque una rotación solo renueva un "
      "vencimiento que procede de un máximo. Para cumplirlo, fije el vencimiento en {1} o antes."}},
    {WarningKind::overage_unreachable, "overage_unreachable",
     {"Checks never reach the overage of `{0}`, because `{1}` denies them first.",
      "Las comprobaciones nunca llegan al exceso de `{0}`, porque `{1}` las deniega antes."}},
});
// clang-format on
static_assert(has_row_for_each_value(warning_rows));

}  // namespace

const WarningRow& error_row(WarningKind kind) {
    return row_in(warning_rows, kind);
}

}}  // namespace keyledger::http
