package io.quorate.auth;

import io.quorate.core.command.Keyspaces;
import io.quorate.core.engine.GroupId;

/**
 * The keyspace that a call uses when its requests do not name a keyspace.
 *
 * @param group the group of replicas that stores the keyspace
 */
public record SelectedKeyspace(int id, String name, GroupId group, boolean isQuorum) {

    public static final SelectedKeyspace DEFAULT =
            new SelectedKeyspace(Keyspaces.DEFAULT, Keyspaces.DEFAULT_NAME, GroupId.FIRST, false);

    public boolean isDefault() {
        return id == Keyspaces.DEFAULT;
    }
}
