#include "http/responses/problem.hpp"

#include "http/responses/error_rows.hpp"
#include "http/responses/messages.hpp"
#include "ledger/base/json_writer.hpp"

namespace keyledger { inline namespace http {
namespace {

// A longer one is a member's name that the client made up.
constexpr std::size_t place_bytes_max = 200;

// "rateLimit/window: This must be ..." for the pointer "/rateLimit/window".
std::string text_at(std::string_view place, std::string text) {
    if (place.starts_with('/')) place.remove_prefix(1);
    if (place.empty() || place.size() > place_bytes_max) return text;
    return std::string(place) + ": " + text;
}

// The first fault and how many more there are, since most clients show nothing but `detail`.
std::string summary_of(Locale locale, std::span<const FieldFault> faults) {
    if (faults.empty()) return std::string(text_of(locale, ApiError::invalid_request));
    const FieldFault& first = faults.front();
    std::string text = text_at(first.pointer, text_of(locale, first.problem, first.arguments));
    if (faults.size() == 1) return text;
    if (text.ends_with('.')) text.pop_back();
    return text + " " + more_faults(locale, faults.size() - 1, faults.size() >= faults_max);
}

// All members but `errors`; the object stays open.
void write_head(JsonWriter& writer, const ProblemContext& context, ApiError error,
                std::string_view detail) {
    const std::string_view code = to_text(error);
    writer.begin_object()
        .field("type", "urn:keyledger:problem:" + std::string(code))
        .field("title", title_of(context.locale, error))
        .field("status", status_of(error))
        .field("detail", detail)
        .field("code", code)
        .field("requestId", context.request_id);
}

void write_fault(JsonWriter& writer, Locale locale, const FieldFault& fault) {
    const bool in_body = fault.place == FaultPlace::body;
    writer.begin_object().field("pointer", in_body ? std::string_view(fault.pointer) : "");
    if (fault.place == FaultPlace::query) writer.field("parameter", fault.pointer);
    if (fault.place == FaultPlace::header) writer.field("header", fault.pointer);
    writer.field("detail", text_of(locale, fault.problem, fault.arguments)).end_object();
}

void write_warning(JsonWriter& writer, Locale locale, const ChangeWarning& warning) {
    writer.begin_object().field("code", error_row(warning.kind).code);
    writer.key("arguments").begin_array();
    for (const std::string& argument : warning.arguments) writer.value(argument);
    writer.end_array().field("detail", text_of(locale, warning)).end_object();
}

}  // namespace

int status_of(ApiError error) {
    return error_row(error).status;
}

std::string_view to_text(ApiError error) {
    return error_row(error).code;
}

ApiError error_of(Refusal refusal) {
    return error_row(refusal).error;
}

ApiError error_of(TransportFault fault) {
    return error_row(fault).error;
}

std::string_view to_text(Refusal refusal) {
    return error_row(refusal).rule;
}

int append_problem(std::string& out, const ProblemContext& context, ApiError error) {
    JsonWriter writer(out);
    write_head(writer, context, error, text_of(context.locale, error));
    writer.end_object();
    return status_of(error);
}

int append_problem(std::string& out, const ProblemContext& context, const Rejection& rejection) {
    const ApiError error = error_of(rejection.refusal);
    const std::string detail = text_of(context.locale, rejection.refusal, rejection.arguments);
    JsonWriter writer(out);
    write_head(writer, context, error, text_at(rejection.pointer, detail));
    writer.field("rule", to_text(rejection.refusal));
    if (!rejection.warnings.empty()) {
        writer.key("warnings").begin_array();
        for (const ChangeWarning& warning : rejection.warnings)
            write_warning(writer, context.locale, warning);
        writer.end_array();
    }
    if (!rejection.pointer.empty() || error == ApiError::invalid_request) {
        writer.key("errors").begin_array().begin_object();
        writer.field("pointer", rejection.pointer).field("detail", detail);
        writer.end_object().end_array();
    }
    writer.end_object();
    return status_of(error);
}

int append_problem(std::string& out, const ProblemContext& context, TransportFault fault,
                   std::size_t body_bytes_max) {
    const ApiError error = error_of(fault);
    JsonWriter writer(out);
    write_head(writer, context, error, text_of(context.locale, fault, body_bytes_max));
    writer.end_object();
    return status_of(error);
}

int append_problem(std::string& out, const ProblemContext& context, const ExplainedError& problem) {
    std::string detail;
    if (!problem.replaces_text) detail.append(text_of(context.locale, problem.error)).append(" ");
    JsonWriter writer(out);
    write_head(writer, context, problem.error, detail.append(problem.cause));
    if (!problem.check.empty()) writer.field("check", problem.check);
    writer.end_object();
    return status_of(problem.error);
}

int append_problem(std::string& out, const ProblemContext& context, const RemovedDetails& removed) {
    const ApiError error = ApiError::details_removed;
    JsonWriter writer(out);
    write_head(writer, context, error, text_of(context.locale, error));
    writer.field("removedBy", removed.removed_by).field("time", removed.time).end_object();
    return status_of(error);
}

int append_problem(std::string& out, const ProblemContext& context,
                   std::span<const FieldFault> faults) {
    const ApiError error = ApiError::invalid_request;
    JsonWriter writer(out);
    write_head(writer, context, error, summary_of(context.locale, faults));
    writer.key("errors").begin_array();
    for (const FieldFault& fault : faults) write_fault(writer, context.locale, fault);
    writer.end_array().end_object();
    return status_of(error);
}

}}  // namespace keyledger::http
