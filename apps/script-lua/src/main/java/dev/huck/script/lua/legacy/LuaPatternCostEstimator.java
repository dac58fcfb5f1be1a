package dev.huck.script.lua.legacy;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a string search in Java before Lua does, to count its work, because Lua cannot be interrupted during a search
 * and a short pattern can take years. It backtracks exactly as Lua does, but results and errors still come from Lua.
 */
final class LuaPatternCostEstimator {
    /** This many character checks count as one step. */
    private static final int CHECKS_PER_STEP = 4;
    /** Plain byte comparisons are this many times faster than character checks. */
    private static final int BYTES_PER_CHECK = 8;

    private static final int MAX_CAPTURES = 32;
    private static final int NO_MATCH = -1;

    // Special values for the length of a capture: still open, or a position capture.
    private static final int OPEN = -1;
    private static final int POSITION = -2;

    /** Aborts the search because it exceeds the work limit, or because Lua will reject the pattern at this point. */
    private static final class SearchAborted extends RuntimeException {
        private static final long serialVersionUID = 1;

        SearchAborted() {
            super(null, null, false, false);
        }
    }

    private final ByteBuffer text;
    private final ByteBuffer pattern;
    /** The length of the pattern, which ends at its first zero byte. */
    private final int patternEnd;

    private final long maxWork;
    private final @Nullable LuaHashCollisionCounter collisions;
    private final int[] starts = new int[MAX_CAPTURES];
    private final int[] lengths = new int[MAX_CAPTURES];
    private int captures;
    private long work;
    private int matches;

    /**
     * Prepares a search with a step limit. If the matches will become Lua strings, {@code collisions} is charged for
     * them; otherwise it is null.
     */
    LuaPatternCostEstimator(
            ByteBuffer text, ByteBuffer pattern, long maxSteps, @Nullable LuaHashCollisionCounter collisions) {
        this.text = text;
        this.pattern = pattern;
        this.maxWork = maxSteps * CHECKS_PER_STEP;
        this.collisions = collisions;
        int end = 0;
        while (end < pattern.limit() && pattern.get(end) != 0) {
            end++;
        }
        this.patternEnd = end;
    }

    long steps() {
        return (work + patternEnd / BYTES_PER_CHECK) / CHECKS_PER_STEP;
    }

    int matches() {
        return matches;
    }

    /**
     * Searches for the pattern as literal text. Positions count as in Lua: from 1, or from the end if they are
     * negative.
     */
    void plain(int from) {
        int length = pattern.limit();
        int first = index(from);
        int at = first;
        for (; length > 0 && matches == 0 && at <= text.limit() - length && work <= maxWork; at++) {
            if (text.get(at) == pattern.get(0)) {
                int same = text.slice(at, length).mismatch(pattern);
                work += 1 + (same < 0 ? length : same) / BYTES_PER_CHECK;
                matches += same < 0 ? 1 : 0;
            }
        }
        work += (at - first) / BYTES_PER_CHECK;
    }

    /** Searches for successive matches, up to the given number. */
    void matching(int from, int max) {
        boolean isAnchored = symbol(0) == '^';
        int at = index(from);
        try {
            while (matches < max && at <= text.limit()) {
                captures = 0;
                int end = match(at, isAnchored ? 1 : 0);
                if (end != NO_MATCH) {
                    matches++;
                    countStrings(at, end);
                }
                if (isAnchored) {
                    return;
                }
                at = Math.max(end, at + 1);
            }
        } catch (SearchAborted e) {
            // The work counted so far is the result.
        }
    }

    /**
     * Charges for the strings that a match creates: one for each capture, or one for the whole match if there are no
     * captures.
     */
    private void countStrings(int from, int to) {
        for (int i = 0; i < captures; i++) {
            spend(Math.max(0, lengths[i]));
            countString(starts[i], lengths[i]);
        }
        if (captures == 0) {
            countString(from, to - from);
        }
    }

    private void countString(int from, int length) {
        if (collisions != null && length >= LuaHashCollisionCounter.LONG_STRING_BYTES) {
            collisions.onStringCreated(text.slice(from, length));
        }
    }

    private int index(int position) {
        return Math.max(0, Math.min(text.limit(), position < 0 ? text.limit() + position : position - 1));
    }

    /** Matches the rest of the pattern at a text position, and returns the end of the match or {@link #NO_MATCH}. */
    private int match(int at, int item) {
        while (at != NO_MATCH) {
            spend(1);
            int first = symbol(item);
            int second = symbol(item + 1);
            if (first == 0) {
                return at;
            } else if (first == '(') {
                return second == ')' ? open(at, item + 2, POSITION) : open(at, item + 1, OPEN);
            } else if (first == ')') {
                return close(at, item + 1);
            } else if (first == '$' && second == 0) {
                return at == text.limit() ? at : NO_MATCH;
            } else if (first == '%' && second == 'b') {
                at = balanced(at, symbol(item + 2), symbol(item + 3));
                item += 4;
            } else if (first == '%' && second == 'f') {
                require(symbol(item + 2) == '[');
                int end = endOfClass(item + 2);
                at = !isIn(character(at - 1), item + 2, end) && isIn(character(at), item + 2, end) ? at : NO_MATCH;
                item = end;
            } else if (first == '%' && second >= '0' && second <= '9') {
                at = matchBackReference(at, second - '1');
                item += 2;
            } else {
                int end = endOfClass(item);
                int repetition = symbol(end);
                if (repetition == '-') {
                    return shortest(at, item, end);
                } else if (repetition == '*' || repetition == '+' || repetition == '?') {
                    return longest(at, item, end, repetition == '+' ? 1 : 0, repetition == '?' ? 1 : text.limit());
                }
                at = fits(at, item, end) ? at + 1 : NO_MATCH;
                item = end;
            }
        }
        return NO_MATCH;
    }

