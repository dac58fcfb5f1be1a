package dev.huck.matrix;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates test clients for the different ways of using redis-cli. */
final class RedisCliProcessClientFactory {
    private final @Nullable ClientCredentials login;

    /** Creates a factory whose clients use TLS and authenticate, unless the credentials are null. */
    RedisCliProcessClientFactory(@Nullable ClientCredentials login) {
        this.login = login;
    }

    private List<String> command(String node, String... more) {
        List<String> command = new ArrayList<>(List.of("redis-cli", "-p", node.substring(node.indexOf(':') + 1)));
        if (login != null) {
            command.addAll(List.of("--tls", "--cacert", "" + login.authority()));
            command.addAll(List.of("--user", login.user(), "--pass", login.password(), "--no-auth-warning"));
        }
        command.addAll(List.of(more));
        return command;
    }

    /** Returns a client that starts a new redis-cli process with these options for each command. */
    ListPushClient oneShot(String key, String node, String... options) {
        return number -> {
            List<String> command = command(node, options);
            command.addAll(List.of("RPUSH", key, "" + number));
            expect(run(command, ""), "\\d+");
        };
    }

    /** Returns a client that starts a new {@code redis-cli --pipe} process for each command. */
    ListPushClient pipe(String key, String node) {
        return number -> expect(
                run(command(node, "--pipe"), "RPUSH " + key + " " + number + "\r\n"), "(?s).*errors: 0, replies: 1");
    }

    /** Returns a read-only client that lists all keys with a new {@code redis-cli --scan} process each time. */
    ListPushClient scan(String node) {
        return readOnly(number -> expect(run(command(node, "--scan"), ""), "(?s)(\\S+\\s*)*"));
    }

    /** Returns a read-only client that follows one {@code redis-cli --stat} process, which polls once a second. */
    ListPushClient stat(String node) throws IOException {
        // Without line buffering, redis-cli would hold back its output until it has 4 KB.
        List<String> command = new ArrayList<>(List.of("stdbuf", "-oL"));
        command.addAll(command(node, "--stat"));
        CliProcess cli = new CliProcess(command);
        return new ListPushClient() {
            @Override
            public void push(long number) throws IOException {
                String line = cli.readLine();
                while (line.startsWith("---") || line.startsWith("keys")) {
                    line = cli.readLine();
                }
                expect(line.strip(), "\\d+ .*");
            }

            @Override
            public boolean writes() {
                return false;
            }

            @Override
            public void close() {
                cli.close();
            }
        };
    }

    /** Returns a client that types all commands into one interactive redis-cli process. */
    ListPushClient interactive(String key, String node) throws IOException {
        CliProcess cli = new CliProcess(command(node));
        return new ListPushClient() {
            @Override
            public void push(long number) throws IOException {
                cli.writeLine("RPUSH " + key + " " + number);
                expect(cli.readLine(), "\\d+");
            }

            @Override
            public void close() {
                cli.close();
            }
        };
    }

    private static ListPushClient readOnly(ListPushClient work) {
        return new ListPushClient() {
            @Override
            public void push(long number) throws Exception {
                work.push(number);
            }

            @Override
            public boolean writes() {
                return false;
            }
        };
    }

    static void expect(String reply, String pattern) throws IOException {
        if (!reply.matches(pattern)) {
            throw new IOException(reply);
        }
    }

    static String run(List<String> command, String input) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (Writer in = process.outputWriter(StandardCharsets.UTF_8)) {
            in.write(input);
        }
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return out.strip();
    }

    static final class CliProcess {
        private final Process process;
        private final Writer in;
        private final BufferedReader out;

        CliProcess(List<String> command) throws IOException {
            process = new ProcessBuilder(command).redirectErrorStream(true).start();
            in = process.outputWriter(StandardCharsets.UTF_8);
            out = process.inputReader(StandardCharsets.UTF_8);
        }

        void writeLine(String line) throws IOException {
            in.write(line + "\n");
            in.flush();
        }

        /** Returns the next non-blank line of output. */
        String readLine() throws IOException {
            String line = out.readLine();
            while (line != null && line.isBlank()) {
                line = out.readLine();
            }
            if (line == null) {
                throw new IOException("redis-cli has ended");
            }
            return line;
        }

        void close() {
            process.destroy();
            process.onExit().join();
        }
    }
}
