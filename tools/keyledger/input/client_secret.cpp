#include "tools/keyledger/input/client_secret.hpp"

#include "tools/keyledger/input/read_file.hpp"

#include <algorithm>

namespace keyledger { inline namespace tools {

Result<ClientSecretFile, std::string> read_client_secret_file(const std::string& path) {
    const FileText read = read_file(path, token_file_bytes_max);
    if (!read.problem.empty()) return "is missing, unreadable or larger than 4 KiB";
    const std::string text = trimmed_token(read.text);
    const std::size_t end = std::min(text.find_first_of("\r\n"), text.size());
    ClientSecretFile file{.secret = trimmed_token(text.substr(0, end)),
                          .issuer = trimmed_token(text.substr(end))};
    const bool is_url =
        (file.issuer.starts_with("https://") || file.issuer.starts_with("http://")) &&
        file.issuer.find_first_of(" \t\r\n") == std::string::npos;
    // Appending the issuer to a file without a final line break puts both on one line.
    const bool is_joined = file.secret.find("://") != std::string::npos && file.issuer.empty();
    if (file.secret.empty() || is_joined || !(is_url || file.issuer.empty()))
        return "must have one line with the secret, and may add one with its issuer";
    return file;
}

}}  // namespace keyledger::tools
