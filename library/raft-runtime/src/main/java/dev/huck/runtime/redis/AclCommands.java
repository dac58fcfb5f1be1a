package dev.huck.runtime.redis;

import dev.huck.raft.api.Arity;
import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import dev.huck.raft.api.CommandRegistry;
import dev.huck.raft.api.CommandSpec;
import dev.huck.raft.api.Groups;
import dev.huck.raft.api.Reply;
import dev.huck.raft.api.Result;
import dev.huck.runtime.catalog.CommandCatalog;
import dev.huck.runtime.connection.BuiltInCommandHandler;
import dev.huck.runtime.connection.GroupChannel;
import dev.huck.runtime.machine.InternalLogCommands;
import dev.huck.runtime.user.AclCategories;
import dev.huck.runtime.user.AclDenial;
import dev.huck.runtime.user.AclRuleException;
import dev.huck.runtime.user.AclRuleParser;
import dev.huck.runtime.user.AclScope;
import dev.huck.runtime.user.AclUser;
import dev.huck.runtime.user.Authenticator;
import dev.huck.runtime.user.KnownCommandNames;
import dev.huck.runtime.user.Latin1Strings;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * {@code ACL} and its subcommands, with Redis's replies. If the state machine has its own {@code ACL} command, that
 * command takes precedence, because the built-in command was added after the first release.
 */
public final class AclCommands {
    private static final int DEFAULT_GENPASS_BITS = 256;
    private static final int MAX_GENPASS_BITS = 4096;
    private static final int DEFAULT_LOG_COUNT = 10;

    private final Function<GroupChannel, CommandCatalog> catalog;
    private final AclFileCommands file;
    private final Function<String, Optional<String>> objectionToUser;
    private final SecureRandom random = new SecureRandom();

    /**
     * @param catalog returns the commands that ACL rules may name
     * @param file the file that {@code ACL SAVE} writes and {@code ACL LOAD} reads
     * @param objectionToUser returns why this node must not create or change a user; empty if it may
     */
    public AclCommands(
            Function<GroupChannel, CommandCatalog> catalog,
            AclFileCommands file,
            Function<String, Optional<String>> objectionToUser) {
        this.objectionToUser = objectionToUser;
        this.catalog = catalog;
        this.file = file;
    }

    /**
     * Writes a subcommand's reply after the connection's earlier commands have run, so that the reply reflects their
     * changes.
     */
    @FunctionalInterface
    private interface AclReplyWriter {
        void write(GroupChannel client, Command command, Reply reply);
    }

    public void declare(CommandRegistry.Builder<BuiltInCommandHandler> table) {
        table.container("acl", "Shows and changes users and their rights.", "while_full");
        add(
                table,
                spec("cat", Arity.arity(1, 2))
                        .help("Returns the categories of commands, or the commands of one.", "[category]"),
                this::categories);
        table.add(
                admin("deluser", Arity.atLeast(2))
                        .flags("audit")
                        .help("Removes users, and disconnects their clients.", "username", "[username ...]"),
                this::deleteUsers);
        add(
                table,
                admin("dryrun", Arity.atLeast(3))
                        .help(
                                "Tells whether a user could run a command, which is not executed.",
                                "username",
                                "command",
                                "[arg ...]"),
                this::dryRun);
        add(
                table,
                spec("genpass", Arity.arity(1, 2)).help("Returns a password that nobody guesses.", "[bits]"),
                this::generatePassword);
        add(
                table,
                admin("getuser", Arity.arity(2)).help("Returns a user's rules.", "username"),
                (client, command, reply) ->
                        AclReplies.user(client.context().authenticator().user(word(command, 1)), reply));
        add(
                table,
                admin("list", Arity.arity(1)).help("Returns all users with their rules, as in a file."),
                (client, command, reply) ->
                        AclReplies.list(client.context().authenticator().users(), reply));
        table.add(
                admin("load", Arity.arity(1))
                        .flags("audit")
                        .help("Replaces the users of the cluster by those of the file users.acl of this node."),
                this::loadUsers);
        add(
                table,
                admin("log", Arity.arity(1, 2))
                        .help("Returns what was last refused on this node, or forgets it.", "[count|RESET]"),
                AclCommands::log);
        table.add(
                admin("save", Arity.arity(1)).help("Writes the users to the file users.acl of this node."), file::save);
        table.add(
                admin("setuser", Arity.atLeast(2))
                        .flags("audit")
                        .help("Creates a user, or changes its rules.", "username", "[rule ...]"),
                this::setUser);
        add(table, admin("users", Arity.arity(1)).help("Returns the names of all users."), (client, command, reply) -> {
            Set<String> names = client.context().authenticator().users().keySet();
            reply.array(names.size());
            names.forEach(name -> reply.bulk(Latin1Strings.bytes(name)));
        });
        table.add(spec("whoami", Arity.arity(1)).help("Returns the user of this connection."), (client, command) -> {
            String name = client.caller().user();
            client.answer(reply -> reply.text(name), command);
        });
    }

