#pragma once
// Reads typed values out of a JSON tree; notes what is wrong where, and goes on. A reader names
// each field once, and a member that it doesn't ask for is refused as unknown:
//
//   void read_pet(Members& members, Pet& pet) {
//       pet.name = members.required("name").text(200);
//       pet.legs = members.optional("legs").whole_number(0, 8).value_or(4);
//   }
//   Parsed<Pet> pet = read_body<Pet>(body, read_pet);
//
// An object's unknown members are listed first, then its other faults in the order of reading.

#include "http/json/json_document.hpp"
#include "ledger/base/moment.hpp"

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace http {

// What a JSON number is if it is whole, however it is written (300, 300.0, 3e2), and not below
// zero. Beyond 2^53 only plain digits are exact, and taken.
std::optional<std::uint64_t> parse_whole_number(std::string_view text);

enum class Controls : std::uint8_t { refused, line_breaks_and_tabs };
// A control character of ASCII or Latin-1 (U+0000 to U+001F, U+007F to U+009F) that `controls`
// refuses.
bool has_control_character(std::string_view text, Controls controls);

// A place in a body, and the value there if it has one. The tree, the list of faults and the
// parent field outlive it.
class JsonField {
public:
    // The body as a whole.
    JsonField(const JsonValue& body, FaultList& faults) : value_(&body), faults_(&faults) {}

    explicit operator bool() const { return value_ != nullptr; }
    const JsonValue& operator*() const { return *value_; }
    const JsonValue* operator->() const { return value_; }
    std::string_view name() const { return name_; }
    std::string pointer() const;  // RFC 6901
    bool is(JsonKind kind) const { return value_ && value_->kind == kind; }

    void refuse(FieldProblem problem, std::vector<std::string> arguments = {}) const;
    FaultList& faults() const { return *faults_; }

    // The same place, with another value or with none.
    JsonField with_value(const JsonValue* value) const;
    JsonField unless_null() const;
    JsonField unless_empty_text() const;
    // These two refuse a value of another kind, and drop it.
    JsonField as_string() const;
    JsonField as_object() const;

    // The readers return nothing, false or an empty text if there is no value. They do the same,
    // and note a fault, for a value that doesn't fit. `null` never fits.
    bool boolean() const;
    std::optional<std::uint64_t> whole_number(std::uint64_t least, std::uint64_t greatest) const;
    // Neither empty nor longer than that, and without control characters.
    std::string text(std::size_t characters_max, Controls controls = Controls::refused) const;
    // A string for which `fits` holds.
    std::string shaped(bool (*fits)(std::string_view), FieldProblem problem) const;
    // As parse_time reads it (ledger/base/moment.hpp).
    std::optional<Timestamp> time(Timestamp now, TimeRole role) const;
    std::optional<Duration> duration(Duration least, Duration greatest) const;
    // The index of the word that it is.
    std::optional<std::size_t> word(std::initializer_list<std::string_view> words) const;
    // A value that isn't a string has the same problem as one that `parse` refuses.
    template <class T>
    std::optional<T> parsed(std::optional<T> (*parse)(std::string_view),
                            FieldProblem problem) const {
        if (!value_) return std::nullopt;
        std::optional<T> result = is(JsonKind::string) ? parse(value_->text) : std::nullopt;
        if (!result) refuse(problem);
        return result;
    }

    // The items of an array of that length.
    std::vector<JsonField> items(std::size_t least, std::size_t greatest) const&;
    // The members of an object whose names the client chooses.
    std::vector<JsonField> entries(std::size_t greatest = json_values_max) const&;
    // Unlike Members, this doesn't make the name a known one.
    JsonField member(std::string_view name) const&;
    // The results would point to a temporary.
    void items(std::size_t, std::size_t) const&& = delete;
    void entries(std::size_t = 0) const&& = delete;
    void member(std::string_view) const&& = delete;

private:
    JsonField of_kind(JsonKind kind, FieldProblem problem) const;
    JsonField child(const JsonValue* value, std::string_view name) const;
    std::vector<JsonField> children(std::size_t greatest) const;

    const JsonValue* value_;
    FaultList* faults_;
    const JsonField* parent_ = nullptr;
    std::string_view name_;
    std::optional<std::size_t> index_;  // of an item
};

// The members of an object, as read_members hands them out. Any other value is one fault, and then
// no member is there or missed.
class Members {
public:
    // A null is a value like any other.
    JsonField given(std::string_view name);
    // The same, with a fault if it is missing.
    JsonField required(std::string_view name);
    // A null counts as missing.
    JsonField optional(std::string_view name) { return given(name).unless_null(); }
    JsonField required_if(bool is_required, std::string_view name);
    // Accepts these members, whatever they say.
    void ignore(std::initializer_list<std::string_view> names);

    // Whether exactly one of them has a value; else a fault.
    bool has_one_of(const JsonField& first, const JsonField& second) const;
    // Notes a fault of the object that lists the names of these members.
    void refuse_choice(FieldProblem problem, std::initializer_list<JsonField> fields) const;

    const JsonField& object() const { return object_; }

private:
    template <class Read>
    friend void read_members(const JsonField& field, const Read& read);

    explicit Members(const JsonField& object);
    void refuse_unknown() const;

    const JsonField& object_;
    std::size_t earlier_faults_;
    std::vector<std::string_view> known_;
};

// Calls `read(members)` if the field has a value.
template <class Read>
void read_members(const JsonField& field, const Read& read) {
    if (!field) return;
    Members members(field);
    read(members);
    members.refuse_unknown();
}

// Lets `read(members, value)` fill in a value, if the field has one.
template <class T, class Read>
std::optional<T> read_object(const JsonField& field, const Read& read) {
    std::optional<T> value;
    read_members(field, [&](Members& members) { read(members, value.emplace()); });
    return value;
}

// What `read(item)` returns for each item of an array of that length, unless that is std::nullopt.
template <class T, class Read>
std::vector<T> read_items(const JsonField& field, std::size_t least, std::size_t greatest,
                          const Read& read) {
    std::vector<T> list;
    for (const JsonField& item : field.items(least, greatest)) {
        if (field.faults().full()) break;
        if (std::optional<T> value = read(item)) list.push_back(*std::move(value));
    }
    return list;
}

// Parses the body and lets `read(json, faults, value)` fill in a value: that value, or all the
// faults. For readers that work on the tree first, as those of patches do.
template <class T, class Read>
Parsed<T> read_body_tree(std::string_view body, const Read& read) {
    FaultList faults;
    T value{};
    if (std::optional<JsonValue> json = parse_json(body, faults)) read(*json, faults, value);
    if (!faults.empty()) return faults;
    return value;
}

// The same with `read(members, value)`.
template <class T, class Read>
Parsed<T> read_body(std::string_view body, const Read& read) {
    return read_body_tree<T>(body, [&](const JsonValue& json, FaultList& faults, T& value) {
        read_members({json, faults}, [&](Members& members) { read(members, value); });
    });
}

inline std::string_view or_empty_object(std::string_view body) {
    return body.empty() ? "{}" : body;
}

}}  // namespace keyledger::http
