#include "tests/metering/metered_ledger.hpp"

#include "ledger/log/memory_log.hpp"
#include "ledger/rules/meter_quota.hpp"
#include "projections/export/statement_json.hpp"
#include "projections/integrity/verify.hpp"
#include "projections/replay/replay.hpp"
#include "projections/statements/statement_search.hpp"
#include "projections/tables/index_feed.hpp"
#include "projections/usage/usage_index.hpp"
#include "replication/commit/batch_builder.hpp"
#include "replication/commit/due_customers.hpp"
#include "replication/commit/readings.hpp"
#include "replication/notices/plan_keeper.hpp"
#include "replication/retention/details_remover.hpp"
#include "replication/retention/retention_plan.hpp"
#include "replication/retention/summary_parts.hpp"
#include "tests/support/limit_commands.hpp"
#include "tests/support/randomness.hpp"
#include "tests/support/test_clock.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>
#include <stdexcept>
#include <utility>

namespace keyledger::metering {
namespace {

using namespace std::chrono_literals;

constexpr const char* shop_slug = "acme";
constexpr const char* emails = "emails";
constexpr OwnRun leaders_run{7, 1};

void insist(bool holds, const std::string& otherwise) {
    if (!holds) throw std::runtime_error(otherwise);
}

std::optional<QuotaLimit> quota_from(const std::optional<Allowance>& allowance) {
    if (!allowance) return {};
    const auto& [every, zone, number] = allowance->calendar;
    QuotaLimit quota{.limit = static_cast<std::uint64_t>(allowance->limit),
                     .window = {},
                     .overdraft = allowance->has_overdraft ? 20U : 0U};
    if (every == Every::hours) quota.window = std::chrono::hours(number);
    if (every < Every::day) return quota;
    quota.unit = static_cast<CalendarUnit>(static_cast<int>(every) - 1);
    quota.time_zone = zone;
    quota.anchor = static_cast<Anchor>(number == 1 || number == 101 ? 0 : number);
    return quota;
}

PlanTerms terms_from(const Step& step) {
    PlanTerms terms{.quota = quota_from(step.quota)};
    if (terms.quota) terms.quota->overage = static_cast<std::uint64_t>(step.quota->overage);
    for (const auto& [name, quota] : step.named_quotas) {
        terms.named_limits.push_back({.name = name,
                                      .kind = LimitKind::quota,
                                      .meter = step.is_metered ? emails : "cost",
                                      .allowance = *quota_from(quota),
                                      .overage = static_cast<std::uint64_t>(quota.overage)});
    }
    return terms;
}

void count_as_emails(Command& command) {
    const auto move_cost = [](auto* one) {
        if (one) one->meters = {{emails, std::exchange(one->cost, 0)}};
    };
    move_cost(get_if<UseKey>(&command));
    move_cost(get_if<ChargeKey>(&command));
    move_cost(get_if<RefundKey>(&command));
    if (auto* credit = get_if<CreditKey>(&command)) credit->meter = emails;
    if (auto* report = get_if<RecordUses>(&command)) {
        UseRow& row = report->rows.front();
        row.meters.edit().uses = {{emails, static_cast<std::int64_t>(std::exchange(row.cost, 0))}};
    }
}

void note_named_quotas(Facts& facts, const std::string& name, const KeyState& customer,
                       const KeyUse& use, Time now) {
    if (const MeterBalance* balance = use.meters.find(emails))
        note(facts, name + "credits", static_cast<std::int64_t>(balance->credits));
    for (const NamedLimit& limit : customer.named_limits()) {
        const QuotaStanding standing = standing_of(limit, use, now);
        insist(standing.is_known, "a named quota still awaits its recount");
        note(facts, name + limit.name + ".used", static_cast<std::int64_t>(standing.used));
        note(facts, name + limit.name + ".room", standing.room(limit));
    }
}

WorkspaceDocument shop_document(bool is_dev_free) {
    WorkspaceDocument shop = document(shop_slug);
    shop.environments.push_back({"dev", "dev", {}, is_dev_free});
    shop.meters = {{emails}};
    return shop;
}

std::string scalar_text(const boost::json::value& value) {
    if (value.is_null()) return "null";
    return value.is_string() ? std::string(value.get_string()) : std::to_string(value.as_int64());
}

void flatten(Facts& facts, const std::string& name, const boost::json::value& value) {
    if (const auto* members = value.if_object()) {
        for (const auto& member : *members)
            flatten(facts, name + '.' + std::string(member.key()), member.value());
    } else if (!value.is_array()) {
        insist(facts.emplace(name, scalar_text(value)).second, name + " appears twice");
    } else if (name.ends_with(".lines") || name.ends_with(".meterLines")) {
        const char* subject = name.ends_with(".lines") ? "environment" : "meter";
        for (const auto& line : value.get_array()) {
            const std::string prefix = name + '.' + scalar_text(line.at("plan")) + '.' +
                                       scalar_text(line.at(subject)) +
                                       (line.at("adjustment").as_bool() ? ".adjustment." : ".");
            for (const char* part : {"cost", "fromPlan", "fromCredits", "overage"})
                flatten(facts, prefix + part, line.at(part));
        }
    } else {
        for (std::size_t i = 0; i < value.get_array().size(); ++i)
            flatten(facts, name + '.' + std::to_string(i), value.at(i));
    }
}

void note_statement(Facts& facts, const std::string& name, const FoundStatement& found) {
    std::string json;
    JsonWriter writer(json);
    write_statement_members(writer.begin_object(), found.statement);
    write_statement_split(writer, found.statement);
    writer.end_object();
    flatten(facts, name, boost::json::parse(json));
    note(facts, name + ".final", found.is_final ? 1 : 0);
}

// What a restart loses, besides the tables.
struct Process {
    Process(MemoryLog& log, const Tables& tables, const Clock& clock, Random& random,
            PlanKeeper::Commit commit)
        : builder(log, tables, clock, random),
          history(log, tables.use_tail()),
          index(log, tables, tables.event_index()),
          usage(log, tables),
          books(log, tables),
          plans(tables, history, std::move(commit)) {}

