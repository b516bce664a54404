#pragma once
// A file of any size, or standard input, read from its beginning on.

#include "ledger/base/text_decoder.hpp"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace http {

class InputFile {
public:
    explicit InputFile(std::string name);  // "-": standard input
    // A file in memory. Reading fails once `is_abandoned` is set. Both outlive it.
    InputFile(std::string_view bytes, const std::atomic<bool>& is_abandoned)
        : descriptor_(-1), begin_(0), held_(bytes), unread_(bytes), is_abandoned_(&is_abandoned) {}
    ~InputFile();
    InputFile(const InputFile&) = delete;
    InputFile& operator=(const InputFile&) = delete;

    const std::string& name() const { return name_; }
    // Why it can't be read; empty if it can.
    const std::string& problem() const { return problem_; }
    // Set if the problem is that a TextFile found it invalid in its encoding.
    const std::optional<EncodingFault>& encoding_fault() const { return encoding_fault_; }
    void refuse(const EncodingFault& fault);
    // 0: nobody knows.
    std::uint64_t bytes() const;
    // Appends at most `bytes_max`; false at the end and when it can't be read.
    bool read(std::string& out, std::size_t bytes_max);
    // What comes next, some KiB of it or up to the end; it is still to be read.
    std::string_view peek();
    // Makes sure that `rewind` works: what comes through a pipe is copied to a temporary file.
    // False, with a problem, where that fails.
    bool keep();
    bool can_rewind() const { return begin_ >= 0; }
    // Back to where it began.
    void rewind();
    // Makes a read that waits for a pipe, and all later ones, return false. Any thread.
    void cancel() { is_cancelled_ = true; }

private:
    bool fill(std::string& out, std::size_t bytes_max);
    void fail();

    std::string name_;
    int descriptor_;
    std::int64_t begin_ = -1;  // -1: it can't be read twice
    std::string ahead_;        // was read from the descriptor, and is still to be given
    std::string problem_;
    std::optional<EncodingFault> encoding_fault_;
    std::atomic<bool> is_cancelled_ = false;
    std::string_view held_, unread_;
    const std::atomic<bool>* is_abandoned_ = nullptr;  // null unless the file is in memory
};

// The text of a file, as a TextDecoder gives it. It ends at the first fault, which becomes the
// problem of the file. The file outlives it.
class TextFile {
public:
    explicit TextFile(InputFile& file, std::string encoding = {},
                      BadBytes bad_bytes = BadBytes::refused)
        : file_(file), encoding_(std::move(encoding)), bad_bytes_(bad_bytes) {}

    // Appends at most `bytes_max`; false at the end and when the file can't be read.
    bool read(std::string& out, std::size_t bytes_max);
    // The first KiB or so, before anything is read.
    std::string peek();
    // Reads to the end and rewinds. False if the file has a problem.
    bool check();
    void rewind();
    // Before anything is read: if CR alone ends the first lines, as on old Macs, it becomes LF.
    void accept_returns();

private:
    InputFile& file_;
    std::string encoding_;
    BadBytes bad_bytes_;
    bool ends_with_returns_ = false;
    TextDecoder decoder_{encoding_, bad_bytes_};
    std::string bytes_, text_;  // `text_` waits to be read from `begin_` on
    std::size_t begin_ = 0;
    bool at_end_ = false;
};

}}  // namespace keyledger::http
