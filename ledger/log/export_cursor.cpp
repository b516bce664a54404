#include "ledger/log/export_cursor.hpp"

#include "ledger/log/export_directory.hpp"
#include "ledger/proof/saved_note.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace ledger {

std::optional<std::uint64_t> export_size(const std::string& directory) {
    if (read_export_file(directory, export_manifest_file).fault) return {};
    const FileBytes note = read_export_file(directory, export_checkpoint_file);
    const auto parsed = parse_note(as_signed(note.bytes));
    const auto checkpoint = parsed ? parse_checkpoint(parsed->text) : std::nullopt;
    if (!checkpoint) return {};
    return checkpoint->tree.size;
}

std::optional<EventCursor::Item> ExportCursor::next() {
    if (fault_ || next_ >= size_) return {};
    const std::uint64_t place = next_ % tile_width_max;
    if ((entries_.empty() || place == 0) && !read_bundle()) return {};
    return Item{.seq = next_++, .leaf = entries_[place], .personal = {}};
}

bool ExportCursor::read_bundle() {
    const std::uint64_t index = next_ / tile_width_max;
    const Tile tile{.kind = TileKind::entries,
                    .level = 0,
                    .index = index,
                    .width = std::min(tile_width_max, size_ - index * tile_width_max)};
    FileBytes file = read_export_tile(directory_, tile);
    bundle_ = std::move(file.bytes);
    fault_ = std::move(file.fault);
    if (fault_) return false;
    auto entries = split_bundle(bundle_);
    if (entries && entries->size() == tile.width) {
        entries_ = std::move(*entries);
        return true;
    }
    fault_ = LogFault{"read " + directory_ + tile_path(tile) + ": wrong number of entries"};
    return false;
}

}}  // namespace keyledger::ledger
