package dev.huck.transport.redcon.client;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.CommandException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code CLIENT TRACKING ON}.
 *
 * @param prefixes the sorted prefixes of the mode {@code BCAST}, as Latin-1 strings
 * @param redirect the connection that receives the invalidations; null for the client's own
 */
record ClientTrackingSettings(
        Mode mode,
        List<String> prefixes,
        boolean noLoop,
        @Nullable RespConnection redirect) {
    /** Each write is compared with all prefixes, and no memory budget counts them. */
    private static final int MAX_PREFIXES = 1024;

    private static final int MAX_TOTAL_PREFIX_BYTES = 64 << 10;

    private static final String SWITCH_ERROR =
            " before disabling tracking for this client, and then re-enabling it with a different mode.";

    /** Which keys a client is notified of. */
    enum Mode {
        DEFAULT,
        OPTIN,
        OPTOUT,
        BCAST
    }

    /**
     * Parses {@code CLIENT TRACKING}.
     *
     * @param current the connection's settings so far; null if tracking is off
     * @return the new settings; null for {@code OFF}
     * @throws CommandException if the options are invalid or conflict with the current settings
     */
    static @Nullable ClientTrackingSettings parse(
            Command command, @Nullable ClientTrackingSettings current, ClientRegistry clients) {
        List<String> prefixes = new ArrayList<>();
        RespConnection redirect = null;
        boolean broadcast = false;
        boolean optIn = false;
        boolean optOut = false;
        boolean noLoop = false;
        int at = 2;
        while (at < command.count()) {
            int option = at++;
            if (command.is(option, "redirect") && at < command.count()) {
                check(redirect == null, "A client can only redirect to a single other client");
                redirect = clients.find(command.integer(at++));
                check(
                        redirect != null,
                        "The client ID you want redirect to does not exist on this node: open both connections to the"
                                + " same node, or use RESP3 without REDIRECT");
            } else if (command.is(option, "prefix") && at < command.count()) {
                prefixes.add(new String(command.bytes(at++), StandardCharsets.ISO_8859_1));
            } else if (command.is(option, "bcast")) {
                broadcast = true;
            } else if (command.is(option, "optin")) {
                optIn = true;
            } else if (command.is(option, "optout")) {
                optOut = true;
            } else if (command.is(option, "noloop")) {
                noLoop = true;
            } else {
                throw CommandException.syntax();
            }
        }
        if (command.is(1, "off")) {
            return null;
        }
        Mode before = current == null ? null : current.mode;
        check(broadcast || prefixes.isEmpty(), "PREFIX option requires BCAST mode to be enabled");
        check(
                before == null || (before == Mode.BCAST) == broadcast,
                "You can't switch BCAST mode on/off" + SWITCH_ERROR);
        check(!broadcast || !(optIn || optOut), "OPTIN and OPTOUT are not compatible with BCAST");
        check(!(optIn && optOut), "You can't specify both OPTIN mode and OPTOUT mode");
        check(
                !(optIn && before == Mode.OPTOUT) && !(optOut && before == Mode.OPTIN),
                "You can't switch OPTIN/OPTOUT mode" + SWITCH_ERROR);
        if (broadcast) {
            List<String> all = merge(current == null ? List.of() : current.prefixes, prefixes);
            return new ClientTrackingSettings(Mode.BCAST, all, noLoop, redirect);
        }
        return new ClientTrackingSettings(
                optIn ? Mode.OPTIN : optOut ? Mode.OPTOUT : Mode.DEFAULT, List.of(), noLoop, redirect);
    }

    private static List<String> merge(List<String> existing, List<String> added) {
        if (added.isEmpty()) {
            return List.of(""); // The empty prefix covers all existing prefixes.
        }
        List<String> all = new ArrayList<>(existing);
        all.addAll(added);
        check(
                all.size() <= MAX_PREFIXES
                        && all.stream().mapToLong(String::length).sum() <= MAX_TOTAL_PREFIX_BYTES,
                "a client can track at most " + MAX_PREFIXES + " prefixes with " + MAX_TOTAL_PREFIX_BYTES
                        + " bytes in total: use fewer and shorter prefixes");
        for (int i = 0; i < added.size(); i++) {
            checkNoOverlap(added.get(i), existing, "an existing");
            checkNoOverlap(added.get(i), added.subList(i + 1, added.size()), "another provided");
        }
        return all.stream().sorted().toList();
    }

    private static void checkNoOverlap(String prefix, List<String> others, String which) {
        for (String other : others) {
            if (prefix.startsWith(other) || other.startsWith(prefix)) {
                throw new CommandException("ERR Prefix '" + prefix + "' overlaps with " + which + " prefix '" + other
                        + "'. Prefixes for a single client must not overlap.");
            }
        }
    }

    private static void check(boolean condition, String otherwise) {
        if (!condition) {
            throw new CommandException("ERR " + otherwise);
        }
    }

    /** Returns the id of the connection that receives the invalidations; 0 for the client's own. */
    long redirectId() {
        return redirect == null ? 0 : redirect.id();
    }

    boolean isRedirectBroken() {
        return redirect != null && (redirect.stopped() || !redirect.socket().isOpen());
    }

    /** Returns the letters for the flags in {@code CLIENT LIST}. */
    String flags() {
        return "t" + (isRedirectBroken() ? "R" : "") + (mode == Mode.BCAST ? "B" : "");
    }

    List<byte[]> prefixBytes() {
        return prefixes.stream()
                .map(prefix -> prefix.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
    }
}
