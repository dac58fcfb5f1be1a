package dev.huck.service.http.api;

import static dev.huck.service.http.api.ApiClient.quoted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.service.http.api.ApiClient.Reply;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Sends damaged bodies and queries to a real node. The property {@code huck.fuzz.seeds} sets their number. */
class CallFuzzTest {
    private static final int SEEDS = Integer.getInteger("huck.fuzz.seeds", 300);
    private static final String VALUE = quoted(CallTest.EVERYTHING);
    private static final List<MatchResult> TOKENS = Pattern.compile("\"(\\\\.|[^\"])*\"|[-\\w.]+")
            .matcher(VALUE)
            .results()
            .toList();
    private static final List<String> ODD_VALUES = List.of(quoted("""
            null true 0 -0 -1 1.0 1e3 1E400 1e-400 2147483648 99999999999999999999 1e2147483648 `` `0` `-0` `NaN` `null` `1e9999` \
            `\\u0000` `\\udc00` `AP8` `AP9=` `====` `Z` `UTC+1` `-P1D` `P1W` `pt1s` `24:00` `+10000-01` `0500-01` `2030-13` `-5` `--02-30` `2030-01-31t12:00z` \
            `2030-01-31T12:00:00+01:00` `2030-01-31T23:59:60Z` `+1000000000-12-31T00:00:00Z` `@type` `Dot` `LIME` [] {} [[]] [null] \
            [`Dot`] [`Circle`,{}] {`@type`:`Dot`} {`@type`:null} {`@type`:`Group`,`shapes`:[]}""").split(" "));
    private static final List<String> QUERY =
            List.of("flag=true", "small=1", "real=0.5", "color=RED", "bytes=AP8", "chars=a", "price=1.50");

    private static <T> T any(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static String withOtherToken(Random random) {
        MatchResult token = any(random, TOKENS);
        String other = random.nextInt(3) == 0 ? any(random, TOKENS).group() : any(random, ODD_VALUES);
        return VALUE.substring(0, token.start()) + other + VALUE.substring(token.end());
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Returns whether the node has accepted the request. */
    private static boolean isAccepted(Reply reply, String request) {
        if (reply.status() != 200) {
            assertEquals(400, reply.status(), request);
            // Such a message would mean that the check has passed a value to the service that the service can't read.
            String detail = reply.problem(400).path("detail").asText();
            assertFalse(detail.contains("it is not a") && !detail.contains("negative"), request + ": " + detail);
        }
        return reply.status() == 200;
    }

    @Test
    void requestIsRefusedClearlyOrItsValueComesBackInAValidForm() {
        try (TestCluster cluster = TestCluster.of(1, Shop::machine).start()) {
            ApiClient api = ApiClient.of(cluster.node(0)).with("Content-Type", "application/json");
            int accepted = 0;
            for (int seed = 0; seed < SEEDS; seed++) {
                Random random = new Random(seed * 0x9E3779B97F4A7C15L);
                String value = withOtherToken(random);
                byte[] body = ("{\"value\":" + value + "}").getBytes(StandardCharsets.UTF_8);
                if (seed % 4 == 0) {
                    body[random.nextInt(body.length)] = (byte) random.nextInt();
                } else if (seed % 4 == 1) {
                    String odd = any(random, QUERY).split("=", -1)[0] + "="
                            + encode(any(random, ODD_VALUES).replace("\"", ""));
                    String query = String.join("&", QUERY).replace(any(random, QUERY), odd);
                    isAccepted(api.get("/call/join?" + query), "seed " + seed + ": " + query);
                    continue;
                }
                Reply reply = seed % 4 == 2
                        ? api.get("/call/copy?value=" + encode(value))
                        : api.send("POST", "/call/copy", body).join();
                if (isAccepted(reply, "seed " + seed)) {
                    accepted++;
                    String result = reply.response().body();
                    byte[] again = ("{\"value\":" + result + "}").getBytes(StandardCharsets.UTF_8);
                    assertEquals(
                            result,
                            api.send("POST", "/call/copy", again)
                                    .join()
                                    .response()
                                    .body(),
                            "seed " + seed);
                }
            }
            assertTrue(accepted > SEEDS / 100, accepted + " requests were accepted");
        }
    }
}
