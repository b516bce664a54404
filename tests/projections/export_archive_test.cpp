// Exports that go on from earlier ones, of a ledger whose old details were removed.

#include "ledger/log/export_archive.hpp"

#include "ledger/log/tree_rows.hpp"
#include "ledger/stored/removed_event.hpp"
#include "projections/integrity/hidden_changes.hpp"
#include "projections/integrity/verify_export.hpp"
#include "tests/support/pruned_history.hpp"
#include "tests/support/temporary_directory.hpp"

#include <catch2/catch.hpp>

#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

namespace keyledger {
namespace {

namespace fs = std::filesystem;

class Exporter {
public:
    explicit Exporter(const EventLog& log, bool allows_removed = false)
        : log_(log), allows_removed_(allows_removed) {}

    // What is wrong; nothing if all that the log holds is there and verifies.
    std::string write(const std::string& to, const std::optional<std::string>& archive = {}) const {
        const TreeHead tree = stored_range(log_, log_.next_seq())->head();
        const std::vector<VerifierKey> keys{signer_.verifier()};
        const auto checkpoint = open_checkpoint(to_text(sign_checkpoint(tree, signer_)), keys);
        if (const auto written =
                write_export(log_, *checkpoint, keys, {to, archive, allows_removed_});
            !written)
            return written.error().what;
        return wrong_with(to);
    }
    static std::string wrong_with(const std::string& directory) {
        const auto flaw = verify_export(directory, {}).found.wrong;
        return flaw ? to_text(*flaw) : "";
    }

private:
    static SignerKey make_signer() {
        SeededRandom random(5);
        return SignerKey::generate("log.example/export", random);
    }

    const EventLog& log_;
    const bool allows_removed_;
    const SignerKey signer_ = make_signer();
};

// Every file, with all that a change would change.
std::map<std::string, std::pair<std::string, fs::file_time_type>> contents(const std::string& in) {
    std::map<std::string, std::pair<std::string, fs::file_time_type>> files;
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator(in)) {
        if (!entry.is_regular_file()) continue;
        std::ostringstream bytes;
        bytes << std::ifstream(entry.path(), std::ios::binary).rdbuf();
        files[entry.path().string()] = {bytes.str(), entry.last_write_time()};
    }
    return files;
}

void grow(PrunedHistory& ledger) {
    const std::uint64_t end = ledger.history.log.next_seq() + 600;
    while (ledger.history.log.next_seq() < end) ledger.steps(20);
}

}  // namespace

TEST_CASE("an archive that is extended before each removal has all events") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    const TemporaryDirectory directory;
    PrunedHistory ledger(seed);
    const Exporter exporter(ledger.history.log);
    std::string archive;
    for (const char* const name : {"1", "2", "3"}) {
        grow(ledger);
        const std::string next = directory.file(name);
        if (archive.empty()) {
            REQUIRE(exporter.write(next) == "");
        } else {
            const auto before = contents(archive);
            REQUIRE(exporter.write(next, archive) == "");
            CHECK(contents(archive) == before);
            CHECK(fs::hard_link_count(next + "/tile/entries/000") == 2);
            fs::remove_all(archive);
            CHECK(Exporter::wrong_with(next) == "");
        }
        archive = next;
        ledger.end_day();
        ledger.summarize();
        REQUIRE(ledger.remove());
    }
    CHECK(exporter.write(directory.file("4")).find("use --archive") != std::string::npos);
    CHECK_FALSE(fs::exists(directory.file("4.partial")));
}

