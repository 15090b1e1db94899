package io.quorate.client;

import java.util.List;

/** All keyspaces, in the order of their creation. */
public record KeyspaceList(Header header, List<Keyspace> keyspaces) implements CallResult {

    /** Takes a copy of the list. */
    public KeyspaceList {
        keyspaces = List.copyOf(keyspaces);
    }
}
