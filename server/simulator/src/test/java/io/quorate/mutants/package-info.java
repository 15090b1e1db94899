/**
 * Planted bugs. Each file of {@code server/simulator/src/test/mutants} puts one known bug into a
 * copy of the source, and the tests must find it. Production code has no switch for them, and
 * nothing here changes the source tree.
 *
 * <p>Start reading at {@link io.quorate.mutants.Mutants}, which plants all of them on request
 * ({@code docs/internals/planted-bugs.md}). Every build plants a few; {@code PatchesTest} checks
 * that all patches apply and that each has been found.
 */
package io.quorate.mutants;
