package dev.huck.kotlintest

import dev.huck.json.CallContext
import dev.huck.raft.api.Emits
import dev.huck.raft.api.Formerly
import dev.huck.raft.api.Read
import dev.huck.raft.api.Since
import dev.huck.raft.api.Write
import java.time.Duration
import kotlinx.coroutines.runBlocking

/** The second version of both banks. */
@Emits(NextBank.Posting::class)
interface NextBank {
    data class Posting(
        val account: AccountId,
        @Formerly("amount") val cents: Long,
        val reason: Reason = Reason.Cash,
        @param:Since(2) val priority: Int = 5,
    )

    // JavaBank declares the exception, so its successor must.
    @Write @Throws(Overdrawn::class) suspend fun post(posting: Posting, @Since(2) limit: Long? = null): Long
    @Write fun postLater(posting: Posting, delay: Duration)
    @Read fun history(account: AccountId): List<Posting>

    class State : NextBank {
        private val postings = mutableMapOf<AccountId, MutableList<Posting>>()

        override suspend fun post(posting: Posting, limit: Long?): Long {
            val balance = history(posting.account).sumOf { it.cents } + posting.cents
            if (balance < (limit ?: 0)) throw Overdrawn(-balance)
            postings.getOrPut(posting.account) { mutableListOf() } += posting
            CallContext.emit(posting)
            return balance
        }

        override fun postLater(posting: Posting, delay: Duration) {
            CallContext.schedule(NextBank::class.java, delay) { runBlocking { it.post(posting) } }
        }

        override fun history(account: AccountId) = postings[account].orEmpty()
    }
}
