// The habits no compiler checks. Every offender is reported, not only the first.

#include "tests/support/project_root.hpp"
#include "tests/support/project_sources.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

namespace keyledger {

namespace {

using Offences = std::vector<std::string>;
using Paths = std::set<std::string, std::less<>>;
using Texts = std::map<std::string, std::string>;  // by path

constexpr std::size_t columns_max = 100;

// Libraries that would make every file that includes a header slow to compile.
const std::vector<std::string> kept_out_of_headers{
    "rocksdb/", "capnp/", "kj/", "boost/beast", "boost/json", "simdjson", "spdlog/"};
const std::string allowed_in_headers = "spdlog/fwd.h";
// Headers in this folder may include Cap'n Proto, which makes them private to the folder.
const std::string codec_folder = "ledger/stored/";
const std::string generated_by_capnp = ".capnp.h";
const std::string generated_layout = "ledger/stored/event_layout.hpp";

// Put together here, so that this file does not find them in itself.
const std::vector<std::string> unfinished_words{std::string("TO") + "DO", std::string("FIX") + "ME",
                                                std::string("XX") + "X", std::string("HA") + "CK"};
const std::string sleep_call = std::string("this_thread") + "::sleep";

bool is_header(std::string_view path) {
    return path.ends_with(".hpp");
}

// How many characters of UTF-8: bytes that do not continue one.
std::size_t columns_of(std::string_view line) {
    return static_cast<std::size_t>(std::count_if(line.begin(), line.end(), [](char byte) {
        return (static_cast<unsigned char>(byte) & 0xc0) != 0x80;
    }));
}

bool in_word(char character) {
    return std::isalnum(static_cast<unsigned char>(character)) != 0 || character == '_';
}

bool has_word(std::string_view line, std::string_view word) {
    for (auto at = line.find(word); at != line.npos; at = line.find(word, at + 1)) {
        const std::size_t end = at + word.size();
        const bool begins = at == 0 || !in_word(line[at - 1]);
        const bool ends = end == line.size() || !in_word(line[end]);
        if (begins && ends) return true;
    }
    return false;
}

// Whatever the program says goes through one file, which escapes what could move a cursor.
const std::vector<std::string> ways_to_say{"printf", "fputs", "perror", "stdout",
                                           "stderr", "cout",  "cerr"};
const std::vector<std::string> may_say{"tools/keyledger/terminal/", "tools/bench/"};

bool says_by_itself(std::string_view path, std::string_view line) {
    const auto is_below = [path](const std::string& folder) { return path.starts_with(folder); };
    const auto has = [line](const std::string& word) { return has_word(line, word); };
    return path.starts_with("tools/") && std::none_of(may_say.begin(), may_say.end(), is_below) &&
           std::any_of(ways_to_say.begin(), ways_to_say.end(), has);
}

std::optional<std::size_t> layer_number_of(std::string_view path) {
    const auto layer = std::find(layers.begin(), layers.end(), path.substr(0, path.find('/')));
    if (layer == layers.end()) return std::nullopt;
    return static_cast<std::size_t>(layer - layers.begin());
}

bool is_kept_out_of_headers(std::string_view included) {
    if (included == allowed_in_headers) return false;
    if (included.ends_with(generated_by_capnp)) return true;
    return std::any_of(kept_out_of_headers.begin(), kept_out_of_headers.end(),
                       [&](const std::string& prefix) { return included.starts_with(prefix); });
}

bool is_capnp(std::string_view included) {
    return included.starts_with("capnp/") || included.starts_with("kj/") ||
           included.ends_with(generated_by_capnp);
}

// The codec's headers that include Cap'n Proto or the schema's layout, directly or indirectly.
Paths private_headers(const Texts& codec_headers) {
    Paths found{generated_layout};
    for (bool has_grown = true; has_grown;) {
        has_grown = false;
        for (const auto& [path, text] : codec_headers) {
            std::istringstream lines(text);
            for (std::string line; std::getline(lines, line);) {
                const auto include = include_of(line);
                if (include && (is_capnp(include->path) || found.contains(include->path)))
                    has_grown |= found.insert(path).second;
            }
        }
    }
    return found;
}

Texts headers_of_codec() {
    Texts texts;
    for (const auto& source : sources_of(codec_folder)) {
        const std::string path = source.lexically_relative(project_root()).generic_string();
        if (is_header(path)) texts[path] = contents_of(source);
    }
    return texts;
}

std::optional<std::string> offence_of_include(std::string_view path, const Include& include,
                                              const Paths& private_to_codec) {
    const bool is_in_codec = path.starts_with(codec_folder);
    const bool is_exempt = is_in_codec && is_capnp(include.path);
    if (is_header(path) && !is_exempt && is_kept_out_of_headers(include.path)) {
        return "belongs in a .cpp";
    }
    if (!is_in_codec && private_to_codec.contains(include.path)) {
        return "includes what belongs to the codec";
    }
    if (!include.quoted) return std::nullopt;
    const auto layer = layer_number_of(include.path);
    if (!layer) return "is not included from the root";
    if (*layer > layer_number_of(path)) return "includes against the arrow";
    return std::nullopt;
}

Offences offences_of_line(std::string_view path, std::string_view line,
                          const Paths& private_to_codec) {
    Offences offences;
    if (columns_of(line) > columns_max) offences.push_back("is too long");
    if (line.find('\t') != line.npos) offences.push_back("has a tab");
    if (line.ends_with(' ') || line.ends_with('\r')) offences.push_back("has trailing blanks");
    for (const std::string& word : unfinished_words) {
        if (has_word(line, word)) offences.push_back("says " + word);
    }
    if (says_by_itself(path, line)) offences.push_back("says something past the terminal");
    if (path.starts_with("tests/") && line.find(sleep_call) != line.npos) {
        offences.push_back("sleeps where it should wait for a condition");
    }
    if (const auto include = include_of(line)) {
        if (const auto offence = offence_of_include(path, *include, private_to_codec))
            offences.push_back(*offence);
    }
    return offences;
}

// What is wrong with a file of the project; `path` is relative to the root.
Offences offences_in(const std::string& path, const std::string& text,
                     const Paths& private_to_codec = {}) {
    Offences offences;
    std::istringstream lines(text);
    std::string line;
    std::size_t number = 0;
    while (std::getline(lines, line)) {
        ++number;
        for (const std::string& offence : offences_of_line(path, line, private_to_codec)) {
            offences.push_back(path + ":" + std::to_string(number) + " " + offence);
        }
    }
    if (!text.ends_with('\n')) offences.push_back(path + " does not end in a newline");
    if (is_header(path) && !text.starts_with("#pragma once\n")) {
        offences.push_back(path + " does not begin with #pragma once");
    }
    return offences;
}

// A source begins with its own header, which proves that the header is complete.
Offences offences_of_first_include(const std::string& path, const std::string& text,
                                   bool has_own_header) {
    if (!path.ends_with(".cpp") || !has_own_header) return {};
    const std::string own = path.substr(0, path.size() - 4) + ".hpp";
    std::istringstream lines(text);
    std::string line;
    while (std::getline(lines, line)) {
        const auto include = include_of(line);
        if (!include) continue;
        if (include->path == own) return {};
        break;
    }
    return {path + " does not include its own header first"};
}

// The constants that a file defines outside of its functions and classes.
std::vector<std::string> constants_of(const std::string& text) {
    std::vector<std::string> names;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);) {
        if (!line.starts_with("const") && !line.starts_with("inline const")) continue;
        const std::size_t end = line.find_first_of("(={[");
        if (end == line.npos || line[end] == '(') continue;
        const std::size_t last = line.find_last_not_of(' ', end - 1);
        const std::size_t first = line.rfind(' ', last) + 1;
        names.push_back(line.substr(first, last + 1 - first));
    }
    return names;
}

