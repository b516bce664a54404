#pragma once
// Which unknown periods touch a report's question, and how the report names them.
//
// They are part of the title. Version 0.4.0 calls a report forged if it has another member, row or
// file, but accepts any title from another program.

#include "http/reports/report_source.hpp"
#include "http/reports/unknown_periods.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace keyledger { inline namespace http {

// Stands between a title and its periods.
inline constexpr std::string_view unknown_mark = ". Unknown: ";

// The member of a head that counts the imported keys which its report can't judge.
inline constexpr std::string_view unknown_pasts_member = "keysWithUnknownPast";

// A loss undoes its revocations, and nothing marks the events that repeat them. So after one, this
// sentence stands in the title of `revocations`, before the periods.
inline constexpr std::string_view repeat_warning =
    "A revocation after a restore or recovery may repeat a lost one, and then its counts omit the "
    "checks between the two";
bool may_repeat_revocations(const UnknownPeriods& unknown, const ReportSource& source);

// The kinds of facts that a report rests on.
unsigned facts_behind(Report report);

// Each period's `missing` has only what matters to the report. Nothing before `begin` does.
std::vector<UnknownPeriod> periods_touching(const UnknownPeriods& unknown,
                                            const ReportSource& source, Report report,
                                            Timestamp begin = Timestamp::min());

// Covers all of the periods in a text of bounded length.
std::string unknown_text(const std::vector<UnknownPeriod>& periods);
// A row of the report `unknown`.
JsonValue unknown_item(const UnknownPeriod& period);

// Adds the periods to the head's title, and adds the members in which reports name some of them.
void name_unknown_periods(JsonValue& head, const UnknownPeriods& unknown,
                          const ReportSource& source, Report report,
                          Timestamp begin = Timestamp::min());

}}  // namespace keyledger::http
