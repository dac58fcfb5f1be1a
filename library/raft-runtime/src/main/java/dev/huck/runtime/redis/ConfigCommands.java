package dev.huck.runtime.redis;

import dev.huck.common.Glob;
import dev.huck.common.HostPort;
import dev.huck.common.NumberSetting;
import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Client;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Machine;
import dev.huck.raft.api.Options;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.raft.api.redis.RedisHooks;
import dev.huck.raft.api.spi.LiveSetting;
import dev.huck.raft.api.spi.Providers;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.metrics.ClientCounters;
import dev.huck.runtime.metrics.SlowLog;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * {@code CONFIG}: shows settings under their Redis names, and changes the settings that can change while the node runs.
 */
public final class ConfigCommands {
    private static final String MAX_CLIENTS = "maxclients";
    private static final String DATABASES = "databases";

    private final Map<String, String> fixed = new TreeMap<>();
    private final Map<String, LiveSetting> live = new TreeMap<>();
    private final IgnoredRedisSettings unused = new IgnoredRedisSettings();
    private final ClientCounters counters;
    private final Supplier<Client> clients;

    public ConfigCommands(
            Options options, Collection<LiveSetting> settings, ClientCounters counters, Supplier<Client> clients) {
        this.counters = counters;
        this.clients = clients;
        HostPort at = HostPort.parse(options.address()).orElse(new HostPort("", 0));
        fixed.put("appendonly", "yes"); // Every write is in the log, so there are no periodic dumps.
        fixed.put("appendfsync", "always");
        fixed.put("bind", at.host());
        fixed.put("cluster-enabled", options.standalone() ? "no" : "yes");
        fixed.put("daemonize", "no");
        fixed.put(DATABASES, "1");
        fixed.put("dir", options.directory().toString());
        fixed.put(MAX_CLIENTS, Integer.toString(options.maxConnections()));
        fixed.put("maxmemory", "0");
        fixed.put("maxmemory-clients", "0");
        fixed.put("maxmemory-policy", "noeviction");
        fixed.put("port", Integer.toString(Math.max(0, at.port())));
        fixed.put("replicaof", "");
        fixed.put("save", "");
        fixed.put("slaveof", "");
        fixed.put("timeout", Long.toString(options.idleTimeout().toSeconds()));
        SlowLog slow = counters.slowLog;
        add(new NumberSetting(
                "slowlog-log-slower-than", -1, Long.MAX_VALUE, () -> slow.slowerThan, v -> slow.slowerThan = v));
        add(new NumberSetting("slowlog-max-len", 0, Long.MAX_VALUE, () -> slow.maxEntries, v -> slow.maxEntries = v));
        add(new NumberSetting(
                "tracking-table-max-keys",
                0,
                Long.MAX_VALUE,
                () -> counters.maxTrackedKeys,
                counters::setMaxTrackedKeys));
        settings.forEach(this::add);
        Providers.all(LiveSetting.class).forEach(this::add);
    }

    /** Returns the current limit on connected clients. */
    public String maxClients() {
        LiveSetting setting = live.get(MAX_CLIENTS);
        return setting == null ? Objects.requireNonNull(fixed.get(MAX_CLIENTS)) : setting.value();
    }

    private void add(LiveSetting setting) {
        live.put(setting.name(), setting);
    }

