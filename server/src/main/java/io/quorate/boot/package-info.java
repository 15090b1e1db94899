/**
 * Builds a node from its settings and its data directory, and connects the adapters. Only this
 * package and its subpackages may use more than one adapter.
 *
 * <p>Start at {@code Main}. {@code Node} builds the parts in stages, and {@code GroupHost} opens
 * and closes the replicas of groups and rings. The subpackages must not depend on this package.
 */
package io.quorate.boot;
