// The error and text of each fault that no route sees.

#include "http/responses/error_rows.hpp"
#include "ledger/base/enum_table.hpp"

namespace keyledger { inline namespace http {
namespace {

// clang-format off
constexpr auto transport_fault_rows = std::to_array<TransportFaultRow>({
    {TransportFault::malformed, ApiError::invalid_request,
     {"The request is not valid HTTP/1.1.",
      "La solicitud no es HTTP/1.1 válido."}},
    {TransportFault::headers_too_large, ApiError::headers_too_large,
     {"The request headers are too large; the limit is {3} fields, and {2} bytes with the request "
      "line.",
      "Los encabezados de la solicitud son demasiado grandes; el límite es de {3} campos, y de {2} "
      "bytes con la línea de solicitud."}},
    {TransportFault::target_too_long, ApiError::target_too_long,
     {"The request URL is too long; the limit is {1} bytes.",
      "La URL de la solicitud es demasiado larga; el límite es de {1} bytes."}},
    {TransportFault::body_too_large, ApiError::too_large,
     {"The request body is too large; the limit is {0} bytes.",
      "El cuerpo de la solicitud es demasiado grande; el límite es de {0} bytes."}},
    {TransportFault::too_slow, ApiError::timeout,
     {"The request took too long to arrive.",
      "La solicitud tardó demasiado en llegar."}},
    {TransportFault::unsupported_version, ApiError::version_not_supported,
     {"Only HTTP/1.1 and HTTP/1.0 are supported.",
      "Solo se admiten HTTP/1.1 y HTTP/1.0."}},
    {TransportFault::unsupported_encoding, ApiError::not_implemented,
     {"The only supported Transfer-Encoding is chunked.",
      "El único Transfer-Encoding admitido es chunked."}},
    {TransportFault::expectation_failed, ApiError::expectation_failed,
     {"The only supported Expect value is 100-continue.",
      "El único valor admitido de Expect es 100-continue."}},
    {TransportFault::no_room_for_body, ApiError::unavailable,
     {"Other requests are using the memory for bodies (limits.bodies_bytes_max). Try again "
      "shortly.",
      "Otras solicitudes ocupan la memoria para cuerpos (limits.bodies_bytes_max). Inténtelo de "
      "nuevo en unos instantes."}},
    {TransportFault::overloaded, ApiError::unavailable,
     {"Too many open connections. Try again shortly.",
      "Hay demasiadas conexiones abiertas. Inténtelo de nuevo en unos instantes."}},
});
// clang-format on
static_assert(has_row_for_each_value(transport_fault_rows));

}  // namespace

const TransportFaultRow& error_row(TransportFault fault) {
    return row_in(transport_fault_rows, fault);
}

}}  // namespace keyledger::http
