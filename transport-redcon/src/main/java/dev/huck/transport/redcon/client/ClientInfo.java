package dev.huck.transport.redcon.client;

import dev.huck.raft.api.redis.RedisSession;
import dev.huck.transport.redcon.io.ClientSocket;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The data that {@code CLIENT LIST} shows about a client. Written by the client's event loop and read by other threads,
 * so a value may be slightly out of date.
 */
public final class ClientInfo {
    private final long id;
    private final ClientSocket socket;
    private final String local;
    private final long connected = System.nanoTime();

    private volatile long readingChanged = connected;
    private volatile String name = "";
    private volatile String user = "default";
    private volatile String library = "";
    private volatile String libraryVersion = "";
    private volatile int protocol = 2;
    private volatile @Nullable RedisSession session;
    private volatile @Nullable ClientTrackingSettings tracking;
    private volatile MovingPushMessageSender.MovingEndpointType endpoint =
            MovingPushMessageSender.MovingEndpointType.UNWANTED;

    /** This field is not volatile: it is written once per read, and an outdated value does no harm. */
    private int partialCommandBytes;

    /** This field is not volatile: it is written once per command, and an outdated value does no harm. */
    private String command = "NULL";
    /** These fields are not volatile: they are written once per flush, and an outdated value does no harm. */
    private int peakReplyBytes;

    private int replyBufferBytes;

    ClientInfo(long id, ClientSocket socket) {
        this.id = id;
        this.socket = socket;
        // Saved now, because the local address is unavailable once the connection is closed.
        this.local = socket.local();
    }

    String local() {
        return local;
    }

    String name() {
        return name;
    }

    void name(String value) {
        name = value;
    }

    void user(String value) {
        user = value;
    }

    String user() {
        return user;
    }

    /** Whether the client has a pub/sub subscription. */
    boolean isSubscriber() {
        return details().isSubscriber();
    }

    /** The engine's side of the connection; null until it is known. */
    @Nullable
    RedisSession session() {
        return session;
    }

    void session(RedisSession value) {
        session = value;
    }

    /** The options of client-side caching; null while tracking is off. */
    @Nullable
    ClientTrackingSettings tracking() {
        return tracking;
    }

    void tracking(@Nullable ClientTrackingSettings value) {
        tracking = value;
    }

    /** Returns the id of the connection that receives the invalidations: 0 for this one, and -1 without tracking. */
    long redirectId() {
        ClientTrackingSettings settings = tracking;
        return settings == null ? -1 : settings.redirectId();
    }

    private String flags(RedisSession.Details details) {
        RedisSession known = session;
        String flags = (details.isMonitor() ? "O" : "")
                + (details.isSubscriber() ? "P" : "")
                + (details.queuedCommands() >= 0 ? "x" : "")
                + (known != null && known.isBlocked() ? "b" : "")
                + (details.isNoTouch() ? "T" : "");
        ClientTrackingSettings settings = tracking;
        flags += settings == null ? "" : settings.flags();
        return flags.isEmpty() ? "N" : flags;
    }

    private RedisSession.Details details() {
        RedisSession known = session;
        return known == null ? RedisSession.Details.NONE : known.details();
    }

    /** Records a flush of replies, and the size of the buffer that held them. */
    void flushed(int bytes, int bufferBytes) {
        peakReplyBytes = Math.max(peakReplyBytes, bytes);
        replyBufferBytes = bufferBytes;
    }

    long ageSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - connected);
    }

    /** Returns the fields about memory. Huck keeps no spare input buffer and no list of replies, so those are 0. */
    private String memoryFields(RedisSession.Details details) {
        long unsent = socket.outbox().unsent();
        long total =
                partialCommandBytes + details.commandBytes() + details.transactionBytes() + replyBufferBytes + unsent;
        return " qbuf=" + partialCommandBytes + " qbuf-free=0 argv-mem=" + details.commandBytes() + " multi-mem="
                + details.transactionBytes() + " rbs=" + replyBufferBytes + " rbp=" + peakReplyBytes
                + " obl=0 oll=0 omem=" + unsent + " tot-mem=" + total;
    }

    String library() {
        return library;
    }

    void library(String value) {
        library = value;
    }

    void libraryVersion(String value) {
        libraryVersion = value;
    }

    void command(String value) {
        command = value;
    }

    void protocol(int value) {
        protocol = value;
    }

    int protocol() {
        return protocol;
    }

    /** The kind of address that the client wants in a {@code MOVING} notification. */
    MovingPushMessageSender.MovingEndpointType endpoint() {
        return endpoint;
    }

    void endpoint(MovingPushMessageSender.MovingEndpointType value) {
        endpoint = value;
    }

    /** Records the bytes of memory held by a partially received command. */
    void partialCommandBytes(int value) {
        partialCommandBytes = value;
    }

    /** Records the time at which reading was enabled or disabled. */
    void readingChanged() {
        readingChanged = System.nanoTime();
    }

    long readingChangedNanos() {
        return readingChanged;
    }

    /** Returns the client's line for {@code CLIENT LIST}, in Redis's format. Java hides the file descriptor. */
    String line() {
        long now = System.nanoTime();
        RedisSession known = session;
        RedisSession.Details details = details();
        return "id=" + id + " addr=" + socket.remote() + " laddr=" + local + " fd=-1"
                + " name=" + name + " age=" + ageSeconds()
                + " idle=" + TimeUnit.NANOSECONDS.toSeconds(now - socket.activeNanos())
                + " flags=" + flags(details) + " db=" + (known == null ? 0 : known.database())
                + " sub=" + details.channels() + " psub=" + details.patterns() + " ssub=" + details.shardChannels()
                + " multi=" + details.queuedCommands() + " watch=" + details.watchedKeys() + memoryFields(details)
                + " events=r cmd=" + command + " user=" + user + " redir=" + redirectId() + " resp=" + protocol
                + " lib-name=" + library + " lib-ver=" + libraryVersion + "\n";
    }
}
