package dev.huck.bench.peers;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStoreSerializer;

/** Serializes the objects that MicroRaft's store persists. */
final class MicroRaftSerializer implements RaftStoreSerializer {
    private static final int BUFFER = 256;

    private final Kryo kryo = MicroRaftKryo.create();
    private final Output output = new Output(BUFFER, -1);

    @Override
    public Serializer<RaftGroupMembersView> raftGroupMembersViewSerializer() {
        return new KryoSerializer<>();
    }

    @Override
    public Serializer<RaftEndpoint> raftEndpointSerializer() {
        return new KryoSerializer<>();
    }

    @Override
    public Serializer<LogEntry> logEntrySerializer() {
        return new KryoSerializer<>();
    }

    @Override
    public Serializer<SnapshotChunk> snapshotChunkSerializer() {
        return new KryoSerializer<>();
    }

    @Override
    public Serializer<RaftEndpointPersistentState> raftEndpointPersistentStateSerializer() {
        return new KryoSerializer<>();
    }

    @Override
    public Serializer<RaftTermPersistentState> raftTermPersistentState() {
        return new KryoSerializer<>();
    }

    /** Serializes any object with Kryo. Called only on the node's thread. */
    private final class KryoSerializer<T> implements Serializer<T> {
        @Override
        public byte[] serialize(T element) {
            output.reset();
            kryo.writeClassAndObject(output, element);
            return output.toBytes();
        }

        @Override
        @SuppressWarnings("unchecked")
        public T deserialize(byte[] element) {
            return (T) kryo.readClassAndObject(new Input(element));
        }
    }
}
