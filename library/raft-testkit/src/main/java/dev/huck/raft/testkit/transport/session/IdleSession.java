package dev.huck.raft.testkit.transport.session;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.redis.RedisHooks;
import dev.huck.raft.api.redis.RedisSession;
import dev.huck.raft.api.spi.ReplySink;
import dev.huck.raft.api.spi.Session;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The session of a node without passwords, other members or state. */
public abstract class IdleSession implements RedisSession {
    protected IdleSession() {}

    @Override
    public boolean mustWaitForStartup(Command command) {
        return false;
    }

    @Override
    public @Nullable String login(@Nullable String user, byte[] password) {
        if (user == null) {
            return "ERR AUTH <password> called without any password configured for the default user."
                    + " Are you sure your configuration is correct?";
        }
        return user.equals("default") ? null : "WRONGPASS invalid username-password pair or user is disabled.";
    }

    @Override
    public boolean isLoggedIn() {
        return true;
    }

    @Override
    public String user() {
        return "default";
    }

    @Override
    public @Nullable String refusal(Command command) {
        return null;
    }

    @Override
    public void writable() {}

    @Override
    public void inputEnded() {}

    @Override
    public void replyAfterAskingPeers(Command command, BiConsumer<List<String>, Reply> respond) {
        reply(sink -> respond.accept(List.of(), sink));
    }

    @Override
    public boolean knows(Command command) {
        return true;
    }

    @Override
    public boolean writes(Command command) {
        return true;
    }

    @Override
    public boolean servesWhileFull(Command command) {
        return false;
    }

    @Override
    public boolean isBusy() {
        return false;
    }

    @Override
    public boolean isBlocked() {
        return false;
    }

    @Override
    public void unblock(Session other, boolean withError) {
        reply(sink -> sink.integer(0));
    }

    @Override
    public boolean listens() {
        return false;
    }

    @Override
    public boolean isSubscribed() {
        return false;
    }

    @Override
    public boolean track(@Nullable TrackingOptions options) {
        if (options == null) {
            reply(ReplySink::ok);
        } else {
            reply(sink -> sink.error("ERR client side caching is not supported: CLIENT TRACKING can only be OFF"));
        }
        return options == null;
    }

    @Override
    public void setCacheable(boolean isCacheable) {}

    @Override
    public boolean collects(Command command) {
        return false;
    }

    @Override
    public boolean select(int database) {
        return database == 0;
    }

    @Override
    public int database() {
        return 0;
    }

    @Override
    public void sentError(String code) {}

    @Override
    public void handled(Command command, long nanos, @Nullable String error) {}

    @Override
    public boolean hasUser(String name) {
        return name.equals("default");
    }

    @Override
    public String redisVersion() {
        return RedisHooks.DEFAULT_VERSION;
    }

    @Override
    public void noTouch(boolean isOn) {}

    @Override
    public Details details() {
        return Details.NONE;
    }

    @Override
    public void reset() {}

    @Override
    public int peerCount() {
        return 0;
    }

    @Override
    public void replyAfterQuery(Command command, Function<Peers, CompletionStage<Consumer<Reply>>> query) {
        Consumer<Reply> respond = query.apply(question -> CompletableFuture.completedFuture(List.of()))
                .toCompletableFuture()
                .join();
        reply(respond::accept);
    }
}
