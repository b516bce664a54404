#include "tools/bench/record_model.hpp"

#include "ledger/base/clock.hpp"
#include "ledger/base/random.hpp"
#include "ledger/log/known_keys.hpp"
#include "ledger/log/tree_rows.hpp"
#include "ledger/stored/event_codec.hpp"
#include "ledger/stored/packed_uses.hpp"
#include "replication/commit/growing_batch.hpp"
#include "tools/bench/record_ledger.hpp"

#include <sched.h>

#include <algorithm>
#include <barrier>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

namespace keyledger::inline tools {
namespace {

constexpr std::size_t flushes_per_round = 4;

enum class Design : std::uint8_t { one_stream, per_shard };

// Pins this thread to the n-th core that it may use, if there is one. Phases are so short that the
// kernel might leave two workers on one core.
void pin_to_core(std::size_t n) {
    cpu_set_t cores;
    if (sched_getaffinity(0, sizeof cores, &cores) != 0) return;
    for (std::size_t core = 0; core < CPU_SETSIZE; ++core) {
        if (!CPU_ISSET(core, &cores) || n-- > 0) continue;
        CPU_ZERO(&cores);
        CPU_SET(core, &cores);
        sched_setaffinity(0, sizeof cores, &cores);
        return;
    }
}

// The cache that the log packs with, shared by all workers.
class CachedNumbers final : public KeyNumbers {
public:
    explicit CachedNumbers(std::span<const KeyId> keys) {
        for (std::size_t i = 0; i < keys.size(); ++i) known_.add(i, keys[i]);
    }
    std::optional<std::uint64_t> number_of(const KeyId& key) override {
        return known_.creation_of(key);
    }
    std::optional<KeyId> key_of(std::uint64_t number) override { return known_.created_by(number); }

private:
    KnownKeys known_;
};

// Stands for `previous` in a leaf until the event before it has been hashed.
Digest unlinked() {
    Digest digest;
    digest.fill(0xff);
    return digest;
}

// One worker's keys, and its part of the flush at hand.
class ModelShard {
public:
    ModelShard(const std::string& directory, std::span<const KeyId> keys)
        : index_(new_bench_log(directory)), checks_(with_keys(tables_, keys), keys) {}

    void count(std::size_t checks) { checks_.count(batcher_, checks); }

    // Sorts the rows, continues each key's chain and cuts them into events.
    void decide_flush() {
        view_.clear();
        Submission submission;
        submission.command = RecordUses{{.number = ++flushes_}, batcher_.take()};
        const Timestamp now = system_clock().now();
        auto decision = decide(view_, submission, now);
        if (!decision) abandon("a flush was refused");
        for (Draft& draft : decision->events) {
            Event event;
            event.envelope.id = mint_uuid7(now, system_random());
            event.envelope.time = now;
            event.envelope.workspace = std::move(draft.workspace);
            event.envelope.stream = draft.stream;
            event.envelope.previous = unlinked();
            event.body = std::move(draft.body);
            events_.push_back(SealedEvent{std::move(event), {}});
        }
    }

    // Returns the seq after its last event.
    std::uint64_t assign_seqs(std::uint64_t seq) {
        for (SealedEvent& sealed : events_)
            sealed.event.envelope.seq = sealed.event.envelope.stream_revision = seq++;
        return seq;
    }

    void encode_events() {
        for (SealedEvent& sealed : events_)
            stored_.push_back(encode(sealed.event, system_random()));
    }

    // Links its events to the stream that ends at `head`, and moves `head` on.
    void hash_events(Digest& head) {
        const Digest placeholder = unlinked();
        for (std::size_t i = 0; i < events_.size(); ++i) {
            std::string& leaf = stored_[i].leaf;
            leaf.replace(leaf.find(view_of(placeholder)), head.size(), view_of(head));
            head = events_[i].leaf = leaf_hash(leaf);
        }
    }
    void hash_own_stream() { hash_events(head_); }

    void pack_events(KeyNumbers& numbers) {
        for (StoredEvent& stored : stored_)
            if (auto packed = pack_uses(stored.leaf, &numbers)) stored.leaf = std::move(*packed);
    }

    void add_to(LogBatch& batch, TreeWriter& tree) {
        for (const SealedEvent& sealed : events_) tree.append(sealed.leaf, batch.rows);
        for (StoredEvent& stored : stored_) batch.events.push_back(std::move(stored));
        stored_.clear();
    }

    void apply_events() {
        // Tables insist on consecutive seqs, and these see only their own events.
        assign_seqs(tables_.next_seq());
        for (const SealedEvent& sealed : events_) view_.apply(sealed.event, sealed.leaf);
        for (const SealedEvent& sealed : events_) tables_.apply(sealed.event, sealed.leaf);
        tables_.publish();
        events_.clear();
        if (!checks_.is_applied(checks_.counted() - 1)) abandon("the model lost a check");
    }

    void write_index() { abandon_on(write_use_rows(*index_, tables_.use_tail())); }

private:
    static Tables& with_keys(Tables& tables, std::span<const KeyId> keys) {
        Event event;
        event.envelope.workspace = bench_workspace().slug;
        event.envelope.stream_revision = 1;
        event.body = WorkspaceCreated{bench_workspace()};
        tables.apply(event, {});
        KeyCreated& created = event.body.emplace<KeyCreated>();
        created.environment = "live";
        for (const KeyId& key : keys) {
            event.envelope.seq = tables.next_seq();
            event.envelope.stream = {.kind = StreamKind::key, .key = key};
            created.key = key;
            std::ranges::copy(key.uuid, created.digest.begin());
            tables.apply(event, {});
        }
        tables.publish();
        return tables;
    }

