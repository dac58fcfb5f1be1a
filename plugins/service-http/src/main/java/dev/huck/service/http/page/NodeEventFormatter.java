package dev.huck.service.http.page;

import dev.huck.raft.api.admin.NodeEvent;
import dev.huck.raft.api.admin.NodeEvent.ConfigurationChanged;
import dev.huck.raft.api.admin.NodeEvent.Diverged;
import dev.huck.raft.api.admin.NodeEvent.LogDamaged;
import dev.huck.raft.api.admin.NodeEvent.LogMended;
import dev.huck.raft.api.admin.NodeEvent.LogSetAside;
import dev.huck.raft.api.admin.NodeEvent.MachineFailed;
import dev.huck.raft.api.admin.NodeEvent.MachineRebuilt;
import dev.huck.raft.api.admin.NodeEvent.PeerBack;
import dev.huck.raft.api.admin.NodeEvent.PeerSilent;
import dev.huck.raft.api.admin.NodeEvent.RecoveryBegan;
import dev.huck.raft.api.admin.NodeEvent.RecoveryEnded;
import dev.huck.raft.api.admin.NodeEvent.RoleChanged;
import dev.huck.raft.api.admin.NodeEvent.SnapshotInstalled;
import dev.huck.raft.api.admin.NodeEvent.SnapshotSent;
import dev.huck.raft.api.admin.NodeEvent.SnapshotTaken;
import dev.huck.raft.api.admin.NodeEvent.SpaceBack;
import dev.huck.raft.api.admin.NodeEvent.SpaceLow;
import dev.huck.raft.api.admin.NodeEvent.StallBegan;
import dev.huck.raft.api.admin.NodeEvent.StallEnded;
import dev.huck.raft.api.admin.PastEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Describes a node's event in one sentence, for the status page. */
final class NodeEventFormatter {
    private static final Map<Class<? extends NodeEvent>, Function<NodeEvent, String>> TEXTS = Map.ofEntries(
            text(RoleChanged.class, NodeEventFormatter::role),
            text(
                    ConfigurationChanged.class,
                    e -> "The members are now "
                            + e.members().stream().map(each -> each.address()).collect(Collectors.joining(", "))),
            text(SnapshotTaken.class, e -> "Took a snapshot up to entry " + number(e.index())),
            text(SnapshotSent.class, e -> "Sent a snapshot to " + e.peer()),
            text(SnapshotInstalled.class, e -> "Installed a snapshot up to entry " + number(e.index())),
            text(StallBegan.class, e -> "The " + e.part() + " is stalled"),
            text(StallEnded.class, e -> "The " + e.part() + " works again after " + e.nanos() / 1_000_000 + " ms"),
            text(
                    RecoveryBegan.class,
                    e -> "May have lost entries (" + e.loss() + ") and is fetching them from the leader"),
            text(RecoveryEnded.class, e -> "Recovered all entries that may have been lost"),
            text(LogSetAside.class, e -> "Moved the damaged log to " + e.name() + ": " + e.damage()),
            text(
                    LogDamaged.class,
                    e -> "Found " + number(e.lost()) + " damaged entries and is fetching them again: " + e.damage()),
            text(LogMended.class, e -> "The log is complete again"),
            text(
                    SpaceLow.class,
                    e -> (e.full() ? "The disk is nearly full: " : "The data directory is large: ")
                            + mebibytes(e.used()) + " used, " + mebibytes(e.free()) + " free"),
            text(SpaceBack.class, e -> "There is enough disk space again: " + mebibytes(e.free()) + " free"),
            text(
                    MachineFailed.class,
                    e -> "The state machine failed at entry " + number(e.index()) + " and is being rebuilt"),
            text(
                    MachineRebuilt.class,
                    e -> "The state machine was rebuilt from a snapshot up to entry " + number(e.index())),
            text(
                    Diverged.class,
                    e -> "The state differs at entry " + number(e.index()) + " from that of "
                            + String.join(", ", e.others())),
            text(PeerSilent.class, e -> e.peer() + " is not responding"),
            text(PeerBack.class, e -> e.peer() + " is responding again"));

    private NodeEventFormatter() {}

    private static <T extends NodeEvent> Map.Entry<Class<? extends NodeEvent>, Function<NodeEvent, String>> text(
            Class<T> type, Function<T, String> text) {
        return Map.entry(type, event -> text.apply(type.cast(event)));
    }

    static String of(NodeEvent event) {
        Function<NodeEvent, String> text = TEXTS.get(event.getClass());
        return text == null ? event.toString() : text.apply(event);
    }

    /** Omits the changes of the configuration that leave the members as they were, such as a new version or a promotion. */
    static List<PastEvent> withoutRepetitions(List<PastEvent> events) {
        List<PastEvent> shown = new ArrayList<>();
        String members = "";
        for (PastEvent past : events) {
            if (past.event() instanceof ConfigurationChanged changed) {
                String before = members;
                members = of(changed);
                if (members.equals(before)) {
                    continue;
                }
            }
            shown.add(past);
        }
        return shown;
    }

    /** Whether an event may require action from an operator. */
    static boolean needsAttention(NodeEvent event) {
        return event instanceof StallBegan
                || event instanceof RecoveryBegan
                || event instanceof LogSetAside
                || event instanceof LogDamaged
                || event instanceof SpaceLow
                || event instanceof MachineFailed
                || event instanceof Diverged
                || event instanceof PeerSilent;
    }

    private static String role(RoleChanged event) {
        String term = " in term " + event.term();
        return switch (event.role()) {
            case LEADER -> "Became leader" + term;
            case CANDIDATE -> "Became a candidate" + term;
            case SHUTDOWN -> "Shutting down";
            case FOLLOWER, LEARNER ->
                event.leader().map(leader -> "Follows " + leader + term).orElse("Knows no leader" + term);
        };
    }

    private static String mebibytes(long bytes) {
        return number(bytes >> 20) + " MiB";
    }

    private static String number(long value) {
        return String.format(Locale.ENGLISH, "%,d", value);
    }
}
