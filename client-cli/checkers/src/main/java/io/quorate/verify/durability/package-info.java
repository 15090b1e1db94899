/**
 * Checks that acknowledged writes are there in the end. The other checkers judge the responses
 * before that.
 *
 * <p>Start reading at {@link io.quorate.verify.durability.Durability}, which scans every replica at
 * the end, and {@link io.quorate.verify.durability.SetCheck}, for sets to which clients added.
 */
package io.quorate.verify.durability;
