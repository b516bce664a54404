#include "tools/keyledger/import/import_state.hpp"

#include "http/json/json_document.hpp"
#include "http/text/json_build.hpp"
#include "ledger/base/bytes.hpp"
#include "ledger/base/json_writer.hpp"
#include "ledger/base/sha256.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <system_error>

namespace keyledger { inline namespace tools {

namespace {

bool read_number(const JsonValue& value, std::string_view member, std::uint64_t& number) {
    const auto found = number_at(value, member);
    if (found) number = *found;
    return found.has_value();
}

bool read_text(const JsonValue& value, std::string_view member, std::string& text) {
    const JsonValue* const found = value.find(member);
    if (!found || found->kind != JsonKind::string) return false;
    text = found->text;
    return true;
}

std::string last_error(const std::string& file) {
    return file + ": can't be written: " + std::strerror(errno);
}

// Neither a mode nor a flag of a file system tells all that a try does.
bool can_write(const std::string& file) {
    const int descriptor = ::open(file.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR);
    if (descriptor < 0) return false;
    ::close(descriptor);
    ::unlink(file.c_str());
    return true;
}

}  // namespace

// By the XDG Base Directory Specification.
std::string import_state_file(const std::string& file) {
    namespace fs = std::filesystem;
    const std::string beside = file + ".import-state";
    if (can_write(beside + ".new")) return beside;
    const char* const state_home = std::getenv("XDG_STATE_HOME");
    const char* const home = std::getenv("HOME");
    fs::path states;
    if (state_home && *state_home == '/') {
        states = state_home;
    } else if (home && *home == '/') {
        states = fs::path(home) / ".local/state";
    } else {
        return {};
    }
    states /= "keyledger";
    std::error_code error;
    const std::string whole = fs::absolute(file, error).lexically_normal().string();
    fs::create_directories(states, error);
    constexpr std::size_t digits = 16;  // enough to tell a user's files apart
    const std::string name = to_hex(view_of(sha256(whole))).substr(0, digits) + ".import-state";
    return can_write(states / (name + ".new")) ? (states / name).string() : std::string();
}

std::string to_text(const ImportState& state) {
    std::string out;
    JsonWriter(out)
        .begin_object()
        .field("workspace", state.workspace)
        .field("offset", state.offset)
        .field("lines", state.lines)
        .field("keys", state.keys)
        .field("skipped", state.skipped)
        .field("sha256", state.sha256)
        .field("ended", state.ended)
        .field("flags", state.flags)
        .end_object();
    return out + "\n";
}

std::optional<ImportState> parse_import_state(std::string_view text) {
    FaultList faults;
    const std::optional<JsonValue> value = parse_json(text, faults);
    if (!value || !faults.empty() || value->kind != JsonKind::object) return std::nullopt;
    ImportState state;
    const bool whole = read_text(*value, "workspace", state.workspace) &&
                       read_number(*value, "offset", state.offset) &&
                       read_number(*value, "lines", state.lines) &&
                       read_number(*value, "keys", state.keys) &&
                       (!value->find("skipped") || read_number(*value, "skipped", state.skipped)) &&
                       (!value->find("ended") || read_number(*value, "ended", state.ended)) &&
                       (!value->find("flags") || read_text(*value, "flags", state.flags)) &&
                       read_text(*value, "sha256", state.sha256);
    return whole ? std::optional(state) : std::nullopt;
}

std::string write_import_state(const std::string& file, const ImportState& state) {
    const std::string text = to_text(state);
    const std::string made = file + ".new";
    const int descriptor =
        ::open(made.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, S_IRUSR | S_IWUSR);
    if (descriptor < 0) return last_error(made);
    const bool written =
        ::write(descriptor, text.data(), text.size()) == static_cast<ssize_t>(text.size()) &&
        ::fdatasync(descriptor) == 0;
    const std::string problem = written ? std::string() : last_error(made);
    ::close(descriptor);
    if (!problem.empty()) return problem;
    return std::rename(made.c_str(), file.c_str()) == 0 ? std::string() : last_error(file);
}

}}  // namespace keyledger::tools