const std::filesystem::path root = project_root();

}  // namespace

TEST_CASE("the project's sources keep the habits of the house") {
    const Paths hidden = private_headers(headers_of_codec());
    for (const std::string& layer : layers) {
        const auto sources = sources_of(layer);
        CHECK_FALSE(sources.empty());
        for (const auto& source : sources) {
            const std::string path = source.lexically_relative(root).generic_string();
            const std::string text = contents_of(source);
            auto header = source;
            header.replace_extension(".hpp");
            for (const auto& offence : offences_in(path, text, hidden)) FAIL_CHECK(offence);
            for (const auto& offence :
                 offences_of_first_include(path, text, std::filesystem::exists(header))) {
                FAIL_CHECK(offence);
            }
        }
    }
}

// In a batch of files, the later ones would silently get that file's constant, not the header's.
TEST_CASE("no file's constant has the name of a header's") {
    REQUIRE(constants_of("constexpr int a = 1;\nconst B b{2};\nconstexpr int c() {\n") ==
            std::vector<std::string>{"a", "b"});
    std::set<std::string> of_headers;
    for (const std::string& layer : layers) {
        const auto sources = sources_of(layer);
        for (const auto& source : sources) {
            if (!is_header(source.string())) continue;
            for (const auto& name : constants_of(contents_of(source))) of_headers.insert(name);
        }
        for (const auto& source : sources) {
            const std::string text = contents_of(source);
            const std::string own_namespace = "::" + source.stem().string() + " {";
            if (is_header(source.string()) || text.find(own_namespace) != text.npos) continue;
            for (const auto& name : constants_of(text))
                if (of_headers.contains(name)) FAIL_CHECK(source << " hides " << name);
        }
    }
}

