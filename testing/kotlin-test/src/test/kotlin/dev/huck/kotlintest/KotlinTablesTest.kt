package dev.huck.kotlintest

import dev.huck.json.Index
import dev.huck.json.Machines
import dev.huck.json.Table
import dev.huck.json.TestService
import dev.huck.raft.api.Read
import dev.huck.raft.api.Write
import java.io.ByteArrayOutputStream
import java.io.DataInputStream
import java.io.DataOutputStream
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows

class KotlinTablesTest {
    data class Key(val shelf: String, val place: Int)

    data class Book(val title: String, val tags: List<String> = listOf("new"), val lentTo: String? = "nobody")

    interface Library {
        @Write fun add(key: Key, book: Book)

        @Read fun tagged(tag: String): List<Book>
    }

    class Shelves : Library {
        val books: Table<Key, Book> = Table.create()
        val byTag: Index<String, Book> = books.multiIndex { it.tags }
        var added = 0

        override fun add(key: Key, book: Book) {
            added++
            books[key] = book
            require(book.title.isNotEmpty())
        }

        override fun tagged(tag: String) = byTag.get(tag).toList()
    }

    @Test
    fun dataClassesAreKeysAndRows() {
        val state = Shelves()
        val library = TestService.of(Library::class.java, state).proxy()
        library.add(Key("b", 1), Book("second", lentTo = null))
        library.add(Key("a", 2), Book("first"))
        assertThrows<IllegalArgumentException> { library.add(Key("a", 1), Book("")) }
        assertEquals(listOf(Book("first"), Book("second", lentTo = null)), library.tagged("new"))
        assertEquals(2, state.added)
    }

    @Test
    fun aRestoreKeepsTheRows() {
        val state = Shelves().apply { books[Key("a", 1)] = Book("first") }
        val bytes = ByteArrayOutputStream()
        Machines.of(Library::class.java, state).snapshot().writeTo(DataOutputStream(bytes))
        val copy = Shelves()
        Machines.of(Library::class.java, copy).restore(DataInputStream(bytes.toByteArray().inputStream()))
        assertEquals(listOf(Book("first")), copy.byTag.toList())
    }
}