    BatchBuilder builder;
    History history;
    IndexFeed index;
    UsageIndex usage;
    OpenBooks books;
    PlanKeeper plans;
};

}  // namespace

class MeteredLedger::Leader {
public:
    Leader() {
        start(Rebuild::if_needed);
        const std::string version = version_with_format("1", ledger_format_newest);
        commit(RecordStart{{leaders_run.node, leaders_run.boot, version}});
        commit(RaiseFormat{ledger_format_newest});
        commit(CreateWorkspace{shop_document(false)});
        commit(SetRetention{{.uses = 24h}});
        for (const char* slug : plan_slugs) commit(CreatePlan{shop_slug, slug, {}});
        for (const Party& party : parties) {
            CreateKey key = is_key(party.who) ? new_key(party.who) : account_with(party.who, {});
            if (is_key(party.who)) key.environment = party.environment;
            if (party.account) key.settings.account = ids_.at(*party.account);
            commit(is_customer(party.who) ? Command(SetCustomer{shop_slug, party.name}) : key);
            ids_.push_back(tables_->keys()[party.who].id);
        }
    }

    Facts take(const Step& step) {
        if (!step.joins_batch) finish_batch();
        // A request that comes just after the end of a period starts the next plan itself.
        for (Time due; !batch_from_ && (due = first_due_plan(*tables_)) < step.at - 1s;) {
            clock_.set(std::max(due, clock_.now()));
            insist(process_->plans.step(clock_.now()), "a next plan doesn't start");
        }
        clock_.set(step.at);
        if (step.act < Act::post) return answer(step);
        finish_batch();
        if (step.act == Act::post) post({});
        if (step.act == Act::prune) prune(std::chrono::days(step.units));
        if (step.act == Act::restart) start(step.units != 0 ? Rebuild::always : Rebuild::if_needed);
        return {};
    }

    RemovedRange removed() const { return tables_->retention()->removal(Details::uses); }

    const EventLog& log() const { return log_; }
    KeyUse use(Who who) const { return tables_->find_key(ids_.at(who))->use(); }

