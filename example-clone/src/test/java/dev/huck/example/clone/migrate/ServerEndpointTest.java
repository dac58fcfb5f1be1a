package dev.huck.example.clone.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ServerEndpointTest {
    private static ServerEndpoint parse(String text, @Nullable String password) {
        return ServerEndpoint.parse(text, 6379, password, new MigrationTlsFiles(null, null, null));
    }

    @Test
    void parserAcceptsAddressesAndUrls() {
        assertEquals(new ServerEndpoint("127.0.0.1", 7, null, null, null), parse("7", null));
        assertEquals(new ServerEndpoint("a.b", 6379, null, "env", null), parse("a.b", "env"));
        assertEquals(new ServerEndpoint("::1", 7, "u", "p@+:/", null), parse("redis://u:p%40+:/@[::1]:7/", "env"));
        assertEquals(new ServerEndpoint("h", 6379, null, "p", null), parse("redis://:p@h", null));
        assertEquals(new ServerEndpoint("h", 6379, null, "p", null), parse("valkey://p@h", null));
        assertEquals(new ServerEndpoint("h", 6379, "u", "env", null), parse("redis://u@h", "env"));
        assertEquals(new ServerEndpoint("h", 6379, null, null, null), parse("redis://h/0", null));
        assertEquals(new ServerEndpoint("h", 7, null, "p", null), parse("redis://:p@h:7/0", null));
    }

    @Test
    void parserRefusesInvalidOrAmbiguousAddresses() {
        for (String text : List.of("", "h:0", "h:70000", "redis://h/3", "http://h", "redis://u:100%@h")) {
            assertEquals(
                    MigrationException.USAGE,
                    assertThrows(MigrationException.class, () -> parse(text, null)).exitCode,
                    text);
        }
        MigrationTlsFiles given = new MigrationTlsFiles(Path.of("ca.pem"), null, null);
        assertThrows(MigrationException.class, () -> ServerEndpoint.parse("redis://h", 6379, null, given));
    }
}