    private static CommandSpec spec(String subcommand, Arity arity) {
        return CommandSpec.of("acl|" + subcommand, arity, "noscript", "loading", "stale");
    }

    private static CommandSpec admin(String subcommand, Arity arity) {
        return spec(subcommand, arity).flags("admin");
    }

    private static void add(
            CommandRegistry.Builder<BuiltInCommandHandler> table, CommandSpec spec, AclReplyWriter answer) {
        table.add(
                spec,
                (client, command) ->
                        client.answerOnMachineThread(reply -> answer.write(client, command, reply), command));
    }

    private static String word(Command command, int argument) {
        return Latin1Strings.of(command.bytes(argument));
    }

    private static List<String> words(Command command, int from) {
        List<String> words = new ArrayList<>();
        for (int i = from; i < command.count(); i++) {
            words.add(word(command, i));
        }
        return words;
    }

    /**
     * Returns the command names that ACL rules may use, which apply in all groups. If the state machine declares no commands, any name is
     * accepted.
     */
    private KnownCommandNames knownCommandNames(GroupChannel client) {
        boolean isOpen = client.context().machine().commands().specs().isEmpty();
        List<CommandSpec> specs = new ArrayList<>(catalog.apply(client).all());
        specs.addAll(client.context().group().commandsOfOtherKinds());
        return KnownCommandNames.of(specs, isOpen);
    }

    // ---- subcommands that change users through the log

    /** An operator must not rely on a user whose rights a client or a peer could get around. */
    private void requireEnforceable(String user) {
        objectionToUser.apply(user).ifPresent(objection -> {
            throw new CommandException("ERR " + objection);
        });
    }

    private void loadUsers(GroupChannel client, Command command) {
        requireEnforceable(AclUser.DEFAULT);
        file.load(client, command, knownCommandNames(client));
    }

    private void setUser(GroupChannel client, Command command) {
        requireEnforceable(word(command, 1));
        String name = word(command, 1);
        if (AclUser.isInvalidName(name)) {
            throw new CommandException("ERR Usernames can't contain spaces or null characters");
        }
        List<String> rules = words(command, 2);
        check(client.context().authenticator().user(name), rules, knownCommandNames(client));
        List<String> base = client.context().authenticator().initialRules(name);
        List<String> logged = AclRuleParser.withoutPasswords(rules);
        Supplier<CompletionStage<Consumer<Reply>>> write =
                () -> writeUsers(client, InternalLogCommands.setUser(name, base, logged));
        // A cluster client sends the command to every master, and these rules would fail or add up when repeated.
        boolean mayBeRepetition = client.isOnClusterPort()
                && logged.stream().anyMatch(rule -> rule.startsWith("!") || rule.startsWith("("));
        client.answerInOrder(
                mayBeRepetition
                        ? () -> client.runner()
                                .readBarrier()
                                .pass()
                                .thenCompose(passed ->
                                        client.context().authenticator().isLatestChange(name, logged)
                                                ? CompletableFuture.<Consumer<Reply>>completedFuture(Reply::ok)
                                                : write.get())
                        : write,
                command);
    }

