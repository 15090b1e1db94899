/**
 * Finds anomalies of transactions over lists as cycles. The idea is Elle's (Kingsbury and Alvaro
 * 2020), the terms are Adya's (1999). Each element is unique, so a list that was read shows the
 * order of its key's versions and which transaction made each. From that follows which transaction
 * must precede which. A strictly serializable store gives no cycle.
 *
 * <p>Start reading at {@link io.quorate.verify.cycle.ListAppend}.
 */
package io.quorate.verify.cycle;
