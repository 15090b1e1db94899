/**
 * Finds out which members are alive: SWIM (Das, Gupta and Motivala 2002) with Lifeguard (Dadgar,
 * Phillips and Currey 2018). This package is given the member list, and never changes it. The
 * package must not depend on addresses, sockets or another protocol. Start reading at {@link
 * io.quorate.core.swim.Swim}.
 */
package io.quorate.core.swim;
