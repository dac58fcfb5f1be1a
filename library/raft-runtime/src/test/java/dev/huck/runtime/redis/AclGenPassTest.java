package dev.huck.runtime.redis;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.testing.CommandProcessingFixture;
import dev.huck.runtime.testing.CommandProcessingFixture.TestClient;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the passwords that {@code ACL GENPASS} generates. */
final class AclGenPassTest {
    private final TestClient client;

    AclGenPassTest() throws IOException {
        client = new CommandProcessingFixture().connect();
    }

    private String answer(String bits) {
        return client.send(("ACL GENPASS " + bits).strip()).received();
    }

    @ParameterizedTest
    @CsvSource({"'', 64", "1, 1", "4, 1", "5, 2", "12, 3", "4096, 1024"})
    void passwordHasOneHexDigitForEveryFourBits(String bits, int digits) {
        String reply = answer(bits);
        assertTrue(reply.matches("\\$[0-9a-f]{" + digits + "}"), reply);
    }

    @Test
    void passwordDiffersOnEachCall() {
        assertNotEquals(answer(""), answer(""));
    }

    @ParameterizedTest
    @CsvSource({"0, up to 4096", "-1, up to 4096", "4097, up to 4096", "many, not an integer", "8 8, wrong number"})
    void invalidBitCountIsRefused(String bits, String why) {
        String reply = answer(bits);
        assertTrue(reply.startsWith("-ERR ") && reply.contains(why), reply);
    }
}
