package dev.huck.example.clone.moving;

import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Prints status and progress lines for the operator. */
final class Report {
    private static final long EVERY = TimeUnit.SECONDS.toNanos(2);

    private final PrintStream out;
    private long last = System.nanoTime();

    Report(PrintStream out) {
        this.out = out;
    }

    void say(String line) {
        out.println(line);
    }

    /** Prints a progress line, unless another progress line was printed in the last two seconds. */
    void progress(String line) {
        if (System.nanoTime() - last >= EVERY) {
            last = System.nanoTime();
            say(line);
        }
    }

    static String count(long number, String thing) {
        return String.format(Locale.ROOT, "%,d %s%s", number, thing, number == 1 ? "" : "s");
    }
}
