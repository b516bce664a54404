#pragma once
// Where reports go: standard output, or files of a new directory, each with its SHA-256.

#include "http/reports/report_runs.hpp"
#include "ledger/base/sha256.hpp"

#include <cstdint>
#include <cstdio>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace tools {

// A resource. What can't be written is said, once, and false from then on.
class ReportOutput final : public ProofFile {
public:
    ReportOutput();  // standard output
    // A new file, for its owner alone. Error messages name `command`.
    explicit ReportOutput(const std::string& path, std::string command = "audit report");

    bool write(std::string_view text) override;
    // Writes out what waits; a file is whole then.
    bool finish();
    // Empties the file. Not for standard output.
    bool start_over() override;
    bool has_failed() const { return has_failed_; }

    std::string sha256() const { return to_hex(view_of(digest_.so_far())); }
    std::uint64_t bytes() const { return bytes_; }

private:
    struct Close {
        void operator()(std::FILE* file) const { std::fclose(file); }
    };
    bool flush();
    bool fail();

    std::string command_;
    std::string path_;  // empty: standard output
    std::unique_ptr<std::FILE, Close> file_;
    std::string waiting_;
    Sha256 digest_;
    std::uint64_t bytes_ = 0;
    bool has_failed_ = false;
};

}}  // namespace keyledger::tools
