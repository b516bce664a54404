#include "http/jobs/job_runs.hpp"

#include "http/import/import_translation.hpp"
#include "http/import/run_import.hpp"
#include "http/reports/run_report.hpp"

#include <condition_variable>
#include <mutex>
#include <utility>

namespace keyledger { inline namespace http {

namespace {

// A server has few places for jobs, so their callers do the longer waiting.
constexpr CallPatience job_patience{.attempts = 3, .wait_max = std::chrono::seconds(1)};
constexpr std::size_t served_sample_keys = 5;

class JobCalls : public ApiCalls {
public:
    explicit JobCalls(JobLink& link) : ApiCalls(job_patience), link_(link) {}

    void pause(std::chrono::milliseconds length) override {
        std::unique_lock lock(mutex_);
        changed_.wait_for(lock, length, [this] { return is_interrupted_; });
    }

    void interrupt() override {
        const std::lock_guard lock(mutex_);
        is_interrupted_ = true;
        changed_.notify_all();
    }

protected:
    JobLink& link() { return link_; }

private:
    HttpAnswer send(const HttpCall& call) override { return link_.ask(call); }

    JobLink& link_;
    std::mutex mutex_;  // guards what follows
    std::condition_variable changed_;
    bool is_interrupted_ = false;
};

class ReportJob final : JobCalls, ReportSink {
public:
    ReportJob(JobLink& link, ReportOptions options, ReportForm form)
        : JobCalls(link), options_(std::move(options)), form_(form) {}

    JobEnd run(const ReportCaller& caller) {
        ProgressView unseen;
        const WrittenReports written = TRY(run_report(*this, options_, caller, *this, unseen));
        // A response has no exit code, so it is whole only if its rows show all findings.
        if (written.finding && find_report(options_.name)->report != Report::integrity)
            return *written.finding;
        return check_written(writer_->end());
    }

private:
    Called<ReportWriter*> open(const ReportKind& kind) override {
        return &writer_.emplace(form_, kind.columns, 0,
                                [this](std::string_view text) { return link().write(text); });
    }

    void warn(const std::string& /*warning*/) const override {}

    CallFailure explain(const HttpAnswer& answer, const PlaceNames& /*names*/) const override {
        return JobCalls::explain(
            answer, [this](std::string_view place) { return report_option_at(options_, place); });
    }

    ReportOptions options_;
    ReportForm form_;
    std::optional<ReportWriter> writer_;
};

std::vector<std::string> import_messages_in(Locale locale, std::vector<std::string> messages) {
    for (std::string& message : messages) message = import_message_in(locale, message);
    return messages;
}

class ImportJob final : JobCalls, ImportSink {
public:
    explicit ImportJob(JobLink& link) : JobCalls(link) {}

    JobEnd run(const TableUpload& upload) {
        if (!upload.file) return call_failure("`file` must be Base64.", FailureKind::usage);
        ImportOptions options = upload.options;
        TRY(choose_hash(options.choices, upload.hash));
        TRY(choose_columns(options.choices, upload.mapped, upload.ignored));
        TRY(choose_encoding(options, upload.encoding));
        options.choices.bounds = served_import_bounds;
        options.sample_keys = served_sample_keys;
        InputFile file(*upload.file, link().is_abandoned());
        ProgressView unseen;
        const Called<> done = run_import(*this, options, file, *this, unseen);
        CallFailure failure = done ? CallFailure{} : done.error();
        // A dry run that finds a problem in the file has done what was asked.
        if (!done && !summary_.find("columns")) {
            // The remaining errors of an import are those of its file.
            if (failure.kind == FailureKind::error) failure.kind = FailureKind::usage;
            return failure;
        }
        add_member(summary_, "problems",
                   json_array(import_messages_in(options.locale, failure.lines)));
        add_member(summary_, "notices", json_array(import_messages_in(options.locale, notices_)));
        return check_written(link().write(to_json(summary_)));
    }

private:
    void warn(const std::string& warning) const override { notices_.push_back(warning); }
    void note(const std::string& line) override { notices_.push_back(line); }
    bool show(const JsonValue& summary) override {
        summary_ = summary;
        return true;
    }

    JsonValue summary_ = json_object();
    mutable std::vector<std::string> notices_;
};

}  // namespace

Job report_job(ReportOptions options, ReportForm form) {
    return [asked = std::move(options), form](const ReportCaller& caller, JobLink& link) {
        return ReportJob(link, asked, form).run(caller);
    };
}

Job import_job(TableUpload upload) {
    return [own = std::move(upload)](const ReportCaller&, JobLink& link) -> JobEnd {
        JobEnd end = ImportJob(link).run(own);
        if (end) return end;
        CallFailure failure = end.error();
        failure.places = import_messages_in(own.options.locale, failure.places);
        failure.lines = import_messages_in(own.options.locale, failure.lines);
        return failure;
    };
}

}}  // namespace keyledger::http
