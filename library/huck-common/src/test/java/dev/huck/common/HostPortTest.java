package dev.huck.common;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
    @ParameterizedTest
    @CsvSource({
        "example.org:1, example.org, 1, example.org:1, true",
        "my_node:65535, my_node, 65535, my_node:65535, true",
        "[::1]:7481, ::1, 7481, [::1]:7481, true",
        "[fe80::1%eth-0]:1, fe80::1%eth-0, 1, [fe80::1%eth-0]:1, true",
        "localhost:0, localhost, 0, localhost:0, false",
        "localhost, localhost, -1, localhost, false",
        "::1, ::1, -1, [::1], false",
        "[::1], ::1, -1, [::1], false",
        "7481, '', 7481, :7481, false",
        ":7481, '', 7481, :7481, false"
    })
    void allValidAddressFormsAreParsed(String text, String host, int port, String shown, boolean complete) {
        HostPort address = HostPort.parse(text).orElseThrow();
        assertEquals(new HostPort(host, port), address);
        assertEquals(shown, address.toString());
        assertEquals(complete, address.isComplete());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ":",
                "host:",
                "host:x",
                "host:-1",
                "host:65536",
                "host:99999999999",
                "a b:1",
                "a/b",
                "x:y:z",
                "[]:1",
                "[host]:1",
                "[::1]x",
                "[::1",
                "http://host:1"
            })
    void malformedAddressesAreRejected(String text) {
        assertEquals(Optional.empty(), HostPort.parse(text));
    }
}
