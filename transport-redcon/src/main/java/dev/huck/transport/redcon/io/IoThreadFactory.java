package dev.huck.transport.redcon.io;

import dev.huck.common.DeferringThread;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Creates the threads of one event loop group. They run the engine's deferred tasks after reading their sockets. */
final class IoThreadFactory implements ThreadFactory {
    private final String prefix;
    private final AtomicInteger number = new AtomicInteger();
    private volatile List<EventExecutor> loops = List.of();

    IoThreadFactory(String prefix) {
        this.prefix = prefix;
    }

    /** Names the group whose threads this factory creates. */
    void serve(EventLoopGroup group) {
        List<EventExecutor> all = new ArrayList<>();
        group.forEach(all::add);
        loops = all;
    }

    @Override
    public Thread newThread(Runnable task) {
        Thread thread = new IoThread(task, prefix + number.incrementAndGet());
        thread.setDaemon(false); // an open port keeps the process alive, whichever thread opened the node
        return thread;
    }

    private final class IoThread extends FastThreadLocalThread implements DeferringThread {
        private @Nullable EventExecutor ownLoop;

        IoThread(Runnable task, String name) {
            super(task, name);
        }

        @Override
        public boolean defer(Runnable task) {
            if (ownLoop == null) {
                ownLoop = loops.stream()
                        .filter(EventExecutor::inEventLoop)
                        .findAny()
                        .orElse(null);
            }
            if (ownLoop == null || ownLoop.isShuttingDown()) {
                return false;
            }
            ownLoop.execute(task);
            return true;
        }
    }
}
