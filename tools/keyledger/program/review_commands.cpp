// `keyledger reviews ...`.

#include "tools/keyledger/commands/reviews.hpp"
#include "tools/keyledger/program/commands_table.hpp"

namespace keyledger { inline namespace tools {

namespace review_commands {

constexpr CommandFlag yes = {"yes", "", "Skip the confirmation; required without a terminal"};

constexpr CommandFlag open_flags[] = {
    {"workspace", "SLUG", "The workspace; `system` has admin keys, people and workloads", true},
    {"name", "TEXT", "The review's name; it can never be erased", true},
    {"due-at", "TIME", "When it becomes overdue, such as 2027-03-31 or +14d", true},
    {"environment", "NAME", "Only the keys of this environment"},
    {"scope", "SCOPE",
     "Only the keys that have all of this scope, also through a wildcard; leads:* omits a key with "
     "only leads:read"},
    {"quiet", "", "Print only the review's ID"},
};
constexpr CommandFlag list_flags[] = {
    {"workspace", "SLUG", "Only the reviews of this workspace"},
    {"status", "STATUS", "Only the reviews that are open, signed or cancelled"},
};
constexpr CommandFlag items_flags[] = {
    {"decision", "WORD", "Only these keys: pending, keep, revoke or already_revoked"},
};
constexpr CommandFlag decide_flags[] = {
    {"keep", "LIST", "The keys to keep, separated by commas or white space"},
    {"revoke", "LIST", "The keys to revoke now; needs the scope keys:write"},
    repeatable(
        {"keep-file", "FILE", "Read the keys to keep from a file, or from standard input for -"}),
    repeatable({"revoke-file", "FILE",
                "Read the keys to revoke from a file, or from standard input for -"}),
    {"force", "", "Revoke even the last administrator key"},
    yes,
};
constexpr CommandFlag cancel_flags[] = {yes};
constexpr CommandFlag sign_flags[] = {
    {"rules-as-of", "SEQ", "Approve widened rules; `keyledger reviews get` prints rulesAsOf"},
    yes,
};

constexpr CommandRow rows[] = {
    {.run = via_api<run_reviews_open>,
     .words = "reviews create",
     .summary = "Start an access review of a workspace's keys",
     .about = "The list has all matching keys that aren't revoked now, at most 10,000. Needs the\n"
              "scope reviews:write.\n",
     .example = "keyledger reviews create --workspace acme --name 'First quarter' --due-at +14d\n",
     .flags = open_flags,
     .client = ClientUse::commands},
    {.run = via_api<run_reviews_list>,
     .words = "reviews list",
     .summary = "List access reviews, newest first",
     .example = "keyledger reviews list --status open\n",
     .flags = list_flags,
     .client = ClientUse::lists},
    {.run = via_api<run_reviews_show>,
     .words = "reviews get",
     .summary = "Show a review and its progress",
     .example = "keyledger reviews get rev_01J00000000000000000000000\n",
     .argument = "REVIEW",
     .client = ClientUse::reads},
    {.run = via_api<run_reviews_items>,
     .words = "reviews items",
     .summary = "List the keys of a review, with their decisions",
     .example = "keyledger reviews items rev_01J00000000000000000000000 --decision pending\n",
     .flags = items_flags,
     .argument = "REVIEW",
     .client = ClientUse::lists},
    {.run = via_api<run_reviews_decide>,
     .words = "reviews decide",
     .summary = "Keep or revoke keys of a review",
     .about = "Only a person can decide, so run `keyledger login` first. If a key has changed\n"
              "since the review was opened, name it as ID@REVISION. Needs the scopes\n"
              "reviews:write and events:read.\n",
     .example = "keyledger reviews decide rev_01J00000000000000000000000 "
                "--keep key_01J00000000000000000000000\n",
     .flags = decide_flags,
     .argument = "REVIEW",
     .client = ClientUse::changes},
    {.run = via_api<run_reviews_sign>,
     .words = "reviews sign",
     .summary = "Sign off a review whose keys are all decided",
     .about = "Only a person can sign. `keyledger audit report review` then writes the report.\n",
     .example = "keyledger reviews sign rev_01J00000000000000000000000\n",
     .flags = sign_flags,
     .argument = "REVIEW",
     .client = ClientUse::commands},
    {.run = via_api<run_reviews_cancel>,
     .words = "reviews cancel",
     .summary = "Close a review without signing it",
     .about = "The keys that it has revoked stay revoked.\n",
     .example = "keyledger reviews cancel rev_01J00000000000000000000000 --reason 'wrong scope'\n",
     .flags = cancel_flags,
     .argument = "REVIEW",
     .client = ClientUse::commands},
};

}  // namespace review_commands

std::span<const CommandRow> review_command_rows() {
    return review_commands::rows;
}

}}  // namespace keyledger::tools
