package dev.huck.raft.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.command.CommandArgument;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandSyntaxParserTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "key; key",
                "[message]; message?",
                "key ...; key*",
                "key value ...; key_value{key value}*",
                "[ASYNC|SYNC]; async_sync<ASYNC SYNC>?",
                "[protover]; protover?",
                "[AUTH username password]; username_password{AUTH: username password}?",
                "[EX seconds|PX milliseconds|KEEPTTL]; seconds_milliseconds_keepttl<EX:seconds PX:milliseconds KEEPTTL>?",
                "GET pattern; GET:pattern",
                "ip:port|ID client-id ...; ip:port_client-id<ip:port ID:client-id*>",
                "[IF index] ...; IF:index?*",
                "STREAMS key ... id ...; STREAMS:key* id*",
                "key [NX|XX] value; key nx_xx<NX XX>? value",
                "what]ever; what]ever",
                "...; *",
                "''; ''",
            })
    void syntaxIsParsedIntoArguments(String text, String parts) {
        assertEquals(parts, text(CommandSyntaxParser.parse(text)));
    }

    private static String text(List<CommandArgument> arguments) {
        return arguments.stream().map(CommandSyntaxParserTest::text).collect(Collectors.joining(" "));
    }

    private static String text(CommandArgument argument) {
        String token = argument.token();
        String inside = text(argument.parts());
        String text = switch (argument.kind()) {
            case STRING -> (token.isEmpty() ? "" : token + ":") + argument.name();
            case TOKEN -> token;
            case ONE_OF -> argument.name() + "<" + inside + ">";
            case BLOCK -> argument.name() + "{" + (token.isEmpty() ? "" : token + ": ") + inside + "}";
        };
        return text + (argument.optional() ? "?" : "") + (argument.multiple() ? "*" : "");
    }
}
