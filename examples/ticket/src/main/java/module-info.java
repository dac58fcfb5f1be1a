/** An example server that hands out unique, increasing numbers. */
@org.jspecify.annotations.NullMarked
module dev.huck.example.tickets {
    requires dev.huck.json;
    requires dev.huck.server;
    requires static org.jspecify;

    opens dev.huck.example.tickets to
            com.fasterxml.jackson.databind;
}
