package dev.huck.raft.api.redis;

import dev.huck.raft.api.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The caller of a command that is applied from the log. */
enum NoRedisCaller implements RedisCaller {
    INSTANCE;

    @Override
    public boolean isAtShardPort() {
        return false;
    }

    @Override
    public int database() {
        return 0;
    }

    @Override
    public CompletionStage<Result> info(List<String> sections) {
        return CompletableFuture.completedFuture(new Result.Error("ERR INFO needs a client's connection"));
    }

    @Override
    public @Nullable Object attachment() {
        return null;
    }

    @Override
    public void attach(@Nullable Object value) {
        throw new IllegalStateException("allowed only while a command is being routed");
    }

    @Override
    public boolean holds(long bytes) {
        return true;
    }
}
