package io.quorate.replica.journal;

/**
 * What the node knows about its journal before it opens it. A journal holds votes and acknowledged
 * entries. So the node must notice if its journal is missing or was replaced, and must not begin a
 * new one.
 */
public sealed interface ExpectedJournal {

    /** The journal may not exist yet; then the node begins one. */
    record MayBeMissing() implements ExpectedJournal {}

    record MustExist() implements ExpectedJournal {}

    /** The journal with this identity must exist. */
    record WithIdentity(long identity) implements ExpectedJournal {}
}
