package dev.huck.runtime.group.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.MembershipChange.Kind;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.Role;
import dev.huck.raft.api.admin.Voting;
import dev.huck.runtime.group.directory.DirectoryCommands;
import dev.huck.runtime.group.directory.ReplicaRecord;
import dev.huck.runtime.group.directory.TestDirectory;
import dev.huck.runtime.group.placement.MembershipPlanner.ChangeDirectory;
import dev.huck.runtime.group.placement.MembershipPlanner.ChangeMembers;
import dev.huck.runtime.group.placement.MembershipPlanner.Step;
import dev.huck.runtime.group.placement.MembershipPlanner.TransferLeadership;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MembershipPlannerTest {
    private static final long COMMIT_INDEX = 5000;

    private final TestDirectory directory = new TestDirectory();
    private final Map<String, MemberInfo> members = new TreeMap<>();
    private long unresponsiveStore = -1;
    private boolean hasDrainedClients = true;

    private void create(String... nodes) {
        directory.create("g", nodes.length, true, List.of(nodes));
        for (String node : nodes) {
            setMember(node, Voting.VOTER, COMMIT_INDEX);
        }
    }

    private void setMember(String node, Voting voting, long applied) {
        long storeId = directory.replica("g", node).storeId();
        members.put(
                node,
                new MemberInfo(
                        node,
                        storeId,
                        node + ":1",
                        voting,
                        new MemberInfo.Versions(1, 1),
                        new MemberInfo.Versions(1, 1),
                        OptionalLong.of(applied)));
    }

    private List<Step> plan(String leader) {
        NodeStatus status = new NodeStatus(
                leader,
                members.get(leader).storeId(),
                77,
                Role.LEADER,
                1,
                Optional.empty(),
                COMMIT_INDEX,
                COMMIT_INDEX,
                COMMIT_INDEX,
                0,
                List.copyOf(members.values()),
                new ConfigurationInfo(1, true, false, false, 4, 1));
        return MembershipPlanner.plan(
                directory.group("g"),
                status,
                Map.of("2", "2:1", "3", "3:1"),
                replica -> hasDrainedClients,
                store -> store == unresponsiveStore);
    }

    /** Asserts that the only step is the named change of the directory, and applies the change. */
    private void expectChange(String leader, String name) {
        List<Step> steps = plan(leader);
        assertEquals(1, steps.size(), steps::toString);
        Command command = ((ChangeDirectory) steps.get(0)).command();
        assertEquals(name, command.string(1));
        directory.apply(command);
    }

    @Test
    void oldReplicaLeavesOnlyAfterTheNewOneVotes() {
        create("1");
        directory.apply(DirectoryCommands.place(directory.group("g"), 9, List.of("2")));
        assertEquals(List.of(), plan("1"));
        directory.claim("g", "2");
        assertEquals(List.of(new ChangeMembers(Kind.ADD_LEARNER, "2:1")), plan("1"));
        setMember("2", Voting.LEARNER, 10);
        assertEquals(List.of(), plan("1"));
        setMember("2", Voting.LEARNER, COMMIT_INDEX - 10);
        assertEquals(List.of(new ChangeMembers(Kind.PROMOTE, "2")), plan("1"));
        setMember("2", Voting.VOTER, COMMIT_INDEX);
        expectChange("1", "joined");
        assertEquals(List.of(new TransferLeadership()), plan("1"));
        expectChange("2", "retire");
        hasDrainedClients = false;
        assertEquals(List.of(), plan("2"));
        hasDrainedClients = true;
        assertEquals(List.of(new ChangeMembers(Kind.REMOVE, "1")), plan("2"));
        members.remove("1");
        expectChange("2", "removed");
        assertEquals(List.of(), plan("2"));
        assertTrue(directory.group("g").isSettled());
    }

    @Test
    void leavingLeaderStaysIfItsNodeIsWantedAgain() {
        create("1", "2");
        directory.apply(DirectoryCommands.place(directory.group("g"), 9, List.of("2")));
        expectChange("2", "retire");
        Command delayed = DirectoryCommands.removed(directory.group("g"), directory.replica("g", "1"));
        directory.apply(DirectoryCommands.place(directory.group("g"), 9, List.of("1", "2")));
        expectChange("1", "reinstate");
        expectChange("1", "joined");
        assertTrue(directory.group("g").isSettled());
        directory.apply(DirectoryCommands.place(directory.group("g"), 9, List.of("2")));
        expectChange("2", "retire");
        directory.apply(delayed);
        assertEquals(2, directory.group("g").replicas().size());
    }

    @Test
    void leavingFollowerStaysIfItsNodeIsWantedAgainWhileAnotherVoterIsDown() {
        create("1", "2", "3");
        directory.apply(DirectoryCommands.place(directory.group("g"), 9, List.of("1", "2")));
        expectChange("1", "retire");
        directory.apply(DirectoryCommands.place(directory.group("g"), 9, List.of("1", "2", "3")));
        hasDrainedClients = true;
        assertEquals(List.of(new ChangeMembers(Kind.REMOVE, "3")), plan("1"));
        unresponsiveStore = members.get("2").storeId();
        expectChange("1", "reinstate");
        expectChange("1", "joined");
        assertTrue(directory.group("g").isSettled());
    }

    @Test
    void lostReplicaIsRemovedBeforeItsNodeGetsANewOne() {
        create("1", "2", "3");
        ReplicaRecord lost = directory.replica("g", "3");
        directory.apply(DirectoryCommands.lost(directory.group("g"), lost));
        expectChange("1", "retire");
        assertEquals(List.of(new ChangeMembers(Kind.REMOVE, "3")), plan("1"));
        MemberInfo old = members.remove("3");
        expectChange("1", "removed");
        directory.claim("g", "3");
        assertTrue(directory.replica("g", "3").number() > lost.number());
        assertEquals(List.of(new ChangeMembers(Kind.ADD_LEARNER, "3:1")), plan("1"));
        members.put("3", old); // as a delayed invitation does
        assertEquals(List.of(new ChangeMembers(Kind.REMOVE, "3")), plan("1"));
    }

    @Test
    void onlyReplicaStaysWhenItsLostFolderIsPutBack() {
        create("1");
        directory.apply(DirectoryCommands.lost(directory.group("g"), directory.replica("g", "1")));
        assertEquals(List.of(), plan("1"));
        directory.claim("g", "1");
        expectChange("1", "joined");
    }
}
