#pragma once
// Writes a list of statements piece by piece.

#include "projections/statements/statement_search.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace keyledger { inline namespace http {

class StatementWriter {
public:
    explicit StatementWriter(const WorkspaceDocument& workspace);

    static std::string head() { return R"({"items":[)"; }
    void add(std::string& out, const FoundStatement& found);
    void finish(std::string& out, std::uint64_t seq, std::optional<Timestamp> ended_until) const;

private:
    std::vector<std::string> environments_, meters_;
    std::uint64_t count_ = 0;
};

}}  // namespace keyledger::http
