package dev.huck.raft.testkit.log;

/**
 * The bugs that can be planted into a {@link FileLogStore}, each with the test of {@link LogStoreContract} that must
 * find it.
 */
enum PlantedStoreBug {
    CHECKSUM_IS_NOT_CHECKED("aDamagedEntryIsReportedByItsIndexAndNeverHandedOver"),
    DAMAGE_TAKEN_FOR_A_TORN_END("aDamagedEntryIsReportedByItsIndexAndNeverHandedOver"),
    LENGTH_IS_BELIEVED("damageToAnyRecordIsReportedOrDoesNoHarm"),
    RECORD_OF_ANOTHER_PLACE_IS_TAKEN("damageToAnyRecordIsReportedOrDoesNoHarm"),
    TORN_END_STAYS("aCrashAtAnyStepLeavesTheStateAfterAPrefixOfTheChangesWithAllThatWasSynced"),
    TRUNCATION_IS_OFF_BY_ONE("aTruncatedSuffixStaysGoneAfterReopening"),
    TRUNCATED_COMES_BACK("aTruncatedSuffixStaysGoneAfterReopening"),
    LAST_TERM_STAYS("afterTheSuffixIsTruncatedTheLastTermIsThatOfTheEntryThatIsLeft"),
    BASE_IS_LOST("aTruncatedPrefixStaysGoneAfterReopening"),
    COMPACTION_IN_PLACE("aCrashAtAnyStepLeavesTheStateAfterAPrefixOfTheChangesWithAllThatWasSynced"),
    RENAMED_BEFORE_IT_IS_SYNCED("aCrashAtAnyStepLeavesTheStateAfterAPrefixOfTheChangesWithAllThatWasSynced"),
    NAME_IS_NOT_SYNCED("aCrashAtAnyStepLeavesTheStateAfterAPrefixOfTheChangesWithAllThatWasSynced"),
    WRITTEN_WITH_THE_NEXT_SYNC("aCrashAtAnyStepLeavesTheStateAfterAPrefixOfTheChangesWithAllThatWasSynced"),
    SYNC_DOES_NOTHING("aCrashAtAnyStepLeavesTheStateAfterAPrefixOfTheChangesWithAllThatWasSynced"),
    MARKED_BEFORE_THE_SYNC("aCrashAtAnyStepLeavesTheStateAfterAPrefixOfTheChangesWithAllThatWasSynced"),
    SYNC_ERROR_IS_IGNORED("aStepThatFailsIsFinalAndWhatItLeftIsNotBelieved"),
    FAILED_SYNC_IS_RETRIED("aStepThatFailsIsFinalAndWhatItLeftIsNotBelieved"),
    READS_HOLD_A_LOCK("aReadHandsOverNothingOfAnotherHistoryThanItBeganWith"),
    READS_MIX_HISTORIES("aReadHandsOverNothingOfAnotherHistoryThanItBeganWith");

    private final String test;

    PlantedStoreBug(String test) {
        this.test = test;
    }

    /** Returns the name of the contract's test method that must find this bug. */
    String test() {
        return test;
    }
}
