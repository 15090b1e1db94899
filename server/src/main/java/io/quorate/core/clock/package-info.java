/** Estimates how far the members' wall clocks are from their common time. */
package io.quorate.core.clock;
