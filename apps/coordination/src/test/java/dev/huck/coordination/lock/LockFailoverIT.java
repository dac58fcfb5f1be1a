package dev.huck.coordination.lock;

import dev.huck.coordination.CoordinatorShell;
import dev.huck.harness.Await;
import dev.huck.harness.ClusterProcesses;
import dev.huck.harness.NodeProcess;
import dev.huck.harness.RespTestClient;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs lock owners against three node processes, which are killed or paused in turn. {@code -Dhuck.cycles=50} runs more
 * fault cycles.
 */
@Tag("long")
class LockFailoverIT {
    private static final int CYCLES = Integer.getInteger("huck.cycles", 4);
    private static final int OWNERS = 5;

    @TempDir
    Path folder;

    private final FencedResource resource = new FencedResource();
    private final Random random = new Random();

    @Test
    @Timeout(1_200)
    void noOwnerLosesRenewedLockOrWaitsForever() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ClusterProcesses cluster =
                new ClusterProcesses(folder).launcher("coordinator").grow(3)) {
            List<LockOwnerClient> owners = new ArrayList<>();
            List<Future<?>> connections = new ArrayList<>();
            for (int i = 0; i < OWNERS; i++) {
                LockOwnerClient owner = new LockOwnerClient(new Random(), resource, true, i == 0);
                owners.add(owner);
                for (int connection = 0; connection < owner.connections(); connection++) {
                    int number = connection;
                    connections.add(threads.submit(() -> run(cluster, owner, number)));
                }
            }
            for (int cycle = 0; cycle < CYCLES; cycle++) {
                injectFault(cluster, cycle);
                int before = grants();
                Await.until("locks change hands again", () -> {
                    for (Future<?> each : connections) {
                        if (each.isDone()) {
                            each.get(); // A connection that finishes this early has failed; rethrow its exception.
                        }
                    }
                    return grants() >= before + 5;
                });
            }
            synchronized (resource) {
                owners.forEach(LockOwnerClient::finish);
            }
            for (Future<?> each : connections) {
                each.get();
            }
            Await.until(
                    "all leases have ended",
                    () -> CoordinatorShell.text(cluster.awaitLeader().result("SESSION", "LIST"))
                            .equals("[]"));
            System.out.printf("%d cycles, %d grants, %d late writes refused%n", CYCLES, grants(), resource.refused());
        } finally {
            threads.shutdownNow();
        }
    }

    private int grants() {
        synchronized (resource) {
            return resource.grants();
        }
    }

    private void injectFault(ClusterProcesses cluster, int cycle) throws Exception {
        NodeProcess leader = cluster.awaitLeader();
        NodeProcess other = cluster.others(leader).get(random.nextInt(2));
        switch (cycle % 4) {
            case 0 -> {
                leader.kill();
                leader.start();
            }
            case 1 -> {
                leader.pause();
                Thread.sleep(1_000 + random.nextInt(3_000));
                leader.resume();
            }
            case 2 -> {
                leader.kill();
                other.kill(); // Without a majority, the cluster has no leader meanwhile.
                other.start();
                leader.start();
            }
            default -> {
                other.pause();
                Thread.sleep(random.nextInt(3_000));
                other.resume();
            }
        }
    }

    /** Runs one connection of an owner, and reconnects to a random node whenever the connection breaks. */
    private @Nullable Void run(ClusterProcesses cluster, LockOwnerClient owner, int connection) throws Exception {
        while (!isFinished(owner)) {
            try (RespTestClient wire =
                    new RespTestClient(cluster.nodes().get(random.nextInt(3)).port())) {
                boolean isGood = true;
                while (isGood && !isFinished(owner)) {
                    Command command;
                    synchronized (resource) {
                        command = owner.next(connection, System.nanoTime());
                    }
                    isGood = command == null || ask(wire, owner, connection, command);
                    Thread.sleep(5 + random.nextInt(20));
                }
            } catch (IOException e) {
                Thread.sleep(50); // The node is dead, so try another. The owner repeats its request itself.
            }
        }
        return null;
    }

    private boolean isFinished(LockOwnerClient owner) {
        synchronized (resource) {
            return owner.isFinished();
        }
    }

    private boolean ask(RespTestClient wire, LockOwnerClient owner, int connection, Command command)
            throws IOException {
        List<Object> words = new ArrayList<>(List.of(command.name()));
        for (int i = 0; i < command.count(); i++) {
            words.add(command.string(i));
        }
        Result reply = wire.result(words.toArray());
        String text = reply instanceof Result.Nil ? null : CoordinatorShell.text(reply);
        if (reply.isError() && String.valueOf(text).matches("(TRY|CLUSTERDOWN|BUSY|LOADING|UNKNOWN) .*")) {
            return false;
        }
        synchronized (resource) {
            owner.answered(connection, command, text, System.nanoTime());
        }
        return true;
    }
}
