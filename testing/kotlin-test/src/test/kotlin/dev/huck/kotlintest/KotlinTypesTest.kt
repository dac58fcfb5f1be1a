package dev.huck.kotlintest

import dev.huck.json.Machines
import dev.huck.json.TestService
import dev.huck.raft.api.Machine
import dev.huck.raft.api.SchemaAware
import dev.huck.raft.api.Since
import dev.huck.raft.api.StateChecksum
import dev.huck.raft.api.Write
import java.io.ByteArrayOutputStream
import java.io.DataInputStream
import java.io.DataOutputStream
import java.io.File
import org.junit.jupiter.api.Assertions.assertArrayEquals
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertFalse
import org.junit.jupiter.api.Assertions.assertNotEquals
import org.junit.jupiter.api.Assertions.assertSame
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows

class KotlinTypesTest {
    private open class Account(val id: AccountId, var balance: Long = 0) {
        val tags = sortedSetOf<String>()

        @Since(2) var fee = 3
    }

    private class Savings(id: AccountId, val rate: Int) : Account(id)

    private data class Settings(val name: String = "none", val limits: List<Int> = emptyList())

    private class State(val owner: String, val initial: MutableList<Int> = mutableListOf()) {
        val accounts = mutableMapOf<Pair<String, Int>, Account>()
        var favorite: Account? = null
        var settings = Settings()
        var lists = emptyList<List<Int>>()
        var sets = emptyMap<Reason, Set<String>>()
        val queue = ArrayDeque<Posting>()
    }

    @Test
    fun aRestoreKeepsValuesOrderSharingAndTheChecksum() {
        val state = State("anna")
        val machine = Machines.json(state) {}
        state.initial += 1
        state.favorite = Savings(AccountId("a"), 2).apply { balance = 9; fee = 0; tags += listOf("y", "x") }
        state.accounts["a" to 1] = state.favorite!!
        state.lists = listOf(emptyList(), emptyList(), listOf(1), listOf(2, 1), buildList { add(3) })
        state.sets = buildMap {
            put(Reason.Invoice(2), buildSet { addAll(listOf("z", "a")) })
            put(Reason.Invoice(1), setOf("z", "a"))
            put(Reason.Cash, emptySet())
        }
        repeat(1000) { state.queue += Posting(AccountId("a"), it + 1L) }

        val copy = State("anna")
        val restored = Machines.json(copy) {}
        restored.restore(DataInputStream(snapshot(machine).inputStream()))
        fun State.text() = listOf(initial, settings, lists, sets, queue).toString()
        assertEquals(state.text(), copy.text())
        assertEquals("9 0 2 [x, y]", with(copy.favorite as Savings) { "$balance $fee $rate $tags" })
        assertSame(copy.favorite, copy.accounts["a" to 1])
        assertSame(Reason.Cash, copy.queue[0].reason)
        assertArrayEquals(snapshot(machine), snapshot(restored))
        assertEquals(checksum(machine), checksum(restored))
        copy.favorite!!.balance++
        assertNotEquals(checksum(machine), checksum(restored))
    }

    interface Tags {
        @Write fun tags(): Map<String, Set<String>>
    }

    private class BuiltTags : Tags {
        override fun tags() = buildMap {
            put("y", buildSet { addAll(listOf("z", "a")) })
            put("x", setOf("z", "a"))
        }
    }

    @Test
    fun resultsOfBuildersAreSortedAsInReleasedBuilds() {
        assertEquals("{x=[z, a], y=[a, z]}", TestService.of(Tags::class.java, BuiltTags()).proxy().tags().toString())
    }

    private fun snapshot(machine: Machine) =
        ByteArrayOutputStream().also { machine.snapshot().writeTo(DataOutputStream(it)) }.toByteArray()

    private fun checksum(machine: Machine) = StateChecksum.of(machine.comparableState().orElseThrow()).values()

    @JvmInline value class Cents(val value: Long)
    data class Price(val cents: Cents)
    data class Added(@field:Since(2) val name: String)
    class Derived(text: String) { val length = text.length }
    object Counter { var count = 0 }

    interface TakesValueClass { @Write fun pay(cents: Cents) {} }
    interface TakesPrice { @Write fun pay(price: Price) {} }
    interface TakesAdded { @Write fun pay(added: Added) {} }
    interface TakesText { @Write fun pay(text: String) {} }
    interface TakesNull { @Write fun pay(text: String?) {} }

    private inline fun <reified T : Any> machine(implementation: T) = Machines.of(T::class.java, implementation)

    private fun assertRefused(advice: String, create: () -> Machine) =
        assertContains(advice, assertThrows<RuntimeException> { create() })

    @Test
    fun whatCanNotBeSentOrSavedIsRefusedAtTheStart() {
        assertRefused("Cents is a value class") { machine<TakesValueClass>(object : TakesValueClass {}) }
        assertRefused("Cents is a value class") { machine<TakesPrice>(object : TakesPrice {}) }
        assertRefused("give it a default value") { machine<TakesAdded>(object : TakesAdded {}) }
        assertRefused("make it a class") { Machines.json(Counter) {} }
        assertRefused("object with a var") { Machines.json(object { val counter = Counter }) {} }
        assertRefused("parameter text is not saved") { Machines.json(object { val all = listOf<Derived>() }) {} }
        assertRefused("@delegate:Transient") { Machines.json(object { val one by lazy { 1 } }) {} }
        assertRefused("Cents is a value class") { Machines.json(object { val all = listOf<Cents>() }) {} }
    }

    @Test
    fun theSchemaNoticesAChangeOfNullability() {
        val strict = machine<TakesText>(object : TakesText {}) as SchemaAware
        val lenient = machine<TakesNull>(object : TakesNull {}) as SchemaAware
        assertContains("was nullable", strict.conflictsWith(lenient.schema(), false))
        assertContains("not nullable on the other nodes", lenient.conflictsWith(strict.schema(), true))
        assertEquals(listOf<String>(), lenient.conflictsWith(strict.schema(), false))
    }

    @Test
    fun theGuideQuotesCompiledCode() {
        val home = File(System.getProperty("huck.home"))
        fun String.plain() = filterNot { it.isWhitespace() }
        val sources = home.resolve("testing/kotlin-test/src").walk().filter { it.isFile }.joinToString { it.readText() }
        val samples = Regex("(?s)```kotlin\n(.*?)```").findAll(home.resolve("docs/guide/kotlin.md").readText()).toList()
        assertFalse(samples.isEmpty())
        samples.forEach { assertTrue(it.groupValues[1].plain() in sources.plain(), it.value) }
    }
}
