package dev.huck.raft.api;

import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that passes everything on to another one. Extend it to add something, such as metrics or
 * {@link #afterBackup}, to a typed service or any other state machine, and override only the methods that you change.
 *
 * <p>The node still finds the wrapped machine's optional interfaces, such as {@link SchemaAware} and {@link DiskState},
 * through {@link #capability}. If a subclass implements such an interface itself, the node uses the subclass instead. Wrappers
 * may be nested.
 *
 * <p>A subclass that has replicated state of its own overrides {@link #snapshot}, {@link #restore} and
 * {@link #comparableState}. A subclass that has scheduled work overrides {@link #tick}, which must still call the inherited
 * method, and one of the two {@code nextTick} methods.
 */
public abstract class ForwardingMachine implements Machine {
    private final Machine delegate;
    /** The argument of {@link #nextTick(long)} while that method runs, and otherwise 0. */
    private long leadNanos;

    /**
     * Wraps a state machine.
     *
     * @param delegate a new instance, which nothing else uses
     */
    protected ForwardingMachine(Machine delegate) {
        this.delegate = Objects.requireNonNull(delegate, "delegate");
    }

    /**
     * Returns the state machine to which all calls are passed on.
     *
     * @return the constructor's argument
     */
    protected Machine delegate() {
        return delegate;
    }

    /** Returns this instance if it has the type, and otherwise asks the wrapped machine. */
    @Override
    public <T> Optional<T> capability(Class<T> type) {
        return type.isInstance(this) ? Optional.of(type.cast(this)) : delegate().capability(type);
    }

    @Override
    public long nextTick() {
        return delegate().nextTick(leadNanos);
    }

    /** Calls {@link #nextTick()}, which passes the lead on. So a subclass may override either method. */
    @Override
    public long nextTick(long leadNanos) {
        this.leadNanos = leadNanos;
        try {
            return nextTick();
        } finally {
            this.leadNanos = 0;
        }
    }

    @Override
    public void command(Applier applier, Command command) {
        delegate().command(applier, command);
    }

    @Override
    public Snapshot snapshot() {
        return delegate().snapshot();
    }

    @Override
    public void restore(DataInput in) throws IOException {
        delegate().restore(in);
    }

    @Override
    public Optional<ComparableState> comparableState() {
        return delegate().comparableState();
    }

    @Override
    public boolean isReplayVerified() {
        return delegate().isReplayVerified();
    }

    @Override
    public Optional<Command> afterBackup() {
        return delegate().afterBackup();
    }

    @Override
    public VersionRange versions() {
        return delegate().versions();
    }

    @Override
    public CommandTable commands() {
        return delegate().commands();
    }

    @Override
    public Map<String, UnaryOperator<Command>> groupCommands() {
        return delegate().groupCommands();
    }

    @Override
    public void tick(WriteContext context) throws IOException {
        delegate().tick(context);
    }

    @Override
    public Optional<String> notReadyReason() {
        return delegate().notReadyReason();
    }

    @Override
    public Map<String, Map<String, String>> info() {
        return delegate().info();
    }

    @Override
    public List<Metric> measurements() {
        return delegate().measurements();
    }

    @Override
    public long reclaimableBytes() {
        return delegate().reclaimableBytes();
    }

    @Override
    public void reclaimMemory() {
        delegate().reclaimMemory();
    }

    @Override
    public @Nullable Sharding sharding() {
        return delegate().sharding();
    }

    @Override
    public boolean reportsKeys() {
        return delegate().reportsKeys();
    }

    @Override
    public void setKeyListener(@Nullable KeyListener listener) {
        delegate().setKeyListener(listener);
    }
}
