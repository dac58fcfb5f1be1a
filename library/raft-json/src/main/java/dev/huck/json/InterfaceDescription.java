package dev.huck.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandTable;
import dev.huck.raft.api.DiskState;
import dev.huck.raft.api.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The methods of a typed service, as a node describes them to a proxy and to the HTTP API. Other builds read its JSON.
 *
 * @param schema the writes, and the types of all methods; without the state
 * @param reads the reads, in the same form as the writes
 * @param details null in a proxy's own description
 */
record InterfaceDescription(
        ServiceSchema schema,
        List<ServiceSchema.Write> reads,
        @Nullable InterfaceDetails details) {
    static final Command REQUEST = Command.of("huck.interface");

    private static final Logger LOG = LoggerFactory.getLogger(InterfaceDescription.class);

    static InterfaceDescription of(ServiceInterface service) {
        return of(service, null);
    }

    private static InterfaceDescription of(ServiceInterface service, @Nullable InterfaceDetails details) {
        // The schema has no fields for a state on disk.
        ServiceSchema schema = ServiceSchema.of(service, DiskState.class, null, service.newestVersion());
        return new InterfaceDescription(
                schema,
                service.methods().stream()
                        .filter(method -> !method.isWrite())
                        .map(method -> method.describeIn(schema, List::of))
                        .toList(),
                details);
    }

    /** Declares the {@link #REQUEST}, which needs neither a leader nor a permission of its own. */
    static void declare(CommandTable.Builder table, ServiceInterface service, Class<?> implementation) {
        AtomicReference<String> json = new AtomicReference<>("");
        table.local(
                REQUEST.name(),
                Arity.arity(0),
                (command, reply) -> reply.text(json.updateAndGet(known -> known.isEmpty()
                        ? of(service, InterfaceDetails.of(service, implementation))
                                .toJson()
                        : known)),
                spec -> spec.flags("any_user")
                        .help("Describes the service's methods, which a proxy compares with its own."));
    }

    private String toJson() {
        try {
            return ValueCodec.JSON.writeValueAsString(this);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Compares a proxy's interface with a node's reply to the {@link #REQUEST}. If the node gives no description, as
     * those of earlier releases do, the interface passes.
     *
     * @throws IllegalStateException if the interfaces contradict each other
     * @throws CommandException if the client is not logged in
     */
    static void check(Class<?> type, Result reply) {
        if (reply instanceof Result.Error error
                && (error.message().startsWith("NOAUTH ") || error.message().startsWith("WRONGPASS "))) {
            throw new CommandException(error.message());
        }
        if (!(reply instanceof Result.Bulk || reply instanceof Result.Simple)) {
            LOG.debug("{} is not compared with the cluster's interface: {}", type.getName(), reply);
            return;
        }
        InterfaceDescription served;
        try {
            served = ValueCodec.JSON
                    .readerFor(InterfaceDescription.class)
                    .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(reply.asString());
        } catch (IOException e) {
            LOG.warn(
                    "{} is not compared with the cluster's interface, whose description is unreadable",
                    type.getName(),
                    e);
            return;
        }
        List<String> conflicts = InterfaceComparison.conflicts(of(ServiceInterface.of(type)), served);
        if (!conflicts.isEmpty()) {
            throw new IllegalStateException(
                    type.getName() + " contradicts the interface that the cluster serves, so the"
                            + " call was not executed. " + String.join(" ", conflicts)
                            + " Build this client with the cluster's interface.");
        }
    }
}
