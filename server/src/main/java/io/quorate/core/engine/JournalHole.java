package io.quorate.core.engine;

/**
 * A gap that corruption has left in a node's journal: the journal lost records from the middle on.
 * Those records may have held any promise and any acknowledged entry. So until the engine has
 * recovered them, the node must neither vote nor lead.
 *
 * @param round nothing that was lost was promised or acknowledged in a later round than this
 */
public record JournalHole(long round) {}
