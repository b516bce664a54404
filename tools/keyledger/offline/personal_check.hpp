#pragma once
// Holds the personal cells of saved reports against the commitments in an export.

#include "ledger/stored/erased_value.hpp"
#include "tools/keyledger/offline/export_api.hpp"
#include "tools/keyledger/report/folder_salts.hpp"
#include "tools/keyledger/report/personal_cells.hpp"

namespace keyledger { inline namespace tools {

enum class PersonalVerdict : std::uint8_t {
    confirmed,
    deleted_meanwhile,  // the server lost the salt while the folder was being written
    never_given,
    unsalted,
    wrong
};

class PersonalCheck {
public:
    // All outlive it. `replayed` ends at the folder's checkpoint.
    PersonalCheck(const FolderSalts& salts, const ExportApi& replayed, const EventLog& whole_export,
                  std::uint64_t as_of);

    // `time` is set for a row that shows its key as of that time, instead of an event.
    PersonalVerdict check(const PersonalCell& cell, const std::string& saved,
                          std::optional<Timestamp> time);

private:
    // An event's commitment to a value. It is all zero if the event says that there is none.
    struct Stated {
        std::uint64_t seq;
        Timestamp time;
        Stream stream;
        std::string_view name;
        Digest commitment;
    };
    struct Deleted {
        void add(const ValuesErased& erased);
        bool contains(const Stated& value) const;

        ErasedSet values;
        ErasedSet names;  // that keys lost, although an earlier owner had given them
        std::uint64_t reads_until = 0;
    };
    // What happened after the checkpoint, while the reports may still have been read.
    struct Meanwhile {
        Deleted deleted;
        std::vector<Stated> admin_values;
    };

    static void add_stated(std::vector<Stated>& out, const Event& event);
    const std::vector<Stated>& of_event(std::uint64_t seq);
    const std::vector<Stated>& of_key(const PersonalCell& cell);
    std::vector<Stated> candidates(const PersonalCell& cell, std::optional<Timestamp> time);
    const Meanwhile& meanwhile();

    const FolderSalts& salts_;
    const ExportApi& replayed_;
    const EventLog& whole_export_;
    const std::uint64_t as_of_;
    Deleted deleted_;
    Meanwhile meanwhile_;
    bool has_read_meanwhile_ = false;
    // Neighboring cells and rows mostly ask for the same events.
    std::map<std::uint64_t, std::vector<Stated>> events_;
    std::map<KeyId, std::vector<Stated>> keys_;
};

}}  // namespace keyledger::tools
