#pragma once
// The body of a request, put together from a command's flags. A flag that is not given adds
// nothing; one that is given empty adds null.

#include "http/json/json_document.hpp"
#include "http/text/json_build.hpp"
#include "tools/keyledger/cli/command_line.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace keyledger { inline namespace tools {

// "a, b" -> a, b. Nothing of an empty text.
std::vector<std::string> listed(std::string_view text);

// The value of --reason. An empty one means no reason, since the server refuses an empty text.
std::optional<std::string> reason_given(const CommandLine& line);

// `line` outlives it.
class RequestBody {
public:
    explicit RequestBody(const CommandLine& line);

    // The members of the document in --file ("-" is standard input), if it is given. Flags that are
    // read after it take their places.
    void start_from_file();

    // The members of a document that is there already; the same holds for flags.
    void start_from(JsonValue document) { value_ = std::move(document); }

    // The first argument, if there is one. Help calls it `name`.
    void argument(const std::string& name, std::string_view member);

    void text(const std::string& flag, std::string_view member);
    void words(const std::string& flag, std::string_view member);  // a list
    void number(const std::string& flag, std::string_view member);
    void json(const std::string& flag, std::string_view member);
    void limit(const std::string& flag, std::string_view member);     // N[/WINDOW]
    void resource(const std::string& flag, std::string_view member);  // KIND/ID
    void truth(const std::string& flag, std::string_view member);     // of a switch
    void quota();    // --quota, --time-zone, --anchor, --overage, --overdraft and --quota-lease
    void remarks();  // --reason and --force, where the command has them
    // Reads the flag of each field of a key.
    void key_settings();
    // Reads the --portal-* flags of a workspace.
    void portal_settings();
    // Reads each --resource-scopes KIND=LIST. The list `*` allows every scope.
    void resource_scopes();
    // Reads each --token-from header:NAME[:SCHEME] or query:NAME. An empty value clears the list.
    void token_from();
    // Reads --free LIST into the environments that the body has.
    void free_environments();
    // Reads each NAME=UNITS into the object `member`. Without units, the entry is null.
    void amounts(const std::string& flag, std::string_view member);
    // Reads a workspace's --meter NAME[=SCOPES] and --remove-meter NAME.
    void meters();

    void set(std::string_view member, JsonValue value);
    bool has(std::string_view member) const { return value_.find(member) != nullptr; }
    bool is_empty() const { return value_.items.empty(); }

    // What is wrong with a flag, without its newline; empty if nothing is.
    const std::string& problem() const { return problem_; }
    std::string text() const { return to_json(value_); }

private:
    void overage(JsonValue& quota);
    void overdraft(JsonValue& quota);
    void named_limits();
    void quota_lease(JsonValue& quota);
    // The flag's value; an empty one is taken care of.
    std::optional<std::string> given(const std::string& flag, std::string_view member);
    std::optional<JsonValue> parsed(const std::string& place, const std::string& text);
    void logo(const std::string& flag, std::string_view member);
    // Lets `read` add flags to the object `member` instead of the body itself.
    template <class Read>
    void within(std::string_view member, const Read& read);
    void refuse(const std::string& place, const std::string& what);

    const CommandLine& line_;
    JsonValue value_;
    std::string problem_;
};

}}  // namespace keyledger::tools
