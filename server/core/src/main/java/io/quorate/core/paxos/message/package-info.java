/**
 * The messages of Multi-Paxos, and the reassembly of a promise from its chunks. This package must
 * not know the roles of a node or the wire format. Start reading at {@code PaxosMessage}.
 */
package io.quorate.core.paxos.message;
