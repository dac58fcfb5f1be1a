package dev.huck.bench.peers;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Option;

/** The settings of the libraries, mostly those that their manuals leave to a trial. Several values of an option are all measured. */
final class LibraryTuningOptions {
    @Option(
            names = "--aeron-idle",
            paramLabel = "NAME",
            split = ",",
            description = "Aeron's idle strategies: backoff, yield, sleep, spin (default: ${DEFAULT-VALUE})")
    private List<AeronIdleStrategy> idleStrategies = List.of(BenchmarkedAeronNode.DEFAULT_IDLE);

    @Option(
            names = "--aeron-threading",
            paramLabel = "NAME",
            split = ",",
            description = "Aeron's threading modes: dedicated, shared_network, shared (default: ${DEFAULT-VALUE})")
    private List<AeronThreadingMode> threadingModes = List.of(BenchmarkedAeronNode.DEFAULT_THREADING);

    @Option(
            names = "--sofajraft-batch",
            paramLabel = "N",
            split = ",",
            description = "values of SOFAJRaft's applyBatch (default: ${DEFAULT-VALUE})")
    private List<Integer> batches = List.of(BenchmarkedSofaJRaftNode.DEFAULT_BATCH);

    @Option(names = "--typed", description = "call Huck through the proxy of a typed service, in its session")
    private boolean isTyped;

    /** Returns a setup for each combination of a library's chosen settings. */
    List<LibrarySetup> setups(BenchmarkedRaftLibrary library) {
        List<Map<String, String>> settings = new ArrayList<>();
        if (library == BenchmarkedRaftLibrary.AERON) {
            threadingModes.forEach(threading -> idleStrategies.forEach(idle -> settings.add(
                    Map.of(BenchmarkedAeronNode.THREADING, name(threading), BenchmarkedAeronNode.IDLE, name(idle)))));
        } else if (library == BenchmarkedRaftLibrary.SOFAJRAFT) {
            batches.forEach(batch -> settings.add(Map.of(BenchmarkedSofaJRaftNode.BATCH, batch.toString())));
        } else {
            settings.add(library.isHuck() && isTyped ? BenchmarkedHuckNode.TYPED : Map.of());
        }
        return settings.stream().map(each -> new LibrarySetup(library, each)).toList();
    }

    private static String name(Enum<?> choice) {
        return choice.name().toLowerCase(Locale.ROOT);
    }
}
