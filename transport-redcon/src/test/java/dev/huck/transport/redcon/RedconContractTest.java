package dev.huck.transport.redcon;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.spi.TransportProvider;
import dev.huck.raft.testkit.transport.ProtocolClient;
import dev.huck.raft.testkit.transport.TransportContract;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.Optional;

/** Runs the testkit's transport contract against the redcon transport. */
class RedconContractTest extends TransportContract {

    @Override
    protected TransportProvider provider() {
        return new RedconProvider();
    }

    @Override
    protected Optional<ProtocolClient> client(String address) throws IOException {
        RawSocketClient wire = new RawSocketClient(address);
        return Optional.of(new ProtocolClient() {
            @Override
            public void send(List<Command> commands) throws IOException {
                StringBuilder text = new StringBuilder();
                for (Command command : commands) {
                    text.append('*').append(1 + command.count()).append("\r\n");
                    bulk(text, command.typedName());
                    for (int i = 0; i < command.count(); i++) {
                        bulk(text, new String(command.bytes(i), ISO_8859_1));
                    }
                }
                wire.send(text.toString());
            }

            private void bulk(StringBuilder text, String bytes) {
                text.append('$')
                        .append(bytes.length())
                        .append("\r\n")
                        .append(bytes)
                        .append("\r\n");
            }

            // The contract's engine answers only with bulk strings.
            @Override
            public Result receive() throws IOException {
                String header = wire.line();
                if (!header.startsWith("$")) {
                    throw new IOException("no string of bytes: " + header);
                }
                String bytes = wire.read(Integer.parseInt(header.substring(1)));
                wire.read(2);
                return new Result.Bulk(bytes.getBytes(ISO_8859_1));
            }

            @Override
            public Optional<Socket> socket() {
                return Optional.of(wire.socket);
            }

            @Override
            public void close() throws IOException {
                wire.close();
            }
        });
    }
}
