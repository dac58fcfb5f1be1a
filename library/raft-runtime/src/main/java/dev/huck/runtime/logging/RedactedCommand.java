package dev.huck.runtime.logging;

import dev.huck.common.Texts;
import dev.huck.raft.api.Command;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A command as the {@link AuditLog} shows it: without secrets, and of a limited length.
 *
 * @param isComplete whether nothing was hidden or left out
 */
public record RedactedCommand(String text, boolean isComplete) {
    private static final int MAX_WORD_LENGTH = 300;
    private static final int MAX_TEXT_LENGTH = 3_000;

    /** Matches the ACL rules that have no secret. Any other word may be a password whose {@code >} was forgotten. */
    private static final Pattern PUBLIC_RULE = Pattern.compile(
            "(?is)(?!.*[\\s(][<>#!])\\(?([-+~%&].*|group=.*|on|off|nopass|reset(pass|keys|channels|groups)?"
                    + "|all(keys|channels|commands|groups)|nocommands|clearselectors|(skip-)?sanitize-payload)\\)?");

    private static final Pattern SECRET_SETTING = Pattern.compile("(?i)pass|auth|secret|token|credential");

    private static final Set<String> MAY_HAVE_SECRETS = Set.of("acl", "auth", "config", "hello");

    /** Converts a command. */
    public static RedactedCommand of(Command command) {
        StringBuilder text = new StringBuilder(command.name().toUpperCase(Locale.ROOT));
        boolean isComplete = true;
        for (int i = 0; i < command.count(); i++) {
            if (text.length() > MAX_TEXT_LENGTH) {
                return new RedactedCommand(text + " (" + (command.count() - i) + " more)", false);
            }
            // A long word is not shortened, because the part that marks it as a secret may be its end.
            String word = command.length(i) > MAX_WORD_LENGTH ? null : command.string(i);
            String shown = word == null ? "(" + command.length(i) + " bytes)" : withoutSecret(command, i, word);
            isComplete &= shown.equals(word);
            text.append(' ').append(shown.isEmpty() || shown.contains(" ") ? "'" + shown + "'" : shown);
        }
        return new RedactedCommand(text.toString(), isComplete);
    }

    private static String withoutSecret(Command command, int at, String word) {
        if (command.name().equals("acl") && at > 0) {
            boolean isName = at == 1 || command.is(0, "deluser");
            if (isName ? !word.matches("(?s)(.*\\s)?[<>#!].*") : isPublicRule(command, at, word)) {
                // If a space was forgotten, a password follows in the same word.
                String shown = word.replaceFirst("(?s)([<>]).+", "$1" + Texts.REDACTED);
                return shown.contains("://") ? Texts.withoutUrlSecrets(shown) : shown;
            }
            return (word.matches("(?s)[<>#!].+") ? word.substring(0, 1) : "") + Texts.REDACTED;
        }
        if (command.name().startsWith("config") && isSecretValue(command, at, word)) {
            return Texts.REDACTED;
        }
        return Texts.withoutUrlSecrets(word);
    }

    private static boolean isPublicRule(Command command, int at, String word) {
        boolean followsLoneSign = command.is(at - 1, ">") || command.is(at - 1, "<");
        return !followsLoneSign && PUBLIC_RULE.matcher(word).matches();
    }

    /** A malformed command may have a secret at any place after the setting's name, or in the same word. */
    private static boolean isSecretValue(Command command, int at, String word) {
        for (int before = 0; before < at; before++) {
            boolean isValueOfIt = before == at - 1 || command.count() % 2 == (command.is(0, "set") ? 0 : 1);
            if (isValueOfIt
                    && (command.length(before) > MAX_WORD_LENGTH
                            || SECRET_SETTING.matcher(command.string(before)).find())) {
                return true;
            }
        }
        return SECRET_SETTING.matcher(word).find() && !word.matches("[a-zA-Z-]+");
    }

    /** An error may repeat an argument, so only its code is shown if an argument is hidden. */
    String shownError(String error) {
        return shortened(isComplete ? error : error.split(" ", 2)[0]);
    }

    static String shortened(String text) {
        return Texts.shortened(text, MAX_WORD_LENGTH);
    }

    /** Returns a command for {@code MONITOR} and {@code SLOWLOG}, in which a mark replaces each argument that may be a secret. */
    public static Command withoutSecrets(Command command) {
        if (!MAY_HAVE_SECRETS.contains(command.name())) {
            return command;
        }
        Object[] words = new Object[command.count()];
        Arrays.setAll(words, at -> {
            // A malformed HELLO may have the password anywhere.
            boolean isLogin = command.name().equals("auth")
                    || (command.name().equals("hello") && at > 0 && !(at == 1 && command.is(1, "auth")));
            return isLogin || command.length(at) > MAX_WORD_LENGTH
                    ? Texts.REDACTED
                    : withoutSecret(command, at, command.string(at));
        });
        return Command.of(command.typedName(), words);
    }
}
