package dev.huck.raft.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.huck.raft.api.CommandTips.RequestPolicy;
import dev.huck.raft.api.CommandTips.ResponsePolicy;
import dev.huck.raft.api.CommandTips.TransactionRole;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class CommandTipsTest {
    private static CommandTable table(UnaryOperator<CommandSpec> describe) {
        return CommandTable.builder()
                .read("dbsize", Arity.arity(0), (context, command, reply) -> reply.integer(0))
                .read("own", Arity.atLeast(0), (context, command, reply) -> reply.ok(), describe)
                .build();
    }

    @Test
    void tipsAreParsedWhenTheTableIsBuilt() {
        CommandTable table = table(spec -> spec.tips("request_policy:multi_shard", "response_policy:agg_max")
                .keys(1, -1, 3));
        assertEquals(
                new CommandTips(RequestPolicy.MULTI_SHARD, ResponsePolicy.AGG_MAX, TransactionRole.NONE, 3),
                table.tips("own"));
        assertSame(table.tips("own"), table.tips("own"));
        assertEquals("own", table.nameWithTips(tips -> tips.keyStep() == 3));
    }

    @Test
    void onlyATableWithoutTipsIsRoutedByRedisNames() {
        assertEquals(ResponsePolicy.AGG_SUM, table(spec -> spec).tips("dbsize").response());
        assertEquals(
                CommandTips.NONE, table(spec -> spec.tips("transaction:begin")).tips("dbsize"));
    }

    @Test
    void unfitTipsAreRefusedWithAdvice() {
        assertRefused("begin it with", spec -> spec.tips("all_shards"));
        assertRefused("declare one of", spec -> spec.tips("request_policy:all"));
        assertRefused("declare one of", spec -> spec.tips("request_policy:cursor", "request_policy:all_shards"));
        assertRefused("keys(1, -1, step)", spec -> spec.keys(2, -1, 1).tips("request_policy:multi_shard"));
        assertRefused("with keys", spec -> spec.keys(1, 1, 1).tips("request_policy:all_shards"));
        assertRefused("first argument", spec -> spec.tips("request_policy:cursor"));
        assertRefused("needs the request_policy", spec -> spec.tips("response_policy:agg_sum"));
        assertRefused("transaction:unwatch", spec -> spec.tips("transaction:watch"));
    }

    private static void assertRefused(String advice, UnaryOperator<CommandSpec> describe) {
        String message = assertThrows(IllegalArgumentException.class, () -> table(describe))
                .getMessage();
        assertTrue(message.contains(advice), message);
    }
}
