package dev.huck.common;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.redis.RedisWriteContext;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The context of a write that runs outside of a node, as in a test. Nothing blocks, and nobody subscribes. */
public abstract class StandaloneWriteContext implements RedisWriteContext {
    protected StandaloneWriteContext() {}

    @Override
    public long appliedNanos() {
        return nanos();
    }

    @Override
    public long leadNanos() {
        return 0;
    }

    @Override
    public long clock() {
        return nanos();
    }

    @Override
    public boolean isPast(long nanos) {
        return nanos <= nanos();
    }

    @Override
    public void propose(Duration delay, Supplier<Command> write) {}

    @Override
    public void countLookup(boolean isHit) {}

    @Override
    public boolean isNoTouch() {
        return false;
    }

    @Override
    public boolean isTimeConfirmed() {
        return true;
    }

    @Override
    public int version() {
        return 1;
    }

    @Override
    public Permission permission(@Nullable String user, Command command, boolean isTried) {
        return user == null ? Permission.GRANTED : Permission.COMMAND_DENIED;
    }

    @Override
    public boolean await(Duration timeout, byte[]... topics) {
        return false;
    }

    @Override
    public boolean hasWaited() {
        return false;
    }

    @Override
    public void keep(byte[] note) {}

    @Override
    public byte[] kept() {
        return new byte[0];
    }

    @Override
    public void ifUndelivered(Supplier<List<Command>> writes) {}

    @Override
    public boolean ifDelivered(Command write) {
        return false;
    }

    @Override
    public boolean beforeDelivery(Command write) {
        return false;
    }

    @Override
    public Runnable savepoint() {
        return () -> {};
    }

    @Override
    public long replyBytes() {
        return 0;
    }

    @Override
    public void signal(byte[] topic) {}

    @Override
    public void signalAll(byte[] topic) {}

    @Override
    public boolean isAwaited(byte[] topic) {
        return true;
    }

    @Override
    public void admitEvents(String write) {}

    @Override
    public long emit(byte[] event) {
        throw new IllegalStateException("there is no feed outside of a node");
    }

    @Override
    public void publish(byte[] channel, byte[] message) {}

    @Override
    public void publish(byte[] channel, byte[] message, Reply reply) {
        publish(channel, message);
        reply.integer(0);
    }

    @Override
    public void publishToShard(byte[] channel, byte[] message, Reply reply) {
        reply.integer(0);
    }

    @Override
    public void ranInTransaction(Command command, @Nullable String error) {}

    @Override
    public void ranInScript(Command command, int database, @Nullable String error) {}

    @Override
    public void answerPubSub(Command pubsub, Reply reply) {
        throw new CommandException(
                "ERR subscribers can't be counted here until all members speak peer protocol 4: update them first");
    }
}
