package dev.huck.system.campaign;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what the seeds of {@code huck-campaign --mix} draw, and its options. */
class MixTest {
    private static final Set<CampaignFaultKind> ALL = EnumSet.allOf(CampaignFaultKind.class);

    private static List<Mix> draw(int seeds, Set<CampaignFaultKind> allowed) {
        return LongStream.rangeClosed(1, seeds)
                .mapToObj(seed -> Mix.draw(seed, allowed))
                .toList();
    }

    @Test
    void sameSeedDrawsSameMix() {
        assertEquals(draw(20, ALL), draw(20, ALL));
    }

    @Test
    void hundredSeedsDrawEveryFault() {
        assertEquals(
                ALL,
                draw(100, ALL).stream().flatMap(mix -> mix.faults().stream()).collect(Collectors.toSet()));
    }

    @Test
    void hundredSeedsCombineEveryTwoFeatures() {
        List<Predicate<Mix>> features = List.of(
                mix -> mix.shards() > 0,
                mix -> mix.nodes() > 3,
                mix -> mix.heldProtocol() != 0,
                mix -> mix.faults().contains(CampaignFaultKind.WRONG_CLOCK),
                Mix::clusterPorts,
                Mix::zones,
                Mix::redis,
                Mix::hasStandby,
                Mix::backups);
        List<Mix> mixes = draw(100, ALL);
        for (int one = 0; one < features.size(); one++) {
            for (int other = 0; other < one; other++) {
                assertTrue(mixes.stream().anyMatch(features.get(one).and(features.get(other))), one + " and " + other);
            }
        }
    }

    @Test
    void noMixAsksForWhatTheManualRulesOut() {
        for (Mix mix : draw(2_000, ALL)) {
            boolean followed = mix.redis() || mix.hasStandby();
            boolean moves = mix.moves() || mix.faults().contains(CampaignFaultKind.MOVE_SHARDS);
            assertFalse(mix.redis() && mix.shards() > 0 && !mix.clusterPorts(), mix::toString);
            assertFalse(moves && (mix.shards() == 0 || mix.nodes() == 3), mix::toString);
            assertFalse(
                    mix.shards() > 0 && mix.faults().stream().anyMatch(CampaignFaultKind::removesNode), mix::toString);
            assertFalse(!followed && mix.faults().contains(CampaignFaultKind.STALL_FOLLOWER), mix::toString);
        }
    }

    @Test
    void choosingFaultsLeavesTheRestOfTheMixUnchanged() {
        for (Mix mix : draw(50, EnumSet.of(CampaignFaultKind.CUT_PAIR))) {
            assertEquals(
                    Mix.draw(mix.seed(), ALL).toString().replaceAll("faults=.*", "faults=cut-pair"), mix.toString());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--mix --shards 3, --shards does not go with --mix",
        "--runs 3, --runs needs --mix",
        "--faults wrong-clock, need --mix",
        "--mix --for soon, is not a time",
        "--mix --runs 0, must be positive",
        "--mix --servers nowhere, is no built checkout"
    })
    void unfitOptionsAreRefused(String arguments, String message) {
        StringWriter err = new StringWriter();
        assertEquals(2, HuckCampaign.commandLine().setErr(new PrintWriter(err)).execute(arguments.split(" ")));
        assertTrue(err.toString().contains(message), err::toString);
    }
}