    void verify() {
        finish_batch();
        extend_archive();
        for (const Verification& found :
             {archive_.verdict(archive_.finish()), verify_log_and_sums(log_, {})}) {
            insist(!found.wrong, to_text(found.wrong.value_or(Flaw{})));
            insist(found.statements.incomplete == 0, "a statement counts as incomplete");
            for (const auto& [reason, some] : found.statements.tolerated)
                insist(reason.ends_with("meter checks"), "a statement " + std::string(reason));
        }
        insist(archive_.verdict({}).statements.unproved == 0, "an archive doesn't prove a bill");
    }

    Facts facts(bool with_past) {
        finish_batch();
        Facts facts;
        for (const Party& party : parties) {
            const std::string name = std::string(party.name) + '.';
            const KeyEntry& entry = *tables_->find_key(ids_.at(party.who));
            const KeyState key = entry.state();
            const QuotaBalance balance =
                key.quota() ? quota_balance(*key.quota(), entry.use(), clock_.now())
                            : QuotaBalance{.credits = entry.use().credits};
            note(facts, name + "remaining", balance.remaining);
            note(facts, name + "credits", balance.credits);
            note_named_quotas(facts, name + "named.", key, entry.use(), clock_.now());
            if (const auto due = key.settings.next_plan_at)
                facts[name + "nextPlanAt"] = spelled(*due);
            if (key.is_customer()) note_statements(facts, name, key.id, with_past);
        }
        return facts;
    }

private:
    void extend_archive() {
        archive_.recompute_sums();
        for (std::vector<Row> tiles; archive_.size() < log_.next_seq();) {
            const auto added = archive_.add(log_.read(archive_.size())->leaf, std::nullopt, tiles);
            if (!added) throw std::runtime_error(to_text(added.error()));
        }
    }

    void start(Rebuild rebuild) {
        process_.reset();
        kept_ = Readings();
        tables_ = std::make_unique<Tables>();
        const auto problem = problem_of(restore(log_, *tables_, rebuild));
        insist(!problem, problem.value_or(""));
        insist(tables_->summary_mismatches() == 0, "a summary differs from the replay");
        tables_->set_own_run(leaders_run);
        tables_->event_index().open(log_, 0);
        process_.emplace(log_, *tables_, clock_, random_, [this](Command command) {
            commit(std::move(command));
            return true;
        });
        process_->builder.clear();
        while (log_.next_seq() > 0 && process_->index.catch_up(log_.next_seq())) {
        }
    }

    Result<Receipt> add(Command command) {
        if (!batch_from_) batch_from_ = clock_.now();
        const Submission submission = asked(std::move(command));
        BatchBuilder& builder = process_->builder;
        // Like the sequencer, it decides again until all questions about the past have answers.
        // Answers last a day longer than in the server, so that more events test them.
        if (builder.events().empty())
            kept_.forget_stale(tables_->next_seq(), clock_.now() - std::chrono::days(1));
        const bool is_refund = holds_alternative<RefundKey>(submission.command);
        Readings readings(is_refund ? &kept_ : nullptr);
        for (int round = 0;; ++round) {
            Result<Receipt> receipt = BatchBuilder::may_share(submission)
                                          ? builder.add_use(submission, &readings)
                                          : builder.add(submission, &readings);
            if (is_refund && !readings.has_missed()) kept_.keep(readings, clock_.now());
            if (!readings.has_missed()) return receipt;
            insist(round < 12, "a command's questions don't settle");
            readings.read(log_, *tables_, tables_->next_seq());
        }
    }

    void apply_batch() {
        if (!std::exchange(batch_from_, {})) return;
        BatchBuilder& builder = process_->builder;
        builder.end_uses();
        builder.growing().view().answer_from(&kept_);
        builder.growing().view().answer_from(nullptr);
        insist(log_.append(builder.batch()).has_value(), "the log refuses a batch");
        for (const SealedEvent& sealed : builder.events()) {
            tables_->apply(sealed.event, sealed.leaf);
            process_->index.offer(sealed.event, sealed.leaf);
        }
        tables_->publish();
        log_.set_ledger_time(tables_->ledger_time());
        builder.clear();
    }

    void finish_batch() {
        apply_batch();
        while (process_->plans.step(clock_.now())) {
        }
    }

    // False if there was nothing to do.
    bool commit(Command command) {
        const Result<Receipt> receipt = add(std::move(command));
        insist(receipt.has_value(), "the ledger refuses its own command");
        apply_batch();
        return receipt->events > 0;
    }

