package dev.huck.script.lua.legacy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.script.lua.binding.NativeLuaLoader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import party.iroiro.luajava.Lua;

/** Tests that the work of a string search is charged as steps. */
class LuaPatternCostEstimatorTest extends LegacyLuaEngineTestBase {
    /**
     * A prefix that leaves a script about two million steps, so that a search hits the limit quickly. Long error
     * messages cost many steps.
     */
    private static final String NEARLY_SPENT = "local s = ('x'):rep(25e6) for i = 1, 192 do pcall(error, s, 0) end ";

    private static final List<String> ITEMS = List.of(
            "a", "b", "1", " ", ".", "%a", "%A", "%d", "%s", "%w", "%p", "%l", "%u", "%x", "%c", "%z", "%.", "[ab]",
            "[^a]", "[a-c]", "[%d-]", "[]]", "[^]a]", "%b()", "%baa", "%f[%w]", "%f[%z]", "(", ")", "(.)", "(a*)", "()",
            "%1", "%2", "*", "+", "-", "?", "*", "+", "-", "?", "^", "$", "[", "]", "%", "\0");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a:find('.-.-b')",
                "a:match('(a*)a*b')",
                "a:gmatch('a*a*b')()",
                "a:gfind('a*a*b')()",
                "a:gsub('a*a*b', '')",
                "a:gsub('a*a*b', {})",
                "a:find(('a?'):rep(23) .. ('a'):rep(23) .. 'b', -23)",
                "a:find(('a*'):rep(20) .. 'b')", // this search would practically never end
                "string.rep('(', 6000):find('%b()')",
                "a:rep(100):find(a:rep(10) .. 'b', 1, true)",
                "pcall(string.find, a, '.-.-b')",
                "local b = a:rep(1000) for i = 1, 100 do b:find('%d') end"
            })
    void expensiveSearchIsStopped(String search) throws IOException {
        String failure = failure(NEARLY_SPENT + "local a = ('a'):rep(600) " + search + " return 1");
        assertTrue(failure.contains("too many steps"), failure);
    }

    @Test
    void cheapSearchIsNotStopped() throws IOException {
        assertEquals("nil", run(NEARLY_SPENT + "return (('a'):rep(60):find('.-.-b'))"));
    }

    @Test
    void ordinaryPatternsWorkOnMegabytes() throws IOException {
        assertEquals(
                "[200000, 200000, 4199999, 4200001, 200000]",
                run("local s, n = ('some_name=its value;\\n'):rep(2e5), 0"
                        + " for name, value in s:gmatch('([%w_]+)=([^;]*);') do n = n + 1 end"
                        + " return {n, select(2, s:gsub('%s*;%s*', ', and then there is ')), #s:match('^%s*(.-)%s*$'),"
                        + " (s .. 'end'):find('end', 1, true), (select(2, s:gsub('(%w+)=(%w+)', '%2=%1')))}"));
    }

    @Test
    void cjsonDecodesLongNumberWithinStepLimit() throws IOException {
        assertEquals("1", run("return cjson.decode(('0'):rep(1e6) .. '1')"));
    }

    /** If the estimator took a different path than Lua, its step count would be meaningless. */
    @Test
    void estimatorFindsAsManyMatchesAsLua() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        int found = 0;
        try (Lua lua = NativeLuaLoader.open()) {
            lua.openLibrary("string");
            lua.run("function count(text, pattern) pattern = pattern:gsub('0', '\\0') text = text:gsub('0', '\\0')"
                    + " local ok, _, n = pcall(string.gsub, text, pattern, '') return ok and n or -1 end");
            for (int i = 0; i < 20_000; i++) {
                String text = pick(random, List.of("aaab1 ()].-AF\t\0".split("")), 12);
                String pattern = pick(random, ITEMS, 6);
                LuaPatternCostEstimator search =
                        new LuaPatternCostEstimator(bytes(text), bytes(pattern), 1_000_000, null);
                search.matching(1, Integer.MAX_VALUE);
                lua.getGlobal("count");
                lua.push(text.replace('\0', '0'));
                lua.push(pattern.replace('\0', '0'));
                lua.pCall(2, 1);
                int matches = (int) lua.toNumber(-1);
                lua.pop(1);
                if (matches >= 0) {
                    assertEquals(matches, search.matches(), pattern + " in " + text);
                    found += Math.min(1, matches);
                }
            }
        }
        assertTrue(found > 3_000, "" + found);
    }

    private static String pick(SplittableRandom random, List<String> parts, int most) {
        return random.ints(random.nextInt(most + 1), 0, parts.size())
                .mapToObj(parts::get)
                .collect(Collectors.joining());
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }
}
