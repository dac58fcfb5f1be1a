package dev.huck.example.ledger;

import dev.huck.json.Calls;
import dev.huck.raft.api.*;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.*;

@SpringBootApplication(proxyBeanMethods = false)
@RestController
record LedgerApplication(Ledger ledger) {
    @PostMapping("/payments")
    Ledger.Posting pay(@RequestHeader("Idempotency-Key") String key, @RequestBody Ledger.Payment payment) {
        return Calls.withKey(ledger, key).pay(payment);
    }

    @PostMapping(path = "/holds", params = "seconds")
    long hold(@RequestHeader("Idempotency-Key") String key, @RequestBody Ledger.Payment payment, int seconds) {
        return Calls.withKey(ledger, key).hold(payment, seconds);
    }

    @PostMapping("/holds/{id}/capture")
    Ledger.Posting capture(@RequestHeader("Idempotency-Key") String key, @PathVariable long id) {
        return Calls.withKey(ledger, key).capture(id);
    }

    @GetMapping("/balances")
    Map<String, Long> balances() {
        return ledger.balances();
    }

    @ExceptionHandler({CommandException.class, IllegalArgumentException.class, HuckException.class})
    ResponseEntity<String> refuse(Exception e) {
        return ResponseEntity.status(e instanceof HuckException ? 503 : 400).body(e.getMessage());
    }

    @Bean
    LeaderTask relay(JdbcTemplate database) {
        return (client, term) -> client.feed(Ledger.Posting.class).consume("postgres", events -> {
            for (var event : events) {
                // A restore has undone any rows between the two positions.
                database.update("DELETE FROM postings WHERE id > ? AND id < ?", event.previous(), event.position());
                var row = event.value();
                String insert = "INSERT INTO postings VALUES (?, ?, ?, ?, ?) ON CONFLICT (id) DO NOTHING";
                database.update(insert, event.position(), row.number(), row.from(), row.to(), row.amount());
            }
        });
    }

    public static void main(String[] arguments) {
        SpringApplication.run(LedgerApplication.class, arguments);
    }
}