    public void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.container("config", "Shows and changes settings of this node.", "while_full");
        table.add(
                spec("get", Arity.atLeast(2)).help("Returns the settings whose names match a pattern.", "pattern ..."),
                this::get);
        table.add(
                spec("set", Arity.atLeast(3))
                        .flags("audit")
                        .help("Changes settings until the node stops: all of them, or none.", "name value ..."),
                this::set);
        table.add(
                spec("resetstat", Arity.arity(1)).help("Resets what INFO counts."),
                (client, command) -> client.answerOnMachineThread(
                        reply -> {
                            counters.reset(client.context().clock().getAsLong());
                            RedisHooks.of(client.context().machine()).resetStatistics();
                            reply.ok();
                        },
                        command));
        table.add(
                spec("rewrite", Arity.arity(1)).help("Refused: a node does not change its configuration file."),
                BuiltInCommandHandler.answer((command, reply) -> {
                    throw new CommandException(
                            "ERR Rewriting config file: a node does not change it; edit it for the next start");
                }));
    }

    private static CommandSpec spec(String name, Arity arity) {
        return CommandSpec.of("config|" + name, arity, "admin", "noscript", "loading", "stale");
    }

    private void get(GroupChannel client, Command command) {
        Consumer<Reply> respond = reply -> get(client.context().machine(), command, reply);
        if (client.runner().persistence().isLoadingSnapshot()) {
            client.answerOnMachineThread(respond, command); // Until then, the state machine may be an empty one.
        } else {
            client.answer(respond, command);
        }
    }

    private void get(Machine machine, Command command, Reply reply) {
        Map<String, String> all = new TreeMap<>(fixed);
        all.putAll(unused.all());
        live.values().forEach(setting -> all.put(setting.name(), setting.value()));
        all.put(DATABASES, Integer.toString(RedisHooks.of(machine).databases()));
        all.putAll(RedisHooks.of(machine).settings());
        List<Glob> patterns = new ArrayList<>();
        for (int i = 1; i < command.count(); i++) {
            patterns.add(new Glob(command.bytes(i), true));
        }
        all.keySet()
                .removeIf(name -> patterns.stream()
                        .noneMatch(pattern -> pattern.matches(name.getBytes(StandardCharsets.US_ASCII))));
        reply.value(all);
    }

    private void set(GroupChannel client, Command command) {
        if (command.count() % 2 == 0) {
            throw new CommandException("ERR wrong number of arguments for 'config|set' command");
        }
        Map<String, String> shared = RedisHooks.of(client.context().machine()).settings();
        List<Object> sharedChanges = new ArrayList<>();
        Set<String> names = new HashSet<>();
        List<Runnable> changes = new ArrayList<>();
        for (int i = 1; i < command.count(); i += 2) {
            String name = command.string(i).toLowerCase(Locale.ROOT);
            if (!names.add(name)) {
                throw failed(name, "duplicate parameter");
            }
            if (shared.containsKey(name)) {
                sharedChanges.addAll(List.of(name, command.bytes(i + 1)));
            } else {
                changes.add(prepareChange(name, command.string(i + 1), command.string(i)));
            }
        }
        if (sharedChanges.isEmpty()) {
            client.answer(
                    reply -> {
                        changes.forEach(Runnable::run);
                        reply.ok();
                    },
                    command);
        } else {
            client.answerLater(() -> setReplicated(sharedChanges, changes), command);
        }
    }

    /** Changes the state machine's settings through the log, and then this node's local settings. */
    private CompletionStage<Consumer<Reply>> setReplicated(List<Object> shared, List<Runnable> changes) {
        Client client = clients.get();
        return client.send(InternalLogCommands.CONFIG_SET, shared.toArray()).thenApply(result -> {
            client.close();
            if (result instanceof Result.Error error) {
                return reply -> reply.error(error.message());
            }
            changes.forEach(Runnable::run);
            return Reply::ok;
        });
    }

    /** Validates a change of a local setting, and returns the action that applies it. */
    private Runnable prepareChange(String name, String value, String typed) {
        LiveSetting setting = live.get(name);
        try {
            if (setting != null) {
                return setting.change(value);
            } else if (unused.has(name)) {
                return unused.change(name, value);
            }
        } catch (IllegalArgumentException e) {
            throw failed(name, String.valueOf(e.getMessage()));
        }
        if (!fixed.containsKey(name)) {
            throw new CommandException("ERR Unknown option or number of arguments for CONFIG SET - '" + typed + "'");
        }
        // Setting an immutable option to its current value succeeds, because clients and test suites set options in
        // that way.
        if (!value.equalsIgnoreCase(fixed.get(name))) {
            throw failed(name, "can't set immutable config");
        }
        return () -> {};
    }

    private static CommandException failed(String name, String why) {
        return new CommandException("ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + why);
    }
}
