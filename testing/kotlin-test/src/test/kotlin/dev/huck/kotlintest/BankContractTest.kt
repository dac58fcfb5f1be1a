package dev.huck.kotlintest

import dev.huck.json.Calls
import dev.huck.json.Machines
import dev.huck.raft.api.CommandException
import dev.huck.raft.api.Machine
import dev.huck.raft.testkit.cluster.TestCluster
import java.time.Duration
import kotlinx.coroutines.delay
import kotlinx.coroutines.runBlocking
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertFalse
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.assertThrows

class JavaBankTest : BankContract({ Machines.of(JavaBank::class.java, JavaBank.State()) })

class KotlinBankTest : BankContract({ Machines.of(Bank::class.java, BankState()) })

/** What a bank on three nodes does in either language, for callers in both languages. */
@Timeout(120)
abstract class BankContract(program: () -> Machine) {
    private val cluster = TestCluster.of(3) { program() }.start()
    private val client = cluster.client()
    private val bank = client.`as`(Bank::class.java)
    private val anna = AccountId("anna")

    @AfterEach
    fun stopCluster() = cluster.close()

    @Test
    fun callersInKotlinJavaAndRespGetTheSameOutcomes(): Unit = runBlocking {
        val inJava = client.`as`(JavaBank::class.java)
        val account = JavaBank.AccountId("anna")
        assertEquals(30L, bank.post(Posting(anna, 30)))
        assertEquals(25L, inJava.post(JavaBank.Posting(account, -5, JavaBank.Invoice(7))))
        val refusal = assertThrows<JavaBank.Overdrawn> { inJava.post(JavaBank.Posting(account, -26, JavaBank.Cash())) }
        assertEquals(1L to "1 are missing", refusal.missing to refusal.message)
        assertContains("the amount is zero", cluster.send("POST", """{"account":{"name":"anna"},"amount":0}"""))

        assertEquals(listOf(Posting(anna, 30), Posting(anna, -5, Reason.Invoice(7))), bank.history(anna))
        assertEquals(
            """[{"account":{"name":"anna"},"amount":30,"reason":{"@type":"Cash"}},""" +
                """{"account":{"name":"anna"},"amount":-5,"reason":{"@type":"Invoice","number":7}}]""",
            cluster.send("HISTORY", """{"name":"anna"}""").asString(),
        )
    }

    @Test
    @Tag("ci")
    fun stateTimersKeysAndEventsSurviveFailoverAndRestart(): Unit = runBlocking {
        val postings = listOf(Posting(anna, 30), Posting(anna, -5, Reason.Invoice(7)))
        Calls.withKey(bank, "first").post(postings[0])
        bank.postLater(postings[1], Duration.ofSeconds(1))
        cluster.restart(cluster.killLeader())
        restartFromSnapshots()

        assertEquals(30L, Calls.withKey(bank, "first").post(postings[0]))
        while (bank.history(anna).size < 2) delay(10)
        assertEquals(postings, bank.history(anna))
        assertEquals(postings, client.feed(Posting::class.java).read(0, 10, Duration.ofSeconds(30)).map { it.value() })
    }

    @Test
    @Tag("ci")
    fun rollingUpgradeRenamesAndAddsProperties(): Unit = runBlocking {
        val next = client.`as`(NextBank::class.java)
        val urgent = NextBank.Posting(anna, -40, priority = 0)
        bank.post(Posting(anna, 30))
        restartFromSnapshots()
        cluster.upgrade(0) { Machines.of(NextBank::class.java, NextBank.State()) }
        assertEquals(31L, next.post(NextBank.Posting(anna, 1)))
        assertThrows<CommandException> { next.post(urgent) }
        assertThrows<CommandException> { next.post(NextBank.Posting(anna, 1), limit = -10) }

        cluster.upgrade { Machines.of(NextBank::class.java, NextBank.State()) }
        assertEquals(-9L, next.post(urgent, limit = -10))
        restartFromSnapshots()
        assertEquals(listOf(30L to 5, 1L to 5, -40L to 0), next.history(anna).map { it.cents to it.priority })
        assertEquals(listOf(30L, 1L, -40L), bank.history(anna).map { it.amount })
    }

    private fun restartFromSnapshots() {
        val applied = cluster.node(cluster.leader()).status().appliedIndex()
        for (node in (0..2).map(cluster::node)) {
            while (node.status().appliedIndex() < applied) Thread.sleep(2)
            val taken = node.client().send("RAFT", "SNAPSHOT", "NOW").toCompletableFuture().join()
            assertFalse(taken.isError, taken.toString())
        }
        repeat(3, cluster::kill)
        repeat(3, cluster::restart)
    }
}

fun assertContains(part: String, actual: Any?) = assertTrue(part in actual.toString(), actual.toString())
