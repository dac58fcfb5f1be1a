package dev.huck.coordination.client;

import java.util.concurrent.CompletableFuture;

/** Runs blocking calls on threads of their own. */
final class Background {
    interface Call {
        void run() throws Exception;
    }

    private Background() {}

    /** Starts a call. Cancelling the returned future interrupts the call's thread. */
    static CompletableFuture<Void> run(Call call) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try {
                call.run();
                done.complete(null);
            } catch (Exception | AssertionError e) {
                done.completeExceptionally(e);
            }
        });
        thread.setDaemon(true);
        thread.start();
        var unused = done.whenComplete((nothing, failure) -> thread.interrupt());
        return done;
    }
}
