package dev.huck.bench.peers;

import com.google.gson.Gson;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The main class of a benchmarked node's process. It answers requests from standard input, one per line, and exits when
 * the input ends.
 */
final class PeerProcessMain {
    static final String OPEN = "open";
    static final String LEADS = "leads";
    static final String RAISE_TIMEOUTS = "raise-timeouts";
    static final String SUM = "sum";
    static final String LOAD = "load";

    private PeerProcessMain() {}

    /** Runs a node. The arguments are the setup as JSON, the node's index, its two folders, and the ports of all nodes. */
    @SuppressWarnings({"CatchAndPrintStackTrace", "SystemOut"})
    public static void main(String[] arguments) {
        PrintStream answers = System.out;
        System.setOut(System.err); // Keeps the libraries' own output out of the answers.
        List<Integer> ports =
                Arrays.stream(arguments).skip(4).map(Integer::valueOf).toList();
        BenchmarkedNodeConfig config = new BenchmarkedNodeConfig(
                new Gson().fromJson(arguments[0], LibrarySetup.class),
                Integer.parseInt(arguments[1]),
                ports,
                Path.of(arguments[2]),
                Path.of(arguments[3]));
        try {
            Files.createDirectories(config.folder());
            answer(answers, config);
        } catch (Throwable e) {
            e.printStackTrace();
        }
        Runtime.getRuntime().halt(0); // Exits even if the library has left threads running.
    }

    private static void answer(PrintStream answers, BenchmarkedNodeConfig config) throws IOException {
        ReplicatedCounter sum = new ReplicatedCounter();
        BenchmarkedRaftNode peer = config.setup().library().open(config, sum);
        answers.println(OPEN);
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String request = requests.readLine(); request != null; request = requests.readLine()) {
            answers.println(answer(request.split(" "), peer, sum));
        }
    }

    private static Object answer(String[] request, BenchmarkedRaftNode peer, ReplicatedCounter sum) {
        return switch (request[0]) {
            case LEADS -> peer.isLeader();
            case RAISE_TIMEOUTS -> {
                peer.raiseTimeouts();
                yield true;
            }
            case SUM -> sum.get();
            case LOAD ->
                new Gson()
                        .toJson(new InProcessLoadGenerator(peer, Integer.parseInt(request[1]))
                                .run(TimeUnit.MILLISECONDS.toNanos(Long.parseLong(request[2]))));
            default -> throw new IllegalArgumentException(request[0]);
        };
    }
}
