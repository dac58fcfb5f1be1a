package dev.huck.system.campaign;

import dev.huck.harness.ProcessStarter;
import java.io.BufferedReader;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Semaphore;

/** Reads a node's standard error through a pipe into its usual file, as journald would, and can stall. */
final class LogReader implements ProcessStarter {
    /** More than a pipe and the reader's buffers hold. */
    private static final int FILLER_BYTES = 2 << 20;

    private final Semaphore reading = new Semaphore(1);
    private Process process;

    @Override
    public Process start(ProcessBuilder builder) throws IOException {
        File log = builder.redirectError().file();
        Process started = builder.redirectError(ProcessBuilder.Redirect.PIPE).start();
        process = started;
        inBackground(() -> {
            try (BufferedReader in = started.errorReader(StandardCharsets.UTF_8);
                    OutputStream out = new FileOutputStream(log, true)) {
                for (String line = in.readLine(); line != null; line = in.readLine()) {
                    reading.acquire();
                    reading.release();
                    if (!line.isEmpty()) {
                        out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
                    }
                }
            }
        });
        return started;
    }

    /** Stops reading, and fills the pipe with empty lines, so that the node's next line blocks. */
    void stall() throws InterruptedException {
        reading.acquire();
        Path pipe = Path.of("/proc/" + process.pid() + "/fd/2");
        byte[] filler = "\n".repeat(FILLER_BYTES).getBytes(StandardCharsets.US_ASCII);
        inBackground(() -> Files.write(pipe, filler, StandardOpenOption.WRITE));
    }

    void resume() {
        reading.release();
    }

    private static void inBackground(MixJournal.Step work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (Exception e) {
                        // The node was killed, which closes its pipe.
                    }
                },
                "log-reader");
        thread.setDaemon(true);
        thread.start();
    }
}
