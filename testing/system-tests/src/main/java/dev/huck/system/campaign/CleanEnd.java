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

/** For a program that starts others: told to end, it first ends those, and then the process. */
public final class CleanEnd implements AutoCloseable {
    private final CountDownLatch over = new CountDownLatch(1);

    /** From now on a signal interrupts the current thread and waits until this is closed. */
    public CleanEnd() {
        Thread main = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            main.interrupt();
            try {
                over.await(30, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
    }

    /** Empties the folder of an earlier run, and ends the nodes that it may have left running. */
    public static void clear(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> nodes = Files.list(folder)) {
            for (Path node : nodes.toList()) {
                NodeProcess.endLeftOver(node); // A folder without a node has none.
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
        over.countDown();
    }
}
