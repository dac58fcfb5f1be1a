package dev.huck.guide;

import dev.huck.json.CallContext;
import dev.huck.json.Index;
import dev.huck.json.Page;
import dev.huck.json.Table;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A job queue with priorities, leases and retries. */
public interface Jobs {
    record Job(long id, String queue, int priority, String text, int attempts, boolean isLeased) {}

    record Rank(String queue, int priority) {}

    @Write
    long add(String queue, int priority, String text);

    @Write(waits = true)
    Optional<Job> take(String queue, Duration timeout);

    @Write
    void finish(long id);

    @Write(internal = true)
    void release(long id, int attempt);

    @Write
    void load(List<Job> batch);

    @Read
    Page<Job> list(Optional<String> cursor);

    final class State implements Jobs {
        private final Table<Long, Job> jobs = Table.create();
        private final Index<Rank, Job> ready =
                jobs.index(job -> job.isLeased() ? null : new Rank(job.queue(), job.priority()));
        private long lastId;

        @Override
        public long add(String queue, int priority, String text) {
            jobs.put(++lastId, new Job(lastId, queue, priority, text, 0, false));
            return lastId;
        }

        private Index<Rank, Job> readyIn(String queue) {
            return ready.from(new Rank(queue, Integer.MIN_VALUE), true).to(new Rank(queue, Integer.MAX_VALUE), true);
        }

        @Override
        public Optional<Job> take(String queue, Duration timeout) {
            Job next = readyIn(queue).first().orElse(null);
            if (next == null) {
                CallContext.waitForChange(timeout);
                return Optional.empty();
            }
            Job leased = new Job(next.id(), queue, next.priority(), next.text(), next.attempts() + 1, true);
            jobs.put(leased.id(), leased);
            CallContext.schedule(
                    Jobs.class, Duration.ofMinutes(1), later -> later.release(leased.id(), leased.attempts()));
            return Optional.of(leased);
        }

        @Override
        public void finish(long id) {
            jobs.remove(id);
        }

        @Override
        public void release(long id, int attempt) {
            Job job = jobs.get(id);
            if (job != null && job.attempts() == attempt) {
                jobs.put(id, new Job(id, job.queue(), job.priority(), job.text(), attempt, false));
            }
        }

        @Override
        public void load(List<Job> batch) {
            for (Job job : batch) {
                jobs.put(job.id(), new Job(job.id(), job.queue(), job.priority(), job.text(), job.attempts(), false));
                lastId = Math.max(lastId, job.id());
            }
        }

        @Override
        public Page<Job> list(Optional<String> cursor) {
            return jobs.page(cursor, 100);
        }
    }
}
