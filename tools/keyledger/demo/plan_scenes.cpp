// What is worth a look in the sample ledger (declared in plan.hpp): a key that leaked, one whose
// old secret is still in use, and two trials with a quota.

#include "tools/keyledger/demo/plan.hpp"

#include <array>
#include <chrono>
#include <string_view>
#include <utility>

namespace keyledger { inline namespace tools {
namespace {

using namespace std::chrono_literals;
using std::chrono::days;

constexpr DemoProgram booking_system{"Booking system", "live",          "leads:read,leads:write",
                                     "leads:read",     Rhythm::evening, 190,
                                     Slip::scope};
constexpr DemoProgram build_server{"Build server",   "live",         "leads:read,templates:read",
                                   "templates:read", Rhythm::steady, 40};
constexpr DemoProgram thief{"", "live", "", "leads:read", Rhythm::steady, 90};
constexpr DemoProgram free_trial{"Free trial", "live",         "leads:read",
                                 "leads:read", Rhythm::office, 14};

const DemoCustomer& customer(std::size_t number) {
    return hostreach_product().customers[number];
}

// A long history, and a rotation that is not finished.
void plan_rotation(DemoPlanner& planner, const DemoStaff& staff) {
    const DemoCustomer& owner = customer(0);
    const Timestamp now = planner.now;
    const auto ago = [&](int number) {
        return planner.moment(now - days(number), now - days(number) + 9h);
    };
    const Timestamp created = ago(96);
    const KeyId key =
        planner.create(created, staff.backend, key_for(hostreach_product(), owner, booking_system));
    planner.change(ago(80), staff.support, key,
                   ScopeKey{.key = key, .scopes = {"leads:read", "leads:write", "scheduling:read"}},
                   "ticket 4127: they show free dates, too");
    planner.change(ago(41), staff.support, key, SuspendKey{key}, "unpaid invoice, ticket 4302");
    planner.change(ago(40), staff.support, key, ResumeKey{key}, "invoice paid");
    planner.rotate(ago(2), staff.administrator, key, days(7), "quarterly rotation");
    planner.add_client({.key = key,
                        .program = &booking_system,
                        .hours_from_utc = owner.hours_from_utc,
                        .counted = created + 3h,
                        .until = now,
                        .address = "203.0.113.24",
                        .late_share = 0.35});
}

void plan_leak(DemoPlanner& planner, const DemoStaff& staff) {
    const DemoCustomer& owner = customer(1);
    const Timestamp now = planner.now, found = now - 17h - 30min;
    const Timestamp created = planner.moment(now - days(64), now - days(63));
    CreateKey create = key_for(hostreach_product(), owner, build_server);
    const KeyId leaked = planner.create(created, staff.backend, create);
    DemoClient client{.key = leaked,
                      .program = &build_server,
                      .hours_from_utc = owner.hours_from_utc,
                      .counted = created + 1h,
                      .until = found + 50min,
                      .address = "203.0.113.61"};
    planner.add_client(client);
    planner.add_client({.key = leaked,
                        .program = &thief,
                        .size = 1.4,
                        .counted = found - 100min,
                        .until = now - 3h,
                        .address = "198.51.100.77",
                        .is_each_told = true});
    planner.change(found, staff.administrator, leaked, RevokeKey{leaked},
                   "leaked in a public repository; used from 198.51.100.77, which is not the "
                   "customer’s");
    create.settings.allowed_ranges = {*parse_range("203.0.113.0/24")};
    client.counted = found + 50min;
    client.until = now;
    client.key = planner.create(found + 20min, staff.administrator, std::move(create),
                                "replaces the leaked key");
    planner.add_client(std::move(client));
}

// Such checks are decided one by one, each with an event.
void plan_trial(DemoPlanner& planner, const DemoStaff& staff, const DemoCustomer& owner,
                Duration length, Duration since_last, std::uint64_t uses) {
    constexpr std::uint64_t cost = 25, limit = 1000;
    const Timestamp created = planner.moment(planner.now - length, planner.now - length + 8h);
    CreateKey create = key_for(hostreach_product(), owner, free_trial);
    create.digest = planner.digest();
    create.settings.quota = QuotaLimit{.limit = limit, .window = {}};
    const Digest digest = create.digest;
    const KeyId key = planner.create(created, staff.backend, std::move(create));
    const Timestamp last = planner.now - since_last;
    for (std::uint64_t i = 0; i < uses; ++i) {
        UseKey use;
        use.digest = digest;
        use.workspace = hostreach_product().workspace;
        use.environment = free_trial.environment;
        use.scopes = {std::string(free_trial.asks)};
        use.cost = cost;
        DemoStep step{.time = planner.moment(created, last), .key = {}, .submission = {}};
        step.submission.command = std::move(use);
        planner.add_step(std::move(step));
    }
    if (uses * cost < limit) return;
    planner.add_client({.key = key,
                        .program = &free_trial,
                        .hours_from_utc = owner.hours_from_utc,
                        .counted = last + 1h,
                        .until = planner.now,
                        .address = "203.0.113.90"});
}

constexpr auto spanish_scopes = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"es.campaigns:read", "Consultar campañas"},
    {"es.campaigns:write", "Crear y modificar campañas"},
    {"es.leads:read", "Consultar contactos"},
    {"es.leads:write", "Crear y modificar contactos"},
    {"es.extractions:read", "Consultar extracciones"},
    {"es.extractions:write", "Iniciar y modificar extracciones"},
    {"es.messaging:read", "Consultar mensajes"},
    {"es.messaging:write", "Enviar mensajes"},
    {"es.templates:read", "Consultar plantillas"},
    {"es.templates:write", "Crear y modificar plantillas"},
    {"es.accounts:read", "Consultar cuentas"},
    {"es.accounts:write", "Conectar y modificar cuentas"},
    {"es.valuations:read", "Consultar valoraciones"},
    {"es.valuations:write", "Crear y modificar valoraciones"},
    {"es.fichas:read", "Consultar fichas"},
    {"es.fichas:write", "Crear y modificar fichas"},
    {"es.scheduling:read", "Consultar horarios"},
    {"es.scheduling:write", "Crear y modificar horarios"},
    {"es.webhooks:read", "Consultar webhooks"},
    {"es.webhooks:write", "Crear y modificar webhooks"},
    {"es.platforms:read", "Consultar plataformas"},
});

Command set_up_portal(const LedgerView& state) {
    const WorkspaceState& workspace = *state.workspace(hostreach_product().workspace);
    ChangeWorkspace change{workspace.document, workspace.revision};
    if (auto& portal = change.document.portal) {
        portal->max_grace = days(7);
        for (const auto& [name, text] : spanish_scopes) portal->texts.emplace_back(name, text);
    }
    return change;
}

}  // namespace

void plan_scenes(DemoPlanner& planner, const DemoStaff& staff) {
    planner.react(planner.begin + 30min, staff.administrator, set_up_portal);
    plan_rotation(planner, staff);
    plan_leak(planner, staff);
    plan_trial(planner, staff, customer(2), days(21), days(5), 40);
    plan_trial(planner, staff, customer(5), days(9), 2h, 31);
}

}}  // namespace keyledger::tools