    Facts answer(const Step& step) {
        if (step.act == Act::take_back && !step.time) return {};
        Command command = command_of(step);
        if (step.is_metered) count_as_emails(command);
        // The ledger dates these a millisecond ahead.
        if (step.act == Act::move || holds_alternative<SetCustomer>(command)) clock_.advance(-1ms);
        const Result<Receipt> receipt = add(std::move(command));
        clock_.set(step.at);
        if (!receipt && receipt.error().refusal == Refusal::check_not_recorded) return {};
        if (!receipt) return {{"refused", "1"}};
        Facts facts;
        if (step.act == Act::check) facts["verdict"] = to_text(receipt->use.outcome);
        if (step.act != Act::refund && step.act != Act::take_back) return facts;
        const auto& events = process_->builder.events();
        const Event& first = events.at(receipt->first_seq - log_.next_seq()).event;
        const UseRow& row = get<KeysUsed>(first.body).rows.front();
        std::int64_t refunded = row.refunded;
        for (const MeterUse& use : row.meters->uses) refunded -= use.units;
        note(facts, "refunded", refunded);
        return facts;
    }

    Command command_of(const Step& step) {
        const KeyId id = ids_.at(step.who);
        const auto units = static_cast<std::uint64_t>(std::abs(step.units));
        const WorkspaceState& shop = *process_->builder.growing().view().workspace(shop_slug);
        switch (step.act) {
            case Act::check:
                return check_of(step.who, units);
            case Act::report:
                return report_of(step);
            case Act::take_back:
                return RefundKey{id, units, ShownCheck{*step.time, true}};
            case Act::charge:
                return ChargeKey{id, units};
            case Act::credit:
                return CreditKey{id, units, step.units < 0};
            case Act::refund:
                return RefundKey{id, units};
            case Act::suspend:
                return units != 0 ? Command(SuspendKey{id}) : ResumeKey{id};
            case Act::edit_plan:
                return ChangePlan{shop_slug, step.plan, terms_from(step),
                                  shop.plans.find(step.plan)->revision};
            case Act::make_dev_free:
                return ChangeWorkspace{shop_document(units != 0), shop.revision};
            default:
                ChangeKey change = change_from(step);
                if (!is_customer(step.who)) return change;
                return SetCustomer{shop_slug, parties.at(step.who).name, change.changed,
                                   change.settings};
        }
    }

    RecordUses report_of(const Step& step) {
        UseRow row;
        row.key = ids_.at(step.who);
        row.secret_version = row.count = row.spent = 1;
        row.cost = static_cast<std::uint64_t>(step.units);
        row.first = row.last = *step.time;
        row.overdrawn = step.is_overdrawn;
        return {{leaders_run.node, leaders_run.boot, ++flushes_}, {row}};
    }

    ChangeKey change_from(const Step& step) const {
        ChangeKey change{.key = ids_.at(step.who), .settings = {}};
        const auto set = [&change](Setting setting) -> KeySettings& {
            change.changed |= bit_of(setting);
            return change.settings;
        };
        const Act act = step.act;
        if (act == Act::move) {
            const bool has_owner = step.account && is_customer(*step.account);
            set(Setting::owner).owner = has_owner ? parties.at(*step.account).name : "";
            set(Setting::account).account =
                step.account ? std::optional(ids_.at(*step.account)) : std::nullopt;
        }
        if (act == Act::set_plan) set(Setting::plan).plan = step.plan;
        if (act == Act::set_next_plan) set(Setting::next_plan).next_plan = step.plan;
        if (act == Act::set_expiry) set(Setting::expires_at).expires_at = step.time;
        if (act == Act::set_billing_day) {
            set(Setting::billing_anchor).billing_anchor =
                step.time ? spelled(*step.time).substr(0, billing_anchor_bytes) : "";
        }
        if (act == Act::set_limit && step.is_metered) {
            const MeterAmount cap{emails, static_cast<std::uint64_t>(step.units)};
            set(Setting::overage_caps).overage_caps = {cap};
        } else if (act == Act::set_limit) {
            QuotaOverride& own = set(Setting::quota_override).quota_override.emplace();
            own.set(QuotaPart::limit);
            own.values.limit = static_cast<std::uint64_t>(step.units);
        }
        const std::optional<QuotaLimit> quota = quota_from(step.quota);
        if (act == Act::set_quota && !is_customer(step.who)) set(Setting::quota).quota = quota;
        if (act == Act::set_quota && is_customer(step.who)) {
            set(Setting::quota_override).quota_override =
                quota ? std::optional(override_of(*quota)) : std::nullopt;
        }
        return change;
    }

