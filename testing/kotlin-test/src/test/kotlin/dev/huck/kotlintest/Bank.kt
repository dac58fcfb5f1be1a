package dev.huck.kotlintest

import dev.huck.json.CallContext
import dev.huck.raft.api.Emits
import dev.huck.raft.api.Read
import dev.huck.raft.api.Write
import java.time.Duration
import kotlinx.coroutines.runBlocking

data class AccountId(val name: String)

sealed class Reason {
    data object Cash : Reason()
    data class Invoice(val number: Int) : Reason()
}

data class Posting(val account: AccountId, val amount: Long, val reason: Reason = Reason.Cash) {
    init {
        require(amount != 0L) { "the amount is zero" }
    }
}

class Overdrawn(val missing: Long) : RuntimeException("$missing are missing")

@Emits(Posting::class)
interface Bank {
    @Write suspend fun post(posting: Posting): Long
    @Write suspend fun postLater(posting: Posting, delay: Duration)
    @Read suspend fun history(account: AccountId): List<Posting>
}

class BankState : Bank {
    private val postings = mutableMapOf<AccountId, MutableList<Posting>>()

    override suspend fun post(posting: Posting): Long {
        val balance = history(posting.account).sumOf { it.amount } + posting.amount
        if (balance < 0) throw Overdrawn(-balance)
        postings.getOrPut(posting.account) { mutableListOf() } += posting
        CallContext.emit(posting)
        return balance
    }

    override suspend fun postLater(posting: Posting, delay: Duration) {
        CallContext.schedule(Bank::class.java, delay) { runBlocking { it.post(posting) } }
    }

    override suspend fun history(account: AccountId) = postings[account].orEmpty()
}
