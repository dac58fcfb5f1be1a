package dev.huck.example.ledger;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.huck.raft.api.LeaderTask;
import dev.huck.raft.testkit.cluster.TestCluster;
import dev.huck.spring.HuckTest;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.context.bean.override.convention.TestBean;

@Tag("ci")
@SpringBootTest
@HuckTest
class LedgerApplicationTest {
    @Test
    void repeatedPaymentIsMadeOnce(@Autowired LedgerApplication application, @Autowired TestCluster cluster) {
        Ledger.Payment payment = new Ledger.Payment("bank", "anna", 30);
        Ledger.Posting first = application.pay("order-1", payment);
        cluster.killLeader();
        assertEquals(first, application.pay("order-1", payment));
        assertEquals(30, application.balances().get("anna"));
    }

    // This test has no database, so it replaces the two beans that need one.
    @TestBean
    DataSource dataSource;

    @TestBean
    LeaderTask relay;

    static DataSource dataSource() {
        return new DriverManagerDataSource();
    }

    static LeaderTask relay() {
        return (client, term) -> {};
    }
}
