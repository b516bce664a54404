#pragma once
// Cuts a file of keys to import into calls that the server takes.

#include "http/import/import_format.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// Where a cut is allowed to be: where the file is read again, it falls on the same places.
struct ImportPart {
    std::string items;                 // the objects, with commas between them
    std::vector<std::size_t> begins;   // of each object, in these bytes
    std::vector<std::uint64_t> lines;  // the line where each begins, from 1
    std::uint64_t offset = 0;          // bytes of the file up to its end
    std::uint64_t lines_end = 0;       // lines up to its end
    std::string read;                  // the bytes of the file that it is of
    std::uint64_t ended = 0;           // keys that were revoked where they were made, left out
    std::uint64_t lacks_scopes = 0;    // the first line of a key that does (ImportRow); 0: none
    std::string problem;   // "LINE: what is wrong" of a bad line; the part is not to be sent
    bool is_last = false;  // nothing follows

    // The object at `index`.
    std::string_view item(std::size_t index) const;
};

// For one thread at a time. The source and the format outlive it.
class ImportCutter {
public:
    // Appends some bytes to its argument; returns false at the end, and when it can't be read.
    using Source = std::function<bool(std::string&)>;
    // `offset` and `lines` are what was read of the file before.
    ImportCutter(Source source, ImportFormat& format, std::uint64_t offset = 0,
                 std::uint64_t lines = 0);

    // The next call's part; empty (no lines) at the end.
    ImportPart next();

private:
    const ImportBounds& bounds() const { return format_.plan().choices().bounds; }
    bool fill();
    bool take_record(ImportPart& part);

    Source source_;
    ImportFormat& format_;
    std::string buffer_;
    std::size_t begin_ = 0;  // of what was not taken yet, in the buffer
    std::size_t end_ = 0;    // of the next record
    bool at_end_ = false;
    std::uint64_t offset_, lines_;
    std::size_t values_ = 0;  // of the part that is being made
    std::size_t items_capacity_ = 0, read_capacity_ = 0;  // for the next part
};

}}  // namespace keyledger::http
