#include "http/text/input_file.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>
#include <utility>

namespace keyledger { inline namespace http {

InputFile::InputFile(std::string name)
    : name_(std::move(name)),
      descriptor_(std::string_view(name_) == "-" ? STDIN_FILENO
                                                 : ::open(name_.c_str(), O_RDONLY | O_CLOEXEC)) {
    if (descriptor_ < 0) fail();
    begin_ = ::lseek(descriptor_, 0, SEEK_CUR);
}

InputFile::~InputFile() {
    if (descriptor_ > STDIN_FILENO) ::close(descriptor_);
}

std::uint64_t InputFile::bytes() const {
    struct stat status {};
    const bool known = ::fstat(descriptor_, &status) == 0 && S_ISREG(status.st_mode);
    return known ? static_cast<std::uint64_t>(status.st_size) : 0;
}

// The first failure is the cause: reading a file that didn't open fails too.
void InputFile::fail() {
    if (problem_.empty()) problem_ = std::strerror(errno);
}

void InputFile::refuse(const EncodingFault& fault) {
    encoding_fault_ = fault;
    problem_ = fault.text();
}

bool InputFile::read(std::string& out, std::size_t bytes_max) {
    if (ahead_.empty()) return fill(out, bytes_max);
    const std::size_t count = std::min(bytes_max, ahead_.size());
    out.append(ahead_, 0, count);
    ahead_.erase(0, count);
    return true;
}

std::string_view InputFile::peek() {
    constexpr std::size_t enough = 4096;
    while (ahead_.size() < enough && fill(ahead_, enough)) {
    }
    return ahead_;
}

bool InputFile::keep() {
    if (can_rewind()) return true;
    // It has no name, so that it is gone when this program is.
    const std::unique_ptr<std::FILE, int (*)(std::FILE*)> copy(std::tmpfile(), std::fclose);
    std::string bytes;
    while (copy && read(bytes, SIZE_MAX)) {
        if (std::fwrite(bytes.data(), 1, bytes.size(), copy.get()) != bytes.size()) break;
        bytes.clear();
    }
    if (!problem_.empty()) return false;
    const bool is_whole = copy && bytes.empty() && std::fflush(copy.get()) == 0;
    const int descriptor = is_whole ? ::fcntl(::fileno(copy.get()), F_DUPFD_CLOEXEC, 3) : -1;
    if (descriptor < 0) {
        fail();
        problem_ += " (while copying it to the temporary directory)";
        return false;
    }
    if (descriptor_ > STDIN_FILENO) ::close(descriptor_);
    descriptor_ = descriptor;
    begin_ = 0;
    rewind();
    return true;
}

void InputFile::rewind() {
    ahead_.clear();
    unread_ = held_;
    if (!is_abandoned_ && ::lseek(descriptor_, begin_, SEEK_SET) < 0) fail();
}

bool InputFile::fill(std::string& out, std::size_t bytes_max) {
    std::array<char, 256 * 1024> buffer;
    if (is_abandoned_) {
        if (*is_abandoned_) problem_ = "nobody waits for the result";
        const std::string_view piece = unread_.substr(0, std::min(bytes_max, buffer.size()));
        unread_.remove_prefix(piece.size());
        out += piece;
        return !piece.empty() && problem_.empty();
    }
    constexpr int cancel_check_ms = 100;
    while (!is_cancelled_) {
        pollfd input{descriptor_, POLLIN, 0};
        const int ready = descriptor_ < 0 ? 1 : ::poll(&input, 1, cancel_check_ms);
        if (ready == 0 || (ready < 0 && errno == EINTR)) continue;
        const ssize_t count =
            ::read(descriptor_, buffer.data(), std::min(bytes_max, buffer.size()));
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) fail();
        if (count <= 0) return false;
        out.append(buffer.data(), static_cast<std::size_t>(count));
        return true;
    }
    return false;
}

bool TextFile::read(std::string& out, std::size_t bytes_max) {
    while (begin_ == text_.size() && !at_end_) {
        text_.clear();
        begin_ = 0;
        bytes_.clear();
        at_end_ = !file_.read(bytes_, SIZE_MAX);
        at_end_ ? decoder_.finish(text_) : decoder_.decode(bytes_, text_);
        if (const auto& fault = decoder_.fault()) {
            if (file_.problem().empty()) file_.refuse(*fault);
            at_end_ = true;
        }
    }
    if (ends_with_returns_) std::ranges::replace(text_, '\r', '\n');
    const std::size_t count = std::min(bytes_max, text_.size() - begin_);
    out.append(text_, begin_, count);
    begin_ += count;
    return count > 0;
}

std::string TextFile::peek() {
    std::string text;
    TextDecoder(encoding_, bad_bytes_).decode(file_.peek(), text);
    return text;
}

void TextFile::accept_returns() {
    const std::string text = peek();
    ends_with_returns_ = !text.contains('\n') && text.find('\r') < text.size() - 1;
}

bool TextFile::check() {
    for (std::string piece; read(piece, SIZE_MAX);) piece.clear();
    if (!file_.problem().empty()) return false;
    rewind();
    return true;
}

void TextFile::rewind() {
    file_.rewind();
    decoder_ = TextDecoder(encoding_, bad_bytes_);
    text_.clear();
    begin_ = 0;
    at_end_ = false;
}

}}  // namespace keyledger::http
