#include "http/forward/passed_request.hpp"

#include "http/wire/allowed_characters.hpp"
#include "http/wire/header_parser.hpp"
#include "http/wire/request_target.hpp"

#include <capnp/message.h>
#include <capnp/serialize.h>
#include <http/forward/passed.capnp.h>
#include <kj/exception.h>
#include <kj/io.h>

#include <algorithm>
#include <cassert>
#include <cstddef>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

// How many times over a message may be read: each field once, and room for what is read again.
constexpr std::uint64_t readings_max = 4;
constexpr int nesting_max = 6;

capnp::Data::Reader data_of(std::string_view text) {
    return {reinterpret_cast<const kj::byte*>(text.data()), text.size()};
}

capnp::Data::Reader data_of(const Address& address) {
    return {address.bytes.data(), address.bytes.size()};
}

std::string_view text_in(capnp::Data::Reader data) {
    return {reinterpret_cast<const char*>(data.begin()), data.size()};
}

std::string bytes_of(capnp::MessageBuilder& message) {
    std::string bytes(capnp::computeSerializedSizeInWords(message) * sizeof(capnp::word), '\0');
    kj::ArrayOutputStream out({reinterpret_cast<kj::byte*>(bytes.data()), bytes.size()});
    capnp::writeMessage(out, message);
    return bytes;
}

// What `read` makes of the root; nothing if the bytes are no such message. What it makes may look
// at them. They are a string's, and so aligned.
template <class Root, class Read>
auto read_message(std::string_view bytes, Read read) -> decltype(read(typename Root::Reader())) {
    assert(reinterpret_cast<std::uintptr_t>(bytes.data()) % alignof(capnp::word) == 0);
    const std::size_t words = bytes.size() / sizeof(capnp::word);
    if (words == 0) return {};  // Cap'n Proto takes it for a message of zeros.
    capnp::ReaderOptions limits;
    limits.traversalLimitInWords = readings_max * words;
    limits.nestingLimit = nesting_max;
    // Cap'n Proto throws at what is out of bounds or of another shape.
    try {
        capnp::FlatArrayMessageReader reader(
            {reinterpret_cast<const capnp::word*>(bytes.data()), words}, limits);
        return read(reader.getRoot<Root>());
    } catch (const kj::Exception&) {
        return {};
    }
}

// False if it is neither missing nor an address.
bool read_address(bool is_there, capnp::Data::Reader data, std::optional<Address>& address) {
    if (!is_there) return true;
    if (data.size() != Address{}.bytes.size()) return false;
    std::ranges::copy(data, address.emplace().bytes.begin());
    return true;
}

bool is_http_token(std::string_view text) {
    return !text.empty() && consists_of<is_token_character>(text);
}

bool is_header(const Header& header) {
    return is_http_token(header.name) && consists_of<is_value_character>(header.value);
}

bool read_request(passed::Request::Reader in, std::vector<Header>& headers, Request& request) {
    // One more than a client can send: the request's id.
    if (in.getHeaders().size() > header_fields_max + 1) return false;
    for (const passed::Header::Reader header : in.getHeaders())
        headers.push_back({text_in(header.getName()), text_in(header.getValue())});
    request.headers = headers;
    request.method_text = text_in(in.getMethod());
    request.method = method_named(request.method_text);
    request.target = text_in(in.getTarget());
    const std::optional<TargetParts> parts = split_target(request.target, request.method);
    if (!parts) return false;
    request.path = parts->path;
    request.query = parts->query;
    request.body = text_in(in.getBody());
    request.body_discarded = in.getBodyDiscarded();
    request.passed_by = in.getNode();
    request.peer.unix_socket = in.getUnixSocket();
    request.peer.client_certificate = in.getClientCertificate();
    return is_http_token(request.method_text) && request.passed_by != 0 &&
           std::ranges::all_of(headers, is_header) &&
           read_address(in.hasAddress(), in.getAddress(), request.peer.address);
}

void write(const Request& request, std::string_view request_id, passed::Request::Builder out) {
    constexpr std::string_view id_name = "X-Request-Id";
    out.setMethod(data_of(request.method_text));
    out.setTarget(data_of(request.target));
    const std::size_t ids = header_count(request, id_name);
    auto headers = out.initHeaders(static_cast<capnp::uint>(request.headers.size() - ids + 1));
    capnp::uint count = 0;
    const auto add = [&](std::string_view name, std::string_view value) {
        headers[count].setName(data_of(name));
        headers[count++].setValue(data_of(value));
    };
    for (const Header& header : request.headers) {
        if (!equal_ignoring_case(header.name, id_name)) add(header.name, header.value);
    }
    add(id_name, request_id);
    out.setBody(data_of(request.body));
    out.setBodyDiscarded(request.body_discarded);
    if (request.peer.address) out.setAddress(data_of(*request.peer.address));
    out.setUnixSocket(request.peer.unix_socket);
    out.setClientCertificate(request.peer.client_certificate);
}

