#include "tools/keyledger/input/read_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <deque>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

FileText too_long(std::size_t limit, const char* unit) {
    return {.text = {},
            .problem = "longer than " + std::to_string(limit) + " " + unit,
            .is_too_long = true};
}

// 0 for a pipe or a device, whose length shows only by reading it.
std::size_t known_bytes_left(int descriptor) {
    struct stat status {};
    if (::fstat(descriptor, &status) != 0 || !S_ISREG(status.st_mode)) return 0;
    const off_t at = ::lseek(descriptor, 0, SEEK_CUR);
    return at >= 0 && at < status.st_size ? static_cast<std::size_t>(status.st_size - at) : 0;
}

}  // namespace

FileText read_file(const std::string& path, std::size_t bytes_max, TextDecoder decoder) {
    const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (descriptor < 0) return {.text = {}, .problem = std::strerror(errno)};
    FileText result = read_descriptor(descriptor, bytes_max, std::move(decoder));
    ::close(descriptor);
    return result;
}

FileText read_descriptor(int descriptor, std::size_t bytes_max, TextDecoder decoder) {
    if (known_bytes_left(descriptor) > bytes_max) return too_long(bytes_max, "bytes");
    // One growing string would need three times the limit before the limit is reached.
    std::deque<std::string> pieces;
    std::array<char, 65536> buffer;
    std::size_t bytes = 0;
    while (const ssize_t count = ::read(descriptor, buffer.data(), buffer.size())) {
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return {.text = {}, .problem = std::strerror(errno)};
        bytes += pieces.emplace_back(buffer.data(), static_cast<std::size_t>(count)).size();
        if (bytes > bytes_max) return too_long(bytes_max, "bytes");
    }
    FileText result;
    result.text.reserve(bytes);
    for (; !pieces.empty(); pieces.pop_front()) decoder.decode(pieces.front(), result.text);
    decoder.finish(result.text);
    if (const auto& fault = decoder.fault())
        return {.text = {}, .problem = fault->text(), .is_invalid = true};
    return result;
}

FileText within_line_limit(FileText list) {
    constexpr std::size_t lines_max = 10'000'000;  // 256 MiB have room for fewer key IDs
    std::size_t lines = 0;
    bool is_in_line = false;
    for (const char byte : list.text) {
        const bool ends_line = byte == '\n' || byte == '\r';
        if (!ends_line && !is_in_line && ++lines > lines_max) return too_long(lines_max, "lines");
        is_in_line = !ends_line;
    }
    return list;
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
