/**
 * Finds out which members are alive: SWIM (Das, Gupta and Motivala 2002) with Lifeguard (Dadgar,
 * Phillips and Currey 2018). It is told who the members are, and never changes that. It must not
 * know addresses, sockets or another protocol. Start with {@link io.quorate.core.swim.Swim}.
 */
package io.quorate.core.swim;