    std::unique_ptr<EventLog> index_;  // a log takes index files from one thread at a time
    Tables tables_;
    CheckCycle checks_;
    PendingView view_{tables_};
    UseBatcher batcher_{1, UsageDetail::folded};
    std::uint64_t flushes_ = 0;
    Digest head_{};
    std::vector<SealedEvent> events_;
    std::vector<StoredEvent> stored_;
};

// The calling thread is the first worker, and does the serial work too.
class RecordModel {
public:
    RecordModel(const std::string& directory, std::span<const KeyId> keys, std::size_t workers)
        : log_(new_bench_log(directory)),
          numbers_(keys),
          barrier_(static_cast<std::ptrdiff_t>(workers)) {
        auto tree = TreeWriter::open(*log_);
        if (!tree) abandon("the tree can't be read");
        tree_ = std::move(*tree);
        std::vector<std::vector<KeyId>> owned(workers);
        for (std::size_t i = 0; i < keys.size(); ++i) owned[i % workers].push_back(keys[i]);
        for (std::size_t i = 0; i < workers; ++i) {
            const std::string own = directory + "-" + std::to_string(i);
            shards_.push_back(std::make_unique<ModelShard>(own, owned[i]));
        }
        for (std::size_t i = 1; i < workers; ++i) threads_.emplace_back([this, i] { work(i); });
    }
    ~RecordModel() {
        task_ = nullptr;
        barrier_.arrive_and_wait();
        for (std::thread& thread : threads_) thread.join();
    }
    RecordModel(const RecordModel&) = delete;
    RecordModel& operator=(const RecordModel&) = delete;

    void run_round(Design design, std::size_t flush_rows) {
        const std::size_t shard_rows = flush_rows / shards_.size();
        seconds_.clear();
        for (std::size_t i = 0; i < flushes_per_round; ++i) {
            // Not timed: answering threads do this.
            fork_join([&](ModelShard& shard) { shard.count(shard_rows); });
            flush(design);
        }
        timed("index", [&] { fork_join(&ModelShard::write_index); });
        const auto rows = static_cast<double>(flushes_per_round * shard_rows * shards_.size());
        std::printf(R"({"design": "%s", "workers": %zu, "phases": {)",
                    design == Design::one_stream ? "one_stream" : "per_shard", shards_.size());
        const char* comma = "";
        for (const auto& [phase, seconds] : seconds_)
            std::printf(R"(%s"%s": %.5f)", std::exchange(comma, ", "), phase.c_str(),
                        seconds * 1e6 / rows);
        std::printf("}}\n");
    }

private:
    using Task = std::function<void(ModelShard&)>;

    void work(std::size_t shard) {
        pin_to_core(shard);
        while (true) {
            barrier_.arrive_and_wait();
            if (!task_) return;
            task_(*shards_[shard]);
            barrier_.arrive_and_wait();
        }
    }

    void fork_join(Task task) {
        task_ = std::move(task);
        barrier_.arrive_and_wait();
        task_(*shards_.front());
        barrier_.arrive_and_wait();
    }

    void timed(const char* phase, const std::function<void()>& step) {
        const auto began = std::chrono::steady_clock::now();
        step();
        const std::chrono::duration<double> took = std::chrono::steady_clock::now() - began;
        seconds_[phase] += took.count();
    }

    void flush(Design design) {
        timed("decide", [&] { fork_join(&ModelShard::decide_flush); });
        timed("assign", [&] {
            std::uint64_t seq = log_->next_seq();
            for (const auto& shard : shards_) seq = shard->assign_seqs(seq);
        });
        timed("encode", [&] { fork_join(&ModelShard::encode_events); });
        timed("hash", [&] {
            if (design == Design::per_shard) return fork_join(&ModelShard::hash_own_stream);
            for (const auto& shard : shards_) shard->hash_events(head_);
        });
        timed("pack", [&] { fork_join([&](ModelShard& shard) { shard.pack_events(numbers_); }); });
        timed("commit", [&] {
            LogBatch batch;
            batch.first_seq = log_->next_seq();
            for (const auto& shard : shards_) shard->add_to(batch, tree_);
            batch.rows.push_back(tree_.range_row());
            abandon_on(log_->append(batch));
        });
        timed("apply", [&] { fork_join(&ModelShard::apply_events); });
    }

    std::unique_ptr<EventLog> log_;
    TreeWriter tree_;
    Digest head_{};
    CachedNumbers numbers_;
    std::vector<std::unique_ptr<ModelShard>> shards_;
    std::map<std::string, double> seconds_;
    Task task_;  // written only while the other workers wait at the barrier
    std::barrier<> barrier_;
    std::vector<std::thread> threads_;
};

}  // namespace

void run_record_model(const std::string& directory, std::span<const KeyId> keys,
                      std::size_t flush_rows, std::size_t rounds) {
    RecordModel one(directory + "/model-1", keys, 1);
    RecordModel two(directory + "/model-2", keys, 2);
    pin_to_core(0);  // only now: new threads inherit it
    for (std::size_t round = 0; round < rounds; ++round) {
        for (const Design design : {Design::one_stream, Design::per_shard}) {
            one.run_round(design, flush_rows);
            two.run_round(design, flush_rows);
        }
    }
}

}  // namespace keyledger::inline tools
