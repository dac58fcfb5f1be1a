package dev.huck.system.campaign;

import dev.huck.harness.Await;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** Waits for conditions that are costly to check, and says what was still wrong when the time was up. */
final class Polling {
    private static final long MIN_PAUSE_MILLIS = 250;

    private Polling() {}

    /**
     * Polls until nothing is wrong, for at most {@link Await#TIMEOUT}. An {@link IOException} counts as wrong.
     *
     * @param failure begins the message of the {@link AssertionError} at the timeout
     * @param whatIsWrong returns null when the condition holds
     */
    static void until(String failure, Callable<String> whatIsWrong) throws Exception {
        long begin = System.nanoTime();
        while (true) {
            String wrong;
            try {
                wrong = whatIsWrong.call();
            } catch (IOException e) {
                wrong = e.toString();
            }
            if (wrong == null) {
                return;
            }
            long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
            if (waited > Await.TIMEOUT.toMillis()) {
                throw new AssertionError(failure + " after " + Await.TIMEOUT.toSeconds() + " s: " + wrong);
            }
            Thread.sleep(MIN_PAUSE_MILLIS + waited / 10);
        }
    }
}
