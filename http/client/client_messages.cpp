#include "http/client/client_messages.hpp"

#include "ledger/base/version.hpp"

#include <boost/beast/http/buffer_body.hpp>
#include <boost/beast/http/parser.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

constexpr std::uint32_t answer_header_bytes_max = 64 * 1024;

bool has_control(std::string_view text) {
    return std::any_of(text.begin(), text.end(), [](char character) {
        return static_cast<unsigned char>(character) < ' ' || character == '\x7f';
    });
}

}  // namespace

Result<std::string, HeaderFault> request_text(const ServerUrl& url, const HttpCall& call) {
    const auto bad = std::ranges::find_if(call.headers.rbegin(), call.headers.rend(), has_control,
                                          &HttpHeader::value);
    if (bad != call.headers.rend())
        return HeaderFault{bad->name + ": contains a control character"};
    std::string out =
        call.method + " " + url.prefix + call.target + " HTTP/1.1\r\nHost: " + host_header(url);
    out.append("\r\nUser-Agent: keyledger/").append(program_version()).append("\r\n");
    for (const HttpHeader& header : call.headers) out += header.name + ": " + header.value + "\r\n";
    const bool has_body = !call.body.empty() || call.method != "GET";
    if (has_body) out += "Content-Length: " + std::to_string(call.body.size()) + "\r\n";
    out.append("\r\n").append(call.body);
    return out;
}

struct AnswerReader::Parser {
    Parser() {
        beast.body_limit(std::numeric_limits<std::uint64_t>::max());
        beast.header_limit(answer_header_bytes_max);
    }

    boost::beast::http::response_parser<boost::beast::http::buffer_body> beast;
    std::array<char, 16 * 1024> chunk{};
};

AnswerReader::AnswerReader(Take take, std::size_t body_bytes_max)
    : take_(std::move(take)),
      body_bytes_max_(body_bytes_max),
      parser_(std::make_unique<Parser>()) {}

AnswerReader::~AnswerReader() = default;

bool AnswerReader::done() const {
    return stopped_ || (parser_->beast.is_done() && !is_too_long_);
}

bool AnswerReader::keeps_connection() const {
    return !stopped_ && done() && pending_.empty() && parser_->beast.keep_alive();
}

bool AnswerReader::put(std::string_view bytes) {
    using boost::beast::http::error;
    pending_.append(bytes);
    boost::system::error_code fault;
    while (!done() && !pending_.empty()) {
        auto& beast = parser_->beast;
        auto& body = beast.get().body();
        body.data = parser_->chunk.data();
        body.size = parser_->chunk.size();
        pending_.erase(0, beast.put(boost::asio::buffer(pending_.data(), pending_.size()), fault));
        if (!fault && beast.is_done() && beast.get().result_int() / 100 == 1) {
            parser_ = std::make_unique<Parser>();
            continue;
        }
        if (beast.is_header_done() && !took_head_) take_head();
        if (took_head_ && !take_body(parser_->chunk.size() - body.size)) return false;
        if (fault == error::need_more) return true;
        if (fault && fault != error::need_buffer) return false;
    }
    return true;
}

void AnswerReader::put_end() {
    boost::system::error_code fault;
    if (took_head_) parser_->beast.put_eof(fault);
}

void AnswerReader::take_head() {
    took_head_ = true;
    answer_.status = static_cast<int>(parser_->beast.get().result_int());
    for (const auto& field : parser_->beast.get())
        answer_.headers.push_back({std::string(field.name_string()), field.value()});
}

bool AnswerReader::take_body(std::size_t bytes) {
    const std::string_view piece(parser_->chunk.data(), bytes);
    if (take_ && answer_.status / 100 == 2) {
        if (!piece.empty()) stopped_ = !take_(piece);
        return true;
    }
    answer_.body.append(piece);
    is_too_long_ = answer_.body.size() > body_bytes_max_;
    return !is_too_long_;
}

}}  // namespace keyledger::http
