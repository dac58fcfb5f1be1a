package dev.huck.transport.redcon.client;

import dev.huck.common.SharedBudget;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.spi.ByteConnection;
import dev.huck.raft.api.spi.ByteHandler;
import dev.huck.raft.api.spi.ClientConnection;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.transport.redcon.io.ClientSocket;
import dev.huck.transport.redcon.resp.ReplyBuffer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A RESP client's connection. It buffers the replies, which the engine writes and flushes on its own thread, and
 * controls whether commands are read.
 */
public final class RespConnection implements ClientConnection {
    private final long id;
    private final ClientSocket socket;
    private final long maxOutputBytes;
    private final ReplyBuffer replies;
    private final Consumer<ByteBuf> replyBytes;
    private final ClientInfo info;
    private final ClientTrafficCounters traffic;
    private final RedirectedInvalidationQueue redirectedInvalidations = new RedirectedInvalidationQueue();

    private volatile boolean engineWantsInput = true;
    private volatile boolean hasLeft;
    private volatile boolean stopped;

    /** Whether the engine has requested a takeover of the connection by another protocol. */
    private volatile boolean takeoverRequested;

    /** This field and the following non-volatile fields are used only on the event loop. */
    private boolean lingering;

    /** Whether the handler of another protocol has taken over the connection. */
    private boolean isHandedOver;

    private boolean reading = true;
    private boolean allocating;
    private boolean paused;
    private Runnable whenReading = () -> {};
    private Runnable onDisconnectRequest = () -> {};
    private volatile Consumer<String> whenErrorIsSent = code -> {};
    private volatile Runnable whenUnpaused = () -> {};
    private Consumer<ConnectionTakeover> whenTakenOver = takeover -> {};

    public RespConnection(
            long id, ClientSocket socket, long maxOutputBytes, SharedBudget output, ClientTrafficCounters traffic) {
        this.traffic = traffic;
        this.id = id;
        this.socket = socket;
        this.maxOutputBytes = maxOutputBytes;
        // Clients that do not read may use up the output budget. A reply of up to an eighth of the budget is still
        // sent, and the slowest clients are disconnected.
        this.replies = new ReplyBuffer(maxOutputBytes, () -> Math.max(output.room(), output.limit() / 8));
        this.replyBytes = replies::drainTo;
        this.info = new ClientInfo(id, socket);
    }

    long id() {
        return id;
    }

    ClientInfo info() {
        return info;
    }

    ClientTrafficCounters traffic() {
        return traffic;
    }

    RedirectedInvalidationQueue redirectedInvalidations() {
        return redirectedInvalidations;
    }

    ClientSocket socket() {
        return socket;
    }

    @Override
    public String remote() {
        return socket.remote();
    }

    @Override
    public boolean isOnClusterPort() {
        return clusterPortIndex() >= 0;
    }

    @Override
    public int clusterPortIndex() {
        return socket.clusterPortIndex();
    }

    @Override
    public String name() {
        return info.name();
    }

    @Override
    public int protocol() {
        return info.protocol();
    }

    @Override
    public String description() {
        return info.line().stripTrailing();
    }

    @Override
    public ReplySink replies() {
        return replies;
    }

    /** The reply sink, with additional methods for the transport. Used by the same threads as {@link #replies}. */
    ReplyBuffer buffer() {
        return replies;
    }

    @Override
    public void flush() {
        if (takeoverRequested) {
            replies.clear();
        } else if (replies.overflowed()) {
            socket.outbox().overflow(maxOutputBytes, "and more, which is beyond --max-output");
        } else if (!replies.isEmpty()) {
            replies.errors(whenErrorIsSent);
            traffic.outputBytes.add(replies.length());
            info.flushed(replies.length(), replies.allocatedBytes());
            int count = replies.count();
            socket.outbox().add(replies.length(), replyBytes);
            replies.clear(); // Clear the replies here in case the outbox dropped them.
            socket.outbox().send(count);
        }
    }

    @Override
    public void whenSent(Runnable task) {
        socket.outbox().whenSent(task);
    }

    /** Records that the client has closed its side, and that all its commands have been read. */
    void markLeft() {
        hasLeft = true;
    }

    boolean hasLeft() {
        return hasLeft;
    }

