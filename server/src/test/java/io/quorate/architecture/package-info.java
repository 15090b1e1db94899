/**
 * Tests the rules of the architecture. {@link io.quorate.architecture.ArchitectureRules} lists
 * them. The classes in packages that end in {@code offender} break them on purpose and have no
 * other use.
 */
package io.quorate.architecture;
