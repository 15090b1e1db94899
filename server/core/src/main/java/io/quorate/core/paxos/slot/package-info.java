/**
 * Data structures for the slots of the Multi-Paxos log: ranges of slots, the values in memory, and
 * the membership that decides them. This package must not know messages or the roles of a node.
 * Start reading at {@code SlotWindow}.
 */
package io.quorate.core.paxos.slot;
