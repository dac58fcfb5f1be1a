package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberNameTest {

    @ParameterizedTest
    @CsvSource({"127.0.0.1:7481, n1", "[::1]:7481, a@b", "huck-0.huck:80, ä:/,*"})
    void ratisKeepsAllThatOthersKnowOfAMember(String address, String id) {
        MemberName name = new MemberName(-2, address, id);
        assertEquals(name, MemberName.of(name.peerId()));
        assertFalse(name.toString().matches(".*[:,=?\"].*"), "JMX refuses " + name);
    }

    @Test
    void ratisListensWhereNoOutgoingConnectionTakesItsPort() {
        assertEquals("127.0.0.1:17481", MemberName.ratisAddress("127.0.0.1:7481"));
        assertEquals("[::1]:32767", MemberName.ratisAddress("[::1]:22767"));
        assertEquals("host:12768", MemberName.ratisAddress("host:22768"));
    }
}
