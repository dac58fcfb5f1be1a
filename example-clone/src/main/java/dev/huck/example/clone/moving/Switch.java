package dev.huck.example.clone.moving;

import java.time.Duration;

/**
 * {@code bin/clone follow --switch}: stops writes at the source, waits until the cluster has the last one, and opens the cluster for
 * writes. It is a program of its own, so that {@link Follow} can run as a service.
 */
final class Switch {
    /**
     * With more of these than it has, Redis refuses writes, and goes on doing so. A pause would end, and then it would take writes
     * that nobody copies.
     */
    private static final String FENCE = "min-replicas-to-write";

    private static final String MORE_THAN_IT_HAS = "1000000";
    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("huck.switch.seconds", 20));

    private final Source source;
    private final Cluster cluster;
    private final Report report;

    Switch(Source source, Cluster cluster, Report report) {
        this.source = source;
        this.cluster = cluster;
        this.report = report;
    }

    /** For a source to which nobody writes any more. */
    void finish() throws InterruptedException {
        end(catchUp());
        report.say("the cluster has all of " + source + ", and takes writes now");
    }

    void run() throws InterruptedException {
        String before = fenceBefore();
        catchUp(); // So that writes stand still only for what comes in the meantime.
        String undo = undo(before);
        report.say("stopping writes at " + source + ". If this program is interrupted, run it again, or send " + undo);
        long start = System.nanoTime();
        Status status;
        try {
            source.set(FENCE, MORE_THAN_IT_HAS);
            status = catchUp();
        } catch (Failure e) {
            throw new Failure(e.getMessage() + ". Nothing was switched: " + source + " " + removeFence(before));
        }
        try {
            end(status);
        } catch (Failure e) {
            throw new Failure(e.getMessage() + ". " + source + " refuses writes: try again, or send it " + undo);
        }
        long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
        report.say("switched: the cluster has everything, and takes writes. Writes stood still for " + millis + " ms");
        report.say("Point the application to the cluster now. " + source + " refuses writes until it restarts, or gets "
                + undo);
    }

    private static String undo(String before) {
        return "CONFIG SET " + FENCE + " " + before;
    }

    /** Returns what the source does now. */
    private String removeFence(String before) {
        try {
            source.set(FENCE, before);
            return "takes writes as before";
        } catch (Failure e) {
            return "may refuse writes: try again, or send it " + undo(before);
        }
    }

    private String fenceBefore() {
        if (!source.info().isPrimary()) {
            throw new Failure(source + " is a replica, so writes can't be stopped there: stop them yourself, wait until"
                    + " it has them all, then use --finish");
        }
        try {
            if (source.setting("min-replicas-max-lag").equals("0")) {
                throw new Failure("with min-replicas-max-lag 0, " + source + " can't be made to refuse writes");
            }
            String now = source.setting(FENCE);
            return now.equals(MORE_THAN_IT_HAS) ? "0" : now; // An earlier attempt has left it.
        } catch (Failure e) {
            throw new Failure(e.getMessage() + ". Stop the writes yourself, then use --finish");
        }
    }

    /** Waits until the cluster has what the source has now. */
    private Status catchUp() throws InterruptedException {
        Source.Info info = source.info();
        long start = System.nanoTime();
        while (true) {
            Status status = Status.of(cluster.insist(() -> cluster.call("IMPORT", "STATUS")));
            Position position = status.position();
            if (!status.isImporting()) {
                throw new Failure("the cluster follows no Redis: run follow first, without --switch or --finish");
            } else if (!status.failure().isEmpty()) {
                throw new Failure(status.failure() + "; run follow again with --replace");
            } else if (position == null) {
                throw new Failure("the cluster's copy is not complete: wait until follow says that it is up to date");
            } else if (!info.mayHave(position)) {
                throw new Failure("the cluster follows another Redis than " + source + ", or that has restarted");
            } else if (position.offset() >= info.offset()) {
                return status;
            } else if (System.nanoTime() - start > PATIENCE.toNanos()) {
                throw new Failure("the cluster is still " + Report.count(info.offset() - position.offset(), "byte")
                        + " behind: follow has to be running, and up to date");
            }
            Thread.sleep(2);
        }
    }

    private void end(Status status) throws InterruptedException {
        cluster.insist(() -> cluster.call("IMPORT", "END", status.run()));
    }
}