TEST_CASE("a partial export keeps all that earlier exports have") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    const TemporaryDirectory directory;
    const std::string old = directory.file("old"), gap = directory.file("gap"),
                      next = directory.file("next");
    PrunedHistory ledger(seed);
    const Exporter exporter(ledger.history.log, true);
    const auto prune = [&] {
        ledger.end_day();
        ledger.summarize();
        ledger.seal();
        REQUIRE(ledger.remove());
    };
    const auto hashes_in = [](const std::string& place) {
        return verify_export(place, {}).found.removals.front().events;
    };
    grow(ledger);
    REQUIRE(exporter.write(old) == "");
    CHECK(fs::exists(old + "/manifest.json"));
    const std::uint64_t archived = ledger.history.log.next_seq();
    grow(ledger);
    prune();
    std::uint64_t lost = 0;
    for (const ReplacedEvent& event : ledger.deleted)
        if (event.seq >= archived) ++lost;
    grow(ledger);
    REQUIRE(exporter.write(gap, old) == "");
    CHECK(hashes_in(gap) == lost);
    prune();
    CHECK(Exporter(ledger.history.log).write(next, gap).find("is a partial") != std::string::npos);
    REQUIRE(exporter.write(next, gap) == "");
    CHECK(hashes_in(next) == lost);
}

TEST_CASE("a hash that neither its stream nor a seal follows may be a change of a key") {
    const PrunedHistory ledger(1);
    for (const StreamKind kind : {StreamKind::uses, StreamKind::audit}) {
        Envelope envelope;
        envelope.stream.kind = kind;
        HiddenChangeCheck check;
        CHECK(check.finish(ledger.history.log).has_value());
        check.add(removed_form(envelope, {}));
        CHECK_FALSE(check.finish(ledger.history.log).has_value());
    }
}

TEST_CASE("an archive must be whole, of the same ledger, and new enough") {
    const std::uint64_t seed = test_seed();
    INFO("KEYLEDGER_TEST_SEED=" << seed);
    const TemporaryDirectory directory;
    const std::string old = directory.file("old"), other = directory.file("other"),
                      next = directory.file("next");
    PrunedHistory ledger(seed), another(seed + 100);
    const Exporter exporter(ledger.history.log);
    grow(another);
    REQUIRE(Exporter(another.history.log).write(other) == "");
    grow(ledger);
    REQUIRE(exporter.write(old) == "");
    CHECK(exporter.write(next, directory.file("nowhere")).find("not a complete export") !=
          std::string::npos);
    grow(ledger);
    grow(ledger);
    CHECK(exporter.write(next, other).find("another ledger") != std::string::npos);
    ledger.summarize();
    REQUIRE(ledger.remove());
    CHECK(exporter.write(next, old).find("use a later export") != std::string::npos);
    CHECK_FALSE(fs::exists(next));
}

TEST_CASE("an archive with a tile that is missing or cut short is not taken") {
    const TemporaryDirectory directory;
    const std::string old = directory.file("old"), next = directory.file("next");
    PrunedHistory ledger(1);
    const Exporter exporter(ledger.history.log);
    grow(ledger);
    REQUIRE(exporter.write(old) == "");
    grow(ledger);
    for (const char* const tile : {"/tile/entries/001", "/tile/0/000"}) {
        const std::string file = old + tile;
        fs::rename(file, directory.file("kept"));
        CHECK(exporter.write(next, old).find(tile) != std::string::npos);
        std::ofstream(file) << "cut";
        CHECK(exporter.write(next, old).find("incomplete") != std::string::npos);
        fs::rename(directory.file("kept"), file);
    }
    CHECK(exporter.write(next, old) == "");
}

TEST_CASE("what a killed export has left gives way, and other files don't") {
    const TemporaryDirectory directory;
    const std::string next = directory.file("next");
    PrunedHistory ledger(1);
    const Exporter exporter(ledger.history.log);
    fs::create_directories(next + ".partial/tile/entries");
    std::ofstream(next + ".partial/tile/entries/000") << "half of it";
    CHECK(exporter.write(next) == "");
    const std::string second = directory.file("second");
    fs::create_directories(second + ".partial");
    std::ofstream(second + ".partial/notes") << "of somebody";
    CHECK(exporter.write(second).find("another file, notes") != std::string::npos);
    CHECK(fs::exists(second + ".partial/notes"));
}

}  // namespace keyledger
