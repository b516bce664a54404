#pragma once
// Writes what stored events are made of: texts and digests, a key's settings, a workspace's
// document. What is absent stays a null pointer.

#include "ledger/rules/event.hpp"

#include <ledger/stored/event.capnp.h>

#include <cstddef>
#include <string>
#include <vector>

namespace keyledger { inline namespace ledger {

inline capnp::Text::Reader text(const std::string& value) {
    return {value.c_str(), value.size()};
}

inline capnp::Data::Reader data(const Digest& digest) {
    return {digest.data(), digest.size()};
}

inline bool is_set(const Digest& digest) {
    return digest != Digest{};
}

inline capnp::uint size32(std::size_t size) {
    return static_cast<capnp::uint>(size);
}

template <class Init>
void write_texts(const std::vector<std::string>& texts, Init init) {
    if (texts.empty()) return;
    capnp::List<capnp::Text>::Builder list = init(size32(texts.size()));
    for (capnp::uint i = 0; i < list.size(); ++i)
        if (!texts[i].empty()) list.set(i, text(texts[i]));
}

void write(const Resource& resource, stored::Resource::Builder out);
void write(const WorkspaceDocument& document, stored::WorkspaceDocument::Builder out);
// All but `resource` and `not_before`, for which KeyCreated has fields of its own.
void write(const StatedSettings& settings, stored::Settings::Builder out);
void write_changed(const StatedSettings& settings, stored::Settings::Builder out);

}}  // namespace keyledger::ledger
