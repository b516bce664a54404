#pragma once
// Prepares the next request of an import on another thread, while the current one is in flight.

#include "http/client/http_call.hpp"
#include "http/import/import_cutter.hpp"
#include "http/import/import_journal.hpp"
#include "http/import/import_options.hpp"
#include "http/text/input_file.hpp"
#include "ledger/base/sha256.hpp"

#include <cstddef>
#include <cstdint>
#include <future>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

struct ImportBatch {
    ImportPart part;
    std::string read_problem;       // why the file can't be read; nothing below is set then
    std::uint64_t begin = 0;        // the part's offset in the file
    std::vector<std::size_t> left;  // the items that are to be sent
    HttpCall call;                  // of those items
    std::string sha256;             // of the file up to the part's end
};

// The request for the items in `batch.left`.
HttpCall import_call(const ImportOptions& options, const ImportBatch& batch);
// The digests of those items; empty for one that has none.
std::vector<std::string> digests_left(const ImportBatch& batch);

// All arguments outlive it. Until it has returned its last batch or is destroyed, another thread
// uses `text`, `format` and `digest`, and reads `file`.
class ImportBatches {
public:
    // `digest` has the bytes before `state.offset`, where `text` goes on.
    ImportBatches(const ImportOptions& options, InputFile& file, TextFile& text,
                  ImportFormat& format, Sha256& digest, const ImportState& state);
    // Does not wait for more input from a pipe.
    ~ImportBatches();
    ImportBatches(const ImportBatches&) = delete;
    ImportBatches& operator=(const ImportBatches&) = delete;

    // Not to be called after a batch that is the last or has a problem.
    ImportBatch next();

private:
    ImportBatch prepare();

    const ImportOptions& options_;
    InputFile& file_;
    Sha256& digest_;
    ImportCutter cutter_;
    std::uint64_t offset_;
    std::future<ImportBatch> pending_;  // last, since its destructor joins the thread
};

}}  // namespace keyledger::http
