package dev.huck.transport.redcon.peer;

import dev.huck.transport.redcon.io.SocketErrors;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a peer that has several candidate addresses. The addresses are tried in order, each when the previous
 * attempt has failed or has been pending for a short delay. The first connection that succeeds wins. Without
 * overlapping attempts, a dead address would delay the others for a whole connection timeout. Used only on the event
 * loop.
 */
final class HappyEyeballsConnector {
    /** The delay between attempts, as browsers use it (RFC 8305, "Happy Eyeballs"). */
    private static final long ATTEMPT_DELAY_MILLIS = 250;

    private final EventLoop loop;
    private final Function<InetSocketAddress, ChannelFuture> connect;
    private final Consumer<Channel> found;
    private final Consumer<String> failed;

    private final Deque<InetSocketAddress> waiting = new ArrayDeque<>();
    private final Set<InetSocketAddress> tried = new HashSet<>();
    private final List<ChannelFuture> attemptsInProgress = new ArrayList<>();
    private boolean lookingUp = true;
    private boolean isFinished;
    private @Nullable String reason;

    /**
     * Creates a connector that has no addresses yet.
     *
     * @param connect starts connecting to an address
     * @param found receives the established connection
     * @param failed receives the reason, once all addresses have failed
     */
    HappyEyeballsConnector(
            EventLoop loop,
            Function<InetSocketAddress, ChannelFuture> connect,
            Consumer<Channel> found,
            Consumer<String> failed) {
        this.loop = loop;
        this.connect = connect;
        this.found = found;
        this.failed = failed;
    }

    /**
     * Starts connecting. Call {@link #setCandidates} when the peer's name is resolved.
     *
     * @param fallback an address to try if resolving the name is slow; null for none
     */
    void begin(@Nullable InetSocketAddress fallback) {
        if (fallback != null) {
            loop.schedule(
                    () -> {
                        if (lookingUp) {
                            tryNext(fallback);
                        }
                    },
                    ATTEMPT_DELAY_MILLIS,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** Adds an address that should be tried at once. */
    void tryNext(InetSocketAddress place) {
        waiting.addFirst(place);
        next();
    }

    /**
     * Sets the addresses to try.
     *
     * @param unknown the error message to report if there are no addresses
     */
    void setCandidates(List<InetSocketAddress> places, String unknown) {
        lookingUp = false;
        waiting.addAll(places);
        if (places.isEmpty() && reason == null) {
            reason = unknown;
        }
        next();
    }

    private void next() {
        if (isFinished) {
            return;
        }
        InetSocketAddress place = waiting.poll();
        while (place != null && !tried.add(place)) {
            place = waiting.poll();
        }
        if (place != null) {
            connect(place);
        } else if (attemptsInProgress.isEmpty() && !lookingUp) {
            isFinished = true;
            failed.accept(String.valueOf(reason));
        }
    }

    private void connect(InetSocketAddress place) {
        ChannelFuture attempt = connect.apply(place);
        attemptsInProgress.add(attempt);
        attempt.addListener((ChannelFuture done) -> onAttemptFinished(done));
        if (!waiting.isEmpty()) {
            loop.schedule(this::next, ATTEMPT_DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void onAttemptFinished(ChannelFuture attempt) {
        attemptsInProgress.remove(attempt);
        if (isFinished) {
            attempt.channel().close();
        } else if (attempt.isSuccess()) {
            isFinished = true;
            List.copyOf(attemptsInProgress).forEach(other -> other.channel().close());
            found.accept(attempt.channel());
        } else {
            reason = reason == null ? SocketErrors.describe(attempt.cause()) : reason;
            next();
        }
    }
}
