package io.quorate.core.engine;

/**
 * A gap that corruption has left in a node's journal: all records from some point on are lost. They
 * may have held any promise and any acknowledged entry, so the node must neither vote nor lead
 * until the engine has recovered them.
 *
 * @param round the highest round in which a lost promise or acknowledgement can have been made
 */
public record JournalHole(long round) {}
