#include "tools/keyledger/input/client_secret.hpp"

#include "ledger/base/filled_lines.hpp"
#include "tools/keyledger/input/read_file.hpp"

namespace keyledger { inline namespace tools {

Result<ClientSecretFile, std::string> read_client_secret_file(const std::string& path) {
    const FileText read = read_file(path, token_file_bytes_max);
    if (read.is_invalid) return "can't be read: " + read.problem;
    if (!read.problem.empty()) return "is missing, unreadable or larger than 4 KiB";
    const std::vector<NumberedLine> lines = numbered_lines(read.text);
    ClientSecretFile file;
    if (!lines.empty()) file.secret = lines[0].text;
    if (lines.size() > 1) file.issuer = lines[1].text;
    const bool is_url =
        (file.issuer.starts_with("https://") || file.issuer.starts_with("http://")) &&
        file.issuer.find_first_of(" \t") == std::string::npos;
    // Appending the issuer to a file without a final line break puts both on one line.
    const bool is_joined = file.secret.find("://") != std::string::npos && file.issuer.empty();
    if (lines.empty() || lines.size() > 2 || is_joined || !(is_url || file.issuer.empty()))
        return "must have one line with the secret, and may add one with its issuer";
    return file;
}

}}  // namespace keyledger::tools
