/**
 * Checks that acknowledged writes are still present at the end of a run. The other checkers check
 * the responses during the run.
 *
 * <p>Start reading at {@link io.quorate.verify.durability.Durability}, which scans every replica at
 * the end, and {@link io.quorate.verify.durability.SetCheck}, for sets to which clients added.
 */
package io.quorate.verify.durability;
