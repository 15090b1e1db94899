package io.quorate.auth;

import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.GroupId;

/**
 * The keyspace to use for a call whose requests name none, and the replica group that holds that
 * keyspace.
 */
public record SelectedKeyspace(int id, String name, GroupId group, boolean isQuorum) {

    public static final SelectedKeyspace DEFAULT =
            new SelectedKeyspace(Keyspaces.DEFAULT, Keyspaces.DEFAULT_NAME, GroupId.FIRST, false);

    public boolean isDefault() {
        return id == Keyspaces.DEFAULT;
    }
}
