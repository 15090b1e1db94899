/**
 * The contract of every consensus engine: the inputs that it takes, the effects that it returns,
 * the entries of the log, and the membership. {@link io.quorate.core.engine.ReadRounds} and {@link
 * io.quorate.core.engine.FollowerReads} are the ReadIndex algorithm, which the engines share.
 *
 * <p>Durability depends on one rule of order. Each {@link io.quorate.core.engine.Effect.Persist}
 * carries a ticket, and tickets only grow; {@link io.quorate.core.engine.Effect.SendOnceDurable}
 * names the ticket that must be durable first. This package knows no engine. Start reading at
 * {@link io.quorate.core.engine.Engine}.
 */
package io.quorate.core.engine;
