package dev.huck.example.clone.migrate;

import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Prints status and progress lines for the operator. */
final class MigrationProgressPrinter {
    private static final long PROGRESS_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final PrintStream out;
    private long last = System.nanoTime();

    MigrationProgressPrinter(PrintStream out) {
        this.out = out;
    }

    void print(String line) {
        out.println(line);
    }

    void warn(String line) {
        print("warning: " + line);
    }

    /** Prints a progress line, unless another progress line was printed in the last two seconds. */
    void progress(String line) {
        if (System.nanoTime() - last >= PROGRESS_INTERVAL_NANOS) {
            last = System.nanoTime();
            print(line);
        }
    }

    static String count(long number, String thing) {
        return String.format(Locale.ROOT, "%,d %s%s", number, thing, number == 1 ? "" : "s");
    }
}
