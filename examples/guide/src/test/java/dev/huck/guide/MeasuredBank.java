package dev.huck.guide;

import dev.huck.json.Machines;
import dev.huck.raft.api.ForwardingMachine;
import dev.huck.raft.api.Metric;
import java.util.List;

final class MeasuredBank extends ForwardingMachine {
    private final Bank.Accounts accounts;

    MeasuredBank() {
        this(new Bank.Accounts());
    }

    private MeasuredBank(Bank.Accounts accounts) {
        super(Machines.of(Bank.class, accounts));
        this.accounts = accounts;
    }

    @Override
    public List<Metric> measurements() {
        double reserve = (double) accounts.balance("anna");
        return List.of(Metric.gauge("bank_reserve", "The balance of the first account.", reserve));
    }
}
