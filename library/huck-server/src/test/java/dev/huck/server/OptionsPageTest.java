package dev.huck.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OptionsPageTest {
    private static final Path PAGE = Path.of(System.getProperty("huck.home"), "docs/reference/options.md");

    @Test
    void pageNamesEveryOption() throws IOException {
        String page = Files.readString(PAGE);
        List<String> missing = Stream.concat(
                        Stream.of(Setting.values()).map(Setting::longName),
                        FlagAlias.ALL.stream().map(FlagAlias::name))
                .filter(name -> !page.contains("`--" + name + "`") && !page.contains("`--" + name + "="))
                .toList();
        assertEquals(List.of(), missing, "options that " + PAGE + " lacks");
    }
}
