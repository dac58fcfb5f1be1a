package dev.huck.kotlintest

import com.fasterxml.jackson.databind.ObjectMapper
import dev.huck.json.Machines
import dev.huck.raft.api.Read
import dev.huck.raft.api.Write
import dev.huck.raft.testkit.cluster.TestCluster
import java.net.URI
import java.net.http.HttpClient
import java.net.http.HttpRequest
import java.net.http.HttpResponse
import org.junit.jupiter.api.AfterAll
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestInstance

/** Calls a Kotlin service by HTTP. In the JSON, ' stands for a quote. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KotlinHttpTest {
    class Locked(val until: Long) : Exception("locked")

    data class Note(val text: String, val author: String?, val stars: Long = 3)

    interface Notes {
        @Write suspend fun post(posting: Posting): Posting

        @Write @Throws(Locked::class) suspend fun lock(until: Long)

        @Write suspend fun forget()

        @Read fun join(first: String?, second: Long, third: List<Long>?): String?

        @Read fun copy(note: Note): Note
    }

    class NotesState : Notes {
        private var count = 0

        override suspend fun post(posting: Posting): Posting {
            if (posting.amount < 0) throw Overdrawn(-posting.amount)
            count++
            return posting
        }

        override suspend fun lock(until: Long): Unit = throw Locked(until)

        override suspend fun forget() {
            count = 0
        }

        override fun join(first: String?, second: Long, third: List<Long>?) =
            if (second == 0L) null else "${first?.length} $second $third"

        override fun copy(note: Note) = note
    }

    private val cluster = TestCluster.of(1) { Machines.of(Notes::class.java, NotesState()) }.start()
    private val http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()

    @AfterAll
    fun stop() = cluster.close()

    private fun send(path: String, body: String? = null): String {
        val request = HttpRequest.newBuilder(URI("http://${cluster.node(0).address()}$path"))
        if (body != null) {
            request.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
        }
        val response = http.send(request.build(), HttpResponse.BodyHandlers.ofString())
        return "${response.statusCode()} ${response.body().replace('"', '\'')}".trim()
    }

    @Test
    fun nullableParameterMayBeLeftOut() {
        assertEquals("200 'null 1 null'", send("/call/join?second=1"))
        assertEquals("200 '4 1 [2]'", send("/call/join", "{'first':'null','second':1,'third':['2']}"))
        assertEquals("200 null", send("/call/join", "{'first':null,'second':0,'third':null}"))
        assertEquals("204", send("/call/forget", ""))
    }

    @Test
    fun dataClassGetsItsDefaultsAndRefusesNull() {
        assertEquals("200 {'text':'a','author':null,'stars':'3'}", send("/call/copy", "{'note':{'text':'a'}}"))
        assertEquals("'pointer':'/note/text'}", send("/call/copy", "{'note':{'text':null}}").substringAfterLast(','))
        assertEquals(
            "200 {'account':{'name':'anna'},'amount':'5','reason':{'@type':'Cash'}}",
            send("/call/post", "{'posting':{'account':{'name':'anna'},'amount':5}}"),
        )
    }

    @Test
    fun exceptionArrivesWhetherOrNotItIsDeclared() {
        assertEquals(
            "422,'detail':'locked','code':'LOCKED','exception':'Locked','fields':{'until':'7'}}",
            send("/call/lock", "{'until':7}").substringAfter("'status':"),
        )
        assertEquals(
            "'exception':'Overdrawn','fields':{'missing':'9007199254740993'}}",
            send("/call/post", "{'posting':{'account':{'name':'anna'},'amount':-9007199254740993}}").substringAfter("'OVERDRAWN',"),
        )
    }

    @Test
    fun documentKnowsWhatMayBeNull() {
        val document = ObjectMapper().readTree(URI("http://${cluster.node(0).address()}/openapi.json").toURL().readText())
        fun part(pointer: String) = document.at(pointer).toString().replace('"', '\'')
        assertEquals("['text']", part("/components/schemas/Note/required"))
        assertEquals("{'type':'string'}", part("/components/schemas/Note/properties/text"))
        val result = "post/responses/200/content/application~1json/schema"
        assertEquals("{'anyOf':[{'type':'string'},{'type':'null'}]}", part("/paths/~1call~1join/$result"))
        assertEquals("{'\$ref':'#/components/schemas/Posting'}", part("/paths/~1call~1post/$result"))
    }
}
