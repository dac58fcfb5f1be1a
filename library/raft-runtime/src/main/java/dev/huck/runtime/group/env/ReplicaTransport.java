package dev.huck.runtime.group.env;

import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.spi.Gateway;
import dev.huck.raft.api.spi.Lane;
import dev.huck.raft.api.spi.Transport;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A replica's view of its node's transport. It sends frames; the node delivers frames and clients to the replica. */
final class ReplicaTransport implements Transport {
    private final Transport shared;
    private final long group;
    private volatile @Nullable FrameBundler bundler;
    private volatile boolean isClosed;

    ReplicaTransport(Transport shared, long group) {
        this.group = group;
        this.shared = shared;
    }

    /** Bundles the small frames with those of the other event loops on the thread. */
    void bundleOn(PooledThread loop) {
        bundler = loop.bundler(shared);
    }

    @Override
    public String address() {
        return shared.address();
    }

    @Override
    public void start(Gateway gateway) {}

    @Override
    public void send(String address, Lane lane, byte[] frame) {
        FrameBundler bundles = bundler;
        if (isClosed) {
            return;
        }
        if (lane == Lane.CONTROL && bundles != null) {
            bundles.send(address, frame);
        } else {
            shared.send(address, lane, group, List.of(ByteBuffer.wrap(frame)));
        }
    }

    @Override
    public void send(String address, Lane lane, List<ByteBuffer> parts) {
        if (!isClosed) {
            shared.send(address, lane, group, parts);
        }
    }

    @Override
    public Collection<CommandSpec> commands() {
        return shared.commands();
    }

    @Override
    public Map<String, Long> statistics() {
        return shared.statistics();
    }

    @Override
    public void stopClients() {}

    @Override
    public void close() {
        isClosed = true;
    }
}
