#include "tools/keyledger/doctor/doctor_webhooks.hpp"

#include "http/text/json_build.hpp"
#include "http/text/wording.hpp"
#include "tools/keyledger/commands/webhook_text.hpp"
#include "tools/keyledger/terminal/progress.hpp"

namespace keyledger { inline namespace tools {

namespace {

constexpr std::chrono::hours webhook_behind_told{1};

// Of the newest attempt if that failed, else of the oldest notice that is set aside.
std::string latest_error(const JsonValue& webhook) {
    const JsonValue* attempt = last_attempt_of(webhook);
    const std::vector<JsonValue>& aside = items_at(webhook, "aside");
    if ((!attempt || text_at(*attempt, "error").empty()) && !aside.empty())
        attempt = last_attempt_of(aside.front());
    if (!attempt || text_at(*attempt, "error").empty()) return {};
    const std::string pause = text_at(webhook, "pausedUntil");
    return ": " + delivery_fault(*attempt).what + (pause.empty() ? "" : "; paused until " + pause);
}

void judge_webhook(const JsonValue& webhook, std::vector<Finding>& findings) {
    const std::string id = text_at(webhook, "id");
    const std::string name = id + " (" + text_at(webhook, "url") + ")";
    const std::string state = text_at(webhook, "state");
    const std::string test = "repair the receiver, then run `keyledger webhooks test " + id + "`";
    const std::string behind = length_text(behind_of(webhook)) + " behind";
    if (state == "secret_missing") {
        JsonValue attempt = json_object();
        add_member(attempt, "error", json_text(state));
        const DeliveryFault fault = delivery_fault(attempt);
        findings.push_back(
            {Health::fail, "webhook", name + " sends nothing: " + fault.what, fault.advice});
    } else if (state == "gone") {
        findings.push_back({Health::fail, "webhook",
                            name + " delivers nothing: the receiver answered 410 Gone",
                            test + "; or change the webhook's URL, or remove it"});
    } else if (state == "blocked") {
        findings.push_back({Health::warn, "webhook",
                            name + " is blocked, and " + behind + latest_error(webhook),
                            test + "; `keyledger webhooks update " + id +
                                " --after now` skips the notices that are waiting"});
    } else if (behind_of(webhook) >= webhook_behind_told) {
        findings.push_back({Health::warn, "webhook", name + " is " + behind + latest_error(webhook),
                            test + "; `keyledger webhooks get " + id + "` lists what failed"});
    }
    if (const std::string end = text_at(webhook, "secretExpiresAt"); !end.empty()) {
        findings.push_back(
            {Health::warn, "webhook",
             "the secret of " + name + " expires at " + end + ", since the signing key was rotated",
             "before then, run `keyledger webhooks rotate " + id +
                 "`, and give the receiver the new secret"});
    }
}

}  // namespace

std::vector<Finding> judge_webhooks(const std::vector<JsonValue>& webhooks) {
    std::vector<Finding> findings;
    for (const JsonValue& webhook : webhooks) judge_webhook(webhook, findings);
    if (findings.empty() && !webhooks.empty()) {
        std::string text = counted(webhooks.size(), "webhook", "webhooks");
        text += ", less than an hour behind";
        for (const JsonValue& webhook : webhooks)
            if (text_at(webhook, "state") == "retrying")
                text += "; " + text_at(webhook, "id") + " is retrying" + latest_error(webhook);
        findings.push_back({Health::ok, "webhook", text, {}});
    }
    return findings;
}

}}  // namespace keyledger::tools
