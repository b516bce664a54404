#include "ledger/log/checkpoint_file.hpp"

#include "ledger/base/filled_lines.hpp"
#include "ledger/base/text_decoder.hpp"
#include "ledger/log/descriptor.hpp"
#include "ledger/log/file_owner.hpp"
#include "ledger/proof/saved_note.hpp"
#include "ledger/values/secret.hpp"  // wipe

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace ledger {
namespace {

constexpr mode_t public_mode = 0644;
constexpr mode_t private_mode = 0600;
// Two key names with their ids and secrets in base64, and what stands between them, in UTF-16.
constexpr std::size_t signing_key_bytes_max = 4096;
constexpr std::string_view previous_mark = "previous ";
constexpr std::string_view until_mark = " until ";

bool write_all(const Descriptor& to, std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t written =
            uninterrupted([&] { return ::write(to.number(), bytes.data(), bytes.size()); });
        if (written < 0) return false;
        bytes.remove_prefix(static_cast<std::size_t>(written));
    }
    return true;
}

bool sync(const Descriptor& file) {
    return uninterrupted([&] { return ::fsync(file.number()); }) == 0;
}

// Makes `file` anew, durable but for its name.
Result<void, LogFault> write_new_file(const std::string& file, std::string_view bytes,
                                      mode_t mode) {
    // What an earlier crash left under this name was never part of anything.
    if (::unlink(file.c_str()) != 0 && errno != ENOENT) return errno_fault("remove", file);
    const Descriptor out(file, O_WRONLY | O_CREAT | O_EXCL, mode);
    if (!out.is_open()) return errno_fault("create", file);
    if (mode == private_mode) keep_for_owner(file);
    if (!write_all(out, bytes)) return errno_fault("write", file);
    if (!sync(out)) return errno_fault("sync", file);
    return {};
}

// Makes the names in the directory of `file` durable.
Result<void, LogFault> sync_directory_of(const std::string& file) {
    const std::size_t slash = file.rfind('/');
    const std::string directory = slash == std::string::npos ? "."
                                  : slash == 0               ? "/"
                                                             : file.substr(0, slash);
    const Descriptor opened(directory, O_RDONLY | O_DIRECTORY);
    if (!opened.is_open()) return errno_fault("open", directory);
    if (!sync(opened)) return errno_fault("sync", directory);
    return {};
}

// Fails if a file with this status must not be used as the signing key.
Result<void, LogFault> check_signing_key_access(const struct stat& status,
                                                const std::string& file) {
    if (!S_ISREG(status.st_mode)) return LogFault{"read " + file + ": not a regular file"};
    const bool of_root = status.st_uid == 0 && ::geteuid() != 0;
    const mode_t refused = of_root ? (S_IWGRP | S_IXGRP | S_IRWXO) : (S_IRWXG | S_IRWXO);
    if ((status.st_mode & refused) != 0) {
        return LogFault{"read " + file + ": other users can access it; its mode must be 0600"};
    }
    if (status.st_uid != ::geteuid() && status.st_uid != 0 && ::geteuid() != 0) {
        return LogFault{"read " + file + ": it belongs to another user"};
    }
    return {};
}

std::optional<PreviousKey> parse_previous(std::string_view line) {
    if (!line.starts_with(previous_mark)) return std::nullopt;
    line.remove_prefix(previous_mark.size());
    const std::size_t mark = line.find(until_mark);
    if (mark == std::string_view::npos) return std::nullopt;
    auto key = SignerKey::parse(line.substr(0, mark));
    const auto until = parse_rfc3339(line.substr(mark + until_mark.size()));
    if (!key || !until) return std::nullopt;
    return PreviousKey{std::move(*key), *until};
}

SigningKeyFile failed(LogFault fault) {
    return {.key = {}, .previous = {}, .status = std::move(fault)};
}

// Replaces `file` in one step.
Result<void, LogFault> replace(const std::string& file, std::string_view bytes, mode_t mode) {
    const std::string new_file = file + ".new";
    auto written = write_new_file(new_file, bytes, mode);
    // The bytes are durable; the name moves from the old ones to them in one step.
    if (written && ::rename(new_file.c_str(), file.c_str()) != 0)
        written = errno_fault("rename to", file);
    if (!written) {
        ::unlink(new_file.c_str());
        return written;
    }
    return sync_directory_of(file);
}

std::vector<VerifierKey> verifiers_of(const SignerKey& current,
                                      const std::optional<PreviousKey>& previous) {
    std::vector<VerifierKey> keys{current.verifier()};
    if (previous) keys.push_back(previous->key.verifier());
    return keys;
}

}  // namespace

Result<void, LogFault> replace_file(const std::string& file, std::string_view bytes) {
    return replace(file, bytes, public_mode);
}

Result<void, LogFault> replace_private_file(const std::string& file, std::string_view bytes) {
    return replace(file, bytes, private_mode);
}

Result<void, LogFault> write_checkpoint_file(const std::string& file, const SignedNote& note) {
    return replace_private_file(file, to_text(note));
}

