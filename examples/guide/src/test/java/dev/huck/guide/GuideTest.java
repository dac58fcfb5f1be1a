package dev.huck.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the guide's Java samples are quoted from code that the build compiles and runs. */
class GuideTest {
    private static final Path PROJECT = Path.of(System.getProperty("huck.home"));
    private static final Path GUIDE = PROJECT.resolve("docs/guide");
    private static final Pattern BLOCK = Pattern.compile("(?s)```java\n(.*?)```");

    private static String plain(String java) {
        return java.replaceAll("\\s+", "");
    }

    private static String sources() throws IOException {
        StringBuilder all = new StringBuilder();
        for (String folder : List.of(
                "examples/guide/src", "examples/kvdb/src", "examples/ledger/src", "testing/module-test/src/main")) {
            try (Stream<Path> files = Files.walk(PROJECT.resolve(folder))) {
                for (Path file :
                        files.filter(each -> each.toString().endsWith(".java")).toList()) {
                    all.append(plain(Files.readString(file))).append('\n');
                }
            }
        }
        return all.toString();
    }

    @Test
    void everyGuideSampleIsQuotedFromCompiledCode() throws IOException {
        String sources = sources();
        List<String> missing = new ArrayList<>();
        int samples = 0;
        try (Stream<Path> pages = Files.list(GUIDE)) {
            for (Path page :
                    pages.filter(each -> each.toString().endsWith(".md")).toList()) {
                Matcher block = BLOCK.matcher(Files.readString(page));
                while (block.find()) {
                    samples++;
                    // OwnProjectIT compiles the module descriptor.
                    if (!block.group(1).startsWith("module ") && !sources.contains(plain(block.group(1)))) {
                        missing.add(page.getFileName() + ": " + block.group(1));
                    }
                }
            }
        }
        assertEquals(List.of(), missing);
        assertTrue(samples >= 10, samples + " samples");
    }

    @Test
    void guideNamesTheProjectsJUnitVersion() throws IOException {
        Matcher used = Pattern.compile("<junit.version>(.*?)<").matcher(Files.readString(PROJECT.resolve("pom.xml")));
        assertTrue(used.find());
        String page = Files.readString(GUIDE.resolve("first-machine.md"));
        assertTrue(page.contains("<artifactId>junit-jupiter</artifactId>\n  <version>" + used.group(1) + "<"));
        assertTrue(Files.readString(GUIDE.resolve("packaging.md")).contains("junit-jupiter:" + used.group(1) + '"'));
    }
}
