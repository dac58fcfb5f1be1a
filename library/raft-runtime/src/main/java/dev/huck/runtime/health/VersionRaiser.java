package dev.huck.runtime.health;

import dev.huck.raft.api.ClusterHealth;
import dev.huck.raft.api.HuckException;
import dev.huck.raft.api.admin.MemberInfo;
import dev.huck.raft.api.admin.NodeStatus;
import dev.huck.raft.api.admin.VersionStatus;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.logging.EngineLogger;
import dev.huck.runtime.process.VersionHold;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Raises held versions: once a poll shows that all members run the same program, it releases their holds, and polls until the
 * versions have risen in the usual way. Also tells this node's {@link VersionHold} about the other members. Used on the poller's
 * thread.
 */
final class VersionRaiser {
    private static final Logger LOG = EngineLogger.of("dev.huck.raft");
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int MAX_NAMED_GROUPS = 10;

    private final HealthPoller.LocalNode node;
    private final EventThread thread;
    private final HealthResponder responder;
    private final Runnable poll;
    private final List<Request> requests = new ArrayList<>();

    /** The store ids of the members whose last report had a hold. A member keeps its hold while it is down. */
    private final Set<Long> holders = new HashSet<>();

    private static final class Request {
        final CompletableFuture<ClusterHealth> caller;
        final long receivedAt;
        boolean hasReleased;

        Request(CompletableFuture<ClusterHealth> caller, long receivedAt) {
            this.caller = caller;
            this.receivedAt = receivedAt;
        }
    }

    /** @param poll requests a fresh poll */
    VersionRaiser(HealthPoller.LocalNode node, EventThread thread, HealthResponder responder, Runnable poll) {
        this.node = node;
        this.thread = thread;
        this.responder = responder;
        this.poll = poll;
    }

    /** @param caller gets the first health that shows the versions as raised */
    void raise(CompletableFuture<ClusterHealth> caller) {
        requests.add(new Request(caller, node.nanoTime()));
        poll.run();
    }

    /** A request that was meant for an earlier process is ignored, because this one may have a newer program. */
    void onReleaseRequest(long run) {
        if (run == node.run() && node.hold().release()) {
            LOG.info("this node no longer holds the versions; --hold-version takes effect again at its next start");
        }
    }

    void onPolled(Poll ended, MemberPrograms programs, ClusterHealth health) {
        updateHolders(ended.status, programs);
        if (requests.isEmpty() || !ended.isFresh()) {
            return;
        }
        requests.removeIf(request -> {
            if (ended.beganAt - request.receivedAt >= 0) {
                advance(request, ended.status, programs, health);
            }
            return request.caller.isDone();
        });
        if (!requests.isEmpty()) {
            thread.schedule(POLL_INTERVAL_NANOS, poll);
        }
    }

    private void updateHolders(NodeStatus status, MemberPrograms programs) {
        if (programs.members().isEmpty()) {
            return;
        }
        holders.retainAll(programs.members().stream().map(MemberInfo::storeId).toList());
        for (MemberInfo member : programs.members()) {
            ProgramReport program = programs.of(member);
            if (program != null && program.hold() == VersionHold.Reason.NONE) {
                holders.remove(member.storeId());
            } else if (program != null && member.storeId() != status.storeId()) {
                holders.add(member.storeId());
            }
        }
        node.hold().onPolled(!holders.isEmpty(), programs.versionsInUse());
    }

    private void advance(Request request, NodeStatus status, MemberPrograms programs, ClusterHealth health) {
        boolean mayWait = node.nanoTime() - request.receivedAt < TIMEOUT_NANOS;
        String objection = programs.objectionToRaising();
        if (objection == null && !programs.replaying().isEmpty()) {
            if (mayWait) {
                return;
            }
            objection = "the logs of " + String.join(", ", programs.replaying())
                    + " are not replayed yet: wait until all nodes are ready";
        }
        VersionStatus versions = health.versions();
        if (objection != null) {
            request.caller.completeExceptionally(
                    request.hasReleased
                            ? incomplete(objection)
                            : new HuckException.Rejected("ERR the version can't be raised: " + objection));
        } else if (!versions.isHeld() && versions.groupsBehind().isEmpty()) {
            request.caller.complete(health);
        } else if (mayWait || !request.hasReleased) {
            request.hasReleased = true;
            releaseAll(status, programs);
        } else if (versions.isHeld()) {
            request.caller.completeExceptionally(
                    incomplete("this node can't reach " + String.join(", ", versions.heldBy()) + " directly"));
        } else {
            List<String> behind = versions.groupsBehind();
            request.caller.completeExceptionally(incomplete("these groups are still behind: "
                    + String.join(", ", behind.subList(0, Math.min(behind.size(), MAX_NAMED_GROUPS)))
                    + (behind.size() > MAX_NAMED_GROUPS ? " and more" : "")));
        }
    }

    private static HuckException incomplete(String reason) {
        return new HuckException.OutcomeUnknown("UNKNOWN the version may have risen in some groups, but " + reason
                + ". See RAFT HEALTH, and then repeat the command");
    }

    private void releaseAll(NodeStatus status, MemberPrograms programs) {
        for (MemberInfo member : programs.members()) {
            ProgramReport program = programs.of(member);
            if (program == null || program.hold() == VersionHold.Reason.NONE) {
                continue;
            }
            if (member.storeId() == status.storeId()) {
                onReleaseRequest(program.run());
            } else {
                node.send(
                        member.address(),
                        responder.request(status, HealthFrame.Type.RELEASE_REQUEST, program.run(), null));
            }
        }
    }
}
