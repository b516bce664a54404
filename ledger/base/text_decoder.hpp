#pragma once
// Text files as people save them, as UTF-8.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace keyledger { inline namespace ledger {

// Takes the bytes of one file as they come. A byte-order mark at its beginning is dropped, and
// UTF-16 becomes UTF-8, also where it has no such mark; what is neither stays as it is.
class TextDecoder {
public:
    // Appends to `out` what the bytes say; up to three of them may wait for those that follow.
    void decode(std::string_view bytes, std::string& out);
    // The file ends here.
    void finish(std::string& out);

private:
    enum class Encoding : std::uint8_t { unknown, as_it_is, utf16_little, utf16_big };

    void recognise(bool at_end);
    void decode_units(std::string& out);
    void append_unit(std::uint32_t unit, std::string& out);

    Encoding encoding_ = Encoding::unknown;
    std::string waiting_;
    std::uint32_t high_surrogate_ = 0;  // 0: none waits for its other half
};

// A whole file's text.
std::string decoded_text(std::string_view bytes);

}}  // namespace keyledger::ledger
