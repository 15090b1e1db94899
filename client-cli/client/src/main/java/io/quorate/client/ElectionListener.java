package io.quorate.client;

import java.util.Optional;

/**
 * Receives the leaders of an election, one call at a time, on the client's {@linkplain
 * KvClient.Builder#executor executor}. It may block, and may call the client. If it throws, the
 * observation ends, and {@link #ended} gets an exception whose cause is the one thrown.
 */
public interface ElectionListener {

    /** Called with the current leader; empty if there is none. */
    void leads(Optional<Leader> leader);

    /** The observation has ended. The client calls this after {@link Observation#close} too. */
    void ended(KvException why);
}
