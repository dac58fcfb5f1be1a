package dev.huck.raft.core.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.core.testing.EngineSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks that no thread of the engine blocks on another thread, so that threads can't deadlock however full their
 * queues are.
 */
class NoThreadBlockingCallsTest {
    private static final Pattern BLOCKING_CALL = Pattern.compile(
            "CountDownLatch|BlockingQueue|BlockingDeque|CyclicBarrier|Semaphore"
                    + "|Phaser|Exchanger|Thread\\.sleep|\\.(wait|await|park|parkNanos)\\(|(?<!options)\\.join\\(\\)|[fF]uture\\.get\\(");
    /**
     * The files that may block: the event thread, which parks when idle; the disk code, which pauses while writing or
     * deleting a large file or retrying a bad sector; the code that runs on the thread that closes a node;
     * the thread that only lends its stack to the state machine thread; and the threads of leader tasks and backups,
     * for which no engine thread waits.
     */
    private static final Set<String> EXEMPT_FILES = Set.of(
            "TaskQueueThread.java",
            "FileSystemDisk.java",
            "LargeFileDeleter.java",
            "FileReads.java",
            "AbstractNode.java",
            "LargeStackThread.java",
            "LeaderTaskRunner.java",
            "LeaderTasks.java",
            "BackupSetWriter.java",
            "ScheduledBackups.java",
            "BackupWriter.java");

    @Test
    void engineSourcesContainNoBlockingCalls() throws IOException {
        List<String> waits = new ArrayList<>();
        List<Path> sources = EngineSources.files().stream()
                .filter(file -> !EXEMPT_FILES.contains(file.getFileName().toString()))
                .toList();
        assertTrue(sources.size() > 150, "only " + sources.size() + " sources were found");
        for (Path source : sources) {
            for (String line : Files.readAllLines(source)) {
                String code = line.replaceFirst("^\\s*(\\*|//|/\\*).*", "");
                if (BLOCKING_CALL.matcher(code).find()) {
                    waits.add(source.getFileName() + " " + code.strip());
                }
            }
        }
        assertEquals(List.of(), waits);
    }
}
