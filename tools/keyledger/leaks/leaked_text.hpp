#pragma once
// What stands in files in which tokens leaked: lists of tokens and digests, and any other text.

#include "http/text/input_file.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/values/token_finder.hpp"
#include "tools/keyledger/leaks/scanner_report.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

// What a line stands for, if no key has any token in it.
enum class LineForm : std::uint8_t {
    token,      // nothing but one word, which must be a token
    word,       // a short one: a token in a list, but a command in a shell's history
    text,       // of which a token may be a part
    malformed,  // meant to be a token or digest, but can't be one
    digest,     // nothing but a digest
};

struct LeakedLine {
    std::uint64_t number = 0;  // from 1 on
    LineForm form = LineForm::text;
    bool is_of_report = false;  // then its digests may be those of images and files
    // Of what is a token for sure, by its checksum, or was given as a digest.
    std::vector<Digest> certain;
    // Of what may be a token: first of the whole line, if that is short enough.
    std::vector<Digest> possible;
    // The same as texts: the tokens among `certain`, and a word for each of `possible`.
    std::vector<std::string> minted, words;
    std::vector<TokenStub> stubs;
    std::vector<DerivedClaims> derived;  // as the tokens state them, unverified
};

LeakedLine read_leaked_line(std::string_view line);

// No token has blanks, and JSON can't carry what is not UTF-8.
bool can_be_sent(std::string_view word);

// Reads a file line by line in little memory. Empty lines are left out. A line that is very long
// comes in several pieces of the same number.
class LeakedText {
public:
    // `file` outlives it. Tokens are ASCII, so the bytes around them may be anything.
    explicit LeakedText(InputFile& file) : text_(file, {}, BadBytes::kept) {}

    std::optional<LeakedLine> next();
    ScannerReport& report() { return report_; }

private:
    // The next line, or the next piece of one; nothing at the end.
    std::optional<std::string_view> take_line();

    TextFile text_;
    ScannerReport report_;
    std::string buffer_;
    std::size_t begin_ = 0;
    bool at_end_ = false;
    bool ends_line_ = true;  // the last piece that was taken
    char line_end_ = '\n';   // or CR, in a file that begins with no other
    std::uint64_t number_ = 0;
};

// A set in fixed room, which forgets when it fills: words come again and again in a log.
class RecentDigests {
public:
    bool holds(const Digest& digest) const { return slots_[slot(digest)] == mark(digest); }
    void add(const Digest& digest) { slots_[slot(digest)] = mark(digest); }

private:
    static std::uint64_t mark(const Digest& digest) { return load_u64(view_of(digest)); }
    std::size_t slot(const Digest& digest) const { return mark(digest) % slots_.size(); }

    std::vector<std::uint64_t> slots_ = std::vector<std::uint64_t>(std::size_t{1} << 20);
};

}}  // namespace keyledger::tools
