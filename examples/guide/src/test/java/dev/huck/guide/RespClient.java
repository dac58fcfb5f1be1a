package dev.huck.guide;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.testkit.transport.ProtocolClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.List;

/** A client for the tests of the {@link SocketTransport}. It understands replies that are a number or one line of text. */
final class RespClient implements ProtocolClient {
    private final Socket socket;
    private final BufferedReader in;

    RespClient(String address) throws IOException {
        int colon = address.lastIndexOf(':');
        socket = new Socket(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
        socket.setSoTimeout(30_000);
        in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    @Override
    public void send(List<Command> commands) throws IOException {
        RespReplies encoded = new RespReplies();
        for (Command command : commands) {
            encoded.array(1 + command.count());
            encoded.text(command.typedName());
            for (int i = 0; i < command.count(); i++) {
                encoded.bulk(command.bytes(i));
            }
        }
        encoded.writeTo(socket.getOutputStream());
    }

    @Override
    public Result receive() throws IOException {
        String line = in.readLine();
        return switch (line == null || line.isEmpty() ? '?' : line.charAt(0)) {
            case '+' -> new Result.Simple(line.substring(1));
            case '-' -> new Result.Error(line.substring(1));
            case ':' -> new Result.Int(Long.parseLong(line.substring(1)));
            case '$' -> new Result.Bulk(in.readLine().getBytes(UTF_8));
            default -> throw new IOException("no reply: " + line);
        };
    }

    Result call(String name, Object... arguments) throws IOException {
        send(List.of(Command.of(name, arguments)));
        return receive();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
