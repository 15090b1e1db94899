/**
 * The output of {@code kvd --inspect}: the report that {@code kvctl doctor} reads, and a
 * human-readable summary. This package reads no file. Start reading at {@code Inspection}.
 */
package io.quorate.api.inspect;