    /** Sets the callback that receives the code of each error reply. */
    void whenErrorIsSent(Consumer<String> action) {
        whenErrorIsSent = action;
    }

    /**
     * Marks the end of the connection's replies, and closes the connection once they are sent. Used by the same threads
     * as {@link #replies}.
     */
    void finish() {
        flush();
        close();
    }

    @Override
    public boolean isWritable() {
        return socket.outbox().isKeepingUp();
    }

    @Override
    public void setReading(boolean reading) {
        engineWantsInput = reading;
        socket.runOnEventLoop(this::updateReading);
    }

    /** Stops reading commands. Replies are still sent. May be called from any thread. */
    void stop() {
        stopped = true;
        socket.runOnEventLoop(this::updateReading);
    }

    /**
     * Whether arriving commands must be ignored. With {@code epoll}, a client's last commands are read even if reading
     * is disabled.
     */
    boolean stopped() {
        return stopped;
    }

    /**
     * Enables or disables reading. Commands are read only while the client reads its replies and the engine keeps up. A
     * closing connection is also read, to notice when the client closes its side. Call only on the event loop.
     */
    void updateReading() {
        if (isHandedOver) {
            return;
        }
        boolean read = lingering || (engineWantsInput && !stopped && !allocating && !paused && socket.isWritable());
        if (read != reading) {
            reading = read;
            info.readingChanged();
            socket.setReading(read);
            if (read) {
                whenReading.run();
            }
        }
    }

    /** Stops reading while memory for a long command is being allocated. Call only on the event loop. */
    void allocating(boolean value) {
        allocating = value;
        updateReading();
    }

    /** Stops reading while a command has to wait for the end of {@code CLIENT PAUSE}. Call only on the event loop. */
    void paused(boolean value) {
        paused = value;
        updateReading();
    }

    /** Resumes a command that {@code CLIENT PAUSE} has delayed. May be called from any thread. */
    void unpause() {
        socket.runOnEventLoop(whenUnpaused);
    }

    /** Sets the action that {@link #unpause} runs. */
    void whenUnpaused(Runnable action) {
        whenUnpaused = action;
    }

    /** Whether the connection currently accepts commands. Call only on the event loop. */
    boolean reading() {
        return reading && !takeoverRequested;
    }

    /** Sets a task that runs whenever reading resumes. Call only on the event loop. */
    void whenReading(Runnable action) {
        whenReading = action;
    }

    /** Whether the connection is closing, so that arriving commands are discarded. Call only on the event loop. */
    boolean lingering() {
        return lingering;
    }

    @Override
    public boolean takeOver(Function<ByteConnection, ByteHandler> opener, Supplier<Client> client) {
        takeoverRequested = true;
        socket.runLater(() -> whenTakenOver.accept(new ConnectionTakeover(opener, client)));
        return true;
    }

    /** Sets the action that hands the connection over to another protocol's handler. Call only on the event loop. */
    void whenTakenOver(Consumer<ConnectionTakeover> action) {
        whenTakenOver = action;
    }

    /** Records that another protocol's handler owns the connection. Call only on the event loop. */
    void markHandedOver() {
        isHandedOver = true;
    }

    /** Sends a push message, which is not a reply to a command. May be called from any thread. */
    void push(ReplyBuffer message) {
        ByteBuf bytes = Unpooled.buffer(message.length());
        message.drainTo(bytes);
        socket.push(bytes);
    }

    /**
     * Closes the connection once all received commands are answered, so that the client connects to another node. May
     * be called from any thread.
     */
    void disconnectWhenAnswered() {
        socket.runOnEventLoop(onDisconnectRequest);
    }

    /** Sets the action that {@link #disconnectWhenAnswered} runs. Call before the connection is published to other threads. */
    void onDisconnectRequest(Runnable action) {
        onDisconnectRequest = action;
    }

    /** Closes the connection immediately; unsent replies are lost. May be called from any thread. */
    void kill() {
        socket.kill();
    }

    @Override
    public void close() {
        socket.runOnEventLoop(() -> {
            if (!lingering && !isHandedOver && socket.isOpen()) {
                lingering = true;
                updateReading();
                socket.closeLingering();
            }
        });
    }
}
