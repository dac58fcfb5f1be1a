package dev.huck.kotlintest

import dev.huck.json.CallObserver
import dev.huck.json.Calls
import dev.huck.json.Machines
import dev.huck.json.TestService
import dev.huck.raft.api.CommandException
import dev.huck.raft.api.Read
import dev.huck.raft.api.Write
import dev.huck.raft.testkit.cluster.TestCluster
import java.math.BigDecimal
import java.time.Duration
import java.util.UUID
import java.util.concurrent.Semaphore
import java.util.function.Consumer
import kotlin.coroutines.resume
import kotlin.coroutines.suspendCoroutine
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.delay
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeoutOrNull
import org.junit.jupiter.api.AfterAll
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertFalse
import org.junit.jupiter.api.Assertions.assertNull
import org.junit.jupiter.api.Assertions.assertSame
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestInstance
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.assertThrows

@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KotlinCallsTest {
    sealed interface Outcome<out T>
    data class Found<T>(val value: T) : Outcome<T>
    object Missing : Outcome<Nothing>

    sealed class Level(open val rank: Int)
    data object Top : Level(1)
    data class Ranked(override val rank: Int) : Level(rank)

    data class Order(val count: Int, val note: String?, val id: UUID = UUID.randomUUID(), val price: BigDecimal = ONE) {
        var isPaid = false
        val total get() = price * count.toBigDecimal()

        @delegate:Transient val label by lazy { "$count pieces" }

        companion object {
            val ONE = BigDecimal("1.00")
        }
    }

    class Closed(val reason: Reason) : Exception("closed")

    interface Shop {
        @Write fun join(first: String?, bytes: ByteArray?, last: Int? = 7): String?
        @Write fun add(order: Order): Order
        @Read fun orders(): List<Order>
        @Write suspend fun mirror(values: List<Pair<Outcome<Reason>, Level?>>) = values
        @Write suspend fun fail(how: String)
        @Read fun failBlocking(how: String)
        @Write suspend fun pause(how: String)
        @Write suspend fun passGate()

        fun count() = orders().size
        suspend fun failLocally(): Unit = throw Closed(Reason.Cash)
    }

    class State(@Transient private val gate: Semaphore) : Shop {
        private var orders = emptyList<Order>()

        override fun join(first: String?, bytes: ByteArray?, last: Int?) =
            listOfNotNull(first, bytes?.size, last).ifEmpty { null }?.toString()

        override fun add(order: Order) = order.also { orders += it }
        override fun orders() = orders
        override suspend fun fail(how: String) = failBlocking(how)

        override fun failBlocking(how: String) {
            require(how != "require") { "not so" }
            check(how != "check") { "a bug" }
            throw if (how == "checked") Closed(Reason.Invoice(3)) else Overdrawn(4)
        }

        override suspend fun pause(how: String) {
            when (how) {
                "delay" -> delay(1)
                "withContext" -> withContext(Dispatchers.IO) { add(Order(1, how, UUID(0, 0))) }
                "launch" -> coroutineScope { launch(Dispatchers.IO) { add(Order(1, how, UUID(0, 0))) } }
                else -> suspendCoroutine { it.resume(Unit) }
            }
            add(Order(1, how, UUID(0, 0)))
        }

        override suspend fun passGate() {
            gate.acquire()
            gate.release()
        }
    }

    private val gate = Semaphore(1)
    private val cluster = TestCluster.of(1) { Machines.of(Shop::class.java, State(gate)) }.start()
    private val shop = cluster.`as`(Shop::class.java)

    @AfterAll
    fun stopCluster() = cluster.close()

    @Test
    fun nullDiffersFromEveryValueInEveryPosition() {
        assertEquals("[7]", shop.join(null, null))
        assertEquals("[null, 0]", shop.join("null", byteArrayOf(), null))
        assertEquals("[, 1]", shop.join("", null, 1))
        assertNull(shop.join(null, null, null))
        assertEquals("[plain]", cluster.send("JOIN", "plain").asString())
        assertContains("JOIN [first] [bytes] [last]", cluster.send("JOIN", 1, 2, 3, 4))
        assertThrows<IllegalArgumentException> { shop.join("", byteArrayOf(-1) + "null".toByteArray()) }
    }

    @Test
    fun genericSealedTypesPairsAndObjectsArriveUnchanged(): Unit = runBlocking {
        val values = listOf(Found(Reason.Cash) to Top, Missing to Ranked(3), Found(Reason.Invoice(1)) to null)
        assertEquals(values, shop.mirror(values))
        assertFalse(cluster.send("MIRROR", """[{"first":{"@type":"Missing"},"second":{"@type":"Top","rank":9}}]""").isError)
        assertEquals(1, Top.rank)
    }

    @Test
    fun propertiesOfTheBodyAreSent() {
        val order = shop.add(Order(2, null).apply { isPaid = true })
        assertEquals(listOf<Any>(true, BigDecimal("2.00"), "2 pieces"), listOf<Any>(order.isPaid, order.total, order.label))
    }

    @Test
    fun aRandomDefaultIsTheSameInAReplay() {
        assertContains(""""price":1.00""", cluster.send("ADD", """{"count":1}""").asString())
        val before = shop.orders()
        cluster.kill(0)
        cluster.restart(0)
        assertEquals(before, shop.orders())
    }

    @Test
    fun invalidArgumentsAreRefused() {
        assertContains("needs a value for Order.count", cluster.send("ADD", "{}"))
        assertContains("needs a value for Order.count", cluster.send("ADD", """{"count":null}"""))
        assertContains("unknown field 'size'", cluster.send("ADD", """{"count":1,"size":1}"""))
        assertContains("exceed the limit", cluster.send("ADD", """{"count":1,"price":1e9999}"""))
    }

    @Test
    fun exceptionsNeedNoDeclaration(): Unit = runBlocking {
        assertEquals(4L, assertThrows<Overdrawn> { shop.fail("unchecked") }.missing)
        assertEquals(4L, assertThrows<Overdrawn> { shop.failBlocking("unchecked") }.missing)
        assertEquals(Reason.Invoice(3), assertThrows<Closed> { shop.fail("checked") }.reason)
        assertThrows<Closed> { shop.failLocally() }
        assertEquals("not so", assertThrows<IllegalArgumentException> { shop.fail("require") }.message)
        assertContains("internal error", assertThrows<CommandException> { shop.fail("check") })
        assertContains("extend RuntimeException", assertThrows<CommandException> { shop.failBlocking("checked") })
        repeat(2) { assertThrows<Overdrawn> { Calls.withKey(shop, "once").fail("unchecked") } }
    }

    @Test
    fun aUnitTestCallsSuspendFunctionsAndTheirTimers(): Unit = runBlocking {
        val service = TestService.of(Bank::class.java, BankState())
        val posting = Posting(AccountId("anna"), 5)
        service.proxy().postLater(posting, Duration.ofDays(1))
        service.advance(Duration.ofDays(1))
        assertEquals(listOf(posting), service.events(Posting::class.java))
        assertEquals(1L, assertThrows<Overdrawn> { service.proxy().post(posting.copy(amount = -6)) }.missing)
    }

    @Test
    fun anImplementationFailsWhereItWouldSuspend(): Unit = runBlocking {
        val before = shop.count()
        for (how in listOf("delay", "withContext", "launch", "suspendCoroutine")) {
            assertContains("pause must not suspend", assertThrows<CommandException> { shop.pause(how) })
        }
        assertEquals(before, shop.count())
    }

    @Test
    fun aCallerResumesOnItsDispatcherAndNeverOnTheNode(): Unit = runBlocking {
        gate.acquire()
        val confined = async(start = CoroutineStart.UNDISPATCHED) { shop.passGate().let { Thread.currentThread() } }
        val unconfined = async(Dispatchers.Unconfined) { shop.passGate().let { Thread.currentThread().name } }
        gate.release()
        assertSame(Thread.currentThread(), confined.await())
        assertContains("DefaultDispatcher", unconfined.await())
    }

    @Test
    fun cancellationEndsTheWaitAndPreventsFurtherCalls(): Unit = runBlocking {
        val started = mutableListOf<String>()
        val report = CompletableDeferred<CallObserver.Report>()
        val observed = Calls.withObserver(shop) { _, function, _ ->
            started += function
            Consumer { report.complete(it) }
        }
        gate.acquire()
        try {
            assertNull(withTimeoutOrNull(50) { shop.passGate() })
            launch(start = CoroutineStart.UNDISPATCHED) {
                runCatching { observed.passGate() }
                observed.mirror(emptyList())
            }.cancelAndJoin()
        } finally {
            gate.release()
        }
        assertNull(report.await().failure())
        assertEquals(listOf("passGate"), started)
        assertEquals(Unit, shop.passGate())
    }
}
