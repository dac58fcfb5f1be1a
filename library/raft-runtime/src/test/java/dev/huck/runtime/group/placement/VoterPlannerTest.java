package dev.huck.runtime.group.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.NodeAttributes;
import dev.huck.runtime.group.directory.TestDirectory;
import dev.huck.runtime.group.placement.VoterPlanner.Action;
import dev.huck.runtime.group.placement.VoterPlanner.Contact;
import dev.huck.runtime.group.placement.VoterPlanner.Member;
import dev.huck.runtime.group.placement.VoterPlanner.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first letter of a node's id is its zone. */
class VoterPlannerTest {
    private final List<String> nodes = new ArrayList<>();
    private final Set<String> voters = new TreeSet<>();
    private final Map<String, Contact> contacts = new HashMap<>();
    private TestDirectory directory = new TestDirectory();
    private String leader = "";
    private boolean canDemote = true;

    /** Starts a cluster whose first nodes vote, and whose first node leads. */
    private void start(int voterCount, String ids) {
        directory = new TestDirectory();
        nodes.clear();
        nodes.addAll(List.of(ids.split(" ")));
        nodes.forEach(node -> register(node, 1, false));
        voters.clear();
        voters.addAll(nodes.subList(0, voterCount));
        leader = nodes.get(0);
    }

    private void register(String node, int priority, boolean isLearner) {
        directory.apply(DirectoryCommands.node(node, new NodeAttributes(node.substring(0, 1), priority, isLearner)));
    }

    /** Takes all steps, and returns them. */
    private String settle() {
        List<String> steps = new ArrayList<>();
        while (true) {
            List<Member> members = nodes.stream()
                    .map(id -> new Member(id, voters.contains(id), contacts.getOrDefault(id, Contact.STEADY)))
                    .toList();
            Step step = new VoterPlanner(directory.get(), members, leader, canDemote).next();
            if (step == null) {
                return String.join(" ", steps);
            }
            assertTrue(steps.size() < 2 * nodes.size(), steps::toString);
            if (step.action() == Action.TRANSFER) {
                leader = step.member();
                steps.add(">" + leader);
            } else if (step.action() == Action.PROMOTE) {
                assertTrue(voters.add(step.member()));
                steps.add("+" + step.member());
            } else {
                assertTrue(voters.remove(step.member()));
                steps.add("-" + step.member());
            }
            assertTrue(voters.contains(leader));
        }
    }

    private void set(Contact contact, String ids) {
        List.of(ids.split(" ")).forEach(id -> contacts.put(id, contact));
    }

    @Test
    void promotionsPrecedeDemotionsAndTheLeaderStays() {
        start(5, "a1 a2 a3 b1 b2 b3 c1");
        assertEquals("+c1 -a3", settle());
    }

    @Test
    void threeVoteIfFiveWouldNotSurviveTheLossOfAZone() {
        start(5, "a1 a2 a3 b1 c1");
        assertEquals("-a2 -a3", settle());
    }

    @Test
    void lostZoneIsReplacedOnlyAfterLongAndGetsItsVotesBack() {
        start(5, "a1 b1 c1 b2 c2 a2 a3 b3 c3");
        set(Contact.UNSTEADY, "c1 c2 c3");
        assertEquals("", settle());
        set(Contact.FAILED, "c1 c2 c3");
        assertEquals("+a2 +a3 -c1 -c2", settle());
        set(Contact.UNSTEADY, "c1 c2 c3");
        assertEquals("", settle());
        contacts.clear();
        assertEquals("+c1 -a3", settle());
    }

    @Test
    void failedVoterIsDemotedWhenThreeOthersVote() {
        start(3, "a1 b1 c1 a2");
        set(Contact.FAILED, "c1");
        assertEquals("+a2 -c1", settle());
        contacts.clear();
        assertEquals("+c1 -a2", settle());
    }

    @Test
    void noRespondingVoterIsDemotedWhileARemainingOneIsSilent() {
        start(7, "a1 a2 a3 b1 b2 b3 c1");
        set(Contact.UNSTEADY, "c1");
        assertEquals("", settle());
    }

    @Test
    void drainedLeaderHandsOverButVotesWhileNoOtherNodeCan() {
        start(5, "a1 a2 b1 b2 c1 a3");
        directory.apply(DirectoryCommands.drain("a1", true));
        set(Contact.FAILED, "a3");
        assertEquals("", settle());
        contacts.clear();
        assertEquals("+a3 >a2 -a1", settle());
    }

    @Test
    void learnersByChoiceDrainedNodesAndUnknownNodesAreNotPromoted() {
        start(1, "a1 b1 c1 d1");
        register("b1", 9, true);
        directory.apply(DirectoryCommands.drain("c1", true));
        directory.apply(DirectoryCommands.forget("d1"));
        assertEquals("", settle());
    }

    @Test
    void engineThatCannotDemoteGetsAsFewMoreVotersAsOutweighAZone() {
        canDemote = false;
        start(5, "a1 a2 b1 b2 c1 c2");
        assertEquals("", settle());
        start(5, "a1 a2 a3 b1 b2 b3 c1 c2 c3");
        assertEquals("+c1 +c2", settle());
    }

    @Test
    void smallClusterChoosesItsVotersOnlyOnceANodeThatMayVoteHasRecordedItself() {
        assertFalse(directory.get().choosesVoters(30));
        directory.create("g", 1, false, List.of("a1"));
        register("a2", 1, true);
        assertFalse(directory.get().choosesVoters(5));
        assertTrue(directory.get().choosesVoters(6));
        register("a1", 1, false);
        assertTrue(directory.get().choosesVoters(2));
    }

    @Test
    @Tag("ci")
    void randomClustersGetFewVotersThatSurviveTheLossOfAZoneAndIncludeTheHighestPriority() {
        for (int seed = 0; seed < 500; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int zones = random.nextInt(1, 7);
            int count = random.nextInt(1, 31);
            start(
                    random.nextInt(1, count + 1),
                    IntStream.range(0, count)
                            .mapToObj(number -> Character.toString('a' + random.nextInt(zones)) + number)
                            .collect(Collectors.joining(" ")));
            nodes.forEach(node -> register(node, random.nextInt(3), false));

            settle();

            String context = "seed " + seed + ": " + voters + " of " + nodes;
            boolean hasThreeZones =
                    nodes.stream().map(id -> id.charAt(0)).distinct().count() >= 3;
            assertTrue(voters.size() == Math.min(5, count) || (hasThreeZones && voters.size() == 3), context);
            assertEquals(
                    hasThreeZones,
                    voters.stream().allMatch(id -> 2 * directory.get().countInZoneOf(id, voters) < voters.size()),
                    context);
            assertEquals(
                    nodes.stream().mapToInt(directory.get()::leaderPriority).max(),
                    voters.stream().mapToInt(directory.get()::leaderPriority).max(),
                    context);
            for (String voter : List.copyOf(voters)) {
                leader = voter;
                assertEquals("", settle(), context);
            }
        }
    }
}
