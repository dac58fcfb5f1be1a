package dev.huck.example.clone.migrate;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Makes the masters of Redis refuse writes. */
final class RedisFence implements SourceFence {
    /**
     * Redis refuses writes for as long as this setting exceeds its number of replicas. {@code CLIENT PAUSE} would time
     * out, and the source would then accept writes that are not copied.
     */
    private static final String FENCE_SETTING = "min-replicas-to-write";

    /**
     * This offset is added to the source's own value of the setting, so that a later attempt can recover the original
     * value.
     */
    private static final int FENCE_OFFSET = 1_000_000;

    /**
     * The releases in which the setting also stops scripts, and transactions that were queued earlier: 6.0.17 and later
     * 6.0, 6.2.7 and later 6.2, and all since 7.0. Release candidates of 7.0 report 6.9, and development builds of any
     * age report 255.
     */
    private static final Pattern FENCEABLE_VERSIONS =
            Pattern.compile("6\\.0\\.(1[7-9]|[2-9]\\d)|6\\.2\\.([7-9]|[1-9]\\d)|([7-9]|[1-9]\\d)\\.\\d+\\.\\d+");

    /** A server of the source, and its value of the setting before this attempt. */
    private record Fence(SourceRedis server, int found) {
        int original() {
            return found % FENCE_OFFSET;
        }

        String undo() {
            return "CONFIG SET " + FENCE_SETTING + " " + original();
        }
    }

    private final List<SourceRedis> servers;
    private final List<Fence> fences = new ArrayList<>();

    RedisFence(List<SourceRedis> servers) {
        this.servers = servers;
    }

    @Override
    public Optional<String> problem() {
        for (SourceRedis server : servers) {
            String version = server.version();
            if (!FENCEABLE_VERSIONS.matcher(version).matches()) {
                return Optional.of("--switch can't stop the writes of " + server + ", which reports "
                        + (version.isEmpty() ? "no version" : "version " + version) + ": only the releases of Redis"
                        + " since 6.0.17, 6.2.7 and 7.0 are known to apply " + FENCE_SETTING + " to scripts. Stop all"
                        + " clients that write, then use --finish");
            }
        }
        return Optional.empty();
    }

    @Override
    public boolean inspect(MigrationTargetClient target, MigrationProgressPrinter printer) {
        for (SourceRedis server : servers) {
            fences.add(new Fence(server, setting(server)));
            int otherReplicas = server.end().replicas() - 1;
            if (otherReplicas > 0) {
                printer.warn(server + " has " + MigrationProgressPrinter.count(otherReplicas, "other replica")
                        + ". A replica that is promoted accepts writes, and those writes are not copied: stop Sentinel or"
                        + " any other automatic failover, or stop the replicas");
            }
        }
        return fences.stream().anyMatch(fence -> fence.found() != fence.original());
    }

    private static int setting(SourceRedis server) {
        if (!server.end().isPrimary()) {
            throw new MigrationException(
                    server + " is a replica, so writes can't be stopped there: stop the writes yourself, wait until"
                            + " the replica has received all of them, then use --finish");
        }
        try {
            if (server.setting("min-replicas-max-lag").equals("0")) {
                throw new MigrationException(
                        "with min-replicas-max-lag 0, " + server + " can't be made to refuse writes");
            }
            return Integer.parseInt(server.setting(FENCE_SETTING));
        } catch (MigrationException e) {
            throw new MigrationException(e.getMessage() + ". Stop the writes yourself, then use --finish");
        }
    }

    @Override
    public void set(String target) {
        fences.forEach(fence -> fence.server().set(FENCE_SETTING, Integer.toString(FENCE_OFFSET + fence.original())));
    }

    @Override
    public boolean refusesReads() {
        return false;
    }

    @Override
    public boolean remove() {
        boolean isRemoved = true;
        for (Fence fence : fences) {
            try {
                fence.server().set(FENCE_SETTING, Integer.toString(fence.original()));
            } catch (MigrationException e) {
                isRemoved = false;
            }
        }
        return isRemoved;
    }

    @Override
    public String undo() {
        return fences.size() == 1
                ? fences.get(0).undo()
                : fences.stream()
                        .map(fence -> fence.undo() + " at " + fence.server())
                        .collect(Collectors.joining(", "));
    }

    @Override
    public boolean isDurable() {
        return false;
    }
}
