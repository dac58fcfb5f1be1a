package dev.huck.log.tool;

import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.admin.ConfigurationInfo;
import dev.huck.raft.api.admin.MemberInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats the output of {@code huck-log info} as lines with a label and a value. */
final class DirectoryInfoFormatter {
    private final List<String> lines = new ArrayList<>();

    private DirectoryInfoFormatter() {}

    /** @param groups the other groups, each of which gets one line */
    static List<String> lines(
            NodeDirectory.Info info,
            Map<String, NodeDirectory.Info> groups,
            Optional<NodeDirectory.Coverage> coverage) {
        DirectoryInfoFormatter text = new DirectoryInfoFormatter();
        if (info.isBackup()) {
            text.line("backup", info.location());
            info.log().ifPresent(text::log);
            coverage.ifPresent(found -> text.line("complete", TerminalFormatter.of(found)));
        } else {
            text.line("directory", info.location());
            info.identity()
                    .ifPresentOrElse(identity -> text.identity(identity, info.members()), () -> text.line("node", "?"));
            info.log().ifPresentOrElse(text::log, () -> text.line("log", "none"));
        }
        for (NodeDirectory.Info.SnapshotFile snapshot : info.snapshots()) {
            text.line(
                    "snapshot",
                    "up to entry " + snapshot.index() + " of term " + snapshot.term() + ", "
                            + TerminalFormatter.of(snapshot.time()) + ", " + size(snapshot.bytes()) + ", "
                            + snapshot.name());
        }
        if (info.log().filter(log -> log.backend().equals("archive")).isEmpty()) {
            text.configuration(info.configuration(), info.members());
        }
        info.damages().forEach(damage -> text.line("damaged", TerminalFormatter.of(damage)));
        groups.forEach(text::group);
        return text.lines;
    }

    private void group(String name, NodeDirectory.Info info) {
        List<String> facts = new ArrayList<>();
        info.log()
                .filter(log -> log.last() > 0)
                .ifPresent(log -> facts.add("entries " + log.first() + " to " + log.last() + ", term " + log.term()));
        info.snapshots().stream()
                .mapToLong(NodeDirectory.Info.SnapshotFile::index)
                .max()
                .ifPresent(index -> facts.add("snapshot up to entry " + index));
        if (!info.members().isEmpty()) {
            facts.add("members "
                    + info.members().stream().map(MemberInfo::id).sorted().collect(Collectors.joining(" ")));
        }
        line("group", name + ": " + (facts.isEmpty() ? "no data" : String.join(", ", facts)));
        info.damages().forEach(damage -> line("damaged", "group " + name + ": " + TerminalFormatter.of(damage)));
    }

    private void line(String label, String value) {
        lines.add(String.format(Locale.ROOT, "%-14s %s", label, value));
    }

    private void identity(NodeDirectory.Info.Identity node, List<MemberInfo> members) {
        line("node", node.id() + " at " + node.address());
        line("store", Long.toHexString(node.storeId()) + ", incarnation " + node.incarnation());
        line("cluster", node.clusterId() == 0 ? "none yet" : Long.toHexString(node.clusterId()));
        line("term", Long.toString(node.term()));
        line("vote", vote(node.vote(), members));
        line("durability", node.durability().name().toLowerCase(Locale.ROOT));
        line("clean", node.clean() ? "yes" : "no");
        line("recovering", node.recovering());
    }

    private static String vote(long vote, List<MemberInfo> members) {
        String store = Long.toHexString(vote);
        return vote == 0
                ? "none in this term"
                : members.stream()
                        .filter(member -> member.storeId() == vote)
                        .map(member -> member.id() + " (store " + store + ")")
                        .findFirst()
                        .orElse("store " + store);
    }

    private void log(NodeDirectory.Info.Log log) {
        line("backend", log.backend());
        String entries = log.last() == 0 ? "no entries" : "entries " + log.first() + " to " + log.last();
        String time = log.time().map(last -> ", " + TerminalFormatter.of(last)).orElse("");
        line("log", entries + ", term " + log.term() + time + ", " + size(log.bytes()));
        if (log.lastBefore() > 0) {
            line("lost", "entries up to " + log.lastBefore() + " were damaged; the node gets them back when it runs");
        }
    }

    private void configuration(ConfigurationInfo configuration, List<MemberInfo> members) {
        if (members.isEmpty()) {
            line("configuration", "none");
            return;
        }
        String state = configuration.joint() ? ", joint" : configuration.planned() ? ", planned" : "";
        line("configuration", "of entry " + configuration.index() + state);
        for (MemberInfo member : members) {
            line(
                    "member",
                    member.id() + " at " + member.address() + ", "
                            + member.voting().name().toLowerCase(Locale.ROOT) + ", store "
                            + Long.toHexString(member.storeId()));
        }
    }

    private static String size(long bytes) {
        if (bytes < 1024) {
            return bytes + " bytes";
        }
        double size = bytes;
        int unit = 0;
        while (size >= 1024 && unit < 4) {
            size /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, "%.1f %cB", size, " KMGT".charAt(unit));
    }
}