    template <class Reader>
    static void read_all(Reader& reader) {
        auto reading = Reader::Reading::unfinished;
        while (reading == Reader::Reading::unfinished) reading = reader.read_on();
        insist(reading == Reader::Reading::complete, "the books or the usage index are damaged");
    }

    void post(Time removable_before) {
        insist(write_use_rows(log_, tables_->use_tail()).has_value(), "the log refuses rows");
        OpenBooks& books = process_->books;
        read_all(books);
        while (auto due = books.due_posting(clock_.now() - statement_delay, removable_before)) {
            insist(commit(*std::move(due)), "a posting is ignored");
            read_all(books);
        }
    }

    void prune(std::chrono::days kept) {
        const Time before = midnight_of(clock_.now() - kept);
        post(before);
        const SummaryParts parts(log_, *tables_, &process_->usage);
        do {
            read_all(process_->usage);
            insist(commit(parts.next(*tables_->retention(), clock_.now())), "a summary is ignored");
        } while (tables_->retention()->open_summary);
        insist(tables_->summary_mismatches() == 0, "a summary differs from the tables");
        // The server removes whole bundles of 256 events, so some older ones usually stay.
        std::uint64_t until = event_times(process_->history, tables_->applied()).first_from(before);
        if (kept.count() % 3 == 0) until -= until % 16;
        if (before <= removed().before || until <= removed().until) return;
        insist(commit(RemoveDetails{{.details = Details::uses, .until = until, .before = before}}),
               "a removal is ignored");
        extend_archive();
        log_.set_details_from(before, until);
        DetailsRemover remover(log_, *tables_, [](const auto& work) {
            insist(work().has_value(), "the log refuses a removal");
        });
        while (remover.step()) {
        }
        for (const Family family : {Family::history, Family::usage})
            insist(log_.compact(family).has_value(), "the log refuses a compaction");
    }

    void note_statements(Facts& facts, const std::string& name, const KeyId& id, bool with_past) {
        using Kind = StatementQuestion::Kind;
        const StatementQuestion question{shop_slug, id, with_past ? Kind::all : Kind::at_time,
                                         clock_.now(), clock_.now()};
        read_all(process_->books);
        process_->books.view(shop_slug, [&](const OpenBooks::View& books) {
            StatementSearch search(log_, *tables_, question, books);
            for (int age = 0; !search.is_finished();) {
                insist(search.go_on(books), "a statement is damaged");
                for (const FoundStatement& found : search.found())
                    note_statement(facts, name + std::to_string(age++), found);
            }
        });
    }

    MemoryLog log_;
    LedgerCheck archive_{std::vector<TreeHead>()};  // sees each event before it is removed
    TestClock clock_{opening - 1ms};
    SeededRandom random_{1};
    std::unique_ptr<Tables> tables_;
    std::optional<Process> process_;
    Readings kept_;
    std::optional<Time> batch_from_;  // set while a batch is open
    std::vector<KeyId> ids_;          // by Who
    std::uint64_t flushes_ = 0;
};

MeteredLedger::MeteredLedger() : leader_(std::make_unique<Leader>()) {}
MeteredLedger::~MeteredLedger() = default;

Facts MeteredLedger::take(const Step& step) {
    return leader_->take(step);
}

void MeteredLedger::verify() {
    leader_->verify();
}

const EventLog& MeteredLedger::log() const {
    return leader_->log();
}

KeyUse MeteredLedger::use(Who who) const {
    return leader_->use(who);
}

Time MeteredLedger::removed_before() const {
    return leader_->removed().before;
}

Facts MeteredLedger::facts(bool with_past) {
    return leader_->facts(with_past);
}

}  // namespace keyledger::metering