CheckpointFile read_checkpoint_file(const std::string& file, std::span<const VerifierKey> log) {
    FileBytes read = read_regular_file(file, note_bytes_max);
    if (read.is_missing) return {};
    if (!read.status) return {.checkpoint = {}, .status = std::move(read.status)};
    if (const std::string invalid = encoding_problem(read.bytes); !invalid.empty())
        return {.checkpoint = {}, .status = LogFault{"read " + file + ": " + invalid}};
    auto checkpoint = open_checkpoint(as_signed(read.bytes), log);
    if (!checkpoint && filled_lines(read.bytes).empty())
        return {.checkpoint = {}, .status = LogFault{"read " + file + ": empty"}};
    if (!checkpoint) {
        return {.checkpoint = {},
                .status = LogFault{"read " + file + ": not a checkpoint signed by a known key"}};
    }
    return {.checkpoint = std::move(checkpoint), .status = {}};
}

Result<void, LogFault> make_signing_key_file(const std::string& file, const SignerKey& key) {
    const std::string new_file = file + ".new";
    std::string secret = key.secret_text();
    std::string line;
    line.reserve(secret.size() + 1);
    line += secret;
    line += '\n';
    auto made = write_new_file(new_file, line, private_mode);
    wipe(secret);
    wipe(line);
    // Unlike a rename, a link fails if the name is taken: a key is never written over.
    if (made && ::link(new_file.c_str(), file.c_str()) != 0) made = errno_fault("create", file);
    if (::unlink(new_file.c_str()) != 0 && made) made = errno_fault("remove", new_file);
    if (!made) return made;
    return sync_directory_of(file);
}

std::vector<VerifierKey> SigningKeys::verifiers() const {
    return verifiers_of(current, previous);
}

std::vector<VerifierKey> SigningKeyFile::verifiers() const {
    return verifiers_of(*key, previous);
}

SignedNote sign_checkpoint(const TreeHead& tree, const SigningKeys& keys, Timestamp now) {
    SignedNote note = sign_checkpoint(tree, keys.current);
    if (keys.previous && now < keys.previous->until)
        note.signatures.push_back(keys.previous->key.sign(note.text));
    return note;
}

SignedNote signed_too(SignedNote note, const SignerKey& key) {
    const VerifierKey& verifier = key.verifier();
    if (check_signatures(note, std::span(&verifier, 1)).verdict == NoteVerdict::good) return note;
    // The last are cosignatures, which may be missing.
    if (note.signatures.size() == note_signatures_max) note.signatures.pop_back();
    note.signatures.insert(note.signatures.begin(), key.sign(note.text));
    return note;
}

std::string signing_key_lines(const SigningKeys& keys) {
    std::string current = keys.current.secret_text();
    std::string previous;
    std::string lines;
    lines.reserve(signing_key_bytes_max);
    if (keys.previous) {
        previous = keys.previous->key.secret_text();
        lines.append(previous_mark).append(previous).append(until_mark);
        lines.append(to_rfc3339(keys.previous->until)).append("\n");
    }
    lines.append(current).append("\n");
    for (std::string* secret : {&current, &previous}) wipe(*secret);
    return lines;
}

// Empty where the bytes are not the lines of such a file. The key that signs stands last, so that a
// file that was cut has none.
SigningKeyFile parse_signing_keys(std::string_view bytes) {
    std::vector<std::string> lines = filled_lines(bytes);
    SigningKeyFile file;
    const bool has_previous = lines.size() == 2;
    auto previous = has_previous ? parse_previous(lines.front()) : std::nullopt;
    auto key = lines.empty() ? std::nullopt : SignerKey::parse(lines.back());
    for (std::string& line : lines) wipe(line);
    if (!key || lines.size() > 2 || has_previous != previous.has_value()) return {};
    file.key.emplace(std::move(*key));
    if (previous) file.previous.emplace(std::move(*previous));
    return file;
}

Result<void, LogFault> replace_signing_key_file(const std::string& file, const SigningKeys& keys) {
    struct stat old {};
    const bool was_there = ::stat(file.c_str(), &old) == 0;
    std::string lines = signing_key_lines(keys);
    auto replaced = replace(file, lines, private_mode);
    wipe(lines);
    // Root's may be readable for the group of a service, which is to read the new one too.
    if (replaced && was_there && old.st_uid == 0 && (old.st_mode & S_IRGRP) != 0)
        if (::chown(file.c_str(), 0, old.st_gid) != 0 || ::chmod(file.c_str(), 0640) != 0)
            replaced = errno_fault("hand to its group", file);
    return replaced;
}

SigningKeyFile read_signing_key_file(const std::string& file) {
    const Descriptor in(file, O_RDONLY | O_NONBLOCK);
    struct stat status {};
    if (!in.is_open() || ::fstat(in.number(), &status) != 0) {
        return failed(errno_fault("open", file));
    }
    if (const auto safe = check_signing_key_access(status, file); !safe)
        return failed(safe.error());
    FileBytes read = read_all(in, file, signing_key_bytes_max);
    if (!read.status) {
        wipe(read.bytes);
        return failed(read.status.error());
    }
    SigningKeyFile keys = parse_signing_keys(read.bytes);
    if (!keys.key) {
        const std::string invalid = encoding_problem(read.bytes);
        keys.status = LogFault{"read " + file + ": not a signing key" +
                               (invalid.empty() ? "" : ": " + invalid)};
    }
    wipe(read.bytes);
    return keys;
}

}}  // namespace keyledger::ledger
