package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RatisMemberIdTest {

    @ParameterizedTest
    @CsvSource({"127.0.0.1:7481, n1", "[::1]:7481, a@b", "huck-0.huck:80, ä:/,*"})
    void memberIdSurvivesRoundTripThroughRatisPeerId(String address, String id) {
        RatisMemberId name = new RatisMemberId(-2, address, id);
        assertEquals(name, RatisMemberId.of(name.peerId()));
        assertFalse(name.toString().matches(".*[:,=?\"].*"), "JMX refuses " + name);
    }

    @Test
    void ratisPortStaysBelowTheEphemeralPortRange() {
        assertEquals("127.0.0.1:17481", RatisMemberId.ratisAddress("127.0.0.1:7481"));
        assertEquals("[::1]:32767", RatisMemberId.ratisAddress("[::1]:22767"));
        assertEquals("host:12768", RatisMemberId.ratisAddress("host:22768"));
    }
}
