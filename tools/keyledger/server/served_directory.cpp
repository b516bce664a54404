#include "tools/keyledger/server/served_directory.hpp"

#include "ledger/backup/backup_copy.hpp"
#include "ledger/backup/backup_manifest.hpp"
#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/log/checkpoint_file.hpp"
#include "projections/indexes/index_rows.hpp"
#include "replication/cluster/cosigning.hpp"
#include "replication/raft/node_identity.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <system_error>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

std::string signing_key_file(const Settings& settings) {
    return settings.signing_key.empty() ? signing_key_path(settings.data) : settings.signing_key;
}

}  // namespace

void state_rotation(const SigningKeys* keys, const EventLog& log, Sequencer& sequencer) {
    if (!keys || !keys->previous) return;
    const VerifierKey& current = keys->current.verifier();
    if (is_stated(log, current)) return;
    const LogKeyRotated rotated{.before = to_text(keys->previous->key.verifier()),
                                .after = to_text(current)};
    sequencer.submit_own(RotateLogKey{rotated}, [](const Submitted&) {});
}

bool is_stated_rotation(const EventLog& log, const Command& command) {
    const auto* rotate = get_if<RotateLogKey>(&command);
    return rotate && log.row(Family::meta, log_key_row) == rotate->rotated.after;
}

void forget_older_key(const Settings& settings, const EventLog& log, CheckpointSigner& signer,
                      LogKeys& keys, spdlog::logger& logger) {
    const auto is_due = [&](const HeldKeys& held) {
        return held.signing && held.signing->previous && !held.at_next_start &&
               held.signing->previous->until <= system_clock().now() &&
               is_stated(log, held.signing->current.verifier());
    };
    const auto seen = keys.load();
    const std::string file = signing_key_file(settings);
    if (!is_due(*seen) || !read_signing_key_file(file).key) return;
    signer.change_keys(seen->signing->current, [&] {
        HeldKeys held = *keys.load();
        SigningKeyFile read = read_signing_key_file(file);
        if (!is_due(held) || !read.key) return;
        // Others may sign with the older key alone for a moment, which the next start won't have.
        const bool has_older_key = read.previous.has_value();
        SigningKeys left{std::move(*read.key), {}};
        const bool is_newest = left.current.verifier() == held.signing->current.verifier();
        if (has_older_key && is_newest) {
            if (const auto written = replace_signing_key_file(file, left); !written)
                logger.error(
                    "old_signing_key_not_deleted what=\"{} still contains the key from before the "
                    "rotation: delete its line that starts with 'previous' (of a systemd "
                    "credential, in the source file). {}\"",
                    file, written.error().what);
        }
        held.at_next_start = std::make_shared<const SignerKey>(std::move(left.current));
        keys.store(std::make_shared<const HeldKeys>(std::move(held)));
    });
}

Result<SignerKey, LogFault> own_cosigner(const std::string& data, std::uint64_t node) {
    const std::string file = cosigner_key_path(data);
    const std::string name = cosigner_name(node);
    std::error_code error;
    if (std::filesystem::exists(file, error)) {
        SigningKeyFile read = read_signing_key_file(file);
        if (!read.key) return read.status.error();
        // Another name is that of the node which this directory was before.
        if (read.key->verifier().name == name) return std::move(*read.key);
    }
    SigningKeys made{SignerKey::generate(name, system_random()), {}};
    TRY(replace_signing_key_file(file, made));
    return std::move(made.current);
}

bool lacks_log_key(const EventLog& log, const HeldKeys& keys) {
    if (!keys.signing && !is_edge(log)) return true;
    const std::optional<std::string> named = log.row(Family::meta, log_key_row);
    return named && std::ranges::none_of(keys.verifiers, [&](const VerifierKey& key) {
               return to_text(key) == *named;
           });
}

void take_log_keys(const Settings& settings, const EventLog& log, std::string_view lines,
                   CheckpointSigner& signer, LogKeys& keys, spdlog::logger& logger) {
    const auto take = [&](HeldKeys taken, const Result<void, LogFault>& saved) {
        if (!saved) {
            logger.error("signing_key_not_saved what=\"{}\"", saved.error().what);
            return;
        }
        logger.info("signing_key_updated key={}", to_text(taken.verifiers.front()));
        keys.store(std::make_shared<const HeldKeys>(std::move(taken)));
    };
    if (is_edge(log)) {
        auto given = parse_verifier_keys(lines);
        if (!given || !is_stated(log, given->front())) return;
        // It signs nothing: who has signed the last checkpoint stays known until the next rotation.
        const auto newest = parse_note(signer.published()->note);
        for (const VerifierKey& key : keys.load()->verifiers) {
            const bool signed_it =
                newest &&
                check_signatures(*newest, std::span(&key, 1)).verdict == NoteVerdict::good;
            if (signed_it && std::ranges::find(*given, key) == given->end()) given->push_back(key);
        }
        const auto written =
            replace_private_file(verifier_keys_path(settings.data), verifier_key_lines(*given));
        return take({{}, std::move(*given)}, written);
    }
    SigningKeyFile given = parse_signing_keys(lines);
    if (!given.key) return;
    const bool is_known = !log.row(Family::meta, log_key_row) &&
                          std::ranges::count(keys.load()->verifiers, given.key->verifier()) > 0;
    if (!is_known && !is_stated(log, given.key->verifier())) return;
    const auto held = held_keys(std::make_shared<const SigningKeys>(
        SigningKeys{std::move(*given.key), std::move(given.previous)}));
    signer.change_keys(held->signing->current, [&] {
        const std::string file = signing_key_file(settings);
        const auto written = replace_signing_key_file(file, *held->signing);
        if (written) {
            // For the day on which the file is lost.
            (void)keep_public_half(settings.data, held->verifiers);
            return take(*held, {});
        }
        HeldKeys until_next_start = *held;
        if (SigningKeyFile old = read_signing_key_file(file); old.key)
            until_next_start.at_next_start = std::make_shared<const SignerKey>(std::move(*old.key));
        logger.error(
            "signing_key_not_saved what=\"{}: the signing key was rotated, and this node uses the "
            "new one until it stops; replace {} with the new key\"",
            written.error().what, file);
        take(std::move(until_next_start), {});
    });
}

BackupSources backup_sources(const Settings& settings, const ServedLedger& ledger,
                             const LogKeys& keys, const CheckpointSigner& signer,
                             HistoryThread& thread, spdlog::logger& logger) {
    return {.log = ledger.opened.log.get(),
            .directory = backup_copy_path(settings.data),
            .signer = signer,
            .keys = keys,
            .thread = thread,
            .on_fault =
                [&logger](const LogFault& fault) {
                    logger.error("backup_failed what=\"{}\"", fault.what);
                },
            .is_whole = ledger.quarantine.empty()};
}

}}  // namespace keyledger::tools
