/**
 * Builds a node from its settings and its data directory, and connects the adapters. Only this
 * package and those below it know more than one adapter.
 *
 * <p>Start at {@code Main}. {@code Node} builds the parts in stages, and {@code GroupHost} opens
 * and closes the replicas of groups and rings. The packages below this one must not know it.
 */
package io.quorate.boot;
