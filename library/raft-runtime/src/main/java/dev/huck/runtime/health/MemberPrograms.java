package dev.huck.runtime.health;

import dev.huck.raft.api.Groups;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.VersionStatus;
import dev.huck.runtime.process.VersionHold.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Compares the programs that the members have reported in one poll. */
final class MemberPrograms {
    private final NodeStatus status;
    private final Set<String> responding;

    /** By the id of their node. */
    private final SortedMap<String, ProgramReport> programs = new TreeMap<>();

    MemberPrograms(Poll poll) {
        this.status = poll.status;
        this.responding = new TreeSet<>();
        poll.replies.forEach((id, report) -> {
            responding.add(id);
            ProgramReport program = report.program();
            if (program != null) {
                programs.put(id, program);
            }
        });
    }

    List<MemberInfo> members() {
        return status.members();
    }

    /** Returns null for a member that does not respond, or is still starting. */
    @Nullable
    ProgramReport of(MemberInfo member) {
        return programs.get(member.id());
    }

    VersionStatus status() {
        if (members().isEmpty()) {
            return VersionStatus.UNKNOWN;
        }
        int machine = Integer.MAX_VALUE;
        int protocol = Integer.MAX_VALUE;
        for (MemberInfo member : members()) {
            ProgramReport program = of(member);
            ProgramReport.Kind kind = program == null ? null : program.kinds().get(Groups.DEFAULT);
            machine = Math.min(machine, kind == null ? member.machine().newest() : kind.newest());
            protocol = Math.min(protocol, program == null ? member.protocol().newest() : program.protocol());
        }
        List<String> heldBy = new ArrayList<>();
        Set<String> behind = new TreeSet<>();
        programs.forEach((id, program) -> {
            if (program.hold() != Reason.NONE) {
                heldBy.add(id);
            }
            behind.addAll(program.groupsBehind());
        });
        return new VersionStatus(
                status.configuration().machine(),
                machine,
                status.configuration().protocol(),
                protocol,
                heldBy,
                List.copyOf(behind));
    }

    /** Returns, for each kind, the newest version that any group of that kind uses. */
    Map<String, Integer> versionsInUse() {
        Map<String, Integer> inUse = new TreeMap<>();
        programs.values()
                .forEach(
                        program -> program.kinds().forEach((name, kind) -> inUse.merge(name, kind.inUse(), Math::max)));
        return inUse;
    }

    /** Returns why the versions can't be raised now, and what to do; null if they can. */
    @Nullable
    String objectionToRaising() {
        if (members().isEmpty()) {
            return "this node does not know the cluster's members yet; try again";
        }
        List<String> objections = new ArrayList<>();
        for (MemberInfo member : members()) {
            String objection = objectionOf(member);
            if (objection != null) {
                objections.add("node " + member.id() + " " + objection);
            }
        }
        return objections.isEmpty() ? difference() : String.join("; ", objections);
    }

    private @Nullable String objectionOf(MemberInfo member) {
        ProgramReport program = of(member);
        if (!responding.contains(member.id())) {
            return "does not respond: start it, or remove it";
        } else if (program == null) {
            return "has not described its program yet: try again";
        } else if (program.hold() == Reason.PROTOCOL_MAX) {
            return "has the option --protocol-max: restart it without that option";
        }
        return null;
    }

    /** Returns the ids of the nodes that have not replayed their logs, and so may still refuse their program. */
    List<String> replaying() {
        return programs.entrySet().stream()
                .filter(each -> !each.getValue().hasReplayed()
                        || !each.getValue().kinds().containsKey(Groups.DEFAULT))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Describes the first difference between the programs; null if there is none. */
    private @Nullable String difference() {
        for (String name : versionsInUse().keySet()) {
            String of = name.equals(Groups.DEFAULT) ? "" : " of the kind '" + name + "'";
            Map<Integer, List<String>> byVersion = nodesBy(name, (program, kind) -> kind.newest());
            if (byVersion.size() > 1) {
                return olderNodes(byVersion, "version", of);
            }
            Map<Integer, List<String>> bySchema = nodesBy(name, (program, kind) -> kind.schemaHash());
            if (bySchema.size() > 1) {
                return "the nodes have different schemas" + of + " ("
                        + bySchema.values().stream()
                                .map(ids -> String.join(", ", ids))
                                .sorted()
                                .collect(Collectors.joining(" versus "))
                        + "): start the same program on all";
            }
        }
        Map<Integer, List<String>> byProtocol = nodesBy(Groups.DEFAULT, (program, kind) -> program.protocol());
        return byProtocol.size() > 1 ? olderNodes(byProtocol, "protocol", "") : null;
    }

    /** Groups the nodes that run a kind by a number, in ascending order. */
    private Map<Integer, List<String>> nodesBy(
            String kindName, BiFunction<ProgramReport, ProgramReport.Kind, Integer> number) {
        Map<Integer, List<String>> nodes = new TreeMap<>();
        programs.forEach((id, program) -> {
            ProgramReport.Kind kind = program.kinds().get(kindName);
            if (kind != null) {
                nodes.computeIfAbsent(number.apply(program, kind), any -> new ArrayList<>())
                        .add(id);
            }
        });
        return nodes;
    }

    private static String olderNodes(Map<Integer, List<String>> byVersion, String what, String of) {
        List<String> older = byVersion.values().stream()
                .limit(byVersion.size() - 1L)
                .flatMap(List::stream)
                .toList();
        int newest = byVersion.keySet().stream().reduce(0, Math::max);
        return "the program of " + String.join(", ", older) + " lacks " + what + " " + newest + of
                + ": upgrade all nodes first";
    }
}
