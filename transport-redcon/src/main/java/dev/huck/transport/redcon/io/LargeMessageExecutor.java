package dev.huck.transport.redcon.io;

import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A thread for slow work on large commands and frames. Allocating hundreds of megabytes can take most of an election
 * timeout; on an I/O thread the allocation would delay the heartbeats of other connections.
 */
public final class LargeMessageExecutor {
    /** Arrays with more bytes than this are allocated on this executor's thread. */
    public static final int LARGE_BYTES = 8 << 20;

    /**
     * Returns the new length for an array that is full. Large arrays grow in larger steps, because each discarded array
     * may cause a garbage collection pause.
     */
    public static long grownLength(long length) {
        return (length < LARGE_BYTES ? 2 : 8) * length;
    }

    private final ThreadPoolExecutor thread =
            new ThreadPoolExecutor(1, 1, 5, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread made = new Thread(task, "huck-long-work");
                made.setDaemon(true);
                return made;
            });

    public LargeMessageExecutor() {
        thread.allowCoreThreadTimeOut(true);
    }

    /**
     * Runs a task for a connection. The caller stops reading from the connection until the task is done. Exceptions go
     * to the connection's handler.
     *
     * @param work runs on this executor's thread
     * @param then receives the result on the connection's event loop; not called if the connection has been closed
     */
    @SuppressWarnings("FutureReturnValueIgnored") // exceptions go to the handler
    public <T> void run(ChannelHandlerContext context, Supplier<T> work, Consumer<T> then) {
        CompletableFuture.supplyAsync(work, thread)
                .thenAcceptAsync(
                        result -> {
                            if (context.channel().isActive()) {
                                then.accept(result);
                            }
                        },
                        context.executor())
                .exceptionally(failure -> {
                    if (context.channel().isActive()) {
                        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                        context.pipeline().fireExceptionCaught(cause);
                    }
                    return null;
                });
    }

    public void close() {
        thread.shutdown();
    }
}
