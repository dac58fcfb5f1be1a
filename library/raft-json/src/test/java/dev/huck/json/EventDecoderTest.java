package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventDecoderTest {
    sealed interface Event {}

    record Paid(long amount) implements Event {}

    private static <E> E decode(Class<E> type, String event) {
        return new JsonServiceProxyFactory().eventDecoder(type).apply(event.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void eventIsReadLikeAResult() {
        assertEquals(new Paid(3), decode(Event.class, "{\"@type\":\"Paid\",\"amount\":3,\"added\":1}"));
        assertEquals(new Paid(3), decode(Paid.class, "{\"amount\":3}"));
        assertEquals(7L, decode(long.class, "7"));
        assertEquals("", decode(String.class, ""));
        assertEquals(Duration.ofSeconds(1), decode(Duration.class, "PT1S"));
    }

    @Test
    void anotherRecordIsNotMistakenForTheAskedOne() {
        assertThrows(IllegalStateException.class, () -> decode(Paid.class, "{\"@type\":\"Refunded\",\"amount\":3}"));
        assertThrows(IllegalStateException.class, () -> decode(Paid.class, "{\"order\":{\"amount\":3}}"));
        assertEquals(new Paid(3), decode(Paid.class, "{\"added\":[1],\"amount\":3}"));
        Object emitted = new ValueCodec(ValueCodec.JSON.constructType(Paid.class)).toArgument(new Paid(3));
        assertEquals(
                new Paid(3), decode(Paid.class, Command.of("event", emitted).string(0)));
    }

    @Test
    void errorsNameTheType() {
        for (String event : List.of("{\"@type\":\"Held\"}", "", "null", "text")) {
            String message = assertThrows(IllegalStateException.class, () -> decode(Event.class, event))
                    .getMessage();
            assertTrue(message.contains(Event.class.getName()), message);
        }
        assertThrows(IllegalArgumentException.class, () -> decode(Thread.class, "{}"));
    }
}
