package io.quorate.auth;

import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.GroupId;

/**
 * The keyspace that a call means if its requests name none, and the group or ring that holds it.
 */
public record SelectedKeyspace(int id, String name, GroupId group, boolean isQuorum) {

    public static final SelectedKeyspace DEFAULT =
            new SelectedKeyspace(Keyspaces.DEFAULT, Keyspaces.DEFAULT_NAME, GroupId.FIRST, false);

    public boolean isDefault() {
        return id == Keyspaces.DEFAULT;
    }
}
