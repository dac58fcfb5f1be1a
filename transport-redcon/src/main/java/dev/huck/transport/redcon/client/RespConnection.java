package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Client;
import dev.huck.raft.api.internal.SharedBudget;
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
 * A RESP client's connection: takes replies, which the engine writes and flushes on its own thread, and controls whether
 * commands are read.
 */
public final class RespConnection implements ClientConnection {
    private final long id;
    private final ClientSocket socket;
    private final long maxOutputBytes;
    private final ReplyBuffer replies;
    private final Consumer<ByteBuf> replyBytes;
    private final ClientInfo info;

    private volatile boolean wanted = true;
    private volatile boolean stopped;

    /** Whether the engine has given the connection away. */
    private volatile boolean givenAway;

    /** Event loop only. */
    private boolean lingering;

    /** Whether something else has the connection now. */
    private boolean left;

    private boolean reading = true;
    private boolean allocating;
    private boolean paused;
    private Runnable whenReading = () -> {};
    private Runnable whenSentAway = () -> {};
    private volatile Consumer<String> whenErrorIsSent = code -> {};
    private volatile Runnable whenUnpaused = () -> {};
    private Consumer<Takeover> whenTakenOver = takeover -> {};

    public RespConnection(long id, ClientSocket socket, long maxOutputBytes, SharedBudget output) {
        this.id = id;
        this.socket = socket;
        this.maxOutputBytes = maxOutputBytes;
        // Clients that do not read may use up the budget. A reply of up to an eighth of it is still sent,
        // and the slowest clients are disconnected.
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

    ClientSocket socket() {
        return socket;
    }

    @Override
    public String remote() {
        return socket.remote();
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

    /** The reply sink, with additional methods for the transport. Same threads as {@link #replies}. */
    ReplyBuffer buffer() {
        return replies;
    }

    @Override
    public void flush() {
        if (givenAway) {
            replies.clear();
        } else if (replies.overflowed()) {
            socket.outbox().overflow(maxOutputBytes, "and more, which is beyond --max-output");
        } else if (!replies.isEmpty()) {
            replies.errors(whenErrorIsSent);
            socket.outbox().add(replies.length(), replyBytes);
            replies.clear(); // if they were not taken
            socket.outbox().send();
        }
    }

    @Override
    public void whenSent(Runnable task) {
        socket.outbox().whenSent(task);
    }

    /** Sets what takes the first word of each error. */
    void whenErrorIsSent(Consumer<String> action) {
        whenErrorIsSent = action;
    }

    /** Marks the end of the connection's replies, and closes it once they are sent. Same threads as {@link #replies}. */
    void finish() {
        flush();
        close();
    }

    @Override
    public boolean isWritable() {
        return socket.outbox().isRead();
    }

    @Override
    public void setReading(boolean reading) {
        wanted = reading;
        socket.run(this::updateReading);
    }

    /** Stops reading commands. Replies are still sent. Any thread. */
    void stop() {
        stopped = true;
        socket.run(this::updateReading);
    }

    /**
     * Whether arriving commands have to be ignored: with {@code epoll}, the last ones are read even if reading is
     * disabled.
     */
    boolean stopped() {
        return stopped;
    }

    /**
     * Enables or disables reading. Commands are only read while the client reads its replies and the engine keeps up;
     * and after the end, to notice when the client closes. Event loop only.
     */
    void updateReading() {
        if (left) {
            return;
        }
        boolean read = lingering || (wanted && !stopped && !allocating && !paused && socket.isWritable());
        if (read != reading) {
            reading = read;
            info.readingChanged();
            socket.read(read);
            if (read) {
                whenReading.run();
            }
        }
    }

    /** Stops reading while memory for a long command is being allocated. Event loop only. */
    void allocating(boolean value) {
        allocating = value;
        updateReading();
    }

    /** Stops reading while a command has to wait for the end of {@code CLIENT PAUSE}. Event loop only. */
    void paused(boolean value) {
        paused = value;
        updateReading();
    }

    /** Lets a command that waits for that go on. Any thread. */
    void unpause() {
        socket.run(whenUnpaused);
    }

    /** Sets what does that. */
    void whenUnpaused(Runnable action) {
        whenUnpaused = action;
    }

    /** Whether commands are wanted. Event loop only. */
    boolean reading() {
        return reading && !givenAway;
    }

    /** Sets a task that runs whenever reading resumes. Event loop only. */
    void whenReading(Runnable action) {
        whenReading = action;
    }

    /** Whether arriving commands are discarded. Event loop only. */
    boolean lingering() {
        return lingering;
    }

    @Override
    public boolean takeOver(Function<ByteConnection, ByteHandler> opener, Supplier<Client> client) {
        givenAway = true;
        socket.later(() -> whenTakenOver.accept(new Takeover(opener, client)));
        return true;
    }

    /** Sets what hands the connection over. Event loop only. */
    void whenTakenOver(Consumer<Takeover> action) {
        whenTakenOver = action;
    }

    /** The connection belongs to something else from now on. Event loop only. */
    void leave() {
        left = true;
    }

    /** Sends something that is no reply. Any thread. */
    void push(ReplyBuffer message) {
        ByteBuf bytes = Unpooled.buffer(message.length());
        message.drainTo(bytes);
        socket.push(bytes);
    }

    /** Lets the client go to another node: closes once everything that it has sent is answered. Any thread. */
    void sendAway() {
        socket.run(whenSentAway);
    }

    /** Sets what does that. Before the connection is known to others. */
    void whenSentAway(Runnable action) {
        whenSentAway = action;
    }

    /** Closes immediately. Unsent replies are lost. Any thread. */
    void kill() {
        socket.kill();
    }

    @Override
    public void close() {
        socket.run(() -> {
            if (!lingering && !left && socket.isOpen()) {
                lingering = true;
                updateReading();
                socket.end();
            }
        });
    }
}