passed::Unavailable word_of(Unavailable why) {
    switch (why) {
        case Unavailable::queue_full:
            return passed::Unavailable::QUEUE_FULL;
        case Unavailable::stopping:
            return passed::Unavailable::STOPPING;
        case Unavailable::not_leading:
            return passed::Unavailable::NOT_LEADING;
        case Unavailable::outcome_unknown:
            return passed::Unavailable::OUTCOME_UNKNOWN;
    }
    return passed::Unavailable::OUTCOME_UNKNOWN;
}

// What a newer program may say besides leaves all open.
Unavailable unavailable_of(passed::Unavailable why) {
    switch (why) {
        case passed::Unavailable::QUEUE_FULL:
            return Unavailable::queue_full;
        case passed::Unavailable::STOPPING:
            return Unavailable::stopping;
        case passed::Unavailable::NOT_LEADING:
            return Unavailable::not_leading;
        case passed::Unavailable::OUTCOME_UNKNOWN:
            break;
    }
    return Unavailable::outcome_unknown;
}

// Whole lines, each a field: nothing in them can end the head of an answer.
bool are_headers(std::string_view text) {
    while (!text.empty()) {
        const std::size_t end = text.find("\r\n");
        if (end == text.npos) return false;
        const std::string_view line = text.substr(0, end);
        const std::size_t colon = line.find(':');
        if (colon == line.npos || !is_header({line.substr(0, colon), line.substr(colon + 1)}))
            return false;
        text.remove_prefix(end + 2);
    }
    return true;
}

void write(const Response& response, passed::Response::Builder out) {
    std::string headers;
    if (!response.content_type.empty())
        headers.append("Content-Type: ").append(response.content_type).append("\r\n");
    headers += response.headers;
    out.setStatus(static_cast<std::uint16_t>(response.status));
    out.setHeaders(data_of(headers));
    out.setBody(data_of(response.body));
}

std::optional<PassedAnswer> response_of(passed::Response::Reader in) {
    Response response;
    response.status = in.getStatus();
    response.headers = text_in(in.getHeaders());
    response.body = text_in(in.getBody());
    if (response.status < 200 || response.status > 599 || !are_headers(response.headers)) return {};
    return response;
}

std::optional<PassedAnswer> answer_of(passed::Answer::Reader in) {
    switch (in.which()) {
        case passed::Answer::UNAVAILABLE:
            return unavailable_of(in.getUnavailable());
        case passed::Answer::RESPONSE:
            return response_of(in.getResponse());
        case passed::Answer::BATCH:
            return PassedBatch{std::string(text_in(in.getBatch()))};
        default:
            return {};
    }
}

}  // namespace

PassedRequest::PassedRequest(std::string bytes) : bytes_(std::move(bytes)) {
    const std::size_t size = bytes_.size();
    bytes_.append(body_slack, '\0');
    is_read_ = read_message<passed::Question>(
        std::string_view(bytes_).substr(0, size), [this](passed::Question::Reader question) {
            return question.isRequest() && read_request(question.getRequest(), headers_, request_);
        });
}

std::string encode_question(const Request& request, std::string_view request_id,
                            std::uint64_t node) {
    capnp::MallocMessageBuilder message;
    auto out = message.initRoot<passed::Question>().initRequest();
    write(request, request_id, out);
    out.setNode(node);
    return bytes_of(message);
}

std::string encode_question(const PassedBatch& batch) {
    capnp::MallocMessageBuilder message;
    message.initRoot<passed::Question>().setBatch(data_of(batch.bytes));
    return bytes_of(message);
}

std::string encode_question(ReceiptKeyWanted /*wanted*/) {
    capnp::MallocMessageBuilder message;
    message.initRoot<passed::Question>().setReceiptKey();
    return bytes_of(message);
}

std::optional<PassedQuestion> decode_question(std::string bytes) {
    std::optional<PassedQuestion> checks = read_message<passed::Question>(
        bytes, [](passed::Question::Reader question) -> std::optional<PassedQuestion> {
            if (question.isBatch()) return PassedBatch{std::string(text_in(question.getBatch()))};
            if (question.isReceiptKey()) return ReceiptKeyWanted{};
            return {};
        });
    if (checks) return checks;
    auto request = std::make_unique<const PassedRequest>(std::move(bytes));
    if (!request->request()) return {};
    return request;
}

std::string encode_answer(const PassedAnswer& answer) {
    capnp::MallocMessageBuilder message;
    auto out = message.initRoot<passed::Answer>();
    if (const auto* why = std::get_if<Unavailable>(&answer)) out.setUnavailable(word_of(*why));
    if (const auto* response = std::get_if<Response>(&answer)) write(*response, out.initResponse());
    if (const auto* batch = std::get_if<PassedBatch>(&answer)) out.setBatch(data_of(batch->bytes));
    return bytes_of(message);
}

std::optional<PassedAnswer> decode_answer(const std::string& bytes) {
    return read_message<passed::Answer>(bytes, answer_of);
}

}}  // namespace keyledger::http
