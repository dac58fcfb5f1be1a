package dev.huck.log.tool;

import dev.huck.raft.api.Command;
import dev.huck.raft.api.NodeDirectory;
import dev.huck.raft.api.admin.MemberInfo;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats values for a terminal: each on one line, without control characters. */
final class TerminalFormatter {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private static final Instant FIRST_COMMAND = Instant.EPOCH.plus(Duration.ofDays(1));

    private TerminalFormatter() {}

    static String of(NodeDirectory.Check check) {
        return "entries=" + check.entries() + " first=" + check.first() + " last=" + check.last() + " term="
                + check.term() + " corrupt=" + check.corrupt();
    }

    static String of(NodeDirectory.Coverage coverage) {
        return "up to " + of(coverage.completeUntil())
                + (coverage.recorded()
                        ? ""
                        : "; whether later writes are missing is unknown, as no node has recorded its progress");
    }

    static String of(NodeDirectory.Damage damage) {
        String entries = damage.index() == damage.through()
                ? "entry " + damage.index()
                : "entries " + damage.index() + " to " + damage.through();
        return damage.file() + ": " + (damage.index() == 0 ? "" : entries + ": ") + damage.what();
    }

    /**
     * Formats an entry's replicated time. Before the first command that time is near the epoch, and is shown as a dash.
     */
    static String of(Instant time) {
        return time.isBefore(FIRST_COMMAND) ? "-" : TIME.format(time);
    }

    static String of(List<MemberInfo> members) {
        return members.stream()
                .map(member -> member.id() + "@" + member.address() + "="
                        + member.voting().name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(" "));
    }

    /**
     * Formats a command as it would be typed in redis-cli.
     *
     * @param maxBytes how many bytes of an argument to show; 0 for all
     */
    static String of(Command command, int maxBytes) {
        StringBuilder line = new StringBuilder(quoted(command.typedName().getBytes(StandardCharsets.UTF_8), maxBytes));
        for (int i = 0; i < command.count(); i++) {
            line.append(' ').append(quoted(command.bytes(i), maxBytes));
        }
        return line.toString();
    }

    static String quoted(byte[] bytes, int maxBytes) {
        boolean cut = maxBytes > 0 && bytes.length > maxBytes;
        byte[] shown = cut ? Arrays.copyOf(bytes, maxBytes) : bytes;
        StringBuilder text = new StringBuilder();
        boolean plain = shown.length > 0;
        for (int at = 0; at < shown.length; ) {
            int length = printableCharacterLength(shown, at);
            String character = new String(shown, at, Math.max(1, length), StandardCharsets.UTF_8);
            if (length == 0) {
                text.append(String.format(Locale.ROOT, "\\x%02x", shown[at]));
            } else if (character.equals("\"") || character.equals("\\")) {
                text.append('\\').append(character);
            } else {
                text.append(character);
            }
            plain &= length > 0 && !" \"'\\".contains(character);
            at += Math.max(1, length);
        }
        String quoted = plain ? text.toString() : "\"" + text + "\"";
        return cut ? quoted + "...(" + bytes.length + " bytes)" : quoted;
    }

    /**
     * Returns the length in bytes of the UTF-8 character at an offset, or 0 if the character is invalid or not
     * printable.
     */
    private static int printableCharacterLength(byte[] bytes, int at) {
        int first = bytes[at] & 0xff;
        int length = first < 0x80 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
        if (at + length > bytes.length) {
            return 0;
        }
        try {
            int code = StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes, at, length))
                    .toString()
                    .codePointAt(0);
            return isPrintable(code) ? length : 0;
        } catch (CharacterCodingException e) {
            return 0;
        }
    }

    private static boolean isPrintable(int code) {
        return switch (Character.getType(code)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.PRIVATE_USE,
                    Character.SURROGATE,
                    Character.UNASSIGNED -> false;
            default -> true;
        };
    }
}
