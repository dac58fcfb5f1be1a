package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.engine.ratis.LedgerCluster.Alarm;
import dev.huck.engine.ratis.LedgerCluster.Reply;
import dev.huck.engine.ratis.LedgerModel.Step;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One upgrade of a ledger to a changed program, with random writes before, during and after it. */
final class RandomUpgrade {
    private static final int ACCOUNTS = 3;

    /** How the nodes get the new program. */
    enum Procedure {
        CLEAN_RESTART,
        KILL,
        ROLLING_RESTART,
        JOIN,
        RESTORE
    }

    /** How a run has ended. A run that has none of these ends fails. */
    enum Outcome {
        /** The change is harmless, and has raised no alarm. */
        HARMLESS,
        /** The programs treat all of the run's writes alike, and no alarm was raised. */
        NOT_REACHED,
        /** The programs differ, but on all nodes each write has the effect with which it was acknowledged. */
        HISTORY_KEPT,
        /** A node has refused the program, and the previous program has led to equal states. */
        NODE_STOPPED,
        /** The status has shown a difference, and the previous program has led to equal states. */
        DIFFERENCE_SHOWN,
        /** No majority had only the old program, so the status still shows a difference with the previous program. */
        DIFFERENCE_REMAINS
    }

    private final Path folder;
    private final Random random;
    private final int size;
    private final ClassLoader oldProgram;
    private final ClassLoader newProgram;
    private final LedgerHistory history;
    private final AtomicInteger hours = new AtomicInteger();
    /** Whether the operator compares the states after each step, or else only looks at the status. */
    private final boolean isCareful;

    private final Set<Integer> upgraded = new TreeSet<>();
    private final List<String> wrongResults = new ArrayList<>();
    private LedgerCluster cluster;

    /** The number of first steps that every node has applied with the old program. */
    private int settledSteps;
    /** The write that is in flight; it may or may not have taken effect if an alarm interrupts it. */
    private Optional<Step> unanswered = Optional.empty();

    private boolean isRestoring;

    RandomUpgrade(Path folder, Random random, int size, ClassLoader oldProgram, ClassLoader newProgram) {
        this.folder = folder;
        this.random = random;
        this.size = size;
        this.oldProgram = oldProgram;
        this.newProgram = newProgram;
        history = new LedgerHistory(oldProgram, newProgram);
        isCareful = random.nextBoolean();
        cluster = new LedgerCluster(folder.resolve("cluster"), hours);
    }

    Outcome run(Procedure procedure, boolean isHarmless) throws IOException {
        try {
            runOldProgram(procedure == Procedure.RESTORE);
            try {
                upgrade(procedure);
                write(8);
                for (int hour = 0; hour < 5 && history.model().hasTimers(); hour++) {
                    passAnHour();
                }
                verify();
                cluster.throwAlarm();
            } catch (Alarm alarm) {
                if (String.valueOf(alarm.getMessage()).contains("no checksum shows")) {
                    assertTrue(
                            procedure == Procedure.KILL || procedure == Procedure.ROLLING_RESTART, alarm.getMessage());
                    return goBack(alarm);
                }
                assertFalse(isHarmless, alarm.getMessage());
                // A single node that has stopped cleanly executes no write again, and has no other node to differ from.
                assertFalse(procedure == Procedure.CLEAN_RESTART && size == 1, alarm.getMessage());
                return goBack(alarm);
            }
            assertEquals(List.of(), wrongResults);
            if (isHarmless) {
                return Outcome.HARMLESS;
            }
            return history.showsTheChange() ? Outcome.HISTORY_KEPT : Outcome.NOT_REACHED;
        } finally {
            cluster.close();
        }
    }

    private void runOldProgram(boolean hasBackups) throws IOException {
        Files.createDirectories(backups());
        for (int node = 0; node < size; node++) {
            cluster.open(node, oldProgram, hasBackups ? options -> options.backupDirectory(backups()) : options -> {});
            cluster.awaitReady();
        }
        if (hasBackups) {
            ProgramCluster.await(
                    () -> !ProgramCluster.filesEndingIn(backups(), ".backup").isEmpty());
        }
        for (int round = 0; round < 3; round++) {
            write(8);
            passAnHour();
            if (round < 2 && random.nextInt(3) == 0) {
                cluster.takeSnapshot(random.nextInt(size));
            }
        }
        settledSteps = history.size() - 1;
        write(4);
        if (isCareful || size == 1) {
            verify();
            settledSteps = history.size();
        }
    }

    private Path backups() {
        return folder.resolve("backups");
    }

    private void upgrade(Procedure procedure) {
        switch (procedure) {
            case CLEAN_RESTART -> {
                cluster.close();
                startNewProgram(allNodes());
            }
            case KILL -> {
                allNodes().forEach(cluster::crash);
                startNewProgram(allNodes());
            }
            case ROLLING_RESTART -> allNodes().forEach(this::restartAlone);
            case JOIN -> join(size);
            case RESTORE -> {
                restore(newProgram, "restored");
                IntStream.range(1, size).forEach(this::join);
            }
        }
    }

