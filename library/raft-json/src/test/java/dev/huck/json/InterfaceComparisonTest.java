package dev.huck.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.Formerly;
import dev.huck.raft.api.Read;
import dev.huck.raft.api.Since;
import dev.huck.raft.api.Write;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class InterfaceComparisonTest {
    record Receipt(long number, long left, List<Receipt> parts) {}

    interface Served {
        @Write
        Receipt pay(String from, String to, long amount);

        @Read
        long owed(String debtor, String creditor);

        @Read
        List<String> names(String prefix, Optional<Integer> limit);
    }

    private static List<String> conflicts(Class<?> proxy, Class<?> cluster) {
        return InterfaceComparison.conflicts(describe(proxy), describe(cluster));
    }

    private static InterfaceDescription describe(Class<?> type) {
        return InterfaceDescription.of(ServiceInterface.of(type));
    }

    interface Swapped {
        @Write
        void pay(String to, String from, long amount);

        @Read
        long owed(String creditor, String debtor);
    }

    @Test
    void swappedParametersOfWritesAndReadsConflict() {
        assertEquals(
                List.of(
                        "The parameters of pay are (to, from, amount) in the proxy, but (from, to, amount) in the cluster.",
                        "The parameters of owed are (creditor, debtor) in the proxy, but (debtor, creditor) in the cluster."),
                conflicts(Swapped.class, Served.class));
    }

    interface Changed {
        record Slip(String number, long rest) {}

        @Read
        Slip pay(String from, String to, double amount);

        @Read
        int owed(String debtor);

        @Read
        List<Long> names(Optional<String> prefix, Optional<Integer> limit, boolean isSorted);
    }

    @Test
    void eachDifferenceIsNamedWithItsMethod() {
        assertEquals(
                List.of(
                        "The parameter prefix of names has Optional<String> in the proxy, but String in the cluster.",
                        "The parameter isSorted of names is missing in the cluster.",
                        "The result of names has Long in the proxy, but String in the cluster.",
                        "The parameter creditor of owed is missing in the proxy.",
                        "The result of owed has int in the proxy, but long in the cluster.",
                        "The method pay is a read in the proxy, but a write in the cluster.",
                        "The parameter amount of pay has double in the proxy, but long in the cluster.",
                        "The component number of the result of pay has String in the proxy, but long in the cluster.",
                        "The component rest of the result of pay is missing in the cluster."),
                conflicts(Changed.class, Served.class));
    }

    interface Newer {
        record Note(
                @Formerly("number") long id,
                long left,
                List<Note> parts,
                @Since(2) long fee) {}

        @Write
        @Formerly("pay")
        Note transfer(String payer, String payee, long amount, @Since(2) Optional<String> note);

        @Write
        @Since(2)
        void freeze(String account);
    }

    @Test
    void olderAndNewerVersionsAgree() {
        assertEquals(List.of(), conflicts(Newer.class, Served.class));
        assertEquals(List.of(), conflicts(Served.class, Newer.class));
        assertEquals(1, conflicts(Swapped.class, Renamed.class).size());
    }

    interface Renamed {
        @Write
        @Formerly("send")
        void pay(String from, String to, long amount);
    }

    interface Equivalent {
        record Rest(long left) {}

        @Write
        Rest pay(String from, String to, int amount);

        @Read
        CompletionStage<Long> owed(String debtor, String creditor);

        @Read
        Set<String> names(String prefix);
    }

    @Test
    void typesThatAreSentAlikeAgree() {
        assertEquals(List.of(), conflicts(Equivalent.class, Served.class));
    }

    @Test
    void interfaceWithoutParameterNamesAgrees() throws Exception {
        String json = ValueCodec.JSON.writeValueAsString(describe(Served.class));
        InterfaceDescription nameless = ValueCodec.JSON.readValue(
                json.replaceAll("\"(from|to|amount|debtor|creditor)\"", "\"\""), InterfaceDescription.class);
        assertEquals(List.of(), InterfaceComparison.conflicts(nameless, describe(Served.class)));
        assertEquals(List.of(), InterfaceComparison.conflicts(describe(Swapped.class), nameless));
        assertEquals(List.of(), InterfaceComparison.conflicts(nameless, nameless));
    }
}
