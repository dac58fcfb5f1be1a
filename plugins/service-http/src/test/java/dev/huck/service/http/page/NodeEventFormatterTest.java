package dev.huck.service.http.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.admin.PastEvent;
import dev.huck.raft.api.admin.Voting;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeEventFormatterTest {
    private static PastEvent members(long number, String... addresses) {
        MemberInfo.Versions versions = new MemberInfo.Versions(1, 1);
        List<MemberInfo> members = Stream.of(addresses)
                .map(address ->
                        new MemberInfo(address, 1, address, Voting.VOTER, versions, versions, OptionalLong.empty()))
                .toList();
        return new PastEvent(number, Instant.EPOCH, new NodeEvent.ConfigurationChanged(number, members));
    }

    @Test
    void unchangedMembersAreNotRepeated() {
        List<PastEvent> events = List.of(
                members(1, "a"),
                members(2, "a", "b"),
                new PastEvent(3, Instant.EPOCH, new NodeEvent.SnapshotTaken(3)),
                members(4, "a", "b"),
                members(5, "a"));
        assertEquals(
                List.of(1L, 2L, 3L, 5L),
                NodeEventFormatter.withoutRepetitions(events).stream()
                        .map(PastEvent::number)
                        .toList());
    }
}
