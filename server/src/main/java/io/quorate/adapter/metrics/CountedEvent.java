package io.quorate.adapter.metrics;

/** The events that a node counts, each with the name and the help text of its counter. */
public enum CountedEvent {
    LEADER_CHANGED(
            "server.leader.changes.seen", "How often the leader that this node knows changed"),
    CAMPAIGN_BEGAN("server.campaigns", "How often this node stood for election"),
    STEPPED_DOWN("server.step.downs", "How often this node gave up its leadership"),
    PROPOSAL_FAILED("server.proposals.failed", "Proposals refused or abandoned"),
    READ_FAILED("server.reads.failed", "Reads that had to wait and got no answer"),
    SESSION_WAIT_FAILED(
            "server.session.waits.failed", "Of these, reads that a session was too far for"),
    STORE_STALLED("server.store.stalls", "How often the store took no batch for a while"),

    ANY_LEADER_CHANGED("groups.leader.changes", "New leaders seen, in all groups"),
    ENTRY_APPLIED("groups.entries.applied", "Entries applied, in all groups"),

    PEER_SUSPECTED("liveness.suspicions", "How often a peer became a suspect"),
    PEER_FOUND_DEAD("liveness.deaths", "How often a peer was found dead"),
    DATAGRAM_DROPPED(
            "liveness.dropped", "Datagrams that were foreign, unsealed, altered or repeated"),

    SNAPSHOT_TAKEN("snapshot.taken", "Snapshots taken of this node's state"),
    SNAPSHOT_BYTE_SENT("snapshot.sent.bytes", "Sent of snapshots"),
    SNAPSHOT_NOT_SENT("snapshot.send.failures", "Members that did not get one"),
    SNAPSHOT_BYTE_RECEIVED("snapshot.received.bytes", "Received of snapshots"),
    SNAPSHOT_NOT_INSTALLED("snapshot.install.failures", "Snapshots given up here"),

    DIGEST_MISMATCH("digest.mismatches", "Comparisons that differed"),
    SCRUB_ENDED("scrub.runs", "How often all of the store was read"),
    BYTE_SCRUBBED("scrub.bytes", "Read of the store by scrubs"),
    SCRUB_MISMATCH("scrub.mismatches", "Scrubs that found other rows"),

    JOURNAL_HOLE_FOUND("repair.journal.holes", "Starts with a journal that lost records"),
    JOURNAL_REPAIRED("repair.journals.mended", "Journals that the others made whole"),
    STATE_QUARANTINED("repair.states.condemned", "How often this node's state was unfit"),
    STATE_REPLACED("repair.states.replaced", "Unfit states that others' replaced"),
    SNAPSHOT_FILE_CORRUPT(
            "repair.snapshot.files.damaged",
            "Files of snapshots that came damaged and were asked for again"),

    ANONYMOUS_CALL(
            "anonymous.calls", "Requests without a credential that were let in while users are on");

    final String metricName;
    final String help;

    CountedEvent(String name, String help) {
        this.metricName = "quorate." + name;
        this.help = help;
    }
}
