package dev.huck.system.campaign;

import dev.huck.harness.NodeProcess;
import dev.huck.harness.ProgramResult;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Restores the backups of a mix to a moment, and checks that the result has exactly the writes before that moment. */
final class RestoreChecker {
    private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z");

    /** Covers the rounding of times, and the error with which nodes measure each other's clocks. */
    private static final long TOLERANCE_MILLIS = 250;

    private final Mix mix;
    private final MixCluster servers;
    private final MixJournal journal;

    RestoreChecker(Mix mix, MixCluster servers, MixJournal journal) {
        this.mix = mix;
        this.servers = servers;
        this.journal = journal;
    }

    /** Waits until {@code huck-log verify} passes, and says that the folder has every write up to now. */
    void awaitArchived() throws Exception {
        Instant now = Instant.now();
        Polling.until("the backup folder is not complete up to " + now, () -> {
            // Nodes archive about once a second, and each look costs a JVM.
            Thread.sleep(2_000);
            ProgramResult result =
                    servers.runTool("huck-log", "verify", servers.backupFolder().toString());
            String output = result.out() + result.err();
            boolean endsEarly = output.lines()
                    .filter(line -> line.contains("complete") || line.contains("every "))
                    .flatMap(line -> TIME.matcher(line).results())
                    .anyMatch(time -> Instant.parse(time.group()).isBefore(now));
            journal.note("verify: " + output);
            return result.code() == 0 && !endsEarly ? null : output;
        });
    }

    /** Restores to a time of the true clock. */
    void restoreTo(long moment, List<TimedWrite> writes) throws Exception {
        awaitArchived();
        long tolerance = mix.faults().contains(CampaignFaultKind.WRONG_CLOCK)
                ? TimedWrite.CLOCK_TOLERANCE_MILLIS
                : TOLERANCE_MILLIS;
        long complete = mix.shards() == 0 ? moment : TimedWrite.completeBefore(writes, moment);
        restore(Instant.ofEpochMilli(moment).toString(), writes, complete - tolerance, moment + tolerance);
    }

    /** Deletes all data, and follows the manual's steps to undo that mistake. */
    void undoFlush(List<TimedWrite> writes) throws Exception {
        long sent = System.currentTimeMillis();
        servers.processes().awaitLeader().askWithRetry("FLUSHALL");
        awaitArchived();
        ProgramResult found =
                servers.runTool("huck-log", "commands", servers.backupFolder().toString(), "--name", "flushall");
        Matcher time = TIME.matcher(found.out());
        if (!time.find()) {
            throw new AssertionError("huck-log commands finds no FLUSHALL: " + found);
        }
        restore(time.group(), writes, mix.shards() == 0 ? sent : TimedWrite.completeBefore(writes, sent), sent);
    }

    private void restore(String point, List<TimedWrite> writes, long before, long after) throws Exception {
        journal.note("--restore-before " + point);
        List<String> options = List.of("--restore", servers.backupFolder().toString(), "--restore-before", point);
        try (NodeProcess node = servers.startSingleNode("restored", options)) {
            Polling.until("the restored cluster can't be read", () -> {
                TimedWrite.check(writes, StoredValue.readAll(node), before, after)
                        .forEach(wrong -> journal.violation("with --restore-before " + point + ", " + wrong));
                return null;
            });
        }
    }
}
