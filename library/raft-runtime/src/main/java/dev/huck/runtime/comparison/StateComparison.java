package dev.huck.runtime.comparison;

import dev.huck.raft.api.StateChecksum;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.engine.StateDivergence;
import dev.huck.runtime.message.DigestMessage.ChecksumReply;
import dev.huck.runtime.message.DigestMessage.ChecksumReply.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** One replica's view of the members' checksums at one log index. */
final class StateComparison {
    /** How long to wait for a member that is silent or has not applied the entry. A member that computes is awaited longer. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final long self;
    private final long index;
    private final long digest;
    private final Configuration configuration;

    /** By store id. */
    private final Map<Long, StateChecksum> checksums = new TreeMap<>();

    /**
     * The checksums of members whose writes have had other results. Nobody is blamed for them here: the {@link DivergenceDetector}
     * finds the exact entry, and a member may only have run a command that is about to be dropped.
     */
    private final Map<Long, StateChecksum> withOtherResults = new TreeMap<>();

    /** The other members that may still send a checksum, each with the time until which it is awaited. */
    private final Map<Long, Long> deadlines = new TreeMap<>();

    private final BiFunction<StateChecksum, StateChecksum, Optional<String>> locator;

    /** What the locator has found, by the other member's store id. */
    private final Map<Long, String> places = new TreeMap<>();

    private Progress progress = Progress.COMPUTING;

    /**
     * @param digest this replica's digest of entries and results at that index
     * @param configuration the members at that index
     * @param locator see {@link dev.huck.raft.api.SchemaAware#locateDifference}
     */
    StateComparison(
            long self,
            long index,
            long digest,
            Configuration configuration,
            long now,
            BiFunction<StateChecksum, StateChecksum, Optional<String>> locator) {
        this.locator = locator;
        this.self = self;
        this.index = index;
        this.digest = digest;
        this.configuration = configuration;
        otherMembers().forEach(member -> deadlines.put(member, now + TIMEOUT_NANOS));
    }

    long index() {
        return index;
    }

    List<Long> otherMembers() {
        return configuration.members().stream()
                .map(Member::storeId)
                .filter(member -> member != self)
                .toList();
    }

    /** @param checksum null if this replica could not compute its checksum */
    void setOwn(@Nullable StateChecksum checksum, long now) {
        progress = checksum == null ? Progress.UNAVAILABLE : Progress.DONE;
        if (checksum == null) {
            deadlines.clear();
        } else {
            checksums.put(self, checksum);
            deadlines.replaceAll((member, deadline) -> now + TIMEOUT_NANOS);
        }
    }

    ChecksumReply ownReply() {
        StateChecksum own = checksums.get(self);
        return own == null
                ? new ChecksumReply(self, index, progress)
                : new ChecksumReply(self, index, progress, digest, own.values());
    }

    /** Takes note of a member's reply about this index, and returns whether the reply may change the outcome. */
    boolean add(ChecksumReply reply, long now) {
        long member = reply.storeId();
        if (member == self || configuration.member(member) == null || checksums.containsKey(member)) {
            return false;
        }
        if (reply.progress() == Progress.COMPUTING) {
            deadlines.replace(member, now + TIMEOUT_NANOS);
        }
        if (reply.progress() == Progress.COMPUTING || reply.progress() == Progress.BEHIND) {
            return false;
        }
        boolean isDone = reply.progress() == Progress.DONE;
        if (isDone) {
            (reply.digest() == digest ? checksums : withOtherResults)
                    .put(member, StateChecksum.fromValues(reply.parts()));
        }
        return deadlines.remove(member) != null || isDone;
    }

    /** Gives up the members whose time has passed, and returns the others. */
    Set<Long> awaitedMembers(long now) {
        deadlines.values().removeIf(deadline -> now - deadline >= 0);
        return new TreeSet<>(deadlines.keySet());
    }

    /** Whether this replica has finished its checksum, and awaits no other. A late checksum may still be added. */
    boolean isComplete() {
        return progress != Progress.COMPUTING && deadlines.isEmpty();
    }

    /** Returns the members whose state equals this replica's, including this replica unless it has no checksum. */
    Set<Long> equalMembers() {
        Set<Long> equal = new TreeSet<>();
        if (checksums.containsKey(self)) {
            checksums.keySet().stream().filter(member -> agree(self, member)).forEach(equal::add);
        }
        return equal;
    }

    /** Returns the members without a checksum. */
    List<Long> missingMembers() {
        return configuration.members().stream()
                .map(Member::storeId)
                .filter(member -> !checksums.containsKey(member) && !withOtherResults.containsKey(member))
                .toList();
    }

    /** Whether this replica was found equal to another member, or else enough members took part to judge it. */
    boolean isConclusive() {
        StateDivergence divergence = divergence();
        return divergence == null
                ? equalMembers().size() > 1
                : divergence.outlier() != 0 || missingMembers().isEmpty();
    }

    /** Like {@link #divergence}, but also counts the members whose writes have had other results. */
    @Nullable
    StateDivergence anyDivergence() {
        StateDivergence divergence = divergence();
        StateChecksum own = checksums.get(self);
        if (divergence != null || own == null) {
            return divergence;
        }
        return withOtherResults.entrySet().stream()
                .flatMap(other -> own.firstDifference(other.getValue()).stream()
                        .map(part -> new StateDivergence(index, false, 0, Set.of(other.getKey()), part)))
                .findFirst()
                .orElse(null);
    }

    /** Returns how this replica differs from members with the same results; null if it differs from none. */
    @Nullable
    StateDivergence divergence() {
        Set<Long> others = new TreeSet<>(checksums.keySet());
        others.removeAll(equalMembers());
        if (others.isEmpty() || !checksums.containsKey(self)) {
            return null;
        }
        long other = others.iterator().next();
        String part = difference(self, other).orElseThrow() + places.computeIfAbsent(other, this::locate);
        return new StateDivergence(index, false, findOutlier(), others, part);
    }

    private long findOutlier() {
        List<Set<Long>> groups = new ArrayList<>();
        for (long member : checksums.keySet()) {
            Set<Long> group = groups.stream()
                    .filter(each -> each.stream().allMatch(other -> agree(member, other)))
                    .findFirst()
                    .orElse(null);
            if (group == null) {
                group = new TreeSet<>();
                groups.add(group);
            }
            group.add(member);
        }
        // A member whose program lacks the differing part agrees with both sides, and so can't decide between them.
        return Outlier.among(groups, configuration, self, this::agree);
    }

    private String locate(long other) {
        return locator.apply(checksums.get(self), checksums.get(other))
                .map(place -> ", such as at the " + place)
                .orElse("");
    }

    private boolean agree(long one, long other) {
        return difference(one, other).isEmpty();
    }

    private Optional<String> difference(long one, long other) {
        return Objects.requireNonNull(checksums.get(one)).firstDifference(Objects.requireNonNull(checksums.get(other)));
    }
}
