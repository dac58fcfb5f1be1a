package dev.huck.json;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** Runs the tests of tables again, with the tables on disk. */
@Tag("ci")
class TableSuiteOnDiskTest {
    @Nested
    class Properties extends TablePropertyTest {
        Properties() {
            stores = StoreKind.DISK;
        }
    }

    @Nested
    class Fields extends TableFieldsTest {
        Fields() {
            stores = StoreKind.DISK;
        }
    }

    @Nested
    class ChangedPrograms extends MigrationTest {
        ChangedPrograms() {
            stores = StoreKind.DISK;
        }
    }

    @Nested
    class Clusters extends TableClusterTest {
        Clusters() {
            stores = StoreKind.DISK;
        }
    }

    @Nested
    class RawState extends StateCommandTest {
        RawState() {
            stores = StoreKind.DISK;
        }
    }

    @Nested
    class Contract extends TableContractTest {
        Contract() {
            stores = StoreKind.DISK;
        }
    }
}
