/** Estimates how far each member's wall clock is from the median of all members' clocks. */
package io.quorate.core.clock;
