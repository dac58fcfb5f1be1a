package dev.huck.system.campaign;

import dev.huck.harness.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Delays the JVM's exit after a signal until the campaign has stopped its child processes. */
public final class ShutdownCleanup implements AutoCloseable {
    private final CountDownLatch finished = new CountDownLatch(1);

    /** Registers a shutdown hook that interrupts the current thread and waits up to 30 seconds for {@link #close}. */
    public ShutdownCleanup() {
        Thread main = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            main.interrupt();
            try {
                finished.await(30, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
    }

    /** Deletes the folder of an earlier run, after killing any nodes that the run left behind. */
    public static void deleteRunFolder(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> nodes = Files.list(folder)) {
            for (Path node : nodes.toList()) {
                NodeProcess.killOrphan(node); // Does nothing if the folder has no pid file.
            }
        }
        try (Stream<Path> all = Files.walk(folder)) {
            all.sorted(Comparator.reverseOrder()).forEach(path -> {
                try {
                    Files.delete(path);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }

    @Override
    public void close() {
        finished.countDown();
    }
}
