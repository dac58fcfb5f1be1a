package dev.huck.service.http.operations;

import dev.huck.raft.api.Answer;
import dev.huck.raft.api.Node;
import dev.huck.raft.api.Result;
import dev.huck.service.http.Request;
import dev.huck.service.http.Resource;
import dev.huck.service.http.Response;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves the node's metrics in Prometheus's format. */
final class MetricsResource implements Resource {
    private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8";
    private static final Answer DENIED =
            Answer.of(new Result.Error("NOAUTH the metrics need a user who may run INFO, and the password"));

    @Override
    public CompletionStage<Response> answer(Request request) {
        if (!request.mayWatch()) {
            return CompletableFuture.completedFuture(Response.error(DENIED));
        }
        // A cluster with one group has the metrics of its health only after a poll.
        Node node = request.node();
        return node.clusterHealth()
                .handle((health, failure) -> PrometheusFormatter.of(node.measurements()))
                .thenCombine(
                        node.machineMeasurements(),
                        (ofNode, ofMachine) -> Response.of(200, TYPE, ofNode + PrometheusFormatter.of(ofMachine)));
    }

    @Override
    public boolean isOpen() {
        return true;
    }
}
