#pragma once
// The reverse of retention_reader.hpp.

#include "ledger/rules/event.hpp"

#include <ledger/stored/event.capnp.h>

namespace keyledger { inline namespace ledger {

void write(const RetentionSet& fact, stored::RetentionSet::Builder out);
void write(const UsageSummarized& fact, stored::UsageSummarized::Builder out);
void write(const DetailsRemoved& fact, stored::DetailsRemoved::Builder out);
void write(const EventsArchived& fact, stored::EventsArchived::Builder out);
void write(const ValuesErased& fact, stored::ValuesErased::Builder out);
void write(const ErasureFinished& fact, stored::ErasureFinished::Builder out);

}}  // namespace keyledger::ledger
