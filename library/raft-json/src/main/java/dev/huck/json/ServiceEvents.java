package dev.huck.json;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Emits;
import dev.huck.raft.api.WriteContext;
import java.lang.invoke.MethodType;
import java.util.Objects;

/** The type of a service's events, and the version from which the service emits them. */
record ServiceEvents(ValueCodec codec, int since) {
    /** Checks the annotation, and throws {@link IllegalArgumentException} if the type can't be supported. */
    static ServiceEvents of(Emits emits) {
        if (emits.since() < 1) {
            throw new IllegalArgumentException("it needs a version of 1 or more");
        }
        return new ServiceEvents(new ValueCodec(ValueCodec.JSON.constructType(emits.value())), emits.since());
    }

    int newestVersion() {
        return Math.max(since, codec.newestVersion());
    }

    /** Emits what the program of the version in use would emit, and returns false if that is nothing. */
    boolean emit(WriteContext context, Object event) {
        Class<?> type = MethodType.methodType(codec.type().getRawClass()).wrap().returnType();
        if (!type.isInstance(Objects.requireNonNull(event, "an event can't be null"))) {
            throw new IllegalArgumentException("the service emits " + type.getName() + ", not "
                    + event.getClass().getName() + ": for several kinds of events, name a sealed interface in @Emits");
        }
        int version = context.version();
        if (version >= newestVersion()) {
            context.emit(asArgument(codec.toArgument(event)).bytes(0));
            return true;
        } else if (version >= since) {
            StoredReply older = new StoredReply();
            codec.writeResult(event, version, older);
            if (!codec.needsVersionAbove(version, asArgument(older.value()), 0)) {
                context.emit(older.value());
                return true;
            }
        }
        return false;
    }

    Object decode(byte[] event) {
        return Objects.requireNonNull(codec.fromArgument(asArgument(event), 0, true));
    }

    private static Command asArgument(Object value) {
        return Command.of("event", value);
    }
}
