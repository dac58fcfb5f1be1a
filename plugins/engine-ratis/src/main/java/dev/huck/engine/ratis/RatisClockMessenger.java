package dev.huck.engine.ratis;

import dev.huck.runtime.clock.ClockPoller;
import dev.huck.runtime.clock.ClockProblems;
import dev.huck.runtime.clock.ClockReport;
import dev.huck.runtime.cluster.Configuration;
import dev.huck.runtime.cluster.Member;
import dev.huck.runtime.env.EventThread;
import dev.huck.runtime.process.ProcessResources;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.ratis.server.RaftServer.Division;

/** Carries the requests of the node's {@link ClockPoller}, as stale reads of the default group. */
final class RatisClockMessenger implements ClockPoller.Cluster {
    private static final Pattern NUMBER = Pattern.compile("(\\w+)=(-?\\d+)");

    private final ProcessResources host;
    private final long self;
    private final RatisDivision ratis;
    private final RatisAgreedConfiguration agreed;
    private final RatisReplicatedTime time;
    private final EventThread thread;
    private final ClockPoller poller;

    RatisClockMessenger(
            ProcessResources host,
            long self,
            RatisDivision ratis,
            RatisAgreedConfiguration agreed,
            RatisReplicatedTime time) {
        this.host = host;
        this.self = self;
        this.ratis = ratis;
        this.agreed = agreed;
        this.time = time;
        this.thread = host.environment().newThread("clocks");
        this.poller = new ClockPoller(host.environment(), thread, this, host.clock(), 0);
    }

    /** Polls until the node's threads are closed. */
    void start() {
        thread.execute(poller::start);
        host.problems()
                .add(new ClockProblems(
                        host.clock(),
                        host.environment()::nanoTime,
                        () -> agreed.configuration().protocol()));
    }

    /** Returns this node's answer to a request. Thread-safe. */
    String report() {
        return poller.report().encode().entrySet().stream()
                .map(number -> number.getKey() + "=" + number.getValue())
                .collect(Collectors.joining(" "));
    }

    @Override
    public long self() {
        return self;
    }

    /** Returns Ratis's members, because the agreed ones may be outdated while the log is replayed. */
    @Override
    public Configuration configuration() {
        Configuration known = agreed.configuration();
        return ratis.queryDivision(Division::getRaftConf)
                .map(peers ->
                        new Configuration(known.index(), agreed.members(peers), known.settings(), known.machine()))
                .orElse(Configuration.EMPTY);
    }

    @Override
    public long newestWallStamp() {
        return time.newestWallStamp();
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // A member that does not answer is missing in the round.
    public void ask(Member member, long round) {
        RatisMemberId name = new RatisMemberId(member.storeId(), member.address(), member.nodeId());
        ratis.ask(name.peer(false), PeerRequestHandler.clockRequest())
                .thenAcceptAsync(
                        answer -> poller.onReply(round, member.storeId(), ClockReport.decode(parse(answer))),
                        thread::execute);
    }

    private static Map<String, Long> parse(String answer) {
        Map<String, Long> numbers = new HashMap<>();
        for (Matcher each = NUMBER.matcher(answer); each.find(); ) {
            numbers.put(each.group(1), Long.parseLong(each.group(2)));
        }
        return numbers;
    }
}
