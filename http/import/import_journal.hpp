#pragma once
// How far an import is, so that another run can go on.

#include "http/calls/call_failure.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace keyledger { inline namespace http {

struct ImportState {
    std::string workspace;
    std::uint64_t offset = 0;   // bytes of the file whose keys are all there
    std::uint64_t lines = 0;    // lines in them
    std::uint64_t keys = 0;     // keys in them that were made
    std::uint64_t skipped = 0;  // and that were there before
    std::string sha256;         // of these bytes, in hexadecimal
    std::uint64_t ended = 0;    // rows that were left out because their keys have ended
    std::string flags{};        // how values were read; empty in an older version's file
    friend bool operator==(const ImportState&, const ImportState&) = default;
};

class ImportJournal {
public:
    ImportJournal() = default;
    ImportJournal(const ImportJournal&) = delete;
    ImportJournal& operator=(const ImportJournal&) = delete;
    virtual ~ImportJournal() = default;

    virtual std::string name() const = 0;  // for messages
    // What an earlier run of the same import has saved, if any.
    virtual Called<std::optional<ImportState>> load() = 0;
    virtual Called<> save(ImportState state) = 0;
    virtual void remove() = 0;
};

}}  // namespace keyledger::http