    private int longest(int at, int item, int end, int min, int max) {
        int count = 0;
        while (count < max && fits(at + count, item, end)) {
            count++;
        }
        int found = NO_MATCH;
        for (; found == NO_MATCH && count >= min; count--) {
            found = match(at + count, end + 1);
        }
        return found;
    }

    private int shortest(int at, int item, int end) {
        int found = match(at, end + 1);
        while (found == NO_MATCH && fits(at, item, end)) {
            found = match(++at, end + 1);
        }
        return found;
    }

    private int open(int at, int rest, int kind) {
        require(captures < MAX_CAPTURES);
        starts[captures] = at;
        lengths[captures++] = kind;
        int found = match(at, rest);
        if (found == NO_MATCH) {
            captures--;
        }
        return found;
    }

    private int close(int at, int rest) {
        int capture = captures - 1;
        while (capture >= 0 && lengths[capture] != OPEN) {
            capture--;
        }
        require(capture >= 0);
        lengths[capture] = at - starts[capture];
        int found = match(at, rest);
        if (found == NO_MATCH) {
            lengths[capture] = OPEN;
        }
        return found;
    }

    /** Matches a back-reference to an earlier capture. */
    private int matchBackReference(int at, int capture) {
        require(capture >= 0 && capture < captures && lengths[capture] != OPEN);
        int length = lengths[capture];
        if (length == POSITION || length > text.limit() - at) {
            return NO_MATCH;
        }
        spend(length / BYTES_PER_CHECK);
        return text.slice(at, length).equals(text.slice(starts[capture], length)) ? at + length : NO_MATCH;
    }

    private int balanced(int at, int opening, int closing) {
        require(opening != 0 && closing != 0);
        if (character(at) != opening) {
            return NO_MATCH;
        }
        int depth = 1;
        while (depth > 0 && ++at < text.limit()) {
            spend(1);
            depth += character(at) == closing ? -1 : character(at) == opening ? 1 : 0;
        }
        return depth == 0 ? at + 1 : NO_MATCH;
    }

    /** Returns the end of the pattern item that matches one character. */
    private int endOfClass(int item) {
        int end = item + 1;
        if (symbol(item) == '%') {
            require(symbol(end++) != 0);
        } else if (symbol(item) == '[') {
            end += symbol(end) == '^' ? 1 : 0;
            do {
                require(symbol(end) != 0);
                end += symbol(end) == '%' ? 2 : 1;
            } while (symbol(end) != ']');
            end++;
            spend((end - item) / 2);
        }
        return end;
    }

    private boolean fits(int at, int item, int end) {
        return at < text.limit() && isIn(character(at), item, end);
    }

    private boolean isIn(int character, int item, int end) {
        spend(1 + (end - item) / 4);
        return switch (symbol(item)) {
            case '.' -> true;
            case '%' -> isOfKind(character, symbol(item + 1));
            case '[' ->
                symbol(item + 1) == '^'
                        ? !isListed(character, item + 2, end - 1)
                        : isListed(character, item + 1, end - 1);
            default -> symbol(item) == character;
        };
    }

    private boolean isListed(int character, int from, int to) {
        boolean found = false;
        for (int item = from; item < to && !found; item++) {
            if (symbol(item) == '%') {
                found = isOfKind(character, symbol(++item));
            } else if (symbol(item + 1) == '-' && item + 2 < to) {
                found = character >= symbol(item) && character <= symbol(item + 2);
                item += 2;
            } else {
                found = character == symbol(item);
            }
        }
        return found;
    }

    private static boolean isOfKind(int character, int kind) {
        boolean isAscii = character < 128;
        boolean isOpposite = kind >= 'A' && kind <= 'Z';
        return switch (isOpposite ? kind - 'A' + 'a' : kind) {
            case 'a' -> isOpposite != (isAscii && Character.isLetter(character));
            case 'c' -> isOpposite != (character < ' ' || character == 127);
            case 'd' -> isOpposite != (character >= '0' && character <= '9');
            case 'l' -> isOpposite != (character >= 'a' && character <= 'z');
            case 'p' -> isOpposite != (character > ' ' && character < 127 && !Character.isLetterOrDigit(character));
            case 's' -> isOpposite != (character == ' ' || (character >= '\t' && character <= '\r'));
            case 'u' -> isOpposite != (character >= 'A' && character <= 'Z');
            case 'w' -> isOpposite != (isAscii && Character.isLetterOrDigit(character));
            case 'x' -> isOpposite != (isAscii && Character.digit(character, 16) >= 0);
            case 'z' -> isOpposite != (character == 0);
            default -> character == kind;
        };
    }

    private int symbol(int item) {
        return item < patternEnd ? pattern.get(item) & 0xff : 0;
    }

    private int character(int at) {
        return at >= 0 && at < text.limit() ? text.get(at) & 0xff : 0;
    }

    private void spend(int checks) {
        work += checks;
        require(work <= maxWork);
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new SearchAborted();
        }
    }
}
