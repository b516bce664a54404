#include "http/import/import_batches.hpp"

#include "http/import/import_cells.hpp"
#include "http/import/import_item.hpp"
#include "http/text/json_build.hpp"
#include "ledger/base/sha256.hpp"
#include "tests/support/temporary_directory.hpp"

#include <catch2/catch.hpp>
#include <unistd.h>

#include <array>
#include <thread>

namespace keyledger { namespace {

std::string key_lines(std::size_t count) {
    std::string text;
    for (std::size_t i = 0; i < count; ++i)
        text += R"({"digest":"sha256:)" + std::to_string(i) + "\"}\n";
    return text;
}

struct BatchedFile {
    explicit BatchedFile(const std::string& path) : file(path) {}

    ImportOptions options{.workspace = "w", .reason = "why", .idempotency_prefix = "import"};
    InputFile file;
    TextFile text{file};
    ImportFormat format;
    Sha256 digest;
    ImportBatches batches{options, file, text, format, digest, {}};
};

TEST_CASE("a batch that was prepared ahead has its own offset, digest and idempotency key") {
    const TemporaryDirectory directory;
    const std::string first = key_lines(import_items_max), all = key_lines(import_items_max + 1);
    BatchedFile import(directory.write("keys", all));
    CHECK(import.batches.next().sha256 == to_hex(view_of(sha256(first))));
    const ImportBatch last = import.batches.next();
    CHECK(last.part.is_last);
    CHECK(last.sha256 == to_hex(view_of(sha256(all))));
    CHECK(last.call.body == R"({"items":[{"digest":"sha256:10000"}],"reason":"why"})");
    const Digest key = sha256("w\n" + std::to_string(first.size()) + "\n" + last.call.body);
    CHECK(last.call.headers.back().value == "import-" + to_hex(view_of(key)));
}

TEST_CASE("an import that fails does not wait for a pipe that stays open") {
    std::array<int, 2> ends{};
    REQUIRE(::pipe(ends.data()) == 0);
    const std::string text = key_lines(import_items_max + 1);
    ssize_t written = 0;
    std::thread producer([&] { written = ::write(ends[1], text.data(), text.size()); });
    CHECK(BatchedFile("/dev/fd/" + std::to_string(ends[0])).batches.next().left.size() ==
          import_items_max);
    producer.join();
    CHECK(written == static_cast<ssize_t>(text.size()));
    for (const int end : ends) ::close(end);
}

TEST_CASE("the values of a row are counted as a parser would count them") {
    JsonValue defaults = json_object();
    add_member(defaults, "scopes", json_array({"x", "y"}));
    ImportFormat format({.defaults = defaults});
    format.read("digest,name,scopes,metadata,expires", 1);
    for (const char* cells : {",,,,", ",n,{},{},never", R"(,n,"{a,b; c}",,2030-01-01)",
                              R"(,,"[""a"",""b""]","{""a"":[1,2]}",)", ",,[a,,"}) {
        INFO(cells);
        const ImportRow row = format.read(std::string(64, 'a') + cells, 2);
        CHECK(row.values == values_in(parse_answer(row.item).value()));
    }
}

TEST_CASE("quotes open a cell only after blanks, and nothing of the previous row stays") {
    using Cells = std::vector<std::string>;
    const std::pair<std::string, Cells> rows[] = {
        {R"(a, "b,""c" d,e"f,")", {"a", "b,\"c d", "e\"f", ""}},
        {R"(" " "a,b","c" "d,e")", {"a,b", "c \"d", "e\""}},
        {R"( NULL ,"\N",""""," a ",)", {"", "", "\"", "a", ""}},
        {R"("a,b)", {"a,b"}},
        {"", {""}}};
    Cells cells;
    for (const auto& [row, expected] : rows) {
        split_cells(row, ',', cells);
        CHECK(cells == expected);
    }
}

}}  // namespace keyledger
