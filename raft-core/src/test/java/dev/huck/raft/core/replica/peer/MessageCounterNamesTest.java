package dev.huck.raft.core.replica.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.runtime.message.PeerMessage;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MessageCounterNamesTest {
    /** The names that the second release shows. A new type of message adds its name here. */
    private static final String NAMES = """
            pre_vote pre_vote_reply request_vote vote_reply append append_reply serve_chunk no_chunk install_snapshot
            snapshot_reply timeout_now catch_up query query_reply fetch fetched read_index_request read_index_reply
            join_request confirm join_reply invitation outdated forwarding_open forwarding_opened forwarding_commands
            forwarding_answers forwarding_closed forwarding_expected forwarding_left comparison_report
            comparison_question comparison_answer roll_call_question roll_call_answer introduction
            transport_request transport_reply checksum_request checksum_reply chosen_state_request chosen_state_chunk""";

    @Test
    void everyMessageTypeIsCountedUnderItsReleasedName() {
        List<MessageCounterNames> expected = Stream.of(NAMES.split("\\s+"))
                .sorted()
                .map(name -> new MessageCounterNames("sent_" + name, "received_" + name))
                .toList();
        assertEquals(
                expected,
                records(PeerMessage.class)
                        .map(MessageCounterNames::of)
                        .sorted(Comparator.comparing(MessageCounterNames::sent))
                        .toList());
    }

    private static Stream<Class<?>> records(Class<?> type) {
        return type.isSealed()
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(MessageCounterNamesTest::records)
                : Stream.of(type);
    }
}
