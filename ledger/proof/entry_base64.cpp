#include "ledger/proof/entry_base64.hpp"

#include <openssl/evp.h>

#include <cstddef>

namespace keyledger { inline namespace ledger {

void append_entry_base64(std::string& out, std::string_view bytes) {
    const std::size_t begin = out.size();
    // OpenSSL ends its output with a NUL.
    out.resize(begin + (bytes.size() + 2) / 3 * 4 + 1);
    EVP_EncodeBlock(reinterpret_cast<unsigned char*>(&out[begin]),
                    reinterpret_cast<const unsigned char*>(bytes.data()),
                    static_cast<int>(bytes.size()));
    out.pop_back();
}

std::optional<std::string> entry_from_base64(std::string_view text) {
    if (text.empty()) return std::string();
    if (text.size() % 4 != 0) return {};
    std::string bytes(text.size() / 4 * 3, '\0');
    if (EVP_DecodeBlock(reinterpret_cast<unsigned char*>(bytes.data()),
                        reinterpret_cast<const unsigned char*>(text.data()),
                        static_cast<int>(text.size())) < 0)
        return {};
    if (text.ends_with('=')) bytes.pop_back();
    if (text.ends_with("==")) bytes.pop_back();
    // OpenSSL tolerates blanks, misplaced padding and stray bits.
    std::string canonical;
    append_entry_base64(canonical, bytes);
    if (canonical != text) return {};
    return bytes;
}

}}  // namespace keyledger::ledger
