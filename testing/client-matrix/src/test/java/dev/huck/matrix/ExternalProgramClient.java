package dev.huck.matrix;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Redis client in an external program, which reads numbers from its input, pushes each, and prints {@code ok N} or
 * {@code error N REASON}.
 */
final class ExternalProgramClient implements ListPushClient {
    private final Process process;
    private final Writer in;
    private final BufferedReader out;
    private final StringBuilder complaints = new StringBuilder();

    ExternalProgramClient(List<String> command, @Nullable ClientCredentials login) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        if (login != null) {
            builder.environment().put("MATRIX_CA", "" + login.authority());
            builder.environment().put("MATRIX_USER", login.user());
            builder.environment().put("MATRIX_PASSWORD", login.password());
        }
        process = builder.start();
        in = process.outputWriter(StandardCharsets.UTF_8);
        out = process.inputReader(StandardCharsets.UTF_8);
    }

    @Override
    public void push(long number) throws IOException {
        in.write(number + "\n");
        in.flush();
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            if (line.equals("ok " + number)) {
                return;
            }
            String error = "error " + number + " ";
            if (line.startsWith(error)) {
                throw new IOException(line.substring(error.length()));
            }
            synchronized (complaints) {
                complaints.append(line).append('\n');
            }
        }
        throw new IOException("the program has ended");
    }

    @Override
    public String takeWarnings() {
        synchronized (complaints) {
            String all = complaints.toString();
            complaints.setLength(0);
            return all;
        }
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
