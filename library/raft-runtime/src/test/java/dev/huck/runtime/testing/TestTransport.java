package dev.huck.runtime.testing;

import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.Transport;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A transport that passes each frame to the test at once, with its destination address. */
public class TestTransport implements Transport {
    private final BiConsumer<String, byte[]> sent;
    private @Nullable Lane lastLane;

    /** Creates a transport that drops every frame. */
    public TestTransport() {
        this((address, frame) -> {});
    }

    public TestTransport(BiConsumer<String, byte[]> sent) {
        this.sent = sent;
    }

    public @Nullable Lane lastLane() {
        return lastLane;
    }

    /** Resolves a name in the domain {@code invalid} to nothing, and any other name to itself. */
    @Override
    public CompletionStage<List<String>> places(String address) {
        return CompletableFuture.completedFuture(address.contains(".invalid:") ? List.of() : List.of(address));
    }

    @Override
    public String address() {
        return "127.0.0.1:7481";
    }

    @Override
    public void start(Gateway gateway) {}

    @Override
    public void send(String address, Lane lane, byte[] frame) {
        lastLane = lane;
        sent.accept(address, frame);
    }

    @Override
    public Collection<CommandSpec> commands() {
        return List.of();
    }

    @Override
    public void stopClients() {}

    @Override
    public void close() {}
}
