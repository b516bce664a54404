#pragma once
// What `serve` does with the ledger's directory while it serves: its key, and where backups of it
// are made.

#include "http/api/backups/backup_handler.hpp"
#include "ledger/base/result.hpp"
#include "replication/sequencer/sequencer.hpp"
#include "tools/keyledger/datadir/data_directory.hpp"
#include "tools/keyledger/settings/settings.hpp"

#include <spdlog/fwd.h>

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

namespace keyledger { inline namespace tools {

// A key that took another one's place while the server was down is stated in the ledger. Of both:
// null on a node that has none.
void state_rotation(const SigningKeys* keys, const EventLog& log, Sequencer& sequencer);

// Whether the ledger has it: a node says it until it knows that, and so perhaps twice.
bool is_stated_rotation(const EventLog& log, const Command& command);

// Deletes the key from before a rotation from the file, once it no longer signs and the ledger
// names the newest key: it may have leaked. The newest key signs the last checkpoint too, so that
// the next start can verify it. To be called now and then.
void forget_older_key(const Settings& settings, const EventLog& log, CheckpointSigner& signer,
                      LogKeys& keys, spdlog::logger& logger);

// Whether the others have a key that this node has not got: one of them has rotated it, or this
// one has lost its own.
bool lacks_log_key(const EventLog& log, const HeldKeys& keys);

// Takes the log's keys that another node has handed to this one, if the newest of them is the one
// that the ledger names last, and the directory can keep them. Before its first rotation a ledger
// names none: then it is one that this node knows.
void take_log_keys(const Settings& settings, const EventLog& log, std::string_view lines,
                   CheckpointSigner& signer, LogKeys& keys, spdlog::logger& logger);

// The key that this node cosigns checkpoints with, made where it has none; or why it can't be had.
Result<SignerKey, LogFault> own_cosigner(const std::string& data, std::uint64_t node);

// `ledger`, `keys`, `signer`, `thread` and `logger` outlive what is made of it.
BackupSources backup_sources(const Settings& settings, const ServedLedger& ledger,
                             const LogKeys& keys, const CheckpointSigner& signer,
                             HistoryThread& thread, spdlog::logger& logger);

}}  // namespace keyledger::tools