TEST_CASE("the sources in TypeScript and CSS keep them too") {
    for (const char* const folder :
         {"http/console/web", "tests/console", "tools/clients/typescript/src"}) {
        for (const auto& entry : std::filesystem::recursive_directory_iterator(root / folder)) {
            const std::string extension = entry.path().extension().string();
            if (extension != ".ts" && extension != ".tsx" && extension != ".css") continue;
            const std::string path = entry.path().lexically_relative(root).generic_string();
            for (const auto& offence : offences_in(path, contents_of(entry.path())))
                FAIL_CHECK(offence);
        }
    }
}

TEST_CASE("each folder says what it is for") {
    for (const std::string& layer : layers) {
        INFO(layer << "/README.md");
        CHECK_FALSE(contents_of(root / layer / "README.md").empty());
    }
}

TEST_CASE("a planted offence is found") {
    struct Planted {
        std::string path, text, offence;
    };
    const std::string pragma = "#pragma once\n";
    const std::string include = "#include ";
    const auto [path, text, offence] = GENERATE_COPY(
        Planted{"ledger/a.cpp", std::string(101, 'a') + "\n", "ledger/a.cpp:1 is too long"},
        Planted{"ledger/a.cpp", "\n\ta;\n", "ledger/a.cpp:2 has a tab"},
        Planted{"ledger/a.cpp", "a; \n", "ledger/a.cpp:1 has trailing blanks"},
        Planted{"ledger/a.cpp", "a;\r\n", "ledger/a.cpp:1 has trailing blanks"},
        Planted{"ledger/a.cpp", "a;", "ledger/a.cpp does not end in a newline"},
        Planted{"ledger/a.cpp", "", "ledger/a.cpp does not end in a newline"},
        Planted{"ledger/a.hpp", "a;\n", "ledger/a.hpp does not begin with #pragma once"},
        Planted{"ledger/a.cpp", "// " + unfinished_words[0] + ": a\n",
                "ledger/a.cpp:1 says " + unfinished_words[0]},
        Planted{"ledger/a.cpp", unfinished_words[3] + "\n",
                "ledger/a.cpp:1 says " + unfinished_words[3]},
        Planted{"tests/a.cpp", "std::" + sleep_call + "_for(1s);\n",
                "tests/a.cpp:1 sleeps where it should wait for a condition"},
        Planted{"tools/keyledger/a.cpp", "std::printf(name);\n",
                "tools/keyledger/a.cpp:1 says something past the terminal"},
        Planted{"ledger/a.cpp", include + "\"http/wire/message.hpp\"\n",
                "ledger/a.cpp:1 includes against the arrow"},
        Planted{"http/a.cpp", include + "\"tests/support/a.hpp\"\n",
                "http/a.cpp:1 includes against the arrow"},
        Planted{"ledger/a.cpp", include + "\"b.hpp\"\n",
                "ledger/a.cpp:1 is not included from the root"},
        Planted{"ledger/a.cpp", include + "\"../http/b.hpp\"\n",
                "ledger/a.cpp:1 is not included from the root"},
        Planted{"ledger/a.hpp", pragma + include + "<rocksdb/db.h>\n",
                "ledger/a.hpp:2 belongs in a .cpp"},
        Planted{"ledger/stored/a.hpp", pragma + include + "<rocksdb/db.h>\n",
                "ledger/stored/a.hpp:2 belongs in a .cpp"},
        Planted{"http/a.hpp", pragma + include + "<spdlog/spdlog.h>\n",
                "http/a.hpp:2 belongs in a .cpp"},
        Planted{"http/a.hpp", pragma + include + "<boost/beast/http.hpp>\n",
                "http/a.hpp:2 belongs in a .cpp"},
        Planted{"ledger/a.hpp", pragma + include + "\"ledger/stored/event.capnp.h\"\n",
                "ledger/a.hpp:2 belongs in a .cpp"});
    CHECK(offences_in(path, text) == Offences{offence});
}

