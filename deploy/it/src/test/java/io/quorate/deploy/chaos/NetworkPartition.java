package io.quorate.deploy.chaos;

import java.util.List;

/** No packet passes between one member and some others until this is closed. Clients reach all. */
final class NetworkPartition implements AutoCloseable {

    private final ChaosMember one;
    private final List<ChaosMember> others;

    NetworkPartition(ChaosMember one, List<ChaosMember> others) {
        this.one = one;
        this.others = others;
        for (ChaosMember other : others) {
            one.dropPacketsFrom(other);
            other.dropPacketsFrom(one);
        }
    }

    @Override
    public void close() {
        for (ChaosMember other : others) {
            one.acceptPacketsFrom(other);
            other.acceptPacketsFrom(one);
        }
    }
}
