package dev.huck.coordination.http;

import dev.huck.raft.api.Command;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Serves raft-kv's {@code /cluster/join/}, which adds a running node that belongs to no cluster. The response is sent
 * once the new node is a voter.
 */
final class ClusterJoinHttpResource implements Resource {

    @Override
    public Set<String> methods() {
        return Set.of("POST");
    }

    @Override
    public CompletionStage<Response> answer(Request request) {
        String address = JsonCodec.field(request.body(), "address");
        if (address == null) {
            return CommandErrorHttpMapper.badRequest(
                    "send JSON with the new node's address, such as {\"address\": \"10.0.0.4:7481\"}");
        }
        return request.atLeader(Command.of("raftaddpeer", address), Response.of(200, "application/json", "{}"));
    }
}