TEST_CASE("a header that reaches Cap'n Proto is private to the codec") {
    const std::string include = "#include ";
    const Paths hidden =
        private_headers({{"ledger/stored/a.hpp", include + "\"ledger/stored/b.hpp\"\n"},
                         {"ledger/stored/b.hpp", include + "<capnp/message.h>\n"},
                         {"ledger/stored/c.hpp", include + "<string>\n"}});
    CHECK(hidden == Paths{"ledger/stored/a.hpp", "ledger/stored/b.hpp", generated_layout});

    const std::string text = include + "\"ledger/stored/a.hpp\"\n";
    CHECK(offences_in("ledger/stored/d.cpp", text, hidden).empty());
    CHECK(offences_in("ledger/log/d.cpp", text, hidden) ==
          Offences{"ledger/log/d.cpp:1 includes what belongs to the codec"});
}

TEST_CASE("a file that does not begin with its header is found") {
    const std::string include = "#include ";
    const std::string late = include + "<string>\n" + include + "\"ledger/a.hpp\"\n";
    const Offences offence{"ledger/a.cpp does not include its own header first"};
    CHECK(offences_of_first_include("ledger/a.cpp", late, true) == offence);
    CHECK(offences_of_first_include("ledger/a.cpp", "a;\n", true) == offence);
    CHECK(offences_of_first_include("ledger/a.cpp", late, false).empty());
    CHECK(offences_of_first_include("ledger/a.cpp", include + "\"ledger/a.hpp\"\n", true).empty());
}

TEST_CASE("what keeps the habits is let pass") {
    const std::string include = "#include ";
    std::string wide;
    for (std::size_t i = 0; i < columns_max; ++i) wide += "\xc3\xa9";
    CHECK(offences_in("http/a.cpp", "// " + wide.substr(6) + "\n").empty());
    CHECK(offences_in("http/a.hpp", "#pragma once\n" + include + "<spdlog/fwd.h>\n" + include +
                                        "\"ledger/base/bytes.hpp\"\n")
              .empty());
    CHECK(offences_in("http/a.cpp",
                      include + "<spdlog/spdlog.h>\n" + include + "\"http/wire/message.hpp\"\n")
              .empty());
    CHECK(offences_in("tests/a.cpp", include + "\"tools/keyledger/a.hpp\"\n").empty());
    CHECK(offences_in("tools/keyledger/terminal/a.cpp", "std::printf(name);\n").empty());
    CHECK(offences_in("tools/keyledger/a.cpp", "std::snprintf(out, size, name);\n").empty());
    CHECK(offences_in("ledger/a.cpp", "a_" + unfinished_words[2] + unfinished_words[2] + ";\n")
              .empty());
}

}  // namespace keyledger
