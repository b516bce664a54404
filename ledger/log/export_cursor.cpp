#include "ledger/log/export_cursor.hpp"

#include <algorithm>
#include <utility>

namespace keyledger { inline namespace ledger {

std::optional<EventCursor::Item> ExportCursor::next() {
    if (!status_ || next_ >= std::min(size_, end_)) return {};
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
    FileBytes file = read_export_tile(files_, tile);
    bundle_ = std::move(file.bytes);
    status_ = std::move(file.status);
    if (!status_) return false;
    auto entries = split_bundle(bundle_);
    if (entries && entries->size() == tile.width) {
        entries_ = std::move(*entries);
        return true;
    }
    status_ = LogFault{"read " + files_.place + tile_path(tile) + ": wrong number of entries"};
    return false;
}

}}  // namespace keyledger::ledger
