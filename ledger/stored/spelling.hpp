#pragma once
// The one spelling that each value of a stored event has. What is empty is a null pointer; `has`
// says that the pointer is not null. Cap'n Proto throws at what is out of bounds or of another
// shape (event_reader.cpp catches it).

#include "ledger/base/bytes.hpp"
#include "ledger/rules/event.hpp"

#include <capnp/any.h>

#include <cstddef>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

// A leaf has at most 65,535 bytes (event_codec.hpp); each element of a list takes a word or more.
inline constexpr std::size_t words_max = 64 * 1024 / sizeof(capnp::word);

// What the fields of a stored Event say, into a new one. False where one has no value that the
// writer gives it, or is not known to the schema.
bool read_event(capnp::AnyStruct::Reader in, Event& out);

// Each is false if the value is spelled in any other way.
bool text(bool has, capnp::Text::Reader in, std::string& out);
bool digest(bool has, capnp::Data::Reader in, Digest& out);
bool texts(bool has, capnp::List<capnp::Text>::Reader in, std::vector<std::string>& out);

bool is_list(const capnp::AnyList::Reader& list, capnp::ElementSize size);

// True if the count of the list, of which `first` is the first element, is written plainly.
bool is_count_plain(const capnp::AnyStruct::Reader& first);

// True if `reader` has no word and no pointer that the schema does not know.
template <class Reader>
bool is_known(Reader reader) {
    using Size = typename Reader::Reads::_capnpPrivate;
    const capnp::AnyStruct::Reader any(reader);
    return any.getDataSection().size() <= Size::dataWordSize * sizeof(capnp::word) &&
           any.getPointerSection().size() <= Size::pointerCount;
}

// Reads each element of a list of structs into one of `out`, which is empty. All are of one size.
template <class List, class Value, class Read>
bool read_list(bool has, List in, std::vector<Value>& out, Read read) {
    if (!has) return true;
    if (!is_list(in, capnp::ElementSize::INLINE_COMPOSITE)) return false;
    if (!is_known(in[0]) || !is_count_plain(in[0])) return false;
    out.resize(in.size());
    for (capnp::uint i = 0; i < in.size(); ++i)
        if (!read(in[i], out[i])) return false;
    return true;
}

}}  // namespace keyledger::ledger
