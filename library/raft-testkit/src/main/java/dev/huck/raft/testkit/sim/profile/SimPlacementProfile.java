package dev.huck.raft.testkit.sim.profile;

import dev.huck.raft.testkit.sim.world.SimRandom;
import java.util.List;
import java.util.stream.Stream;

/**
 * The zones and priorities of a run with groups. The hosts take their values from the lists in turn.
 *
 * @param zones an empty name is no zone
 * @param createsGroups false in the few runs that test priorities with the default group alone
 * @param hasLongOutage whether a zone is lost after healing, for so long that its voters are replaced
 */
public record SimPlacementProfile(
        List<String> zones, List<Integer> priorities, boolean createsGroups, boolean hasLongOutage) {
    /** No zones, and equal priorities. */
    public static final SimPlacementProfile NONE = new SimPlacementProfile(List.of(""), List.of(1), true, false);

    /** Chooses zones in half of the runs, usually three even ones, and priorities in a third. */
    public static SimPlacementProfile draw(SimRandom random, int hosts) {
        List<String> zones = switch (random.nextInt(6)) {
            case 0, 1 -> List.of("a", "b", "c");
            case 2 ->
                Stream.generate(() -> random.pick(List.of("", "a", "a", "b", "b", "c", "d")))
                        .limit(hosts)
                        .toList();
            default -> NONE.zones;
        };
        boolean hasPriorities = random.chance(0.35);
        List<Integer> priorities = hasPriorities
                ? Stream.generate(() -> random.nextInt(4)).limit(hosts).toList()
                : NONE.priorities;
        return new SimPlacementProfile(zones, priorities, !hasPriorities || random.chance(0.8), random.chance(0.1));
    }

    /** Returns the zone of the host with a number; empty for none. */
    public String zone(int host) {
        return zones.get(host % zones.size());
    }

    public int priority(int host) {
        return priorities.get(host % priorities.size());
    }

    public boolean hasZones() {
        return zones.stream().anyMatch(zone -> !zone.isEmpty());
    }
}