    /** Changes users through the log, and waits for the other nodes, at which a client may log in next. */
    static CompletionStage<Consumer<Reply>> writeUsers(GroupChannel client, Command write) {
        return client.runner().writeWhenLed(write).thenCompose(result -> {
            if (result instanceof Result.Error error) {
                return CompletableFuture.completedFuture(reply -> reply.error(error.message()));
            }
            Consumer<Reply> respond =
                    result instanceof Result.Int count ? reply -> reply.integer(count.value()) : Reply::ok;
            return new PeerApplyBarrier(client.context(), client.runner())
                    .pass()
                    .thenApply(passed -> respond);
        });
    }

    /**
     * Validates rules before they are proposed. If a rule is invalid for every user, the error names the first rule
     * that is invalid for this user, as in Redis.
     */
    private static void check(@Nullable AclUser user, List<String> rules, KnownCommandNames known) {
        try {
            AclRuleParser.check(rules, known);
        } catch (AclRuleException wrong) {
            String message = wrong.getMessage();
            try {
                AclRuleParser.apply(user == null ? AclUser.NEW : user, rules, known);
            } catch (AclRuleException first) {
                message = first.getMessage();
            }
            throw new CommandException("ERR " + message);
        }
    }

    private void deleteUsers(GroupChannel client, Command command) {
        List<String> names = words(command, 1);
        if (names.contains(AclUser.DEFAULT)) {
            throw new CommandException("ERR The 'default' user cannot be removed");
        }
        client.answerInOrder(() -> writeUsers(client, InternalLogCommands.deleteUsers(names)), command);
    }

    // ---- subcommands that this node answers locally

    private void categories(GroupChannel client, Command command, Reply reply) {
        if (command.count() == 1) {
            reply.value(AclCategories.ALL);
            return;
        }
        String wanted = command.string(1).toLowerCase(Locale.ROOT);
        if (!AclCategories.ALL.contains(wanted)) {
            throw new CommandException("ERR Unknown category '" + command.string(1) + "'");
        }
        CommandCatalog all = catalog.apply(client);
        List<String> names = all.all().stream()
                .filter(spec ->
                        all.subcommands(spec).isEmpty() && spec.allCategories().contains("@" + wanted))
                .map(CommandSpec::name)
                .toList();
        reply.value(names);
    }

    private void dryRun(GroupChannel client, Command command, Reply reply) {
        AclUser user = client.context().authenticator().user(word(command, 1));
        if (user == null) {
            throw new CommandException("ERR User '" + command.string(1) + "' not found");
        }
        Command asked = command.carried(2);
        CommandSpec spec = catalog.apply(client).resolve(asked);
        if (spec == null) {
            throw new CommandException("ERR Command '" + command.string(2) + "' not found");
        }
        if (!spec.arity().accepts(asked.count())) {
            spec.accept(asked); // This call throws the error for a wrong number of arguments.
        }
        AclDenial denial = user.check(spec, asked, AclScope.of(spec, asked, Groups.DEFAULT));
        if (denial == null) {
            reply.ok();
        } else {
            reply.bulk(Latin1Strings.bytes(denial.explanation(word(command, 1))));
        }
    }

    private static void log(GroupChannel client, Command command, Reply reply) {
        Authenticator door = client.context().authenticator();
        if (command.count() == 2 && command.is(1, "reset")) {
            door.log().clear();
            reply.ok();
        } else {
            long maxCount = command.count() == 1 ? DEFAULT_LOG_COUNT : command.integer(1);
            AclReplies.log(door.log().newest(maxCount), door.wallMillis(), reply);
        }
    }

    private void generatePassword(GroupChannel client, Command command, Reply reply) {
        long bits = command.count() == 1 ? DEFAULT_GENPASS_BITS : command.integer(1);
        if (bits <= 0 || bits > MAX_GENPASS_BITS) {
            throw new CommandException("ERR ACL GENPASS argument must be the number of bits for the output password, a"
                    + " positive number up to " + MAX_GENPASS_BITS);
        }
        int digits = (int) (bits + 3) / 4;
        byte[] bytes = new byte[(digits + 1) / 2];
        random.nextBytes(bytes);
        reply.text(HexFormat.of().formatHex(bytes).substring(0, digits));
    }
}
