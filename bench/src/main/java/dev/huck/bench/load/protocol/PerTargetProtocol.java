package dev.huck.bench.load.protocol;

import java.nio.ByteBuffer;
import java.util.List;

/** Gives each target of a load its own requests, as a cluster client does. The protocols differ only in their keys. */
public record PerTargetProtocol(List<LoadProtocol> protocols) implements LoadProtocol {
    @Override
    public LoadProtocol forTarget(int index) {
        return protocols.get(index);
    }

    @Override
    public int maxRequestBytes() {
        return forTarget(0).maxRequestBytes();
    }

    @Override
    public void writeNextRequest(ByteBuffer out) {
        forTarget(0).writeNextRequest(out);
    }

    @Override
    public ProtocolReplyCounter newReplyCounter(ErrorReplyCounter errors) {
        return forTarget(0).newReplyCounter(errors);
    }
}