    private List<Integer> allNodes() {
        List<Integer> nodes = new ArrayList<>(IntStream.range(0, size).boxed().toList());
        Collections.shuffle(nodes, random);
        return nodes;
    }

    private void startNewProgram(List<Integer> nodes) {
        for (int node : nodes) {
            upgraded.add(node);
            cluster.open(node, newProgram);
        }
        cluster.awaitReady();
        check();
    }

    private void restartAlone(int node) {
        if (random.nextBoolean()) {
            cluster.stop(node);
        } else {
            cluster.crash(node);
        }
        if (size > 1) {
            write(random.nextInt(3));
        }
        startNewProgram(List.of(node));
        write(4);
        check();
    }

    private void join(int node) {
        startNewProgram(List.of(node));
        write(4);
        check();
    }

    private void restore(ClassLoader program, String name) {
        cluster.close();
        cluster = new LedgerCluster(folder.resolve(name), hours);
        isRestoring = true;
        cluster.open(0, program, options -> options.restore(backups()));
        cluster.awaitReady();
        isRestoring = false;
        upgraded.add(0);
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            String method = LedgerSource.pick(random, List.of("deposit", "deposit", "hold", "hold", "pay"));
            Step step = new Step(method, random.nextInt(ACCOUNTS), 10 * random.nextInt(2, 10), cluster.version());
            unanswered = Optional.of(step);
            Reply reply = cluster.send(method, step.account(), step.amount());
            String result = text(reply.result());
            if (result.startsWith("UNKNOWN")) {
                // An election has come between. The new leader knows whether the write is in its log.
                Reply steps = cluster.send("steps");
                if (steps.result().asLong() > history.model().steps()) {
                    history.add(step, steps.program());
                }
            } else if (!history.add(step, reply.program()).equals(result)) {
                wrongResults.add(step + " has returned " + result);
            }
            unanswered = Optional.empty();
        }
    }

    private static String text(Result result) {
        if (result instanceof Result.Error error) {
            return error.message();
        }
        if (result instanceof Result.Bool isAccepted) {
            return isAccepted.value() ? "1" : "0";
        }
        return result instanceof Result.Int number ? Long.toString(number.value()) : result.asString();
    }

    /** The states must be equal first, because only the leader's timers decide when a tick is logged. */
    private void passAnHour() {
        verify();
        history.add(
                new Step(Step.HOUR, 0, 0, cluster.version()),
                cluster.send("steps").program());
        hours.incrementAndGet();
        cluster.await(
                () -> cluster.send("steps").result().asLong() >= history.model().steps());
    }

    private void check() {
        if (isCareful) {
            verify();
        }
        cluster.throwAlarm();
    }

    private void verify() {
        cluster.compareStates();
        cluster.assertReports(history.model().report());
    }

    /** Starts the previous program, and checks that it has the writes from before the upgrade as they were. */
    private Outcome goBack(Alarm alarm) {
        String reason = String.valueOf(alarm.getMessage());
        assertTrue(reason.contains(alarm.hasStoppedANode ? "Start the previous program again" : "differ"), reason);
        Set<String> possible = history.reportsWithOldProgramFor(settledSteps);
        unanswered.ifPresent(step -> {
            history.add(step, oldProgram);
            possible.addAll(history.reportsWithOldProgramFor(settledSteps));
        });
        assertTrue(history.showsTheChange() || reason.contains("no checksum shows"), "a false alarm: " + reason);

        Set<Integer> members = new TreeSet<>(upgraded);
        members.addAll(cluster.programs().keySet());
        if (isRestoring) {
            restore(oldProgram, "restored again");
            verify();
            return Outcome.NODE_STOPPED;
        }
        members.addAll(allNodes());
        for (int node : members) {
            if (!oldProgram.equals(cluster.programs().get(node))) {
                cluster.open(node, oldProgram);
            }
        }
        boolean mustRecover = members.size() == 1 || 2 * upgraded.size() < members.size();
        boolean[] areEqual = new boolean[1];
        ProgramCluster.await(() -> {
            cluster.throwIfStopped();
            areEqual[0] = cluster.areStatesEqual();
            return areEqual[0]
                    || (!mustRecover && cluster.differences().stream().anyMatch(RandomUpgrade::needsOperator));
        });
        // The majority decides, so a node that is left different may be the only one with the right state.
        Set<String> reports = new TreeSet<>();
        ProgramCluster.await(() -> {
            reports.clear();
            members.forEach(node -> cluster.ownReport(node).ifPresent(reports::add));
            return !reports.isEmpty();
        });
        assertTrue(possible.containsAll(reports), "after '" + reason + "', " + reports + " is not in " + possible);
        if (!areEqual[0]) {
            return Outcome.DIFFERENCE_REMAINS;
        }
        return alarm.hasStoppedANode ? Outcome.NODE_STOPPED : Outcome.DIFFERENCE_SHOWN;
    }

    private static boolean needsOperator(String problem) {
        return Stream.of("join again", "no majority", "different programs").anyMatch(problem::contains);
    }
}
