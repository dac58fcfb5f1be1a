package dev.huck.engine.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SingleVoterChangesTest {
    /** A capital letter is a voter, a small one a learner. The leader is A, and B has received the command. */
    @ParameterizedTest
    @CsvSource({
        "ABC,   ABCd, '', ABCd",
        "ABCd,  ABCD, '', ABCD",
        "ABCd,  ABDe, '', ABCD ABDe",
        "ABCd,  ABD,  CD, ABd ABD",
        "ABCDE, ABE,  DE, ABCE ABE",
        "Acd,   ACD,  C,  AcD ACD",
        "ABCDE, DE,   AB, ABDE BDE DE"
    })
    void everyStepChangesOneVoterAndKeepsARespondingMajority(String before, String after, String silent, String steps) {
        assertEquals(
                List.of(steps.split(" ")).stream()
                        .map(SingleVoterChangesTest::members)
                        .toList(),
                SingleVoterChanges.split(
                        members(before), members(after), id -> !silent.contains(id), List.of("A", "B")));
    }

    private static Map<String, Boolean> members(String letters) {
        return letters.chars()
                .boxed()
                .collect(Collectors.toMap(
                        letter -> Character.toString(Character.toUpperCase(letter)), Character::isLowerCase));
    }
}
