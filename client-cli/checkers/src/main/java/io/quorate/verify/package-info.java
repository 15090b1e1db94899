/**
 * Records what clients saw, and checks whether a correct store could have returned it. All of it is
 * pure code: no clock, no thread, no randomness, and no I/O except through the reader and writer
 * that the caller passes in. It must not depend on the client, the server, gRPC or protobuf,
 * because it checks them.
 *
 * <p>Start reading at {@link io.quorate.verify.HistoryRecorder} and {@link
 * io.quorate.verify.History}. Each checker has a package: {@code linearizability} (exact, and
 * trusts nothing), {@code revision} (fast, and trusts the revisions in responses), {@code cycle}
 * (transactions over lists), {@code session} and {@code durability}. Each returns a {@link
 * io.quorate.verify.Verdict}.
 */
package io.quorate.verify;
