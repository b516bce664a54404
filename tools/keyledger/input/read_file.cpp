#include "tools/keyledger/input/read_file.hpp"

#include "ledger/base/text_decoder.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

namespace keyledger { inline namespace tools {

FileText read_file(const std::string& path, std::size_t bytes_max) {
    const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (descriptor < 0) return {.text = {}, .problem = std::strerror(errno)};
    FileText result = read_descriptor(descriptor, bytes_max);
    ::close(descriptor);
    return result;
}

FileText read_descriptor(int descriptor, std::size_t bytes_max) {
    FileText result;
    std::array<char, 4096> buffer;
    while (true) {
        const ssize_t count = ::read(descriptor, buffer.data(), buffer.size());
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return {.text = {}, .problem = std::strerror(errno)};
        if (count == 0) {
            result.text = decoded_text(result.text);
            return result;
        }
        result.text.append(buffer.data(), static_cast<std::size_t>(count));
        if (result.text.size() > bytes_max) {
            return {.text = {},
                    .problem = "longer than " + std::to_string(bytes_max) + " bytes",
                    .is_too_long = true};
        }
    }
}

FileText read_token_file(const std::string& path) {
    FileText read = path == "-" ? read_descriptor(STDIN_FILENO, token_file_bytes_max)
                                : read_file(path, token_file_bytes_max);
    read.text = trimmed_token(read.text);
    return read;
}

std::string trimmed_token(std::string_view text) {
    constexpr std::string_view white = " \t\r\n";
    std::string token = decoded_text(text);
    token.erase(0, std::min(token.find_first_not_of(white), token.size()));
    token.erase(token.find_last_not_of(white) + 1);
    return token;
}

}}  // namespace keyledger::tools
