package dev.huck.example.clone;

import dev.huck.example.clone.command.transaction.SelectedDatabaseApplier;
import dev.huck.example.clone.store.ReplicatedSettings;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandTable;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Generates random commands in all forms in which they reach the log: alone, in another database, and within
 * transactions, scripts and import steps.
 */
final class LoggedRequestGenerator {
    private static final CommandTable COMMANDS = new CloneMachine().commands();

    /** Scripts that run their arguments as a command. */
    private static final List<String> CALLING_SCRIPTS = List.of(
            "return redis.pcall(unpack(ARGV))",
            "return redis.call(unpack(ARGV))",
            "return {pcall(redis.call, unpack(ARGV))}",
            "redis.setresp(3) return redis.pcall(unpack(ARGV))",
            "return redis.call('SET', 'reply', cjson.encode({redis.pcall(unpack(ARGV))}))",
            "return cmsgpack.pack(redis.pcall(unpack(ARGV)))",
            "return redis.acl_check_cmd(unpack(ARGV))",
            "#!lua flags=no-writes\nreturn redis.pcall(unpack(ARGV))");

    /** Scripts that use a key and depend on more than one reply, or on the sandbox. */
    private static final List<String> KEY_SCRIPTS = List.of(
            "return redis.pcall('RESTORE', 'b', 0, redis.call('DUMP', KEYS[1]), 'REPLACE')",
            "local c = redis.call('SCAN', redis.call('GET', 'cursor') or 0, 'COUNT', 2)"
                    + " redis.call('SET', 'cursor', c[1]) return c",
            "local scan = ({hash = 'HSCAN', set = 'SSCAN'})[redis.call('TYPE', KEYS[1]).ok] or 'ZSCAN'"
                    + " return redis.call(scan, KEYS[1], redis.call(scan, KEYS[1], 0)[1])",
            "return {redis.REDIS_VERSION, redis.REDIS_VERSION_NUM, math.random(1000), tostring({})}",
            "local names = {} for _, t in ipairs({_G, redis, string, table, cjson}) do"
                    + " for name in pairs(t) do names[#names + 1] = name end end return names",
            "return {type(server), type(os)}",
            "return redis.call('SET', KEYS[1], 2^53 / 3)",
            "return redis.call('SET', KEYS[1], {})",
            "return redis.error_reply(KEYS[1])",
            "error({err = KEYS[1]})");

    /** Commands that {@link RandomCommandGenerator} leaves out. A question mark stands for a key. */
    private static final List<String> OTHER_COMMANDS = List.of(
            "OBJECT ENCODING ?",
            "OBJECT FREQ ?",
            "OBJECT IDLETIME ?",
            "OBJECT REFCOUNT ?",
            "OBJECT HELP",
            "MEMORY USAGE ?",
            "DUMP ?",
            "XINFO HELP",
            "XGROUP HELP",
            "FUNCTION LIST WITHCODE",
            "FUNCTION DUMP",
            "FUNCTION STATS",
            "FUNCTION HELP",
            "SCRIPT HELP",
            "SCRIPT FLUSH",
            "SADD ? 10 9 -1 100",
            "PUBLISH ? message",
            "SPUBLISH ? message",
            "PUBSUB NUMSUB ?",
            "PUBSUB NUMPAT",
            "INFO keyspace",
            "CLIENT ID",
            "CONFIG GET maxmemory",
            "WAIT 0 0",
            "WAITAOF 0 0 0",
            "PING",
            "TIME",
            "NOSUCHCOMMAND ?");

    private final RandomGenerator random;
    private final RandomCommandGenerator commands;

    LoggedRequestGenerator(RandomGenerator random) {
        this.random = random;
        List<String> excluded = List.of("multi", "exec", "discard", "watch", "unwatch");
        commands = new RandomCommandGenerator(COMMANDS, random, excluded, "1", "2", "50", "100", "100000", "0", "x");
        if (random.nextInt(3) == 0) {
            commands.large();
        }
    }

    /** Returns commands that one client sends in a row. */
    List<Command> next() {
        int choice = random.nextInt(100);
        if (choice == 0) {
            return List.of(settings());
        } else if (choice < 4) {
            byte[] step = LogReplayer.encode(command());
            return List.of(
                    Command.of("IMPORT", "BEGIN", "run", "ANYWAY"),
                    Command.of("IMPORT", "STEP", "run", 1, "", 0, step.length, step),
                    Command.of("IMPORT", "END"));
        } else if (choice < 14) {
            List<Command> transaction = new ArrayList<>(List.of(Command.of("MULTI")));
            for (int left = random.nextInt(4); left >= 0; left--) {
                transaction.add(commandOrScript());
            }
            transaction.add(Command.of("EXEC"));
            return transaction;
        } else if (choice < 20) {
            return List.of(Command.of("SELECT", 1), commandOrScript(), Command.of("SELECT", 0));
        } else if (choice < 23) {
            return List.of(SelectedDatabaseApplier.wrap(COMMANDS, 1, commandOrScript()));
        }
        return List.of(commandOrScript());
    }

    private Command commandOrScript() {
        int choice = random.nextInt(100);
        if (choice < 3) {
            return Command.of("EVAL", any(KEY_SCRIPTS), 1, key());
        }
        Command command = command();
        if (choice >= 45) {
            return command;
        }
        List<Object> words = new ArrayList<>(List.of(any(CALLING_SCRIPTS), 0, command.name()));
        for (int i = 0; i < command.count(); i++) {
            words.add(command.bytes(i));
        }
        if (choice < 10) {
            words.addAll(0, List.of("restricted-user", "EVAL"));
            return Command.of("script-as", words.toArray());
        }
        return Command.of("EVAL", words.toArray());
    }

    private Command command() {
        int choice = random.nextInt(100);
        if (choice == 0) {
            byte[] payload = DumpPayloadSamples.of(any(DumpPayloadSamples.ALL).content());
            return Command.of("RESTORE", key(), 0, payload, "REPLACE");
        }
        return choice < 8 ? DumpPayloadSamples.command(any(OTHER_COMMANDS).replace("?", key())) : commands.next();
    }

    private Command settings() {
        return Command.of(
                "config-set",
                ReplicatedSettings.MAX_MEMORY,
                any(List.of(0, 0, 0, 500, 3_000)),
                ReplicatedSettings.POLICY,
                any(List.of(ReplicatedSettings.EvictionPolicy.values())).title,
                ReplicatedSettings.HEAP_SIZE,
                any(List.of(0, 0, 0, 16_000, 1 << 30)),
                ReplicatedSettings.EVENTS,
                any(List.of("", "KEA", "KEAmn", "EA")));
    }

    private String key() {
        return any(List.of("a", "b", "hash0", "hash1", "list0", "set0", "set1", "sorted-set0"));
    }

    private <T> T any(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
