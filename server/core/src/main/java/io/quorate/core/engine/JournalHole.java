package io.quorate.core.engine;

/**
 * A gap that corruption has left in a node's journal: all records from some point on are lost. The
 * lost records may have held promises and acknowledged entries. So the node must neither vote nor
 * lead until the engine has recovered those.
 *
 * @param round the highest round in which the node may have made a lost promise or acknowledgement
 */
public record JournalHole(long round) {}
