#include "http/requests/field_reader.hpp"

#include "ledger/base/characters.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

namespace keyledger { inline namespace http {
namespace {

// Whole, but too great or below zero: what is wrong then is its range.
bool is_whole(std::string_view text) {
    return text.find_first_of(".eE") == std::string_view::npos ||
           parse_whole_number(text).has_value();
}

}  // namespace

std::optional<std::uint64_t> parse_whole_number(std::string_view text) {
    std::uint64_t number = 0;
    const char* const end = text.data() + text.size();
    const auto plain = std::from_chars(text.data(), end, number);
    if (plain.ec == std::errc() && plain.ptr == end) return number;
    constexpr double exact_max = 9007199254740992.0;
    double real = 0;
    const auto read = std::from_chars(text.data(), end, real);
    if (read.ec != std::errc() || read.ptr != end || std::trunc(real) != real) return std::nullopt;
    if (real < 0 || real > exact_max) return std::nullopt;
    return static_cast<std::uint64_t>(real);
}

bool has_control_character(std::string_view text, Controls controls) {
    for (std::size_t i = 0; i < text.size(); ++i) {
        const auto byte = static_cast<unsigned char>(text[i]);
        if (byte == 0x7f) return true;
        if (byte == 0xc2 && i + 1 < text.size() && static_cast<unsigned char>(text[i + 1]) < 0xa0) {
            return true;
        }
        if (byte >= 0x20) continue;
        const bool layout = byte == '\n' || byte == '\r' || byte == '\t';
        if (!layout || controls == Controls::refused) return true;
    }
    return false;
}

std::string JsonField::pointer() const {
    if (!parent_) return {};
    std::string path = parent_->pointer();
    append_pointer(path, index_ ? std::to_string(*index_) : name_);
    return path;
}

void JsonField::refuse(FieldProblem problem, std::vector<std::string> arguments) const {
    if (!faults_->full()) faults_->add(pointer(), problem, std::move(arguments));
}

JsonField JsonField::with_value(const JsonValue* value) const {
    JsonField field = *this;
    field.value_ = value;
    return field;
}

JsonField JsonField::unless_null() const {
    return with_value(is(JsonKind::null) ? nullptr : value_);
}

JsonField JsonField::unless_empty_text() const {
    return with_value(is(JsonKind::string) && value_->text.empty() ? nullptr : value_);
}

JsonField JsonField::of_kind(JsonKind kind, FieldProblem problem) const {
    if (!value_ || is(kind)) return *this;
    refuse(problem);
    return with_value(nullptr);
}

JsonField JsonField::as_string() const {
    return of_kind(JsonKind::string, FieldProblem::not_a_string);
}

JsonField JsonField::as_object() const {
    return of_kind(JsonKind::object, FieldProblem::not_an_object);
}

bool JsonField::boolean() const {
    return value_ && of_kind(JsonKind::boolean, FieldProblem::not_a_boolean) && value_->truth;
}

std::optional<std::uint64_t> JsonField::whole_number(std::uint64_t least,
                                                     std::uint64_t greatest) const {
    if (!value_ || !of_kind(JsonKind::number, FieldProblem::not_a_whole_number)) return {};
    const std::optional<std::uint64_t> number = parse_whole_number(value_->text);
    if (number && *number >= least && *number <= greatest) return number;
    if (is_whole(value_->text))
        refuse(FieldProblem::out_of_range, {std::to_string(least), std::to_string(greatest)});
    else
        refuse(FieldProblem::not_a_whole_number);
    return {};
}

std::string JsonField::text(std::size_t characters_max, Controls controls) const {
    if (!value_ || !as_string()) return {};
    if (value_->text.empty())
        refuse(FieldProblem::empty_text);
    else if (characters_in(value_->text) > characters_max)
        refuse(FieldProblem::too_long, {std::to_string(characters_max)});
    else if (has_control_character(value_->text, controls))
        refuse(FieldProblem::control_character);
    else
        return value_->text;
    return {};
}

std::string JsonField::shaped(bool (*fits)(std::string_view), FieldProblem problem) const {
    if (!as_string()) return {};
    if (fits(value_->text)) return value_->text;
    refuse(problem);
    return {};
}

std::optional<Timestamp> JsonField::time(Timestamp now, TimeRole role) const {
    if (!as_string()) return {};
    const std::optional<Timestamp> moment = parse_time(value_->text, now, role);
    if (!moment) refuse(FieldProblem::not_a_time);
    return moment;
}

std::optional<Duration> JsonField::duration(Duration least, Duration greatest) const {
    const auto length = as_string().parsed(parse_duration, FieldProblem::not_a_duration);
    if (!length || (*length >= least && *length <= greatest)) return length;
    refuse(FieldProblem::duration_out_of_range,
           {ledger::to_text(least), ledger::to_text(greatest)});
    return {};
}

std::optional<std::size_t> JsonField::word(std::initializer_list<std::string_view> words) const {
    if (!as_string()) return {};
    const auto* found = std::ranges::find(words, std::string_view(value_->text));
    if (found != words.end()) return static_cast<std::size_t>(found - words.begin());
    std::string allowed;
    for (const std::string_view one : words)
        allowed.append(allowed.empty() ? "" : ", ").append(one);
    refuse(FieldProblem::not_one_of, {std::move(allowed)});
    return {};
}

JsonField JsonField::child(const JsonValue* value, std::string_view name) const {
    JsonField field = with_value(value);
    field.parent_ = this;
    field.name_ = name;
    field.index_.reset();
    return field;
}

std::vector<JsonField> JsonField::children(std::size_t greatest) const {
    if (value_->items.size() > greatest) {
        refuse(FieldProblem::too_many_items, {std::to_string(greatest)});
        return {};
    }
    std::vector<JsonField> fields;
    fields.reserve(value_->items.size());
    for (const JsonValue& item : value_->items) {
        fields.push_back(child(&item, item.name));
        if (is(JsonKind::array)) fields.back().index_ = fields.size() - 1;
    }
    return fields;
}

std::vector<JsonField> JsonField::items(std::size_t least, std::size_t greatest) const& {
    if (!of_kind(JsonKind::array, FieldProblem::not_an_array)) return {};
    if (value_->items.size() >= least) return children(greatest);
    refuse(FieldProblem::empty_list);
    return {};
}

std::vector<JsonField> JsonField::entries(std::size_t greatest) const& {
    return as_object() ? children(greatest) : std::vector<JsonField>();
}

JsonField JsonField::member(std::string_view name) const& {
    return child(is(JsonKind::object) ? value_->find(name) : nullptr, name);
}

Members::Members(const JsonField& object)
    : object_(object), earlier_faults_(object.faults().all().size()) {
    if (!object.is(JsonKind::object)) object.refuse(FieldProblem::not_an_object);
}

JsonField Members::given(std::string_view name) {
    const JsonField field = object_.member(name);
    if (field) known_.emplace_back(field->name);
    return field;
}

JsonField Members::required(std::string_view name) {
    const JsonField field = given(name);
    if (!field && object_.is(JsonKind::object)) field.refuse(FieldProblem::missing_field);
    return field;
}

JsonField Members::required_if(bool is_required, std::string_view name) {
    return is_required ? required(name) : optional(name);
}

void Members::ignore(std::initializer_list<std::string_view> names) {
    for (const std::string_view name : names) given(name);
}

bool Members::has_one_of(const JsonField& first, const JsonField& second) const {
    if (!first != !second) return true;
    refuse_choice(first ? FieldProblem::both_fields : FieldProblem::neither_field, {first, second});
    return false;
}

void Members::refuse_choice(FieldProblem problem, std::initializer_list<JsonField> fields) const {
    std::string names;
    for (const JsonField& field : fields)
        names.append(names.empty() ? "" : ", ").append(field.name());
    object_.refuse(problem, {std::move(names)});
}

void Members::refuse_unknown() const {
    if (!object_.is(JsonKind::object) || earlier_faults_ >= faults_max) return;
    FaultList unknown;
    for (const JsonValue& member : object_->items) {
        if (unknown.full()) break;
        if (std::ranges::find(known_, std::string_view(member.name)) == known_.end())
            unknown.add(object_.member(member.name).pointer(), FieldProblem::unknown_field);
    }
    object_.faults().insert(earlier_faults_, unknown);
}

}}  // namespace keyledger::http
