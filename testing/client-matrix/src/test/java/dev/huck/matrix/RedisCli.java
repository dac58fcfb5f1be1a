package dev.huck.matrix;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The ways in which people use redis-cli. */
final class RedisCli {
    private final @Nullable Login login;

    /** With TLS and as a user, unless there is no login. */
    RedisCli(@Nullable Login login) {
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

    /** A process for each command, with options. */
    Pusher oneShot(String key, String node, String... options) {
        return number -> {
            List<String> command = command(node, options);
            command.addAll(List.of("RPUSH", key, "" + number));
            expect(run(command, ""), "\\d+");
        };
    }

    /** A process for each load of one command. */
    Pusher pipe(String key, String node) {
        return number -> expect(
                run(command(node, "--pipe"), "RPUSH " + key + " " + number + "\r\n"), "(?s).*errors: 0, replies: 1");
    }

    /** A process for each time that it lists all keys. */
    Pusher scan(String node) {
        return reading(number -> expect(run(command(node, "--scan"), ""), "(?s)(\\S+\\s*)*"));
    }

    /** One process, which asks once a second. */
    Pusher stat(String node) throws IOException {
        // It would keep its lines until there are 4 KB of them.
        List<String> command = new ArrayList<>(List.of("stdbuf", "-oL"));
        command.addAll(command(node, "--stat"));
        Talk talk = new Talk(command);
        return new Pusher() {
            @Override
            public void push(long number) throws IOException {
                String line = talk.line();
                while (line.startsWith("---") || line.startsWith("keys")) {
                    line = talk.line();
                }
                expect(line.strip(), "\\d+ .*");
            }

            @Override
            public boolean writes() {
                return false;
            }

            @Override
            public void close() {
                talk.close();
            }
        };
    }

    /** One process, to which commands are typed. */
    Pusher interactive(String key, String node) throws IOException {
        Talk talk = new Talk(command(node));
        return new Pusher() {
            @Override
            public void push(long number) throws IOException {
                talk.say("RPUSH " + key + " " + number);
                expect(talk.line(), "\\d+");
            }

            @Override
            public void close() {
                talk.close();
            }
        };
    }

    private static Pusher reading(Pusher work) {
        return new Pusher() {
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

    private static void expect(String reply, String pattern) throws IOException {
        if (!reply.matches(pattern)) {
            throw new IOException(reply);
        }
    }

    private static String run(List<String> command, String input) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (Writer in = process.outputWriter(StandardCharsets.UTF_8)) {
            in.write(input);
        }
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return out.strip();
    }

    private static final class Talk {
        private final Process process;
        private final Writer in;
        private final BufferedReader out;

        Talk(List<String> command) throws IOException {
            process = new ProcessBuilder(command).redirectErrorStream(true).start();
            in = process.outputWriter(StandardCharsets.UTF_8);
            out = process.inputReader(StandardCharsets.UTF_8);
        }

        void say(String line) throws IOException {
            in.write(line + "\n");
            in.flush();
        }

        /** The next line that says something. */
        String line() throws IOException {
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
