package dev.huck.transport.redcon.io;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Timers that end with their channel. A timer of the event loop would keep a closed connection in the heap until it fires. */
public final class ChannelTimers {
    private ChannelTimers() {}

    /** Runs a task on the channel's event loop after a delay, unless the channel is closed before. */
    public static void schedule(Channel channel, Runnable task, long delay, TimeUnit unit) {
        ScheduledFuture<?> timer = channel.eventLoop().schedule(task, delay, unit);
        ChannelFutureListener cancel = closed -> timer.cancel(false);
        channel.closeFuture().addListener(cancel);
        timer.addListener(done -> channel.closeFuture().removeListener(cancel));
    }
}
