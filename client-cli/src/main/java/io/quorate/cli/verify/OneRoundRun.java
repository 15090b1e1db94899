package io.quorate.cli.verify;

import io.quorate.client.KvException;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** A workload that makes its own keyspaces, loads them once, checks them, and deletes them. */
public abstract class OneRoundRun {

    final AtomicLong failures = new AtomicLong();
    final Map<String, KvException> leftBehind = new TreeMap<>();
    volatile boolean isStopped;

    /**
     * Runs the workload, and returns a finding for each guarantee.
     *
     * @throws KvException if the run could not begin
     */
    public abstract List<Finding> run();

    /** How many operations are recorded. */
    public abstract long soFar();

    /** Ends the run early. */
    public void stop() {
        isStopped = true;
    }

    /** How many operations were not done, or have an unknown outcome. */
    public long failures() {
        return failures.get();
    }

    /** For each keyspace that could not be deleted, why not. */
    public Map<String, KvException> leftBehind() {
        return leftBehind;
    }
}
