package io.quorate.core.directory;

import io.quorate.core.command.Keyspace;
import io.quorate.core.command.Route;
import io.quorate.core.engine.GroupId;
import io.quorate.core.engine.Members;

/**
 * Where one keyspace lives.
 *
 * @param group its number in the journal, in messages and in calls; never given twice
 * @param keyspace as it was created. Its group knows its current limits and size
 */
public record Home(GroupId group, Keyspace keyspace, Route route) {

    /** The same home in a restored cluster, which has other members. */
    Home restored() {
        return switch (route) {
            case Route.InGroup old ->
                    new Home(group, keyspace, new Route.InGroup(old.engine(), Members.NONE));
        };
    }
}
