package dev.huck.bench.peers;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.serializers.CollectionSerializer;
import io.microraft.model.impl.groupop.DefaultUpdateRaftGroupMembersOpOrBuilder;
import io.microraft.model.impl.log.DefaultLogEntryOrBuilder;
import io.microraft.model.impl.log.DefaultRaftGroupMembersViewOrBuilder;
import io.microraft.model.impl.log.DefaultSnapshotChunkOrBuilder;
import io.microraft.model.impl.message.DefaultAppendEntriesFailureResponseOrBuilder;
import io.microraft.model.impl.message.DefaultAppendEntriesRequestOrBuilder;
import io.microraft.model.impl.message.DefaultAppendEntriesSuccessResponseOrBuilder;
import io.microraft.model.impl.message.DefaultInstallSnapshotRequestOrBuilder;
import io.microraft.model.impl.message.DefaultInstallSnapshotResponseOrBuilder;
import io.microraft.model.impl.message.DefaultPreVoteRequestOrBuilder;
import io.microraft.model.impl.message.DefaultPreVoteResponseOrBuilder;
import io.microraft.model.impl.message.DefaultTriggerLeaderElectionRequestOrBuilder;
import io.microraft.model.impl.message.DefaultVoteRequestOrBuilder;
import io.microraft.model.impl.message.DefaultVoteResponseOrBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.objenesis.strategy.StdInstantiatorStrategy;

/**
 * Configures Kryo to serialize MicroRaft's classes. Frequently sent classes are registered, so they are written with a
 * number instead of their name.
 */
final class MicroRaftKryo {
    private MicroRaftKryo() {}

    /** Creates a Kryo instance, which only one thread may use. */
    @SuppressWarnings("rawtypes")
    static Kryo create() {
        Kryo kryo = new Kryo() {
            @Override
            public Serializer<?> getDefaultSerializer(Class type) {
                return Collection.class.isAssignableFrom(type)
                        ? new ArrayListSerializer()
                        : super.getDefaultSerializer(type);
            }
        };
        kryo.setRegistrationRequired(false);
        kryo.setInstantiatorStrategy(new StdInstantiatorStrategy());
        List.of(
                        byte[].class,
                        ArrayList.class,
                        MicroRaftEndpoint.class,
                        DefaultLogEntryOrBuilder.class,
                        DefaultAppendEntriesRequestOrBuilder.class,
                        DefaultAppendEntriesSuccessResponseOrBuilder.class,
                        DefaultAppendEntriesFailureResponseOrBuilder.class,
                        DefaultPreVoteRequestOrBuilder.class,
                        DefaultPreVoteResponseOrBuilder.class,
                        DefaultVoteRequestOrBuilder.class,
                        DefaultVoteResponseOrBuilder.class,
                        DefaultInstallSnapshotRequestOrBuilder.class,
                        DefaultInstallSnapshotResponseOrBuilder.class,
                        DefaultTriggerLeaderElectionRequestOrBuilder.class,
                        DefaultRaftGroupMembersViewOrBuilder.class,
                        DefaultSnapshotChunkOrBuilder.class,
                        DefaultUpdateRaftGroupMembersOpOrBuilder.class)
                .forEach(kryo::register);
        return kryo;
    }

    /** Reads every collection as an {@code ArrayList}, because Kryo can't fill MicroRaft's immutable collections. */
    private static final class ArrayListSerializer extends CollectionSerializer<Collection<?>> {
        @Override
        protected Collection<?> create(Kryo kryo, Input input, Class<? extends Collection<?>> type, int size) {
            return new ArrayList<>(size);
        }
    }
}
