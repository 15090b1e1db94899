package io.quorate.core.engine;

import io.quorate.core.NodeId;

import java.util.Optional;

/** The view of an engine in round 1 with an empty log. A test changes its fields. */
public final class FakeEngineView implements EngineView {

    public EngineStatus.Role role;
    public NodeId leader;
    public Members members;

    public FakeEngineView(EngineStatus.Role role, NodeId leader, Members members) {
        this.role = role;
        this.leader = leader;
        this.members = members;
    }

    @Override
    public EngineStatus.Role role() {
        return role;
    }

    @Override
    public long round() {
        return 1;
    }

    @Override
    public Optional<NodeId> leader() {
        return Optional.of(leader);
    }

    @Override
    public long commitIndex() {
        return 0;
    }

    @Override
    public long lastIndex() {
        return 0;
    }

    @Override
    public Members members() {
        return members;
    }
}
