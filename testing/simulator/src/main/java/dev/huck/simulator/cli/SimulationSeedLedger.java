package dev.huck.simulator.cli;

import dev.huck.raft.core.node.RaftNode;
import dev.huck.raft.testkit.sim.Simulation;
import dev.huck.raft.testkit.sim.profile.SimulationRunSpec;
import dev.huck.runtime.node.AbstractNode;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * A file that records which seeds were run, with which code and outcome. It has one line per block of seeds, synced
 * before the next block starts, so a long run can be interrupted at any time and continued. Only one process at a time
 * can have the file open.
 */
final class SimulationSeedLedger implements AutoCloseable {
    /** The number of seeds per line of the ledger. */
    static final int SEEDS_PER_BLOCK = 500;

    /** Maximum number of fresh seeds chosen at once. */
    static final int MAX_FRESH_SEEDS = 1_000_000;

    private static final Pattern LINE = Pattern.compile(
            "from=(-?\\d+) seeds=(\\d+) violations=(\\d+) events=(\\d+) seconds=\\S+ hash=\\S+ code=\\S+ failed=\\S+"
                    + " runs=(.*)");

    private final ResumableRunLedgerFile file;
    /** The options of the runs, without the seed. */
    private final String runOptions;

    private final String code;
    private final List<SeedBlock> blocks = new ArrayList<>();

    private record SeedBlock(long from, long seeds, long violations, long events) {}

    private SimulationSeedLedger(ResumableRunLedgerFile file, String runOptions) throws IOException {
        this.file = file;
        this.runOptions = runOptions;
        this.code = code();
    }

    /**
     * Opens or creates a ledger.
     *
     * @param spec the options of the runs; the seed does not matter
     * @throws IOException if the file cannot be opened, is open in another process, or is not a ledger
     */
    static SimulationSeedLedger open(Path file, SimulationRunSpec spec) throws IOException {
        return open(file, ResumableRunLedgerFile.open(file), spec);
    }

    /** Like {@link #open(Path, SimulationRunSpec)}, but waits while another process has the ledger open. */
    static SimulationSeedLedger await(Path file, SimulationRunSpec spec) throws IOException {
        return open(file, ResumableRunLedgerFile.await(file), spec);
    }

    /** Returns the path of the user's ledger, which all checkouts on this computer share. Creates its directory. */
    static Path ofUser() throws IOException {
        String state = System.getenv("XDG_STATE_HOME");
        Path folder = state == null || state.isEmpty()
                ? Path.of(System.getProperty("user.home"), ".local", "state")
                : Path.of(state);
        return Files.createDirectories(folder.resolve("huck")).resolve("seeds.txt");
    }

    private static SimulationSeedLedger open(Path file, ResumableRunLedgerFile lines, SimulationRunSpec spec)
            throws IOException {
        SimulationSeedLedger ledger =
                new SimulationSeedLedger(lines, spec.toString().replaceFirst("--seed -?\\d+ ?", ""));
        for (String line : lines.lines()) {
            Matcher matcher = LINE.matcher(line);
            if (!matcher.matches()) {
                ledger.close();
                throw new IOException(file + " is not a ledger: unexpected line '" + line + "'");
            }
            if (matcher.group(5).equals(ledger.runOptions)) {
                ledger.blocks.add(new SeedBlock(
                        Long.parseLong(matcher.group(1)),
                        Long.parseLong(matcher.group(2)),
                        Long.parseLong(matcher.group(3)),
                        Long.parseLong(matcher.group(4))));
            }
        }
        return ledger;
    }

    /**
     * Chooses {@link #MAX_FRESH_SEEDS} consecutive seeds and returns the first. None of these seeds is in this ledger, and
     * almost certainly none was run anywhere else, because there are 10^12 such ranges.
     *
     * @param random must be seeded differently for every user
     */
    long fresh(RandomGenerator random) {
        while (true) {
            long first = (1 + random.nextLong(1_000_000_000_000L)) * MAX_FRESH_SEEDS;
            if (blocks.stream()
                    .noneMatch(block -> block.from < first + MAX_FRESH_SEEDS && first < block.from + block.seeds)) {
                return first;
            }
        }
    }

    /** Returns the first seed at or after the given one that was not run yet. */
    long next(long from) {
        long next = from;
        boolean moved = true;
        while (moved) {
            moved = false;
            for (SeedBlock block : blocks) {
                if (block.from <= next && next < block.from + block.seeds) {
                    next = block.from + block.seeds;
                    moved = true;
                }
            }
        }
        return next;
    }

    /** Records a completed block of seeds. The record is durable when this method returns. */
    void add(SimulationSeedResults outcomes, long from, int count, double seconds) throws IOException {
        SimulationSeedResults block = outcomes.part(from, count);
        List<String> failed = block.failed();
        String line = String.format(
                Locale.ROOT,
                "from=%d seeds=%d violations=%d events=%d seconds=%.1f hash=%016x code=%s failed=%s runs=%s",
                from,
                count,
                block.violations(),
                block.events(),
                seconds,
                block.hash(),
                code,
                failed.isEmpty() ? "none" : String.join(",", failed),
                runOptions);
        file.add(line);
        blocks.add(new SeedBlock(from, count, block.violations(), block.events()));
    }

    /** The totals of all recorded runs with these options. */
    String summary() {
        return String.format(
                Locale.ROOT,
                "%d seeds, %d events, %d violations in total",
                blocks.stream().mapToLong(SeedBlock::seeds).sum(),
                blocks.stream().mapToLong(SeedBlock::events).sum(),
                blocks.stream().mapToLong(SeedBlock::violations).sum());
    }

    /** A checksum of the engine's and the simulator's code. */
    private static String code() throws IOException {
        CRC32C checksum = new CRC32C();
        for (Class<?> part : List.of(RaftNode.class, AbstractNode.class, Simulation.class)) {
            try {
                Path place = Path.of(
                        part.getProtectionDomain().getCodeSource().getLocation().toURI());
                if (!Files.isRegularFile(place)) {
                    return "unpacked";
                }
                checksum.update(Files.readAllBytes(place));
            } catch (URISyntaxException e) {
                throw new IOException(e);
            }
        }
        return String.format(Locale.ROOT, "%08x", checksum.getValue());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
