package dev.huck.json;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.zone.ZoneRulesProvider;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** The time zones that all nodes know, even if their JDKs differ. A node can't apply a write with another zone. */
final class PortableZones {
    private static final Set<String> REGIONS = readRegions();

    private PortableZones() {}

    private static Set<String> readRegions() {
        try (InputStream in = Objects.requireNonNull(PortableZones.class.getResourceAsStream("time-zones.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .flatMap(line -> Arrays.stream(line.split(" ")))
                    .collect(Collectors.toUnmodifiableSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Throws {@link IllegalArgumentException} unless a zone is an offset, or a region that all nodes know. */
    static void check(ZoneId zone) {
        if (!REGIONS.contains(zone.getId())
                && ZoneRulesProvider.getAvailableZoneIds().contains(zone.getId())) {
            throw new IllegalArgumentException("it has the time zone " + zone
                    + ", which not every JDK knows: use an offset, or a zone of the time zone database 2022g");
        }
    }
}
