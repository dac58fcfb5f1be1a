package dev.huck.bench.peers;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import dev.huck.bench.compare.AlternatingRunner;
import java.nio.ByteBuffer;

/**
 * A SOFAJRaft node with its own transport (Bolt) and its own log (RocksDB), which is synced by default.
 *
 * <p>SOFAJRaft's user guide ("Performance optimization suggestions") leaves the sizes of batches and buffers to a trial.
 * The batch is a setting here, and 1,024 commands do not fill the buffers. Replication is pipelined by default.
 */
final class BenchmarkedSofaJRaftNode implements BenchmarkedRaftNode {
    static final String BATCH = "batch";
    static final int DEFAULT_BATCH = 32;

    private final Node node;

    BenchmarkedSofaJRaftNode(BenchmarkedNodeConfig config, ReplicatedCounter sum) {
        System.setProperty("sofa.middleware.log.disable", "true"); // Bolt's logging needs an older Logback.
        NodeOptions options = new NodeOptions();
        options.setInitialConf(JRaftUtils.getConfiguration(String.join(",", config.addresses())));
        options.setFsm(new CounterStateMachine(sum));
        options.setLogUri(config.folder().resolve("log").toString());
        options.setRaftMetaUri(config.folder().resolve("meta").toString());
        options.getRaftOptions().setApplyBatch(Integer.parseInt(config.setup().setting(BATCH, "" + DEFAULT_BATCH)));
        tune(options.getRaftOptions());
        node = new RaftGroupService("bench", JRaftUtils.getPeerId(config.address()), options).start();
    }

    private static void tune(RaftOptions options) {
        options.setOpenStatistics(false); // Disables RocksDB's statistics.
        // By default votes are not synced, and may be lost in a power failure. Syncing them costs nothing while the
        // leader is stable.
        options.setSyncMeta(true);
    }

    /** The heartbeat interval is the election timeout divided by a factor, and keeps its value. */
    @Override
    public void raiseTimeouts() {
        RaftOptions options = node.getRaftOptions();
        int heartbeatMillis = node.getOptions().getElectionTimeoutMs() / options.getElectionHeartbeatFactor();
        int timeoutMillis = AlternatingRunner.MAX_PAUSE_SECONDS * 1000;
        options.setElectionHeartbeatFactor(timeoutMillis / heartbeatMillis);
        node.resetElectionTimeoutMs(timeoutMillis);
    }

    @Override
    public boolean isLeader() {
        return node.isLeader();
    }

    @Override
    public void submit(byte[] command, CommandCallback answer) {
        node.apply(new Task(
                ByteBuffer.wrap(command), status -> answer.onComplete(status.isOk() ? null : status.getErrorMsg())));
    }

    private static final class CounterStateMachine extends StateMachineAdapter {
        private final ReplicatedCounter sum;

        CounterStateMachine(ReplicatedCounter sum) {
            this.sum = sum;
        }

        @Override
        public void onApply(Iterator entries) {
            for (; entries.hasNext(); entries.next()) {
                sum.add(entries.getData());
                Closure done = entries.done();
                if (done != null) {
                    done.run(Status.OK());
                }
            }
        }
    }
}
