package dev.huck.example.kvdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyPatternTest {
    @ParameterizedTest
    @CsvSource({
        "*, '', true",
        "'', '', true",
        "'', a, false",
        "?, '', false",
        "a?c, abc, true",
        "a*c, acbc, true",
        "a*c, acb, false",
        "a**, a, true",
        "a\\*, a*, true",
        "a\\*, ab, false",
        "\\?, a, false",
        "a\\, a\\, true"
    })
    void patternMatchesWholeKeys(String pattern, String key, boolean isMatch) {
        assertEquals(isMatch, new KeyPattern(pattern.getBytes(UTF_8)).matches(key.getBytes(UTF_8)));
    }

    @Test
    void manyStarsTakeNoExponentialTime() {
        assertFalse(new KeyPattern(("a*".repeat(100) + "b").getBytes(UTF_8))
                .matches("a".repeat(1_000).getBytes(UTF_8)));
    }
}
