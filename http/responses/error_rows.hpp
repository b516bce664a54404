#pragma once
// The tables behind problem.hpp and messages.hpp: one row for each error, in the order of its enum.
// A table that lacks a row or a translation doesn't compile.

#include "http/responses/problem.hpp"
#include "ledger/values/outcome.hpp"

#include <string_view>

namespace keyledger { inline namespace http {

class Translated {
public:
    constexpr Translated(std::string_view english, std::string_view spanish)
        : english_(english), spanish_(spanish) {}
    std::string_view in(Locale locale) const { return locale == Locale::es ? spanish_ : english_; }

private:
    std::string_view english_, spanish_;
};

struct ApiErrorRow {
    ApiError value;
    std::string_view code;
    int status;
    Translated title, text;
};
const ApiErrorRow& error_row(ApiError error);

struct RefusalRow {
    Refusal value;
    std::string_view rule;
    ApiError error;  // which has the code and the status
    Translated text;
};
const RefusalRow& error_row(Refusal refusal);

struct WarningRow {
    WarningKind value;
    std::string_view code;
    Translated text;
};
const WarningRow& error_row(WarningKind kind);

struct TransportFaultRow {
    TransportFault value;
    ApiError error;
    Translated text;
};
const TransportFaultRow& error_row(TransportFault fault);

struct FieldProblemRow {
    FieldProblem value;
    Translated text;
};
const FieldProblemRow& error_row(FieldProblem problem);

// The code and the status are in ledger/values/outcome.cpp, since lower layers need them.
struct OutcomeRow {
    Outcome value;
    Translated text;
};
const OutcomeRow& error_row(Outcome outcome);

}}  // namespace keyledger::http
